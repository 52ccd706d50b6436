import { expect, test } from "bun:test";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { postgresReads } from "../../src/record/store/postgres/reads.ts";
import { until } from "../support/until.ts";

test.each([
  ["Gets share a query only until it is sent", true, ["secret", "secret", "erased"]],
  ["watchers share a query until it is answered", false, ["secret", "secret", "secret"]],
])("%s", async (_, mayWait, expected) => {
  const answered = Promise.withResolvers<void>();
  let stored = "secret";
  let queries = 0;
  const query = async (): Promise<unknown[]> => {
    queries += 1;
    const rows = [[1n, Buffer.alloc(32), Buffer.from(stored)]];
    await answered.promise;
    return rows;
  };
  const reads = postgresReads(query as Query, () => 0);
  const read = async (): Promise<string> => {
    const [entry] = await reads.read({ log: 1, after: 0, through: 1, entriesMax: 1, bytesMax: 1, mayWait });
    return new TextDecoder().decode(entry?.wire);
  };
  const early = [read(), read()];
  await until("the query is sent", () => queries > 0);
  stored = "erased";
  const late = read();
  answered.resolve();
  expect<string[]>(await Promise.all([...early, late])).toEqual(expected);
  expect(queries).toBe(new Set(expected).size);
});
