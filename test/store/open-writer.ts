import type { Database } from "bun:sqlite";
import { ClusterWriter } from "../../src/cluster/store/tables.ts";
import type { Commit, CommitOutcome } from "../../src/record/ledger/store-port.ts";
import { CommitWriter } from "../../src/record/store/commit-writer.ts";
import { type DataPaths, dataPaths, prepareDirectory } from "../../src/record/store/data-directory.ts";
import { openLedger } from "../../src/record/store/open-ledger.ts";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { OpenFiles } from "../../src/record/store/wipe/page-file.ts";
import type { Steps } from "../../src/record/store/wipe/step-queue.ts";
import { Wiper } from "../../src/record/store/wipe/wiper.ts";
import { WriteAheadLog } from "../../src/record/store/write-ahead-log.ts";

/** The commit class on the thread of the test, with the connection beside it. */
export interface OpenWriter extends Disposable {
  readonly paths: DataPaths;
  readonly db: Database;
  readonly writer: CommitWriter;
  readonly wal: WriteAheadLog;
  newLog(): number;
  wipe(): Steps<void>;
  wipeAhead(): Steps<void>;
  compact(): Steps<unknown>;
  commit(commit: Commit): CommitOutcome;
  /** Returns the first column of the first row. */
  number(sql: string): number;
}

/** Opens a writer without a lock. Disposing it closes the file without a checkpoint of its own. */
export function openWriter(
  directory: string,
  synchronous: "FULL" | "OFF" = "FULL",
  tailEntries?: number,
): OpenWriter {
  const paths = dataPaths(directory);
  prepareDirectory(paths);
  const db = openLedger(paths, { expectExisting: false, synchronous });
  const writer = new CommitWriter(db, (connection) => new ClusterWriter(connection), tailEntries);
  const wal = new WriteAheadLog(db);
  const wiper = new Wiper({ db, writer, wal });
  const files = new OpenFiles();
  let next = writer.nextLog;
  return {
    paths,
    db,
    writer,
    wal,
    wipe: () => wiper.wipe(files.descriptors(paths)),
    wipeAhead: () => wiper.wipeAhead(files.descriptors(paths)),
    compact: () => wiper.compact(),
    newLog: () => next++,
    commit: ({ rows, heads, ...extras }) =>
      writer.commit(unpackCommit(packCommit({ rows, heads })), extras, next),
    number: (sql) => Number(queryOnce(db, sql)[0]?.[0]),
    [Symbol.dispose]() {
      db.close(true);
      files.close();
    },
  };
}
