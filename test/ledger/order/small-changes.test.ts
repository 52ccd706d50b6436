import { describe, expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { assert } from "../../../src/core/assert.ts";
import type { DamageList } from "../../../src/record/damage/damage-list.ts";
import { Ledger } from "../../../src/record/ledger/ledger.ts";
import type { FollowRequest } from "../../../src/record/ledger/order/follow-port.ts";
import { usualPage } from "../../../src/record/ledger/order/untaken-pages.ts";
import type { Store, StoredEntry } from "../../../src/record/ledger/store-port.ts";
import { DamageError, toStoreError } from "../../../src/record/store/sqlite-failure.ts";
import { erase } from "../../erasure/erasing.ts";
import { FaultyStore } from "../../support/ledger-store.ts";
import { append, appendBatch, ledgerWorld } from "../../support/ledger-world.ts";
import { createMemoryStore } from "../../support/memory-store.ts";
import { caughtUp } from "../../support/order-reader.ts";

type RangeReader = Required<Pick<Store, "readRanges">>;

class OpenLedger extends Ledger {
  get damage(): DamageList {
    return this.inside.damage;
  }
}

interface RangesWorld {
  readonly ledger: OpenLedger;
  readonly store: FaultyStore & RangeReader;
  /** Starts a ledger on the same data that reads change by change. */
  readonly plainLedger: () => Ledger;
}

function rangesWorld(): RangesWorld {
  const inner = createMemoryStore();
  const readRanges = inner.readRanges?.bind(inner);
  assert(readRanges !== undefined, "a file reads ranges");
  const store = Object.assign(new FaultyStore(inner), { readRanges });
  const plainLedger = (): Ledger => ledgerWorld({ store: new FaultyStore(inner) }).ledger;
  return { ledger: ledgerWorld({ store }, (parts) => new OpenLedger(parts)).ledger, store, plainLedger };
}

/** The contexts take turns. Returns the entries as a follower names them. */
async function fillInTurns(
  ledger: Ledger,
  contexts: number,
  rounds: number,
  payload = "job",
): Promise<string[]> {
  const texts: string[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    const ids = Array.from({ length: contexts }, (_, index) => `c${index}`);
    await Promise.all(ids.map((id) => append(ledger, id, { key: "job", payload })));
    texts.push(...ids.map((id) => `${id}:${round}`));
  }
  return texts;
}

/** The events that tell of erased entries depend on the ends of pages, so it lists those entries singly. */
async function deliveredBy(ledger: Ledger, request: Partial<FollowRequest>): Promise<object> {
  const { events } = await caughtUp(ledger, request);
  const erased = events.flatMap(({ news }) =>
    news.kind === "erased"
      ? Array.from({ length: news.through - news.after }, (_, at) => `${news.contextId}:${news.through - at}`)
      : [],
  );
  return { others: events.filter(({ news }) => news.kind !== "erased"), erased: erased.toSorted() };
}

describe("where contexts take turns", () => {
  test.each(["", "job"])("a follower of the key %j reads the store once for a page", async (key) => {
    const { ledger, store } = rangesWorld();
    const expected = await fillInTurns(ledger, 250, 4);
    const readRanges = spyOn(store, "readRanges");
    const readsBefore = store.reads.length;
    expect((await caughtUp(ledger, { key })).texts).toEqual(expected);
    expect([readRanges.mock.calls.length, store.reads.length - readsBefore]).toEqual([4, 0]);
  });

  test("a read holds about the bytes of one page", async () => {
    const { ledger, store } = rangesWorld();
    const payload = "x".repeat(50_000);
    const expected = await fillInTurns(ledger, 30, 1, payload);
    const readRanges = spyOn(store, "readRanges");
    expect((await caughtUp(ledger)).texts).toEqual(expected);
    const reads = await Array.fromAsync(readRanges.mock.results, ({ value }) => value as StoredEntry[][]);
    const perPage = Math.ceil(usualPage.bytes / payload.length);
    expect(reads.map(({ length }) => length)).toEqual(Array.from({ length: 30 / perPage }, () => perPage));
  });

  test("a read that fails or lacks an entry skips none", async () => {
    const { ledger, store } = rangesWorld();
    const expected = await fillInTurns(ledger, 5, 2);
    const { readRanges } = store;
    store.readRanges = async (...read) => (await readRanges(...read)).with(1, []);
    expect((await caughtUp(ledger)).texts).toEqual(expected);
    store.readRanges = () => Promise.reject(toStoreError("read", new DamageError("bad")));
    expect((await caughtUp(ledger)).texts).toEqual(expected);
  });

  test("an entry that is known to be damaged is a failure, although the store returns it", async () => {
    const { ledger, store } = rangesWorld();
    await fillInTurns(ledger, 3, 1);
    const { log = 0 } = (await store.head("c1")) ?? {};
    await ledger.damage.verified("c1", log, { damaged: [{ sequence: 1, detail: "changed" }], intact: [] });
    expect((await caughtUp(ledger)).texts).toEqual(["c0:1", "ENTRY_DAMAGED c1:0-1", "c2:1"]);
  });

  test("entries, tombstones and cursors are those of reads change by change", async () => {
    const step = fc.record({
      contextId: fc.constantFrom("a/1", "a/2", "a/3", "b"),
      keys: fc.array(fc.constantFrom("x", "y"), { minLength: 1, maxLength: 3 }),
      bytes: fc.constantFrom(10, 10, 10, 100_000),
      erasesFirst: fc.constantFrom(false, false, true),
    });
    const check = fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
      const { ledger, plainLedger } = rangesWorld();
      for (const { contextId, keys, bytes, erasesFirst } of steps) {
        const entries = keys.map((key) => ({ key, payload: "x".repeat(bytes) }));
        const [first] = await appendBatch(ledger, contextId, entries);
        if (erasesFirst) await erase(ledger, contextId, first?.sequence);
      }
      const plain = plainLedger();
      for (const request of [{}, { prefix: "a/", key: "x" }])
        expect(await deliveredBy(ledger, request)).toEqual(await deliveredBy(plain, request));
    });
    await fc.assert(check, { numRuns: 15 });
  });
});
