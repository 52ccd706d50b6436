/**
 * Headers of several rows: groups above the names, or units below them. Also titles above a header.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { isChatHeader } from "../tables/names.ts";
import type { CsvRow } from "./csv-rows.ts";
import { LineError } from "./record.ts";

/** Numbers, amounts, dates and times. */
const figure = /^[+\-($€£ ]*\d[\d.,:/+\-TZ\s]*[%)$€£]?$/;
const missingValue = /^(?:[-–?]*|n\/?a|n\.a\.|#n\/a|nan|null|none|unknown|tbd)$/i;
const unit = /^(?:\(.+\)|\[.+\])$/;
const titleLinesMax = 10;

/** Finds the header of a chat table after narrower lines. `topLine` is the first line of `sample` that counts. */
export function chatHeaderBelowTitle(
  sample: string,
  topLine: number,
): { line: number; titleCells: number } | undefined {
  const rows = sample
    .split(/\r\n?|\n/, topLine + titleLinesMax)
    .slice(topLine - 1)
    .map((line) => (line.match(/"[^"]*"|[^\t;,|]+/g) ?? []).filter((cell) => /[^\s"]/.test(cell)));
  const header = rows.find(isChatHeader);
  if (header === undefined) return undefined;
  const at = rows.indexOf(header);
  const titleCells = rows.slice(0, at).find(({ length }) => length > 0)?.length ?? Infinity;
  return titleCells < header.length ? { line: topLine + at, titleCells } : undefined;
}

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

/**
 * Looks for a second row that continues the header. Throws {@link LineError} if it does, and returns a notice if it may. `rows` are
 * the first of the input.
 */
export function checkSecondRow([first, second, ...data]: readonly CsvRow[]): string | undefined {
  if (first === undefined || second === undefined || data.length === 0) return undefined;
  const cellAt = ({ cells }: CsvRow, column: number): string => cells[column]?.trim() ?? "";
  const columns = second.cells.map((_, column) => ({
    column,
    name: cellAt(first, column),
    cell: cellAt(second, column),
    values: data.map((row) => cellAt(row, column)).filter((value) => !missingValue.test(value)),
  }));
  if (columns.some(({ cell }) => figure.test(cell))) return undefined;
  const filled = columns.filter(({ cell }) => !missingValue.test(cell) && !/^\d/.test(cell));
  const labels = filled.filter(
    ({ values }) => values.length > 0 && values.every((value) => figure.test(value)),
  );
  const names = first.cells.map((name) => name.trim());
  // A column of row labels often has no name.
  const isGrouped = filled.some(
    ({ name, column }) => column > 0 && (name === "" || names.indexOf(name) !== names.lastIndexOf(name)),
  );
  const [example] = labels.length > 0 ? labels : isGrouped ? filled : [];
  if (example === undefined) return undefined;
  const message =
    `the row, with ${quote(example.cell)}, looks like a second row of the header; give --header-rows 2 to join both rows, ` +
    `--header-line ${second.line} to take the names from this one, or --header-rows 1 if it is a record`;
  // A record may have words such as "absent" where others have numbers, but then it also says whose they are.
  const hasOnlyUnits =
    labels.length === filled.length &&
    (cellAt(second, 0) === "" || labels.every(({ cell }) => unit.test(cell)));
  if (labels.length > 0 && (isGrouped || hasOnlyUnits)) throw new LineError(second.line, message);
  return message;
}
