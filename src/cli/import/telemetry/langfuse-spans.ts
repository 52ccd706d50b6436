/**
 * Langfuse's traces and observations as the spans that its SDKs send, in the JSON of OTLP.
 *
 * @module
 */

import { hash } from "node:crypto";
import { wholeTraceScope } from "../../../readers/formats/otel/imported-traces.ts";
import { timeNsOf } from "../../../readers/formats/values.ts";
import { quote } from "../../../core/errors.ts";
import { asList, asObject, firstText, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { countOf, dollarsOf } from "../tables/call-columns.ts";
import { decoded, type Row, type RowGroup } from "./langfuse-rows.ts";

/** The members of the metadata in which Langfuse keeps the span that it has received. */
const originalMember = /^(?:attributes|resourceAttributes|scope)(?:\.|$)/;

/** Returns items of `resourceSpans`. Throws an Error for a row without an id or a time. */
export function resourceSpansOf({ trace, observations }: RowGroup): object[] {
  const spans = observations.map((observation) => observationSpan(observation, trace));
  return trace === undefined ? spans : [traceSpan(trace), ...spans];
}

function traceSpan(trace: Row): object {
  const id = required(trace, "id");
  const metadata = asObject(trace.value("metadata"));
  const startNs = requiredTime(trace, "timestamp");
  const latencyMs = Math.round(Number(trace.text("latency")) * 1000);
  const endNs =
    startNs + (Number.isSafeInteger(latencyMs) && latencyMs > 0 ? BigInt(latencyMs) * 1_000_000n : 0n);
  const usage = usageOf(trace);
  return withOrigin(resourceOf(trace), wholeTraceScope, {
    traceId: hexId(id, 32),
    spanId: hexId(`trace ${id}`, 16),
    name: trace.text("name") ?? "trace",
    startTimeUnixNano: String(startNs),
    endTimeUnixNano: String(endNs),
    attributes: keyValues({
      ...ownMetadata(metadata, "langfuse.trace.metadata."),
      ...labelsOf(trace),
      // The usage of a chain counts only if no call within it has any.
      "langfuse.observation.type": usage === undefined ? "span" : "chain",
      "langfuse.observation.usage_details": usage,
      "langfuse.observation.cost_details": costOf(trace),
      "langfuse.trace.id": id,
      "langfuse.trace.tags": trace.value("tags"),
      "langfuse.trace.input": trace.value("input"),
      "langfuse.trace.output": trace.value("output"),
    }),
  });
}

function observationSpan(row: Row, trace: Row | undefined): object {
  const metadata = asObject(row.value("metadata"));
  const parentId = row.text("parentObservationId");
  const startNs = requiredTime(row, "startTime");
  const scope = firstText(original(metadata, "scope")["name"]) ?? "langfuse-sdk";
  return withOrigin({ ...(trace && resourceOf(trace)), ...original(metadata, "resourceAttributes") }, scope, {
    traceId: hexId(required(row, "traceId"), 32),
    spanId: hexId(required(row, "id"), 16),
    parentSpanId: parentId && hexId(parentId, 16),
    name: row.text("name"),
    startTimeUnixNano: String(startNs),
    endTimeUnixNano: String(timeNsOf(row.text("endTime")) ?? startNs),
    attributes: keyValues(original(metadata, "attributes"), trace === undefined ? {} : labelsOf(trace), {
      ...ownMetadata(metadata, "langfuse.observation.metadata."),
      ...labelsOf(row),
      "langfuse.trace.name": row.text("traceName"),
      "langfuse.trace.tags": [row.value("tags"), row.value("traceTags")].find(
        (tags) => asList(tags).length > 0,
      ),
      "langfuse.observation.type": row.type,
      "langfuse.observation.level": row.text("level"),
      "langfuse.observation.status_message": row.text("statusMessage"),
      "langfuse.observation.model.name": row.text("model", "providedModelName"),
      "langfuse.observation.model.parameters": row.value("modelParameters"),
      "langfuse.observation.prompt.name": row.text("promptName"),
      "langfuse.observation.prompt.version": row.text("promptVersion"),
      "langfuse.observation.usage_details": usageOf(row),
      "langfuse.observation.cost_details": costOf(row),
      "langfuse.observation.input": row.value("input"),
      "langfuse.observation.output": row.value("output"),
    }),
  });
}

function withOrigin(resource: JsonObject, scope: string, span: object): object {
  return {
    resource: { attributes: keyValues({ "service.name": "langfuse" }, resource) },
    scopeSpans: [{ scope: { name: scope }, spans: [span] }],
  };
}

function resourceOf(trace: Row): JsonObject {
  return original(asObject(trace.value("metadata")), "resourceAttributes");
}

function labelsOf(row: Row): JsonObject {
  return {
    "session.id": row.text("sessionId"),
    "user.id": row.text("userId"),
    "langfuse.environment": row.text("environment"),
    "langfuse.release": row.text("release"),
    "langfuse.version": row.text("version"),
  };
}

/** Newer exports spread the members over names with dots. */
function original(metadata: JsonObject, member: string): JsonObject {
  const spread = Object.entries(metadata)
    .filter(([name]) => name.startsWith(`${member}.`))
    .map(([name, value]) => [name.slice(member.length + 1), value] as const);
  return { ...asObject(decoded(metadata[member])), ...Object.fromEntries(spread) };
}

function ownMetadata(metadata: JsonObject, prefix: string): JsonObject {
  const own = Object.entries(metadata).filter(([name]) => !originalMember.test(name));
  return Object.fromEntries(own.map(([name, value]) => [prefix + name, value]));
}

function usageOf(row: Row): JsonObject | undefined {
  const usage = asObject(row.value("usage"));
  // Older versions also count characters, seconds and images here.
  if ((usage["unit"] ?? row.text("unit") ?? "TOKENS") !== "TOKENS") return undefined;
  const columns = {
    input: numberIn(row, countOf, "inputUsage", "promptTokens", "inputTokens"),
    output: numberIn(row, countOf, "outputUsage", "completionTokens", "outputTokens"),
  };
  return amountsOf(row.value("usageDetails")) ?? amountsOf(usage) ?? amountsOf(columns);
}

function costOf(row: Row): JsonObject | undefined {
  return (
    amountsOf(row.value("costDetails")) ??
    amountsOf({ total: numberIn(row, dollarsOf, "totalCost", "calculatedTotalCost") })
  );
}

/** A spreadsheet may have saved the number in its own way. Throws an Error for digits that `read` does not take. */
function numberIn(
  row: Row,
  read: (cell: string) => number | undefined,
  ...names: readonly string[]
): number | undefined {
  const text =
    row
      .text(...names)
      ?.normalize("NFKC")
      .trim() ?? "";
  if (!/\d/.test(text)) return undefined;
  const number = read(text);
  if (number === undefined) throw new Error(`${names[0]} ${quote(text)} cannot be read as a number`);
  return number;
}

/** Returns the members above 0, or undefined if there are none: Langfuse writes 0 for an unknown amount. */
function amountsOf(details: unknown): JsonObject | undefined {
  const amounts = Object.entries(asObject(details))
    .map(([name, value]) => [name, Number(scalarText(value))] as const)
    .filter(([, amount]) => amount > 0);
  return amounts.length === 0 ? undefined : Object.fromEntries(amounts);
}

/** Later layers go first. All values are texts and the names are sorted, so that JSON and CSV give the same span. */
function keyValues(...layers: readonly JsonObject[]): object[] {
  const texts = new Map<string, string>();
  for (const [key, value] of layers.flatMap((layer) => Object.entries(layer)))
    if (value !== undefined && value !== null) texts.set(key, scalarText(value) ?? JSON.stringify(value));
  return [...texts.keys()].toSorted().map((key) => ({ key, value: { stringValue: texts.get(key) } }));
}

/** An id of OpenTelemetry stays, so that a span which was also sent live is recognised. Older SDKs allow any text. */
export function hexId(id: string, digits: number): string {
  const isValid = id.length === digits && /^(?!0+$)[\da-f]+$/.test(id);
  return isValid ? id : hash("sha256", id).slice(0, digits);
}

function required(row: Row, name: string): string {
  const text = row.text(name);
  if (text === undefined) throw new Error(`a trace or observation of Langfuse has no ${quote(name)}`);
  return text;
}

function requiredTime(row: Row, name: string): bigint {
  const text = required(row, name);
  const timeNs = timeNsOf(text);
  if (timeNs === undefined)
    throw new Error(`${name} ${quote(text)} cannot be read as a time; write it like 2026-12-24T18:30:00Z`);
  return timeNs;
}
