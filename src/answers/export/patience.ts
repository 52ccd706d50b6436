/**
 * A copy takes thousands of reads, and cannot be resumed. So a read that a busy server refuses is repeated, for up to 30 s.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import { pause } from "../../client/pause.ts";

const usualAttempts = 25;
const stepMs = 100;

export async function patiently<Result>(
  signal: AbortSignal,
  read: () => Promise<Result>,
  attemptsMax = usualAttempts,
): Promise<Result> {
  for (let attempts = 1; ; attempts += 1) {
    try {
      return await read();
    } catch (error) {
      await waitAfter(error, attempts, signal, attemptsMax);
    }
  }
}

/** Yields each item once, although a repetition begins anew. */
export async function* patientScan<Item>(
  signal: AbortSignal,
  scan: () => AsyncIterable<Item>,
  keyOf: (item: Item) => string,
): AsyncGenerator<Item, void> {
  const seen = new Set<string>();
  for (let attempts = 1; ; attempts += 1) {
    try {
      for await (const item of scan()) {
        if (seen.has(keyOf(item))) continue;
        seen.add(keyOf(item));
        yield item;
      }
      return;
    } catch (error) {
      await waitAfter(error, attempts, signal);
    }
  }
}

async function waitAfter(
  error: unknown,
  attempts: number,
  signal: AbortSignal,
  attemptsMax = usualAttempts,
): Promise<void> {
  if (attempts === attemptsMax || !(error instanceof LedgerError && error.facts.reason === "OVERLOADED"))
    throw error;
  await pause(attempts * stepMs, signal);
}
