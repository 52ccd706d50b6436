/**
 * Version 0.4.0 stored the rows of a chat table as they are, and most tables in a context named after the file.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import { isMessage, messageKeyOf } from "../../../readers/formats/plain/import.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { idempotentId } from "../../../core/entry-id.ts";
import { erasedId } from "../../../core/erasure.ts";
import { hex } from "../../../core/hex.ts";
import { isJsonText, utf8Of } from "../../../core/readable-payload.ts";
import type { Session } from "../../session.ts";
import { hasher } from "../context-index.ts";
import { placeKey } from "../entry-maker.ts";
import type { SourceRecord } from "../read/record.ts";

/** What one context has of a table. */
export class EarlierImport {
  /** False if the caller may not read the context. */
  isReadable = true;
  /** True if the context has rows with the table's columns, as from an earlier export. */
  hasSameColumns = false;
  /** True if the first row is stored unchanged, as the first entry of this input. */
  hasFirstRow = false;
  /** True if `--shape messages` has stored such rows without `role` or `content`. */
  hasRowsAsMessages = false;
  readonly contextId: string;
  readonly #sourceId: string;
  readonly #erased = new Set<string>();

  constructor(contextId: string, sourceId: string) {
    this.contextId = contextId;
    this.#sourceId = sourceId;
  }

  get exists(): boolean {
    return this.hasFirstRow || this.hasSameColumns || this.isErased(1);
  }

  /** True if rows were erased that came from another input, whose places say nothing about this one. */
  get hasUnknownErasures(): boolean {
    return this.#erased.size > 0 && !this.hasFirstRow && !this.isErased(1);
  }

  async read({ client, signal }: Session, first: SourceRecord): Promise<void> {
    const [firstId, columns] = [this.#idAt(1), columnsOf(new Fields(first.json))];
    try {
      for await (const { id, key, payload, erased } of client.get(this.contextId, { signal })) {
        if (erased !== undefined) this.#erased.add(hex(erased.retryHash));
        const json = utf8Of(payload) ?? "";
        this.hasFirstRow ||= id === firstId && [first.json, first.formerJson].includes(json);
        const row = new Fields(isJsonText(json) ? json : "");
        if (columnsOf(row) !== columns) continue;
        this.hasSameColumns = true;
        this.hasRowsAsMessages ||= !isMessage(row) && key.endsWith(messageKeyOf(row));
      }
    } catch (error) {
      const { code } = readFailure(error);
      if (code === "PERMISSION_DENIED") this.isReadable = false;
      else if (code !== "INVALID_ARGUMENT") throw error;
    }
  }

  /** `place` counts the rows of the input from 1. */
  isErased(place: number): boolean {
    return this.#erased.size > 0 && this.#erased.has(erasedId(this.#idAt(place), hasher));
  }

  #idAt(place: number): string {
    return idempotentId(this.contextId, placeKey(this.#sourceId, place), hasher);
  }
}

function columnsOf({ members }: Fields): string {
  return [...members.keys()].toSorted().join("\0");
}
