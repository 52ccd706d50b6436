/**
 * Turns the events of coding agents, as `dump` prints them, into OTLP again. Servers up to 0.5.0 stored them outside their sessions.
 *
 * @module
 */

import { asObject, isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import { conversationOf } from "../../../readers/formats/otel/span-conversation.ts";
import { programOf } from "../../../core/telemetry-program.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";

/** Returns undefined unless the record is a line of `dump`. Returns an item of `resourceLogs` for an event of a session, and else "". */
export function resourceLogsOfDumped(json: string): string | undefined {
  const line = asObject(JSON.parse(json));
  if (!("sequence" in line && "hash" in line)) return undefined;
  const stored = line["key"] === "log" ? recordIn(line["json"]) : undefined;
  if (stored === undefined) return "";
  const { record, attributes, resourceAttributes } = stored;
  const isOfSession = programOf(record, attributes) && conversationOf(attributes, resourceAttributes);
  if (!isOfSession || "traceId" in record) return "";
  const { resource: _, scope: __, body, ...fields } = record;
  const logRecord = withAttributes({ ...fields, body: body === undefined ? body : anyValueOf(body) });
  const [resource, scope] = ["resource", "scope"].map((name) => withAttributes(objectAt(record, name)));
  return JSON.stringify({
    resource,
    schemaUrl: resource?.["schemaUrl"],
    scopeLogs: [{ scope, schemaUrl: scope?.["schemaUrl"], logRecords: [logRecord] }],
  });
}

function withAttributes(holder: JsonObject): JsonObject {
  return "attributes" in holder
    ? { ...holder, attributes: keyValuesOf(objectAt(holder, "attributes")) }
    : holder;
}

function keyValuesOf(members: JsonObject): object[] {
  return Object.entries(members).map(([key, value]) => ({ key, value: anyValueOf(value) }));
}

function anyValueOf(value: unknown): object {
  if (Array.isArray(value)) return { arrayValue: { values: value.map(anyValueOf) } };
  if (isJsonObject(value)) return { kvlistValue: { values: keyValuesOf(value) } };
  if (typeof value === "boolean") return { boolValue: value };
  if (typeof value === "number")
    return Number.isSafeInteger(value) ? { intValue: value } : { doubleValue: value };
  return value === null ? {} : { stringValue: scalarText(value) };
}
