/**
 * Parses a span or log record: as `otel/` stores it, or as OTLP JSON.
 *
 * @module
 */

import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../../search/documents/payload.ts";
import type { TelemetryRecord } from "../../../search/documents/telemetry-record.ts";
import { asObject, parseJson } from "../values.ts";

/** Returns undefined unless the payload has the form that `otel/` stores. */
export function storedRecordOf(payload: Uint8Array): TelemetryRecord | undefined {
  const found = recordOf(payload);
  return isJsonObject(found.record["resource"]) && isJsonObject(found.record["scope"]) ? found : undefined;
}

/** The record is empty if the bytes are no JSON object, or are nested too deeply. */
export function recordOf(json: Uint8Array): TelemetryRecord {
  const record = asObject(parseJson(json));
  return {
    record,
    attributes: attributesOf(record),
    resourceAttributes: attributesOf(objectAt(record, "resource")),
  };
}

/** OTLP JSON has a list of keys and typed values where the ledger stores a plain object. */
export function attributesOf(owner: JsonObject): JsonObject {
  const pairs = owner["attributes"];
  if (!Array.isArray(pairs)) return objectAt(owner, "attributes");
  return Object.fromEntries(
    pairs.filter(isJsonObject).map((pair) => {
      const [typed] = Object.values(objectAt(pair, "value"));
      return [scalarText(pair["key"]) ?? "", typed ?? pair["value"] ?? null];
    }),
  );
}

export function nanosecondsOf(digits: string | undefined): bigint | undefined {
  return digits !== undefined && /^\d{1,20}$/.test(digits) ? BigInt(digits) : undefined;
}
