/** Damage to digests, pointers and compressed blocks loses no entry that `heap` still has, and does not spread. */

import { expect, spyOn, test } from "bun:test";
import { closeSync, openSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { damagedPointerOf } from "../../src/record/store/heap/pointers.ts";
import { OpenFiles } from "../../src/record/store/wipe/page-file.ts";
import { Wiper } from "../../src/record/store/wipe/wiper.ts";
import { WrittenPages } from "../../src/record/store/wipe/written-pages.ts";
import { WriteAheadLog } from "../../src/record/store/write-ahead-log.ts";
import { HeapModel, summaryOf } from "./heap-model.ts";
import { wholeLog } from "./sample-rows.ts";

/** Two contexts with 150 merged entries each, and three commits in the tail. */
function damagedBy(sql: string): HeapModel {
  const model = new HeapModel(Infinity);
  for (let commit = 0; commit < 8; commit += 1) {
    if (commit === 5) model.mergeAll();
    model.append(["a", "b"], 30, 3, 200);
  }
  model.db.run(sql);
  model.restart();
  return model;
}

/** Destroys the page whose number `sql` returns. */
function overwritePage(model: HeapModel, sql: string): void {
  model.db.run("PRAGMA wal_checkpoint(TRUNCATE)");
  const file = openSync(model.path, "r+");
  writeSync(file, new Uint8Array(4096).fill(0x5a), 0, 4096, 4096 * (model.number(sql) - 1));
  closeSync(file);
  model.restart();
}

function expectWhole(model: HeapModel): void {
  for (const context of model.contexts.values()) model.expectContext(context);
  model.expectLists();
}

function failureOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    return error;
  }
}

const zeroedMiddle = (column: string): string =>
  `${column} = CAST(substr(${column}, 1, 20) || zeroblob(9) || substr(${column}, 30) AS BLOB)`;

test.each([
  `UPDATE digest SET ${zeroedMiddle("records")} WHERE position = (SELECT min(position) FROM digest)`,
  `UPDATE digest SET ${zeroedMiddle("records")} WHERE position = (SELECT max(position) FROM digest)`,
  "UPDATE digest SET records = x''",
  "DELETE FROM digest WHERE position = (SELECT min(position) FROM digest)",
  "DELETE FROM digest",
  "UPDATE totals SET merged = 1000",
  `UPDATE head SET ${zeroedMiddle("frontier")}`,
])("nothing is lost by %s", (sql) => {
  using model = damagedBy(sql);
  expectWhole(model);
  model.append(["a", "b"], 30);
  model.restart();
  expectWhole(model);
  model.mergeAll();
  expectWhole(model);
  model.expectSound();
  expect(model.reader.subtreeRoots(model.context("a").log, 1, 0, 9)).toHaveLength(32);
});

test.each([
  `UPDATE stretch SET ${zeroedMiddle("pointers")} WHERE log = 1 AND number = 1`,
  `UPDATE head SET ${zeroedMiddle("pointers")} WHERE log = 1`,
])("pointers are made again from the heap after %s", (sql) => {
  using model = damagedBy(sql);
  expect(model.faults().join()).toContain("checksum");
  model.expectContext(model.context("b"));
  const pointer = damagedPointerOf(failureOf(() => model.reader.read({ ...wholeLog, log: 1 })));
  if (pointer === undefined) throw new Error("the read has not named the damaged pointer");
  model.writer.heap.planRepair(pointer);
  model.mergeAll();
  expectWhole(model);
  model.expectSound();
});

test("a merge that meets damaged pointers has them repaired, and merges their log afterwards", () => {
  using model = damagedBy(`UPDATE head SET ${zeroedMiddle("pointers")} WHERE log = 1`);
  model.mergeAll();
  expect(model.number("SELECT min(latest) FROM head")).toBe(240);
  expectWhole(model);
});

test.each([
  ["DELETE FROM finder WHERE log = 1", "finder lacks"],
  ["DELETE FROM stretch WHERE log = 1 AND number = 0", "do not fit their block"],
  ["UPDATE heap SET frame = x'00' WHERE position = 1", "is malformed"],
  ["UPDATE context SET log = 9 WHERE log = 1", "make only 1 contexts"],
])("verification notices %s", (sql, fault) => {
  using model = damagedBy(sql);
  expect(model.faults().join()).toContain(fault);
});

test.each(["wires = substr(wires, 1, 40)", "plain_bytes = plain_bytes + 1", "frame = x'00'"])(
  "a block with %s keeps its hashes, fails retries, and is repaired entry by entry",
  (change) => {
    using model = damagedBy(`UPDATE heap SET ${change} WHERE position = 1`);
    const { log, rows } = model.context("a");
    const count = model.number("SELECT count FROM heap WHERE position = 1 AND plain_bytes IS NOT NULL");
    expect(count).toBeGreaterThan(1);
    expect(summaryOf(model.reader.read({ ...wholeLog, log, after: count }))).toBe(
      summaryOf(rows.slice(count)),
    );
    for (const row of rows.slice(0, count).reverse()) {
      expect(model.reader.contentHashes(log, 1, count)).toHaveLength(32 * count);
      if (row.findableId !== undefined)
        expect(() => model.reader.findByIds(log, [row.id])).toThrow("damaged");
      model.commit({ also: [{ kind: "repair", row }] });
    }
    expectWhole(model);
  },
);

test.each([false, true])(
  "a read by key fails on the damaged frame of a lone entry, with lengthsOnly %p",
  (lengthsOnly) => {
    using model = new HeapModel(Infinity);
    model.append(["a"], 1);
    model.mergeAll();
    model.db.run("UPDATE heap SET frame = x'00'");
    const { log, rows } = model.context("a");
    expect(() => model.reader.read({ ...wholeLog, log, key: rows[0]?.key, lengthsOnly })).toThrow(
      "malformed",
    );
  },
);

test("a damaged page that the merge of one log needs keeps neither the others nor its own new entries", () => {
  using model = new HeapModel(Infinity);
  model.append(["a"], 3000);
  model.append(["b"], 3000);
  model.mergeAll();
  overwritePage(model, "SELECT pageno FROM dbstat WHERE name = 'finder' AND pagetype = 'leaf' LIMIT 1");
  model.append(["a", "b"], 200);
  const { log, rows } = model.context("a");
  for (let pass = 1; pass <= 3; pass += 1) {
    model.mergeAll();
    expect(model.number("SELECT latest FROM head WHERE log = 1")).toBe(3000);
    expect(model.number("SELECT latest FROM head WHERE log = 2")).toBe(3199 + pass);
    expect(model.writer.heap.view.tail.entries).toBe(200);
    expect(() => model.append(["a"], 1)).toThrow("damaged");
    if (pass === 2) model.restart();
    model.append(["b"], 1);
    expect(summaryOf(model.reader.read({ ...wholeLog, log, after: 2900 }))).toBe(summaryOf(rows.slice(2900)));
    model.expectContext(model.context("b"), 50);
  }
});

test("entries of a block that cannot be decompressed can be erased, one after the other", () => {
  using model = damagedBy("UPDATE heap SET wires = substr(wires, 1, 40) WHERE position = 1");
  const context = model.context("a");
  const count = model.number("SELECT count FROM heap WHERE position = 1");
  for (const row of context.rows.slice(0, count)) {
    const range = { ...wholeLog, log: context.log, after: row.sequence - 1, through: row.sequence };
    expect(model.reader.read({ ...range, forErasure: true })).toEqual([
      { sequence: row.sequence, contentHash: row.contentHash, wire: new Uint8Array(row.wire.length) },
    ]);
    model.erase(context, [row]);
  }
  expectWhole(model);
});

test("a repair is seen also where the pointer of its entry is lost", () => {
  using model = damagedBy(
    `UPDATE heap SET log = 99 WHERE position = 1; UPDATE stretch SET pointers = x'00' WHERE log = 1 AND number = 0`,
  );
  const count = model.number("SELECT count FROM heap WHERE position = 1");
  model.writer.heap.planRepair({ log: 1, sequence: 1 });
  model.mergeAll();
  for (const row of model.context("a").rows.slice(0, count))
    model.commit({ also: [{ kind: "repair", row }] });
  expectWhole(model);
});

test("a frontier that was computed from a wrong root is given up when the root is corrected", () => {
  using model = new HeapModel(Infinity);
  model.append(["a"], 300);
  model.mergeAll();
  const right = model.reader.subtreeRoots(1, 1, 0, 1);
  model.db.run("UPDATE head SET frontier = NULL");
  for (const root of [new Uint8Array(32), right]) {
    model.commit({ subtrees: [{ log: 1, level: 1, index: 0, root }] });
    model.append(["a"], 1);
    model.mergeAll();
  }
  expect(model.reader.unlogged(1)[0]?.tree).toBeDefined();
  expectWhole(model);
});

test("rows of a load that damage keeps from being discarded are never served for appended ones", () => {
  using model = new HeapModel(Infinity);
  model.append(["a"], 3);
  const context = model.context("a");
  model.erase(context, context.rows.slice(0, 1));
  model.commit({ rows: model.nextRows(context, 3) });
  overwritePage(model, "SELECT rootpage FROM sqlite_schema WHERE name = 'block_id'");
  expect(() => model.writer.discardOrphans()).toThrow("damaged");
  expect(() => model.append(["a"], 3)).toThrow("damaged");
});

test("a wipe learns of the pages of each transaction of a merge", () => {
  using model = new HeapModel(Infinity);
  const wal = new WriteAheadLog(model.db);
  const files = new OpenFiles();
  Array.from(
    new Wiper({ db: model.db, writer: model.writer, wal }).wipe(
      files.descriptors(dataPaths(dirname(model.path))),
    ),
  );
  using note = spyOn(WrittenPages.prototype, "note");
  model.append(["a"], 3);
  model.mergeAll();
  expect(note.mock.calls.length).toBeGreaterThanOrEqual(3);
  files.close();
});

test("damage to a compressed block is seen by a reader that has read the block before", () => {
  using model = damagedBy("SELECT 1");
  expectWhole(model);
  model.db.run("UPDATE heap SET wires = substr(wires, 1, 40) WHERE position = 1");
  expect(() => model.reader.read({ ...wholeLog, log: 1 })).toThrow("damaged");
});
