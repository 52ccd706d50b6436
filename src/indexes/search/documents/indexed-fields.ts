/**
 * The rules for which fields the index has. Writers and readers of the index must agree on them.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import { indexedNumber } from "./numbers.ts";
import type { ValueType } from "./value-test.ts";

export function isIndexedValue(value: string): boolean {
  return value.length <= documentLimits.indexedValueLengthMax;
}

/** Tells if the index has the member `name` of a JSON path with this length. */
export function isIndexedMember(pathLength: number, name: string): boolean {
  return pathLength + ".".length + name.length <= documentLimits.fieldNameLengthMax;
}

/** Returns a JSON value as the index has it, or undefined if the index leaves it out. */
export function indexedJsonValue(written: string, type: ValueType): string | undefined {
  const value = type === "number" ? indexedNumber(written) : written;
  return isIndexedValue(value) ? value : undefined;
}

export function isFieldOverflow(fields: number): boolean {
  return fields > documentLimits.indexedFieldsMax;
}
