import { expect, spyOn, test } from "bun:test";
import type { Commit } from "../../src/record/ledger/store-port.ts";
import { IdFilters } from "../../src/record/store/id-filters.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { openSqliteStore, type SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { sampleHead, sampleRow, sampleTombstone, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const ids = Array.from({ length: 20 }, (_, index) => `id ${index}`);
const others = Array.from({ length: 1000 }, (_, index) => `other ${index}`);

function filled(): IdFilters {
  const filters = new IdFilters();
  filters.begin(7);
  filters.note({ rows: ids.map((id, index) => sampleRow(7, index + 1, { id })), heads: [] });
  return filters;
}

test("a filter passes every id of its log, and few others", () => {
  const filters = filled();
  expect(ids.filter((id) => filters.mayHave(7, id))).toEqual(ids);
  expect(others.filter((id) => filters.mayHave(7, id)).length).toBeLessThan(20);
  expect(filters.mayHave(8, "other 0")).toBe(true);
});

test.each<[string, (filters: IdFilters) => void]>([
  ["a tombstone", (filters) => filters.note({ rows: [sampleRow(7, 21, { key: "" })], heads: [] })],
  ["a repair", (filters) => filters.note({ rows: [], heads: [], also: [{ row: sampleRow(7, 1) }] })],
  ["a later log in its slot", (filters) => filters.begin(7 + 2 ** 17)],
])("after %s the file decides", (_, change) => {
  const filters = filled();
  change(filters);
  expect(others.filter((id) => filters.mayHave(7, id))).toEqual(others);
});

test("the later ids of a long log are in the shared filter, until that is emptied", () => {
  const filters = new IdFilters(1000);
  const note = (log: number, some: readonly string[]): void =>
    filters.note({ rows: some.map((id, index) => sampleRow(log, index + 1, { id })), heads: [] });
  const passing = (log: number, some: readonly string[]): number =>
    some.filter((id) => filters.mayHave(log, id)).length;
  const unknown = others.map((id) => `${id}?`);
  for (const log of [1, 2, 3]) filters.begin(log);
  note(1, others);
  note(2, ids);
  expect(passing(1, others)).toBe(1000);
  expect(passing(1, unknown)).toBeLessThan(50);
  note(3, others);
  expect([passing(1, unknown), passing(3, unknown), passing(2, ids)]).toEqual([1000, 1000, 20]);
  expect(passing(2, unknown)).toBeLessThan(20);
});

/** Returns the commit of entries `after + 1` to `latest`, whose ids are not ASCII. */
function growth(log: number, after: number, latest: number): Commit {
  const sequences = Array.from({ length: latest - after }, (_, index) => after + index + 1);
  const from = after === 0 ? undefined : sampleHead(log, after);
  return {
    rows: sequences.map((sequence) => sampleRow(log, sequence, { id: `é${sequence}` })),
    heads: [{ contextId: `c${log}`, from, to: sampleHead(log, latest) }],
  };
}

async function countFound(store: SqliteStore, log: number, some: readonly string[]): Promise<number> {
  let found = 0;
  for (const id of some) found += (await store.findByIds(log, [id])).size;
  return found;
}

test("after a restart the filters are filled from the file, and miss no id", async () => {
  using directory = temporaryDirectory();
  const open = (): Promise<SqliteStore> =>
    openSqliteStore({ directory: directory.path, workerUrl, synchronous: "OFF" });
  let store = await open();
  const [long, busy, loaded, erased] = [store.newLog(), store.newLog(), store.newLog(), store.newLog()];
  await store.commit(growth(long, 0, 300));
  for (const log of [busy, loaded, erased]) await store.commit(growth(log, 0, 3));
  await store.close();
  store = await open();
  // These stay in the tail.
  await store.commit(growth(long, 300, 310));
  await store.abort();
  store = await open();
  try {
    using searches = spyOn(SqliteReader.prototype, "findByIds");
    const stored = Array.from({ length: 310 }, (_, index) => `é${index + 1}`);
    expect(await countFound(store, long, stored)).toBe(310);
    searches.mockClear();
    expect(await countFound(store, long, others)).toBe(0);
    expect(searches.mock.calls.length).toBeLessThan(50);

    const committing = store.commit(growth(busy, 3, 4));
    await store.findByIds(busy, ["new"]);
    await committing;
    expect(await countFound(store, busy, stored)).toBe(4);

    const { rows, heads } = growth(loaded, 3, 5);
    await store.commit({ rows, heads: [] });
    await store.findByIds(loaded, ["new"]);
    await store.commit({ rows: [], heads });
    expect(await countFound(store, loaded, stored)).toBe(5);

    const tombstone = sampleTombstone(erased, 2, "é2");
    await store.findByIds(erased, ["new"]);
    await store.erase([{ log: erased, tombstones: [tombstone] }]);
    expect(await countFound(store, erased, ["é1", "é2", tombstone.findableId ?? ""])).toBe(3);
  } finally {
    await store.close();
  }
});
