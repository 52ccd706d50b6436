import { expect } from "bun:test";
import type { LedgerClient } from "../../src/client/index.ts";

/** Checks that the server of `reader` sees each change by `writer` at once. */
export async function expectLatest(writer: LedgerClient, reader: LedgerClient): Promise<void> {
  const expectValues = async (...values: string[]): Promise<void> => {
    for (const options of [
      { prefix: "values/" },
      { context: "values/1" },
      { prefix: "values/", key: ["x", "y"] },
    ]) {
      const { entries } = await reader.latest(options);
      expect(entries.map(({ entry }) => entry.text())).toEqual(values);
    }
  };
  await writer.append("values/1", "x", "x1");
  await writer.append("values/1", "y", "y1");
  await expectValues("x1", "y1");
  await writer.append("values/1", "x", "x2");
  await expectValues("y1", "x2");
  await writer.erase("values/1", { from: 3n, to: 3n });
  await expectValues("x1", "y1");
  await writer.erase("values/1", "all");
  await expectValues();
}

/** Checks filters with `=` among so many entries that the server of `reader` asks the index. */
export async function expectFiltered(writer: LedgerClient, reader: LedgerClient): Promise<void> {
  const options = { prefix: "plans/", where: { "json.plan": "rare" } };
  const expectMatches = async (all: number, current: number): Promise<void> => {
    expect((await reader.count(options)).count).toBe(all);
    expect(await Array.fromAsync(reader.scan(options))).toHaveLength(all);
    expect((await reader.latest(options)).entries).toHaveLength(current);
  };
  const entries = Array.from({ length: 600 }, (_, at) => ({
    key: `k${at}`,
    payload: { plan: at === 550 ? "rare" : "usual" },
  }));
  for (const contextId of ["plans/1", "plans/2"]) await writer.appendBatch(contextId, entries);
  await expectMatches(2, 2);
  await writer.append("plans/3", "k", { plan: "rare" });
  await writer.append("plans/2", "k550", { plan: "usual" });
  await expectMatches(3, 2);
  await writer.erase("plans/2", { from: 601n, to: 601n });
  await expectMatches(3, 3);
}
