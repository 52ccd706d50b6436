import { expect } from "bun:test";
import type { ConsumerTable } from "../../src/record/consumers/consumer-table.ts";
import type { ConsumerRow } from "../../src/core/consumer.ts";

export function rowOf(name: string, savedAtNs: bigint, cursor = `at ${savedAtNs}`): ConsumerRow {
  return { name, prefix: "é/", key: "", cursor, savedAtNs, isDeleted: false };
}

/** Holds for the empty table of every engine. */
export async function expectTableContract(table: ConsumerTable): Promise<void> {
  const time = 1_800_000_000_000_000_001n;
  const put = (row: ConsumerRow): Promise<void> => table.change({ kind: "put", row });
  for (const name of ["a/😀", "a/\uffff", "b", "a"]) await put(rowOf(name, time));
  await put(rowOf("a", time + 1n));
  await put(rowOf("a", time - 1n));
  expect(await table.find("a")).toEqual(rowOf("a", time + 1n));
  expect(await table.list({ startAfter: "a", limit: 2 })).toEqual([
    rowOf("a/\uffff", time),
    rowOf("a/😀", time),
  ]);
  expect([await table.count(""), await table.count("a/"), await table.count("c")]).toEqual([4, 2, 0]);
  await table.change({ kind: "drop", row: rowOf("a", time) });
  await table.change({ kind: "drop", row: rowOf("b", time) });
  expect([(await table.find("a"))?.name, await table.find("b")]).toEqual(["a", undefined]);
  const marker = { ...rowOf("a", time + 2n), isDeleted: true };
  await put(marker);
  expect(await table.find("a")).toEqual(marker);
}

/** Returns a table in memory. Its names must be ASCII. */
export function memoryTable(rows: Map<string, ConsumerRow> = new Map()): ConsumerTable {
  return {
    find: async (name) => rows.get(name),
    list: async ({ startAfter, limit }) =>
      [...rows.values()]
        .filter(({ name }) => name > startAfter)
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .slice(0, limit),
    count: async (namePrefix) => [...rows.keys()].filter((name) => name.startsWith(namePrefix)).length,
    async change({ kind, row }) {
      const storedAtNs = rows.get(row.name)?.savedAtNs ?? -1n;
      if (kind === "put" && row.savedAtNs > storedAtNs) rows.set(row.name, row);
      if (kind === "drop" && row.savedAtNs >= storedAtNs) rows.delete(row.name);
    },
  };
}
