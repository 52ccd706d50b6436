/**
 * Finds the rows of CSV that add up other rows.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { isFigure, isMissing } from "./csv-cells.ts";
import { withDecimalPoint } from "./csv-numbers.ts";
import type { CsvRow } from "./csv-rows.ts";
import { LineError } from "./record.ts";

const totalWords =
  "(?:grand |sub-? ?)?total(?:s|e|es)?|sum|(?:gesamt|zwischen)?summe|gesamt(?:ergebnis)?|insgesamt|somme|suma|totaal|итого|всего|合計|合计|总计";
const plainLabel = new RegExp(`^(?:${totalWords}):?$`, "iu");
/** As in `North Total` or `Total (3 orders)`. One of its groups has the further words. */
const longerLabel = new RegExp(
  `^(?:(?:${totalWords})(?!\\p{L})(.{0,30})|(.{1,40}) (?:${totalWords}):?)$`,
  "iu",
);
const amount = /^(\(?)([+-]?)[$€£¥]? ?(-?\d[\d.,' \u00a0\u202f]*?) ?(?:[$€£¥]|[A-Z]{3})?\)?$/;
/** A total may be the sum of numbers that the file has rounded. */
const roundingShare = 0.001;

/** The sums of some rows. Each column has two: with a decimal point, and with a decimal comma. */
class Sums {
  rows = 0;
  readonly #sums: number[] = [];

  add(readings: readonly number[]): void {
    this.rows += 1;
    for (const [at, number] of readings.entries()) this.#sums[at] = (this.#sums[at] ?? 0) + (number || 0);
  }

  /** Tells if a column of the row has its sum. */
  areIn(readings: readonly number[], column: number): boolean {
    return [2 * column, 2 * column + 1].some((at) => {
      const [sum = 0, number = Number.NaN] = [this.#sums[at], readings[at]];
      const share = Number.isInteger(sum) ? 0 : roundingShare;
      return sum !== 0 && Math.abs(sum - number) <= Math.abs(sum) * share;
    });
  }
}

export class TotalsCheck {
  readonly #all = new Sums();
  /** The rows after the last total. */
  #group = new Sums();
  readonly #columns: readonly string[];
  /** The cells of the first row after the last total, and of the latest row. One of them names the group. */
  #first: readonly string[] = [];
  #latest: readonly string[] = [];

  constructor(columns: readonly string[]) {
    this.#columns = columns;
  }

  /**
   * Call it for each row, in order. Throws {@link LineError} at a row that is labelled as a total but has other sums, and at one that
   * has the sums but whose label may be a name.
   */
  isTotal({ line, cells }: CsvRow): boolean {
    const readings = cells.flatMap(readingsOf);
    const figures = [...cells.keys()].filter((at) => !Number.isNaN(readings[2 * at]));
    const [label, ...texts] = cells
      .filter((cell, at) => Number.isNaN(readings[2 * at]) && !isMissing(cell))
      .map((cell) => cell.trim());
    const isPlain = label !== undefined && plainLabel.test(label) && texts.every((text) => isFigure(text));
    const hasSums = (sums: Sums): boolean => {
      const isSum = (column: number): boolean => sums.areIn(readings, column);
      if (isPlain) return figures.some((at) => isSum(at) || readings[2 * at] === sums.rows);
      if (sums.rows < 2) return false;
      if (label === undefined) return cells[0]?.trim() === "" && figures.length > 0 && figures.every(isSum);
      return texts.length <= 1 && longerLabel.test(label) && figures.some(isSum);
    };
    if (hasSums(this.#group) || hasSums(this.#all)) {
      if (label !== undefined && !isPlain && this.#mayBeName(label))
        throw new LineError(
          line,
          `the row ${quote(label)} is the sum of the rows above, so it may be a total or a record; remove it, or give --shape records to store every row`,
        );
      this.#group = new Sums();
      return true;
    }
    if (isPlain && figures.length > 0)
      throw new LineError(
        line,
        `the row ${quote(label)} looks like a total, but is not the sum of the rows above; remove it, or give --shape records to store every row`,
      );
    if (this.#group.rows === 0) this.#first = cells;
    this.#latest = cells;
    this.#all.add(readings);
    this.#group.add(readings);
    return false;
  }

  /** Tells if a label may be a name such as `Total Wine`: its further words are no note in brackets, no column and no group. */
  #mayBeName(label: string): boolean {
    const [, after, before] = longerLabel.exec(label) ?? [];
    const words = wordsOf((after ?? before ?? "").replace(/\(.*\)/, ""));
    return (
      words !== "" &&
      ![...this.#columns, ...this.#first, ...this.#latest].some((cell) => wordsOf(cell) === words)
    );
  }
}

function wordsOf(text: string): string {
  return text.toLowerCase().replaceAll(/[^\p{L}\d]/gu, "");
}

/** Returns the number in a cell with a decimal point, and with a decimal comma. Both are NaN for any other cell. */
function readingsOf(cell: string): [number, number] {
  const [, bracket, sign, digits] = (cell.length < 40 && amount.exec(cell.trim())) || [];
  if (digits === undefined) return [Number.NaN, Number.NaN];
  const factor = bracket === "(" || sign === "-" ? -1 : 1;
  const bare = digits.replaceAll(/['\s]/g, "");
  const withComma = factor * Number(withDecimalPoint(bare));
  const withPoint = factor * Number(bare.replaceAll(",", ""));
  return [Number.isNaN(withPoint) ? withComma : withPoint, withComma];
}
