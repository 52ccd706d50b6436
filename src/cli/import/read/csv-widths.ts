/**
 * Refuses the rows of CSV that do not fit their header. A delimiter or a line break in a cell without quotes moves the cells after it.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { countText } from "../../text.ts";
import { isFigure, isMissing, widthOf } from "./csv-cells.ts";
import type { CsvRow } from "./csv-rows.ts";
import { LineError } from "./record.ts";

export class WidthCheck {
  /** The columns up to the last that has a name. */
  readonly #named: number;
  /** With the empty cells that the header, or each of the first rows, ends in. */
  readonly #padded: number;
  readonly #delimiter: string;
  /** By column, whether the cells of the first whole rows are figures. */
  readonly #kinds: readonly ReadonlySet<boolean>[];
  #previousCells = 0;

  /** `rows` are the first below the header. */
  constructor(header: readonly string[], rows: readonly CsvRow[], delimiter: string) {
    this.#named = widthOf(header);
    this.#delimiter = delimiter;
    this.#padded = Math.max(header.length, Math.min(...rows.map(({ cells }) => cells.length)));
    const whole = rows.filter(({ cells }) => cells.length >= this.#named);
    this.#kinds = header.map(
      (_, at) => new Set(whole.flatMap(({ cells }) => (isMissing(cells[at]) ? [] : isFigure(cells[at])))),
    );
  }

  /** Throws {@link LineError}. */
  check({ line, cells }: CsvRow): void {
    const width = widthOf(cells);
    const isLong = width > this.#named || cells.length > this.#padded;
    const isCut = cells.length < this.#named && this.#mayBeCut(cells);
    this.#previousCells = cells.length;
    if (this.#named === 0 || (!isLong && !isCut)) return;
    const count = countText(width > this.#named ? width : cells.length, "cell", "cells");
    const remedy = isLong
      ? `put quotes around a cell that has ${quote(this.#delimiter)}, or name each column`
      : "put quotes around a cell that has a line break, or add the missing cells";
    throw new LineError(
      line,
      `the row has ${count}, but the header names ${this.#named} columns; ${remedy}. To store all rows under numbered columns, give --header-line 0`,
    );
  }

  /** Some programs leave out the empty cells at the end of a row. Such a row is no half of one, and its cells suit their columns. */
  #mayBeCut(cells: readonly string[]): boolean {
    return (
      2 * cells.length <= this.#named ||
      this.#previousCells + cells.length === this.#named + 1 ||
      cells.some(
        (cell, at) => !isMissing(cell) && this.#kinds[at]?.size === 1 && !this.#kinds[at].has(isFigure(cell)),
      )
    );
  }
}
