/**
 * Reads of the data directory of a stopped node, which write nothing there.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { accessContextId } from "../core/own-contexts.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import type { Head, SignedHead, Store, StoredContext, WholeStore } from "../ledger/store-port.ts";
import { dataPaths } from "./data-directory.ts";
import { EntryReader } from "./entries/entry-reader.ts";
import { blockFaults } from "./entries/block-faults.ts";
import { FactsReader } from "./facts.ts";
import { openUnchanged, type UnchangedLedger } from "./open-unchanged.ts";
import { queryOnce, toStoreError, unlessDamaged } from "./sqlite-failure.ts";
import { uncounted } from "./totals.ts";

/** Every method throws or rejects with StoreError if the file cannot be read or is damaged. */
export interface OfflineStore extends WholeStore, Pick<Store, "inheritedAccess">, Disposable {
  /** Returns at most 100 things that are wrong with the file: pages, trees, indexes and frames. Reads all of it. */
  faults(): readonly string[];
  /** Tells whether it is one node of a cluster of several. */
  isOfCluster(): boolean;
  contexts(startAfter: string, limit: number): readonly StoredContext[];
  signedHeads(startAfter: string | undefined, limit: number): readonly SignedHead[];
}

/** Opens the ledger of a directory that no process has open. Throws StoreOpenError. */
export function openOfflineStore(directory: string): OfflineStore {
  const ledger = openUnchanged(dataPaths(directory));
  try {
    return offlineStore(ledger);
  } catch (error) {
    ledger[Symbol.dispose]();
    throw error;
  }
}

const faultsMax = 100;
/** The migration that added subtrees, signed heads and the node's id. */
const integritySchema = 2;
const rosterSchema = 3;
const tokensSchema = 6;
const blocksSchema = 7;

function offlineStore({ db, schema, [Symbol.dispose]: close }: UnchangedLedger): OfflineStore {
  const reader = new EntryReader(db);
  const sql = prepareAll(db);
  const integrity = schema < integritySchema ? undefined : integrityReads(db);
  const reading = async <T>(action: string, work: () => T): Promise<T> => attempt(action, work);
  return {
    head: (contextId) =>
      reading("read a context's head", () => {
        const row = sql.head.values(encodeUtf8(contextId))[0];
        return row === undefined ? undefined : toHead(row, 0);
      }),
    read: (range) =>
      reading(`read entries after ${range.after} of log ${range.log}`, () => reader.read(range)),
    contexts: (startAfter, limit) =>
      attempt("list contexts", () =>
        sql.list
          .values(encodeUtf8(startAfter), limit)
          .map((row) => ({ contextId: decodeUtf8(row[0] as Uint8Array), head: toHead(row, 1) })),
      ),
    totals: () =>
      reading("read the totals", () => {
        const more = schema < blocksSchema ? { entries: 0, bytes: 0 } : uncounted;
        const [contexts, entries, bytes] =
          queryOnce(db, `SELECT contexts, entries + ${more.entries}, bytes + ${more.bytes} FROM totals`)[0] ??
          [];
        return { contexts: Number(contexts), entries: Number(entries), bytes: Number(bytes) };
      }),
    contentHashes: (log, first, count) =>
      reading(`read hashes of log ${log}`, () => reader.contentHashes(log, first, count)),
    subtreeRoots: (log, level, first, count) =>
      reading(
        `read subtrees of log ${log}`,
        () => integrity?.reader.subtreeRoots(log, level, first, count) ?? new Uint8Array(0),
      ),
    signedHead: (contextId) => reading("read a signed head", () => integrity?.reader.signedHead(contextId)),
    nodeId: () => reading("read the node's id", () => integrity?.reader.nodeId() ?? new Uint8Array(0)),
    inheritedAccess: () =>
      reading("read the inherited access context", () => {
        if (schema >= tokensSchema)
          return Number(queryOnce(db, "SELECT latest FROM inherited_access")[0]?.[0] ?? 0);
        const [row] = sql.head.values(encodeUtf8(accessContextId));
        return row === undefined ? 0 : toHead(row, 0).latest;
      }),
    faults: () =>
      attempt("check the file", () =>
        queryOnce(db, `PRAGMA integrity_check(${faultsMax})`)
          .map(([text]) => String(text))
          .filter((text) => text !== "ok")
          .concat(schema < blocksSchema ? [] : (unlessDamaged(() => blockFaults(db, faultsMax)) ?? []))
          .slice(0, faultsMax),
      ),
    isOfCluster: () =>
      schema >= rosterSchema &&
      attempt("read the roster", () => Number(queryOnce(db, "SELECT count(*) FROM roster")[0]?.[0]) > 1),
    misplacedIds: (log) => attempt(`read ids of log ${log}`, () => reader.misplacedIds(log, faultsMax)),
    signedHeads: (startAfter, limit) =>
      attempt("read signed heads", () => integrity?.signedHeads(startAfter, limit) ?? []),
    [Symbol.dispose]: () => {
      for (const statement of Object.values(sql)) statement.finalize();
      reader.finalize();
      integrity?.finalize();
      close();
    },
  };
}

/** What the integrity migration brought. */
function integrityReads(db: Database) {
  const reader = new FactsReader(db);
  const columns = "SELECT context, generation, size, root FROM signed";
  const first = db.prepare(`${columns} ORDER BY context LIMIT ?`);
  const next = db.prepare(`${columns} WHERE context > ? ORDER BY context LIMIT ?`);
  const signedHeads = (startAfter: string | undefined, limit: number): SignedHead[] => {
    const rows = startAfter === undefined ? first.values(limit) : next.values(encodeUtf8(startAfter), limit);
    return rows.map(([context, generation, size, root]) => ({
      contextId: decodeUtf8(context as Uint8Array),
      generation: Number(generation),
      size: Number(size),
      root: root as Uint8Array,
    }));
  };
  const finalize = (): void => {
    reader.finalize();
    first.finalize();
    next.finalize();
  };
  return { reader, signedHeads, finalize };
}

function attempt<T>(action: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toStoreError(action, error);
  }
}

function toHead(row: readonly unknown[], offset: number): Head {
  const [log, latest, bytes, lamport, appendedAtNs, createdAtNs] = row.slice(offset);
  return {
    log: Number(log),
    latest: Number(latest),
    bytes: Number(bytes),
    lamport: BigInt(String(lamport)),
    appendedAtNs: BigInt(String(appendedAtNs)),
    createdAtNs: BigInt(String(createdAtNs)),
  };
}

function prepareAll(db: Database) {
  // Opened by flags, this connection returns numbers, which are exact only below 2^53.
  const exact = (column: string) => `CAST(${column} AS TEXT)`;
  const headColumns = `log, latest, bytes, ${["lamport", "appended_at_ns", "created_at_ns"].map(exact).join(", ")}`;
  return {
    head: db.prepare(`SELECT ${headColumns} FROM context WHERE id = ?`),
    list: db.prepare(`SELECT id, ${headColumns} FROM context WHERE id > ? ORDER BY id LIMIT ?`),
  };
}
