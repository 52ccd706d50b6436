import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { encodeResumeToken } from "../../src/core/cursor.ts";
import { shares } from "../../src/core/memory-shares.ts";
import { ContextSet } from "../../src/record/ledger/context-set.ts";
import { getDefaults, type GetRequest } from "../../src/record/ledger/ledger-api.ts";
import type { GetResult } from "../../src/record/ledger/reader.ts";
import { erase, never } from "../erasure/erasing.ts";
import { append, appendBatch, appendMany, factsOf, get, ledgerWorld } from "../support/ledger-world.ts";

const all = (contextId: string): GetRequest => ({ ...getDefaults, contextId });

function plain({ entries, ...rest }: GetResult): object {
  return { ...rest, entries: entries.map(({ sequence, wire }) => [sequence, wire.toHex()]) };
}

test("a set answers every request as the ledger does, from one read", async () => {
  const { ledger } = ledgerWorld();
  const entries = Array.from({ length: 9 }, (_, at) => ({ key: `k${at % 3}`, payload: "x".repeat(20 * at) }));
  await appendBatch(ledger, "c", entries);
  await erase(ledger, "c", 4, 5);
  const stored = (await get(ledger, "c")).entries;
  const set = new ContextSet(ledger, undefined, never);
  set.expect(["c"]);
  await set.get(all("c"));
  const sequence = fc.bigInt({ min: 0n, max: 12n });
  const requests = fc.record({
    contextId: fc.constant("c"),
    key: fc.constantFrom("", "k0", "k1", "converge-ledger/erasure", "none"),
    afterSequence: sequence,
    beforeSequence: sequence,
    minSequence: fc.constantFrom(0n, 10n),
    limit: fc.nat(5),
    maxBytes: fc.constantFrom(0, 1, 400, 900),
    newestFirst: fc.boolean(),
    isCheck: fc.boolean(),
    resumeToken: fc.oneof(
      fc.constant(new Uint8Array(0)),
      fc.constantFrom(...stored.map((entry) => encodeResumeToken(entry.sequence, entry.contentHash))),
    ),
  });
  const reads = spyOn(ledger, "get");
  await fc.assert(
    fc.property(requests, async (request) => {
      const expected = plain(await ledger.get(request));
      reads.mockClear();
      expect(plain(await set.get(request))).toEqual(expected);
      expect(reads).not.toHaveBeenCalled();
    }),
    { numRuns: 500 },
  );
  const foreign = { ...all("c"), resumeToken: encodeResumeToken(2, new Uint8Array(32)) };
  expect(await factsOf(set.get(foreign))).toMatchObject({ reason: "HISTORY_REPLACED" });
});

test("expected contexts are read together, and are described before that", async () => {
  const { ledger, store } = ledgerWorld();
  for (const id of ["a", "b", "other"]) await appendMany(ledger, id, 2);
  const set = new ContextSet(ledger, undefined, never);
  set.expect(["a", "missing", "b"]);
  await set.describe("a");
  await append(ledger, "b");
  await set.get(all("a"));
  store.reads.length = 0;
  expect((await set.describe("b")).head.latest).toBe(2);
  expect((await set.get(all("b"))).entries).toHaveLength(3);
  expect(await factsOf(set.describe("missing"))).toMatchObject({ reason: "CONTEXT_NOT_FOUND" });
  expect(store.reads).toEqual([]);

  for (const id of ["b", "other"]) await append(ledger, id);
  set.forget(["b"]);
  expect((await set.describe("b")).head.latest).toBe(4);
  expect((await set.get(all("b"))).entries).toHaveLength(4);
  expect((await set.get(all("other"))).entries).toHaveLength(3);
});

test("a check of an end reads only the last entries, and fails after an append", async () => {
  const { ledger, store } = ledgerWorld();
  const checks: GetRequest[] = [];
  for (const contextId of ["a", "b", "grown"]) {
    await appendMany(ledger, contextId, 5);
    const { resumeToken } = await get(ledger, contextId);
    checks.push({ ...all(contextId), resumeToken, beforeSequence: 1n, limit: 1, isCheck: true });
  }
  await append(ledger, "grown");
  const set = new ContextSet(ledger, undefined, never);
  set.expect(["a", "b", "grown"]);
  store.reads.length = 0;
  const answers = await Array.fromAsync(checks, (check) => set.get(check));
  expect(store.reads.filter(({ after, through }) => through - after > 1)).toEqual([]);
  expect(answers.map(({ latestSequence }) => latestSequence)).toEqual([5, 5, 6]);
  expect(answers).toEqual(await Array.fromAsync(checks, (check) => ledger.get(check)));
});

test("a failure that has passed is not kept", async () => {
  const { ledger } = ledgerWorld();
  for (const id of ["a", "b"]) await append(ledger, id);
  const set = new ContextSet(ledger, undefined, never);
  set.expect(["a", "b"]);
  const failing = spyOn(ledger, "describe").mockRejectedValue(new Error("away"));
  expect(await set.describe("a").catch(String)).toBe("Error: away");
  failing.mockRestore();
  expect((await set.describe("b")).head.latest).toBe(1);
});

test("a set holds a bounded number of bytes, and no large context", async () => {
  const { ledger } = ledgerWorld();
  const ids = Array.from({ length: 60 }, (_, at) => `c${at}`);
  const entryBytes = 200_000;
  for (const id of ids) await append(ledger, id, { payload: new Uint8Array(entryBytes) });
  await append(ledger, "large", { payload: new Uint8Array(2 * entryBytes) });
  const set = new ContextSet(ledger, undefined, never);
  set.expect(["large", ...ids]);
  const reads = spyOn(ledger, "get");
  for (const id of ids) await set.get(all(id));
  expect(reads.mock.calls.map(([{ contextId }]) => contextId)).toEqual(ids);

  reads.mockClear();
  for (const id of ids) await set.get(all(id));
  expect((ids.length - reads.mock.calls.length) * entryBytes).toBeWithin(1, shares.smallReadBytes / 2);
  reads.mockClear();
  for (const _ of [1, 2]) await set.get({ ...all("large"), limit: 1 });
  expect(reads.mock.calls.map(([{ limit }]) => limit)).toEqual([1, 1]);
});

test("a context that cannot be read fails only its own calls", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "damaged", 3);
  await appendMany(ledger, "sound", 2);
  store.editPage = (page) => page.filter(({ sequence }) => sequence !== 3);
  const set = new ContextSet(ledger, undefined, never);
  set.expect(["damaged", "sound"]);
  expect((await set.get({ ...all("damaged"), limit: 2 })).entries).toHaveLength(2);
  expect(await factsOf(set.get(all("damaged")))).toMatchObject({ sequence: 3 });
  expect((await set.get(all("sound"))).entries).toHaveLength(2);
});
