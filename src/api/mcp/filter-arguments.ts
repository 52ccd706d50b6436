/**
 * The arguments of a tool that come from a table of filters.
 *
 * @module
 */

import {
  type FilterTable,
  filtersOf,
  type FilterValues,
  type OfferedFilter,
  valuesOf,
} from "../../core/filters/filter.ts";
import type { Parameter } from "./tool.ts";

export function filterProperties(table: FilterTable): Record<string, Parameter> {
  return Object.fromEntries(filtersOf(table, "mcp").map((filter) => [filter.name, propertyOf(filter)]));
}

function propertyOf({
  kind,
  help: description,
  mcp: { maxLength, maxItems = 1 } = {},
}: OfferedFilter): Parameter {
  if (kind === "flag") return { type: "boolean", description };
  if (kind === "repeated") return { type: "array", items: { type: "string" }, maxItems, description };
  return { type: "string", ...(maxLength !== undefined && { maxLength }), description };
}

/** Returns the filters among the checked arguments. Times stay texts, which the client reads. */
export function givenFilters<Table extends FilterTable>(
  table: Table,
  given: Readonly<Record<string, unknown>>,
): FilterValues<Table, string> {
  return valuesOf<Table, string>(table, "mcp", ({ name }) => given[name]);
}
