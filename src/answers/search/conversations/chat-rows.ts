/**
 * The rows of the chats that one search is limited to or grouped by: from the catalog, or else from the entries.
 *
 * @module
 */

import type { CallerCatalog, CatalogView, ViewQuery } from "../../../indexes/catalog/catalog-port.ts";
import { readRow } from "../../../indexes/catalog/read-row.ts";
import { RelatedRows } from "../../../indexes/catalog/related-rows.ts";
import type { ListedRow, Row } from "../../../readers/rows/row.ts";
import { LedgerPort, type ReadingCall } from "../../../readers/ledger-port.ts";
import { conversationIdOf } from "../../../readers/members.ts";
import { limits } from "../../../core/limits.ts";
import type { Clock } from "../../../core/ports.ts";

export interface ChatRowParts {
  readonly call: ReadingCall;
  readonly catalog: CallerCatalog | undefined;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Of the searched contexts. */
  readonly prefix: string;
}

const viewWaitMs = 2000;
const rowsPerPage = 256;

/** Methods reject with LedgerError. */
export class ChatRows {
  readonly #parts: ChatRowParts;
  readonly #related: RelatedRows;
  #view: ReturnType<CallerCatalog["view"]> | undefined;
  #spentMs = 0;

  constructor(parts: ChatRowParts) {
    this.#parts = parts;
    this.#related = new RelatedRows(parts.call, parts.catalog);
  }

  /** True if the search has read conversations for as long as it may. */
  get isSpent(): boolean {
    return this.#spentMs >= limits.searchConversationsMsMax;
  }

  /** Returns undefined if the catalog is not usable, or far behind. */
  async view(): Promise<CatalogView | undefined> {
    const { call, catalog, prefix } = this.#parts;
    const view = await (this.#view ??= catalog?.view(call, { prefix, by: "member", waitMs: viewWaitMs }));
    return view?.kind === "view" ? view : undefined;
  }

  async *pages(view: CatalogView, query: Omit<ViewQuery, "order" | "limit">): AsyncGenerator<Row[], void> {
    let after: ViewQuery["after"];
    do {
      const page = await view.rows({ ...query, order: "id", after, limit: rowsPerPage });
      yield page.rows.map(({ row }) => row);
      await this.#parts.call.pause();
      after = page.next;
    } while (after !== undefined);
  }

  /** Yields the ids of all contexts that the caller may read. */
  async *contextIds(): AsyncGenerator<string, void> {
    using port = new LedgerPort(this.#parts.call);
    yield* port.contexts("");
  }

  /** Returns the halves of the chat that a context belongs to; none if there is no such chat. */
  async halvesOf(contextId: string): Promise<readonly ListedRow[]> {
    const { clock } = this.#parts;
    const startMs = clock.monotonicMs();
    const halves = (await this.#storedHalves(contextId)) ?? (await this.#readHalves(contextId));
    this.#spentMs += clock.monotonicMs() - startMs;
    return halves;
  }

  async #storedHalves(contextId: string): Promise<ListedRow[] | undefined> {
    const { call, catalog } = this.#parts;
    const rows = (await catalog?.rowsWith(call, [contextId]))?.get(contextId);
    const [row, ...sharers] = rows ?? [];
    if (row === undefined) return rows && [];
    if (sharers.length > 0) return undefined;
    return (await this.#withTwins(row.id)) ?? [row];
  }

  async #readHalves(contextId: string): Promise<ListedRow[]> {
    const id = await this.#ownerOf(contextId);
    if (id === undefined) return [];
    const rows = (await this.#withTwins(id)) ?? [(await readRow(this.#parts.call, id)).row];
    return rows.filter(({ kind }) => kind === "conversation");
  }

  /** A context that cannot be read stands for itself: its row then tells the gap. */
  async #ownerOf(contextId: string): Promise<string | undefined> {
    using port = new LedgerPort(this.#parts.call);
    return await conversationIdOf(port.reads(contextId, { isOutline: true }), contextId).catch(
      () => contextId,
    );
  }

  /** Returns undefined for a conversation without relatives. */
  async #withTwins(id: string): Promise<ListedRow[] | undefined> {
    const rows = await this.#related.of([id]);
    const row = rows.get(id);
    return row && [row, ...row.twins.flatMap((twin) => rows.get(twin) ?? [])];
  }
}
