/**
 * Where a model of Spring AI runs the tools itself, each call reports its own tokens plus those of the calls before it in that loop.
 *
 * @module
 */

import type { JsonObject } from "../../../core/json-values.ts";
import type { Tokens } from "../../message.ts";
import { runningTotals } from "./span-caveats.ts";
import type { Span } from "./trace.ts";
import type { LoopPart } from "./span-facts.ts";

/** Its clients for MiniMax and Zhipu report each call by itself. */
const modelsWithoutTotals = /^(?:minimax|abab|glm)/i;

export function loopPartOf(attributes: JsonObject): LoopPart | undefined {
  const { "spring.ai.kind": kind, "spring.ai.advisor.name": advisor } = attributes;
  if (kind === "tool_call") return "tool";
  return kind === "advisor" && (advisor === "call" || advisor === "stream") ? "request" : undefined;
}

/** Gives each call of a loop its own tokens. If the application may have run the loop, they stay as sent, with a caveat. */
export function undoRunningTotals(spans: readonly Span[]): void {
  if (!spans.some(({ loopPart }) => loopPart !== undefined)) return;
  for (const [parent, children] of Map.groupBy(spans, (span) => span.parent)) {
    const steps = children
      .filter(({ kind, tokens, loopPart }) => loopPart === "tool" || (kind === "llm" && tokens !== undefined))
      .toSorted((one, other) => Number(one.startNs - other.startNs));
    const calls = steps.filter(({ kind }) => kind === "llm");
    if (calls.some(({ model = "" }) => modelsWithoutTotals.test(model))) continue;
    if (parent?.loopPart === "request") {
      const own = ownTokensOf(calls) ?? [];
      for (const [at, tokens] of own.entries()) Object.assign(calls[at] ?? {}, { tokens });
    } else markDoubt(steps);
  }
}

/** Returns undefined unless the counts can be running totals: the history only grows, and each call writes something. */
function ownTokensOf(calls: readonly Span[]): Tokens[] | undefined {
  const own: Tokens[] = [];
  for (const [at, { tokens }] of calls.entries()) {
    if (tokens === undefined) return undefined;
    const before = calls[at - 1];
    const input = tokens.input - (before?.tokens?.input ?? 0);
    const output = tokens.output - (before?.tokens?.output ?? 0);
    if (input <= (own.at(-1)?.input ?? 0) || input < (tokens.cached ?? 0) || output <= 0) return undefined;
    own.push({ ...tokens, input, output });
  }
  return own;
}

function markDoubt(steps: readonly Span[]): void {
  let before: Span | undefined;
  const doubted = steps.find((step, at) => {
    if (step.kind !== "llm") return false;
    const pair = before !== undefined && steps[at - 1] !== before ? [before, step] : undefined;
    before = step;
    return pair !== undefined && ownTokensOf(pair) !== undefined;
  });
  if (doubted === undefined) return;
  const read = doubted.readContents;
  const readContents: Span["readContents"] = () => {
    const contents = read();
    return { ...contents, caveats: [...contents.caveats, runningTotals] };
  };
  Object.assign(doubted, { readContents });
}
