/**
 * Two ledgers on one store, in the orders that make one of them wrong about a head.
 *
 * @module
 */

import { expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { packHashes } from "../../src/core/hasher.ts";
import type { OtherWriters, StoreNews } from "../../src/record/ledger/store-port.ts";
import { completedSubtrees } from "../../src/record/proofs/completed-subtrees.ts";
import { parseHeadRecord } from "../../src/core/tlog/records.ts";
import { wholeLog } from "../store/sample-rows.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { RecordingSink } from "../support/ledger-sink.ts";
import { until } from "../support/until.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import {
  append,
  appendBatch,
  entriesOf,
  factsOf,
  get,
  hasher,
  type LedgerWorld,
  ledgerWorld,
  payloadText,
} from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { sized } from "../support/sized.ts";

/** Neither learns what the other does, unless the test tells it by `news`. */
function twoWriters(news: StoreNews[] = []): [LedgerWorld, LedgerWorld] {
  const shared = createMemoryStore();
  const others: OtherWriters = {
    ...{ durability: { copies: 2, holders: 3 }, doesUpkeep: true, beginReading: () => async () => {} },
    ...{
      takeTurn: (contextId) => shared.head(contextId),
      passTurn() {},
      tell: (told) => news.push(told),
    },
  };
  const world = (): LedgerWorld => ledgerWorld({ store: new FaultyStore(shared), others });
  return [world(), world()];
}

async function payloads({ ledger }: LedgerWorld, contextId = "c"): Promise<string[]> {
  return (await entriesOf(ledger, contextId)).map(payloadText);
}

test("a commit without an answer is not acknowledged because the other's entry has its place", async () => {
  const a = ledgerWorld();
  const b = ledgerWorld({ store: a.store });
  await append(a.ledger, "c", { payload: "1" });
  await append(b.ledger, "c", { payload: "of b" });
  a.store.faults.push({ kind: "fails", failure: "unknown", written: false });
  expect(await factsOf(append(a.ledger, "c", { payload: "of a" }))).toMatchObject({
    reason: "OUTCOME_UNKNOWN",
  });
  expect(await payloads(b)).toEqual(["1", "of b"]);
});

test("nor because it can be read, where that does not show that it is durable", async () => {
  const [a] = twoWriters();
  a.store.faults.push({ kind: "fails", failure: "unknown", written: true });
  expect(await factsOf(append(a.ledger, "c"))).toMatchObject({ reason: "OUTCOME_UNKNOWN" });
});

test("appends follow what the other has added, in their order, and other contexts notice nothing", async () => {
  const [a, b] = twoWriters();
  await Promise.all([append(a.ledger, "c", { payload: "1" }), append(a.ledger, "d")]);
  await append(b.ledger, "c", { payload: "2", receivedLamport: 50n });
  const answers = await Promise.all(
    ["c", "d", "c"].map((id, i) => append(a.ledger, id, { payload: `a${i}` })),
  );
  expect(answers.map(({ sequence, lamport }) => `${sequence} ${lamport}`)).toEqual(["3 52", "2 2", "4 53"]);
  expect(answers[0]).toMatchObject({ copies: 2, holders: 3 });
  expect(await payloads(b)).toEqual(["1", "2", "a0", "a2"]);
});

test("a key that the other stores while it is queued is answered with the other's entry", async () => {
  const [a, b] = twoWriters();
  a.store.hold();
  const batch = appendBatch(a.ledger, "c", [
    { idempotencyKey: "k" },
    { payload: "new" },
    { idempotencyKey: "k" },
  ]);
  const retry = append(a.ledger, "c", { idempotencyKey: "k" });
  const reused = factsOf(append(a.ledger, "c", { idempotencyKey: "l", payload: "other" }));
  await nextTurn();
  await appendBatch(b.ledger, "c", [{ idempotencyKey: "k" }, { idempotencyKey: "l" }]);
  a.store.release();
  const answers = [...(await batch), await retry].map(
    ({ sequence, duplicate }) => `${sequence} ${duplicate}`,
  );
  expect(answers).toEqual(["1 true", "3 false", "1 true", "1 true"]);
  expect(await reused).toMatchObject({ reason: "IDEMPOTENCY_KEY_REUSED", sequence: 2 });
  expect(a.ledger.queued).toEqual({ entries: 0, bytes: 0 });
});

test("a key is looked up again if the head moves while the answer to the look-up is on its way", async () => {
  const [a, b] = twoWriters();
  await append(a.ledger, "c");
  const answered = Promise.withResolvers<void>();
  const find = a.store.findByIds.bind(a.store);
  a.store.findByIds = (log, ids) => find(log, ids).then((found) => answered.promise.then(() => found));
  a.store.hold();
  const plain = append(a.ledger, "c");
  const keyed = append(a.ledger, "c", { idempotencyKey: "k" });
  await nextTurn();
  await append(b.ledger, "c", { idempotencyKey: "k" });
  a.store.release();
  await plain;
  answered.resolve();
  expect(await keyed).toMatchObject({ sequence: 2, duplicate: true });
});

test("reads and checkpoints have what the other has acknowledged and signed", async () => {
  const [a, b] = twoWriters();
  const log = { kind: "context", contextId: "c" } as const;
  for (let size = 1; size <= 4; size += 1) {
    const [writer, reader] = size % 2 === 0 ? [a, b] : [b, a];
    await append(writer.ledger, "c");
    const { root } = await writer.ledger.integrity.checkpoint(log);
    expect((await get(reader.ledger, "c")).entries).toHaveLength(size);
    const tile = await reader.ledger.integrity.tile(log, { level: 0, index: 0, width: size });
    expect(tile.bytes).toHaveLength(32 * size);
    expect(await reader.ledger.integrity.checkpoint(log)).toMatchObject({ size, root });
  }
});

test("a watch is woken by a hint and by a poll, and ends when the store has lost what it sent", async () => {
  const news: StoreNews[] = [];
  const [a, b] = twoWriters(news);
  const sink = new RecordingSink();
  const request = {
    contextId: "c",
    key: "",
    from: { sequence: 0 },
    heartbeatMs: 0,
    resets: true,
    proofs: false,
  };
  (await a.ledger.watch(request, sink)).wake();
  await append(b.ledger, "c");
  const first = await b.store.head("c");
  news[0]?.changed("c");
  await until("the hint has woken it", () => sink.sequences.length === 1);
  await append(b.ledger, "c");
  await news[0]?.poll();
  await until("the poll has woken it", () => sink.sequences.length === 2);
  a.store.head = async () => first;
  expect((await get(a.ledger, "c")).latestSequence).toBe(1);
  expect(sink.events.at(-1)).toBe("ended WATCH_RESTARTED");
});

test.each(["read", "verification"])(
  "a %s under way when the store loses entries is of what is left, and finds no damage",
  async (kind) => {
    const news: StoreNews[] = [];
    const [a] = twoWriters(news);
    await append(a.ledger, "c");
    const left = await a.store.head("c");
    await append(a.ledger, "c");
    a.store.editPage = (page) => {
      a.store.head = () => nextTurn().then(() => left);
      a.store.editPage = (rows) => rows.filter(({ sequence }) => sequence === 1);
      news[0]?.rolledBack();
      return a.store.editPage(page);
    };
    if (kind === "read") return expect(await payloads(a)).toHaveLength(1);
    const steps = await Array.fromAsync(
      a.ledger.integrity.verify({ kind: "context", contextId: "c" }, undefined),
    );
    expect(steps.at(-1)).toMatchObject({ head: { size: 1 }, damaged: 0 });
  },
);

test("an older leaf never follows the other's newer one in the log of logs", async () => {
  const [a, b] = twoWriters();
  await append(a.ledger, "c");
  a.store.hold();
  const updating = a.ledger.updateNodeLog();
  await nextTurn();
  await append(b.ledger, "c");
  await b.ledger.updateNodeLog();
  a.store.release();
  await updating;
  const leaves = await a.store.read({ ...wholeLog, log: (await a.store.head(""))?.log ?? 0 });
  expect(leaves.map(({ wire }) => parseHeadRecord(wire).size)).toEqual([2]);
});

test("nor does one of a proof that has waited while a new generation began", async () => {
  const [a, b] = twoWriters();
  await a.ledger.updateNodeLog();
  await append(a.ledger, "c");
  const proving = a.ledger.integrity.contextEvidence("c");
  await nextTurn();
  const signed = [{ contextId: "", generation: 2, size: 0, root: new Uint8Array(32) }];
  await b.store.commit({ rows: [], heads: [], signed });
  await append(b.ledger, "c");
  await a.clock.advance(1000);
  expect(await proving).toMatchObject({ generation: 2, head: { size: 2 } });
});

test("in whatever order the store answers: each key once, each writer in order, each proof right", async () => {
  const call = fc.record({
    isFirst: fc.boolean(),
    key: fc.constantFrom("", "", "k", "l", "m"),
    reads: fc.boolean(),
  });
  const property = fc.property(fc.scheduler(), fc.array(call, { maxLength: 12 }), async (order, calls) => {
    const [a, b] = twoWriters();
    const late =
      <Args extends unknown[], T>(work: (...args: Args) => Promise<T>) =>
      (...args: Args) =>
        order.schedule(Promise.resolve()).then(() => order.schedule(work(...args)));
    for (const { store } of [a, b]) {
      store.head = late(store.head.bind(store));
      store.findByIds = late(store.findByIds.bind(store));
      store.commit = late(store.commit.bind(store));
    }
    const began: number[] = [];
    const answers = await order.waitFor(
      Promise.all(
        calls.map(async ({ isFirst, key, reads }, i) => {
          const { ledger } = isFirst ? a : b;
          await order.schedule(Promise.resolve());
          if (reads) await get(ledger, "c");
          began.push(i);
          const answer = await append(ledger, "c", { idempotencyKey: key, payload: key || `${i}` });
          return { ...answer, root: (await ledger.prove("c", [answer]))[0]?.root };
        }),
      ),
    );
    const stored = await order.waitFor(payloads(a));
    expect(stored.toSorted()).toEqual([...new Set(calls.map(({ key }, i) => key || `${i}`))].sort());
    for (const [i, { sequence, root }] of answers.entries()) {
      expect(stored[sequence - 1]).toBe(calls[i]?.key || `${i}`);
      const head = b.ledger.integrity.treeHead(
        { kind: "context", contextId: "c" },
        BigInt(sequence),
        "rfc6962",
      );
      expect(root).toEqual((await order.waitFor(head)).root);
    }
    for (const side of [true, false]) {
      const own = began.filter((i) => calls[i]?.isFirst === side && answers[i]?.duplicate === false);
      const sequences = own.map((i) => answers[i]?.sequence ?? 0);
      expect(sequences).toEqual(sequences.toSorted((x, y) => x - y));
    }
  });
  await fc.assert(property, { numRuns: sized(60, 150) });
});

function entries(count: number): { payload: string }[] {
  return Array.from({ length: count }, (_, index) => ({ payload: `p${index}` }));
}

test("a writer does not read its own leaves back after its first subtree", async () => {
  const [a] = twoWriters();
  const read = spyOn(a.store, "contentHashes");
  for (let batch = 0; batch < 8; batch += 1) await appendBatch(a.ledger, "c", entries(100));
  expect(a.store.commits.flatMap(({ subtrees = [] }) => subtrees)).toHaveLength(3);
  expect(read).toHaveBeenCalledTimes(1);
});

test("subtrees are those of the stored rows, whoever wrote them and whichever commits failed", async () => {
  const step = fc.tuple(
    fc.constantFrom("a", "a", "a", "b", "lost", "unanswered"),
    fc.constantFrom(1, 64, 128, 255, 300),
  );
  const property = fc.property(fc.array(step, { minLength: 8, maxLength: 12 }), async (steps) => {
    const [a, b] = twoWriters();
    await append(a.ledger, "c", { payload: "first" });
    for (const [kind, count] of steps) {
      const fails = kind === "lost" || kind === "unanswered";
      if (fails) a.store.faults.push({ kind: "fails", failure: "unknown", written: kind === "unanswered" });
      const appending = appendBatch((kind === "b" ? b : a).ledger, "c", entries(count));
      await (fails ? factsOf(appending) : appending);
    }
    const log = (await a.store.head("c"))?.log ?? 0;
    const stored = await a.store.read({ ...wholeLog, log, entriesMax: 9999 });
    const rows = stored.map((row) => ({ ...row, log, key: "", findableId: undefined }));
    const wanted = await completedSubtrees(rows, a.store, hasher);
    expect(await a.store.subtreeRoots(log, 1, 0, 99)).toEqual(packHashes(wanted.map(({ root }) => root)));
  });
  await fc.assert(property, { seed: 20, numRuns: 20 });
});

test("a spread update of the log of logs takes few commits in a shared store", async () => {
  const [{ ledger, store, clock }] = twoWriters();
  await Promise.all(Array.from({ length: 200 }, (_, index) => append(ledger, `c${index}`)));
  let isDone = false;
  const spread = { ms: 10_000, signal: new AbortController().signal };
  const updating = ledger.updateNodeLog(spread).finally(() => (isDone = true));
  await until("the update has ended", () => clock.advance(10).then(() => isDone));
  await updating;
  expect(store.commits.flatMap((commit) => commit.logged?.length ?? [])).toEqual([128, 72]);
});
