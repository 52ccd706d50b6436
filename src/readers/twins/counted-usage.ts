/**
 * Whose tokens and cost count for a call that is both stored and traced. Transcripts and sums follow this rule.
 *
 * @module
 */

import { withDetailsOf } from "../formats/usage.ts";
import type { StepRow } from "../rows/step-rows.ts";
import type { Step as WholeStep } from "../steps.ts";

export type CostedStep = Partial<Pick<WholeStep, "kind" | "cost" | "isCostInTotal" | "isStopped" | "tokens">>;

const details = ["tier", "extras", "reasoning"] as const;

type EndedStep = Pick<WholeStep, "status" | "tokens">;

/** Tells if a stored step counts in the place of its traced copy: only it has the tokens or the outcome. */
export function tellsMore(step: EndedStep, copy: EndedStep): boolean {
  if (copy.status === "error" || (copy.tokens?.input ?? 0) > 0) return false;
  const hasOutcome = step.status !== "pending" && step.status !== copy.status && step.status !== "ok";
  return hasOutcome || (step.tokens?.input ?? 0) > 0 || (copy.status === "pending" && step.status === "ok");
}

/** Takes the result of `standIns`. Returns for each stand-in that lacks the cost, the bill, the output tokens, the stop or the rarer facts of its copy the same step with them. */
export function withCopiedUsage<Step extends CostedStep>(
  standIns: ReadonlyMap<Step, Step>,
  traced: readonly Step[] = [],
): Map<Step, Step> {
  const completed = new Map<Step, Step>();
  let hasTotals = false;
  let hasOwnCosts = false;
  for (const [copy, standIn] of standIns) {
    hasTotals ||= copy.isCostInTotal === true;
    if (reportsCost(standIn)) hasOwnCosts = true;
    else if (reportsCost(copy))
      completed.set(standIn, changed(standIn, { cost: copy.cost, isCostInTotal: copy.isCostInTotal }));
  }
  // The total of a run includes the calls that have their own costs.
  if (hasTotals && hasOwnCosts) completed.clear();
  const retried = beforeUnpairedCalls(standIns, traced);
  for (const [copy, standIn] of standIns)
    if (lacksOutput(standIn, copy) && !retried.has(standIn))
      completed.set(standIn, changed(completed.get(standIn) ?? standIn, { tokens: copy.tokens }));
  for (const [copy, standIn] of standIns) {
    const step = completed.get(standIn) ?? standIn;
    const billing = billingOf(copy, step, hasTotals);
    if (billing !== undefined) completed.set(standIn, changed(step, billing));
    else if (copy.isStopped === true && copy.kind === "model" && step.isStopped !== true)
      completed.set(standIn, changed(step, { isStopped: true }));
  }
  return completed;
}

/** Returns the calls without tokens after which a call that is only traced may have those of the stored answer. */
function beforeUnpairedCalls<Step extends CostedStep>(
  standIns: ReadonlyMap<Step, Step>,
  traced: readonly Step[],
): Set<Step> {
  const paired = new Set([...standIns].flat());
  const isSpare = (step?: Step): boolean => step?.tokens !== undefined && !paired.has(step);
  const steps = traced.filter(({ kind }) => kind === "model");
  return new Set(steps.filter(({ tokens }, at) => tokens === undefined && isSpare(steps[at + 1])));
}

/** Returns the changes that give a step the bill, the tier and the kinds of tokens that only its copy tells. */
function billingOf(
  { tokens: told, cost }: CostedStep,
  step: CostedStep,
  hasTotals: boolean,
): CostedStep | undefined {
  if (told === undefined || step.tokens === undefined) return undefined;
  // The total of a run cannot stand beside the costs of its calls.
  if (!hasTotals && told.isBilled === true && step.tokens.isBilled !== true && step.isCostInTotal !== true)
    return { cost, tokens: { ...withDetailsOf(step.tokens, told), isBilled: true } };
  const lacksDetails = details.some((name) => told[name] && !step.tokens?.[name]);
  return lacksDetails ? { tokens: withDetailsOf(step.tokens, told) } : undefined;
}

/** A failed span may have no usage. One at its limit of attributes may keep the count of its input, and lose that of its output. */
function lacksOutput({ tokens }: CostedStep, { tokens: ofCopy }: CostedStep): boolean {
  return (tokens?.output ?? 0) === 0 && ofCopy !== undefined && ofCopy.input > 0 && ofCopy.output > 0;
}

/** The catalog's steps have getters, which a spread would lose. */
export function changed<Step extends object>(step: Step, changes: Partial<StepRow>): Step {
  const ofSameClass = Object.create(Reflect.getPrototypeOf(step)) as Step;
  return Object.assign(ofSameClass, step, changes);
}

function reportsCost({ cost, isCostInTotal }: CostedStep): boolean {
  return cost !== undefined || isCostInTotal === true;
}
