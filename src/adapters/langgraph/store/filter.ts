/**
 * The `filter` of a search, with the rules of LangGraph's `InMemoryStore`. Lists and objects are compared by their contents.
 *
 * @module
 */

import { quote } from "../../text.ts";

export type Filter = Readonly<Record<string, unknown>>;

const operators = new Map<string, (value: unknown, operand: unknown) => boolean>([
  ["$eq", isEqual],
  ["$ne", (value, operand) => !isEqual(value, operand)],
  ["$gt", (value, operand) => Number(value) > Number(operand)],
  ["$gte", (value, operand) => Number(value) >= Number(operand)],
  ["$lt", (value, operand) => Number(value) < Number(operand)],
  ["$lte", (value, operand) => Number(value) <= Number(operand)],
  ["$in", isAmong],
  ["$nin", (value, operand) => !isAmong(value, operand)],
]);

/** Throws a TypeError for an unknown operator, which would match nothing. */
export function checkFilter(filter: Filter): void {
  for (const [field, condition] of Object.entries(filter))
    for (const [name] of comparisonsOf(condition))
      if (!operators.has(name))
        throw new TypeError(
          `the filter on ${quote(field)} has the operator ${quote(name)}: use ${[...operators.keys()].join(", ")}`,
        );
}

export function matchesFilter(value: Filter, filter: Filter): boolean {
  return Object.entries(filter).every(([field, condition]) =>
    comparisonsOf(condition).every(([name, operand]) => operators.get(name)?.(value[field], operand)),
  );
}

/** Returns the fields that must be a given string. */
export function requiredStrings(filter: Filter): [field: string, text: string][] {
  return Object.entries(filter).flatMap(([field, condition]) =>
    comparisonsOf(condition).flatMap(([name, operand]): [string, string][] =>
      name === "$eq" && typeof operand === "string" ? [[field, operand]] : [],
    ),
  );
}

function comparisonsOf(condition: unknown): [operator: string, operand: unknown][] {
  if (!isContainer(condition) || Array.isArray(condition)) return [["$eq", condition]];
  const names = Object.keys(condition);
  const hasOperators = names.length === 0 || names.some((name) => name.startsWith("$"));
  return hasOperators ? Object.entries(condition) : [["$eq", condition]];
}

function isAmong(value: unknown, list: unknown): boolean {
  return Array.isArray(list) && list.some((each) => isEqual(value, each));
}

function isEqual(a: unknown, b: unknown): boolean {
  if (!isContainer(a) || !isContainer(b)) return a === b;
  const names = Object.keys(a);
  return (
    Array.isArray(a) === Array.isArray(b) &&
    names.length === Object.keys(b).length &&
    names.every((name) => isEqual(a[name], b[name]))
  );
}

function isContainer(value: unknown): value is Filter {
  return typeof value === "object" && value !== null && !(value instanceof Date);
}
