import { payload } from "./requests.ts";

const [bytesMin, bytesMax] = [300, 8192];
const keys = ["user", "assistant", "tool_call", "tool_result"] as const;

export interface AgentMessage {
  readonly key: string;
  readonly payload: Uint8Array;
}

/** Returns JSON messages of 0.3 to 8 KB, with a median of 0.7 KB and a mean of 1.5 KB; the same in every run. */
export function agentMessages(count: number): readonly AgentMessage[] {
  const text = prose(count * bytesMax);
  const emptyBytes = JSON.stringify({ role: "assistant", content: "" }).length;
  return Array.from({ length: count }, (_, index) => {
    const quantile = (index + 0.5) / count;
    const bytes = Math.round(bytesMin * (bytesMax / bytesMin) ** (quantile ** 2));
    const content = text.slice(index * bytesMax, index * bytesMax + bytes - emptyBytes);
    return {
      key: keys[index % keys.length] ?? keys[0],
      payload: Buffer.from(JSON.stringify({ role: "assistant", content })),
    };
  });
}

/** Words of a made-up language. Short ones are frequent, so the text compresses about as prose does. */
function prose(length: number): string {
  const letters = "etaoinshrdlucmfwypgb";
  const random = Buffer.from(payload(2 * length));
  let text = "";
  for (let at = 0; text.length < length; at += 2) {
    const rank = Math.floor(20_000 ** (random.readUInt16LE(at) / 2 ** 16));
    const spelling = Buffer.from(Bun.SHA256.hash(String(rank), "hex"), "hex").subarray(
      0,
      2 + Math.log(rank) * 0.7,
    );
    text += `${Array.from(spelling, (byte) => letters[byte % letters.length]).join("")} `;
  }
  return text;
}
