/**
 * What can still be read of the conversations whose usual reading has failed. They are the rows that the catalog would have.
 *
 * @module
 */

import { readRow } from "../../indexes/catalog/read-row.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { unlessDenied } from "../../readers/members.ts";
import { shares } from "../../core/memory-shares.ts";

const stepBytes = 400;

export class PartialRows {
  readonly #call: ReadingCall;
  readonly #failed = new Set<string>();
  readonly #unread = new Set<string>();
  readonly #kept = new Map<string, Row | undefined>();
  #bytes = 0;

  constructor(call: ReadingCall) {
    this.#call = call;
  }

  noteFailure(contextId: string): void {
    this.#failed.add(contextId);
    this.#unread.add(contextId);
  }

  /** Returns the contexts that have failed, and were not asked for since. */
  unread(): string[] {
    return [...this.#unread];
  }

  /** Returns the conversation that a context belongs to, if its reading has failed. */
  async of(contextId: string): Promise<Row | undefined> {
    this.#unread.delete(contextId);
    if (!this.#failed.has(contextId) || this.#kept.has(contextId)) return this.#kept.get(contextId);
    if (this.#bytes > shares.scansBytes / 8) {
      this.#kept.clear();
      this.#hold(-this.#bytes);
    }
    const row = await this.#read(contextId);
    this.#hold((row?.steps.length ?? 0) * stepBytes);
    this.#kept.set(contextId, row);
    return row;
  }

  async #read(contextId: string): Promise<Row | undefined> {
    const { row } = await readRow(this.#call, contextId);
    if (row.kind === "conversation") return row;
    // The reading of a member looks at its main context.
    for (const id of row.probed) {
      const owner = this.#kept.get(id) ?? (await unlessDenied(readRow(this.#call, id)))?.row;
      if (owner?.members.includes(contextId) === true) return owner;
    }
    return undefined;
  }

  #hold(bytes: number): void {
    this.#bytes += bytes;
    this.#call.hold(bytes);
  }
}
