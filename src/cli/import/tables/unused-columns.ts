/**
 * Finds the columns of a chat table that look like tokens, a cost, a model or a text, and that no message has. It compares the cells
 * with the messages as they will be read, so it needs none of the rules that choose columns.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { messagesIn } from "../../../readers/formats/plain/reader.ts";
import type { Fields } from "../../../readers/formats/record-fields.ts";
import type { Message } from "../../../readers/message.ts";
import { countOf, dollarsOf } from "./call-columns.ts";
import type { ChatTable } from "./chat-table.ts";
import { columnNames, columnsNamed } from "./names.ts";

type Meaning = "tokens" | "cost" | "model" | "text";

/** The first that matches counts: `Token cost` is a cost, and `Max tokens` a setting. */
const meaningsOfNames: readonly (readonly [RegExp, Meaning | undefined])[] = [
  [/(?<![a-z])(?:max|maximum|limit|budget|per|rate|center|centre|id)(?![a-z])/, undefined],
  [/cost|(?<![a-z])(?:spend|usd|kosten)(?![a-z])|token.*price|price.*token/, "cost"],
  [/token|(?<![a-z])(?:toks?|usage)(?![a-z])/, "tokens"],
  [/(?<![a-z])(?:model|engine|deployment)(?![a-z])/, "model"],
];
/** A number other than 0, with a currency or a unit; or the JSON of a provider's usage. An access token is neither. */
const amount = /^(?=.*[1-9])(?:\D{0,16}\d[\d.,'\s]*(?:e-?\d+)?\D{0,16}$|\{.*token)/is;
const namedColumnsMax = 10;

const advice: Readonly<Record<Meaning, string>> = {
  tokens:
    'so sums of tokens and costs lack them; an answer\'s row needs whole numbers in the columns "Input tokens" and "Output tokens", and other kinds of tokens are not read',
  cost: 'so sums of costs lack them; an answer\'s row needs its dollars in the column "Cost", beside "Input tokens" or "Output tokens"',
  model: 'so these answers have no price; name the column of the model "Model"',
  text: "and are no messages; --content-field, or --question-field and --answer-field, choose the columns of the texts",
};

export class UnusedColumns {
  readonly #table: ChatTable;
  /** By column. One that is found unused is not looked at again. */
  readonly #meanings = new Map<string, Meaning | undefined>();
  readonly #unused = new Map<Meaning, { readonly line: number; readonly columns: string[] }>();

  constructor(table: ChatTable) {
    this.#table = table;
    const { content, question, answer } = columnNames;
    const others = table.hasMessages ? [] : table.layout.others;
    for (const column of columnsNamed(others, [...content, ...question, ...answer]))
      this.#meanings.set(column, "text");
  }

  /** `rowJson` is the source of `row`. */
  see(row: Fields, rowJson: string, line: number): void {
    let messages: readonly Message[] | undefined;
    for (const column of row.members.keys()) {
      const meaning = this.#meanings.getOrInsertComputed(column, meaningOf);
      const cell = meaning && row.text(column)?.trim();
      if (meaning === undefined || cell === undefined) continue;
      if ((meaning === "tokens" || meaning === "cost") && !amount.test(cell.normalize("NFKC"))) continue;
      messages ??= this.#table.messagesOf(row).flatMap(({ json }) => messagesIn(encodeUtf8(json ?? rowJson)));
      if (isUsed(meaning, cell, messages) || cell === column) continue;
      this.#meanings.set(column, undefined);
      this.#unused.getOrInsert(meaning, { line, columns: [] }).columns.push(column);
    }
  }

  /** Each has its name, the line of its first cell, and its text. */
  notices(): [name: string, line: number, message: string][] {
    return Array.from(this.#unused, ([meaning, { line, columns }]) => {
      const names = columns.slice(0, namedColumnsMax).map((column) => quote(column));
      const more = columns.length > names.length ? " and others" : "";
      const text = `cells of ${names.join(", ")}${more} are stored but not used, ${advice[meaning]}`;
      return [`unused-${meaning}`, line, text];
    });
  }
}

function meaningOf(column: string): Meaning | undefined {
  const name = column.replaceAll(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
  return meaningsOfNames.find(([pattern]) => pattern.test(name))?.[1];
}

function isUsed(meaning: Meaning, cell: string, messages: readonly Message[]): boolean {
  switch (meaning) {
    case "tokens":
      return messages.some(({ tokens }) => {
        const { input = 0, output = 0, cached, cacheWritten, reasoning } = tokens ?? {};
        return [input, output, input + output, cached, cacheWritten, reasoning].includes(countOf(cell) ?? -1);
      });
    case "cost":
      return messages.some(({ cost }) => cost !== undefined && cost === dollarsOf(cell));
    case "model":
      // Without tokens, it may be the model of a product.
      return messages.every(({ tokens, model }) => tokens === undefined || model !== undefined);
    case "text":
      return messages.some(({ parts }) =>
        parts.some((part) => part.kind === "text" && part.text.trim() === cell),
      );
  }
}
