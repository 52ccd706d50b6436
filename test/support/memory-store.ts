import { Database } from "bun:sqlite";
import type { LastingStore } from "../../src/record/store/replaceable-store.ts";
import { CommitWriter, type TablesWriter } from "../../src/record/store/commit-writer.ts";
import { migrate } from "../../src/record/store/migrations.ts";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { readsOf } from "../../src/record/store/sqlite-store.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { prepareLazily } from "./lazy-statements.ts";

/** Short, so that every test meets merges. */
const tailEntries = 48;

let empty: Uint8Array | undefined;

/** Returns what an empty ledger file has: making it takes several milliseconds. */
export function emptyLedger(): Uint8Array {
  if (empty !== undefined) return empty;
  using db = new Database(":memory:");
  migrate(db, ":memory:");
  empty = db.serialize();
  return empty;
}

/** Returns an empty store: the real one, on a database in memory and the thread of the test. Stores that meet need an id each. */
export function createMemoryStore(
  nodeId?: Uint8Array,
  createTables?: (db: Database) => TablesWriter,
): LastingStore {
  return storeOn(createMemoryDatabase(nodeId), createTables);
}

/** Returns the database of an empty ledger, for {@link storeOn}. */
export function createMemoryDatabase(nodeId: Uint8Array = new Uint8Array(16)): Database {
  const db = Database.deserialize(emptyLedger(), { safeIntegers: true, strict: true });
  prepareLazily(db);
  db.run("PRAGMA synchronous = OFF");
  db.run("UPDATE node SET id = ?, order_id = randomblob(8)", [nodeId]);
  return db;
}

/** Returns the store of a database in memory that reads integers as bigints. */
export function storeOn(db: Database, createTables?: (db: Database) => TablesWriter): LastingStore {
  const writer = new CommitWriter(db, createTables, tailEntries);
  const reader = new SqliteReader(db);
  let next = writer.nextLog;
  return {
    ...readsOf(async (work) => work(reader)),
    head: async (contextId) => reader.head(contextId),
    newLog: () => next++,
    async commit({ rows, heads, ...extras }) {
      const outcome = writer.commit(unpackCommit(packCommit({ rows, heads })), extras, next);
      writer.heap.passes.runDue();
      return outcome;
    },
    discard: async (log, after) => writer.discard(log, after),
    erase: async (steps) => writer.erase(steps),
    // It has no files.
    wipe: async () => {},
    compact: async () => ({ bytesBefore: 0, bytesAfter: 0 }),
  };
}
