/**
 * The arguments of a tool that come from a table of filters.
 *
 * @module
 */

import { type FilterTable, filtersOf, type FilterValues, valuesOf } from "../../core/filters/filter.ts";
import type { Parameter } from "./tool.ts";

export function filterProperties(table: FilterTable): Record<string, Parameter> {
  const properties = filtersOf(table, "mcp").map(({ name, kind, help, mcp }): [string, Parameter] => [
    name,
    kind === "flag"
      ? { type: "boolean", description: help }
      : {
          type: "string",
          ...(mcp?.maxLength !== undefined && { maxLength: mcp.maxLength }),
          description: help,
        },
  ]);
  return Object.fromEntries(properties);
}

/** Returns the filters among the checked arguments. Times stay texts, which the client reads. */
export function givenFilters<Table extends FilterTable>(
  table: Table,
  given: Readonly<Record<string, unknown>>,
): FilterValues<Table, string> {
  return valuesOf<Table, string>(table, "mcp", ({ name }) => given[name]);
}
