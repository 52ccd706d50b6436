import { SeededRandom } from "../../../../test/sim/harness/seeded-random.ts";

const [bytesMin, bytesMax] = [300, 8192];
const keys = ["user", "assistant", "tool_call", "tool_result"] as const;
const vocabularySize = 20_000;

export interface AgentMessage {
  readonly key: string;
  readonly payload: Uint8Array;
}

/**
 * Returns JSON messages of 0.3 to 8 KB, with a median of 0.7 KB and a mean of 1.5 KB; the same in every run.
 * They are so many that one commit seldom has a message twice, which compression would profit from.
 */
export function agentMessages(count = 4096): readonly AgentMessage[] {
  const prose = proseWriter();
  const emptyBytes = JSON.stringify({ role: "assistant", content: "" }).length;
  return Array.from({ length: count }, (_, index) => {
    const quantile = (index + 0.5) / count;
    const bytes = Math.round(bytesMin * (bytesMax / bytesMin) ** (quantile ** 2));
    return {
      key: keys[index % keys.length] ?? keys[0],
      payload: Buffer.from(JSON.stringify({ role: "assistant", content: prose(bytes - emptyBytes) })),
    };
  });
}

/** Writes words of a made-up language. Short ones are frequent, so the text compresses about as prose does. */
export function proseWriter(): (length: number) => string {
  const letters = "etaoinshrdlucmfwypgb";
  const random = new SeededRandom(1);
  const letter = (): string => letters.charAt(random.below(letters.length));
  const words = Array.from({ length: vocabularySize }, (_, rank) =>
    Array.from({ length: 2 + Math.log(rank + 1) * 0.7 }, letter).join(""),
  );
  return (length) => {
    let text = "";
    while (text.length < length) text += `${words[Math.floor(vocabularySize ** random.fraction()) - 1]} `;
    return text.slice(0, length);
  };
}
