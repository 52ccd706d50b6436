/**
 * The steps of a listed chat, with the filters and the sum that need nothing else.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";
import type { Spend } from "../../gen/converge/ledger/v1/prices_pb.ts";
import { isCall, type Pricer } from "../../readers/prices/pricer.ts";
import { spendOf } from "../../readers/prices/spend-sum.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { hasSender } from "../../readers/agents.ts";
import { failureKeyOf } from "../../readers/failure-key.ts";
import type { Step } from "../../readers/steps.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./chat.ts";

/** As a value of `tool`, `model` or `error`, it selects the steps that have none. */
const unnamed = "-";

export function spendOfChat(chat: Chat<Row>, { selection }: Question, pricer: Pricer): Spend {
  return spendOf(pricer, selection.stepsOf(chat).spent);
}

/** Applies `agent`, `sender`, `label`, `tool`, `model`, `error`, `stepKind` and `finish`. */
export function hasWantedSteps(chat: Chat<Row>, question: Question): boolean {
  const { selection, sender, tool, model, error, stepKind, finish, labels } = question;
  if (!selection.hasAgent(chat.halves)) return false;
  if (sender !== "" && !hasSender(chat.halves, sender)) return false;
  const wantsCall = tool !== "" || model !== "" || error !== "" || stepKind !== "";
  if (!wantsCall && finish === "" && labels.length === 0) return true;
  const { steps } = selection.stepsOf(chat);
  if (finish !== "" && !steps.some((step) => step.finish === finish)) return false;
  return steps.some((step) => !wantsCall || isWantedCall(step, question));
}

/** Takes filters of which at least one is given. */
export function isWantedCall(
  step: Pick<
    StepRow | Step,
    "kind" | "status" | "isStopped" | "tool" | "model" | "error" | "tokens" | "cost"
  >,
  filters: Pick<Question, "tool" | "model" | "modelTest" | "error" | "stepKind">,
): boolean {
  const { tool, model, modelTest, error, stepKind } = filters;
  const hasAnswered = step.status !== "error" && step.isStopped !== true;
  return (
    (tool === "" || (step.tool || unnamed) === tool) &&
    (model === "" ||
      (step.model || unnamed) === model ||
      (stepKind === "" && modelTest(step.model, hasAnswered))) &&
    (error === ""
      ? kindInCalls(step) === (stepKind || (tool === "" ? "model" : "tool"))
      : step.status === "error" &&
        step.kind === (stepKind || step.kind) &&
        (failureKeyOf(step.error) || unnamed) === error)
  );
}

/** A usage report has a retrieval with tokens or a cost among the calls of models. */
function kindInCalls(step: Pick<StepRow | Step, "kind" | "tokens" | "cost">): Step["kind"] {
  return step.kind !== "tool" && isCall(step) ? "model" : step.kind;
}
