import type { Message, ToolCall } from "../../../src/readers/message.ts";
import { pairsOf } from "../../../src/readers/pairs.ts";

/** A call that has no result, and does not wait for a person, has no state. */
export type CallState = "answered" | "waiting";

/** `waitsFor` is that of the conversation's summary. */
export function callStatesOf(messages: readonly Message[], waitsFor: string): Map<ToolCall, CallState> {
  const states = new Map<ToolCall, CallState>();
  for (const call of pairsOf(messages).values()) states.set(call, "answered");
  if (waitsFor === "") return states;
  const current = messages.filter(({ dropped }) => dropped === undefined);
  const lastTurn = current.slice(current.findLastIndex(({ role }) => role === "user") + 1);
  for (const part of lastTurn.flatMap(({ parts }) => parts))
    if (part.kind === "call" && !states.has(part)) states.set(part, "waiting");
  return states;
}
