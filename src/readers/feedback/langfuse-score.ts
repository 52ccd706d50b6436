/**
 * A score of Langfuse's API as feedback.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { asObject, firstText, type JsonObject } from "../../core/json-values.ts";
import { refused } from "../../core/reasons.ts";
import { type FeedbackRecord, recordOf } from "./record.ts";

export interface LangfuseScore {
  readonly subject: { readonly traceId: string } | { readonly sessionId: string };
  readonly record: FeedbackRecord;
}

/** Langfuse has no type for a thumb. Applications send 1 or 0 under such a name. */
const thumbNames = /^(?:user[-_ ]?feedback|(?:user[-_ ]?)?thumbs?)$/i;
const thumbsByScore = new Map<unknown, string>([
  [1, "up"],
  [0, "down"],
  [-1, "down"],
]);

/** Throws INVALID_ARGUMENT. Long texts are cut, because an SDK drops a score that is refused. */
export function langfuseScoreOf(json: unknown): LangfuseScore {
  const score = asObject(json);
  const name = firstText(score["name"]);
  if (name === undefined) throw invalid("name", "is missing", "give the name of the score");
  const contents = contentsOf(score);
  const isThumb = thumbNames.test(name);
  const record = recordOf({
    ...contents,
    source: "langfuse",
    name,
    thumb: isThumb ? thumbsByScore.get(contents.score) : undefined,
    spanId: firstText(score["observationId"])?.toLowerCase(),
    scoreId: firstText(score["id"]) ?? crypto.randomUUID(),
  });
  return { subject: subjectOf(score), record };
}

function contentsOf({
  value,
  dataType,
  comment,
}: JsonObject): Pick<FeedbackRecord, "score" | "label" | "note"> {
  const note = firstText(comment);
  const score = typeof value === "boolean" ? Number(value) : value;
  if (typeof score === "number" && Number.isFinite(score)) {
    if (dataType !== "BOOLEAN") return { score, note };
    if (score !== 0 && score !== 1) throw invalid("value", "is not boolean", "give 0 or 1");
    return { score, label: String(score === 1), note };
  }
  const text = firstText(value);
  if (text === undefined || dataType === "NUMERIC" || dataType === "BOOLEAN")
    throw invalid("value", "is missing, or not of its dataType", "give a number, or text for a category");
  if (dataType !== "TEXT" && dataType !== "CORRECTION") return { label: text, note };
  return { note: note === undefined ? text : `${text}\n\n${note}` };
}

function subjectOf(score: JsonObject): LangfuseScore["subject"] {
  const [traceId, sessionId] = [firstText(score["traceId"])?.toLowerCase(), firstText(score["sessionId"])];
  if (traceId !== undefined && /^(?!0+$)[\da-f]{32}$/.test(traceId)) return { traceId };
  if (traceId !== undefined)
    throw invalid("traceId", "is no id of a trace", "give its 32 hexadecimal digits");
  if (sessionId !== undefined) return { sessionId: sessionId.toWellFormed() };
  throw invalid("traceId", "is missing", "give a traceId or a sessionId; the ledger has no dataset runs");
}

function invalid(field: string, why: string, remedy: string): LedgerError {
  return refused("PARAMETER_INVALID", `the ${field} of a score ${why}`, { field, remedy });
}
