/**
 * The steps of a listed chat, with the filters and the sum that need nothing else.
 *
 * @module
 */

import type { Row } from "../../catalog/row.ts";
import type { Spend } from "../../gen/converge/ledger/v1/prices_pb.ts";
import type { Pricer } from "../../prices/pricer.ts";
import { spendOf } from "../../prices/spend-sum.ts";
import type { StepRow } from "../../search/steps/step-rows.ts";
import { hasAgent } from "../agents.ts";
import { failureKeyOf } from "../failure-key.ts";
import { failsConversation } from "../summary.ts";
import { joinedSteps } from "../twins/step-pairs.ts";
import type { Question } from "./question.ts";
import type { Chat } from "./source.ts";

/** As a value of `tool`, `model` or `error`, it selects the steps that have none. */
const unnamed = "-";

/** Each step once. */
export function stepsOfChat({ listed, halves }: Chat<Row>): readonly StepRow[] {
  return halves.length === 1 ? listed.steps : (halves[0]?.standIn?.steps ?? joinedSteps(halves));
}

export function spendOfChat(chat: Chat<Row>, pricer: Pricer): Spend {
  return spendOf(pricer, stepsOfChat(chat));
}

/** Applies `agent`, `tool`, `model` and `error`. */
export function hasWantedSteps(chat: Chat<Row>, { agent, tool, model, error, during }: Question): boolean {
  if (agent !== "" && !hasAgent(chat.halves, agent)) return false;
  if (tool === "" && model === "" && error === "") return true;
  const kind = tool === "" ? "model" : "tool";
  return stepsOfChat(chat).some(
    (step) =>
      (tool === "" || (step.tool || unnamed) === tool) &&
      (model === "" || (step.model || unnamed) === model) &&
      isDuring(step.timeMs, during) &&
      (error === ""
        ? step.kind === kind
        : step.status === "error" && (failureKeyOf(step.error) || unnamed) === error),
  );
}

export function hasFailed(chat: Chat<Row>, during: Question["during"]): boolean {
  return stepsOfChat(chat).some((step) => failsConversation(step) && isDuring(step.timeMs, during));
}

export function isDuring(timeMs: number, during: Question["during"]): boolean {
  return during === undefined || (timeMs >= during.firstMs && timeMs <= during.lastMs);
}
