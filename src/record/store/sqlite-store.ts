/**
 * The Store in a SQLite file: a Worker writes, this thread reads.
 *
 * @module
 */

import type { SQLQueryBindings } from "bun:sqlite";
import type { Notices } from "../../core/log.ts";
import type { OpenStore, Store, Totals } from "../ledger/store-port.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import type { CatalogChange, CatalogOutcome } from "./catalog/catalog-writer.ts";
import { requireServable } from "./copy-marks.ts";
import { dataPaths, fileBytes } from "./data-directory.ts";
import { unpacking } from "./heap/packed-entries.ts";
import { IdFilters } from "./id-filters.ts";
import type { IndexWrite } from "./indexes/index-writer.ts";
import type { SqliteReader } from "./sqlite-reader.ts";
import { StoreAccess } from "./store-access.ts";

export interface SqliteStoreOptions {
  /** Holds the ledger; made if it is missing. */
  readonly directory: string;
  /**
   * Where the file is that calls `serveWriter`. Given by the entry file of the program, because after bundling
   * only that knows the way: `new URL("./server/store-writer.ts", import.meta.url)`.
   */
  readonly workerUrl: URL | string;
  /** True if the directory had a ledger when this process opened it before: then a missing file is not a fresh start. */
  readonly expectExisting?: boolean;
  /** True for the one who copies a ledger into it. */
  readonly isCopy?: boolean;
  /** True for a server: a ledger that has erased before is then wiped in the background, so that its next erasure is short. */
  readonly wipesAhead?: boolean;
  /** Learns once of a risk; and of failures in the background that are tried again, if there are no `notices`. */
  readonly onProblem?: (problem: string) => void;
  /** Where it says what somebody should look after, such as a full disk. */
  readonly notices?: Notices;
  /** FULL is the only safe choice, and the default; tests prove that OFF loses data. */
  readonly synchronous?: "FULL" | "OFF";
}

/** Lets other parts of the server read tables of their own, which they write by `Commit.also`. */
export interface TablesReader {
  /** Returns the rows of a statement, one of a few texts. Rejects with StoreError, which names the `action`. */
  query(action: string, sql: string, ...parameters: readonly SQLQueryBindings[]): Promise<unknown[][]>;
}

export interface IndexFile extends TablesReader {
  /** Runs one unsynced transaction on the tables of indexes. May be called while commits are under way. */
  writeIndex(write: IndexWrite): Promise<boolean>;
}

export interface CatalogFile extends TablesReader {
  /** Runs one unsynced transaction on the tables of the catalog. May be called while commits are under way. */
  changeCatalog(change: CatalogChange): Promise<CatalogOutcome>;
}

/** It has crashed if its writer dies: commits and `head` then fail, other reads go on. Closing empties the write-ahead log. */
export type SqliteStore = OpenStore & IndexFile & CatalogFile;

/**
 * Opens the ledger of a directory, or creates it. One that exists and cannot be written for want of space, or because its
 * file system is read-only, is opened to be read; commits then fail until it can be written. Throws StoreOpenError.
 */
export async function openSqliteStore(options: SqliteStoreOptions): Promise<SqliteStore> {
  if (options.isCopy !== true) requireServable(options.directory);
  return sqliteStore(await StoreAccess.open(options), dataPaths(options.directory).wal);
}

function sqliteStore(access: StoreAccess, wal: string): SqliteStore {
  const filters = new IdFilters();
  let ended: Promise<void> | undefined;
  return {
    crashed: access.crashed,
    sharedFile: () => access.sharedFile,
    head: (contextId) =>
      access.read((reader) => {
        // After a crash the heads are certain only once the file has been opened again.
        access.requireCertain();
        return reader.head(contextId);
      }),
    ...readsOf((work) => access.read(work)),
    read: unpacking((range) => access.read((reader) => reader.read(range))),
    totals: () => access.read((reader) => new FileTotals(reader.totals(), wal, access)),
    findByIds(log, ids) {
      const mayHave = (): boolean => ids.some((id) => filters.mayHave(log, id));
      if (!mayHave()) return Promise.resolve(new Map());
      return access.read((reader) =>
        reader.together(() => {
          if (!filters.isComplete(log)) filters.fill(log, (through) => reader.idHashes(log, through));
          return mayHave() ? reader.findByIds(log, ids) : new Map();
        }),
      );
    },
    newLog() {
      const log = access.newLog();
      filters.begin(log);
      return log;
    },
    commit(commit) {
      const written = access.write((writer, nextLog) => writer.commit(commit, nextLog));
      return written.finally(() => filters.note(commit));
    },
    discard: (log, after) => access.write((writer) => writer.discard(log, after)),
    erase(steps) {
      const erased = access.write((writer) => writer.erase(steps));
      return erased.finally(() => steps.forEach(({ log }) => filters.forget(log)));
    },
    writeIndex: (write) => access.write((writer) => writer.writeIndex(write)),
    changeCatalog: (change) => access.write((writer) => writer.changeCatalog(change)),
    wipe: singleFlight(() => access.wipe()),
    compact: singleFlight(() => access.write((writer) => writer.compact())),
    close: () => (ended ??= access.end("close")),
    abort: () => (ended = access.end("abort")),
  };
}

type Reads = Omit<Store, "head" | "newLog" | "commit" | "discard" | "erase" | "wipe" | "compact"> &
  TablesReader;

/** Returns the reads of a store; `read` does each with the reader of its file. */
export function readsOf(read: <T>(work: (reader: SqliteReader) => T) => Promise<T>): Reads {
  return {
    read: (range) => read((reader) => reader.read(range)),
    readRanges: (ranges, bytesMax) => read((reader) => reader.readRanges(ranges, bytesMax)),
    readTogether: async (reads) =>
      await read((reader) => reader.together(() => Promise.all(reads.map((start) => start())))),
    findByIds: (log, ids) => read((reader) => reader.findByIds(log, ids)),
    contentHashes: (log, first, count) => read((reader) => reader.contentHashes(log, first, count)),
    repeatedId: (log, after) => read((reader) => reader.repeatedId(log, after)),
    list: (range) => read((reader) => reader.list(range)),
    totals: () => read((reader) => reader.totals()),
    unlogged: (limit, after) => read((reader) => reader.unlogged(limit, after)),
    lastChanged: (range) => read((reader) => reader.lastChanged(range)),
    order: () => read((reader) => reader.order()),
    changes: (range) => read((reader) => reader.changes(range)),
    pendingErasures: (after, limit) => read((reader) => reader.pendingErasures(after, limit)),
    erased: (logs) => read((reader) => reader.erased(logs)),
    inheritedAccess: () => read((reader) => reader.inheritedAccess()),
    query: (...query) => read((reader) => reader.query(...query)),
    subtreeRoots: (...span) => read((reader) => reader.subtreeRoots(...span)),
    signedHead: (contextId) => read((reader) => reader.signedHead(contextId)),
    damaged: (limit) => read((reader) => reader.damaged(limit)),
    nodeId: () => read((reader) => reader.nodeId()),
  };
}

/** The write-ahead log is looked at only for those who ask for its size. */
class FileTotals implements Totals {
  readonly contexts: number;
  readonly entries: number;
  readonly bytes: number;
  readonly #wal: string;
  readonly #access: StoreAccess;

  constructor({ contexts, entries, bytes }: Totals, wal: string, access: StoreAccess) {
    this.contexts = contexts;
    this.entries = entries;
    this.bytes = bytes;
    this.#wal = wal;
    this.#access = access;
  }

  get nodesMerged(): number {
    return this.#access.nodesMerged;
  }

  get walBytes(): number {
    return fileBytes(this.#wal) ?? 0;
  }
}
