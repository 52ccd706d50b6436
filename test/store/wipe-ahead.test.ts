/** The wipe after a start spares the first erasure its work, and takes none of its promises away. */

import { Database } from "bun:sqlite";
import { expect, spyOn, test } from "bun:test";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { PageFile } from "../../src/record/store/wipe/page-file.ts";
import { WriterClient } from "../../src/record/store/writer-client.ts";
import { sizedLimitMs } from "../support/sized.ts";
import { MarkedLedger } from "./marked-ledger.ts";
import { openWriter } from "./open-writer.ts";
import { append, sampleTombstone, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const timeoutMs = sizedLimitMs(120_000);

/** Leaves a file of several steps, with a copy of a row in the unused part of each leaf. */
function writeWithCopies(directory: string): MarkedLedger {
  const ledger = new MarkedLedger(1);
  using open = openWriter(directory, "OFF");
  open.commit(ledger.append(200));
  open.db.run("CREATE TABLE other (id INTEGER PRIMARY KEY, text TEXT)");
  open.db.run(`WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 4999)
    INSERT INTO other SELECT i, printf('%.1900c', 'x') || iif(i % 2, '<mark 9 99999>', '') FROM n`);
  open.db.run("PRAGMA secure_delete = OFF; DELETE FROM other WHERE id % 2");
  // Free pages are not the subject here.
  expect(open.number("PRAGMA freelist_count")).toBe(0);
  return ledger;
}

test(
  "after it, the first wipe reads few pages, and finds those that commits have written meanwhile",
  () => {
    using directory = temporaryDirectory();
    const ledger = writeWithCopies(directory.path);
    expect(ledger.traces(directory.path)).not.toEqual([]);
    using open = openWriter(directory.path, "OFF");
    // The first page is in the writer's cache with its copy, which a later commit writes back.
    open.number("SELECT length(text) FROM other WHERE id = 0");
    for (const _ of open.wipeAhead()) {
      open.commit(ledger.append(20));
      // As the writer's upkeep does after each commit.
      open.wal.pendingBytes();
    }
    open.db.run("UPDATE other SET text = replace(text, 'x', 'y') WHERE id = 0");
    open.writer.erase(ledger.erase(0.1));
    using read = spyOn(PageFile.prototype, "read");
    Array.from(open.wipe());
    expect(read.mock.calls.length).toBeWithin(1, open.number("PRAGMA page_count") / 5);
    expect([...ledger.traces(directory.path), ...ledger.faults(open.db)]).toEqual([]);
  },
  timeoutMs,
);

test(
  "a wipe that comes early ends it, and reads only the rest",
  () => {
    using directory = temporaryDirectory();
    const ledger = writeWithCopies(directory.path);
    using open = openWriter(directory.path, "OFF");
    using read = spyOn(PageFile.prototype, "read");
    const ahead = open.wipeAhead();
    while (read.mock.calls.length === 0) ahead.next();
    const pages = open.number("PRAGMA page_count");
    expect(read.mock.calls.length).toBeLessThan(pages / 2);
    Array.from(open.wipe());
    expect(ahead.next().done).toBe(true);
    expect(read.mock.calls.length).toBeWithin(pages - 1, 1.1 * pages);
    expect(ledger.traces(directory.path)).toEqual([]);
  },
  timeoutMs,
);

test(
  "it waits for a reader, and after a failed sync the first wipe reads all pages",
  () => {
    using directory = temporaryDirectory();
    const ledger = writeWithCopies(directory.path);
    using open = openWriter(directory.path, "OFF");
    using read = spyOn(PageFile.prototype, "read");
    using reader = new Database(open.paths.ledger, { readonly: true });
    reader.run("BEGIN; SELECT * FROM totals");
    open.commit(ledger.append(20));
    const ahead = open.wipeAhead();
    for (let step = 0; step < 5; step += 1) expect(ahead.next().done).toBe(false);
    expect(read).not.toHaveBeenCalled();
    reader.run("COMMIT");
    using _ = spyOn(PageFile.prototype, "sync").mockImplementationOnce(() => {
      throw new Error("EIO");
    });
    expect(ahead.next().done).toBe(true);
    read.mockClear();
    Array.from(open.wipe());
    expect(read.mock.calls.length).toBeGreaterThanOrEqual(open.number("PRAGMA page_count") - 1);
    expect(ledger.traces(directory.path)).toEqual([]);
  },
  timeoutMs,
);

test(
  "only a ledger that has erased begins it",
  async () => {
    using directory = temporaryDirectory();
    using begin = spyOn(WriterClient.prototype, "wipeAhead");
    const begun: number[] = [];
    for (const erases of [false, true, false]) {
      const store = await openSqliteStore({ directory: directory.path, workerUrl, wipesAhead: true });
      begun.push(begin.mock.calls.length);
      const { log } = await append(store, "c", 2, { wireBytes: 500 });
      if (erases) await store.erase([{ log, tombstones: [sampleTombstone(log, 1)] }]);
      await store.close();
    }
    expect(begun).toEqual([0, 0, 1]);
  },
  timeoutMs,
);
