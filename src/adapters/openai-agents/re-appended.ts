/**
 * After a fork, a cluster re-appends the superseded entries with new sequences. A marker among them still names the former ones.
 *
 * @module
 */

import type { Marker, Range } from "./layout.ts";

/** Returns the sequence that a re-appended entry had at first. */
export function formerSequenceOf(metadata: Readonly<Record<string, string>>): number | undefined {
  const digits = /^\d+(?= )/.exec(metadata["converge-ledger/moved"] ?? "")?.[0];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Returns a re-appended marker in today's sequences. `moved` has them by the former ones, for the entries of its fork up to the marker.
 * What the winning history has after the fork is unknown to the marker, and stays.
 */
export function renumbered(
  marker: Omit<Marker, "kind">,
  moved: ReadonlyMap<number, number>,
): Omit<Marker, "kind"> {
  const pairs = [...moved].toSorted(([left], [right]) => left - right);
  const fork = (pairs[0]?.[0] ?? 1) - 1;
  const within = (from: number, to: number): number[] =>
    pairs.filter(([former]) => former >= from && former <= to).map(([, sequence]) => sequence);
  const { start, through, removes, adds } = marker;
  return {
    ...marker,
    start: Math.min(start, fork),
    through:
      through <= fork || through === start ? Math.min(through, fork) : (within(1, through).at(-1) ?? fork),
    removes: [
      ...within(1, start),
      ...removes.flatMap((former) => (former <= fork ? former : (moved.get(former) ?? []))),
    ],
    adds: adds.flatMap(([from, to]): Range[] => [
      ...(from <= fork ? [[from, Math.min(to, fork)] as const] : []),
      ...within(from, to).map((sequence) => [sequence, sequence] as const),
    ]),
  };
}
