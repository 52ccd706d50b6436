/**
 * The question of the search page, which is its address: the parameters of `GET /v1/search`, and `group_by` and `sum` of `GET /v1/count`.
 * With `outside=true`, the page leaves out the hits in conversations.
 *
 * @module
 */

import type { SelectionOptions } from "../../src/client/selection.ts";
import { parseFilter, whereOf, type WrittenFilter } from "../../src/core/filter-text.ts";
import { isStepField } from "../../src/indexes/search/documents/step-fields.ts";

/** The values of each parameter. None is empty. */
export type Question = ReadonlyMap<string, readonly string[]>;
/** An empty value or list removes the parameter. */
export type Changes = Readonly<Record<string, string | readonly string[]>>;

const scopeNames: readonly string[] = ["q", "context", "prefix", "since", "until", "time"];
const viewNames: readonly string[] = ["page", "group_by", "sum", "outside"];

export function isField(name: string): boolean {
  return /^(?:key$|by$|cause$|(?:meta|json|span|step)\.)/.test(name);
}

const idSeparators = /[-_.:/@#]+/;

/** Returns the parts of an id such as INV-20417; none for other text. */
export function idParts(text: string): string[] {
  const parts = text.split(idSeparators);
  return parts.length > 1 && parts.every((part) => /^[\p{L}\p{M}\p{N}]+$/u.test(part)) ? parts : [];
}

/** Unknown parameters are left out, and only a filter has several values. An id becomes a phrase, or each of its parts would match alone. */
export function questionOf(parameters: URLSearchParams): Question {
  const question = new Map<string, readonly string[]>();
  for (const [name, value] of parameters) {
    if (value === "") continue;
    if (isField(name) || name === "label" || (name === "where" && parseFilter(value)))
      question.set(name, [...new Set([...(question.get(name) ?? []), value])]);
    else if (name === "q" && idParts(value).length > 0) question.set(name, [`"${value}"`]);
    else if (scopeNames.includes(name) || viewNames.includes(name)) question.set(name, [value]);
  }
  return question;
}

export function valueOf(question: Question, name: string): string {
  return question.get(name)?.[0] ?? "";
}

/** Returns the parameters of a changed question, on its first page unless the changes name another. */
export function changed(question: Question, changes: Changes): Changes {
  return { ...Object.fromEntries(question), page: "", ...changes };
}

/** Returns the changes that add a value to a filter. A context replaces the prefix. */
export function withValue(question: Question, field: string, value: string): Changes {
  if (field === "context") return { context: value, prefix: "" };
  return { [field]: [...new Set([...(question.get(field) ?? []), value])] };
}

function filtersOf(question: Question): WrittenFilter[] {
  return [...question].flatMap(([name, values]) =>
    values.flatMap((value): WrittenFilter | [] => {
      if (isField(name)) return { field: name, operator: "=", value };
      return (name === "where" ? parseFilter(value) : undefined) ?? [];
    }),
  );
}

export function isAboutSpans(question: Question): boolean {
  return (
    valueOf(question, "key") === "span" || filtersOf(question).some(({ field }) => field.startsWith("span."))
  );
}

/** True if the hits are entries that bring steps. */
export function filtersSteps(question: Question): boolean {
  return question.has("label") || filtersOf(question).some(({ field }) => isStepField(field));
}

/** `agents/*` means `agents/`. */
function prefixOf(question: Question): string | undefined {
  return valueOf(question, "prefix").replace(/\*$/, "") || undefined;
}

export function selectionOf(question: Question): SelectionOptions {
  const given = (name: string): string | undefined => question.get(name)?.[0];
  return {
    text: given("q"),
    context: given("context"),
    prefix: prefixOf(question),
    since: given("since"),
    until: given("until"),
    timeField: given("time"),
    label: question.get("label"),
    where: whereOf(filtersOf(question)),
  };
}

/** Returns the parameters with which `/v1/count` and `/v1/entries` select the entries of a question. */
export function selectionParameters(question: Question): URLSearchParams {
  const pairs = [...question]
    .filter(([name]) => !viewNames.includes(name))
    .flatMap(([name, values]) => values.map((value): [string, string] => [name, value]));
  const parameters = new URLSearchParams(pairs);
  const prefix = prefixOf(question);
  if (prefix === undefined) parameters.delete("prefix");
  else parameters.set("prefix", prefix);
  // Only entries with this key have span fields, and the server then reads no others.
  const needsSpan = ({ field, operator }: WrittenFilter): boolean =>
    field.startsWith("span.") && !operator.startsWith("!");
  if (filtersOf(question).some(needsSpan) && !question.has("key")) parameters.set("key", "span");
  return parameters;
}
