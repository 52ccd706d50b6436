/**
 * The parameters of a route that come from a table of filters.
 *
 * @module
 */

import {
  emptyFilterOf,
  type FilterTable,
  filtersOf,
  type OfferedFilter,
  valuesOf,
} from "../../../../core/filters/filter.ts";
import { type FilterRequest, requestOf } from "../../../../core/filters/request.ts";
import { allValues, flag, type QueryParameter, type QueryValues, wrongParameter } from "./parameters.ts";
import { timeOf } from "./selection-parameters.ts";

/** Those that a count takes too come first. */
export function filterParameters(table: FilterTable): QueryParameter[] {
  const filters = filtersOf(table, "http");
  return [
    ...filters.filter(({ isCounted }) => isCounted !== false),
    ...filters.filter(({ isCounted }) => isCounted === false),
  ].map(parameterOf);
}

function parameterOf({ name, kind, help, choices, http }: OfferedFilter): QueryParameter {
  const words = http?.words ?? choices;
  return {
    name,
    description: help,
    guesses: http?.guesses ?? [],
    ...(kind === "flag" && { schema: flag }),
    ...(kind === "repeated" && { isList: true }),
    ...(words && { schema: { type: "string", enum: words } }),
  };
}

/** Returns the fields of a request for the filters in a query. Throws INVALID_ARGUMENT. */
export function queriedFilters<Table extends FilterTable>(
  table: Table,
  query: QueryValues,
): FilterRequest<Table> {
  const empty = emptyFilterOf(table, "http", ({ name }) => query.text(name));
  if (empty !== undefined) throw wrongParameter(empty.name, "", "is empty", empty.remedy);
  return requestOf(
    table,
    valuesOf(table, "http", (filter) => valueOf(filter, query)),
  );
}

function valueOf({ name, kind, http }: OfferedFilter, query: QueryValues): unknown {
  const text = query.text(name);
  if (text === undefined) return undefined;
  if (kind === "repeated") return allValues(query, name);
  if (kind === "flag") return text === (http?.words?.[1] ?? "true");
  if (kind !== "time") return text;
  const ns = timeOf(query, name) ?? 0n;
  // 0 would mean no bound.
  return ns < 1n ? 1n : ns;
}
