/**
 * Recognises the spans and log records that `otel/` stores.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { decodedPayload, isJsonObject, type JsonObject, objectAt } from "./payload.ts";

export interface TelemetryRecord {
  readonly record: JsonObject;
  readonly attributes: JsonObject;
  readonly resourceAttributes: JsonObject;
}

export function telemetryRecordOf(entry: Entry): TelemetryRecord | undefined {
  if (entry.key !== "span" && entry.key !== "log") return undefined;
  const record = decodedPayload(entry).json;
  if (!isJsonObject(record) || !isJsonObject(record["resource"]) || !isJsonObject(record["scope"]))
    return undefined;
  return {
    record,
    attributes: objectAt(record, "attributes"),
    resourceAttributes: objectAt(record["resource"], "attributes"),
  };
}
