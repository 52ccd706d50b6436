/**
 * Reads from memory against a list of entries, while everything that changes stored entries happens.
 *
 * @module
 */

import { afterEach, expect, spyOn, test } from "bun:test";
import { erasureKey } from "../../src/core/erasure.ts";
import { ampleMemoryBytes, divideMemory, memoryBytesMin, shares } from "../../src/core/memory-shares.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import type { OtherWriters, StoreNews } from "../../src/record/ledger/store-port.ts";
import { SharedCopy } from "../cluster/support/shared-copy.ts";
import { sharedWorld } from "../cluster/support/shared-world.ts";
import { changePayload, damageOf, erase, request } from "../erasure/erasing.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { loadSnapshot, snapshotOf } from "../support/ledger-snapshot.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import {
  append,
  appendBatch,
  appendMany,
  decoded,
  factsOf,
  get,
  type LedgerWorld,
  ledgerWorld,
  payloadText,
} from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { withRepeats } from "../support/release-tier.ts";
import { ageCaches } from "../support/upkeep.ts";

type Question = NonNullable<Parameters<typeof get>[2]>;

const traceOf = (number: number): string => `otel/traces/${String(number).padStart(32, "0")}`;
const trace = traceOf(1);

afterEach(() => divideMemory(ampleMemoryBytes));

/** Returns the payloads, with - for an erased entry and R for a record. */
async function read(ledger: Ledger, question: Question = {}, contextId = "c"): Promise<string> {
  const entries = (await get(ledger, contextId, question)).entries.map(decoded);
  return entries
    .map((entry) => (entry.erased ? "-" : entry.key === erasureKey ? "R" : payloadText(entry)))
    .join(" ");
}

/** Reads until the answer is kept, if it can be, and expects the same answer each time. */
async function reread(...asked: Parameters<typeof read>): Promise<string> {
  const answer = await read(...asked);
  expect([await read(...asked), await read(...asked)]).toEqual([answer, answer]);
  return answer;
}

/** Runs `event` after the rows of the next page were read, and before the reader gets them. */
function delayNextPage(store: LedgerWorld["store"], event: () => Promise<unknown>): void {
  const readStore = store.read.bind(store);
  spyOn(store, "read").mockImplementationOnce(async (range) => {
    const page = await readStore(range);
    await event();
    return page;
  });
}

/** Two ledgers on one store, as on PostgreSQL. Neither has news of the other unless the test tells it. */
function twoServers(news: StoreNews[] = []): [LedgerWorld, LedgerWorld] {
  const shared = createMemoryStore();
  const others: OtherWriters = {
    durability: { copies: 1, holders: 1 },
    doesUpkeep: true,
    beginReading: () => async () => {},
    takeTurn: (contextId) => shared.head(contextId),
    passTurn() {},
    tell: (told) => news.push(told),
  };
  const server = (): LedgerWorld => ledgerWorld({ store: new FaultyStore(shared), others });
  return [server(), server()];
}

test("a context leaves the memory after five minutes without a Get, and comes in again", async () => {
  const { ledger, store } = ledgerWorld();
  await append(ledger, "c", { payload: "fern" });
  await reread(ledger);
  const reads = spyOn(store, "read");
  const storeReadsAfter = async (minutes: number): Promise<number> => {
    ageCaches(minutes);
    reads.mockClear();
    expect(await read(ledger)).toBe("fern");
    return reads.mock.calls.length;
  };
  expect([await storeReadsAfter(4), await storeReadsAfter(4), await storeReadsAfter(6)]).toEqual([0, 0, 1]);
  await reread(ledger);
  expect(await storeReadsAfter(4)).toBe(0);
});

test.each(
  withRepeats<[number, number, string], [number, number, string]>(
    [
      [1, 1, "c"],
      [2, 2, "c"],
      [1, 7, trace],
      [2, 8, trace],
    ],
    [
      [1, 3, "c"],
      [2, 4, "c"],
      [2, 5, "c"],
      [2, 6, "c"],
    ],
  ),
)("%d servers answer as the model does, seed %d, in %s", async (servers, seed, id) => {
  divideMemory(memoryBytesMin);
  const random = new SeededRandom(seed);
  const ledgers = (servers === 1 ? [ledgerWorld()] : twoServers()).map(({ ledger }) => ledger);
  const model: { key: string; text: string }[] = [];
  const write = async (ledger: Ledger): Promise<void> => {
    const added = Array.from({ length: random.pick([1, 1, 1, 3, 9]) }, (_, index) => ({
      key: random.pick(["a", "a", "b"]),
      text: `p${model.length + index}`.padEnd(random.chance(0.03) ? random.pick([20_000, 70_000]) : 0, "."),
    }));
    await appendBatch(
      ledger,
      id,
      added.map(({ key, text }) => ({ key, payload: text })),
    );
    model.push(...added);
  };
  await write(random.pick(ledgers));
  for (let step = 0; step < 50; step += 1) {
    const writer = random.pick(ledgers);
    const sequence = Math.max(1, model.length - random.below(6));
    if (random.chance(0.1) && ["a", "b"].includes(model[sequence - 1]?.key ?? "")) {
      await erase(writer, id, sequence);
      model[sequence - 1] = { key: "", text: "-" };
      model.push({ key: erasureKey, text: "R" });
    } else if (random.chance(0.04)) {
      const { ledger: copy } = ledgerWorld();
      await loadSnapshot(copy, id, await snapshotOf(writer, id));
      await write(copy);
      await loadSnapshot(writer, id, await snapshotOf(copy, id));
    } else await write(writer);
    for (let reads = 0; reads < 6; reads += 1) {
      const [key, limit] = [random.pick(["", "", "a", "b", "none"]), random.pick([0, 1, 3, 20])];
      const after = random.chance(0.5) ? 0 : Math.max(0, model.length - random.below(30));
      const before = random.chance(0.7) ? 0 : Math.max(1, model.length - random.below(10));
      const newestFirst = random.chance(0.6);
      const range = model.slice(after, before === 0 ? undefined : before - 1);
      const texts = range.filter((entry) => key === "" || entry.key === key).map(({ text }) => text);
      const expected = (newestFirst ? texts.reverse() : texts).slice(0, limit || undefined).join(" ");
      const question = {
        key,
        limit,
        newestFirst,
        afterSequence: BigInt(after),
        beforeSequence: BigInt(before),
      };
      expect(await read(random.pick(ledgers), question, id)).toBe(expected);
    }
  }
  for (const { cached } of ledgers) expect(cached.hits).toBeGreaterThan(10);
});

test.each<Question>([
  { newestFirst: true, limit: 20 },
  { newestFirst: true, limit: 1, key: "old" },
  { newestFirst: true, key: "old" },
  { newestFirst: true, key: "none" },
  { key: "facts" },
  {},
])("%j needs no store from the third time on, also after appends", async (question) => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 3, "old");
  await appendMany(ledger, "c", 30);
  await read(ledger, question);
  await read(ledger, question);
  await append(ledger, "c", { payload: "new" });
  const expected = await get(ledgerWorld({ store }).ledger, "c", question);
  store.reads.length = 0;
  expect(await get(ledger, "c", question)).toMatchObject(expected);
  expect(store.reads).toEqual([]);
});

test.each([false, true])("a short answer by key takes one page, newest first: %p", async (newestFirst) => {
  const { ledger, store } = ledgerWorld();
  for (const key of ["facts", "rare", "facts", "rare"]) await append(ledger, "c", { key, payload: key });
  store.reads.length = 0;
  expect(await read(ledger, { key: newestFirst ? "rare" : "facts", newestFirst })).toMatch(/^(\w+) \1$/);
  expect(store.reads).toHaveLength(1);
});

test("a page by key that ends before damage does not end the answer", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 3);
  const failure = (): Promise<unknown> => factsOf(read(ledger, { key: "facts" }));
  store.editPage = (page) =>
    page.map((row) => (row.sequence === 2 ? { ...row, contentHash: new Uint8Array(1) } : row));
  expect(await failure()).toMatchObject({ reason: "ENTRY_DAMAGED" });
  expect(await damageOf(ledger, "c")).not.toEqual([]);
  expect(await failure()).toMatchObject({ reason: "ENTRY_DAMAGED" });
});

test("only the entries that another server has added are fetched", async () => {
  const [a, b] = twoServers();
  await appendMany(a.ledger, "c", 3);
  await reread(b.ledger);
  await append(a.ledger, "c", { payload: "new" });
  b.store.reads.length = 0;
  expect(await reread(b.ledger)).toBe("p1 p2 p3 new");
  expect(b.store.reads).toMatchObject([{ after: 3, through: 4 }]);
});

test("nothing is kept between the record of an erasure and its end", async () => {
  const [a, b] = twoServers();
  await appendMany(a.ledger, "c", 2);
  await reread(b.ledger);
  await a.ledger.erasures.record(request("c", 1));
  expect(await reread(b.ledger)).toBe("p1 p2 R");
  await a.ledger.erasures.finishPending();
  expect(await reread(b.ledger)).toBe("- p2 R");
});

test("a load that brings erased entries and no further record replaces what was kept", async () => {
  const { ledger } = ledgerWorld();
  const { ledger: copy } = ledgerWorld();
  await appendMany(ledger, "c", 2);
  await loadSnapshot(copy, "c", await snapshotOf(ledger, "c"));
  await reread(ledger);
  await erase(copy, "c", 1);
  await loadSnapshot(ledger, "c", await snapshotOf(copy, "c"));
  await ledger.erasures.finishPending();
  expect(await reread(ledger)).toBe("- p2 R");
});

test("a page that was under way during an erasure is not kept", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 2);
  await read(ledger);
  delayNextPage(store, () => erase(ledger, "c", 1));
  await read(ledger);
  expect(ledger.cached.bytes).toBe(0);
  expect(await reread(ledger)).toBe("- p2 R");
});

test("a page that was under way while its damage was found is not kept", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 2);
  await read(ledger);
  changePayload(store, "p2", "q2");
  delayNextPage(store, () => damageOf(ledger, "c"));
  await read(ledger);
  store.editPage = (page) => page;
  expect(await damageOf(ledger, "c")).toEqual([]);
  expect(await reread(ledger)).toBe("p1 p2");
});

test("a page that was under way during a truncation is neither served nor kept", async () => {
  const copy = await SharedCopy.of(sharedWorld());
  const { ledger, store } = copy.world;
  await copy.append(["1", "2", "3"]);
  await read(ledger);
  delayNextPage(store, () => copy.truncate(1).then(() => copy.append(["4", "5"])));
  expect(await reread(ledger)).toBe("1 4 5");
});

test("a load that replaces the log replaces what was kept of it", async () => {
  const { ledger, store } = ledgerWorld();
  const { ledger: copy } = ledgerWorld();
  await appendMany(ledger, "c", 2);
  await loadSnapshot(copy, "c", await snapshotOf(ledger, "c"));
  await appendMany(copy, "c", 1);
  changePayload(store, "p1", "q1");
  expect(await reread(ledger)).toBe("q1 p2");
  store.editPage = (page) => page;
  await loadSnapshot(ledger, "c", await snapshotOf(copy, "c"));
  expect(await read(ledger)).toBe("p1 p2 p3");
});

test("erased text leaves the memory without a further read, at other servers with the news", async () => {
  const news: StoreNews[] = [];
  const [a, b] = twoServers(news);
  await appendMany(a.ledger, "c", 2);
  for (const { ledger } of [a, b]) await reread(ledger);
  await b.ledger.erasures.record(request("c", 1));
  expect(b.ledger.cached.bytes).toBe(0);
  await a.ledger.erasures.finishPending();
  expect(a.ledger.cached.bytes).toBe(0);

  await reread(b.ledger);
  await erase(a.ledger, "c", 2);
  news[1]?.erased("c");
  expect(b.ledger.cached.bytes).toBe(0);
});

test.each(["reconnected", "rolledBack", "damageChanged"] as const)(
  "%s has the database read again",
  async (event) => {
    const news: StoreNews[] = [];
    const [{ ledger, store }] = twoServers(news);
    await appendMany(ledger, "c", 2);
    await reread(ledger);
    changePayload(store, "p2", "q2");
    await news[0]?.[event]();
    expect(await read(ledger)).toBe("p1 q2");
  },
);

test("verification reads the store, and damaged bytes are not served after they were put right", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 3);
  changePayload(store, "p2", "q2");
  expect(await reread(ledger)).toBe("p1 q2 p3");
  expect(await damageOf(ledger, "c")).not.toEqual([]);
  expect(await factsOf(read(ledger))).toMatchObject({ reason: "ENTRY_DAMAGED" });
  expect(await reread(ledger, { afterSequence: 2n })).toBe("p3");
  // This reads the hash of the damaged entry.
  await read(ledger, { afterSequence: 2n, key: "none" });
  store.editPage = (page) => page;
  expect(await damageOf(ledger, "c")).toEqual([]);
  expect(await reread(ledger)).toBe("p1 p2 p3");
  changePayload(store, "p2", "q2");
  expect(await damageOf(ledger, "c")).not.toEqual([]);
});

test("a page with a gap is not kept", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 3);
  await reread(ledger, { newestFirst: true, limit: 1 });
  store.editPage = (page) => page.filter(({ sequence }) => sequence !== 2);
  expect(await factsOf(read(ledger, { key: "", newestFirst: true }))).toMatchObject({
    reason: "ENTRY_MISSING",
  });
  store.editPage = (page) => page;
  expect(await read(ledger)).toBe("p1 p2 p3");
});

test("a repair replaces what was kept of the entry", async () => {
  const { ledger, store } = sharedWorld();
  await appendMany(ledger, "c", 2);
  const state = await ledger.replicas.acquire("c");
  const [original] = await ledger.replicas.rows(state, { after: 0, through: 1, bytesMax: 1 });
  changePayload(store, "p1", "q1");
  expect(await reread(ledger)).toBe("q1 p2");
  const commit = store.commit.bind(store);
  spyOn(store, "commit").mockImplementation((written) => {
    store.editPage = (page) => page;
    return commit(written);
  });
  expect(await ledger.replicas.repairs.repair(state, 1, original, false)).toMatchObject({ isWritten: true });
  expect(await read(ledger)).toBe("p1 p2");
});

test("a copy in a cluster serves neither uncommitted nor truncated entries", async () => {
  const copy = await SharedCopy.of(sharedWorld());
  const { ledger } = copy.world;
  await copy.append(["1", "2", "3"]);
  await reread(ledger);
  await copy.append(["uncommitted"], { isCommitted: false });
  expect(await reread(ledger)).toBe("1 2 3");
  await copy.truncate(1);
  await copy.append(["4", "5"]);
  expect(await reread(ledger)).toBe("1 4 5");
  expect(ledger.cached.hits).toBeGreaterThan(1);
});

test("an entry whose commit has failed is not served", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 1);
  await reread(ledger);
  store.faults.push({ kind: "fails", failure: "io", written: false });
  await factsOf(append(ledger, "c", { payload: "lost" }));
  await append(ledger, "c", { payload: "p2" });
  expect(await read(ledger)).toBe("p1 p2");
});

test.each([
  ["another caller that reads again and again", "other", 3],
  ["a scan of the same caller", "own", 2],
])("the cache keeps its size, and %s does not empty it", async (_, id, times) => {
  divideMemory(memoryBytesMin);
  const { ledger, store } = ledgerWorld();
  const own = { holder: { id: "own" } };
  await appendMany(ledger, "c", 3);
  await reread(ledger, own);
  const payload = new Uint8Array(60_000);
  for (let index = 0; index < (1.2 * shares.readCacheBytes) / payload.length; index += 1) {
    await append(ledger, `large/${index}`, { payload });
    for (let time = 0; time < times; time += 1) await get(ledger, `large/${index}`, { holder: { id } });
  }
  expect(ledger.cached.bytes).toBeWithin(0.9 * shares.readCacheBytes, shares.readCacheBytes + 1);
  store.reads.length = 0;
  expect([await read(ledger, own), store.reads]).toEqual(["p1 p2 p3", []]);
});

test("a context that is read once takes no memory, and a long one a bounded part", async () => {
  divideMemory(memoryBytesMin);
  const { ledger } = ledgerWorld();
  await appendMany(ledger, "c", 200);
  await read(ledger);
  expect(ledger.cached.bytes).toBe(0);
  for (const key of ["", "facts"]) await reread(ledger, { key, newestFirst: true });
  for (let key = 0; key < 100; key += 1) await read(ledger, { key: `key ${key}` });
  expect(ledger.cached.bytes).toBeWithin(1, shares.readCacheBytes / 32 + 1);
});

test("a context that is appended to and no longer read leaves the cache", async () => {
  const { ledger } = ledgerWorld();
  const isCachedAfter = async (appends: number): Promise<boolean> => {
    const batch = Array.from({ length: 100 }, () => ({ payload: "p" }));
    for (let left = appends; left > 0; left -= batch.length) await appendBatch(ledger, "c", batch);
    return ledger.cached.bytes > 0;
  };
  await appendMany(ledger, "c", 1);
  await reread(ledger);
  expect(await isCachedAfter(1000)).toBe(true);
  await get(ledger, "c", { limit: 1 });
  expect([await isCachedAfter(1000), await isCachedAfter(200)]).toEqual([true, false]);
});

test("a new trace needs no store until it is erased", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, trace, 2);
  await append(ledger, trace, { payload: "late" });
  store.reads.length = 0;
  expect([await read(ledger, {}, trace), store.reads]).toEqual(["p1 p2 late", []]);
  await erase(ledger, trace, 1);
  expect(ledger.cached.bytes).toBe(0);
  expect(await read(ledger, {}, trace)).toBe("- p2 late R");
});

test("a new trace is not kept if another server erases it before its commit is answered", async () => {
  const news: StoreNews[] = [];
  const [a, b] = twoServers(news);
  const commit = a.store.commit.bind(a.store);
  spyOn(a.store, "commit").mockImplementationOnce(async (written) => {
    const result = await commit(written);
    await erase(b.ledger, trace, 1);
    news[0]?.changed(trace);
    news[0]?.erased(trace);
    return result;
  });
  await append(a.ledger, trace);
  expect(a.ledger.cached.bytes).toBe(0);
});

test("new traces have a bounded memory of their own, which the oldest leave", async () => {
  divideMemory(memoryBytesMin);
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "c", 3);
  await reread(ledger);
  const bytesBefore = ledger.cached.bytes;
  const payload = "x".repeat(20_000);
  const count = Math.ceil((1.2 * shares.readCacheBytes) / payload.length);
  for (let number = 1; number <= count; number += 1) await append(ledger, traceOf(number), { payload });
  expect(ledger.cached.bytes - bytesBefore).toBeWithin(
    0.9 * shares.newTracesBytes,
    shares.newTracesBytes + 1,
  );
  const storeReadsFor = async (contextId: string): Promise<number> => {
    store.reads.length = 0;
    await read(ledger, {}, contextId);
    return store.reads.length;
  };
  expect(await Array.fromAsync(["c", traceOf(count), trace], storeReadsFor)).toEqual([0, 0, 1]);
});
