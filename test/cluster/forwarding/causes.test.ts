import { expect, test } from "bun:test";
import { causesOf } from "../../../src/core/causes.ts";
import { entriesOf, input } from "../../support/ledger-world.ts";
import { ClusterWorld } from "../support/cluster-world.ts";

const causes = [{ contextId: "facts", sequence: 7, contentHash: new Uint8Array(32).fill(7) }];
const own = { minCopies: 0 };

test("the leader stores the causes that another node has looked up", async () => {
  const world = new ClusterWorld({ nodes: 2, holders: 1 });
  await world.node(2).ledger.append("c", input({ causes }), own);
  await world.node(2).ledger.appendBatch("c", [input(), input({ causes })], own);
  expect((await entriesOf(world.node(1).local, "c")).map(causesOf)).toEqual([causes, [], causes]);
});
