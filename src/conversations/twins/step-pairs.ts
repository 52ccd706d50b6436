/**
 * Pairs the steps of a stored conversation with their copies in its traces.
 *
 * @module
 */

import type { ConversationSource } from "../conversation.ts";
import type { Step } from "../steps.ts";
import { markAt, type StepMarks } from "./step-marks.ts";

export interface MarkedStep extends Pick<Step, "kind" | "tool" | "tokens"> {
  readonly marks: StepMarks;
  readonly timeMs: number;
}

export interface HalfSteps<Step extends MarkedStep = MarkedStep> {
  readonly id: string;
  readonly source: ConversationSource | undefined;
  readonly steps: readonly Step[];
}

/** Returns the traced copy of each stored step that has one. A traced step is the copy of one stored step at most. */
export function tracedCopies<Step extends MarkedStep>(
  stored: readonly Step[],
  traced: readonly Step[],
): Map<Step, Step> {
  const copies = new Map<Step, Step>();
  for (const mark of Object.values(markAt)) {
    const taken = new Set(copies.values());
    const free = Map.groupBy(
      traced.filter((row) => !taken.has(row)).toReversed(),
      ({ marks }) => marks[mark],
    );
    free.delete(undefined);
    for (const row of stored) {
      const copy = copies.has(row) ? undefined : free.get(row.marks[mark])?.pop();
      if (copy !== undefined) copies.set(row, copy);
    }
  }
  return copies;
}

/** Returns the stored halves, then the traced ones, each by id. The first gives a chat its id. */
export function orderedHalves<Half extends Pick<HalfSteps, "id" | "source">>(
  halves: readonly Half[],
): Half[] {
  const rankOf = ({ source }: Half): number => Number(source === "otel");
  return halves.toSorted((a, b) => rankOf(a) - rankOf(b) || (a.id < b.id ? -1 : 1));
}

/** Returns the steps of a chat as `count` has them: the stored steps without a traced copy, then all traced steps. */
export function joinedSteps<Step extends MarkedStep>(halves: readonly HalfSteps<Step>[]): Step[] {
  const ordered = orderedHalves(halves);
  const traced = ordered.flatMap(({ source, steps }) => (source === "otel" ? steps : []));
  const uncopied = ordered.flatMap(({ source, steps }) => {
    if (source === "otel") return [];
    const copies = tracedCopies(steps, traced);
    return steps.filter((step) => !copies.has(step));
  });
  return [...uncopied, ...traced];
}
