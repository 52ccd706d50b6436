import { expect, test } from "bun:test";
import { createHash } from "node:crypto";
import type { IndexStore, SegmentRow } from "../../src/record/store/index-store.ts";

/** Returns rows whose bytes depend on `seed` and their number. */
export function sampleSegment(seed: number, lengths: readonly number[]): SegmentRow[] {
  return lengths.map((outputLength, number) => ({
    number,
    bytes: new Uint8Array(createHash("shake128", { outputLength }).update(`${seed} ${number}`).digest()),
  }));
}

export function readSegment(
  store: IndexStore,
  index: string,
  segment: number,
  rows: readonly SegmentRow[],
): Promise<(Uint8Array | undefined)[]> {
  return store.read(
    index,
    rows.map(({ number }) => ({ segment, number })),
  );
}

/** The tests share a store; each has indexes of its own. */
export function testIndexStoreContract(storeOf: () => IndexStore): void {
  const manifest = Uint8Array.of(1, 0, 255);
  const empty = new Uint8Array(0);
  const small = sampleSegment(1, [5, 0, 9]);

  test("an unknown index is empty", async () => {
    const store = storeOf();
    expect(await store.state("unknown")).toEqual({ version: 0, manifest: empty });
    expect(await store.segments("unknown")).toEqual([]);
    expect(await store.read("unknown", [{ segment: 1, number: 0 }])).toEqual([undefined]);
    expect(await store.read("unknown", [])).toEqual([]);
    await store.drop("unknown", 1);
  });

  test("a publication needs the current version, and adds 1", async () => {
    const store = storeOf();
    expect(await store.publish("versions", 1, manifest)).toBe(false);
    expect(await store.publish("versions", 0, manifest)).toBe(true);
    expect(await store.publish("versions", 0, manifest)).toBe(false);
    expect(await store.state("versions")).toEqual({ version: 1, manifest });
    expect(await store.publish("versions", 1, empty)).toBe(true);
    expect(await store.state("versions")).toEqual({ version: 2, manifest: empty });
  });

  test("one of several publications of a version wins", async () => {
    const store = storeOf();
    const won = await Promise.all([0, 1, 2].map((n) => store.publish("race", 0, Uint8Array.of(n))));
    expect(won.filter(Boolean)).toHaveLength(1);
    expect((await store.state("race")).manifest).toEqual(Uint8Array.of(won.indexOf(true)));
  });

  test("rows of any size come back in the order of their addresses", async () => {
    const store = storeOf();
    const segment = Number.MAX_SAFE_INTEGER;
    const rows = sampleSegment(2, [0, 700_000, ...Array.from({ length: 300 }, (_, n) => 13 * n), 0]);
    expect(await store.stage("sizes", 0, segment, rows)).toBe(true);
    const asked = [...rows.toReversed(), { number: 999, bytes: undefined }, ...rows.slice(5, 6)];
    const addresses = asked.map(({ number }) => ({ segment, number }));
    expect(await store.read("sizes", addresses)).toEqual(asked.map(({ bytes }) => bytes));
    expect(await store.segments("sizes")).toEqual([segment]);
    expect((await store.state("sizes")).version).toBe(0);
  });

  test("a row that is staged again is replaced, and the caller's arrays stay usable", async () => {
    const store = storeOf();
    const rows = sampleSegment(3, [4, 4, 4]);
    await store.stage("again", 0, 1, small);
    await store.stage("again", 0, 1, rows);
    (await readSegment(store, "again", 1, rows))[0]?.fill(0);
    expect(await readSegment(store, "again", 1, rows)).toEqual(rows.map(({ bytes }) => bytes));
    expect(rows).toEqual(sampleSegment(3, [4, 4, 4]));
  });

  test("no row is staged under another version", async () => {
    const store = storeOf();
    await store.publish("fenced", 0, manifest);
    for (const version of [0, 2]) {
      expect(await store.stage("fenced", version, 1, small)).toBe(false);
      expect(await store.stage("fenced", version, 1, [])).toBe(false);
    }
    expect(await store.stage("fenced", 1, 1, [])).toBe(true);
    expect(await store.segments("fenced")).toEqual([]);
  });

  test("a staging that a publication overtakes writes nothing afterwards", async () => {
    const store = storeOf();
    const rows = sampleSegment(4, Array<number>(40).fill(60_000));
    const staging = store.stage("overtaken", 0, 1, rows);
    await store.publish("overtaken", 0, manifest);
    await store.drop("overtaken", 1);
    await staging;
    expect(await store.segments("overtaken")).toEqual([]);
  });

  test("a drop takes all rows of one segment of one index", async () => {
    const store = storeOf();
    const rows = sampleSegment(5, Array<number>(256).fill(900));
    for (const segment of [2 ** 40, 0, 7]) await store.stage("drop", 0, segment, rows);
    await store.stage("drop-other", 0, 7, small);
    await store.drop("drop", 7);
    expect(await store.segments("drop")).toEqual([0, 2 ** 40]);
    expect(await readSegment(store, "drop", 7, rows)).toEqual(rows.map(() => undefined));
    expect(await readSegment(store, "drop", 0, rows)).toEqual(rows.map(({ bytes }) => bytes));
    expect(await readSegment(store, "drop-other", 7, small)).toEqual(small.map(({ bytes }) => bytes));
  });
}
