import { describe, expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { compareCodePoints } from "../../../src/core/entry.ts";
import { limits } from "../../../src/core/limits.ts";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import {
  type ScanBatch,
  type ScanBounds,
  type ScanCall,
  scanEntries,
  type ScanRequest,
} from "../../../src/answers/scan/scan.ts";
import { erase } from "../../erasure/erasing.ts";
import {
  append,
  appendBatch,
  appendMany,
  entriesOf,
  failureOf,
  get,
  type LedgerWorld,
  ledgerWorld,
  payloadText,
} from "../../support/ledger-world.ts";
import { sized } from "../../support/sized.ts";
import { greedy, modest } from "../../support/two-tenants.ts";
import { appendAt, appendSplit, callOf, damage, selection, withSilentNode } from "./scanning.ts";

function scan(
  call: ScanCall,
  request: Partial<ScanRequest> = {},
  bounds?: ScanBounds,
): AsyncGenerator<ScanBatch, void> {
  const all = { selection: selection(), keepParts: false, allowGaps: false, resumeToken: "" };
  return scanEntries(call, { ...all, ...request }, bounds);
}

function places(batches: readonly ScanBatch[]): string[] {
  return batches.flatMap(({ entries }) =>
    entries.map(({ contextId, entry }) => `${contextId}@${entry.sequence}`),
  );
}

async function scanned(...given: Parameters<typeof scan>): Promise<string[]> {
  return places(await Array.fromAsync(scan(...given)));
}

/** Every context has an entry in every round. */
async function interleaved(contexts: number, rounds: number): Promise<LedgerWorld> {
  const world = ledgerWorld();
  for (let round = 1; round <= rounds; round += 1) {
    world.clock.wallNs += 1000n;
    await Promise.all(Array.from({ length: contexts }, (_, number) => append(world.ledger, `c/${number}`)));
  }
  return world;
}

test("the entries equal a sort of all, whatever the bounds, and a token continues after its batch", async () => {
  const row = fc.record({
    contextId: fc.constantFrom("a/1", "a/2", "a/ü", "a/😀", "a/\u{ffff}", "a/3", "a/4", "b"),
    time: fc.bigInt(1n, 40n),
    key: fc.constantFrom("x", "y"),
    payload: fc.constantFrom("red", "green", "red ".repeat(17_000)),
  });
  const asked = fc.record({
    sinceNs: fc.option(fc.bigInt(0n, 40n), { nil: undefined }),
    untilNs: fc.option(fc.bigInt(20n, 50n), { nil: undefined }),
    keys: fc.subarray(["x", "y"]),
    scanTableBytesMax: fc.constantFrom(0, 200, 1e6),
    scanBufferBytesMax: fc.constantFrom(0, 100_000, 1e7),
  });
  const property = fc.property(
    fc.array(row, { maxLength: 40, size: "max" }),
    asked,
    async (rows, { sinceNs, untilNs, keys, ...bounds }) => {
      const world = ledgerWorld();
      for (const { time, contextId, ...parts } of rows) await appendAt(world, time, contextId, parts);
      const all = [];
      for (const id of new Set(rows.map(({ contextId }) => contextId)))
        for (const entry of await entriesOf(world.ledger, id)) all.push({ ...entry, id });
      const expected = all
        .filter(({ id, key }) => id !== "b" && (keys.length === 0 || keys.includes(key)))
        .filter(({ appendedAtNs }) => appendedAtNs >= (sinceNs ?? 0n) && appendedAtNs < (untilNs ?? 1000n))
        .sort((a, b) => Number(a.appendedAtNs - b.appendedAtNs) || compareCodePoints(a.id, b.id))
        .map(({ id, sequence }) => `${id}@${sequence}`);
      const filters = keys.length === 0 ? [] : [{ field: "key", values: keys }];
      const request = {
        selection: selection({ contexts: { id: "a/", isPrefix: true }, sinceNs, untilNs, filters }),
      };
      const batches = await Array.fromAsync(scan(callOf(world), request, bounds));
      expect(places(batches)).toEqual(expected);
      const middle = batches.length >> 1;
      const resumeToken = batches[middle]?.resumeToken ?? "";
      expect(await scanned(callOf(world), { ...request, resumeToken }, bounds)).toEqual(
        places(batches.slice(middle + 1)),
      );
    },
  );
  await fc.assert(property, { numRuns: sized(25, 60) });
});

test("entries that are appended after it began are left out, also after a resume", async () => {
  const world = await interleaved(3, 200);
  const batches = scan(callOf(world));
  const first = (await batches.next()).value as ScanBatch;
  world.clock.wallNs += 1000n;
  for (const contextId of ["c/0", "c/new"]) await append(world.ledger, contextId);
  const rest = places(await Array.fromAsync(batches));
  expect(first.entries.length + rest.length).toBe(600);
  expect(await scanned(callOf(world), { resumeToken: first.resumeToken })).toEqual(rest);
});

test("entries that are dated ahead of the clock are read", async () => {
  const world = ledgerWorld();
  await appendAt(world, "2040-01-01", "ahead");
  await appendAt(world, "2030-01-01", "now");
  expect(await scanned(callOf(world))).toEqual(["now@1", "ahead@1"]);
});

describe("the work", () => {
  test("is one read for an entry at most when no buffer has room", async () => {
    const world = await interleaved(200, 5);
    const reads = spyOn(world.ledger, "get");
    expect(await scanned(callOf(world), {}, { ...limits, scanBufferBytesMax: 0 })).toHaveLength(1000);
    expect(reads.mock.calls.length).toBeLessThanOrEqual(200 + 1000);
  });

  test("for `since` is a bisection, and nothing for contexts that have not changed", async () => {
    const world = ledgerWorld();
    await appendMany(world.ledger, "old", 10);
    await appendMany(world.ledger, "long", 2000);
    const reads = spyOn(world.ledger, "get");
    const request = { selection: selection({ sinceNs: world.clock.wallNs + 1998n }) };
    expect(await scanned(callOf(world), request)).toEqual(["long@1999", "long@2000"]);
    expect(reads.mock.calls.filter(([{ contextId }]) => contextId === "old")).toEqual([]);
    expect(reads.mock.calls.length).toBeLessThan(16);
  });

  test("for one key is a read of the key's index", async () => {
    const world = ledgerWorld();
    await appendMany(world.ledger, "c", 1000);
    await append(world.ledger, "c", { key: "rare" });
    const request = { selection: selection({ filters: [{ field: "key", values: ["rare"] }] }) };
    world.store.reads.length = 0;
    expect(await scanned(callOf(world), request)).toEqual(["c@1001"]);
    expect(world.store.reads.filter(({ key, entriesMax }) => key === undefined && entriesMax > 1)).toEqual(
      [],
    );
  });

  test("lets an append through while a filter matches nothing, and sends signs of life", async () => {
    const world = await interleaved(20, 20);
    let nowMs = 0;
    const pool = new ScanPool({ monotonicMs: () => (nowMs += 5), yield: () => world.clock.yield() });
    const scanning = Array.fromAsync(
      scan(callOf(world, { pool }), { selection: selection({ text: "absent" }) }),
    );
    const first = await Promise.race([
      scanning.then(() => "scan"),
      append(world.ledger, "other").then(() => "append"),
    ]);
    expect(first).toBe("append");
    expect((await scanning).length).toBeGreaterThan(1);
  });
});

test("erased entries, erasure records and the server's own contexts are left out", async () => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "c", 3);
  await append(world.ledger, "converge-ledger/access");
  await erase(world.ledger, "c", 2);
  expect(await scanned(callOf(world))).toEqual(["c@1", "c@3"]);
  const named = selection({ contexts: { id: "converge-ledger/", isPrefix: true } });
  expect(await scanned(callOf(world), { selection: named })).toEqual(["converge-ledger/access@1"]);
});

test("a split value is one entry that filters see whole, unless its parts are asked for", async () => {
  const world = ledgerWorld();
  const value = { text: "ü".repeat(2_200_000), state: "done" };
  await appendSplit(world.ledger, "c", "report", value);
  await append(world.ledger, "c", { key: "parts:brakes", metadata: [["part", "7"]] });
  const filters = [
    { field: "key", values: ["report"] },
    { field: "json.state", values: ["done"] },
  ];
  const batches = await Array.fromAsync(scan(callOf(world), { selection: selection({ filters }) }));
  const entries = batches.flatMap((batch) => batch.entries.map(({ entry }) => entry));
  expect(entries.map((entry) => [entry.metadata, payloadText(entry) === JSON.stringify(value)])).toEqual([
    [[], true],
  ]);
  expect(await scanned(callOf(world))).toEqual(["c@6", "c@7"]);
  expect(await scanned(callOf(world), { selection: selection({ text: "done" }) })).toEqual(["c@6"]);
  expect(await scanned(callOf(world), { keepParts: true })).toHaveLength(7);
  await erase(world.ledger, "c", 3);
  const [list] = (await Array.fromAsync(scan(callOf(world)))).flatMap((batch) => batch.entries);
  expect(list && JSON.parse(payloadText(list.entry))).toMatchObject({ parts: 5 });
});

describe("a part that cannot be read fails the scan, or is listed if gaps are allowed:", () => {
  test("a node that does not answer", async () => {
    const world = await interleaved(1, 1);
    const call = callOf(world, { ledger: withSilentNode(world.ledger) });
    expect((await failureOf(scanned(call))).facts.reason).toBe("SCAN_INCOMPLETE");
    const batches = await Array.fromAsync(scan(call, { allowGaps: true }));
    expect(places(batches)).toEqual(["c/0@1"]);
    expect(batches.flatMap(({ gaps }) => gaps)).toEqual([
      "node n-2 did not answer, so contexts stored only there are missing",
    ]);
  });

  test.each([1, 2, 3])("damaged entry %d of 3", async (sequence) => {
    const world = ledgerWorld();
    await appendBatch(
      world.ledger,
      "c",
      [1, 2, 3].map((number) => ({ payload: `entry ${number}` })),
    );
    damage(world, `entry ${sequence}`);
    const text = `entry ${sequence} of context "c" is damaged in the server's storage`;
    const failure = await failureOf(scanned(callOf(world)));
    expect([failure.code, failure.message]).toEqual(["DATA_LOSS", expect.stringContaining(text)]);
    const batches = await Array.fromAsync(scan(callOf(world), { allowGaps: true }));
    expect(places(batches)).toEqual(["c@1", "c@2", "c@3"].toSpliced(sequence - 1, 1));
    expect(batches.flatMap(({ gaps }) => gaps)).toEqual([text]);
  });
});

test("damage before `since` does not matter", async () => {
  const world = ledgerWorld();
  await appendBatch(
    world.ledger,
    "c",
    [1, 2, 3].map((number) => ({ payload: `entry ${number}` })),
  );
  damage(world, "entry 1");
  expect(
    await scanned(callOf(world), { selection: selection({ sinceNs: world.clock.wallNs + 2n }) }),
  ).toEqual(["c@3"]);
});

test("a history that is replaced meanwhile fails the scan", async () => {
  const [world, other] = [ledgerWorld(), ledgerWorld()];
  for (const { ledger } of [world, other]) await appendMany(ledger, "c", 1000);
  const batches = scan(callOf(world));
  await batches.next();
  spyOn(world.ledger, "get").mockImplementation((request) => get(other.ledger, "c", request));
  expect((await failureOf(Array.fromAsync(batches))).facts.reason).toBe("HISTORY_REPLACED");
});

test("a history that loses its end meanwhile fails the scan", async () => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "c", 2);
  const { head, ...context } = await world.ledger.describe("c");
  const listed = { contexts: [{ ...context, head: { ...head, latest: 3 } }], more: false };
  spyOn(world.ledger, "list").mockResolvedValue(listed);
  expect((await failureOf(scanned(callOf(world)))).facts.reason).toBe("HISTORY_REPLACED");
});

describe("the pool", () => {
  test("refuses the caller that runs most, and ends one of its scans for another caller", async () => {
    const world = await interleaved(2, 200);
    const pool = new ScanPool(world.clock, 2);
    const of = (holder: typeof greedy): ScanCall => callOf(world, { pool, holder });
    const [first, second] = [scan(of(greedy)), scan(of(greedy))];
    for (const running of [first, second]) await running.next();
    expect((await failureOf(scanned(of(greedy)))).facts).toMatchObject({ reason: "OVERLOADED", limit: 2 });
    expect(await scanned(of(modest))).toHaveLength(400);
    expect((await failureOf(first.next())).facts.reason).toBe("OVERLOADED");
    expect(places(await Array.fromAsync(second))).toHaveLength(144);
  });

  test("takes back the place of a stalled client, and of one that has gone", async () => {
    const world = await interleaved(2, 200);
    const pool = new ScanPool(world.clock, 1);
    const stalled = scan(callOf(world, { pool }));
    await stalled.next();
    await world.clock.advance(limits.answerStalledMs + 1);
    const gone = new AbortController();
    await scan(callOf(world, { pool, signal: gone.signal })).next();
    expect((await failureOf(stalled.next())).facts.reason).toBe("ANSWER_NOT_TAKEN");
    gone.abort();
    expect(await scanned(callOf(world, { pool }))).toHaveLength(400);
  });

  test("bounds the memory of all scans", async () => {
    const world = await interleaved(100, 1);
    const pool = new ScanPool(world.clock, 2, 1000);
    expect((await failureOf(scanned(callOf(world, { pool })))).facts).toMatchObject({
      reason: "OVERLOADED",
      limit: 1000,
    });
  });
});
