/**
 * The outcome of a span: a failure, a wait for a person, or neither.
 *
 * @module
 */

import { asObject, firstText, objectAt, scalarText } from "../../../core/json-values.ts";
import { finishIn } from "../response/finish.ts";
import { factValue } from "./attributes.ts";
import { eventsOf, type SpanEvent } from "./span-events.ts";
import { spanKindOf } from "./span-kind.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

export interface Failure {
  readonly message: string;
  readonly stack: string;
}

const errorStatusCode = 2;
/** For senders that leave the span's status unset. */
const errorMarks = Object.entries({
  "langfuse.observation.level": "ERROR",
  "gen_ai.tool.status": "error",
  "genkit:state": "error",
});
const runKinds: ReadonlySet<string> = new Set(["agent", "chain", "other"]);
const exceptionEvents: ReadonlySet<string> = new Set(["exception", "gen_ai.client.operation.exception"]);
/** Frameworks throw these to wait for a person, or to hand over to a parent graph. */
const waitException =
  /^[\w.]{0,80}\b(?:(?:Graph|Node)Interrupt|ApprovalRequired|CallDeferred|ToolInterruptError)\b/;
const handOverException = /^[\w.]{0,80}\bParentCommand\b/;

export function hasFailed(span: TelemetryRecord): boolean {
  const isMarked =
    objectAt(span.record, "status")["code"] === errorStatusCode ||
    errorMarks.some(([name, value]) => span.attributes[name] === value) ||
    hasErrorType(span) ||
    hasEndedByException(span);
  return isMarked && !isWaiting(span) && !endsWith(span, handOverException);
}

export function hasStatus({ record }: TelemetryRecord): boolean {
  return Boolean(objectAt(record, "status")["code"]);
}

/**
 * A run may catch an error and return it, with a reason that says it has failed. Its span then has no mark, and a message beside the
 * error is no answer: it may be the last one of the session.
 */
export function returnedErrorOf(span: TelemetryRecord): string | undefined {
  if (!runKinds.has(spanKindOf(span))) return undefined;
  const result = asObject(factValue(span.attributes, "output"));
  const error = firstText(result["error"], objectAt(result, "error")["message"]);
  return error !== undefined && finishIn([result]) === "error" ? error : undefined;
}

export function isWaiting(span: TelemetryRecord): boolean {
  return "pydantic_ai.tool.deferral.name" in span.attributes || endsWith(span, waitException);
}

export function failuresOf(span: TelemetryRecord, events: readonly SpanEvent[]): Failure[] {
  const thrown = events.filter(isException).map(({ attributes }) => {
    const text = (name: string): string => scalarText(attributes[`exception.${name}`]) ?? "";
    return { message: [text("type"), text("message")].filter(Boolean).join(": "), stack: text("stacktrace") };
  });
  const message = statusMessageOf(span) || (returnedErrorOf(span) ?? "");
  const isTold = message === "" || thrown.some((failure) => failure.message.includes(message));
  return isTold ? thrown : [{ message, stack: "" }, ...thrown];
}

export function isException({ name }: SpanEvent): boolean {
  return exceptionEvents.has(name);
}

/** The GenAI conventions set it only on an operation that has ended in an error. */
function hasErrorType(span: TelemetryRecord): boolean {
  const { attributes } = span;
  return "gen_ai.operation.name" in attributes && Boolean(attributes["error.type"]) && !hasStatus(span);
}

/**
 * An exception event alone may be of one that was handled. LangSmith records only those that end a run, but gives a run the status OK
 * if it exports the start before the end, and OpenTelemetry's SDK never replaces that status.
 */
function hasEndedByException(span: TelemetryRecord): boolean {
  const recordsOnlyCrashes = "langsmith.span.kind" in span.attributes;
  return eventsOf(span).some(
    (event) =>
      isException(event) &&
      (recordsOnlyCrashes || /^true$/i.test(scalarText(event.attributes["exception.escaped"]) ?? "")),
  );
}

function endsWith(span: TelemetryRecord, exception: RegExp): boolean {
  const thrown = eventsOf(span).findLast(isException)?.attributes ?? {};
  const texts = [thrown["exception.type"], thrown["exception.message"], statusMessageOf(span)];
  return texts.some((text) => typeof text === "string" && exception.test(text));
}

function statusMessageOf({ record, attributes }: TelemetryRecord): string {
  const isError = attributes["langfuse.observation.level"] === "ERROR";
  const told = isError ? attributes["langfuse.observation.status_message"] : undefined;
  return scalarText(objectAt(record, "status")["message"] ?? told) ?? "";
}
