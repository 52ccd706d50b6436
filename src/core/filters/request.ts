/**
 * Turns the values of filters into a request, and tells which of them an older server has ignored.
 *
 * @module
 */

import type { Filter, FilterTable, FilterValues, Without } from "./filter.ts";

/** The fields that a table's filters have in a request. */
export type FilterRequest<Table extends FilterTable> = {
  [
    Key in keyof Without<Table, { field: false }> & keyof Table as Table[Key] extends {
      field: infer Field extends string;
    }
      ? Field
      : Key
  ]: FieldTypes[Table[Key]["kind"]];
};

interface FieldTypes {
  text: string;
  texts: string[];
  repeated: string[];
  list: string[];
  flag: boolean;
  time: bigint;
}

export function requestOf<Table extends FilterTable>(
  table: Table,
  values: FilterValues<Table>,
): FilterRequest<Table> {
  const fields = Object.entries(table).flatMap(([key, filter]) =>
    filter.field === false ? [] : [[filter.field ?? key, fieldOf(filter, values[key])]],
  );
  return Object.fromEntries(fields) as FilterRequest<Table>;
}

function fieldOf({ kind, default: initial = false }: Filter, value: unknown): unknown {
  if (kind === "texts" || kind === "repeated") return [value ?? []].flat();
  if (kind === "list") return [...((value ?? []) as readonly string[])];
  return value ?? { text: "", flag: initial, time: 0n }[kind];
}

/** The revision that this server sends with a list. Each release that has added filters raises it by one. */
export function revisionOf(table: FilterTable): number {
  return olderReleases(table).length;
}

/** Returns the first filter of a request that a server of this revision does not know, and the last release that ignores it. */
export function ignoredFilterOf(
  table: FilterTable,
  request: Readonly<Record<string, unknown>>,
  revision: number,
): { readonly name: string; readonly release: string } | undefined {
  const ignoring = olderReleases(table).slice(revision);
  for (const [name, { field, ignoredUpTo: release, formerValue }] of Object.entries(table)) {
    if (field === false || release === undefined || !ignoring.includes(release)) continue;
    const value = request[field ?? name];
    if (value === undefined) continue;
    if (Array.isArray(value) ? value.length > 0 : Boolean(value) && value !== formerValue)
      return { name, release };
  }
  return undefined;
}

/** The last release of each earlier revision, in order. */
function olderReleases(table: FilterTable): string[] {
  const releases = new Set(Object.values(table).flatMap(({ ignoredUpTo }) => ignoredUpTo ?? []));
  return [...releases].toSorted((one, other) => one.localeCompare(other, "en", { numeric: true }));
}
