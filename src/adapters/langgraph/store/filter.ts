/**
 * The `filter` of a search. Lists and objects are compared by their contents.
 *
 * @module
 */

import type { SelectionOptions } from "../../../client/index.ts";
import { jsonText } from "../../../client/json-text.ts";
import { quote } from "../../../core/errors.ts";
import { fieldFilters } from "./layout.ts";
import { instantOf } from "./times.ts";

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

/** Throws a TypeError for an unknown operator, and for an operand such as a `Set`, which would match nothing or everything. */
export function checkFilter(filter: Filter): void {
  checkOperand(filter, "filter");
  for (const [field, condition] of Object.entries(filter))
    for (const [name] of comparisonsOf(condition))
      if (!operators.has(name))
        throw new TypeError(
          `the filter on ${quote(field)} has the operator ${quote(name)}: use ${[...operators.keys()].join(", ")}`,
        );
}

/** Unlike a value, it may be a bigint, infinite or undefined. */
function checkOperand(operand: unknown, path: string): void {
  if (typeof operand !== "object" || operand === null) return;
  const members = Object.entries(operand);
  if (members.length === 0) jsonText(operand, path);
  for (const [name, member] of members) checkOperand(member, `${path}.${name}`);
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
  const byValue = signOf(numberOf(value), numberOf(operand));
  if (rules === "in-memory") return byValue;
  if (value === null) return Number.NaN;
  if (operand instanceof Date && typeof value === "string") return orderOfTime(value, operand);
  if (typeof operand !== "string") return byValue;
  if (!Number.isNaN(byValue) && ![value, operand].some(isBlank)) return byValue;
  return compareCodePoints(typeof value === "string" ? value : JSON.stringify(value), operand);
}

function orderOfTime(value: unknown, time: Date): number {
  return signOf(instantOf(value) ?? Number.NaN, BigInt(time.getTime()) * 1_000_000n);
}

function signOf(a: number | bigint, b: number | bigint): number {
  if (Number.isNaN(a) || Number.isNaN(b)) return Number.NaN;
  return Number(a > b) - Number(a < b);
}

/** Whole numbers stay exact. */
function numberOf(value: unknown): number | bigint {
  const isExact = typeof value === "string" || (isNumber(value) && typeof value !== "number");
  const digits = isExact ? String(value) : "";
  return /^-?\d{16,4300}$/.test(digits) ? BigInt(digits) : Number(value);
}

/** A number that a double cannot hold is read as a `Number` object. */
function isNumber(value: unknown): value is number | bigint {
  return typeof value === "bigint" || Object.prototype.toString.call(value) === "[object Number]";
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
  if (b instanceof Date) return orderOfTime(a, b) === 0;
  if (isNumber(a) && isNumber(b)) return signOf(numberOf(a), numberOf(b)) === 0;
  if (!isContainer(a) || !isContainer(b)) return a === b;
  const names = Object.keys(a);
  return (
    Array.isArray(a) === Array.isArray(b) &&
    names.length === Object.keys(b).length &&
    names.every((name) => isEqual(a[name], b[name]))
  );
}

function isContainer(value: unknown): value is Filter {
  return typeof value === "object" && value !== null && !(value instanceof Date || isNumber(value));
}
