/**
 * Gives a fresh reading of one conversation the additions of its stored row, without a comparison with other conversations. The row
 * may be older than the reading, so its steps are recognised by their entries.
 *
 * @module
 */

import type { Row } from "../rows/row.ts";
import type { StepRow } from "../rows/step-rows.ts";
import type { Overlap } from "./overlap.ts";

/** It survives a structured clone. */
export interface StoredAdditions {
  /** Of the row's steps. */
  readonly places: readonly string[];
  readonly overlaps: readonly Overlap[];
}

interface EntryStep extends Pick<StepRow, "kind" | "contextId"> {
  readonly sequence: number | bigint;
}

/** Returns undefined for a row without additions. */
export function storedAdditionsOf(row: Row): StoredAdditions | undefined {
  const overlaps = row.overlaps?.filter(({ additions }) => additions.length > 0) ?? [];
  return overlaps.length === 0 ? undefined : { places: placesOf(row.steps), overlaps };
}

/** Takes the steps of one conversation. Returns a name for each, which stays the same while the conversation grows. */
export function placesOf(steps: readonly EntryStep[]): string[] {
  const counts = new Map<string, number>();
  return steps.map(({ contextId, sequence, kind }) => {
    const name = `${contextId}@${sequence} ${kind}`;
    const nth = counts.get(name) ?? 0;
    counts.set(name, nth + 1);
    return `${name} ${nth}`;
  });
}

/** Returns the overlaps of the steps with `places`. They have no copies, because no other conversation counts beside this one. */
export function overlapsAt(places: readonly string[], stored: readonly StoredAdditions[]): Overlap[] {
  const positions = new Map(places.map((place, position) => [place, position]));
  return stored.flatMap((row) =>
    row.overlaps.map((overlap) => ({
      ...overlap,
      copies: [],
      isWhole: false,
      additions: overlap.additions.flatMap((addition) => {
        const position = positions.get(row.places[addition.position] ?? "");
        return position === undefined ? [] : [{ ...addition, position }];
      }),
    })),
  );
}
