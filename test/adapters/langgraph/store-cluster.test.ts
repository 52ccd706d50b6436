import { expect, setDefaultTimeout, test } from "bun:test";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startNode, untilBalanced } from "../../cluster/catalog/node-processes.ts";
import { scrape } from "../../support/scrape.ts";
import { patienceMs, until } from "../../support/until.ts";

setDefaultTimeout(6 * patienceMs);

test("a store answers completely while one of three nodes is dead, and fails while two are", async () => {
  await using first = await startNode("a", undefined, {});
  await using second = await startNode("b", first, {});
  await using third = await startNode("c", first, {});
  await untilBalanced([first, second, third]);
  const writer = new LedgerStore({ client: first.client });
  const namespaces = [["a"], ["b"], ["c"]];
  for (const namespace of namespaces) await writer.put(namespace, "k", { text: "bell" });
  const untilDead = (count: number): Promise<unknown> =>
    until(`${count} nodes count as dead`, async () => {
      return (await scrape(first.url)).value('converge_ledger_members{state="dead"}') === count;
    });

  await third.kill();
  await untilDead(1);
  for (const options of [{}, { query: "bell" }, { query: "kayak" }])
    expect(await writer.search([], options)).toHaveLength(3);
  expect(await writer.listNamespaces()).toEqual(namespaces);

  await second.kill();
  await untilDead(2);
  const store = new LedgerStore({
    client: createLedgerClient({ url: first.url, retryMs: 0 }),
    indexWaitMs: 0,
  });
  await expect(store.search([])).rejects.toThrow("did not answer");
  await expect(store.search([], { query: "bell" })).rejects.toThrow("would miss items");
  await expect(store.listNamespaces()).rejects.toThrow("did not answer");
});
