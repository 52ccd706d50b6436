/**
 * Recognises the spans and log records that `otel/` stores.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { attributeValue } from "./span-conversation.ts";
import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import { decodedPayload } from "../../../core/payload.ts";
import { withScopedNames } from "./scoped-names.ts";

export interface TelemetryRecord {
  readonly record: JsonObject;
  readonly attributes: JsonObject;
  readonly resourceAttributes: JsonObject;
  /** Set if the operator has named the attributes of its conversation. No others count then. */
  readonly ownConversation?: { readonly name: string | undefined };
  /** Set if it has own names: whether it also has facts of a model's call that are only guessed. */
  readonly isGuessed?: boolean;
  /** True if `user.id` has the value of the attribute that the operator has named. */
  readonly hasOwnUser?: boolean;
}

export function telemetryRecordOf(entry: Entry): TelemetryRecord | undefined {
  return entry.key === "span" || entry.key === "log" ? recordIn(decodedPayload(entry).json) : undefined;
}

export function recordIn(record: unknown): TelemetryRecord | undefined {
  if (!isJsonObject(record) || !isJsonObject(record["resource"]) || !isJsonObject(record["scope"]))
    return undefined;
  return {
    record,
    attributes: withScopedNames(objectAt(record, "attributes"), scalarText(record["scope"]["name"])),
    resourceAttributes: objectAt(record["resource"], "attributes"),
  };
}

/** Returns the first of the attributes that is not empty. */
export function attributeText(attributes: JsonObject, names: readonly string[]): string | undefined {
  for (const name of names) {
    if (attributes[name] === undefined) continue;
    const text = scalarText(attributeValue(attributes, name) ?? undefined);
    if (text) return text;
  }
  return undefined;
}

export function nanosecondsOf(value: unknown): bigint | undefined {
  const digits = scalarText(value) ?? "";
  return /^\d{1,20}$/.test(digits) ? BigInt(digits) : undefined;
}
