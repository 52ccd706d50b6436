/**
 * A ledger file with a writer and a reader, beside a model of its contexts in arrays.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { expect } from "bun:test";
import { ClusterWriter } from "../../src/cluster/store/tables.ts";
import { packHashes } from "../../src/core/hasher.ts";
import type { Commit, CommitOutcome, Head, NewRow, StoredEntry } from "../../src/record/ledger/store-port.ts";
import { emptyFrontier } from "../../src/core/merkle/frontier.ts";
import { CommitWriter } from "../../src/record/store/commit-writer.ts";
import { dataPaths, prepareDirectory } from "../../src/record/store/data-directory.ts";
import { blockFaults } from "../../src/record/store/entries/block-faults.ts";
import { heapFaults } from "../../src/record/store/heap/heap-faults.ts";
import { openLedger } from "../../src/record/store/open-ledger.ts";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { hasher } from "../support/ledger-world.ts";
import { sampleHead, sampleTombstone, wholeLog } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/** `id` is the one that the entry had before any erasure. */
export type ModelRow = NewRow & { readonly id: string };

export interface ModelContext {
  readonly contextId: string;
  log: number;
  rows: ModelRow[];
  /** Undefined where either is right. */
  isLogged: boolean | undefined;
}

export class HeapModel implements Disposable {
  readonly contexts = new Map<string, ModelContext>();
  /** The sizes that the contexts had, as `ID SIZE`, for each position of the commit order. */
  readonly order: string[] = [];
  readonly path: string;
  readonly db: Database;
  writer: CommitWriter;
  reader: SqliteReader;
  readonly #directory = temporaryDirectory();
  readonly #tailEntries: number;
  #nextLog = 1;
  #made = 0;

  constructor(tailEntries: number) {
    const paths = dataPaths(this.#directory.path);
    prepareDirectory(paths);
    this.path = paths.ledger;
    this.#tailEntries = tailEntries;
    this.db = openLedger(paths, { expectExisting: false, synchronous: "OFF" });
    this.writer = new CommitWriter(this.db, (db) => new ClusterWriter(db), tailEntries);
    this.reader = new SqliteReader(this.path);
  }

  /** Forgets all that is in memory, as a crash between two transactions does. */
  restart(): void {
    this.reader.close();
    this.db.run("PRAGMA shrink_memory");
    this.writer = new CommitWriter(this.db, (db) => new ClusterWriter(db), this.#tailEntries);
    this.reader = new SqliteReader(this.path);
  }

  newLog(): number {
    return this.#nextLog++;
  }

  /** Returns a context, which has no rows if it does not exist. */
  context(contextId: string): ModelContext {
    return this.contexts.get(contextId) ?? { contextId, log: this.newLog(), rows: [], isLogged: false };
  }

  /** Returns the rows that would follow those of a context. Every third has no findable id. */
  nextRows({ log, rows }: ModelContext, count: number, keys = 3, bytes = 24): ModelRow[] {
    return Array.from({ length: count }, (_, index) => {
      const made = (this.#made += 1);
      const id = `e${made}`;
      const wire = new Uint8Array(bytes).fill(made);
      wire.set([0x0a, id.length, ...Buffer.from(id)]);
      const contentHash = new Uint8Array(Buffer.alloc(32, `${id}.`));
      const findableId = made % 3 === 0 ? undefined : id;
      return {
        log,
        sequence: rows.length + index + 1,
        key: `k${made % keys}`,
        id,
        findableId,
        contentHash,
        wire,
      };
    });
  }

  commit({ rows = [], heads = [], ...extras }: Partial<Commit>): CommitOutcome["kind"] {
    return this.writer.commit(unpackCommit(packCommit({ rows, heads })), extras, this.#nextLog).kind;
  }

  /** Appends to contexts in one commit. */
  append(contextIds: readonly string[], count: number, keys?: number, bytes?: number): void {
    const contexts = contextIds.map((contextId) => this.context(contextId));
    const added = contexts.map((context) => this.nextRows(context, count, keys, bytes));
    const heads = contexts.map((context) => ({
      contextId: context.contextId,
      from: headOf(context),
      to: sampleHead(context.log, context.rows.length + count),
    }));
    expect(this.commit({ rows: added.flat(), heads })).toBe("committed");
    for (const [index, context] of contexts.entries()) this.grown(context, added[index] ?? []);
  }

  /** Notes that the head of a context has moved over rows. */
  grown(context: ModelContext, added: readonly ModelRow[]): void {
    for (const row of added) this.order.push(`${context.contextId} ${context.rows.push(row)}`);
    context.isLogged = false;
    this.contexts.set(context.contextId, context);
  }

  erase(context: ModelContext, erased: readonly ModelRow[]): void {
    const tombstones = erased.map((row) => {
      const { log, sequence, findableId, contentHash } = row;
      const tombstone = { ...sampleTombstone(log, sequence, findableId), contentHash, freedBytes: 0 };
      return { row, tombstone };
    });
    this.writer.erase([{ log: context.log, tombstones: tombstones.map(({ tombstone }) => tombstone) }]);
    for (const { row, tombstone } of tombstones)
      if (row.key !== "") context.rows[row.sequence - 1] = { ...row, ...tombstone, key: "" };
  }

  mergeAll(): void {
    while (this.writer.heap.step());
  }

  number(sql: string): number {
    return Number(queryOnce(this.db, sql)[0]?.[0]);
  }

  /** Compares all that can be read of one context. Looks for every `stride`th id. */
  expectContext(context: ModelContext, stride = 1): void {
    const { reader } = this;
    const { contextId, log, rows } = context;
    expect(reader.head(contextId)).toEqual(headOf(context));
    const range = { ...wholeLog, log, through: rows.length, entriesMax: Infinity, bytesMax: Infinity };
    expect(summaryOf(reader.read(range))).toBe(summaryOf(rows));
    const key = rows.at(-1)?.key;
    expect(summaryOf(reader.read({ ...range, key, newestFirst: true }))).toBe(
      summaryOf(rows.filter((row) => row.key === key).reverse()),
    );
    expect(reader.contentHashes(log, 1, rows.length).toHex()).toBe(leavesOf(rows).toHex());
    const asked = rows.filter((_, index) => index % stride === 0);
    const found = reader.findByIds(log, [...asked.map(({ id }) => id), "none"]);
    expect(summaryOf([...found.values()])).toBe(
      summaryOf(asked.filter((row) => row.findableId !== undefined)),
    );
  }

  /** Compares the reads over all contexts. */
  expectLists(): void {
    const { reader } = this;
    const all = [...this.contexts.values()].sort((a, b) => (a.contextId < b.contextId ? -1 : 1));
    const listed = all.map((context) => ({ contextId: context.contextId, head: headOf(context) as Head }));
    expect(reader.list({ prefix: "", startAfter: "", limit: 10_000 })).toEqual(listed);
    const entries = all.reduce((sum, { rows }) => sum + rows.length, 0);
    expect(reader.totals()).toEqual({ contexts: all.length, entries, bytes: 16 * entries });
    const byTime = listed.toSorted((a, b) => a.head.latest - b.head.latest).reverse();
    const [first] = byTime;
    const before = first && { contextId: first.contextId, appendedAtNs: first.head.appendedAtNs };
    expect(reader.lastChanged({ prefix: "", before, limit: 300 })).toEqual(byTime.slice(1, 301));
    this.#expectUnlogged();
  }

  expectOrder(): void {
    const order: string[] = [];
    for (let after = 0; after < this.reader.order().end;) {
      const page = this.reader.changes({ after, prefix: "", limit: 50 });
      for (const { contextId, after: from, through } of page.changes)
        for (let size = Math.min(from + 1, through); size <= through; size += 1)
          order.push(`${contextId} ${size}`);
      after = page.searched;
    }
    expect(order.join()).toBe(this.order.join());
  }

  /** Stored roots are right, and verification finds nothing. */
  expectSound(): void {
    for (const { log, rows } of this.contexts.values()) {
      const roots = this.reader.subtreeRoots(log, 1, 0, 1000);
      const tiles = Array.from({ length: roots.length / 32 }, (_, tile) =>
        rows.slice(256 * tile, 256 * (tile + 1)),
      );
      expect(roots.toHex()).toBe(packHashes(tiles.map((tile) => treeOf(tile).subtrees)).toHex());
    }
    expect([...blockFaults(this.db, 3), ...this.faults()]).toEqual([]);
  }

  faults(): string[] {
    return heapFaults(this.db, this.writer.heap.view, 3);
  }

  [Symbol.dispose](): void {
    this.reader.close();
    this.db.close(true);
    this.#directory[Symbol.dispose]();
  }

  #expectUnlogged(): void {
    const unlogged = this.reader.unlogged(3);
    for (let page = unlogged; page.length > 0; unlogged.push(...page))
      page = this.reader.unlogged(3, page.at(-1));
    const certain = [...this.contexts.values()].filter(({ isLogged }) => isLogged !== undefined);
    const ids = unlogged.map(({ contextId }) => contextId);
    expect(ids.filter((id) => this.contexts.get(id)?.isLogged !== undefined).sort()).toEqual(
      certain.flatMap(({ contextId, isLogged }) => (isLogged === true ? [] : contextId)).sort(),
    );
    for (const { contextId, tree } of unlogged) {
      if (tree === undefined) continue;
      const { subtrees } = hasher.extend(tree.frontier, tree.leaves, "rfc6962");
      expect(subtrees.toHex()).toBe(treeOf(this.context(contextId).rows).subtrees.toHex());
    }
  }
}

export function headOf({ log, rows }: ModelContext): Head | undefined {
  return rows.length === 0 ? undefined : sampleHead(log, rows.length);
}

/** Comparing text is many times faster than comparing arrays of bytes. */
export function summaryOf(entries: readonly StoredEntry[]): string {
  return entries
    .map(({ sequence, contentHash, wire }) => `${sequence} ${Bun.hash.crc32(wire, contentHash[3])}`)
    .join();
}

function leavesOf(rows: readonly ModelRow[]): Uint8Array {
  return packHashes(rows.map(({ contentHash }) => contentHash));
}

function treeOf(rows: readonly ModelRow[]): ReturnType<typeof hasher.extend> {
  return hasher.extend(emptyFrontier, leavesOf(rows), "rfc6962");
}
