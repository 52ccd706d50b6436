import type { Message, ToolCall } from "../../../src/readers/message.ts";
import { pairsOf } from "../../../src/readers/pairs.ts";

/** A call without a result has no state, unless it waits for a person or is under way. */
export type CallState = "answered" | "waiting" | "running";

/** `waitsFor` is that of the conversation's summary, and `isRunning` that of its activity. */
export function callStatesOf(
  messages: readonly Message[],
  waitsFor: string,
  isRunning: boolean,
): Map<ToolCall, CallState> {
  const states = new Map<ToolCall, CallState>();
  for (const call of pairsOf(messages).values()) states.set(call, "answered");
  if (waitsFor === "" && !isRunning) return states;
  const current = messages.filter(({ dropped }) => dropped === undefined);
  const lastTurn = current.slice(current.findLastIndex(({ role }) => role === "user") + 1);
  // An agent that has answered since a call has left that call behind.
  const answered = new Set<string | undefined>();
  for (const { role, agent, parts } of lastTurn.reverse()) {
    const state = waitsFor === "" ? (answered.has(agent) ? undefined : "running") : "waiting";
    for (const part of parts) if (state && part.kind === "call" && !states.has(part)) states.set(part, state);
    if (role === "assistant" && parts.some(({ kind }) => kind === "text")) answered.add(agent);
  }
  return states;
}
