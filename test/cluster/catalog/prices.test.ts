import { expect, setDefaultTimeout, test } from "bun:test";
import { anonymous } from "../../../src/record/access/caller.ts";
import { Pass } from "../../../src/record/access/pass.ts";
import { ReservedContexts } from "../../../src/record/access/reserved-contexts.ts";
import { pricesContextId } from "../../../src/core/own-contexts.ts";
import type { PricedStep } from "../../../src/readers/prices/pricer.ts";
import { Prices } from "../../../src/readers/prices/prices.ts";
import { patienceMs } from "../../support/until.ts";
import { CatalogCluster } from "./catalog-cluster.ts";

setDefaultTimeout(2 * patienceMs);

const call: PricedStep = {
  kind: "model",
  model: "gpt-4o",
  tokens: { input: 1e6, output: 0 },
  cost: undefined,
  timeMs: 0,
};

test.each([true, false])("all nodes estimate alike, also with one dead; own price: %p", async (isOwn) => {
  using cluster = new CatalogCluster();
  const { ledger, parts } = (await cluster.begin()).outsider;
  const prices = new Map(cluster.nodes.map((node) => [node, new Prices(node.ledger, node.parts.clock)]));
  const expectEverywhere = async (cost: number): Promise<void> => {
    for (const ofNode of prices.values()) expect((await ofNode.load()).costOf(call)).toBe(cost);
  };
  await expectEverywhere(2.5);
  const pass = new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) });
  if (isOwn) await new Prices(ledger, parts.clock).set(pass, { model: "gpt-4o", input: 1, output: 1 });
  await expectEverywhere(isOwn ? 1 : 2.5);
  const [first] = await cluster.world.ordered(pricesContextId);
  const leader = cluster.nodes.find(({ nodeId }) => nodeId === first?.nodeId) ?? expect.unreachable();
  leader.kill();
  prices.delete(leader);
  await expectEverywhere(isOwn ? 1 : 2.5);
});

test("a list that one node loads applies on all", async () => {
  using cluster = new CatalogCluster();
  const { ledger, parts } = (await cluster.begin()).outsider;
  const pass = new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) });
  const models = [{ id: "gpt-4o", match: { equals: "gpt-4o" }, prices: { input_mtok: 7 } }];
  const file = JSON.stringify([{ id: "openai", model_match: { contains: "gpt" }, models }]);
  await new Prices(ledger, parts.clock).loadList(pass, Buffer.from(file));
  for (const node of cluster.nodes)
    expect((await new Prices(node.ledger, node.parts.clock).load()).costOf(call)).toBe(7);
});
