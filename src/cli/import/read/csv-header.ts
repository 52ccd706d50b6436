/**
 * Headers of several rows: groups above the names, or units below them.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { isChatHeader } from "../tables/names.ts";
import { isFigure, isMissing } from "./csv-cells.ts";
import type { CsvRow } from "./csv-rows.ts";
import { LineError, type Notice } from "./record.ts";

const unit = /^(?:\(.+\)|\[.+\])$/;
const namedColumnsMax = 10;

/** Joins the cells of each column with a space. A group stands above its first column only, as merged cells are saved. */
export function joinedHeader(rows: readonly CsvRow[]): string[] {
  const groups = rows.map(() => "");
  const width = Math.max(0, ...rows.map(({ cells }) => cells.length));
  return Array.from({ length: width }, (_, column) => {
    const parts = rows.map(({ cells }) => cells[column]?.trim() ?? "");
    const first = parts.findIndex((part) => part !== "");
    if (first === -1) return "";
    groups.splice(first, rows.length, ...parts.slice(first));
    return groups.filter((part) => part !== "").join(" ");
  });
}

/** Throws {@link LineError} if the second row may continue the header. `rows` are the first of the input. */
export function checkSecondRow([first, second, ...data]: readonly CsvRow[]): void {
  if (first === undefined || second === undefined || data.length === 0) return;
  const cellAt = ({ cells }: CsvRow, column: number): string => cells[column]?.trim() ?? "";
  const columns = second.cells.map((_, column) => ({
    column,
    name: cellAt(first, column),
    cell: cellAt(second, column),
    values: data.map((row) => cellAt(row, column)).filter((value) => !isMissing(value)),
  }));
  if (columns.some(({ cell }) => isFigure(cell))) return;
  const filled = columns.filter(({ cell }) => !isMissing(cell) && !/^\d/.test(cell));
  const labels = filled.filter(({ values }) => values.length > 0 && values.every((value) => isFigure(value)));
  const names = first.cells.map((name) => name.trim());
  // A column of row labels often has no name.
  const isGrouped = filled.some(
    ({ name, column }) => column > 0 && (name === "" || names.indexOf(name) !== names.lastIndexOf(name)),
  );
  const [example] = labels.length > 0 ? labels : isGrouped ? filled : [];
  if (example === undefined) return;
  // A message may have words where the others have numbers, but then it also says whose they are.
  const hasOnlyUnits =
    labels.length === filled.length &&
    (cellAt(second, 0) === "" || labels.every(({ cell }) => unit.test(cell)));
  if (isChatHeader(names) && !(labels.length > 0 && (isGrouped || hasOnlyUnits))) return;
  throw new LineError(
    second.line,
    `the row, with ${quote(example.cell)}, looks like a second row of the header; give --header-rows 2 to join both rows, ` +
      `--header-line ${second.line} to take the names from this one, or --header-rows 1 if it is a record`,
  );
}

/** Returns a notice if the header has a name twice. */
export function repeatedNameNotice(header: readonly string[]): Notice | undefined {
  const names = header.map((name) => name.trim()).filter((name) => name !== "");
  const repeated = [...Map.groupBy(names, (name) => name)].filter(([, same]) => same.length > 1);
  if (repeated.length === 0) return undefined;
  const listed = repeated.slice(0, namedColumnsMax).map(([name]) => quote(name));
  return {
    name: "repeated-columns",
    message: `the header repeats ${listed.join(", ")}; later columns get a number, as in "name_2"`,
  };
}
