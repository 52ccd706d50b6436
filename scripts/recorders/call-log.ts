import type { LoggedCall } from "../../test/conversations/recorded-chats.ts";

/** What the stand-in models have answered. */
export const callLog: LoggedCall[] = [];

/** Gives each call a usage of its own, so that a sum with a missing or repeated call is wrong. */
export function logCall(answer: Omit<LoggedCall, "input" | "cached" | "output">): LoggedCall {
  const count = callLog.filter(({ model }) => model === answer.model).length;
  const call = { ...answer, input: 100 * 2 ** count, cached: 10 * 2 ** count, output: 3 * 2 ** count };
  callLog.push(call);
  return call;
}
