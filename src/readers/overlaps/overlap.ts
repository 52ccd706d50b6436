/**
 * An event may be told in several conversations: by two instrumentations, by a gateway and its client, or by a history that repeats
 * it. One telling counts. A row keeps all its steps, and has an overlap for each other conversation that changes its sums.
 *
 * @module
 */

import type { Row } from "../rows/row.ts";
import type { StepRow } from "../rows/step-rows.ts";
import type { Step as WholeStep } from "../steps.ts";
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
  /** If the question names conversations: tells if it leaves out the one with the id, which is no half of `own`. */
  readonly leavesOut?: ((id: string, own: Pick<Row, "id" | "twins">) => boolean) | undefined;
}

export interface CountedSteps {
  /** The steps that count in other conversations. */
  readonly copies: ReadonlySet<StepRow>;
  /** For each step with additions: the same step with them. */
  readonly completed: ReadonlyMap<StepRow, StepRow>;
  /** For each call, the failed attempts within it that only another conversation has recorded. */
  readonly attempts: ReadonlyMap<StepRow, readonly StepRow[]>;
}

type CompletedStep = Pick<
  WholeStep,
  "status" | "error" | "isRoutine" | "cost" | "tokens" | "model" | "durationMs" | "labels"
> &
  Partial<Pick<StepRow, "user" | "agent">>;

type OverlappingRow = Pick<Row, "id" | "steps" | "twins" | "overlaps">;

export const wholeLedger: OverlapScope = { includes: () => true, isByUser: false };

/** Adds the halves of a chat that is selected whole. */
export function withChat(scope: OverlapScope, halfIds: readonly string[]): OverlapScope {
  return { ...scope, includes: (id) => halfIds.includes(id) || scope.includes(id) };
}

/** Tells if all steps of a conversation count in others. It is then no conversation of its own. */
export function isDuplicate(row: OverlappingRow, scope: OverlapScope): boolean {
  if (row.overlaps === undefined || row.twins.length > 0) return false;
  const overlaps = row.overlaps.filter((overlap) => countsInOther(row, overlap, scope));
  if (overlaps.some(({ isWhole }) => isWhole)) return true;
  const copies = new Set(overlaps.flatMap((overlap) => overlap.copies));
  return overlaps.length > 1 && copies.size > 0 && copies.size === row.steps.length;
}

/** A conversation has its additions in any scope. `base` gives a step with the facts that it has from elsewhere. */
export function countedStepsOf(
  row: OverlappingRow,
  scope: OverlapScope,
  base?: ReadonlyMap<StepRow, StepRow>,
): CountedSteps {
  const { steps, twins, overlaps = [] } = row;
  const copies = new Set<StepRow>();
  for (const overlap of overlaps) {
    // The pairing of a chat's halves has chosen among their questions.
    const keepsQuestions = twins.includes(overlap.id);
    for (const position of countsInOther(row, overlap, scope) ? overlap.copies : []) {
      const step = steps[position];
      if (step !== undefined && !(keepsQuestions && step.kind === "user")) copies.add(step);
    }
  }
  const { completed, attempts } = addedTo(steps, overlaps, base);
  for (const step of copies) attempts.delete(step);
  return { copies, completed, attempts };
}

/** Returns the members of `CountedSteps` that come from additions. */
export function addedTo<Step extends CompletedStep>(
  steps: readonly Step[],
  overlaps: readonly Overlap[],
  base?: ReadonlyMap<Step, Step>,
): { completed: Map<Step, Step>; attempts: Map<Step, StepRow[]> } {
  const completed = new Map(base);
  const attempts = new Map<Step, StepRow[]>();
  for (const { additions } of overlaps) {
    const told = new Map<Step, StepRow[]>();
    for (const { position, copy, isAttempt } of additions) {
      const step = steps[position];
      if (step === undefined) continue;
      const { user, agent, labels } = step;
      if (isAttempt === true) told.getOrInsert(step, []).push(changed(copy, { user, agent, labels }));
      else completed.set(step, withAddition(completed.get(step) ?? step, copy));
    }
    // Two other conversations may have the same attempts.
    for (const [step, failed] of told) attempts.getOrInsert(step, failed);
  }
  return { completed, attempts };
}

export function withAttempts(steps: readonly StepRow[], attempts: CountedSteps["attempts"]): StepRow[] {
  return steps.flatMap((step) => [...(attempts.get(step) ?? []), step]);
}

function countsInOther(row: OverlappingRow, overlap: Overlap, scope: OverlapScope): boolean {
  const { id, contexts, hasOwnUser } = overlap;
  if (!row.twins.includes(id) && scope.leavesOut?.(id, row) === true) return false;
  return (scope.includes(id) || contexts.every(scope.includes)) && !(scope.isByUser && hasOwnUser);
}

function withAddition<Step extends CompletedStep>(step: Step, copy: StepRow): Step {
  const { status, error, isRoutine = false } = step.status === "pending" ? copy : step;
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
