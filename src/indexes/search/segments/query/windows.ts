/**
 * A window is a stretch of the order by context id and sequence, given as a range of ordinals in each segment. Words are scored one
 * window at a time, which bounds the memory of a search and keeps neighbours together.
 *
 * @module
 */

import { encodeUtf8 } from "../../../../core/utf8.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import { entryAt, ordinalOf, type OrdinalRange } from "../read/ordinals.ts";
import type { EntrySet } from "./entry-set.ts";

/** A segment in which the scope has a word of the query. */
export interface Source {
  readonly scope: EntrySet;
  /** The members of `scope` that pass the filters; undefined if the segment only has neighbours to add. */
  readonly passing: EntrySet | undefined;
  /** For each word, the members of `scope` that have it. */
  readonly counts: readonly number[];
}

export interface WindowPart extends OrdinalRange {
  readonly source: Source;
}

export type Window = readonly WindowPart[];

/** Assumes that a segment's postings are spread evenly over its scope. */
export function expectedPostings({ source: { scope, counts }, from, to }: WindowPart): number {
  return (counts.reduce((sum, count) => sum + count, 0) * (to - from)) / (scope.to - scope.from);
}

export function canSplit(window: Window): boolean {
  return window.some(({ from, to }) => to - from > 1);
}

/** Splits a window that `canSplit` at the middle entry of its largest part. */
export async function splitWindow(window: Window, pace: Pace): Promise<Window[]> {
  const largest = window
    .filter(({ from, to }) => to - from > 1)
    .reduce((a, b) => (expectedPostings(b) > expectedPostings(a) ? b : a));
  const middle = (largest.from + largest.to) >> 1;
  const { contextId, sequence } = await entryAt(largest.source.scope.segment, middle);
  const id = encodeUtf8(contextId);
  const halves = await inBatches(window, pace, 2, async ({ source, from, to }) => {
    const ordinal = from === to ? from : await ordinalOf(source.scope.segment, id, sequence);
    const cut = Math.max(from, Math.min(to, ordinal));
    return { lower: { source, from, to: cut }, upper: { source, from: cut, to } };
  });
  return [halves.map(({ lower }) => lower), halves.map(({ upper }) => upper)];
}
