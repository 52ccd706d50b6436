/**
 * The other halves of chats, for one call: from the catalog, or else from the entries that the caller may read.
 *
 * @module
 */

import { LedgerPort, type ReadingCall } from "../../readers/ledger-port.ts";
import { conversationIdOf } from "../../readers/members.ts";
import type { CallerCatalog } from "./catalog-port.ts";
import { NameIndex } from "./name-index.ts";
import { readRow } from "./read-row.ts";
import { chatNameOf, relativesAmong } from "./relatives.ts";
import {
  type ListedRow,
  noRelatives,
  relativeIdsOf,
  type Relatives,
  type Row,
} from "../../readers/rows/row.ts";

/** The relatives of a name with so many conversations are kept, or each of them would read all others. */
const commonNameRowsMin = 5;
const keptRelativesMax = 20_000;

export class RelatedRows {
  readonly #call: ReadingCall;
  readonly #catalog: CallerCatalog | undefined;
  readonly #kept = new Map<string, Relatives>();
  #names: Promise<NameIndex> | undefined;

  constructor(call: ReadingCall, catalog: CallerCatalog | undefined) {
    this.#call = call;
    this.#catalog = catalog;
  }

  /**
   * Returns by id the rows of those of the main contexts that have relatives, and the rows of these. It may read conversations, so
   * the call must not hold the turn of a large read. Rejects with LedgerError.
   */
  async of(ids: readonly string[]): Promise<Map<string, ListedRow>> {
    if (ids.length === 0) return new Map();
    const rows = (await this.#catalog?.relatives(this.#call, ids)) ?? (await this.#readLive(ids));
    return new Map(rows.map((row) => [row.id, row]));
  }

  /** Returns the conversations that have the name of `id`, which may be erased. Its own row may be lacking unless there are others. */
  async namesakesOf(id: string): Promise<Row[]> {
    const name = chatNameOf(id);
    const stored = await this.#catalog?.namesakes(this.#call, id);
    if (stored !== undefined) return stored.filter((row) => chatNameOf(row.id) === name);
    const rows = [...(await this.#rowsNamed(name, 1)).values()];
    const relatives = relativesAmong(rows);
    return rows.map((row) => ({ ...row, ...relatives.get(row.id) }));
  }

  /** Returns the halves of the chat that a context belongs to; none if there is no such chat. */
  async halvesOf(contextId: string): Promise<ListedRow[]> {
    return (await this.#storedHalves(contextId)) ?? (await this.#readHalves(contextId));
  }

  async #storedHalves(contextId: string): Promise<ListedRow[] | undefined> {
    const rows = (await this.#catalog?.rowsWith(this.#call, [contextId]))?.get(contextId);
    const [row, ...sharers] = rows ?? [];
    if (row === undefined) return rows && [];
    if (sharers.length > 0) return undefined;
    return (await this.#withTwins(row.id)) ?? [row];
  }

  async #readHalves(contextId: string): Promise<ListedRow[]> {
    const id = await this.#ownerOf(contextId);
    if (id === undefined) return [];
    const rows = (await this.#withTwins(id)) ?? [(await readRow(this.#call, id)).row];
    return rows.filter(({ kind }) => kind === "conversation");
  }

  /** A context that cannot be read stands for itself: its row then tells the gap. */
  async #ownerOf(contextId: string): Promise<string | undefined> {
    using port = new LedgerPort(this.#call);
    return await conversationIdOf(port.reads(contextId, { isOutline: true }), contextId).catch(
      () => contextId,
    );
  }

  /** Returns undefined for a conversation without relatives. */
  async #withTwins(id: string): Promise<ListedRow[] | undefined> {
    const rows = await this.of([id]);
    const row = rows.get(id);
    return row && [row, ...row.twins.flatMap((twin) => rows.get(twin) ?? [])];
  }

  async #readLive(ids: readonly string[]): Promise<ListedRow[]> {
    const rows: ListedRow[] = [];
    for (const [name, asked] of Map.groupBy(ids, chatNameOf)) {
      const isKept = asked.every((id) => this.#kept.has(id));
      const read = isKept ? new Map<string, ListedRow>() : await this.#rowsNamed(name);
      const relatives = isKept ? this.#kept : relativesAmong([...read.values()]);
      if (read.size >= commonNameRowsMin) this.#keep(relatives);
      for (const id of new Set(asked.flatMap((each) => withRelatives(each, relatives.get(each))))) {
        const row = read.get(id) ?? (await readRow(this.#call, id)).row;
        rows.push({ ...row, ...relatives.get(id) });
      }
    }
    return rows;
  }

  async #rowsNamed(name: string, countMin = 2): Promise<Map<string, ListedRow>> {
    const names = await (this.#names ??= NameIndex.of(this.#call));
    const rows = new Map<string, ListedRow>();
    for (const id of await names.sharing(name, countMin)) {
      const { row } = await readRow(this.#call, id);
      if (row.kind === "conversation") rows.set(id, row);
    }
    return rows;
  }

  #keep(relatives: ReadonlyMap<string, Relatives>): void {
    if (this.#kept.size + relatives.size > keptRelativesMax) this.#kept.clear();
    for (const [id, each] of relatives) this.#kept.set(id, each);
  }
}

/** Returns none for a conversation without relatives. */
function withRelatives(id: string, relatives: Relatives | undefined): string[] {
  const others = relativeIdsOf(relatives ?? noRelatives);
  return others.length === 0 ? [] : [id, ...others];
}
