/**
 * What both stores do with entries that repeat each other.
 *
 * @module
 */

import { expect, test } from "bun:test";
import type { NewRow, Store } from "../../src/record/ledger/store-port.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { summaryOf } from "./heap-model.ts";
import { historiesOf, photoNamed, spanRow, textNamed, tombstoneOf, traceOf } from "./repeating-rows.ts";
import { sampleHead, wholeLog } from "./sample-rows.ts";
import { noValues, type ValueCounts } from "./value-counts.ts";

export interface CountedStore extends AsyncDisposable {
  readonly store: Store;
  counts(): Promise<ValueCounts>;
}

/** Stores each as a trace of one span. */
export async function storeTraces(
  store: Store,
  contents: readonly (string | Uint8Array)[],
  key?: string,
): Promise<NewRow[]> {
  const rows = contents.map((content) => spanRow(store.newLog(), 1, content, key));
  for (const row of rows) expect((await store.commit(traceOf([row]))).kind).toBe("committed");
  return rows;
}

/** The reads run at the same time, because the stores treat such reads differently. */
export async function expectWhole(store: Store, rows: readonly NewRow[]): Promise<void> {
  const read = ({ log, sequence }: NewRow) =>
    store.read({ ...wholeLog, log, after: sequence - 1, through: sequence, mayWait: true });
  expect(summaryOf((await Promise.all(rows.map(read))).flat())).toBe(summaryOf(rows));
}

export function eraseRows(store: Store, rows: readonly NewRow[]): Promise<void> {
  return store.erase(rows.map((row) => ({ log: row.log, tombstones: [tombstoneOf(row)] })));
}

export function testSharedValues(open: () => Promise<CountedStore>): void {
  test.each(["span", "log"])("a history is stored once across entries with the key %s", async (key) => {
    await using opened = await open();
    const rows = await storeTraces(opened.store, historiesOf("chat", 20), key);
    await expectWhole(opened.store, rows);
    const longest = Math.max(...rows.map(({ wire }) => wire.length));
    const { chunkBytes, strays } = await opened.counts();
    expect(chunkBytes).toBeWithin(0.6 * longest, 1.4 * longest);
    expect(strays).toBe(0);
  });

  test("other keys and short entries share nothing", async () => {
    await using opened = await open();
    await storeTraces(opened.store, historiesOf("chat", 5), "message");
    await storeTraces(opened.store, [textNamed("short", 1500), textNamed("short", 1500)]);
    expect(await opened.counts()).toEqual(noValues);
  });

  test("every kind of read gives whole entries, and counts their whole size", async () => {
    await using opened = await open();
    const { store } = opened;
    const log = store.newLog();
    const rows = [1, 2, 3, 4].map((sequence) => spanRow(log, sequence, photoNamed("a", 150_000)));
    await store.commit(traceOf(rows));
    expect((await opened.counts()).chunkBytes).toBeWithin(100_000, 250_000);
    const range = { ...wholeLog, log };
    expect(summaryOf(await store.read({ ...range, bytesMax: 300_000 }))).toBe(summaryOf(rows.slice(0, 2)));
    expect(summaryOf(await store.read({ ...range, key: "span", newestFirst: true }))).toBe(
      summaryOf(rows.toReversed()),
    );
    const lengths = await store.read({ ...range, lengthsOnly: true });
    expect(lengths.map(({ wire }) => wire.length)).toEqual(rows.map(({ wire }) => wire.length));
    const found = await store.findByIds(log, [`e${log}.3`]);
    expect(summaryOf([...found.values()])).toBe(summaryOf(rows.slice(2, 3)));
  });

  test("bytes that look like the shared form, or that repeat themselves, come back as they were", async () => {
    await using opened = await open();
    const { store } = opened;
    const photo = photoNamed("a", 90_000);
    const lookalike = Buffer.concat([Buffer.alloc(5), Bun.zstdCompressSync(photo)]);
    const rows = [lookalike, lookalike, lookalike.subarray(0, 300), Buffer.from(photo.repeat(9))].map(
      (wire) => ({
        ...spanRow(store.newLog(), 1, ""),
        findableId: undefined,
        wire,
      }),
    );
    for (const row of rows) await store.commit(traceOf([row]));
    await expectWhole(store, rows);
    await eraseRows(store, rows);
    expect(await opened.counts()).toEqual(noValues);
  });

  test("a value goes with its last reference, in whatever order entries are erased", async () => {
    await using opened = await open();
    const { store } = opened;
    const instructions = textNamed("instructions");
    const contents = ["a", "b"].flatMap((chat) =>
      historiesOf(chat, 6).map((history) => instructions + history),
    );
    const left = await storeTraces(store, contents);
    for (const random = new SeededRandom(1); left.length > 0;) {
      await eraseRows(store, left.splice(random.below(left.length), 1));
      await expectWhole(store, left);
      expect((await opened.counts()).strays).toBe(0);
    }
    expect(await opened.counts()).toEqual(noValues);
  });

  test("the erasure of one span of a trace leaves the others whole", async () => {
    await using opened = await open();
    const { store } = opened;
    await storeTraces(store, [textNamed("history", 30_000)]);
    const log = store.newLog();
    const rows = [1, 2, 3].map((sequence) => spanRow(log, sequence, textNamed("history", 30_000)));
    await store.commit(traceOf(rows));
    expect((await opened.counts()).values).toBeGreaterThan(0);
    await eraseRows(store, rows.splice(1, 1));
    await expectWhole(store, rows);
    await eraseRows(store, rows);
    expect(await opened.counts()).toEqual(noValues);
  });

  test("a load that is discarded, and a commit that comes too late, leave no values", async () => {
    await using opened = await open();
    const { store } = opened;
    const [kept] = (await storeTraces(store, [photoNamed("kept", 90_000)])) as [NewRow];
    const before = await opened.counts();
    const [staged, late] = ["staged", "late"].map((name) =>
      spanRow(store.newLog(), 1, photoNamed("kept", 90_000) + photoNamed(name)),
    ) as [NewRow, NewRow];
    await store.commit({ rows: [staged], heads: [] });
    expect((await opened.counts()).values).toBeGreaterThan(before.values);
    while (await store.discard(staged.log, 0));
    const heads = [{ contextId: `trace-${kept.log}`, from: undefined, to: sampleHead(late.log, 1) }];
    await store.commit({ rows: [late], heads });
    expect(await opened.counts()).toEqual(before);
    await expectWhole(store, [kept]);
  });
}
