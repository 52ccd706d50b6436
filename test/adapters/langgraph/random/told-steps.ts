/**
 * What the ledger tells of a thread's steps, in a form that housekeeping must not change.
 *
 * @module
 */

import type { LedgerClient } from "../../../../src/client/index.ts";

export interface ToldSteps {
  readonly facts: unknown;
  /** Of each message. A prune may erase them. */
  readonly contents: readonly string[];
}

export const prunedText = "erased by a prune";

/** `dateOf` takes a time in milliseconds. */
export async function toldSteps(
  ledger: LedgerClient,
  contextId: string,
  dateOf = (timeMs: number): number => timeMs,
): Promise<ToldSteps> {
  const { messages: all, ...summary } = await ledger.conversation(contextId);
  const messages = all.filter(({ parts }) => parts[0]?.kind !== "gap");
  const { turns, toolCalls, failures, failed, inputTokens, outputTokens, spend, waitsFor, user } = summary;
  const steps = messages.map(({ context: _context, sequence: _sequence, index: _index, ...message }) => {
    const { parts, earlier: _earlier, time, ...facts } = message;
    const calls = parts.filter(({ kind }) => kind === "call").map(({ name, failed: did }) => [name, did]);
    return { ...facts, calls, date: dateOf(time?.getTime() ?? 0) };
  });
  return {
    facts: { turns, toolCalls, failures, failed, inputTokens, outputTokens, spend, waitsFor, user, steps },
    contents: messages.map(({ parts }) => parts.map(({ text }) => text).join()),
  };
}
