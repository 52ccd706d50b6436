/**
 * The walk over the fields in JSON, also in the JSON inside its strings.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import { digitsOf } from "../../../core/exact-json.ts";
import type { JsonObject } from "../../../core/json-values.ts";
import type { ValueType } from "./value-test.ts";

/** A path leaves out positions in lists, so it may repeat. */
export interface JsonFieldVisitor<Path> {
  /** Returns undefined to skip the member. */
  memberPath(path: Path, name: string): Path | undefined;
  /** Returns undefined for a string that is no JSON. */
  embeddedJson(text: string): unknown;
  /** Returns false to end the walk. */
  visit(path: Path, value: string, type: ValueType): boolean;
}

/** Returns false if the visitor has ended the walk. */
export function visitJsonFields<Path>(
  visitor: JsonFieldVisitor<Path>,
  value: unknown,
  path: Path,
  depth: number = 0,
  embeddings: number = 0,
): boolean {
  if (value === undefined || depth > documentLimits.fieldDepthMax) return true;
  if (typeof value === "string") {
    if (!visitor.visit(path, value, "string")) return false;
    const embedded = embeddings < documentLimits.embeddingsMax ? visitor.embeddedJson(value) : undefined;
    return embedded === undefined || visitJsonFields(visitor, embedded, path, depth, embeddings + 1);
  }
  if (typeof value === "number") return visitor.visit(path, String(value), "number");
  if (typeof value === "boolean" || value === null) return visitor.visit(path, String(value), "literal");
  if (Array.isArray(value)) {
    for (const item of value) if (!visitJsonFields(visitor, item, path, depth + 1, embeddings)) return false;
    return true;
  }
  const digits = digitsOf(value);
  if (digits !== undefined) return visitor.visit(path, digits, "number");
  const object = value as JsonObject;
  for (const name in object) {
    const inner = visitor.memberPath(path, name);
    if (inner === undefined) continue;
    if (!visitJsonFields(visitor, object[name], inner, depth + 1, embeddings)) return false;
  }
  return true;
}
