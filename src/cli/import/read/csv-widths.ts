/**
 * Finds the rows of CSV that do not fit their header. A delimiter or a line break in a cell without quotes moves the cells after it.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import type { CsvRow } from "./csv-rows.ts";
import type { Notice } from "./record.ts";

const kinds = { "long-rows": "more", "short-rows": "fewer" } as const;
type Kind = keyof typeof kinds;

const namedLinesMax = 10;

export class WidthCheck {
  /** The columns up to the last that has a name. */
  readonly #named: number;
  /** With the empty cells that the header, or each of the first rows, ends in. */
  readonly #padded: number;
  readonly #delimiter: string;
  readonly #found = new Map<Kind, { count: number; readonly lines: number[] }>();

  /** `rows` are the first below the header. */
  constructor(header: readonly string[], rows: readonly CsvRow[], delimiter: string) {
    this.#named = widthOf(header);
    this.#delimiter = delimiter;
    this.#padded = Math.max(header.length, Math.min(...rows.map(({ cells }) => cells.length)));
  }

  /** Returns a notice for the first row of each kind. */
  see({ line, cells }: CsvRow): Notice | undefined {
    const width = widthOf(cells);
    const isLong = width > this.#named || cells.length > this.#padded;
    if (this.#named === 0 || (!isLong && cells.length >= this.#named)) return undefined;
    const name = isLong ? "long-rows" : "short-rows";
    const found = this.#found.getOrInsert(name, { count: 0, lines: [] });
    found.count += 1;
    if (found.lines.length < namedLinesMax) found.lines.push(line);
    if (found.count > 1) return undefined;
    const count = width > this.#named ? width : cells.length;
    const fault = `the row has ${count} ${count === 1 ? "cell" : "cells"}, but the header names ${this.#named} columns`;
    const remedy = isLong
      ? `so a text may be cut, and later cells may be in the wrong columns; put quotes around a cell that has ${quote(this.#delimiter)}, or name each column`
      : "so its last columns are empty; if a cell has a line break, put quotes around it";
    return { name, message: `line ${line}: ${fault}, ${remedy}` };
  }

  /** Returns a notice for each kind that several rows have. */
  totals(): Notice[] {
    return [...this.#found].flatMap(([name, { count, lines }]) => {
      const where = `lines ${lines.join(", ")}${count > lines.length ? " and later ones" : ""}`;
      return count === 1
        ? []
        : { name, message: `${where}: ${count} rows have ${kinds[name]} cells than the header` };
    });
  }
}

/** Counts the cells up to the last that is not blank. */
export function widthOf(cells: readonly string[]): number {
  return cells.findLastIndex((cell) => cell.trim() !== "") + 1;
}

/** Returns a notice if the header has a name twice. */
export function repeatedNameNotice(header: readonly string[], line: number): Notice | undefined {
  const names = header.map((name) => name.trim()).filter((name) => name !== "");
  const repeated = [...Map.groupBy(names, (name) => name)].filter(([, same]) => same.length > 1);
  if (repeated.length === 0) return undefined;
  const listed = repeated.slice(0, namedLinesMax).map(([name]) => quote(name));
  return {
    name: "repeated-columns",
    message: `line ${line}: the header repeats ${listed.join(", ")}; only the first column keeps the name and its meaning, and later ones get a number, as in "name_2"`,
  };
}
