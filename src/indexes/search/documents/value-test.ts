/**
 * Tests one value of a field against a filter. Entries, steps and columns share it.
 *
 * @module
 */

import { compareCodePoints } from "../../../core/entry.ts";
import type { FieldFilter } from "../selection.ts";
import { canonicalNumber, compareNumbers } from "./numbers.ts";

/** A literal is JSON's true, false or null. */
export type ValueType = "string" | "number" | "literal";

/** A number is given as by `canonicalNumber`. */
export type ValueTest = (value: string, type: ValueType) => boolean;

export function isNegated({ operator = "=" }: FieldFilter): boolean {
  return operator.startsWith("!");
}

/** A field passes if one of its values does; if the filter {@link isNegated}, if none does. */
export function valueTest({ operator = "=", values }: FieldFilter): ValueTest {
  if (operator === "=" || operator === "!=") {
    const [texts, numbers] = [new Set(values), new Set(values.map(canonicalNumber))];
    return (value, type) => (type === "number" ? numbers : texts).has(value);
  }
  const [bound = ""] = values;
  const passes = (order: number): boolean =>
    order === 0 ? operator.endsWith("=") : operator.includes("<") ? order < 0 : order > 0;
  const boundNumber = canonicalNumber(bound);
  if (boundNumber === undefined)
    return (value, type) => type === "string" && passes(compareCodePoints(value, bound));
  return (value, type) => {
    // Metadata has its numbers as strings.
    const number = type === "number" ? value : canonicalNumber(value);
    return number !== undefined && passes(compareNumbers(number, boundNumber));
  };
}
