/**
 * Refuses the columns of a chat table that look like tokens, a cost, a model or a text, and that no message has. It compares the
 * cells with the messages as they will be read.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { messagesIn } from "../../../readers/formats/plain/reader.ts";
import type { Fields } from "../../../readers/formats/record-fields.ts";
import { countNamed, wordsOf } from "../../../readers/formats/vocabulary.ts";
import type { Message } from "../../../readers/message.ts";
import type { ImportOptions } from "../grammar.ts";
import { LineError } from "../read/record.ts";
import { countOf, hasOtherUnit } from "./call-columns.ts";
import type { ChatTable } from "./chat-table.ts";
import { columnNames, columnsNamed, ignoreRemedy, isAmong } from "./names.ts";

type Meaning = "tokens" | "cost" | "model" | "text";

/** A number other than 0, with a currency or a unit; or the JSON of a provider's usage. An access token is neither. */
const amount = /^(?=.*[1-9])(?:\D{0,16}\d[\d.,'\s]*(?:e-?\d+)?\D{0,16}$|\{.*token)/is;

const advice: Readonly<Record<Meaning, string>> = {
  tokens: `an answer's row needs whole numbers in the columns "Input tokens" and "Output tokens"`,
  cost: `an answer's row needs its dollars in the column "Cost", beside "Input tokens" or "Output tokens"`,
  model: 'name the column of the model "Model"',
  text: "--content-field, or --question-field and --answer-field, choose the columns of the texts",
};

export class UnusedColumns {
  readonly #table: ChatTable;
  /** By column. */
  readonly #meanings = new Map<string, Meaning | undefined>();

  constructor(table: ChatTable, { contentField, questionField, answerField }: ImportOptions) {
    this.#table = table;
    const { content, question, answer } = columnNames;
    const isChosen = table.hasMessages || (contentField ?? questionField ?? answerField) !== undefined;
    const others = isChosen ? [] : table.layout.others;
    // A repeated name has got a number.
    const isText = (column: string): boolean =>
      columnsNamed([column.replace(/_\d$/, "")], [...content, ...question, ...answer]).length > 0;
    for (const column of others.filter(isText)) this.#meanings.set(column, "text");
  }

  /** `rowJson` is the source of `row`. Throws {@link LineError}. */
  check(row: Fields, rowJson: string, line: number): void {
    let messages: readonly Message[] | undefined;
    for (const column of row.members.keys()) {
      const meaning = this.#meanings.getOrInsertComputed(column, () =>
        isAmong(column, this.#table.layout.ignored) ? undefined : meaningOf(column),
      );
      const cell = meaning && row.text(column)?.trim();
      if (meaning === undefined || cell === undefined || cell === column) continue;
      if ((meaning === "tokens" || meaning === "cost") && !amount.test(cell.normalize("NFKC"))) continue;
      messages ??= this.#table.messagesOf(row).flatMap(({ json }) => messagesIn(encodeUtf8(json ?? rowJson)));
      if (!this.#isUsed(meaning, column, cell, messages))
        throw new LineError(
          line,
          `no message would have the ${meaning} in ${quote(column)}; ${advice[meaning]}. ${ignoreRemedy([column], "To store the column without that meaning")}`,
        );
    }
  }

  #isUsed(meaning: Meaning, column: string, cell: string, messages: readonly Message[]): boolean {
    const counted = messages.flatMap(({ tokens }) => tokens ?? []);
    switch (meaning) {
      case "tokens": {
        const count = countOf(cell);
        if (count === undefined) return counted.length > 0 && column === "usage" && cell.startsWith("{");
        return counted.some(
          ({ input, output, cached, cacheWritten, reasoning }) =>
            this.#table.calls.isCounted(column) ||
            [input, output, input + output, cached, cacheWritten, reasoning].includes(count),
        );
      }
      // Without tokens, a cost and a model may be those of a product.
      case "cost":
        if (messages.some(({ cost }) => cost !== undefined)) return true;
        return (
          counted.length === 0 &&
          (columnsNamed([column], columnNames.cost).length === 0 ||
            messages.every(({ role }) => role !== "assistant"))
        );
      case "model":
        return messages.every(({ tokens, model }) => tokens === undefined || model !== undefined);
      case "text":
        return messages.some(({ parts }) =>
          parts.some((part) => part.kind === "text" && part.text.trim() === cell),
        );
    }
  }
}

function meaningOf(column: string): Meaning | undefined {
  const count = countNamed(column);
  const words = `${wordsOf(column)} `;
  if (count === "detail" || / (?:max|maximum|limit|budget|per|rate|center|centre|id) /.test(words))
    return undefined;
  if (count !== undefined || words === " usage " || /[a-z]tokens $/.test(words)) return "tokens";
  if (/cost| (?:spend|usd|kosten) |token.*price|price.*token/.test(words))
    return hasOtherUnit(column) ? undefined : "cost";
  return / (?:model|engine|deployment) /.test(words) ? "model" : undefined;
}
