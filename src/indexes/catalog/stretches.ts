/**
 * A stretch is a UTC day, an hour, ten minutes or a minute, and has the conversations whose `lastMs` lies in it. The manifest has a
 * stamp for each, which changes whenever a row is written there. A row that leaves lowers the number of rows. So a stretch with the
 * same stamp and number has the same rows.
 *
 * @module
 */

import { dayMs } from "../../core/time-text.ts";
import { rowFlags, type TimeRange, type WrittenRow } from "../../record/store/catalog-store.ts";

/** The longest first. Stretches of one length take their places in turn, so distant ones share a stamp. */
const lengths = [
  { lengthMs: dayMs, firstPlace: 0, places: 64 },
  { lengthMs: 3_600_000, firstPlace: 64, places: 24 },
  { lengthMs: 600_000, firstPlace: 88, places: 6 },
  { lengthMs: 60_000, firstPlace: 94, places: 10 },
] as const;
const [days, , , minutes] = lengths;
const stampLength = 7;
const noStamps = "0".repeat((minutes.firstPlace + minutes.places) * stampLength);

/** Returns the fewest stretches that fill the whole minutes of a range, in their order. */
export function stretchesIn({ fromMs, toMs }: TimeRange): TimeRange[] {
  const stretches: TimeRange[] = [];
  for (let atMs = Math.ceil(fromMs / minutes.lengthMs) * minutes.lengthMs; ;) {
    const fitting = lengths.find(({ lengthMs }) => atMs % lengthMs === 0 && atMs + lengthMs <= toMs);
    if (fitting === undefined) return stretches;
    stretches.push({ fromMs: atMs, toMs: atMs + fitting.lengthMs });
    atMs += fitting.lengthMs;
  }
}

export function stampOf(stamps: string | undefined, { fromMs, toMs }: TimeRange): string {
  const at = offsetOf(fromMs, lengths.find(({ lengthMs }) => lengthMs === toMs - fromMs) ?? days);
  return (stamps ?? noStamps).slice(at, at + stampLength);
}

/** `newId` is random, because a crash or a restore may take versions of the catalog back. */
export function stampsAfter(
  stamps: string | undefined,
  rows: readonly WrittenRow[],
  newId: () => number,
): string | undefined {
  const offsets = new Set<number>();
  for (const { flags, lastMs } of rows)
    if (flags & rowFlags.conversation) for (const length of lengths) offsets.add(offsetOf(lastMs, length));
  if (offsets.size === 0) return stamps;
  const stamp = newId().toString(36).padStart(stampLength, "0").slice(-stampLength);
  let all = stamps ?? noStamps;
  for (const at of offsets) all = all.slice(0, at) + stamp + all.slice(at + stampLength);
  return all;
}

function offsetOf(timeMs: number, { lengthMs, firstPlace, places }: (typeof lengths)[number]): number {
  return (firstPlace + (Math.floor(timeMs / lengthMs) % places)) * stampLength;
}
