/**
 * The costs of a chat's calls that only one of its halves reports.
 *
 * @module
 */

import type { Step as WholeStep } from "../steps.ts";

export type CostedStep = Pick<WholeStep, "cost" | "isCostInTotal">;

/** Takes the result of `standIns`. Returns for each stand-in that lacks the cost of its copy the same step with that cost. */
export function withCopiedCosts<Step extends CostedStep>(standIns: ReadonlyMap<Step, Step>): Map<Step, Step> {
  const completed = new Map<Step, Step>();
  let hasTotals = false;
  let hasOwnCosts = false;
  for (const [copy, standIn] of standIns) {
    hasTotals ||= copy.isCostInTotal === true;
    if (reportsCost(standIn)) hasOwnCosts = true;
    else if (reportsCost(copy)) completed.set(standIn, withCostOf(copy, standIn));
  }
  // The total of a run includes the calls that have their own costs.
  if (hasTotals && hasOwnCosts) completed.clear();
  return completed;
}

/** The catalog's steps have getters, which a spread would lose. */
function withCostOf<Step extends CostedStep>({ cost, isCostInTotal }: CostedStep, step: Step): Step {
  const ofSameClass = Object.create(Reflect.getPrototypeOf(step)) as Step;
  return Object.assign(ofSameClass, step, { cost, isCostInTotal });
}

function reportsCost({ cost, isCostInTotal }: CostedStep): boolean {
  return cost !== undefined || isCostInTotal === true;
}
