import { describe, expect, test } from "bun:test";
import {
  markNumberMax,
  noHashPrefix,
  OrderCursors,
  shortId,
} from "../../../src/record/ledger/order/order-cursor.ts";
import { input } from "../../support/ledger-world.ts";
import { caughtUp, OrderReader } from "../../support/order-reader.ts";
import { until } from "../../support/until.ts";
import { type ReplicatedNode, ReplicatedWorld } from "../support/replicated-world.ts";

const rules = { nodes: 5, replicas: 3, writeCopies: "majority" } as const;
const contextIds = Array.from({ length: 8 }, (_, index) => `c${index}`);

function nodeOf(world: ReplicatedWorld, index: number): ReplicatedNode {
  const node = world.nodes[index % world.nodes.length];
  if (node === undefined) throw new Error("there are no nodes");
  return node;
}

/** Appends one entry to each context, and returns their texts once every living replica shows them. */
async function appendToAll(world: ReplicatedWorld): Promise<string[]> {
  const texts: string[] = [];
  for (const contextId of contextIds) {
    const { sequence } = await nodeOf(world, 1).ledger.append(contextId, input(), { minCopies: 0 });
    texts.push(`${contextId}:${sequence}`);
    const replicas = (await world.ordered(contextId)).slice(0, rules.replicas);
    for (const { local } of replicas.filter(({ nodeId }) => !world.dead.has(nodeId)))
      await until("the commit", async () => (await local.describe(contextId)).head.latest === sequence);
  }
  return texts;
}

function byContext(texts: readonly string[]): string[] {
  return contextIds.flatMap((contextId) => texts.filter((text) => text.startsWith(`${contextId}:`)));
}

describe("following a cluster", () => {
  test("brings every entry once and in order, from the cursor of any event at any node", async () => {
    using world = new ReplicatedWorld(rules);
    const expected = [...(await appendToAll(world)), ...(await appendToAll(world))];
    const { texts, events, cursor } = await caughtUp(nodeOf(world, 0).ledger);
    expect(texts).toHaveLength(expected.length);
    expect(byContext(texts)).toEqual(byContext(expected));
    expect(cursor).toHaveLength(7 + 48 * rules.nodes);
    for (const [index, event] of events.entries()) {
      const rest = await caughtUp(nodeOf(world, index).ledger, { after: event.cursor });
      expect(rest.texts.toSorted()).toEqual(texts.slice(index).toSorted());
    }
  });

  test("begins now, brings new entries of contexts that other nodes store, and tells the lag", async () => {
    using world = new ReplicatedWorld(rules);
    await appendToAll(world);
    const { ledger } = nodeOf(world, 0);
    using reader = new OrderReader(ledger, { after: "now" });
    expect(await reader.until()).toEqual([]);
    const { cursor } = reader;
    expect((await ledger.lag({ prefix: "", cursor })).entries).toBe(0);
    const expected = await appendToAll(world);
    await ledger.append("last", input(), { minCopies: 0 });
    expect((await ledger.lag({ prefix: "", cursor })).entries).toBeGreaterThan(0);
    const texts = await reader.until("last:1");
    texts.push(...(await caughtUp(ledger, { after: reader.cursor })).texts);
    expect(texts.toSorted()).toEqual(expected);
  });

  test("announces the entries that come again when the node has died whose order brought them", async () => {
    using world = new ReplicatedWorld(rules);
    const expected = await appendToAll(world);
    const { texts, events } = await caughtUp(nodeOf(world, 0).ledger);
    world.kill(nodeOf(world, 0));
    const [notice, ...rest] = (
      await caughtUp(nodeOf(world, 1).ledger, { after: events[1]?.cursor ?? "" })
    ).texts.toSorted((a, b) => Number(b === "failover") - Number(a === "failover"));
    expect(notice).toBe("failover");
    expect(rest.toSorted()).toEqual(expected);
    expect(rest).toContain(texts[0] ?? "");
  });

  test("repeats nothing for a follower that was up to date when a node died", async () => {
    using world = new ReplicatedWorld(rules);
    await appendToAll(world);
    const { cursor } = await caughtUp(nodeOf(world, 0).ledger);
    world.kill(nodeOf(world, 0));
    const expected = await appendToAll(world);
    expect((await caughtUp(nodeOf(world, 1).ledger, { after: cursor })).texts.toSorted()).toEqual(expected);
  });

  test("keeps few marks of unknown nodes, and among them the one that announces most repeats", async () => {
    using world = new ReplicatedWorld(rules);
    const { ledger } = nodeOf(world, 0);
    const cursors = new OrderCursors("");
    const marks = cursors.parse((await caughtUp(ledger)).cursor, "after");
    const unknown = Array.from({ length: 1000 }, (_, index) => ({
      nodeId: shortId(`f${index}`),
      orderId: shortId(""),
      position: 1,
      hashPrefix: noHashPrefix,
      newestMs: index === 500 ? markNumberMax : 1,
    }));
    const expected = await appendToAll(world);
    const { texts, events } = await caughtUp(ledger, { after: cursors.format([...marks, ...unknown]) });
    expect([texts[0], ...texts.slice(1).toSorted()]).toEqual(["failover", ...expected]);
    expect(Math.max(...events.map(({ cursor }) => cursor.length))).toBe(7 + 48 * (rules.nodes + 32));
  });
});
