/**
 * Reads of a ledger file: synchronous, on a connection of their own, never waiting for the writer.
 *
 * @module
 */

import { Database, type SQLQueryBindings, type Statement } from "bun:sqlite";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import {
  type ChangePage,
  type ChangeRange,
  type CommitOrder,
  type Erased,
  type LastChangedRange,
  type StoredContext,
  type Head,
  type ListRange,
  type PendingErasure,
  type ReadRange,
  type RepeatedId,
  type StoredEntry,
  StoreError,
  type Totals,
} from "../ledger/store-port.ts";
import { OrderReader } from "./commit-order.ts";
import { endOfPrefix } from "./end-of-prefix.ts";
import { EntryReader } from "./entries/entry-reader.ts";
import { hasBlocks } from "./entries/stored-block.ts";
import { type FactRead, factReads, FactsReader } from "./facts.ts";
import { toStoreError, unlessDamaged } from "./sqlite-failure.ts";
import { uncounted } from "./totals.ts";

/** Pages that the reader keeps in memory; any commit empties it, the system's page cache stays. */
const readerCacheKiB = 4 * 1024;

/** Every method throws StoreError: `io` if the file cannot be read or is damaged, `closed` after `close`. */
export class SqliteReader {
  readonly #db: Database;
  readonly #sql: Statements;
  readonly #entries: EntryReader;
  readonly #facts: FactsReader;
  readonly #queries = new Map<string, Statement<unknown, SQLQueryBindings[]>>();
  readonly #hasBusyLog: boolean;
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
    this.#hasBusyLog = hasBlocks(this.#db);
    this.#sql = prepareAll(this.#db);
    this.#entries = new EntryReader(this.#db);
    this.#facts = new FactsReader(this.#db);
  }

  head(contextId: string): Head | undefined {
    return this.#reading("read a context's head", () => {
      const row = this.#sql.head.values(encodeUtf8(contextId))[0];
      return row === undefined ? undefined : toHead(row, 0);
    });
  }

  read(range: ReadRange): StoredEntry[] {
    return this.#reading(`read entries after ${range.after} of log ${range.log}`, () =>
      this.#entries.read(range),
    );
  }

  /** In one snapshot, so that an entry that is erased meanwhile is found in one form or the other. */
  findByIds(log: number, ids: readonly string[]): Map<string, StoredEntry> {
    return this.#inSnapshot(`find entries of log ${log} by id`, () => {
      const latest = Number(this.#sql.latestOf.values(log)[0]?.[0] ?? 0);
      return this.#entries.findByIds(log, latest, ids);
    });
  }

  contentHashes(log: number, first: number, count: number): Uint8Array {
    return this.#reading("read content hashes", () => this.#entries.contentHashes(log, first, count));
  }

  repeatedId(log: number, after: string): RepeatedId {
    return this.#inSnapshot("look for repeated ids", () => this.#entries.repeatedId(log, after));
  }

  pendingErasures(after: Pick<PendingErasure, "log" | "sequence">, limit: number): PendingErasure[] {
    return this.#reading("read which erasures are pending", () =>
      this.#prepared(ofErasure.pending).values(after.log, after.sequence, limit).map(toPending),
    );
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

  list({ prefix, startAfter, limit }: ListRange): { readonly contextId: string; readonly head: Head }[] {
    return this.#reading("list contexts", () => {
      const low = encodeUtf8(prefix);
      const after = encodeUtf8(startAfter);
      // One lower bound, the tighter one, so that SQLite seeks to it.
      // Without a prefix it is exclusive: the empty id is that of the log of logs.
      const rows =
        Buffer.compare(after, low) >= 0
          ? this.#sql.listAfter.values(after, endOfPrefix(low), limit)
          : this.#sql.listFrom.values(low, endOfPrefix(low), limit);
      return rows.map(toContext);
    });
  }

  lastChanged({ prefix, before, limit }: LastChangedRange): StoredContext[] {
    const sql = `SELECT id, ${headColumns} FROM context WHERE id <> x'' AND id >= ? AND id < ? AND (appended_at_ns, id) < (?, ?)
      ORDER BY appended_at_ns DESC, id DESC LIMIT ?`;
    const low = encodeUtf8(prefix);
    const bound =
      before === undefined
        ? [2n ** 63n - 1n, Uint8Array.of(255)]
        : [before.appendedAtNs, encodeUtf8(before.contextId)];
    return this.query("list contexts", sql, low, endOfPrefix(low), ...bound, limit).map(toContext);
  }

  order(): CommitOrder {
    return this.#reading("read the commit order", () => (this.#order ??= new OrderReader(this.#db)).order());
  }

  changes(range: ChangeRange): ChangePage {
    return this.#inSnapshot("read the commit order", () =>
      (this.#order ??= new OrderReader(this.#db)).changes(range),
    );
  }

  totals(): Totals {
    return this.#reading("read the totals", () => {
      const read = (sql: string): unknown[] | undefined => this.#prepared(sql).values()[0];
      const exact = this.#hasBusyLog ? unlessDamaged(() => read(ofErasure.totalsWithBusy)) : undefined;
      const [contexts, entries, bytes] = exact ?? read(ofErasure.totals) ?? [];
      return { contexts: Number(contexts), entries: Number(entries), bytes: Number(bytes) };
    });
  }

  unlogged(limit: number, startAfter: string): { readonly contextId: string; readonly head: Head }[] {
    return this.#reading("read which contexts have grown", () =>
      this.#sql.unlogged.values(encodeUtf8(startAfter), limit).map(toContext),
    );
  }

  /** Reads what is kept beside the entries. */
  fact<Name extends FactRead>(
    name: Name,
    ...args: Parameters<FactsReader[Name]>
  ): ReturnType<FactsReader[Name]> {
    return this.#reading(
      factReads[name],
      () => Reflect.apply(this.#facts[name], this.#facts, args) as ReturnType<FactsReader[Name]>,
    );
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
    this.#facts.finalize();
    this.#order?.finalize();
    this.#entries.finalize();
    for (const statement of [...Object.values(this.#sql), ...this.#queries.values()]) statement.finalize();
    this.#db.close();
  }

  #prepared(sql: string): Statement<unknown, SQLQueryBindings[]> {
    let statement = this.#queries.get(sql);
    if (statement === undefined) this.#queries.set(sql, (statement = this.#db.prepare(sql)));
    return statement;
  }

  #inSnapshot<T>(action: string, work: () => T): T {
    return this.#reading(action, () => {
      this.#sql.begin.run();
      try {
        return work();
      } finally {
        if (this.#db.inTransaction) this.#sql.end.run();
      }
    });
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

export const headColumns = "log, latest, lamport, appended_at_ns, bytes, created_at_ns";

/** Reads a row of the id and `headColumns`. */
export function toContext(row: readonly unknown[]): { readonly contextId: string; readonly head: Head } {
  return { contextId: decodeUtf8(row[0] as Uint8Array), head: toHead(row, 1) };
}

/** Reads the columns of `headColumns` from `offset` on. */
export function toHead(row: readonly unknown[], offset: number): Head {
  const [log, latest, lamport, appendedAtNs, bytes, createdAtNs] = row.slice(offset) as bigint[];
  return {
    log: Number(log),
    latest: Number(latest),
    lamport: BigInt(lamport ?? 0n),
    appendedAtNs: BigInt(appendedAtNs ?? 0n),
    bytes: Number(bytes),
    createdAtNs: BigInt(createdAtNs ?? 0n),
  };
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
  pending: `SELECT id, p.log, sequence FROM pending_erasure p CROSS JOIN context USING (log)
       WHERE (p.log, sequence) > (?, ?) AND sequence <= latest ORDER BY p.log, sequence LIMIT ?`,
  erasedFrom: "SELECT log, bytes, hidden_at FROM erased WHERE rowid >= ? ORDER BY log LIMIT 1",
  totalsWithBusy: `SELECT contexts, entries + ${uncounted.entries}, max(0, bytes + ${uncounted.bytes} - erased_bytes)
       FROM totals CROSS JOIN erasure_state USING (one)`,
  totals:
    "SELECT contexts, entries, max(0, bytes - erased_bytes) FROM totals CROSS JOIN erasure_state USING (one)",
};

type Statements = ReturnType<typeof prepareAll>;

function prepareAll(db: Database) {
  const prepare = (sql: string): Statement => db.prepare(sql);
  return {
    head: prepare(`SELECT ${headColumns} FROM context WHERE id = ?`),
    begin: prepare("BEGIN"),
    end: prepare("ROLLBACK"),
    latestOf: prepare("SELECT latest FROM context WHERE log = ?"),
    listFrom: prepare(`SELECT id, ${headColumns} FROM context WHERE id >= ? AND id < ? ORDER BY id LIMIT ?`),
    listAfter: prepare(`SELECT id, ${headColumns} FROM context WHERE id > ? AND id < ? ORDER BY id LIMIT ?`),
    unlogged: prepare(
      `SELECT id, ${headColumns} FROM context WHERE logged = 0 AND id > ? ORDER BY id LIMIT ?`,
    ),
  };
}
