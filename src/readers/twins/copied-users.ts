/**
 * The user of each step in a chat of several users that is stored and traced. Either half may be the one that names it.
 *
 * @module
 */

import type { Labels } from "../../core/labels.ts";
import { joinedStepFeedback, type StepFeedback } from "../feedback/of-steps.ts";
import { noUser } from "../message.ts";
import type { Step as WholeStep } from "../steps.ts";
import { changed, type CostedStep, withCopiedUsage } from "./counted-usage.ts";
import { type EndedStep, joinedEnding } from "./joined-ending.ts";
import { labelsOfBothHalves } from "./joined-labels.ts";

export interface UsersStep extends CostedStep, EndedStep {
  readonly kind: WholeStep["kind"];
  readonly labels?: Labels | undefined;
  /** As in `Message`. */
  readonly user?: string | undefined;
  readonly contextId?: string | undefined;
  readonly feedback?: StepFeedback | undefined;
}

interface UsersHalf<Step> {
  readonly source: string | undefined;
  readonly users?: readonly string[];
  readonly steps: readonly Step[];
}

/** Takes the result of `standIns`. Returns for each step that lacks a cost, tokens, feedback, labels or a user which the chat has the same step with them. */
export function completedSteps<Step extends UsersStep>(
  halves: readonly UsersHalf<Step>[],
  standIns: ReadonlyMap<Step, Step>,
): Map<Step, Step> {
  const traced = halves.flatMap(({ source, steps }) => (source === "otel" ? steps : []));
  const completed = withCopiedUsage(standIns, traced);
  for (const [copy, standIn] of standIns) {
    const ending = joinedEnding(standIn, copy);
    if (ending !== undefined) completed.set(standIn, changed(completed.get(standIn) ?? standIn, ending));
  }
  for (const [{ feedback }, standIn] of standIns) {
    if (feedback === undefined) continue;
    const step = completed.get(standIn) ?? standIn;
    completed.set(standIn, changed(step, { feedback: joinedStepFeedback(step.feedback, feedback) }));
  }
  const labelled = halves.map(({ source, steps }) => ({ isTraced: source === "otel", items: steps }));
  for (const [step, labels] of labelsOfBothHalves(labelled, standIns, ({ kind }) => kind === "user"))
    completed.set(step, changed(completed.get(step) ?? step, { labels }));
  if (halves.every(({ steps }) => steps[0]?.user === undefined)) return completed;
  for (const [step, user] of usersOfSteps(halves, standIns))
    if (step.user !== user) completed.set(step, changed(completed.get(step) ?? step, { user }));
  return completed;
}

/** A turn's own user comes before the only user of a half. A traced step that nothing else decides has the user of its trace. */
function usersOfSteps<Step extends UsersStep>(
  halves: readonly UsersHalf<Step>[],
  standIns: ReadonlyMap<Step, Step>,
): Map<Step, string> {
  const users = new Map<Step, string>();
  for (const { users: [only = noUser] = [], steps } of halves)
    for (const step of steps) users.set(step, step.user ?? only);
  const ofTraces = new Map<string | undefined, string>();
  const paired = new Set(standIns.values());
  for (const [copy, standIn] of standIns) {
    const user = [standIn.user, copy.user, users.get(standIn), users.get(copy)].find(Boolean) ?? noUser;
    users.set(standIn, user);
    for (const { contextId } of [copy, standIn])
      ofTraces.set(contextId, (ofTraces.get(contextId) ?? user) === user ? user : noUser);
  }
  for (const step of halves.flatMap(({ source, steps }) => (source === "otel" ? steps : []))) {
    const user = ofTraces.get(step.contextId) ?? noUser;
    if (!paired.has(step) && !step.user && user !== noUser) users.set(step, user);
  }
  return users;
}
