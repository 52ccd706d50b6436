import { describe, expect, test } from "bun:test";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { allMigrations, migrate, sharedValuesStep } from "../../src/record/store/migrations.ts";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { longBlocksOf, tombstoneGroups } from "../../src/record/store/room/erasure-costs.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { valueFaults } from "../../src/record/store/values/value-faults.ts";
import { filesWith } from "../support/file-contents.ts";
import { damageMiddleLeaf } from "./damaged-leaf.ts";
import { summaryOf } from "./heap-model.ts";
import { type OpenWriter, openWriter } from "./open-writer.ts";
import { historiesOf, photoNamed, spanRow, textNamed, tombstoneOf, traceOf } from "./repeating-rows.ts";
import { sampleHead, wholeLog, workerUrl } from "./sample-rows.ts";
import { testSharedValues } from "./shared-values-contract.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { noValues, valuesInFile } from "./value-counts.ts";

describe("shared values in the file:", () => {
  testSharedValues(async () => {
    const directory = temporaryDirectory();
    const store = await openSqliteStore({ directory: directory.path, workerUrl, synchronous: "OFF" });
    return {
      store,
      counts: async () => valuesInFile(dataPaths(directory.path).ledger),
      async [Symbol.asyncDispose]() {
        await store.close();
        directory[Symbol.dispose]();
      },
    };
  });
});

const photo = photoNamed("photo", 150_000);

function write(open: OpenWriter, contents: readonly string[]): NewRow[] {
  const rows = contents.map((content) => spanRow(open.newLog(), 1, content));
  for (const row of rows) expect(open.commit(traceOf([row])).kind).toBe("committed");
  return rows;
}

function erase(open: OpenWriter, rows: readonly NewRow[]): void {
  open.writer.erase(rows.map((row) => ({ log: row.log, tombstones: [tombstoneOf(row)] })));
}

/** A new reader builds its tail from the file. Returns for each row "whole", or the end of the error. */
function statesOf({ paths }: OpenWriter, rows: readonly NewRow[]): string[] {
  const reader = new SqliteReader(paths.ledger);
  const states = rows.map((row) => {
    try {
      return summaryOf(reader.read({ ...wholeLog, log: row.log })) === summaryOf([row]) ? "whole" : "wrong";
    } catch (error) {
      return /SQLITE_\w+/.exec(String(error))?.[0] ?? String(error);
    }
  });
  reader.close();
  return states;
}

test("a program without the step opens the file until it has a shared value", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const openAsOlder = (): void => migrate(open.db, "ledger.db", allMigrations.slice(0, sharedValuesStep - 1));
  write(open, historiesOf("chat", 1));
  openAsOlder();
  write(open, [photo]);
  expect(openAsOlder).toThrow("its schema is version 12");
  migrate(open.db, "ledger.db");
});

test("the file of the step's first writer is read, verified, continued and erased", async () => {
  using directory = temporaryDirectory();
  const { ledger } = dataPaths(directory.path);
  writeFileSync(ledger, Bun.gunzipSync(readFileSync(`${import.meta.dir}/ledger-shared-values.db.gz`)));
  const pinned = historiesOf("pinned", 5).map((history, index) => spanRow(index + 1, 1, history));
  {
    using offline = openOfflineStore(directory.path);
    expect(offline.faults()).toEqual([]);
    expect(summaryOf(await offline.read({ ...wholeLog, log: 5 }))).toBe(summaryOf(pinned.slice(4)));
  }
  using open = openWriter(directory.path, "OFF");
  const before = valuesInFile(ledger).chunkBytes;
  const rows = [...pinned, ...write(open, historiesOf("pinned", 6).slice(4))];
  expect(valuesInFile(ledger).chunkBytes).toBeWithin(before + 1, 1.3 * before);
  expect(new Set(statesOf(open, rows))).toEqual(new Set(["whole"]));
  erase(open, rows);
  expect(valuesInFile(ledger)).toEqual(noValues);
});

test("a wipe takes a value and its hash out of the files after its last reference, and not before", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const [first, second] = write(open, [`a ${photo}`, `bb ${photo}`, photoNamed("other", 150_000)]) as [
    NewRow,
    NewRow,
  ];
  const [hash, chunk] = open.db.query("SELECT hash, chunk FROM shared_value WHERE id = 5").values()[0] as [
    Buffer,
    Buffer,
  ];
  const isInFiles = (): boolean[] => {
    Array.from(open.wipe());
    const files = [open.paths.ledger, open.paths.wal].map((path) => readFileSync(path));
    return [hash, chunk.subarray(100, 130)].map((bytes) => files.some((file) => file.includes(bytes)));
  };
  erase(open, [first]);
  expect(isInFiles()).toEqual([true, true]);
  erase(open, [second]);
  expect(isInFiles()).toEqual([false, false]);
  expect(filesWith(directory.path, photo.slice(0, 30))).toEqual([]);
});

test("lost digests and pointers are rebuilt with the ids of shared entries", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const [row] = write(open, [photo]) as [NewRow];
  open.db.run("UPDATE digest SET records = x'00'");
  const reader = new SqliteReader(open.paths.ledger);
  expect(reader.findByIds(row.log, [row.findableId as string]).size).toBe(1);
  reader.close();
  open.writer.heap.planRepair({ log: row.log, sequence: 1 });
  while (open.writer.heap.step());
  expect(statesOf(open, [row])).toEqual(["whole"]);
});

test("entries that a replica has caught up with share their values, and a truncation releases them", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const [{ log }] = write(open, ["first"]) as [NewRow];
  const [contextId, from, to] = [`trace-${log}`, sampleHead(log, 1), sampleHead(log, 3)];
  const rows = [2, 3].map((sequence) => spanRow(log, sequence, photo));
  open.commit({ rows, heads: [] });
  open.commit({ rows: [], heads: [{ contextId, from, to }] });
  while (open.writer.heap.step());
  Array.from(open.compact());
  expect(valuesInFile(open.paths.ledger).chunkBytes).toBeWithin(120_000, 170_000);
  const archive = open.newLog();
  open.commit({ rows: [], heads: [], removals: [{ contextId, from: to, to: from, archive }] });
  expect(valuesInFile(open.paths.ledger)).toEqual(noValues);
  const reader = new SqliteReader(open.paths.ledger);
  expect(summaryOf(reader.read({ ...wholeLog, log: archive }))).toBe(summaryOf(rows));
  reader.close();
});

const chunkId = "(SELECT id FROM shared_value WHERE chunk IS NOT NULL ORDER BY id LIMIT 1 OFFSET 8)";
const listId = `(SELECT parent FROM shared_part WHERE child = ${chunkId})`;

describe.each([
  [
    "a changed chunk",
    `UPDATE shared_value SET chunk = CAST(substr(chunk, 1, 99) || 'zz' || substr(chunk, 102) AS BLOB) WHERE id = ${chunkId}`,
  ],
  ["an emptied chunk", `UPDATE shared_value SET chunk = NULL WHERE id = ${chunkId}`],
  ["a list that has become a chunk", `UPDATE shared_value SET chunk = x'00' WHERE id = ${listId}`],
  [
    "parts in another order",
    `UPDATE shared_part SET number = number + 100 WHERE parent = ${listId} AND number = 0`,
  ],
])("%s", (_, damage) => {
  const damaged = (open: OpenWriter): NewRow[] => {
    const rows = write(open, [`a ${photo}`, `b ${photo}`, photoNamed("other", 150_000)]);
    open.db.run(damage);
    expect(statesOf(open, rows)).toEqual(["SQLITE_CORRUPT", "SQLITE_CORRUPT", "whole"]);
    return rows;
  };

  test("is healed by the next entry that has the value", () => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path, "OFF");
    const rows = [...damaged(open), ...write(open, [`c ${photo}`])];
    expect(new Set(statesOf(open, rows))).toEqual(new Set(["whole"]));
    expect(valuesInFile(open.paths.ledger).strays).toBe(0);
  });

  test("is healed for all its entries by the repair of one", () => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path, "OFF");
    const rows = damaged(open);
    open.commit({ rows: [], heads: [], also: [{ kind: "repair", row: rows[0] }] });
    expect(new Set(statesOf(open, rows))).toEqual(new Set(["whole"]));
    expect(valuesInFile(open.paths.ledger).strays).toBe(0);
  });

  test("goes with the erasure of its entries", () => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path, "OFF");
    erase(open, damaged(open));
    expect(valuesInFile(open.paths.ledger)).toEqual(noValues);
  });
});

test("references that are lost or lead in a circle fail the read, and verification reports them", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const rows = write(open, [photo]);
  open.db.run(`UPDATE shared_part SET child = parent WHERE child = ${chunkId}`);
  expect([statesOf(open, rows), valueFaults(open.db)]).toEqual([
    ["SQLITE_CORRUPT"],
    ["shared values that nothing refers to: 1"],
  ]);
  open.db.run("DELETE FROM shared_value");
  expect(statesOf(open, rows)).toEqual(["SQLITE_CORRUPT"]);
  expect(valueFaults(open.db)).toHaveLength(2);
});

test("an append does not depend on a damaged page of shared values", () => {
  using directory = temporaryDirectory();
  {
    using open = openWriter(directory.path, "OFF");
    write(open, [photo]);
  }
  damageMiddleLeaf(directory.path, "shared_value_by_hash");
  using open = openWriter(directory.path, "OFF");
  expect(statesOf(open, write(open, [`a ${photo}`]))).toEqual(["whole"]);
});

test("a flipped bit in the index of hashes does not make a writer overwrite another value", () => {
  using directory = temporaryDirectory();
  let rows: NewRow[];
  let record: Buffer;
  {
    using open = openWriter(directory.path, "OFF");
    rows = write(open, [photo, photoNamed("other", 600_000)]);
    const sql =
      "SELECT hash, id FROM shared_value JOIN shared_part ON child = id WHERE parent = -1 AND number = 1";
    const [hash, id] = open.db.query(sql).values()[0] as [Buffer, bigint];
    record = Buffer.concat([hash, Buffer.of(Number(id))]);
  }
  const { ledger } = dataPaths(directory.path);
  const file = readFileSync(ledger);
  const at = file.indexOf(record) + record.length - 1;
  file.writeUInt8(file.readUInt8(at) ^ 64, at);
  writeFileSync(ledger, file);
  using open = openWriter(directory.path, "OFF");
  expect(open.number(`SELECT count(*) FROM shared_value WHERE id = ${file.readUInt8(at)}`)).toBe(1);
  rows.push(...write(open, [`a ${photo}`]));
  expect(statesOf(open, rows)).toEqual(["whole", "whole", "whole"]);
});

test("an entry that shares nothing is erased although the page of references is damaged", () => {
  using directory = temporaryDirectory();
  let message: NewRow;
  {
    using open = openWriter(directory.path, "OFF");
    message = spanRow(open.newLog(), 1, textNamed("message"), "message");
    open.commit(traceOf([message]));
    write(open, [photo]);
  }
  damageMiddleLeaf(directory.path, "shared_part");
  using open = openWriter(directory.path, "OFF");
  erase(open, [message]);
  expect(open.number("SELECT count(*) FROM heap")).toBe(1);
});

test("the room for an erasure covers the scattered pages of its values", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const document = textNamed("document", 150_000);
  const [, row] = write(open, [document, document]) as [NewRow, NewRow];
  // The index of a large ledger, where each hash has another page.
  open.db.run(`WITH RECURSIVE counter (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < 40000)
    INSERT INTO shared_value (hash) SELECT CAST(x'00' || randomblob(20) AS BLOB) FROM counter`);
  const step = { log: row.log, tombstones: [{ ...tombstoneOf(row), freedBytes: row.wire.length }] };
  const [group] = tombstoneGroups(step.tombstones, longBlocksOf(open.db, open.writer.heap.view, step));
  open.wal.drain("TRUNCATE");
  open.writer.erase([step]);
  expect(statSync(open.paths.wal).size).toBeWithin(2 * row.wire.length, group?.writtenBytes ?? 0);
});
