/**
 * The rows of the chats that one search is limited to or grouped by: from the catalog, or else from the entries.
 *
 * @module
 */

import type { CallerCatalog, ViewQuery } from "../../../indexes/catalog/catalog-port.ts";
import { RelatedRows } from "../../../indexes/catalog/related-rows.ts";
import { openRows, type RowSource } from "../../../indexes/catalog/row-source.ts";
import type { ListedRow } from "../../../readers/rows/row.ts";
import type { ReadingCall } from "../../../readers/ledger-port.ts";
import { limits } from "../../../core/limits.ts";
import type { Clock } from "../../../core/ports.ts";

export interface ChatRowParts {
  readonly call: ReadingCall;
  readonly catalog: CallerCatalog | undefined;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Of the searched contexts. */
  readonly prefix: string;
}

const catalogWaitMs = 2000;

export const searchPaging = { order: "id", limit: 256 } as const satisfies ViewQuery;

/** Methods reject with LedgerError. */
export class ChatRows {
  readonly #parts: ChatRowParts;
  readonly #related: RelatedRows;
  #source: Promise<RowSource> | undefined;
  #spentMs = 0;

  constructor(parts: ChatRowParts) {
    this.#parts = parts;
    this.#related = new RelatedRows(parts.call, parts.catalog);
  }

  /** True if the search has read conversations for as long as it may. */
  get isSpent(): boolean {
    return this.#spentMs >= limits.searchConversationsMsMax;
  }

  /** Only its first call waits for the catalog. */
  source(): Promise<RowSource> {
    const { call, catalog, prefix } = this.#parts;
    const request = { prefix, by: "member", waitMs: catalogWaitMs, onBacklog: "read-entries" } as const;
    return (this.#source ??= openRows(call, catalog, request));
  }

  /** Returns the halves of the chat that a context belongs to; none if there is no such chat. */
  async halvesOf(contextId: string): Promise<readonly ListedRow[]> {
    const { clock } = this.#parts;
    const startMs = clock.monotonicMs();
    const halves = await this.#related.halvesOf(contextId);
    this.#spentMs += clock.monotonicMs() - startMs;
    return halves;
  }
}
