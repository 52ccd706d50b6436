/** Damage to blocks and their indexes is not hidden, and does not spread. */

import { expect, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { loadIntoBlocks } from "./block-load.ts";
import { openWriter } from "./open-writer.ts";
import { sampleRow, sampleTombstone, wholeLog } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const log = 77;
const rows = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((n): NewRow => ({
  ...sampleRow(log, n, { key: `k${n % 2}`, id: `i${n}` }),
  wire: new TextEncoder().encode(`\n\u0002i${n}`),
}));

/** Returns a directory with one block of `rows`, after `sql` has run. */
function damagedBy(sql: string) {
  const directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  loadIntoBlocks(open, "c", rows);
  open.db.run(sql);
  open.wal.checkpoint();
  return directory;
}

function opened(directory: string) {
  const open = openWriter(directory, "OFF");
  const reader = new SqliteReader(open.paths.ledger);
  return {
    reader,
    find: (id: string) => reader.findByIds(log, [id]).get(id)?.sequence,
    erase: (n: number) => open.writer.erase([{ log, tombstones: [sampleTombstone(log, n)] }]),
    repair: (n: number) => open.commit({ rows: [], heads: [], also: [{ kind: "repair", row: rows[n - 1] }] }),
    [Symbol.dispose]() {
      reader.close();
      open[Symbol.dispose]();
    },
  };
}

function faultsOf(directory: string): string {
  using store = openOfflineStore(directory);
  return store.faults().join("\n");
}

test.each([
  ["DELETE FROM block_key WHERE key = CAST('k1' AS BLOB)", "block_key lacks"],
  ["UPDATE block_key SET mixed = 1", "block_key lacks"],
  ["UPDATE block_key SET stretch = 1", "block_key lacks"],
  [`INSERT INTO block_key VALUES (${log}, x'61', 0, 0)`, "block_key has 3 rows"],
  [`INSERT INTO block_id VALUES (${log}, 5, 5)`, "block_id has 10 rows"],
])("verification notices %s", (sql, fault) => {
  using directory = damagedBy(sql);
  expect(faultsOf(directory.path)).toContain(fault);
});

test.each([
  ["log", 0],
  ["last", 1],
])("a block whose %s differs from its index is not passed over", (_, offset) => {
  using directory = damagedBy("SELECT 1");
  const path = dataPaths(directory.path).ledger;
  const bytes = readFileSync(path);
  // The page of the table comes before that of its index.
  const at = bytes.indexOf(Uint8Array.of(log, 9, 9), bytes.indexOf("\n\u0002i1") - 400) + offset;
  writeFileSync(path, bytes.with(at, (bytes[at] ?? 0) ^ 32));
  using file = opened(directory.path);
  expect(() => file.erase(2)).toThrow("damaged");
  expect(() => file.repair(2)).toThrow("damaged");
});

test("a retry of an entry with a damaged id still fails when its neighbour is erased", () => {
  using directory = damagedBy("UPDATE block SET wires = CAST(replace(wires, 'i3', 'h3') AS BLOB)");
  using file = opened(directory.path);
  file.erase(2);
  expect(() => file.find("i3")).toThrow("damaged");
  file.repair(3);
  expect(file.find("i3")).toBe(3);
});

test("the repair of one entry of a broken block keeps the hashes and ids of the others", () => {
  using directory = damagedBy("UPDATE block SET frame = x'00'");
  {
    using file = opened(directory.path);
    for (const n of [2, 1, 7, 9, 8, 3, 4, 5, 6]) {
      expect(() => file.find(`i${n}`)).toThrow("damaged");
      expect(() => file.reader.read({ ...wholeLog, log, after: n - 1, through: n })).toThrow("damaged");
      file.repair(n);
      expect(file.find(`i${n}`)).toBe(n);
      expect(file.reader.contentHashes(log, 1, 9).toHex()).toBe(
        rows.map((row) => row.contentHash.toHex()).join(""),
      );
    }
  }
  expect(faultsOf(directory.path)).toBe("");
});

test.each(["id_seed", "id_seed_2", "id_seed_3"])("ids are found with a damaged %s", (column) => {
  using directory = damagedBy(`UPDATE totals SET ${column} = ${column} + 1`);
  using file = opened(directory.path);
  expect(file.find("i3")).toBe(3);
});
