import { quote } from "../../core/errors.ts";
import { LineError } from "./read/record.ts";
import { type DateOrder, isDayOrMonthFirst } from "./source-time.ts";
import { rowTimeOf } from "./tables/row-time.ts";

/** Learns from the dates of one input whether the day or the month comes first. */
export class DateOrderFinder {
  #order: DateOrder | undefined;
  /** The first date that can be read in two ways. */
  #ambiguous: LineError | undefined;

  constructor(given: DateOrder | undefined) {
    this.#order = given;
  }

  /** Undefined until a date has told it. Either reading is right for the dates so far, unless `settle` throws. */
  get order(): DateOrder | undefined {
    return this.#order;
  }

  /** Returns false for a text that is no time. Throws {@link LineError} at a date that contradicts the order. */
  see(text: string, line: number): boolean {
    if (rowTimeOf(text, this.#order) !== undefined) return true;
    const [dmy, mdy] = [rowTimeOf(text, "dmy"), rowTimeOf(text, "mdy")];
    if ((dmy ?? mdy) === undefined) return false;
    if (this.#order !== undefined)
      throw new LineError(
        line,
        `${quote(text)} is no date in the order ${this.#order}, which --date-order or an earlier date has; write all dates in one order`,
      );
    // 26/03/04 may have the year first.
    const isAmbiguous = dmy !== undefined && (!/\d{4}/.test(text) || (mdy !== undefined && mdy !== dmy));
    if (isAmbiguous) this.#ambiguous ??= new LineError(line, unreadableTimeText(text));
    else if (dmy !== mdy) this.#order = dmy === undefined ? "mdy" : "dmy";
    return true;
  }

  /** Throws {@link LineError} if a date can still be read in two ways. */
  settle(): DateOrder {
    if (this.#order === undefined && this.#ambiguous !== undefined) throw this.#ambiguous;
    return this.#order ?? "dmy";
  }
}

export function unreadableTimeText(text: string): string {
  const order = isDayOrMonthFirst(text)
    ? "give --date-order dmy if the day comes first or mdy if the month does, or "
    : "";
  return `${quote(text)} cannot be read as a time; ${order}write it like 2026-12-24T18:30:00Z, or as seconds since 1970`;
}
