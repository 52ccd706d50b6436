/**
 * The pauses between the batches of a running answer.
 *
 * @module
 */

import type { Settings } from "./settings.ts";

/** A bounded number of batches is spread over this long, and an answer may then be silent for as long again. */
const horizonMs = 15 * 60_000;
/** A batch and the stored answer may each need a read of other writers' entries. After a deletion, the last needs an erasure. */
const reservedRequests = 4;

/** Returns the least time until the next batch, or Infinity if the remaining requests are needed for the answer. */
export function pauseMsOf({ flushMs, maxRequests }: Settings, requests: number, elapsedMs: number): number {
  const batchesLeft = maxRequests - requests - reservedRequests;
  if (batchesLeft < 1) return Infinity;
  // With a bound, each pause is longer than the one before by the same factor.
  const ageMs = Math.max(elapsedMs, flushMs);
  const boundedMs = ageMs * ((horizonMs / ageMs) ** (1 / batchesLeft) - 1);
  // Only other tabs wait for a batch, and they need the first words sooner than the later ones.
  return Math.round(Math.max(flushMs, Math.min(elapsedMs / 8, 4 * flushMs), boundedMs));
}

export function heartbeatMsOf({ silenceMs }: Settings): number {
  return silenceMs / 5;
}

/** Returns the silence that readers must allow before a pause. */
export function silenceMsOf(settings: Settings, pauseMs: number): number {
  return settings.silenceMs + (pauseMs > heartbeatMsOf(settings) ? Math.min(pauseMs, horizonMs) : 0);
}
