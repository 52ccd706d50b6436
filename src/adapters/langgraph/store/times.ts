/**
 * The times of an item, and those in its value. A copy of an entry names the time of its original: a move in the metadata `updated`,
 * and an import by 0.7.0 or earlier in `time`.
 *
 * @module
 */

import { parseTime } from "../../../core/time-text.ts";

interface Dated {
  readonly metadata: Readonly<Record<string, string>>;
  readonly appendedAtNs: bigint;
}

export function createdNsOf(item: Dated): bigint {
  return nanosecondsIn(item, "created") ?? updatedNsOf(item);
}

export function updatedNsOf(item: Dated): bigint {
  return nanosecondsIn(item, "updated") ?? instantOf(item.metadata["time"]) ?? item.appendedAtNs;
}

/** Returns the nanoseconds of an ISO date or time. Without an offset, it is in UTC. */
export function instantOf(text: unknown): bigint | undefined {
  return typeof text === "string" && /^\d{4}-\d\d-\d\d/.test(text) ? parseTime(text, 0) : undefined;
}

function nanosecondsIn({ metadata }: Dated, name: string): bigint | undefined {
  const text = metadata[name] ?? "";
  return /^\d{1,19}$/.test(text) ? BigInt(text) : undefined;
}
