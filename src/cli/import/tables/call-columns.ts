/**
 * The columns of a chat table that describe a model's call: model, tokens, cost and error.
 *
 * @module
 */

import { isErrorText } from "../../../readers/formats/plain/failed-answer.ts";
import type { Fields } from "../../../readers/formats/record-fields.ts";
import { defined } from "../../../core/defined.ts";
import { columnNames, columnsNamed } from "./names.ts";

type Meaning = "model" | "inputTokens" | "outputTokens" | "cost" | "error";

/** As in `Cost (EUR)` or `Cost €`. Sums are in dollars. */
const otherUnit = /\((?!(?:in )?(?:usd|(?:us)?\$)\))|(?!\$)\p{Sc}/iu;
/** As in `Input tokens (cached)`. */
const remarkOtherThanTotal = /\((?!total|all\b|sum\b|incl)/i;
const groupedDigits = /^[1-9]\d{0,2}(?:[.,\s]\d{3})+$/;

export class CallColumns {
  readonly #columns: Readonly<Record<Meaning, readonly string[]>>;

  /** `rows` are the first of the table. */
  constructor(rows: readonly Fields[]) {
    const all = [...new Set(rows.flatMap(({ members }) => [...members.keys()]))];
    this.#columns = {
      model: columnsNamed(all, columnNames.model),
      inputTokens: totalsAmong(columnsNamed(all, columnNames.inputTokens)),
      outputTokens: totalsAmong(columnsNamed(all, columnNames.outputTokens)),
      cost: columnsNamed(all, columnNames.cost).filter((column) => !otherUnit.test(column)),
      error: columnsNamed(all, columnNames.error),
    };
  }

  errorOf(row: Fields): string | undefined {
    return this.#cells(row, "error").find(isErrorText);
  }

  /** Returns the members in which the reader of conversations looks for the facts of an answer. */
  membersOf(row: Fields): Record<string, unknown> {
    const error = this.errorOf(row);
    const [input] = this.#cells(row, "inputTokens").map(countOf);
    const [output] = this.#cells(row, "outputTokens").map(countOf);
    // Without tokens, a model and a cost may be those of a product.
    if ((input ?? output) === undefined || row.members.has("usage")) return defined({ error });
    const [model] = this.#cells(row, "model");
    const [cost] = this.#cells(row, "cost").map(dollarsOf);
    return defined({ model, usage: { input_tokens: input, output_tokens: output, cost }, error });
  }

  #cells(row: Fields, meaning: Meaning): string[] {
    return this.#columns[meaning].flatMap((column) => row.text(column)?.trim() ?? []);
  }
}

/** Returns all columns if none is known to be a total. */
function totalsAmong(columns: readonly string[]): readonly string[] {
  const totals = columns.filter((column) => !remarkOtherThanTotal.test(column));
  return totals.length > 0 ? totals : columns;
}

/** A count has no fraction, so `1.200` is 1200. */
export function countOf(cell: string): number | undefined {
  const count = Number(groupedDigits.test(cell) ? cell.replaceAll(/\D/g, "") : cell);
  return Number.isSafeInteger(count) && count >= 0 ? count : undefined;
}

/** No call costs thousands of dollars, so a comma is a decimal one. */
export function dollarsOf(cell: string): number | undefined {
  const amount = Number(cell.replace("$", "").replace(",", "."));
  return /\d/.test(cell) && amount >= 0 ? amount : undefined;
}
