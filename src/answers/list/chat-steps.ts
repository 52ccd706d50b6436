/**
 * The steps of a listed chat, with the filters and the sum that need nothing else.
 *
 * @module
 */

import { hasLabels } from "../../core/labels.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { Spend } from "../../gen/converge/ledger/v1/prices_pb.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { spendOf } from "../../readers/prices/spend-sum.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { hasAgent } from "../../readers/agents.ts";
import { failureKeyOf } from "../../readers/failure-key.ts";
import type { Step } from "../../readers/steps.ts";
import { failsConversation, ownTimesOf } from "../../readers/summary.ts";
import { joinedSteps } from "../../readers/twins/step-pairs.ts";
import { hasSeveralUsers, stepsOfUser } from "./own-part.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./chat.ts";

/** As a value of `tool`, `model` or `error`, it selects the steps that have none. */
const unnamed = "-";

/** Each step once. With a user, those of the turns of others are left out. */
export function stepsOfChat({ listed, halves }: Chat<Row>, user: string): readonly StepRow[] {
  const steps = halves.length === 1 ? listed.steps : (halves[0]?.standIn?.steps ?? joinedSteps(halves));
  return stepsOfUser(steps, user);
}

export function spendOfChat(chat: Chat<Row>, { user }: Question, pricer: Pricer): Spend {
  return spendOf(pricer, stepsOfChat(chat, user));
}

/** Returns the steps within the period, of the turns that have the user and the labels. */
export function selectedSteps(chat: Chat<Row>, { user, during, labels }: Question): StepRow[] {
  return stepsOfChat(chat, user).filter(
    (step) => isDuring(step.timeMs, during) && (labels.length === 0 || hasLabels(step.labels, labels)),
  );
}

/** Applies `agent`, `label`, `tool`, `model`, `error` and `finish`. */
export function hasWantedSteps(chat: Chat<Row>, question: Question): boolean {
  const { agent, tool, model, error, finish, labels } = question;
  if (agent !== "" && !hasAgent(chat.halves, agent)) return false;
  const wantsCall = tool !== "" || model !== "" || error !== "";
  if (!wantsCall && finish === "" && labels.length === 0) return true;
  const steps = selectedSteps(chat, question);
  if (finish !== "" && !steps.some((step) => step.finish === finish)) return false;
  return steps.some((step) => !wantsCall || isWantedCall(step, question));
}

/** Takes filters of which at least one is given. */
export function isWantedCall(
  step: Pick<StepRow | Step, "kind" | "status" | "isStopped" | "tool" | "model" | "error">,
  { tool, model, modelTest, error }: Pick<Question, "tool" | "model" | "modelTest" | "error">,
): boolean {
  const hasAnswered = step.status !== "error" && step.isStopped !== true;
  return (
    (tool === "" || (step.tool || unnamed) === tool) &&
    (model === "" || (step.model || unnamed) === model || modelTest(step.model, hasAnswered)) &&
    (error === ""
      ? step.kind === (tool === "" ? "model" : "tool")
      : step.status === "error" && (failureKeyOf(step.error) || unnamed) === error)
  );
}

export function hasFailed(chat: Chat<Row>, question: Question): boolean {
  return selectedSteps(chat, question).some(failsConversation);
}

/** Takes the user's steps. The times of messages without steps have no user. */
export function hasTimeIn(
  halves: readonly ListedRow[],
  steps: readonly StepRow[],
  user: string,
  during: Question["during"],
): boolean {
  const lines = user !== "" && hasSeveralUsers(halves) ? [] : halves.map(({ line }) => line);
  return ownTimesOf(lines, steps).some((timeMs) => isDuring(timeMs, during));
}

export function isDuring(timeMs: number, during: Question["during"]): boolean {
  return during === undefined || (timeMs >= during.firstMs && timeMs <= during.lastMs);
}
