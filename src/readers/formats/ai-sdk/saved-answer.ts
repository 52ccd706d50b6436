/**
 * An assistant's `UIMessage` that an application has saved.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { answerFactsOf } from "../message-of.ts";
import { isErrorText } from "../plain/failed-answer.ts";
import { timeNsOf } from "../values.ts";
import { factsOfMetadata, failure } from "./facts.ts";
import { pieceOf, stepStartType } from "./piece.ts";
import { addPiece, lastStepOf, messagesOfRun, type Step } from "./run.ts";

/** Members of other shapes, which `messageOf` reads beside the parts. */
const foreignNames = ["tool_calls", "toolCalls", "function_call", "reasoning_content", "childrenIds"];

export function isUiMessage(json: unknown): boolean {
  const { parts } = asObject(json);
  return Array.isArray(parts) && parts.some((part) => "type" in asObject(part));
}

/** Returns a message for each step and approval; none for any other value. */
export function savedAnswerOf(json: unknown): Message[] {
  const fields = asObject(json);
  const { role, parts, metadata, error } = fields;
  if (role !== "assistant" || !Array.isArray(parts) || !parts.every(isJsonObject)) return [];
  if (foreignNames.some((name) => fields[name]) || (!isUiMessage(json) && "content" in fields)) return [];
  const steps: Step[] = [];
  for (const part of parts) addPiece(steps, pieceOf(part));
  const [beside, within] = [defined(answerFactsOf(fields)), factsOfMetadata(asObject(metadata))];
  const facts = "usage" in fields ? { ...within, ...beside } : { ...beside, ...within };
  const hasContent = steps.some(({ pieces }) => pieces.some(({ content }) => content !== undefined));
  // The rules for empty answers are those of all shapes.
  if (!hasContent && (beside.tokens !== undefined || within.tokens === undefined)) return [];
  const last = lastStepOf(steps);
  // A step that was cut short has no tokens yet, so the metadata is still that of the step before.
  ((isCutShort(parts) ? steps.at(-2) : undefined) ?? last).facts = facts;
  if (typeof error === "string" && isErrorText(error)) last.ending = failure(error);
  const timeNs = timeNsOf(fields["timestamp"] ?? fields["created_at"] ?? fields["createdAt"]);
  for (const step of steps) step.timeNs = timeNs;
  return messagesOfRun(steps, { messageId: firstText(fields["id"]) });
}

function isCutShort(parts: readonly JsonObject[]): boolean {
  const { type, state } = parts.at(-1) ?? {};
  return type === stepStartType || state === "streaming" || state === "input-streaming";
}
