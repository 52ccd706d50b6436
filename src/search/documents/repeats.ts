/**
 * Folds hits that only repeat a message.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import type { QueryText } from "../text/query-text.ts";
import { excerptOf } from "./excerpt.ts";
import { partsKeyOf } from "./split-values.ts";

export class Repeats {
  readonly #query: QueryText;
  readonly #shown = new Set<string>();

  constructor(query: QueryText) {
    this.#query = query;
  }

  /** Returns the excerpt of a hit, or undefined if it only repeats messages of hits that were taken before. */
  take(contextId: string, entry: Entry, lengthMax: number): string | undefined {
    const partsKey = partsKeyOf(entry);
    if (partsKey !== undefined) {
      const value = `${contextId}\0${partsKey}`;
      if (this.#shown.has(value)) return undefined;
      this.#shown.add(value);
    }
    return excerptOf(entry, this.#query, lengthMax);
  }
}
