/**
 * Reads of the data directory of a stopped node, which write nothing there.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import type { ConsumerRow } from "../../core/consumer.ts";
import { accessContextId } from "../../core/own-contexts.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { SignedHead, Store, WholeStore } from "../ledger/store-port.ts";
import { OrderReader } from "./commit-order.ts";
import { consumerColumns, consumerOfValues } from "./consumer-columns.ts";
import { dataPaths } from "./data-directory.ts";
import { blockFaults } from "./entries/block-faults.ts";
import { FactsReader, toSigned } from "./facts.ts";
import { FileReaders } from "./file-readers.ts";
import { heapFaults } from "./heap/heap-faults.ts";
import { indexFaults } from "./indexes/index-damage.ts";
import { sharedValuesStep } from "./migrations.ts";
import { type Locking, openUnchanged, type UnchangedLedger } from "./open-unchanged.ts";
import { queryOnce, reasonOf, toStoreError, unlessDamaged } from "./sqlite-failure.ts";
import { valueFaults } from "./values/value-faults.ts";

/** Every method throws or rejects with StoreError if the file cannot be read or is damaged. */
export interface OfflineStore
  extends WholeStore, Pick<Store, "inheritedAccess" | "order" | "changes">, Disposable {
  /** False before step 8. */
  readonly hasOrder: boolean;
  /** Returns all rows; undefined if the table is damaged. Only a file that has any is sure to have a commit order. */
  consumers(): readonly ConsumerRow[] | undefined;
  /** Returns at most 100 things that are wrong with the file: pages, trees, indexes and frames. Reads all of it. */
  faults(): readonly string[];
  /** Tells whether it is one node of a cluster of several. */
  isOfCluster(): boolean;
  signedHeads(startAfter: string | undefined, limit: number): readonly SignedHead[];
}

/** Opens the ledger of a directory that no process has open, unless it is `unlocked`. Throws StoreOpenError. */
export function openOfflineStore(directory: string, locking?: Locking): OfflineStore {
  const ledger = openUnchanged(dataPaths(directory), locking);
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
const consumersSchema = 9;
const indexesSchema = 10;

function offlineStore({ db, schema, loss, [Symbol.dispose]: close }: UnchangedLedger): OfflineStore {
  const file = new FileReaders(db);
  const { heap, heads, entries: reader } = file;
  const integrity = schema < integritySchema ? undefined : integrityReads(db);
  let order: OrderReader | undefined;
  let hasTail = false;
  const withTail = <T>(action: string, work: () => T): T =>
    attempt(action, () => {
      if (!hasTail) heap?.catchUp();
      hasTail = true;
      return work();
    });
  const reading = async <T>(action: string, work: () => T): Promise<T> => attempt(action, work);
  return {
    head: async (contextId) => withTail("read a context's head", () => heads.head(contextId)),
    read: async (range) =>
      withTail(`read entries after ${range.after} of log ${range.log}`, () => reader.read(range)),
    list: async (range) => withTail("list contexts", () => heads.list(range)),
    totals: async () => withTail("read the totals", () => file.totals()),
    contentHashes: async (log, first, count) =>
      withTail(`read hashes of log ${log}`, () => reader.contentHashes(log, first, count)),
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
        return heads.head(accessContextId)?.latest ?? 0;
      }),
    order: () => reading("read the commit order", () => (order ??= new OrderReader(db, file)).order()),
    changes: async (range) =>
      withTail("read the commit order", () => (order ??= new OrderReader(db, file)).changes(range)),
    hasOrder: heap !== undefined,
    consumers: () =>
      schema < consumersSchema
        ? []
        : attempt("read consumers", () =>
            unlessDamaged(() => queryOnce(db, `SELECT ${consumerColumns} FROM consumer`))?.map(
              consumerOfValues,
            ),
          ),
    faults: () =>
      attempt("check the file", () =>
        (loss === undefined ? [] : [loss])
          .concat(pageFaults(db, schema))
          .concat(schema < blocksSchema ? [] : (unlessDamaged(() => blockFaults(db, faultsMax)) ?? []))
          .concat((heap && unlessDamaged(() => heapFaults(db, heap, faultsMax))) ?? [])
          .concat(schema < sharedValuesStep ? [] : (unlessDamaged(() => valueFaults(db)) ?? []))
          .slice(0, faultsMax),
      ),
    isOfCluster: () =>
      schema >= rosterSchema &&
      attempt("read the roster", () => Number(queryOnce(db, "SELECT count(*) FROM roster")[0]?.[0]) > 1),
    misplacedIds: (log) => withTail(`read ids of log ${log}`, () => reader.misplacedIds(log, faultsMax)),
    signedHeads: (startAfter, limit) =>
      attempt("read signed heads", () => integrity?.signedHeads(startAfter, limit) ?? []),
    [Symbol.dispose]: close,
  };
}

function pageFaults(db: Database, schema: number): string[] {
  const ofIndexes = (): string[] => (schema < indexesSchema ? [] : indexFaults(db));
  try {
    const faults = queryOnce(db, `PRAGMA integrity_check(${faultsMax})`)
      .map(([text]) => String(text))
      .filter((text) => text !== "ok");
    return faults.length === 0 ? [] : [...ofIndexes(), ...faults];
  } catch (error) {
    const faults = ofIndexes();
    if (faults.length === 0) throw error;
    return [...faults, `the check of pages has ended early: ${reasonOf(error)}`];
  }
}

/** What the integrity migration brought. */
function integrityReads(db: Database) {
  const reader = new FactsReader(db);
  const columns = "SELECT context, generation, size, root FROM signed";
  const first = db.prepare(`${columns} ORDER BY context LIMIT +?`);
  const next = db.prepare(`${columns} WHERE context > ? ORDER BY context LIMIT +?`);
  const signedHeads = (startAfter: string | undefined, limit: number): SignedHead[] => {
    const rows = startAfter === undefined ? first.values(limit) : next.values(encodeUtf8(startAfter), limit);
    return rows.map(([context, ...row]) => toSigned(decodeUtf8(context as Uint8Array), row));
  };
  return { reader, signedHeads };
}

function attempt<T>(action: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toStoreError(action, error);
  }
}
