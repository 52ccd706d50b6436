/**
 * Reads of a ledger file: synchronous, on a connection of their own, never waiting for the writer.
 *
 * @module
 */

import { Database, type SQLQueryBindings, type Statement } from "bun:sqlite";
import { decodeUtf8 } from "../../core/utf8.ts";
import {
  type ChangePage,
  type ChangeRange,
  type CommitOrder,
  type Erased,
  type Head,
  type LastChangedRange,
  type ListRange,
  type PendingErasure,
  type ReadRange,
  type RepeatedId,
  type SignedHead,
  type StoredContext,
  type StoredEntry,
  StoreError,
  type Totals,
  type UnloggedContext,
} from "../ledger/store-port.ts";
import { OrderReader } from "./commit-order.ts";
import { FactsReader } from "./facts.ts";
import { FileReaders } from "./file-readers.ts";
import { LastChanged } from "./heads/last-changed.ts";
import { UnloggedHeads } from "./heads/unlogged-heads.ts";
import type { IdHashes } from "./heap/log-pointers.ts";
import { toStoreError, unlessDamaged } from "./sqlite-failure.ts";

/** Pages that the reader keeps in memory; any commit empties it, the system's page cache stays. */
const readerCacheKiB = 4 * 1024;

/** Every method throws StoreError: `io` if the file cannot be read or is damaged, `closed` after `close`. */
export class SqliteReader {
  readonly #db: Database;
  readonly #sql: Record<"begin" | "end", Statement>;
  readonly #file: FileReaders;
  readonly #facts: FactsReader;
  readonly #queries = new Map<string, Statement<unknown, SQLQueryBindings[]>>();
  #unlogged: UnloggedHeads | undefined;
  #lastChanged: LastChanged | undefined;
  #order: OrderReader | undefined;
  #closed = false;

  /**
   * Opens a ledger that a writer has open, or takes over a connection that reads integers as bigints. Throws what SQLite
   * throws.
   */
  constructor(ledger: string | Database) {
    this.#db =
      typeof ledger === "string"
        ? new Database(ledger, { readonly: true, safeIntegers: true, strict: true })
        : ledger;
    this.#db.run("PRAGMA busy_timeout = 1000");
    this.#db.run(`PRAGMA cache_size = -${readerCacheKiB}`);
    this.#db.run("PRAGMA cell_size_check = ON");
    // With mmap a damaged disk would end the process instead of failing one read.
    this.#db.run("PRAGMA mmap_size = 0");
    this.#sql = { begin: this.#db.prepare("BEGIN"), end: this.#db.prepare("ROLLBACK") };
    this.#file = new FileReaders(this.#db);
    this.#facts = new FactsReader(this.#db);
  }

  head(contextId: string): Head | undefined {
    return this.#inSnapshot("read a context's head", () => this.#file.heads.head(contextId));
  }

  read(range: ReadRange): StoredEntry[] {
    return this.#inSnapshot(`read entries after ${range.after} of log ${range.log}`, () =>
      this.#file.entries.read(range),
    );
  }

  readRanges(ranges: readonly ReadRange[], bytesMax: number): StoredEntry[][] {
    return this.#inSnapshot("read entries of many logs", () => {
      const pages: StoredEntry[][] = [];
      let bytes = 0;
      for (const range of ranges) {
        const page = this.#file.entries.read(range);
        pages.push(page);
        for (const { wire } of page) bytes += wire.length;
        if (bytes >= bytesMax) break;
      }
      return pages;
    });
  }

  /** The reads that `work` makes before it returns share one transaction, whose locks cost as much as a small read. */
  together<T>(work: () => T): T {
    return this.#reading("read", () => this.#inTransaction(work));
  }

  /** In one snapshot, so that an entry that is erased meanwhile is found in one form or the other. */
  findByIds(log: number, ids: readonly string[]): Map<string, StoredEntry> {
    return this.#inSnapshot(`find entries of log ${log} by id`, () =>
      this.#file.entries.findByIds(log, ids, () => this.#file.heads.ofLog(log)?.head.latest ?? 0),
    );
  }

  /** Undefined also after damage, which a search for one id may not meet. */
  idHashes(log: number, through: number): IdHashes | undefined {
    return this.#inSnapshot(`find entries of log ${log} by id`, () =>
      unlessDamaged(() => this.#file.heap?.pointers.idHashes(log, through)),
    );
  }

  contentHashes(log: number, first: number, count: number): Uint8Array {
    return this.#inSnapshot("read content hashes", () => this.#file.entries.contentHashes(log, first, count));
  }

  repeatedId(log: number, after: string): RepeatedId {
    return this.#inSnapshot("look for repeated ids", () => this.#file.entries.repeatedId(log, after));
  }

  pendingErasures(after: Pick<PendingErasure, "log" | "sequence">, limit: number): PendingErasure[] {
    return this.#inSnapshot("read which erasures are pending", () => {
      const pending: PendingErasure[] = [];
      for (const row of this.#prepared(ofErasure.pending).iterate(after.log, after.sequence)) {
        if (pending.length >= limit) break;
        const [log = 0, sequence = 0] = Object.values(row as object).map(Number);
        const context = this.#file.heads.ofLog(log);
        // Records of loads under way are passed over.
        if (context !== undefined && sequence <= context.head.latest)
          pending.push({ contextId: context.contextId, log, sequence });
      }
      return pending;
    });
  }

  erased(logs: readonly number[]): Map<number, Erased> {
    return this.#inSnapshot("read what is erased", () => {
      const rows: unknown[][] = [];
      let next: unknown[] | undefined = [-1];
      // One seek passes over all logs that have nothing erased.
      for (const log of logs.toSorted((a, b) => a - b)) {
        if (Number(next[0]) < log) [next] = this.#prepared(ofErasure.erasedFrom).values(log);
        if (next === undefined) break;
        if (Number(next[0]) === log) rows.push(next);
      }
      return toErased(rows);
    });
  }

  list(range: ListRange): StoredContext[] {
    return this.#inSnapshot("list contexts", () => this.#file.heads.list(range));
  }

  lastChanged(range: LastChangedRange): StoredContext[] {
    const { heap, heads } = this.#file;
    return this.#inSnapshot("list contexts", () =>
      (this.#lastChanged ??= new LastChanged(this.#db, heap?.tail, heads)).page(range),
    );
  }

  order(): CommitOrder {
    return this.#reading("read the commit order", () => this.#orderReader().order());
  }

  changes(range: ChangeRange): ChangePage {
    return this.#inSnapshot("read the commit order", () => this.#orderReader().changes(range));
  }

  totals(): Totals {
    return this.#inSnapshot("read the totals", () => {
      const { contexts, entries, bytes } = this.#file.totals();
      return { contexts, entries, bytes: Math.max(0, bytes - this.#erasedBytes()) };
    });
  }

  hasErased(): boolean {
    return this.#inSnapshot("read the totals", () => this.#erasedBytes() > 0);
  }

  #erasedBytes(): number {
    return Number(this.#prepared(ofErasure.erasedBytes).values()[0]?.[0]);
  }

  /** A file from before step 8 is only read where nothing can be written, so it has none. */
  unlogged(limit: number, after?: StoredContext): UnloggedContext[] {
    const { heap, heads } = this.#file;
    if (heap === undefined) return [];
    return this.#inSnapshot("read which contexts have grown", () =>
      (this.#unlogged ??= new UnloggedHeads(this.#db, heap.tail, heads)).page(limit, after?.head.log),
    );
  }

  subtreeRoots(log: number, level: number, first: number, count: number): Uint8Array {
    return this.#reading("read subtrees", () => this.#facts.subtreeRoots(log, level, first, count));
  }

  signedHead(contextId: string): SignedHead | undefined {
    return this.#reading("read a signed head", () => this.#facts.signedHead(contextId));
  }

  damaged(limit: number): ReturnType<FactsReader["damaged"]> {
    return this.#reading("read which entries are damaged", () => this.#facts.damaged(limit));
  }

  nodeId(): Uint8Array {
    return this.#reading("read the ledger's id", () => this.#facts.nodeId());
  }

  /** Reads tables of other parts of the server. Each text is prepared when it is needed first: there are few. */
  query(action: string, sql: string, ...parameters: readonly SQLQueryBindings[]): unknown[][] {
    return this.#reading(action, () => this.#prepared(sql).values(...parameters));
  }

  inheritedAccess(): number {
    const [row] = this.query("read the inherited access context", "SELECT latest FROM inherited_access");
    return Number(row?.[0] ?? 0);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#db.close(true);
  }

  #orderReader(): OrderReader {
    if (this.#file.heap !== undefined) return (this.#order ??= new OrderReader(this.#db, this.#file));
    throw new StoreError(
      "full",
      "Cannot read the commit order: the ledger file gets one as soon as it can be written; mount it writable, with free space",
    );
  }

  #prepared(sql: string): Statement<unknown, SQLQueryBindings[]> {
    return this.#queries.getOrInsertComputed(sql, () => this.#db.prepare(sql));
  }

  #inSnapshot<T>(action: string, work: () => T): T {
    return this.#reading(action, () =>
      this.#inTransaction(() => {
        this.#file.heap?.catchUp();
        return work();
      }),
    );
  }

  #inTransaction<T>(work: () => T): T {
    if (this.#db.inTransaction) return work();
    this.#sql.begin.run();
    try {
      return work();
    } finally {
      if (this.#db.inTransaction) this.#sql.end.run();
    }
  }

  #reading<T>(action: string, work: () => T): T {
    if (this.#closed) throw new StoreError("closed", `Cannot ${action}: the store is not open`);
    try {
      return work();
    } catch (error) {
      throw toStoreError(action, error);
    }
  }
}

export function toPending([id, log, sequence]: readonly unknown[]): PendingErasure {
  return { contextId: decodeUtf8(id as Uint8Array), log: Number(log), sequence: Number(sequence) };
}

export function toErased(rows: readonly (readonly unknown[])[]): Map<number, Erased> {
  return new Map(
    rows.map(([log, bytes, hiddenAt]) => [Number(log), { bytes: Number(bytes), hiddenAt: Number(hiddenAt) }]),
  );
}

/** Prepared when they are needed: the commands for keys read files that do not have these tables yet. */
const ofErasure = {
  pending: "SELECT log, sequence FROM pending_erasure WHERE (log, sequence) > (?, ?) ORDER BY log, sequence",
  erasedFrom: "SELECT log, bytes, hidden_at FROM erased WHERE rowid >= ? ORDER BY log LIMIT 1",
  erasedBytes: "SELECT erased_bytes FROM erasure_state",
};
