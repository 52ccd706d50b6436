/**
 * How large the answers of tools are. Hosts refuse or cut long ones, and models pay for every byte.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { safeJson, utf8Length } from "../../core/utf8.ts";

/** Leaves room for a cursor, a note, the address of a resource and the envelope of the protocol. */
export const contentBytesMax = limits.mcpAnswerBytesMax - 8000;

/** Returns what a value adds to a message, in which it is escaped a second time. */
export function sentBytes(value: unknown): number {
  return utf8Length(JSON.stringify(safeJson(value)));
}

/** The items of one answer. */
export class Page<Item> {
  readonly items: Item[] = [];
  readonly #itemsMax: number;
  #bytes: number;

  /** `repeated` is what the answer has besides, in the arguments for the next page. */
  constructor(itemsMax: number, repeated: object) {
    this.#bytes = sentBytes(repeated);
    this.#itemsMax = itemsMax;
  }

  /** Returns false if the page is full. */
  add(item: Item): boolean {
    this.#bytes += sentBytes(item);
    if (this.items.length === this.#itemsMax || this.#bytes > contentBytesMax) return false;
    this.items.push(item);
    return true;
  }
}
