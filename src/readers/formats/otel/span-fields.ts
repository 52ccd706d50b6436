/**
 * Fields of stored spans that have one name whichever instrumentation wrote them. They are derived when an entry is read,
 * so old spans have them too.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { lastResult } from "../../../core/last-result.ts";
import { conversationOf } from "./span-conversation.ts";
import { type JsonObject, scalarText } from "../../../core/json-values.ts";
import { factText } from "./attributes.ts";
import type { Counts } from "./sent-counts.ts";
import { modelOf, spanKindOf } from "./span-kind.ts";
import { hasFailed } from "./span-status.ts";
import { enclosingKinds, usageOf } from "./span-usage.ts";
import { attributeText, nanosecondsOf, type TelemetryRecord, telemetryRecordOf } from "./telemetry-record.ts";

/** The name is that of `FieldFilter.field`. The value is a string as it is; a number, `true`, `false` and `null` as JSON writes them. */
export type Field = readonly [name: string, value: string];

type FieldReader = (span: TelemetryRecord, kind: string, usage: Counts | undefined) => string | undefined;

/** The name of a tool's span may also have the operation, or the method that runs the tool. */
const aroundToolName = /^execute_tool (?=.)|(?<=.)\.(?:__call__|_?a?(?:call|run|invoke|forward)(?:_async)?)$/;

const readers: Readonly<Record<string, FieldReader>> = {
  "span.conversation": ({ attributes, resourceAttributes }) => conversationOf(attributes, resourceAttributes),
  "span.service": ({ resourceAttributes }) => attributeText(resourceAttributes, ["service.name"]),
  "span.name": ({ record }) => scalarText(record["name"]),
  "span.kind": (_, kind) => (kind === "guardrail" || kind === "evaluator" ? "other" : kind),
  "span.status": (span) => (hasFailed(span) ? "error" : "ok"),
  "span.tool": toolOf,
  "span.model": ({ attributes }) => modelOf(attributes),
  "span.input_tokens": (_span, _kind, usage) => usage?.input?.toString(),
  "span.output_tokens": (_span, _kind, usage) => usage?.output?.toString(),
  "span.total_tokens": (_span, _kind, usage) => usage?.total?.toString(),
  "span.duration_ms": ({ record }) => durationMs(record)?.toString(),
};

const namedReaders = Object.entries(readers);
export const spanFieldNames: readonly string[] = Object.keys(readers);

export function isNumericSpanField(name: string): boolean {
  return /^span\.\w+_(?:tokens|ms)$/.test(name);
}

export const spanFieldsOf: (entry: Entry) => readonly Field[] = lastResult((entry: Entry): Field[] => {
  const span = entry.key === "span" ? telemetryRecordOf(entry) : undefined;
  return span === undefined ? [] : fieldsOfSpan(span);
});

/** The console shows the same values as searches and counts. */
export function fieldsOfSpan(span: TelemetryRecord): Field[] {
  const kind = spanKindOf(span);
  const isCounted = !enclosingKinds.has(kind) && !(kind === "other" && usageOf(span).isGuessed);
  const usage = isCounted ? usageOf(span) : undefined;
  const fields: Field[] = [];
  for (const [name, read] of namedReaders) {
    const value = read(span, kind, usage);
    if (value !== undefined) fields.push([name, value]);
  }
  return fields;
}

export function toolOf({ record, attributes }: TelemetryRecord, kind: string): string | undefined {
  if (kind !== "tool") return undefined;
  return factText(attributes, "tool") ?? scalarText(record["name"])?.replace(aroundToolName, "");
}

/** To the microsecond. */
function durationMs(record: JsonObject): number | undefined {
  const [start, end] = [nanosecondsOf(record["startTimeUnixNano"]), nanosecondsOf(record["endTimeUnixNano"])];
  if (start === undefined || end === undefined || end < start) return undefined;
  return Number((end - start) / 1000n) / 1000;
}
