/**
 * The export requests of OpenTelemetry that the records of an input stand for.
 *
 * @module
 */

import { Fields } from "../../../readers/formats/record-fields.ts";
import { asError } from "../../../core/errors.ts";
import { logs, type Signal, traces } from "../../../api/otel/schema.ts";
import { LineError, type SourceRecord } from "../read/record.ts";
import { rowGroupsOf } from "./langfuse-rows.ts";
import { resourceSpansOf } from "./langfuse-spans.ts";

export type TelemetryShape = "otlp" | "langfuse";

export interface ExportRequest {
  /** Of its first record. */
  readonly line: number;
  readonly signal: Signal | "metrics";
  readonly json: string;
}

const signals = new Map<string, ExportRequest["signal"]>([
  ["resourceSpans", traces],
  ["resource_spans", traces],
  ["resourceLogs", logs],
  ["resource_logs", logs],
  ["resourceMetrics", "metrics"],
  ["resource_metrics", "metrics"],
]);
/** In characters. Unless one span is larger, a request stays below the smallest limit of a server. */
const requestLengthMax = 256 * 1024;
const wholeRemedy = "to store each record whole, use --shape records";

export function isTelemetryShape(name: string | undefined): name is TelemetryShape {
  return name === "otlp" || name === "langfuse";
}

/** Takes the first record of an input. */
export function telemetryShapeOf(json: string): TelemetryShape | undefined {
  if (signalsOf(json).length > 0) return "otlp";
  return rowGroupsOf(json)?.length ? "langfuse" : undefined;
}

/** Throws {@link LineError}, after the requests of all records before a bad one. */
export function requestsOf(
  shape: TelemetryShape,
  records: AsyncIterable<SourceRecord>,
): AsyncIterable<ExportRequest> {
  return shape === "otlp" ? otlpRequests(records) : langfuseRequests(records);
}

function signalsOf(json: string): ExportRequest["signal"][] {
  return [...new Fields(json).members].flatMap(([name, value]) =>
    value.startsWith("[") ? (signals.get(name) ?? []) : [],
  );
}

/** Each record is sent as it is, because log records are recognised by their neighbours in a request. */
async function* otlpRequests(records: AsyncIterable<SourceRecord>): AsyncGenerator<ExportRequest, void> {
  for await (const { line, json } of records) {
    const found = signalsOf(json);
    if (found.length === 0 && json !== "{}")
      throw new LineError(line, `the record has no list resourceSpans or resourceLogs; ${wholeRemedy}`);
    for (const signal of found) yield { line, signal, json };
  }
}

async function* langfuseRequests(records: AsyncIterable<SourceRecord>): AsyncGenerator<ExportRequest, void> {
  let [line, spans] = [0, ""];
  function* flush(): Generator<ExportRequest, void> {
    if (spans !== "") yield { line, signal: traces, json: `{"resourceSpans":[${spans}]}` };
    spans = "";
  }
  try {
    for await (const record of records)
      for (const span of langfuseSpansOf(record)) {
        if (spans.length + span.length > requestLengthMax) yield* flush();
        if (spans === "") [line, spans] = [record.line, span];
        else spans += `,${span}`;
      }
  } catch (error) {
    yield* flush();
    throw error;
  }
  yield* flush();
}

function langfuseSpansOf({ line, json }: SourceRecord): string[] {
  const groups = rowGroupsOf(json);
  if (groups === undefined)
    throw new LineError(line, `the record is no trace or observation of Langfuse; ${wholeRemedy}`);
  try {
    return groups.flatMap(resourceSpansOf).map((span) => JSON.stringify(span));
  } catch (error) {
    throw new LineError(line, asError(error).message, { cause: error });
  }
}
