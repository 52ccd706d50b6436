/**
 * The exact sums of one field, for each row of a tally. Usual numbers are added as integers in doubles, and only the others as
 * decimals.
 *
 * @module
 */

import { addDecimals, type Decimal, parseDecimal, zero } from "./decimal.ts";

export interface FieldSum {
  readonly sum: Decimal;
  /** The numbers that were added. */
  readonly values: number;
  /** The values that are no numbers. */
  readonly skipped: number;
}

/** The cells of a row. The fraction counts trillionths. */
const wholeCell = 0;
const fractionCell = 1;
const valuesCell = 2;
const skippedCell = 3;
const rowCells = 4;
const fractionScale = 12;
const fractionsInOne = 1e12;
/** No two decimals of up to 15 digits have the same double, and the sum of two such integers is exact. */
const unitsMax = 1e15;
const decimalBytes = 128;

export class SumColumn {
  #cells = new Float64Array(8 * rowCells);
  /** By row: the part of the sum that the cells cannot hold. */
  readonly #rests = new Map<number, Decimal>();

  /** An estimate of its memory. */
  get bytes(): number {
    return this.#cells.byteLength + this.#rests.size * decimalBytes;
  }

  /** Adds the decimal that JavaScript prints for `value`. */
  addNumber(row: number, value: number): void {
    this.#increase(row, Number.isFinite(value) ? valuesCell : skippedCell, 1);
    if (Number.isInteger(value) && Math.abs(value) < unitsMax) return this.#addUnits(row, wholeCell, value);
    const unitsInOne = Math.abs(value) < 1000 ? fractionsInOne : 1e6;
    const units = Math.round(value * unitsInOne);
    if (Math.abs(units) < unitsMax && units / unitsInOne === value) {
      const whole = Math.trunc(value);
      this.#addUnits(row, wholeCell, whole);
      this.#addUnits(row, fractionCell, (units - whole * unitsInOne) * (fractionsInOne / unitsInOne));
    } else this.#addRest(row, parseDecimal(String(value), Infinity) ?? zero);
  }

  add(row: number, { sum, values, skipped }: FieldSum): void {
    this.#increase(row, valuesCell, values);
    this.#increase(row, skippedCell, skipped);
    const units = Number(sum.units);
    if (sum.scale === 0 && Math.abs(units) < unitsMax) this.#addUnits(row, wholeCell, units);
    else this.#addRest(row, sum);
  }

  at(row: number): FieldSum {
    const cell = (index: number): number => this.#cells[row * rowCells + index] ?? 0;
    let sum = addDecimals(this.#rests.get(row) ?? zero, decimalOf(wholeCell, cell(wholeCell)));
    if (cell(fractionCell) !== 0) sum = addDecimals(sum, decimalOf(fractionCell, cell(fractionCell)));
    return { sum, values: cell(valuesCell), skipped: cell(skippedCell) };
  }

  #addUnits(row: number, cell: number, units: number): void {
    const sum = this.#increase(row, cell, units);
    if (Math.abs(sum) < unitsMax) return;
    this.#addRest(row, decimalOf(cell, sum));
    this.#increase(row, cell, -sum);
  }

  #addRest(row: number, decimal: Decimal): void {
    this.#rests.set(row, addDecimals(this.#rests.get(row) ?? zero, decimal));
  }

  #increase(row: number, cell: number, amount: number): number {
    const at = row * rowCells + cell;
    if (at >= this.#cells.length) {
      const grown = new Float64Array(Math.ceil(1.5 * row) * rowCells);
      grown.set(this.#cells);
      this.#cells = grown;
    }
    return (this.#cells[at] = (this.#cells[at] ?? 0) + amount);
  }
}

function decimalOf(cell: number, units: number): Decimal {
  return { units: BigInt(units), scale: cell === wholeCell ? 0 : fractionScale };
}
