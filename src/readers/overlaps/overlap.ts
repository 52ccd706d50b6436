/**
 * An event may be told in several conversations: by two instrumentations, by a gateway and its client, or by a history that repeats
 * it. One telling counts. A row keeps all its steps, and has an overlap for each other conversation that changes its sums.
 *
 * @module
 */

import type { Row } from "../rows/row.ts";
import type { StepRow } from "../rows/step-rows.ts";
import { changed } from "../twins/counted-usage.ts";

export interface Overlap {
  /** The other conversation. */
  readonly id: string;
  /** Its members that tell the events. */
  readonly contexts: readonly string[];
  /** The positions of the row's steps that count in the other conversation. */
  readonly copies: readonly number[];
  readonly additions: readonly Addition[];
  /** True if both have a record of the same call. Otherwise the history of one repeats the other. */
  readonly isSameCall: boolean;
  /** True if `copies` has all steps. */
  readonly isWhole: boolean;
  /** True if the row names a user whom the other conversation does not name. */
  readonly hasOwnUser: boolean;
  /** The time between the two tellings. */
  readonly distanceMs: number;
}

/** Facts that the step at `position` lacks, and its copy has. */
export interface Addition {
  readonly position: number;
  /** The copy, without the cost and tokens that the step keeps. */
  readonly copy: StepRow;
  /** Set if `copy` is a failed attempt within that call, which counts as a further step before it. */
  readonly isAttempt?: boolean;
}

/** The part of the ledger that a question is about. An event that counts outside it counts at its copy within. */
export interface OverlapScope {
  readonly includes: (contextId: string) => boolean;
  /** True if the question selects by user. */
  readonly isByUser: boolean;
}

export interface CountedSteps {
  /** The steps that count in other conversations. */
  readonly copies: ReadonlySet<StepRow>;
  /** For each step with additions: the same step with them. */
  readonly completed: ReadonlyMap<StepRow, StepRow>;
  /** For each call, the failed attempts within it that only another conversation has recorded. */
  readonly attempts: ReadonlyMap<StepRow, readonly StepRow[]>;
}

type OverlappingRow = Pick<Row, "steps" | "twins" | "overlaps">;

export const wholeLedger: OverlapScope = { includes: () => true, isByUser: false };

/** Adds the halves of a chat that is selected whole. */
export function withChat(scope: OverlapScope, halfIds: readonly string[]): OverlapScope {
  return { ...scope, includes: (id) => halfIds.includes(id) || scope.includes(id) };
}

/** Tells if all steps of a conversation count in others. It is then no conversation of its own. */
export function isDuplicate(row: OverlappingRow, scope: OverlapScope): boolean {
  if (row.overlaps === undefined || row.twins.length > 0) return false;
  const overlaps = row.overlaps.filter((overlap) => countsInOther(overlap, scope));
  if (overlaps.some(({ isWhole }) => isWhole)) return true;
  const copies = new Set(overlaps.flatMap((overlap) => overlap.copies));
  return overlaps.length > 1 && copies.size > 0 && copies.size === row.steps.length;
}

/** A conversation has its additions in any scope. `base` gives a step with the facts that it has from elsewhere. */
export function countedStepsOf(
  { steps, twins, overlaps = [] }: OverlappingRow,
  scope: OverlapScope,
  base?: ReadonlyMap<StepRow, StepRow>,
): CountedSteps {
  const copies = new Set<StepRow>();
  const completed = new Map(base);
  const attempts = new Map<StepRow, StepRow[]>();
  for (const overlap of overlaps) {
    // The pairing of a chat's halves has chosen among their questions.
    const keepsQuestions = twins.includes(overlap.id);
    for (const position of countsInOther(overlap, scope) ? overlap.copies : []) {
      const step = steps[position];
      if (step !== undefined && !(keepsQuestions && step.kind === "user")) copies.add(step);
    }
    const told = new Map<StepRow, StepRow[]>();
    for (const { position, copy, isAttempt } of overlap.additions) {
      const step = steps[position];
      if (step === undefined) continue;
      const { user, agent, labels } = step;
      if (isAttempt === true) told.getOrInsert(step, []).push(changed(copy, { user, agent, labels }));
      else completed.set(step, withAddition(completed.get(step) ?? step, copy));
    }
    // Two other conversations may have the same attempts.
    for (const [step, failed] of told) attempts.getOrInsert(step, failed);
  }
  for (const step of copies) attempts.delete(step);
  return { copies, completed, attempts };
}

export function withAttempts(steps: readonly StepRow[], attempts: CountedSteps["attempts"]): StepRow[] {
  return steps.flatMap((step) => [...(attempts.get(step) ?? []), step]);
}

function countsInOther({ id, contexts, hasOwnUser }: Overlap, { includes, isByUser }: OverlapScope): boolean {
  return (includes(id) || contexts.every(includes)) && !(isByUser && hasOwnUser);
}

function withAddition(step: StepRow, copy: StepRow): StepRow {
  const { status, error, isRoutine } = step.status === "pending" ? copy : step;
  const facts = {
    status,
    error,
    isRoutine,
    cost: copy.cost ?? step.cost,
    tokens: copy.tokens ?? step.tokens,
    model: step.model ?? copy.model,
    durationMs: step.durationMs ?? copy.durationMs,
  };
  return changed(step, facts);
}
