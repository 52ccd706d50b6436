import { expect, setDefaultTimeout, test } from "bun:test";
import { rowsIn } from "../../../src/core/attribute-names.ts";
import { attributesContextId } from "../../../src/core/own-contexts.ts";
import { NameRecords } from "../../../src/readers/attribute-names/name-records.ts";
import { patienceMs } from "../../support/until.ts";
import { CatalogCluster, type CatalogNode } from "./catalog-cluster.ts";

setDefaultTimeout(2 * patienceMs);

test("all nodes have a change of attribute names once it is acknowledged, also with their leader dead", async () => {
  using cluster = new CatalogCluster();
  const { outsider } = await cluster.begin();
  const recordsAt = ({ ledger, parts }: CatalogNode): NameRecords =>
    new NameRecords({ ledger, clock: parts.clock, hasOthers: true });
  const usersIn = async (all: readonly NameRecords[]): Promise<unknown[]> =>
    await Promise.all(all.map(async (records) => rowsIn(await records.load())[0]?.names.user));
  const running = cluster.nodes.map(recordsAt);
  expect(await usersIn(running)).toEqual(running.map(() => undefined));
  await recordsAt(outsider).add({ service: "shop", prefix: "", action: "set", names: { user: "who" } }, "");
  expect(await usersIn(running)).toEqual(running.map(() => "who"));

  const [first] = await cluster.world.ordered(attributesContextId);
  const leader = cluster.nodes.find(({ nodeId }) => nodeId === first?.nodeId) ?? expect.unreachable();
  leader.kill();
  const started = cluster.nodes.filter((node) => node !== leader).map(recordsAt);
  expect(await usersIn(started)).toEqual(started.map(() => "who"));
  expect(started.map(({ failure }) => failure)).toEqual(started.map(() => undefined));
});
