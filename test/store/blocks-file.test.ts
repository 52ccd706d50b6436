/** Blocks in real files: beside the rows of a released program, and damaged. */

import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { verifyData } from "../../src/record/damage/verify-data.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { blockFaults } from "../../src/record/store/entries/block-faults.ts";
import { idHash } from "../../src/record/store/entries/frame.ts";
import { heapFaults } from "../../src/record/store/heap/heap-faults.ts";
import { openLoneReader } from "../../src/record/store/lone-reader.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { erase } from "../erasure/erasing.ts";
import { fileContents } from "../support/file-contents.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { loadIntoBlocks } from "./block-load.ts";
import { type OpenWriter, openWriter } from "./open-writer.ts";
import { sampleHead, sampleRow, sampleRows, sampleTombstone, wholeLog, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

/** Written by the server of version 0.1.0: context "c" with `entry(1)` to `entry(40)`. */
const released = Bun.gunzipSync(readFileSync(`${import.meta.dir}/ledger-093cc6e.db.gz`));
const entry = (n: number) => ({
  key: n % 2 ? "odd" : "even",
  payload: `<payload ${n}>`,
  idempotencyKey: `i${n}`,
});
const numbers = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Opens the released file, repeats its appends and makes 80 more. Returns its path. */
async function upgraded(directory: string, work?: (ledger: Ledger) => Promise<unknown>): Promise<string> {
  writeFileSync(dataPaths(directory).ledger, released);
  const store = await openSqliteStore({ directory, workerUrl });
  const { ledger } = ledgerWorld({ store: new FaultyStore(store) });
  const appended = await Promise.all(numbers(1, 120).map((n) => append(ledger, "c", entry(n))));
  expect(appended.map(({ sequence }) => sequence)).toEqual(numbers(1, 120));
  await work?.(ledger);
  await store.wipe();
  await store.close();
  return dataPaths(directory).ledger;
}

/** Returns the sequences that are named; 0 is the file or a whole context. */
async function damageIn(directory: string): Promise<number[]> {
  const steps = await Array.fromAsync(verifyData(directory, hasher));
  return [...new Set(steps.flatMap((step) => (step.kind === "damage" ? [step.sequence] : [])))];
}

function publish(open: OpenWriter, rows: readonly NewRow[], table = "block"): SqliteReader & Disposable {
  const heads = [{ contextId: "c", from: undefined, to: sampleHead(1, rows.length) }];
  if (table === "block") loadIntoBlocks(open, "c", rows);
  else open.commit({ rows, heads });
  const reader = new SqliteReader(open.paths.ledger);
  return Object.assign(reader, { [Symbol.dispose]: () => reader.close() });
}

test("a released ledger grows, and is erased across rows and blocks", async () => {
  using directory = temporaryDirectory();
  await upgraded(directory.path, async (ledger) => {
    await erase(ledger, "c", 30, 60);
    for (const n of [29, 30, 60, 61]) expect((await append(ledger, "c", entry(n))).sequence).toBe(n);
  });
  const bytes = Buffer.concat([...fileContents(directory.path).values()]);
  const isInFile = (n: number): boolean => bytes.includes(entry(n).payload);
  expect(numbers(30, 60).filter(isInFile)).toEqual([]);
  expect(numbers(61, 120).filter(isInFile).length).toBeGreaterThan(55);
  expect(await damageIn(directory.path)).toEqual([]);
});

test("a file of step 6 is read where it cannot be migrated", () => {
  using directory = temporaryDirectory();
  const paths = dataPaths(directory.path);
  writeFileSync(paths.ledger, released);
  {
    using db = new Database(paths.ledger);
    migrate(db, "", migrations.slice(0, 6));
  }
  const { reader } = openLoneReader(paths);
  expect(reader.read({ ...wholeLog, log: reader.head("c")?.log ?? 0, key: "odd" })).toHaveLength(20);
  expect(reader.totals().entries).toBe(40);
  reader.close();
});

test("verification names a flipped bit for its entry, and a broken frame for its block", async () => {
  using directory = temporaryDirectory();
  // The erasure moves one block to the table `block`, where it is not compressed.
  const path = await upgraded(directory.path, (ledger) => erase(ledger, "c", 60, 60));
  const db = new Database(path);
  const [row] = queryOnce(db, "SELECT last, count, frame, hashes FROM block ORDER BY count DESC");
  db.close();
  const [last, count, frame, hashes] = row as [number, number, Uint8Array, Uint8Array];
  const sound = readFileSync(path);
  const after = (part: Uint8Array | string, bits: number): Promise<number[]> => {
    const at = sound.indexOf(part) + 4;
    writeFileSync(path, sound.with(at, (sound[at] ?? 0) ^ bits));
    return damageIn(directory.path);
  };
  expect(count).toBeGreaterThan(10);
  // The end of a page may split one payload.
  const whole = sound.includes(entry(last - 1).payload) ? last - 1 : last - 2;
  expect(await after(entry(whole).payload, 1)).toEqual([whole]);
  expect(await after(hashes.subarray(32, 64), 1)).toEqual([last - count + 2]);
  expect(await after(frame, 1)).toEqual([0]);
  expect((await after(frame, 3)).filter((sequence) => sequence > 0)).toEqual(numbers(last - count + 1, last));
});

test("repairs replace a broken block, and leave none of its keys and ids listed", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  using reader = publish(
    open,
    numbers(1, 9).map((n) => sampleRow(1, n, { key: `k${n}`, id: `i${n}` })),
  );
  open.db.run("UPDATE block SET frame = x'00'");
  expect(() => reader.read({ ...wholeLog, log: 1 })).toThrow("entries 1 to 9 is malformed");
  expect(() => open.writer.erase([{ log: 1, tombstones: [sampleTombstone(1, 2)] }])).toThrow("damaged");
  for (const row of sampleRows(1, 1, 9).reverse())
    open.commit({ rows: [], heads: [], also: [{ kind: "repair", row }] });
  expect(reader.read({ ...wholeLog, log: 1, key: "facts" })).toHaveLength(9);
  expect(["block_key", "block_id"].map((table) => open.number(`SELECT count(*) FROM ${table}`))).toEqual([
    1, 0,
  ]);
});

test("a damaged id fails a retry, and is unlisted by an erasure", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  using reader = publish(open, [{ ...sampleRow(1, 1, { id: "a" }), wire: Uint8Array.fromHex("0a0161") }]);
  open.db.run("UPDATE block SET wires = x'0a0160'");
  expect(() => reader.findByIds(1, ["a"])).toThrow("damaged");
  open.writer.erase([{ log: 1, tombstones: [sampleTombstone(1, 1)] }]);
  expect(open.number("SELECT count(*) FROM block_id")).toBe(0);
});

test.each(["heap", "block"])("ids with the same hash are told apart in %s", (table) => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const seed = open.number("SELECT id_seed FROM totals");
  const seen = new Map<number, string>();
  let pair: string[] = [];
  for (let n = 0; pair.length === 0; n += 1) {
    const id = Bun.hash(String(n)).toString(16);
    const hash = idHash(seed, encodeUtf8(id));
    const other = seen.get(hash);
    if (other !== undefined) pair = [other, id];
    seen.set(hash, id);
  }
  using reader = publish(
    open,
    pair.map((id, index) => sampleRow(1, index + 1, { id })),
    table,
  );
  expect([...reader.findByIds(1, pair).values()].map(({ sequence }) => sequence)).toEqual([1, 2]);
  expect(reader.repeatedId(1, "")).toEqual({ kind: "none" });
});

test.each([1, 2 ** 32 - 200, 2 ** 50])(
  "entries that come one by one after %d are found before and after the merge",
  (base) => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path, "OFF");
    using reader = publish(open, sampleRows(1, 1, 1));
    const log = base + 1;
    open.db.run("UPDATE context SET log = ?", [log]);
    open.db.run("UPDATE head SET log = ?, latest = ?", [log, base]);
    const rows = numbers(base + 1, base + 400).map((n) => sampleRow(log, n, { id: `i${n}`, wireBytes: 318 }));
    for (const row of rows) {
      const heads = [
        { contextId: "c", from: sampleHead(log, row.sequence - 1), to: sampleHead(log, row.sequence) },
      ];
      // This commit is rolled back after its digest.
      if (row === rows[127])
        expect(() => open.commit({ rows: [row], heads, also: [{ kind: "repair" }] })).toThrow();
      open.commit({ rows: [row], heads });
    }
    open.db.run("UPDATE totals SET next_log = max(next_log, ?)", [log + 1]);
    const stored = rows.map(({ sequence, contentHash, wire }) => ({ sequence, contentHash, wire }));
    for (const isMerged of [false, true]) {
      if (isMerged) while (open.writer.heap.step());
      expect(open.number("SELECT count(*) FROM digest")).toBe(isMerged ? 0 : 400);
      for (const key of [undefined, "facts"])
        expect(reader.read({ ...wholeLog, log, after: base, through: base + 400, key })).toEqual(stored);
      expect([
        ...reader
          .findByIds(
            log,
            rows.map(({ sequence }) => `i${sequence}`),
          )
          .values(),
      ]).toEqual(stored);
      expect(reader.contentHashes(log, base + 1, 400)).toHaveLength(400 * 32);
      expect([...blockFaults(open.db, 1), ...heapFaults(open.db, open.writer.heap.view, 1)]).toEqual([]);
    }
  },
);

test.each(
  [100, 318, 1500, 2200, 5000].flatMap((bytes) => [[bytes, "heap"] as const, [bytes, "block"] as const]),
)("entries of %d bytes fill the pages of %s", (wireBytes, table) => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  using _ = publish(open, sampleRows(1, 1, 1000, { wireBytes }), table);
  const pages = open.number(`SELECT count(*) - 1 FROM dbstat WHERE name = '${table}'`);
  expect(4096 * pages).toBeLessThan(1.12 * 1000 * (32 + wireBytes));
});
