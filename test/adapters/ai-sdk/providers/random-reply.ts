// What a model replies, drawn at random.
import type { SeededRandom } from "../../../sim/harness/seeded-random.ts";
import type { Block, Reply } from "./stand-in.ts";

export const brokenInput = '{"city": "Os';

export function randomReply(random: SeededRandom): Reply {
  const blocks: Block[] = [];
  if (random.chance(0.6))
    blocks.push({ type: "reasoning", text: random.pick(["", "The user wants a forecast."]) });
  const text = {
    type: "text",
    text: random.pick(["It rains in São Paulo.", "\n\nLet me look that up."]),
  } as const;
  const kind = random.pick(["text", "text", "text", "calls", "calls", "calls", "calls", "blank"]);
  const calls = Array.from({ length: kind === "calls" ? random.pick([1, 1, 2, 3]) : 0 }, () =>
    randomCall(random),
  );
  // Between the steps of one request the SDK sends white space back unchanged, and the store has no part in that.
  const goesOnAtOnce = calls.length > 0 && !calls.some(({ tool }) => tool === "pay");
  const blank = { type: "text", text: goesOnAtOnce ? "" : random.pick(["", "\n\n"]) } as const;
  if (kind === "text") blocks.push(text);
  else if (random.chance(0.5)) blocks.push(kind === "calls" ? random.pick([text, blank]) : blank);
  blocks.push(...calls);
  const isUsual = kind === "calls" || (kind === "text" && random.chance(0.8));
  const finish = isUsual ? "stop" : random.pick(["stop", "length", "filtered"] as const);
  const reply: Reply = { blocks, finish, tokens: randomTokens(random) };
  if (!random.chance(0.1)) return reply;
  return cutOff(reply, random.chance(0.3) ? { by: "overload" } : { by: "error", at: random.fraction() });
}

/** A cut leaves broken inputs by itself. Whole ones are taken out, since each would be a failure only if it was sent. */
export function cutOff(reply: Reply, cut: NonNullable<Reply["cut"]>): Reply {
  const blocks = reply.blocks.filter((block) => block.type !== "call" || block.input !== brokenInput);
  return { ...reply, blocks, cut };
}

export function plainReply(random: SeededRandom, text: string): Reply {
  return { blocks: [{ type: "text", text }], finish: "stop", tokens: randomTokens(random) };
}

function randomCall(random: SeededRandom): Extract<Block, { type: "call" }> {
  if (random.chance(0.08)) return { type: "call", tool: "weather", input: brokenInput };
  return { type: "call", tool: random.pick(["weather", "broken", "pay", "pay"]), input: '{"city":"Oslo"}' };
}

function randomTokens(random: SeededRandom): Reply["tokens"] {
  return { input: 100 + random.below(900), cached: random.below(100), output: 2 + random.below(90) };
}
