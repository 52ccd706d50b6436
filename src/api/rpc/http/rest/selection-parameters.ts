/**
 * The parameters with which the plain routes select entries.
 *
 * @module
 */

import { patternPrefix } from "../../../../core/context-pattern.ts";
import { filterAdvice, parseFilter, type WrittenFilter } from "../../../../core/filter-text.ts";
import { labelFilter } from "../../../../core/filters/tables.ts";
import { labelFieldFilters } from "../../../../core/label-filter.ts";
import { type Period, periodForms, periodOfSelection } from "../../../../core/period.ts";
import { parseTime, timeAdvice } from "../../../../core/time-text.ts";
import type { LedgerApi } from "../../../../record/ledger/ledger-api.ts";
import type { ContextPart, FieldFilter, Selection } from "../../../../indexes/search/selection.ts";
import { contextPartOf } from "../../selection-message.ts";
import { listedPrefix, patternAdvice } from "../context-pattern.ts";
import {
  allValues,
  listValues,
  type Pair,
  prefixParameter,
  type QueryParameter,
  type QueryValues,
  wrongParameter,
} from "./parameters.ts";

const timeForms = "30m, 1h or 2d ago, or a time like 2026-12-24T18:30, in UTC unless it names an offset";

export const selectionParameters: readonly QueryParameter[] = [
  { name: "context", guesses: ["context_id", "contextId"], description: "only this context" },
  prefixParameter,
  {
    name: "q",
    guesses: ["query", "text", "search", "words"],
    description: 'plain text: any word may occur, and a "quoted phrase" must',
  },
  { name: "key", isList: true, description: "only entries with this key" },
  {
    name: "by",
    isList: true,
    guesses: ["author", "user"],
    description: "only entries of this author",
  },
  { name: "cause", isList: true, description: "only entries that name this CONTEXT@SEQUENCE as a cause" },
  { name: "meta", isFamily: true, description: "meta.NAME=VALUE filters by metadata" },
  { name: "json", isFamily: true, description: "json.PATH=VALUE filters by a field of the payload" },
  { name: "span", isFamily: true, description: "span.NAME=VALUE filters OpenTelemetry spans" },
  { name: "step", isFamily: true, description: "step.NAME=VALUE filters the steps of conversations" },
  { name: "where", isList: true, guesses: ["filter"], description: `a filter: ${filterAdvice}` },
  { name: "label", isList: true, guesses: labelFilter.http.guesses, description: labelFilter.help },
  {
    name: "during",
    description: `in a search, or with step.NAME or time: only what happened in ${periodForms}`,
  },
  {
    name: "time_zone",
    guesses: ["tz", "timezone", "zone"],
    description: "of during and of a count's groups by time, such as Europe/Berlin or +05:30; UTC by default",
  },
  { name: "since", guesses: ["from", "start"], description: `only entries from ${timeForms}` },
  { name: "until", guesses: ["to", "end"], description: `only entries before ${timeForms}` },
  {
    name: "time",
    guesses: ["time_field"],
    description: "the field that has an entry's time, such as meta.time, in place of the time of the append",
  },
];

/** A filter that is given several times matches any of its values. Rejects with INVALID_ARGUMENT. */
export async function readSelection(
  ledger: LedgerApi,
  query: QueryValues,
  timeField = query.text("time"),
): Promise<Selection> {
  const filters = new Map<string, FieldFilter & { values: string[] }>();
  for (const { field, operator, value } of query.pairs.flatMap(filtersOf))
    filters.getOrInsert(`${operator} ${field}`, { field, operator, values: [] }).values.push(value);
  const all = [...filters.values(), ...labelFieldFilters(allValues(query, "label"))];
  return {
    contexts: await contextsOf(ledger, query),
    text: query.text("q") ?? "",
    filters: all,
    ...periodOf(query, all, timeField),
    timeField: timeField ?? "",
  };
}

function periodOf(
  query: QueryValues,
  filters: readonly FieldFilter[],
  timeField: string | undefined,
): Period {
  const [during, sinceNs, untilNs] = [query.text("during"), timeOf(query, "since"), timeOf(query, "until")];
  if (during === undefined) return { sinceNs, untilNs };
  const asked = ["group_by", "sum", "median", "p95", "columns"].flatMap((name) => listValues(query, name));
  return periodOfSelection(during, Date.now(), {
    fields: [...filters.map(({ field }) => field), ...asked],
    timeField,
    timeZone: query.text("time_zone"),
    hasSinceOrUntil: (sinceNs ?? untilNs) !== undefined,
  });
}

function filtersOf([name, value]: Pair): WrittenFilter[] {
  if (/^(?:key$|by$|cause$|(?:meta|json|span|step)\.)/.test(name))
    return [{ field: name, operator: "=", value }];
  if (name !== "where") return [];
  const filter = parseFilter(value);
  if (filter === undefined) throw wrongParameter(name, value, "is no filter", `write ${filterAdvice}`);
  return [filter];
}

/** `agents/*` is a prefix in both parameters, unless ids have that very text. */
async function contextsOf(ledger: LedgerApi, query: QueryValues): Promise<ContextPart> {
  const { id, isPrefix } = contextPartOf(query.text("context") ?? "", query.text("prefix") ?? "");
  if (isPrefix) return { id: await listedPrefix(ledger, id), isPrefix };
  const prefix = (await patternAdvice(ledger, id)) === undefined ? undefined : patternPrefix(id);
  return { id: prefix ?? id, isPrefix: prefix !== undefined };
}

export function timeOf(query: QueryValues, name: string): bigint | undefined {
  const value = query.text(name);
  if (value === undefined) return undefined;
  const timeNs = parseTime(value, Date.now());
  if (timeNs !== undefined) return timeNs;
  throw wrongParameter(name, value, "is no time", `${timeAdvice}; in a URL, + is written %2B`);
}
