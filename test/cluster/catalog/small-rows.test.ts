import { expect, test } from "bun:test";
import { readRow } from "../../../src/indexes/catalog/read-row.ts";
import { fetchSmall, joinSmall, readSmallRows } from "../../../src/indexes/catalog/small-rows.ts";
import { input } from "../../support/ledger-world.ts";
import { CatalogCluster } from "./catalog-cluster.ts";

test("a node reads a batch of small contexts whether it stores them or not", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, outsider } = await cluster.begin();
  const ids = ["chat", "other/1", "other/2"];
  for (const id of ids) {
    const payload = JSON.stringify({ role: "user", content: `hello from ${id}` });
    await second.ledger.appendBatch(id, [input({ payload }), input({ payload })], { minCopies: 0 });
  }
  const expected = await Promise.all(ids.map((id) => readRow(second.call, id)));
  expect(expected.map(({ row }) => row.kind)).toEqual(ids.map(() => "conversation"));
  for (const node of [leader, outsider]) {
    const call = { ...node.call, ledger: node.catalog.parts.ledger };
    const small = await Promise.all(
      ids.map(async (id) => (await fetchSmall(call, id)) ?? expect.unreachable()),
    );
    expect(await readSmallRows(call, joinSmall(small))).toEqual(expected);
  }
});
