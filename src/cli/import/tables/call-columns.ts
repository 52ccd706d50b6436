/**
 * The columns of a chat table that describe a model's call: model, tokens, cost and error.
 *
 * @module
 */

import { isErrorText } from "../../../readers/formats/plain/failed-answer.ts";
import type { Fields } from "../../../readers/formats/record-fields.ts";
import { countNamed, isNamedApart, isNamedWhole, wordsOf } from "../../../readers/formats/vocabulary.ts";
import { defined } from "../../../core/defined.ts";
import { isJsonObject } from "../../../core/json-values.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { columnNames, columnsNamed, isAmong } from "./names.ts";

type Meaning = "model" | "inputTokens" | "outputTokens" | "totalTokens" | "otherTokens" | "cost" | "error";

const otherUnit = /\((?!(?:in )?(?:usd|(?:us)?\$)\))|(?!\$)\p{Sc}|[ _](?:eur|gbp|chf|jpy|inr|cny)$/iu;
const columnsMax = 1000;
const groupedDigits = /^[1-9]\d{0,2}(?:[.,\s]\d{3})+$/;

export class CallColumns {
  readonly #ignored: readonly string[];
  /** Later records of JSON may have further fields. */
  readonly #seen = new Set<string>();
  #columns = columnsAmong([]);

  /** `rows` are the first of the table. */
  constructor(rows: readonly Fields[], ignored: readonly string[]) {
    this.#ignored = ignored;
    for (const row of rows) this.#see(row);
  }

  errorOf(row: Fields): string | undefined {
    this.#see(row);
    return this.#cells(row, "error").find(isErrorText);
  }

  /** Returns the members in which the reader of conversations looks for the facts of an answer. */
  membersOf(row: Fields): Record<string, unknown> {
    const error = this.errorOf(row);
    const [model] = this.#cells(row, "model");
    const [cost] = this.#cells(row, "cost").map(dollarsOf);
    const own = jsonIfValid(row.text("usage") ?? "");
    if (isJsonObject(own)) return defined({ model, usage: { cost, ...own }, error });
    const counts = this.#countsOf(row);
    // Without tokens, a model and a cost may be those of a product.
    if (counts === undefined || row.members.has("usage")) return defined({ error });
    return defined({ model, usage: { ...counts, cost }, error });
  }

  /** Tells if the counts of an answer have the column. */
  isCounted(column: string): boolean {
    const { inputTokens, outputTokens, otherTokens } = this.#columns;
    return [inputTokens[0], outputTokens[0], ...otherTokens].includes(column);
  }

  /** The parts keep their own names. Those, and the total, tell the reader whether the input includes the cache. */
  #countsOf(row: Fields): Record<string, number | undefined> | undefined {
    const countIn = (meaning: Meaning): number | undefined => this.#cells(row, meaning).map(countOf)[0];
    const [input, output] = [countIn("inputTokens"), countIn("outputTokens")];
    if ((input ?? output) === undefined) return undefined;
    const parts = this.#columns.otherTokens.flatMap((column) => {
      const count = countOf(row.text(column)?.trim() ?? "");
      return count ? [[wordsOf(column).trim().replaceAll(" ", "_"), count] as const] : [];
    });
    if (parts.length === 0) return { input_tokens: input, output_tokens: output };
    const isWhole =
      this.#columns.inputTokens.some(isNamedWhole) && parts.some(([name]) => isNamedApart(name));
    return {
      [isWhole ? "prompt_tokens" : "input_tokens"]: input,
      output_tokens: output,
      ...Object.fromEntries(parts),
      total_tokens: countIn("totalTokens"),
    };
  }

  #see({ members }: Fields): void {
    const known = this.#seen.size;
    for (const name of members.keys()) if (this.#seen.size < columnsMax) this.#seen.add(name);
    if (this.#seen.size > known)
      this.#columns = columnsAmong([...this.#seen].filter((column) => !isAmong(column, this.#ignored)));
  }

  #cells(row: Fields, meaning: Meaning): string[] {
    return this.#columns[meaning].flatMap((column) => row.text(column)?.trim() ?? []);
  }
}

function columnsAmong(all: readonly string[]): Readonly<Record<Meaning, readonly string[]>> {
  const counting = Map.groupBy(all, tokenMeaningOf);
  return {
    model: columnsNamed(all, columnNames.model),
    inputTokens: counting.get("inputTokens") ?? [],
    outputTokens: counting.get("outputTokens") ?? [],
    totalTokens: counting.get("totalTokens") ?? [],
    otherTokens: counting.get("otherTokens") ?? [],
    cost: columnsNamed(all, columnNames.cost).filter((column) => !hasOtherUnit(column)),
    error: columnsNamed(all, columnNames.error),
  };
}

function tokenMeaningOf(column: string): Meaning | undefined {
  const count = countNamed(column);
  if (count === "detail") return undefined;
  if (count === "total") return "totalTokens";
  if (count === "input" || count === "output") return `${count}Tokens`;
  if (count !== undefined && count !== "unknown") return "otherTokens";
  // As in `INPUTTOKENS`, or `Input tokens (all models)`.
  if (/\((?!total|all\b|sum\b|incl)/i.test(column)) return undefined;
  return (["inputTokens", "outputTokens"] as const).find(
    (side) => columnsNamed([column], columnNames[side]).length > 0,
  );
}

/** As in `Cost (EUR)` or `Cost €`. Sums are in dollars. */
export function hasOtherUnit(column: string): boolean {
  return otherUnit.test(column);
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
