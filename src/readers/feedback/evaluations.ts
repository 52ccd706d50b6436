/**
 * The event `gen_ai.evaluation.result`, as a log record or as an event of a span. It stays where it was received.
 *
 * @module
 */

import { eventOf, type SpanEvent } from "../formats/otel/span-events.ts";
import { parseJson } from "../formats/values.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { type FeedbackRecord, isEmpty, recordOf } from "./record.ts";

export const evaluationEvent = "gen_ai.evaluation.result";

/** Takes a span or a log record. Returns undefined if it has no such event. */
export function evaluationsIn(record: JsonObject, isSpan: boolean): FeedbackRecord[] | undefined {
  const events = (isSpan ? asList(record["events"]).filter(isJsonObject) : [record])
    .map(eventOf)
    .filter(({ name }) => name === evaluationEvent);
  if (events.length === 0) return undefined;
  return events.map((event) => evaluationOf(event, record["spanId"])).filter((each) => !isEmpty(each));
}

export function hasEvaluations({ key, payload }: Pick<Entry, "key" | "payload">): boolean {
  if (key !== "span" && key !== "log") return false;
  return evaluationsIn(asObject(parseJson(payload)), key === "span") !== undefined;
}

function evaluationOf({ attributes }: SpanEvent, spanId: unknown): FeedbackRecord {
  const errorType = firstText(attributes["error.type"]);
  return recordOf({
    source: "otel",
    name: attributes["gen_ai.evaluation.name"],
    score: attributes["gen_ai.evaluation.score.value"],
    label: attributes["gen_ai.evaluation.score.label"] ?? (errorType && `evaluator failed: ${errorType}`),
    note: attributes["gen_ai.evaluation.explanation"],
    responseId: attributes["gen_ai.response.id"],
    spanId,
  });
}
