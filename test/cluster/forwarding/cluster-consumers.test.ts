import { expect, test } from "bun:test";
import { ClusterConsumers } from "../../../src/cluster/forwarding/cluster-consumers.ts";
import type { ClusterParts } from "../../../src/cluster/forwarding/cluster-parts.ts";
import type { PeerRequest } from "../../../src/cluster/peers/messages.ts";
import { ConsumerStore } from "../../../src/record/consumers/consumer-store.ts";
import type { ConsumerRow } from "../../../src/core/consumer.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import { outcome } from "../../access/guarded-server.ts";
import { memoryTable, rowOf } from "../../consumers/table-contract.ts";

/** Three nodes that call each other directly. The clock of `b` is behind. */
function threeNodes(writeCopies: WriteCopies = "majority") {
  const down = new Set<string>();
  /** Each answers when its promise resolves. */
  const silent = new Map<string, Promise<void>>();
  const time = { nowNs: 100_000_000_000n };
  const nodeOf = (selfId: string) => {
    const rows = new Map<string, ConsumerRow>();
    const clock = { nowNs: () => time.nowNs - (selfId === "b" ? 5_000_000_000n : 0n) };
    const view = {
      selfId,
      hasExchanged: true,
      roster: () => ["a", "b", "c"],
      isAlive: () => true,
      isSilent: (nodeId: string) => silent.has(nodeId),
      nameOf: String,
    };
    const call = async (
      nodeId: "a" | "b" | "c",
      _: string,
      { method, body, hops }: PeerRequest<"forward">,
    ): Promise<object> => {
      await silent.get(nodeId);
      if (down.has(nodeId)) throw new Error("unreachable");
      return {
        body: await new Map(nodes[nodeId].table.answers).get(method)?.(body, {
          hops,
          signal: new AbortController().signal,
        }),
      };
    };
    const parts = { view, clock, relays: { call } } as unknown as ClusterParts;
    const table = new ClusterConsumers(parts, memoryTable(rows), writeCopies);
    const store = new ConsumerStore(table, clock);
    return {
      rows,
      table,
      store,
      save: (cursor: string) => store.save({ name: "n", prefix: "", key: "", cursor }, ""),
      catchUp: () => table.catchUp(new AbortController().signal),
    };
  };
  const nodes = { a: nodeOf("a"), b: nodeOf("b"), c: nodeOf("c") };
  return { ...nodes, down, silent, time };
}

test("the last save is found through a node that missed it, whatever the clocks say", async () => {
  const { a, b, c, down } = threeNodes();
  await a.save("first");
  down.add("c");
  await b.save("second");
  down.clear();
  down.add("b");
  expect(c.rows.get("n")?.cursor).toBe("first");
  expect((await c.store.get("n")).cursor).toBe("second");
});

test("a minority refuses, unless one copy is enough", async () => {
  for (const [writeCopies, expected] of [
    ["majority", "TOO_FEW_COPIES"],
    ["1", "OK"],
  ] as const) {
    const { a, down } = threeNodes(writeCopies);
    down.add("b").add("c");
    expect(await outcome(a.save("first"))).toBe(expected);
  }
});

test("a deletion holds when a node returns with the row, and leaves nothing in the end", async () => {
  const { a, b, c, down, time } = threeNodes();
  await a.save("first");
  down.add("c");
  await a.store.delete("n");
  time.nowNs += 3_600_000_000_000n;
  for (const node of [a, b]) await node.catchUp();
  down.clear();
  for (const node of [a, b, c, a, b, c]) {
    expect(await outcome(c.store.get("n"))).toBe("CONSUMER_NOT_FOUND");
    await node.catchUp();
  }
  expect([a, b, c].map(({ rows }) => rows.size)).toEqual([0, 0, 0]);
});

test("a new node copies all rows, over several pages", async () => {
  const { a, b, c } = threeNodes();
  for (let index = 0; index < 1200; index += 1)
    (index % 3 === 0 ? a : b).rows.set(`n${index}`, rowOf(`n${index}`, 1n));
  await c.catchUp();
  expect(c.rows).toEqual(new Map([...a.rows, ...b.rows]));
});

test("consumers wait for a silent node only if they need it", async () => {
  const { a, c, down, silent } = threeNodes();
  const { promise, resolve: wake } = Promise.withResolvers<void>();
  silent.set("c", promise);
  await a.save("first");
  expect((await a.table.find("n"))?.cursor).toBe("first");
  down.add("b");
  const saved = a.save("second");
  setImmediate(wake);
  await saved;
  expect(c.rows.get("n")?.cursor).toBe("second");
});
