/**
 * Turns the values of filters into a request.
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
