import { afterAll, expect, test } from "bun:test";
import { readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { verifyData } from "../../src/record/damage/verify-data.ts";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { openLoneReader } from "../../src/record/store/lone-reader.ts";
import { lostCommits } from "../../src/record/store/lost-commits.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { hasher } from "../support/ledger-world.ts";
import { openWriter } from "./open-writer.ts";
import { sampleAppend } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const source = temporaryDirectory();
afterAll(() => source[Symbol.dispose]());

/** The files as a crash leaves them after three commits, in a WAL that has older frames behind them. */
const crashed = (() => {
  using open = openWriter(source.path);
  const commit = (name: string): unknown => open.commit(sampleAppend(name, undefined, open.newLog(), 1));
  for (let count = 0; count < 8; count += 1) commit(`old${count}`);
  open.wal.checkpoint();
  const ends = ["a", "b", "c"].map((name) => {
    commit(name);
    return 32 + readFileSync(`${open.paths.ledger}-shm`).readUInt32LE(16) * (24 + 4096);
  });
  const [ledger, wal, shm] = ["", "-wal", "-shm"].map((suffix) => readFileSync(open.paths.ledger + suffix));
  return {
    ledger: ledger as Buffer,
    wal: wal as Buffer,
    shm: shm as Buffer,
    ends: ends as [number, number, number],
  };
})();

function left(
  wal: Uint8Array | undefined,
  shm: Uint8Array | undefined,
): ReturnType<typeof temporaryDirectory> {
  const directory = temporaryDirectory();
  const { ledger } = dataPaths(directory.path);
  writeFileSync(ledger, crashed.ledger);
  if (wal !== undefined) writeFileSync(`${ledger}-wal`, wal);
  if (shm !== undefined) writeFileSync(`${ledger}-shm`, shm);
  return directory;
}

function isReported(...files: Parameters<typeof left>): boolean {
  using directory = left(...files);
  return lostCommits(dataPaths(directory.path)) !== undefined;
}

const flipped = (bit: number): Uint8Array =>
  crashed.wal.with(bit >> 3, (crashed.wal[bit >> 3] ?? 0) ^ (1 << (bit & 7)));

test("a whole WAL is not reported, nor a last commit that was being written", () => {
  expect(crashed.wal.length).toBeGreaterThan(crashed.ends[2]);
  expect(isReported(crashed.wal, crashed.shm)).toBe(false);
  expect(isReported(crashed.wal, undefined)).toBe(false);
  expect(isReported(undefined, undefined)).toBe(false);
  expect(isReported(flipped(8 * (crashed.ends[1] + 100)), undefined)).toBe(false);
});

test("any flipped bit in the commits is reported, and none behind them", () => {
  const random = new SeededRandom(3);
  const bits = 8 * crashed.ends[2];
  for (let round = 0; round < 30; round += 1) {
    for (const bit of [random.below(8 * 56), random.below(bits)])
      expect(isReported(flipped(bit), crashed.shm), `bit ${bit}`).toBe(true);
    expect(isReported(flipped(bits + random.below(8 * crashed.wal.length - bits)), crashed.shm)).toBe(false);
  }
});

test("a WAL that is cut short or gone is reported, and damage before further commits also without the index", () => {
  expect(isReported(crashed.wal.subarray(0, crashed.ends[1]), crashed.shm)).toBe(true);
  expect(isReported(undefined, crashed.shm)).toBe(true);
  expect(isReported(flipped(8 * (crashed.ends[0] + 100)), undefined)).toBe(true);
});

test("an empty WAL is reported, unless the index is from before the machine started", () => {
  using directory = left(new Uint8Array(0), crashed.shm);
  const paths = dataPaths(directory.path);
  expect(lostCommits(paths)).toBeDefined();
  utimesSync(`${paths.ledger}-shm`, 1, 1);
  expect(lostCommits(paths)).toBeUndefined();
});

test("the index of a ledger that was deleted says nothing about a new one", () => {
  using directory = left(undefined, crashed.shm);
  const paths = dataPaths(directory.path);
  rmSync(paths.ledger);
  expect(lostCommits(paths)).toBeUndefined();
});

test.each([
  ["only its header", crashed.wal.subarray(0, 32), new Uint8Array(crashed.shm.length), 0],
  ["a damaged header", flipped(8 * 17), crashed.shm, 1],
])("a ledger whose WAL has %s is read without writing", async (_, wal, shm, reportCount) => {
  using directory = left(wal, shm);
  const found = await Array.fromAsync(verifyData(directory.path, hasher));
  const reports = found.filter((one) => "detail" in one && one.detail.includes("commits are lost"));
  expect(reports).toHaveLength(reportCount);
  const { reader, nextLog } = openLoneReader(dataPaths(directory.path));
  reader.close();
  expect(nextLog).toBeGreaterThan(8);
});

test("verify --data and the next start report it", async () => {
  using directory = left(flipped(8 * (crashed.ends[0] + 100)), crashed.shm);
  const detail = expect.stringContaining("its newest commits are lost");
  expect(await Array.fromAsync(verifyData(directory.path, hasher))).toContainEqual(
    expect.objectContaining({ detail }),
  );
  const raised: unknown[] = [];
  const store = await openSqliteStore({
    directory: directory.path,
    workerUrl: new URL("../../src/server/store-writer.ts", import.meta.url),
    notices: { raise: (...notice) => void raised.push(notice), clear() {} },
  });
  const heads = await Promise.all(["a", "b"].map((contextId) => store.head(contextId)));
  await store.close();
  expect(heads.map((head) => head?.latest)).toEqual([1, undefined]);
  expect(raised).toEqual([["lost-commits", { ok: true, detail }]]);
});
