/** One of three nodes has just crashed, and gossip still calls it alive. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { startNode, untilBalanced } from "./catalog/node-processes.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(6 * patienceMs);

test("the first erasure is carried out and names the silent node, and the first token is issued", async () => {
  // With this timing, the node is called dead only after the calls below.
  const options = { flags: ["--gossip-timing", "wan", "--index", "none"] };
  await using a = await startNode("a", undefined, options);
  await using b = await startNode("b", a, options);
  await using c = await startNode("c", a, options);
  const nodes = new Map(Object.entries({ a, b, c }));
  await untilBalanced([a, b, c]);
  await a.client.append("chat", "note", "a card number");
  const { holders } = await a.client.cluster.status("chat");
  const silent = holders.find(({ isHome }) => !isHome)?.name ?? "";
  await nodes.get(silent)?.kill();
  nodes.delete(silent);
  const [one = a, other = a] = nodes.values();

  const [{ pending }] = await Promise.all([
    one.client.erase("chat", 1),
    other.client.access.issue("reader", ["read:*"]),
  ]);

  expect(pending.map(({ node }) => node)).toEqual([silent]);
  for (const { client } of [one, other]) {
    const [entry] = await Array.fromAsync(client.get("chat", { read: "any", limit: 1 }));
    expect([entry?.sequence, entry?.payload.length, entry?.erased !== undefined]).toEqual([1n, 0, true]);
  }
});
