/**
 * Fields of stored spans that have one name whichever instrumentation wrote them.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import type { Field } from "./document.ts";
import { decodedPayload, isJsonObject } from "./payload.ts";

export const spanFieldNames: readonly string[] = [
  "span.conversation",
  "span.status",
  "span.name",
  "span.kind",
  "span.tool",
  "span.model",
  "span.service",
  "span.input_tokens",
  "span.output_tokens",
  "span.total_tokens",
  "span.duration_ms",
];

export function spanFieldsOf(entry: Entry): readonly Field[] {
  const span = entry.key === "span" ? decodedPayload(entry).json : undefined;
  return isJsonObject(span) && typeof span["name"] === "string" ? [["span.name", span["name"]]] : [];
}
