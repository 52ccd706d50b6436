import { expect, test } from "bun:test";
import { IdFilters } from "../../src/store/id-filters.ts";
import { sampleRow } from "./sample-rows.ts";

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
