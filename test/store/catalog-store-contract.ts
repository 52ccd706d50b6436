import { expect, test } from "bun:test";
import { pagesOf } from "../../src/indexes/catalog/pages.ts";
import {
  type CatalogStore,
  rowFlags,
  type RowQuery,
  type StaleMark,
  type WrittenRow,
} from "../../src/record/store/catalog-store.ts";
import { allIds } from "../../src/record/store/catalog/row-pages.ts";
import { allRows, byBytes, catalogRow, Draws, emptied, manifest, writeNext } from "./sample-catalog.ts";

/** The tests may share one store. */
export function testCatalogStoreContract(open: () => CatalogStore): void {
  test("refuses a write or a clearing of another version", async () => {
    const store = await emptied(open());
    const { version } = await store.state();
    const written = await Promise.all(
      ["a", "b"].map((id) => store.write({ version, manifest, rows: [catalogRow(id)] })),
    );
    expect(written.filter(Boolean)).toHaveLength(1);
    expect(await store.clear(version)).toBe(false);
    expect(await store.state()).toEqual({ version: version + 1, manifest, isUsable: true });
    expect(await allRows(store)).toHaveLength(1);
  });

  test("clears rows, keys and marks, but not those of a later write", async () => {
    const store = await emptied(open());
    const rows = Array.from({ length: 300 }, (_, at) => catalogRow(`old/${at}`, { keys: [1] }));
    await writeNext(store, { rows, staleKeys: [1] });
    const { version } = await store.state();
    const clearing = store.clear(version);
    while ((await store.state()).version === version) await Bun.sleep(1);
    expect((await store.state()).manifest).toHaveLength(0);
    await writeNext(store, { rows: [catalogRow("new", { keys: [2] })] });
    expect(await clearing).toBe(true);
    expect((await allRows(store)).map(({ id }) => id)).toEqual(["new"]);
    expect([await store.usedKeys([1, 2]), await store.countMarks()]).toEqual([[2], 0]);
  });

  test("counts the rows of a range by their keys", async () => {
    const store = await emptied(open());
    const rows = Array.from({ length: 90 }, (_, at) =>
      catalogRow(`${"abc"[at % 3]}/${at}`, { keys: [at % 2, 7] }),
    );
    await writeNext(store, { rows });
    const range = { from: Buffer.from("b"), to: Buffer.from("c") };
    const counts = [[], [0], [7], [1, 7, 9]].map((keys) => store.countRows(keys, range));
    expect(await Promise.all(counts)).toEqual([0, 15, 30, 45]);
  });

  test("tallies rows by their flags, and names those that the columns leave open", async () => {
    const store = await emptied(open());
    const columns = {
      a: [1, 10, 20],
      b: [35, 12, 14],
      c: [35, 5, 15],
      d: [129, 11, 11],
      e: [35, 1, 9],
    } as const;
    const rows = Object.entries(columns).map(([id, [flags, firstMs, lastMs]]) =>
      catalogRow(id, { flags, firstMs, lastMs }),
    );
    await writeNext(store, { rows });
    const tallyOf = async (flags: number, limit: number): Promise<string[]> => {
      const groups = await store.tally({ flags, during: { firstMs: 10, lastMs: 20 }, limit });
      const listed = groups.filter((group) => group.flags !== rowFlags.unlisted);
      return listed.map((group) => group.unsureId ?? `${group.count} of ${group.flags}`).toSorted();
    };
    expect(await tallyOf(0, 9)).toEqual(["1 of 1", "1 of 35", "c", "d"]);
    expect(await tallyOf(0, 1)).toEqual(["1 of 1"]);
    expect(await tallyOf(rowFlags.flagged, 9)).toEqual(["1 of 35", "c"]);
  });

  test("counts and lists conversations by their last time, and gives rows with their times", async () => {
    const store = await emptied(open());
    const never = Number.MAX_SAFE_INTEGER;
    const rows = [
      catalogRow("a", { flags: 1, firstMs: 10, lastMs: 30 }),
      catalogRow("b", { flags: 3, firstMs: 12, lastMs: 20, body: Buffer.alloc(9000, 1) }),
      catalogRow("c", { flags: 1, firstMs: 25, lastMs: 29 }),
      catalogRow("gap", { flags: 1, firstMs: 0, lastMs: never }),
      catalogRow("part", { flags: 0, firstMs: 20, lastMs: 21 }),
    ];
    await writeNext(store, { rows });
    const ranges = Array.from({ length: 11 }, (_, at) => ({ fromMs: 20 + at, toMs: 30 + at }));
    expect(await store.countEnding(ranges)).toEqual([2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 1]);
    const query = { fromMs: 20, toMs: never + 1, firstMsMax: 12, limit: 9 };
    expect(await store.rowsEnding(query)).toEqual([
      { id: "b", lastMs: 20 },
      { id: "a", lastMs: 30 },
      { id: "gap", lastMs: never },
    ]);
    expect(await store.rowsEnding({ ...query, limit: 1 })).toEqual([{ id: "b", lastMs: 20 }]);
    for (const ids of [undefined, rows.map(({ id }) => id)]) {
      const found: unknown[] = [];
      const wishes = { ids, order: "id", limit: 2, withLines: false, withTimes: true } as const;
      for await (const page of pagesOf((after) => store.rows({ ...wishes, after })))
        found.push(...page.rows.map(({ id, body, times }) => ({ id, bytes: body.length, ...times })));
      expect(found).toEqual(
        rows.map(({ id, body, firstMs, lastMs }) => ({ id, bytes: body.length, firstMs, lastMs })),
      );
    }
  });

  test("finds marks by their key, also after their rows were marked", async () => {
    const store = await emptied(open());
    const marks = ["a", "b", "cc"].map((id) => ({ id, key: id.length, first: 1, last: 1 }));
    await writeNext(store, { rows: [catalogRow("a", { keys: [7] })], marks, staleKeys: [7] });
    expect(await store.marksWith(1, 1)).toHaveLength(1);
    await writeNext(store, { unmarked: ["b"] });
    expect((await store.marksWith(1, 9)).map(({ id }) => id)).toEqual(["a"]);
  });

  test("returns rows of megabytes", async () => {
    const store = await emptied(open());
    const large = new Uint8Array(2_200_000).fill(7);
    const rows = [catalogRow("a", { body: large }), catalogRow("b", { line: large }), catalogRow("c")];
    await writeNext(store, { rows });
    for (const order of ["id", "tokens"] as const) {
      const query = { order, limit: 9, withLines: true };
      expect(Bun.deepEquals(await allRows(store, query), expectedRows(rows, query))).toBe(true);
    }
  });

  test.each([1, 2])("follows random writes and queries (seed %d)", async (seed) => {
    const store = await emptied(open());
    const draws = new Draws(seed);
    const rows = new Map<string, WrittenRow>();
    const marks = new Map<string, StaleMark>();
    const mark = ({ id, first, last }: StaleMark): void => {
      const old = marks.get(id) ?? { first, last };
      marks.set(id, { id, first: Math.min(first, old.first), last: Math.max(last, old.last) });
    };
    for (let round = 0; round < 6; round++) {
      const write = draws.write();
      await writeNext(store, write);
      const { version } = await store.state();
      for (const id of write.deleted) rows.delete(id);
      for (const row of write.rows) rows.set(row.id, row);
      for (const id of write.unmarked) marks.delete(id);
      write.marks.forEach(mark);
      for (const { id, keys } of rows.values())
        if (keys.some((key) => write.staleKeys.includes(key))) mark({ id, first: version, last: version });

      const sorted = [...marks.values()].toSorted(byBytes);
      const [ids, keys, [range = allIds]] = [draws.ids(150), draws.keys(20), draws.ranges()];
      expect(await store.countMarks()).toBe(marks.size);
      expect(await store.marks(range, 7)).toEqual(sorted.filter(({ id }) => isIn(id, [range])).slice(0, 7));
      expect((await store.marksOf(ids)).toSorted(byBytes)).toEqual(
        sorted.filter(({ id }) => ids.includes(id)),
      );
      const used = new Set([...rows.values()].flatMap((row) => row.keys));
      expect(new Set(await store.usedKeys(keys))).toEqual(used.intersection(new Set(keys)));
      for (let asked = 0; asked < 15; asked++) {
        const query = draws.query();
        expect([query, await allRows(store, query)]).toEqual([
          query,
          expectedRows([...rows.values()], query),
        ]);
      }
    }
  });
}

function expectedRows(rows: readonly WrittenRow[], query: RowQuery): Awaited<ReturnType<typeof allRows>> {
  const { order, ids, keys, during, ranges = [allIds], flags = 0, updatedSinceNs = 0n } = query;
  return rows
    .filter((row) => isIn(row.id, ranges) && (ids?.includes(row.id) ?? true))
    .filter((row) => keys?.some((key) => row.keys.includes(key)) ?? true)
    .filter((row) => (row.flags & flags) === flags && row.updatedAtNs >= updatedSinceNs)
    .filter((row) => during === undefined || (row.lastMs >= during.firstMs && row.firstMs <= during.lastMs))
    .map((row) => ({
      id: row.id,
      body: row.body,
      line: query.withLines ? row.line : undefined,
      rank: order === "id" ? 0n : BigInt(row[order]),
    }))
    .toSorted((a, b) => (order === "id" ? byBytes(a, b) : Number(b.rank - a.rank) || byBytes(b, a)));
}

function isIn(id: string, ranges: NonNullable<RowQuery["ranges"]>): boolean {
  const bytes = Buffer.from(id);
  return ranges.some(({ from, to }) => bytes.compare(from) >= 0 && bytes.compare(to) < 0);
}
