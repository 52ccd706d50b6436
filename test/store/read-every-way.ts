import type { Database } from "bun:sqlite";
import { BlockReader } from "../../src/record/store/entries/block-reader.ts";
import { RowReader } from "../../src/record/store/entries/row-reader.ts";
import { IndexWriter } from "../../src/record/store/indexes/index-writer.ts";
import { SqliteIndexes } from "../../src/record/store/indexes/sqlite-indexes.ts";
import { sqliteConsumers } from "../../src/record/store/sqlite-consumers.ts";
import type { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import type { WriteAheadLog } from "../../src/record/store/write-ahead-log.ts";
import { wholeLog } from "./sample-rows.ts";

/** Prepares the statements that only some reads, or only older files, need. */
export function readEveryWay(db: Database): void {
  void new RowReader(db);
  const reader = new BlockReader(db);
  for (const key of [undefined, "k"]) {
    for (const newestFirst of [false, true])
      for (const lengthsOnly of [false, true])
        reader.read({ ...wholeLog, log: 1, key, newestFirst, lengthsOnly });
  }
}

/** Prepares the statements of the commit order, of the other lists of contexts, and of consumers. */
export async function readOrderAndConsumers(reader: SqliteReader): Promise<void> {
  reader.order();
  reader.lastChanged({ prefix: "", before: undefined, limit: 1 });
  reader.unlogged(1);
  const consumers = sqliteConsumers({ query: async (...query) => reader.query(...query) }, () =>
    Promise.resolve(),
  );
  await consumers.find("a");
  await consumers.list({ startAfter: "", limit: 1 });
  await consumers.count("a");
}

export async function useIndexes(db: Database, wal: WriteAheadLog, reader: SqliteReader): Promise<void> {
  const writer = new IndexWriter(db, wal);
  const indexes = new SqliteIndexes({
    query: async (...query) => reader.query(...query),
    writeIndex: async (write) => writer.write(write),
  });
  await indexes.state("a");
  await indexes.segments("a");
  await indexes.read("a", [{ segment: 1, number: 0 }]);
}
