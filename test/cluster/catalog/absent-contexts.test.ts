import { expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { getDefaults } from "../../../src/record/ledger/ledger-api.ts";
import type { GetResult } from "../../../src/record/ledger/reader.ts";
import { input } from "../../support/ledger-world.ts";
import { patienceMs } from "../../support/until.ts";
import { CatalogCluster, type CatalogNode } from "./catalog-cluster.ts";

setDefaultTimeout(2 * patienceMs);

const contextIds = Array.from({ length: 12 }, (_, at) => `chats/${at}/@feedback`);

function readAll(ledger: CatalogNode["source"]["parts"]["ledger"]): Promise<GetResult[]> {
  return Promise.all(contextIds.map((contextId) => ledger.get({ ...getDefaults, contextId })));
}

test("feedback that does not exist costs one call to each node for all chats", async () => {
  using cluster = new CatalogCluster();
  const { outsider } = await cluster.begin();
  const expected = await readAll(outsider.ledger);
  const calls = spyOn(outsider.parts.peers, "call");
  expect(await readAll(outsider.source.parts.ledger)).toEqual(expected);
  const asked = calls.mock.calls.flatMap(([, , request]) => ("method" in request ? request.method : []));
  expect(asked).toEqual(["stored-contexts", "stored-contexts", "stored-contexts"]);
});

test("feedback that only one node stores is read by all", async () => {
  using cluster = new CatalogCluster({ replicas: 1, writeCopies: "majority" });
  const { leader } = await cluster.begin();
  for (const id of contextIds.slice(0, 6)) await leader.ledger.append(id, input({}), { minCopies: 0 });
  for (const { source } of cluster.nodes) {
    const sizes = (await readAll(source.parts.ledger)).map(({ entries }) => entries.length);
    expect(sizes).toEqual(contextIds.map((_, at) => (at < 6 ? 1 : 0)));
  }
});

test.each(["does not answer", "is not balanced"])(
  "no feedback counts as absent if a node %s",
  async (state) => {
    using cluster = new CatalogCluster();
    const { third, outsider } = await cluster.begin();
    const { peers, view } = outsider.parts;
    const [call, placedAmong] = [peers.call.bind(peers), view.placedAmong.bind(view)];
    if (state === "is not balanced")
      view.placedAmong = (nodeId) => (nodeId === third.nodeId ? undefined : placedAmong(nodeId));
    else
      peers.call = (nodeId, kind, request, options) =>
        nodeId === third.nodeId && "method" in request && request.method === "stored-contexts"
          ? Promise.reject(new Error("refused"))
          : call(nodeId, kind, request, options);
    const reads = spyOn(outsider.ledger, "get");
    await readAll(outsider.source.parts.ledger);
    expect(reads).toHaveBeenCalledTimes(contextIds.length);
  },
);
