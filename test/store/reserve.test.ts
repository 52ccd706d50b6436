/** Appends leave a reserve on the disk, in which erasure makes room for them again. */

import { describe, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { erasureKey } from "../../src/core/erasure.ts";
import { LedgerError } from "../../src/core/errors.ts";
import type { RetentionRule } from "../../src/core/retention.ts";
import { carryOutOffline } from "../../src/record/erasure/carry-out-offline.ts";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { type ErasureStep, NoRoomError } from "../../src/record/ledger/store-port.ts";
import { SqliteIndexes } from "../../src/record/store/indexes/sqlite-indexes.ts";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { DiskRoom } from "../../src/record/store/room/disk-room.ts";
import { measureSpace, spare } from "../../src/record/store/room/disk-space.ts";
import { erasurePieces } from "../../src/record/store/room/erasure-pieces.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { valueFaults } from "../../src/record/store/values/value-faults.ts";
import { erase, never, shape } from "../erasure/erasing.ts";
import { patternsIn, readFiles } from "../support/file-contents.ts";
import { append, failureOf, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { patienceMs } from "../support/until.ts";
import { type OpenWriter, openWriter } from "./open-writer.ts";
import { RecordedNotices } from "./recorded-notices.ts";
import { photoNamed, spanRow, textNamed, tombstoneOf, traceOf } from "./repeating-rows.ts";
import { pendingOf, sampleAppend, sampleTombstone, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { canMount, fillWith, mountTmpfs } from "./tmpfs.ts";
import { noValues, valuesInFile } from "./value-counts.ts";

setDefaultTimeout(2 * patienceMs);

async function ledgerIn(directory: string) {
  const notices = new RecordedNotices();
  const store = await openSqliteStore({ directory, workerUrl, notices });
  const { ledger, clock } = ledgerWorld({}, (parts) => new Ledger({ ...parts, store }));
  return { ledger, clock, store, notices, [Symbol.asyncDispose]: () => store.close() };
}

/** Appends entries of each size until the disk refuses them, `together` at a time. Returns the bytes that it took. */
async function fill(
  ledger: Ledger,
  sizes: readonly number[],
  contexts: number,
  together = 1,
): Promise<number> {
  let [count, bytes] = [0, 0];
  for (const size of sizes) {
    const one = async (): Promise<void> => {
      await append(ledger, `c/${(count += 1) % contexts}`, { payload: randomBytes(size) });
      bytes += size;
    };
    for (let isFull = false; !isFull;) {
      for (const outcome of await Promise.allSettled(Array.from({ length: together }, one))) {
        if (outcome.status === "fulfilled") continue;
        expect(outcome.reason).toMatchObject({ facts: { reason: "DISK_FULL" } });
        isFull = true;
      }
    }
  }
  return bytes;
}

/** Appends spans of which eight share a block, which shrinks to an eighth. */
async function appendTrace(ledger: Ledger, contextId: string, spans = 8): Promise<void> {
  const span = {
    key: "span",
    payload: randomBytes(30_000),
    metadata: [],
    receivedLamport: 0n,
    idempotencyKey: "",
  };
  await ledger.appendBatch(
    contextId,
    Array.from({ length: spans }, () => span),
    { minCopies: 0 },
  );
}

/** Runs rounds of retention an hour later, until one has recorded all that is due. */
async function expireAll(
  { ledger, clock }: Awaited<ReturnType<typeof ledgerIn>>,
  isIdle: boolean,
): Promise<void> {
  const rule: RetentionRule = { pattern: "c/*", age: "1m", ageMs: 60_000, isIdle };
  clock.wallNs += 3_600_000_000_000n;
  for (let rounds = 0; rounds < 10; rounds += 1) {
    const failure = await ledger.erasures
      .expire(rule, [rule], ledger.erasures, never)
      .catch((error: unknown) => error);
    await ledger.erasures.finishPending();
    if (!(failure instanceof LedgerError)) return;
  }
  expect.unreachable("retention does not end");
}

describe.skipIf(!canMount)("a disk that appends have filled (needs the right to mount)", () => {
  test.each([
    { name: "entries of all sizes", kiB: 8192, sizes: [300_000, 20_000, 1000], contexts: 8, share: 0.75 },
    { name: "one large entry", kiB: 10_240, sizes: [4_000_000, 100_000, 2000], contexts: 1, share: 0.45 },
    { name: "many contexts", kiB: 2048, sizes: [3000], contexts: 10_000, together: 50, share: 0.3 },
    { name: "a tiny disk", kiB: 768, sizes: [5000], contexts: 2, share: 0.3 },
  ])("is freed by retention after a restart: $name", async ({ kiB, sizes, contexts, together, share }) => {
    using disk = mountTmpfs(kiB) ?? expect.unreachable();
    {
      await using first = await ledgerIn(disk.path);
      expect(await fill(first.ledger, sizes, contexts, together)).toBeGreaterThan(share * 1024 * kiB);
    }
    await using again = await ledgerIn(disk.path);
    await expireAll(again, contexts > 8);
    expect(await fill(again.ledger, sizes, 1, together)).toBeGreaterThan((share * 1024 * kiB) / 2);
  });

  test.each([2048, 8192])("is freed by retention if %i KiB are full of shared values", async (kiB) => {
    using disk = mountTmpfs(kiB) ?? expect.unreachable();
    const fillWithHistories = async (ledger: Ledger, name: string): Promise<number> => {
      for (let turn = 0; ; turn += 1) {
        const payload = textNamed(`${name} ${Math.floor(turn / 4)}`, 60_000 + 2000 * (turn % 4));
        const [outcome] = await Promise.allSettled([
          append(ledger, `c/${name}/${turn}`, { key: "span", payload }),
        ]);
        if (outcome.status === "fulfilled") continue;
        expect(outcome.reason).toMatchObject({ facts: { reason: "DISK_FULL" } });
        return turn;
      }
    };
    let turns: number;
    {
      await using first = await ledgerIn(disk.path);
      turns = await fillWithHistories(first.ledger, "first");
    }
    expect(valuesInFile(join(disk.path, "ledger.db")).values).toBeGreaterThan(0);
    await using again = await ledgerIn(disk.path);
    await expireAll(again, true);
    expect(valuesInFile(join(disk.path, "ledger.db"))).toEqual(noValues);
    expect(await fillWithHistories(again.ledger, "second")).toBeGreaterThan(turns / 2);
  });

  test("erases a large entry whose values lie among those of others", async () => {
    using disk = mountTmpfs(32_768) ?? expect.unreachable();
    const paragraphs = Array.from({ length: 800 }, (_, at) => textNamed(`paragraph ${at}`, 1800));
    const quarters = [0, 1, 2, 3].map((own) => paragraphs.filter((_, at) => at % 4 === own).join(""));
    {
      await using first = await ledgerIn(disk.path);
      const span = (id: string, payload: string) => append(first.ledger, id, { key: "span", payload });
      // The second is shared, and stores the values in its order.
      for (const _ of [1, 2]) await span("all", paragraphs.join(""));
      for (const [at, quarter] of quarters.entries()) await span(`quarter/${at}`, quarter);
      await erase(first.ledger, "all");
      await first.ledger.erasures.compact();
    }
    disk.remount("rw,size=5m");
    await using again = await ledgerIn(disk.path);
    await fill(again.ledger, [100_000, 5000], 1);
    expect((await erase(again.ledger, "quarter/0")).pending).toEqual([]);
    expect(await shape(again.ledger, "quarter/1")).toBe(quarters[1] ?? "");
    for (const at of [1, 2, 3]) await erase(again.ledger, `quarter/${at}`);
    expect(valuesInFile(join(disk.path, "ledger.db"))).toEqual(noValues);
  });

  test("tells why, and takes an erasure that waits among refused appends, and a compaction", async () => {
    using disk = mountTmpfs(8192) ?? expect.unreachable();
    await using world = await ledgerIn(disk.path);
    const { ledger, notices } = world;
    await fill(ledger, [200_000, 10_000, 500], 1);
    const payload = randomBytes(300_000);
    const { message, cause } = await failureOf(append(ledger, "d", { payload }));
    // No figure, which would tell a tenant whether its last entry was stored anew or shared with another's.
    expect(message).toMatch(/^the server's disk is full; nothing was written; free space \D*$/);
    expect(cause).toMatchObject({
      message: expect.stringMatching(/^\D*$/),
      figures: expect.stringMatching(
        /^\d+ bytes are free, .* reserve for erasure is \d+ bytes; free space .*at least 1 MiB/,
      ),
    });
    expect((await failureOf(ledger.erasures.compact())).message).toMatch(/compacting needs \d+ MiB/);

    let isErased = false;
    const appending = async (): Promise<void> => {
      for (;;) {
        await append(ledger, "d", { payload }).catch(() => {});
        if (isErased) return;
      }
    };
    const others = [appending(), appending(), appending()];
    const recorded = await ledger.erasures
      .record({ contextId: "c/0", from: undefined, to: undefined, by: "", reason: "", idempotencyKey: "" })
      .finally(() => (isErased = true));
    await Promise.all(others);
    expect(ledger.appendTrouble?.facts.reason).toBe("DISK_FULL");
    await ledger.erasures.finish("c/0", recorded.recordSequence, never);
    expect((await ledger.erasures.compact()).bytesAfter).toBeLessThan(500_000);
    await append(ledger, "d", { payload });
    expect(ledger.appendTrouble).toBeUndefined();
    if (notices.raised.has("disk")) await notices.cleared("disk");
  });

  test("keeps room for a large erasure when those of tiny contexts have freed nothing", async () => {
    using disk = mountTmpfs(1536) ?? expect.unreachable();
    await using world = await ledgerIn(disk.path);
    const { ledger, clock } = world;
    await append(ledger, "large", { payload: randomBytes(400_000) });
    await fill(ledger, [10], 100_000, 40);
    const rule: RetentionRule = { pattern: "c/*", age: "1m", ageMs: 60_000 };
    clock.wallNs += 3_600_000_000_000n;
    await ledger.erasures.expire(rule, [rule], ledger.erasures, never).catch(() => {});
    await ledger.erasures.finishPending().catch(() => {});
    expect((await erase(ledger, "large")).pending).toEqual([]);
  });

  test("is reported at the start, and erased in the little that another program has left", async () => {
    using disk = mountTmpfs(8192) ?? expect.unreachable();
    const [directory, ballast] = [join(disk.path, "ledger"), join(disk.path, "ballast")];
    {
      await using first = await ledgerIn(directory);
      for (let count = 0; count < 100; count += 1)
        await append(first.ledger, `c/${count % 4}`, { payload: randomBytes(30_000) });
    }
    fillWith(ballast);
    fs.truncateSync(ballast, fs.statSync(ballast).size - 256 * 1024);
    await using again = await ledgerIn(directory);
    expect(again.notices.raised.get("disk")).toMatchObject({
      ok: false,
      detail: expect.stringContaining("reserve"),
    });
    await expireAll(again, false);
    expect(await fill(again.ledger, [30_000], 1)).toBeGreaterThan(2_000_000);
  });

  test("takes the segment that an erasure has rewritten, and no new one", async () => {
    using disk = mountTmpfs(8192) ?? expect.unreachable();
    await using world = await ledgerIn(disk.path);
    const indexes = new SqliteIndexes(world.store);
    const rows = (count: number) =>
      Array.from({ length: count }, (_, number) => ({ number, bytes: randomBytes(50_000) }));
    await indexes.stage("words", 0, 1, rows(40), "rewritten");
    await fill(world.ledger, [100_000], 1);
    for (const [purpose, count] of [
      ["new", 1],
      ["rewritten", 39],
    ] as const) {
      const failure = await indexes
        .stage("words", 0, 2, rows(count), purpose)
        .catch((error: unknown) => error);
      expect(failure).toMatchObject({ failure: "full" });
    }
    for (const segment of [2, 1]) await indexes.drop("words", segment);
    const waiting = () => append(world.ledger, "d", { payload: randomBytes(1000) });
    expect((await failureOf(waiting())).message).toContain("rewrite the search index");
    expect(await indexes.stage("words", 0, 3, rows(25), "replacing")).toBe(true);
    await indexes.publish("words", 0, randomBytes(8));
    await waiting();
  });

  test("keeps room for a large erasure when those of single spans unpack their blocks", async () => {
    using disk = mountTmpfs(6144) ?? expect.unreachable();
    await using world = await ledgerIn(disk.path);
    const traces = Array.from({ length: 10 }, (_, index) => `trace/${index}`);
    for (const trace of traces) await appendTrace(world.ledger, trace);
    await fill(world.ledger, [200_000, 20_000], 1);
    for (const trace of traces) await erase(world.ledger, trace, 2).catch(() => {});
    expect((await erase(world.ledger, "c/0")).pending).toEqual([]);
    await world.ledger.erasures.finishPending();
    expect(await pendingOf(world.store)).toEqual([]);
  });

  test("with long blocks of spans is freed by retention", async () => {
    using disk = mountTmpfs(1280) ?? expect.unreachable();
    await using world = await ledgerIn(disk.path);
    const fillWithTraces = async (): Promise<void> => {
      for (let index = 0; ; index += 1) await appendTrace(world.ledger, `c/${index}`);
    };
    expect((await failureOf(fillWithTraces())).facts.reason).toBe("DISK_FULL");
    await expireAll(world, false);
    expect(await pendingOf(world.store)).toEqual([]);
    await appendTrace(world.ledger, "c/new");
  });

  test("refuses ordinary entries that have the key of erasure records", async () => {
    using disk = mountTmpfs(4096) ?? expect.unreachable();
    await using world = await ledgerIn(disk.path);
    await fill(world.ledger, [100_000, 10_000], 1);
    const alike = append(world.ledger, "c/0", { key: erasureKey, payload: randomBytes(50_000) });
    expect((await failureOf(alike)).facts.reason).toBe("DISK_FULL");
    expect((await erase(world.ledger, "c/0")).pending).toEqual([]);
  });
});

test("appends to a disk with room do not ask the file system", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const room = new DiskRoom(open.db, open.wal, open.writer.heap);
  const commit = unpackCommit(packCommit(sampleAppend("c", undefined, 1, 1)));
  using statfs = spyOn(fs, "statfsSync");
  for (let count = 0; count < 200; count += 1) room.admitCommit(commit);
  expect(statfs).toHaveBeenCalledTimes(1);
});

test("a repeated span that fits only when it is compressed as a whole leaves the reserve", () => {
  using directory = temporaryDirectory();
  using open = openWriter(directory.path, "OFF");
  const room = new DiskRoom(open.db, open.wal, open.writer.heap);
  const line = textNamed("line", 1500);
  const table = Array.from({ length: 1000 }, (_, number) => line.replaceAll(/.{400}/g, `$&${number}`)).join(
    "",
  );
  const nextTrace = () => traceOf([spanRow(open.newLog(), 1, table)]);
  open.commit(nextTrace());
  open.wal.drain("TRUNCATE");
  const disk = Object.assign(fs.statfsSync(directory.path), {
    type: 0,
    blocks: 1000,
    bsize: 4096,
    bavail: 200,
  });
  using _ = spyOn(fs, "statfsSync").mockReturnValue(disk);
  const [spareBytes, { usedPages }] = [spare(measureSpace(open.db)), measureSpace(open.db)];
  const repeated = nextTrace();
  room.admitCommit(unpackCommit(packCommit(repeated)));
  open.commit(repeated);
  expect(measureSpace(open.db).usedPages - usedPages).toBeLessThan(spareBytes);
});

test("the pieces of an erasure have each tombstone once, and each mark after the tombstones of its step", async () => {
  const sizes = fc.array(fc.array(fc.nat(100_000), { maxLength: 6 }), { maxLength: 6 });
  const property = fc.property(sizes, fc.nat(300_000), (all, bytesMax) => {
    const steps = all.map((own, log) => ({
      log,
      done: 9,
      tombstones: own.map((freedBytes, at) => ({ ...sampleTombstone(log, at + 1), freedBytes })),
    }));
    const pieces = [...erasurePieces(steps, bytesMax, () => [])].map((piece) => piece.steps);
    const effects = (some: (typeof pieces)[number]): string[] =>
      some.flatMap(({ log, tombstones, done }) => [
        ...tombstones.map(({ sequence }) => `${log}@${sequence}`),
        ...(done === undefined ? [] : [`${log} done`]),
      ]);
    expect(effects(pieces.flat().toSorted((a, b) => a.log - b.log))).toEqual(effects(steps));
    for (const piece of pieces) {
      const freed = piece.flatMap(({ tombstones }) => tombstones.map(({ freedBytes }) => freedBytes));
      if (freed.length > 1) expect(freed.reduce((sum, bytes) => sum + bytes)).toBeLessThanOrEqual(bytesMax);
    }
  });
  await fc.assert(property, { seed: 1 });
});

test("an erasure that stops among the values of a large entry stays pending, and the next attempt deletes the rest", () => {
  using directory = temporaryDirectory();
  const smallDisk = { blocks: 1000, bavail: 500, bsize: 4096 } as fs.StatsFs;
  const [erased, kept] = [
    spanRow(1, 1, photoNamed("own", 300_000) + photoNamed("common")),
    spanRow(2, 1, photoNamed("common")),
  ];
  const steps = [{ log: 1, tombstones: [tombstoneOf(erased)], hiddenAt: 1 }];
  const eraseIn = ({ db, wal, writer }: OpenWriter): void => {
    using _ = spyOn(fs, "statfsSync").mockReturnValue(smallDisk);
    new DiskRoom(db, wal, writer.heap).erase(steps, writer);
  };
  const stateOf = (open: OpenWriter): unknown => ({
    isMarked: open.number("SELECT count(*) FROM erased WHERE hidden_at = 1") === 1,
    hasOwnValues: valuesInFile(open.paths.ledger).chunkBytes > 100_000,
    faults: valueFaults(open.db),
  });
  {
    using open = openWriter(directory.path);
    for (const row of [erased, kept]) open.commit(traceOf([{ ...row, log: open.newLog() }]));
    const deleteSome = open.writer.deleteReleasedValues.bind(open.writer);
    spyOn(open.writer, "deleteReleasedValues")
      .mockImplementationOnce(deleteSome)
      .mockImplementationOnce(() => expect.unreachable("stopped"));
    expect(() => eraseIn(open)).toThrow("stopped");
    expect(stateOf(open)).toEqual({ isMarked: false, hasOwnValues: true, faults: [] });
  }
  using open = openWriter(directory.path);
  eraseIn(open);
  expect(stateOf(open)).toEqual({ isMarked: true, hasOwnValues: false, faults: [] });
  const { strays, chunkBytes } = valuesInFile(open.paths.ledger);
  expect(strays).toBe(0);
  expect(chunkBytes, "the common photo").toBeWithin(30_000, 60_000);
});

test("the values that a stop has left of an erased entry are wiped before its record is done", async () => {
  using directory = temporaryDirectory();
  const photo = photoNamed("own", 300_000);
  let steps: readonly ErasureStep[] = [];
  let samples: Buffer[];
  {
    await using world = await ledgerIn(directory.path);
    for (const payload of [photo, "stays"]) await append(world.ledger, "trace", { key: "span", payload });
    world.store.erase = (given) => {
      steps = given;
      return Promise.reject(new NoRoomError("erase entries", "no room"));
    };
    await Promise.allSettled([erase(world.ledger, "trace", 1)]);
  }
  {
    using open = openWriter(directory.path);
    open.writer.erase(steps, true);
    const rows = queryOnce(
      open.db,
      "SELECT substr(chunk, 100, 24) FROM shared_value WHERE length(chunk) > 200",
    );
    samples = rows.map(([bytes]) => Buffer.from(bytes as Uint8Array));
  }
  expect(samples.length).toBeGreaterThan(20);
  await using world = await ledgerIn(directory.path);
  await carryOutOffline(world.store, hasher);
  expect(patternsIn(readFiles(directory.path).values(), samples).length).toBe(0);
});

test("the steps that erase a long trace end between its blocks", async () => {
  using directory = temporaryDirectory();
  await using world = await ledgerIn(directory.path);
  for (let count = 0; count < 2; count += 1) await appendTrace(world.ledger, "trace", 80);
  using writes = spyOn(world.store, "erase");
  await erase(world.ledger, "trace");
  const ends = writes.mock.calls.flat(2).flatMap(({ tombstones }) => tombstones.at(-1)?.sequence ?? []);
  expect(ends.length).toBeGreaterThan(1);
  expect(ends.filter((sequence) => sequence % 8 !== 0)).toEqual([]);
});

test("a step without room does not hold up the others of its commit", async () => {
  using directory = temporaryDirectory();
  await using world = await ledgerIn(directory.path);
  const { ledger, store } = world;
  const write = store.erase.bind(store);
  store.erase = (steps) =>
    steps.some(({ tombstones }) => tombstones.length === 5)
      ? Promise.reject(new NoRoomError("erase entries", "no room"))
      : write(steps);
  for (const [index, to] of [5n, 8n, 5n, 8n, 5n].entries()) {
    const contextId = `trace/${index}`;
    await appendTrace(ledger, contextId);
    await ledger.erasures.record({ contextId, from: 1n, to, by: "", reason: "", idempotencyKey: "" });
  }
  await ledger.erasures.finishPending().catch(() => {});
  const pending = await store.pendingErasures({ log: 0, sequence: 0 }, 10);
  expect(pending.map(({ contextId }) => contextId)).toEqual(["trace/0", "trace/2", "trace/4"]);
});
