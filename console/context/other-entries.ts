/**
 * Holds the entries that a conversation shows as they are stored: erased ones, and those that are no messages.
 *
 * @module
 */

import type { ViewRange } from "../../src/answers/transcript/view-items.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { sizeOf } from "../../src/readers/entry-size.ts";
import { readEntries } from "./read-entries.ts";
import type { Bound, Get } from "./stretch.ts";

export interface OtherEntries {
  readonly entries: ReadonlyMap<bigint, Entry>;
  /** How many entries are left out because their erasure is recorded, though the newest of them still has its contents. */
  readonly erasing: number;
  /** True if older ones are beyond the bound, or behind an erasure under way. */
  readonly isCut: boolean;
}

/** Entries that alternate with messages must not take a call each. */
const skipMax = 4;

/** Fetches only what `held` lacks, the newest first. It stops at an erasure under way, which is asked about each second. */
export async function readOthers(
  get: Get,
  ranges: readonly ViewRange[],
  held: OtherEntries["entries"],
  bound: Bound,
): Promise<OtherEntries> {
  const kinds = new Map<bigint, ViewRange["kind"]>();
  const shown = ranges.filter(({ kind }) => kind !== "keyed").sort((one, other) => Number(other.to - one.to));
  for (const { kind, from, to } of shown)
    for (let sequence = to; sequence >= from && kinds.size <= bound.entries; sequence -= 1n)
      kinds.set(sequence, kind);
  const sequences = [...kinds.keys()].slice(0, bound.entries);
  const isCurrent = ({ sequence, erased }: Entry): boolean =>
    erased !== undefined || kinds.get(sequence) === "foreign";
  const kept = sequences.flatMap((sequence) => held.get(sequence) ?? []).filter(isCurrent);
  const entries = new Map(kept.map((entry) => [entry.sequence, entry]));
  let bytes = kept.reduce((sum, entry) => sum + sizeOf(entry), 0);
  let erasing = 0;
  const missing = sequences.filter((sequence) => !entries.has(sequence));
  for await (const entry of readEntries(get, missing, skipMax)) {
    if (!isCurrent(entry)) {
      const start = shown.find(({ from }) => from <= entry.sequence)?.from ?? entry.sequence;
      erasing = missing.filter((sequence) => start <= sequence && sequence <= entry.sequence).length;
      break;
    }
    entries.set(entry.sequence, entry);
    if ((bytes += sizeOf(entry)) > bound.bytes) break;
  }
  // A new entry has gone beyond the bound, so the oldest make room.
  for (const sequence of sequences.toReversed()) {
    const entry = entries.get(sequence);
    if (bytes <= 2 * bound.bytes) break;
    if (entry && entries.delete(sequence)) bytes -= sizeOf(entry);
  }
  return { entries, erasing, isCut: kinds.size > entries.size + erasing };
}
