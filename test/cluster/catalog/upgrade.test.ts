import { expect, setDefaultTimeout, test } from "bun:test";
import { earlierMark, makeEarlier } from "../../catalog/earlier-catalog.ts";
import { rowsIn, viewOf } from "../../catalog/fresh-reading.ts";
import { patienceMs } from "../../support/until.ts";
import { CatalogCluster, signal } from "./catalog-cluster.ts";

setDefaultTimeout(2 * patienceMs);

test("a node upgrades its rows of all nodes, and an erasure on another one empties an outdated row", async () => {
  using cluster = new CatalogCluster();
  const [node = expect.unreachable(), other = expect.unreachable()] = cluster.nodes;
  for (const name of ["a", "b", "c", "d", "e"]) await other.say(name, name);
  await node.users();
  await makeEarlier(node.rows, ["c", "d", "e"]);
  const all = { contextId: "a", from: undefined, to: undefined, by: "", reason: "", idempotencyKey: "" };
  await other.erasures.erase(all, signal);
  expect(await node.storedUsers()).toEqual(["b"]);
  const rows = await rowsIn(await viewOf(node.call));
  expect(rows.map(({ id }) => id)).toEqual(["b", "c", "d", "e"]);
  expect(rows.filter(({ line }) => line.summary.firstQuestion.startsWith(earlierMark))).toEqual([]);
});
