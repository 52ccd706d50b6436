/**
 * The `filter` of a search. Lists and objects are compared by their contents.
 *
 * @module
 */

import type { SelectionOptions } from "../../../client/index.ts";
import { quote } from "../../../core/errors.ts";
import { fieldFilters } from "./layout.ts";

export type Filter = Readonly<Record<string, unknown>>;

/** Whose answers a filter gives where LangGraph's stores disagree, as they do for a missing field. */
export type FilterRules = "postgres" | "in-memory";

const operators = new Map<string, (value: unknown, operand: unknown, rules: FilterRules) => boolean>([
  ["$eq", isEqual],
  ["$ne", (value, operand) => !isEqual(value, operand)],
  ["$gt", (value, operand, rules) => orderOf(value, operand, rules) > 0],
  ["$gte", (value, operand, rules) => orderOf(value, operand, rules) >= 0],
  ["$lt", (value, operand, rules) => orderOf(value, operand, rules) < 0],
  ["$lte", (value, operand, rules) => orderOf(value, operand, rules) <= 0],
  ["$in", isAmong],
  ["$nin", (value, operand) => !isAmong(value, operand)],
  ["$exists", (value, operand) => (value !== undefined) === Boolean(operand)],
]);

/** The server rules out the numbers that fail a condition. It compares other values differently, so it must let them through. */
const negations = new Map([
  ["$eq", ["!<", "!>"]],
  ["$gt", ["!<="]],
  ["$gte", ["!<"]],
  ["$lt", ["!>="]],
  ["$lte", ["!>"]],
]);
/** With up to four filters each, so many fields stay within the server's limit. */
const serverFieldsMax = 3;

/** Throws a TypeError for an unknown operator, which would match nothing. */
export function checkFilter(filter: Filter): void {
  for (const [field, condition] of Object.entries(filter))
    for (const [name] of comparisonsOf(condition))
      if (!operators.has(name))
        throw new TypeError(
          `the filter on ${quote(field)} has the operator ${quote(name)}: use ${[...operators.keys()].join(", ")}`,
        );
}

export function matchesFilter(value: Filter, filter: Filter, rules: FilterRules): boolean {
  return Object.entries(filter).every(([field, condition]) => {
    const found = Object.hasOwn(value, field) ? value[field] : undefined;
    return comparisonsOf(condition).every(([name, operand]) => {
      const asksForMissing = name === "$exists" || operand === undefined;
      if (found === undefined && rules === "postgres" && !asksForMissing) return false;
      return operators.get(name)?.(found, operand, rules);
    });
  });
}

/** Returns the fields that must be a given string. */
export function requiredStrings(filter: Filter): [field: string, text: string][] {
  return Object.entries(filter).flatMap(([field, condition]) =>
    comparisonsOf(condition).flatMap(([name, operand]): [string, string][] =>
      name === "$eq" && typeof operand === "string" ? [[field, operand]] : [],
    ),
  );
}

/** Returns filters of the server that every matching item passes. */
export function serverFilters(filter: Filter): NonNullable<SelectionOptions["where"]> {
  const numbers = Object.entries(filter).flatMap(([field, condition]) => {
    const bounds = comparisonsOf(condition)
      .filter(([, bound]) => typeof bound === "number" && Math.abs(bound) <= Number.MAX_SAFE_INTEGER)
      .flatMap(([name, bound]) => negations.get(name)?.map((negation) => [negation, bound]) ?? []);
    return bounds.length > 0 && /^[\w-]{1,200}$/.test(field)
      ? [[`json.${field}`, Object.fromEntries(bounds)]]
      : [];
  });
  const strings = fieldFilters(requiredStrings(filter).slice(0, serverFieldsMax));
  return { ...strings, ...Object.fromEntries(numbers.slice(0, serverFieldsMax)) };
}

function comparisonsOf(condition: unknown): [operator: string, operand: unknown][] {
  if (!isContainer(condition) || Array.isArray(condition)) return [["$eq", condition]];
  const names = Object.keys(condition);
  const hasOperators = names.length === 0 || names.some((name) => name.startsWith("$"));
  return hasOperators ? Object.entries(condition) : [["$eq", condition]];
}

/** Returns the sign of the value minus the operand, or NaN if they have no order. Two numbers compare by value, also as texts. */
function orderOf(value: unknown, operand: unknown, rules: FilterRules): number {
  const [number, bound] = [Number(value), Number(operand)];
  const byValue = number === bound ? 0 : number - bound;
  if (rules === "in-memory") return byValue;
  if (value === null) return Number.NaN;
  const text = operand instanceof Date && typeof value === "string" ? operand.toJSON() : operand;
  if (typeof text !== "string") return byValue;
  if (!Number.isNaN(byValue) && ![value, text].some(isBlank)) return byValue;
  return compareCodePoints(typeof value === "string" ? value : JSON.stringify(value), text);
}

/** `Number` takes these for 0. */
function isBlank(value: unknown): boolean {
  return typeof value === "string" && value.trim() === "";
}

function compareCodePoints(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at += 1;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

function isAmong(value: unknown, list: unknown): boolean {
  return Array.isArray(list) && list.some((each) => isEqual(value, each));
}

function isEqual(a: unknown, b: unknown): boolean {
  if (b instanceof Date) return typeof a === "string" && a === b.toJSON();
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
