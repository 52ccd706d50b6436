/**
 * Numbers in CSV with a decimal comma, where a point divides thousands.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import type { CsvRow } from "./csv-rows.ts";
import type { SourceRecord } from "./record.ts";

const commaNumber = /^[+-]?(?:\d+|[1-9]\d{0,2}(?:[. \u00a0\u202f]\d{3})+)(?:,\d+(?:[eE][+-]?\d+)?)?$/;
const thousandsComma = /^[+-]?[1-9]\d{0,2},\d{3}$/;
const thousandsPoint = /^[+-]?[1-9]\d{0,2}\.\d{3}$/;
const ipAddress = /^(?:[12]\d\d|\d\d?)(?:\.[012]\d\d){3}$/;

/** Returns a number such as `1.250,5` as `1250.5`, and any other cell as it is. */
export function withDecimalPoint(cell: string): string {
  const text = cell.trim();
  // Digits in groups without a fraction may be a telephone number.
  const isNumber = commaNumber.test(text) && /[.,]/.test(text) && !ipAddress.test(text);
  return isNumber ? text.replaceAll(/[.\s]/g, "").replace(",", ".") : cell;
}

interface Sighting {
  readonly line: number;
  readonly cell: string;
}

/** Watches the rows of an input whose decimal mark the user has not named. */
export class DecimalCheck {
  /** The first number with a decimal comma. */
  #comma: Sighting | undefined;
  /** The first number like `1.250`. */
  #ambiguous: Sighting | undefined;
  readonly #delimiter: string;

  constructor(delimiter: string) {
    this.#delimiter = delimiter;
  }

  /** Call it for each row, in order. */
  see({ line, cells }: CsvRow): Pick<SourceRecord, "notice" | "numberDoubt"> {
    for (const given of cells) {
      const cell = given.trim();
      if (thousandsPoint.test(cell)) this.#ambiguous ??= { line, cell };
      else if (this.#hasDecimalComma(cell)) this.#comma ??= { line, cell };
    }
    const [ambiguous, comma] = [this.#ambiguous, this.#comma];
    if (comma === undefined) return {};
    if (ambiguous !== undefined)
      return line === Math.max(ambiguous.line, comma.line)
        ? { numberDoubt: doubtText(ambiguous, comma) }
        : {};
    const message = `${quote(comma.cell)} is stored as it is, and sums skip it; --decimal comma stores numbers with a decimal point`;
    return line === comma.line ? { notice: { name: "decimal", message } } : {};
  }

  #hasDecimalComma(cell: string): boolean {
    return (
      cell.includes(",") && commaNumber.test(cell) && (this.#delimiter === ";" || !thousandsComma.test(cell))
    );
  }
}

function doubtText(ambiguous: Sighting, comma: Sighting): string {
  return (
    `${quote(ambiguous.cell)} in line ${ambiguous.line} may mean ${withDecimalPoint(ambiguous.cell)}, because ${quote(comma.cell)} in line ${comma.line} has a decimal comma; ` +
    "give --decimal comma to read it so, or --decimal point to keep all cells as they are"
  );
}
