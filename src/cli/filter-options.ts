/**
 * The options of a command that come from a table of filters.
 *
 * @module
 */

import {
  emptyFilterOf,
  type FilterTable,
  filtersOf,
  type FilterValues,
  type OfferedFilter,
  valuesOf,
} from "../core/filters/filter.ts";
import { UsageError } from "./errors.ts";
import type { OptionTable } from "./grammar.ts";
import { collect } from "./options.ts";
import { pointInTime } from "./selection-options.ts";

export function filterOptions(table: FilterTable): OptionTable {
  const options = filtersOf(table, "command")
    .filter(({ command }) => command?.isArgument !== true)
    .map(({ name, kind, help, choices, command }) => [
      kind === "flag" ? `--${name}` : `--${name} <${command?.placeholder ?? "VALUE"}>`,
      {
        help,
        ...(kind === "time" && { parse: pointInTime }),
        ...(kind === "repeated" && { parse: collect }),
        ...(choices && { choices }),
      },
    ]);
  return Object.fromEntries(options) as OptionTable;
}

/** Returns the filters among the parsed options. Throws UsageError for one that must not be empty. */
export function givenFilters<Table extends FilterTable>(
  table: Table,
  flags: Readonly<Record<string, unknown>>,
): FilterValues<Table> {
  const valueOf = ({ key }: OfferedFilter): unknown => flags[key];
  const empty = emptyFilterOf(table, "command", valueOf);
  if (empty !== undefined) throw new UsageError(`--${empty.name} is empty; ${empty.remedy}`);
  return valuesOf(table, "command", valueOf);
}
