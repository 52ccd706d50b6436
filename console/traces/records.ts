/**
 * Reads spans and log records from entries: those that `/v1/traces` and `/v1/logs` store, and OTLP JSON that a program appended.
 *
 * @module
 */

import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import {
  asList,
  asObject,
  isJsonObject,
  type JsonObject,
  objectAt,
  scalarText,
} from "../../src/core/json-values.ts";
import { fieldsOfSpan } from "../../src/readers/formats/otel/span-fields.ts";
import {
  nanosecondsOf,
  recordIn,
  type TelemetryRecord,
} from "../../src/readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../src/readers/formats/values.ts";
import { factsOf } from "../../src/readers/formats/otel/span.ts";
import type { SpanFacts } from "../../src/readers/formats/otel/span-facts.ts";
import { shortened } from "../../src/core/json-view.ts";
import { trimmed } from "../payload/json.ts";
import { readingOf } from "../payload/reading.ts";
import { type Span, spanOf, spansOf } from "../payload/spans.ts";

/** Enough for a row of the tree. Attributes are parsed again for the span that is selected. */
export interface TraceSpan extends Span {
  readonly entry: Entry;
  readonly kind: string;
  readonly service: string;
  readonly conversation: string;
  readonly model: string;
  readonly tool: string;
  readonly inputTokens: number | undefined;
  readonly outputTokens: number | undefined;
  readonly totalTokens: number | undefined;
  /** Tells which spans record the same call. */
  readonly facts: SpanFacts;
}

export interface TraceLog {
  readonly entry: Entry;
  readonly spanId: string;
  readonly timeNs: bigint;
  readonly severity: string;
  readonly isError: boolean;
  readonly line: string;
}

/** Severity numbers come in groups of four. */
const severities = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
const errorSeverity = 17;

/** The record is empty if the bytes are no JSON object, or are nested too deeply. */
export function recordOf(json: Uint8Array): TelemetryRecord {
  const record = asObject(parseJson(json));
  const events = asList(record["events"])
    .map(asObject)
    .map((event) => ({ ...event, attributes: attributesOf(event) }));
  return {
    record: events.length === 0 ? record : { ...record, events },
    attributes: attributesOf(record),
    resourceAttributes: attributesOf(objectAt(record, "resource")),
  };
}

/** OTLP JSON has a list of keys and typed values where the ledger stores a plain object. */
function attributesOf(owner: JsonObject): JsonObject {
  const pairs = owner["attributes"];
  if (!Array.isArray(pairs)) return objectAt(owner, "attributes");
  return Object.fromEntries(
    pairs.filter(isJsonObject).map((pair) => {
      const [typed] = Object.values(objectAt(pair, "value"));
      return [scalarText(pair["key"]) ?? "", typed ?? pair["value"] ?? null];
    }),
  );
}

export function spansIn(entry: Entry): TraceSpan[] {
  const stored = entry.key === "span" ? recordIn(parseJson(entry.payload)) : undefined;
  if (stored === undefined) {
    if (readingOf(entry).views[0] !== "Trace") return [];
    return spansOf(trimmed(entry.payload)).map((span) => withFields(span, entry, recordOf(span.json)));
  }
  const text = (name: string): string => shortened(scalarText(stored.record[name]) ?? "");
  return [withFields(spanOf(trimmed(entry.payload), text, entry.appendedAtNs), entry, stored)];
}

function withFields(span: Span, entry: Entry, record: TelemetryRecord): TraceSpan {
  const fields = new Map(fieldsOfSpan(record));
  const text = (name: string): string => shortened(fields.get(`span.${name}`) ?? "");
  const number = (name: string): number | undefined => (text(name) === "" ? undefined : Number(text(name)));
  return {
    ...span,
    isError: span.isError || text("status") === "error",
    entry,
    kind: text("kind"),
    service: text("service"),
    conversation: text("conversation"),
    model: text("model"),
    tool: text("tool"),
    inputTokens: number("input_tokens"),
    outputTokens: number("output_tokens"),
    totalTokens: number("total_tokens"),
    facts: factsOf(record, entry.appendedAtNs),
  };
}

export function logIn(entry: Entry): TraceLog | undefined {
  const stored = entry.key === "log" ? recordIn(parseJson(entry.payload)) : undefined;
  if (stored === undefined) return undefined;
  const { record, attributes } = stored;
  const text = (name: string): string => scalarText(record[name]) ?? "";
  const level = Number(text("severityNumber"));
  const body = scalarText(record["body"]) ?? (record["body"] ? JSON.stringify(record["body"]) : "");
  const event = text("eventName") || (scalarText(attributes["event.name"]) ?? "");
  return {
    entry,
    spanId: text("spanId"),
    timeNs:
      nanosecondsOf(text("timeUnixNano")) ??
      nanosecondsOf(text("observedTimeUnixNano")) ??
      entry.appendedAtNs,
    severity: shortened(text("severityText")) || (severities[Math.floor((level - 1) / 4)] ?? ""),
    isError: level >= errorSeverity,
    line: shortened(`${event} ${body}`.trim()),
  };
}
