import { expect, test } from "bun:test";
import { type AddressInfo, createServer } from "node:net";
import { LedgerError } from "../../../src/core/errors.ts";
import type { PeerHandlers, Peers } from "../../../src/cluster/peers/peers.ts";
import { Relays } from "../../../src/cluster/peers/relays.ts";
import { createSystemClock } from "../../../src/system/system-clock.ts";
import { factsOf } from "../../support/ledger-world.ts";
import { closeLater, handlersOf, nodeId, startNode, type TestNode } from "./peer-pair.ts";

const never = new AbortController().signal;
const nodes = ["a", "b", "c", "d", "e", "f", "0"].map((digit) => digit.repeat(32));
const [a = "", b = "", c = "", d = ""] = nodes;
const options = { timeoutMs: 1000 };
const question = { contextId: "c" };

/** Nodes that say who asked them, over links that are cut. */
class World {
  /** `from>to` by the digits of the nodes. */
  readonly cut = new Set<string>();
  readonly calls: string[] = [];
  readonly dead = new Set<string>();
  nowMs = 0;
  /** What a node answers instead, by its digit. */
  readonly refusals = new Map<string, string>();
  readonly relays = new Map(nodes.map((nodeId) => [nodeId, this.#relaysOf(nodeId)]));

  at(nodeId: string): Relays {
    const relays = this.relays.get(nodeId);
    if (relays === undefined) throw new Error(`there is no node ${nodeId}`);
    return relays;
  }

  #relaysOf(selfId: string): Relays {
    const peers: Peers = {
      call: async (to, kind, request, { signal = never }) => {
        this.#pass(selfId, to, kind);
        if (kind !== "relay") return await this.#handlersOf(to).call(selfId, kind, request, signal);
        return (await this.at(to).handle(selfId, request as never, signal)) as never;
      },
      open: (to, kind, body, signal) => this.#open(selfId, { to, kind, body, signal }),
    };
    return new Relays({
      peers,
      view: { selfId, roster: () => nodes, isAlive: (nodeId) => !this.dead.has(nodeId) },
      clock: { monotonicMs: () => this.nowMs },
      handlers: () => this.#handlersOf(selfId),
    });
  }

  async *#open(
    from: string,
    { to, kind, body, signal }: { to: string; kind: string; body: Uint8Array; signal: AbortSignal },
  ): AsyncGenerator<Uint8Array> {
    this.#pass(from, to, kind);
    if (kind === "relay") yield* this.at(to).handleOpen(from, body, signal);
    else yield* this.#handlersOf(to).open(from, "group", body, signal);
  }

  #pass(from: string, to: string, kind: string): void {
    const link = `${from.slice(0, 1)}>${to.slice(0, 1)}`;
    this.calls.push(`${link} ${kind}`);
    if (this.cut.has(link)) throw refusal("PEER_UNREACHABLE");
    const reason = this.refusals.get(to.slice(0, 1));
    if (reason !== undefined) throw refusal(reason);
  }

  #handlersOf(nodeId: string): PeerHandlers {
    return {
      call: async (from, kind) => {
        if (kind !== "watchers") throw refusal(`${kind} of ${from.slice(0, 1)}`);
        return { watchers: nodes.indexOf(from) } as never;
      },
      async *open(from, kind, body) {
        yield Buffer.from(`${kind} of ${from.slice(0, 1)} at ${nodeId.slice(0, 1)}: `);
        yield body;
        throw refusal("ENDED");
      },
    };
  }
}

function refusal(reason: string): LedgerError {
  return new LedgerError("UNAVAILABLE", reason, { reason });
}

async function heard(stream: AsyncIterable<Uint8Array>): Promise<string> {
  let text = "";
  try {
    for await (const item of stream) text += Buffer.from(item).toString();
    return text;
  } catch (error) {
    return text + (error instanceof LedgerError ? error.facts.reason : String(error));
  }
}

test("whoever is reached is asked at once", async () => {
  const world = new World();
  expect(await world.at(b).call(c, "watchers", question, options)).toEqual({ watchers: 1 });
  expect(world.calls).toEqual(["b>c watchers"]);
});

test("a node behind a cut link is asked by way of another, and knows who asks", async () => {
  const world = new World();
  world.cut.add("b>c");
  world.cut.add("b>a");
  expect(await world.at(b).call(c, "watchers", question, options)).toEqual({ watchers: 1 });
  expect(world.calls).toEqual(["b>c watchers", "b>a relay", "b>d relay", "d>c relay"]);
  world.calls.length = 0;
  const body = Buffer.from("body ");
  expect(await heard(world.at(b).open(c, "group", body, never))).toBe("group of b at c: body ENDED");
  // It is remembered who reaches it.
  expect(world.calls).toEqual(["b>c group", "b>d relay", "d>c relay"]);
});

test("others are asked in turn until one reaches the node", async () => {
  const world = new World();
  for (const link of ["b>c", "a>c", "d>c", "e>c", "f>c"]) world.cut.add(link);
  const ask = (): Promise<unknown> => world.at(b).call(c, "watchers", question, options);
  expect(await factsOf(ask())).toMatchObject({ reason: "PEER_UNREACHABLE" });
  expect(world.calls.filter((call) => call.startsWith("b"))).toEqual([
    ...["b>c watchers", "b>a relay", "b>d relay", "b>e relay", "b>c watchers"],
  ]);
  expect(await ask()).toEqual({ watchers: 1 });
  world.calls.length = 0;
  expect(await ask()).toEqual({ watchers: 1 });
  expect(world.calls).toEqual(["b>c watchers", "b>0 relay", "0>c relay"]);
});

test("links that swallow everything are gone round in time, and nothing is done that is said not to be", async () => {
  const hole = createServer(() => undefined);
  await new Promise<void>((resolve) => hole.listen(0, "127.0.0.1", resolve));
  closeLater(() => void hole.close());
  const swallowed = new Set(["2>5", "3>5"]);
  const started: TestNode[] = [];
  const all = new Map<string, Relays>();
  const arrived: string[] = [];
  const ids = [2, 3, 4, 5].map(nodeId);
  for (const [index, selfId] of ids.entries()) {
    const addressOf = (to: string): string | undefined =>
      swallowed.has(`${selfId.slice(-1)}>${to.slice(-1)}`)
        ? `127.0.0.1:${(hole.address() as AddressInfo).port}`
        : started.find(({ id }) => id === to)?.address();
    const node = await startNode(index + 2, { addressOf });
    started.push(node);
    const handlers = handlersOf({
      relay: (request: never, signal, from) => relays.handle(from, request, signal),
      broadcast: (_: never, __, from) => {
        arrived.push(`${selfId.slice(-1)} from ${from.slice(-1)}`);
        return { members: 1 };
      },
    });
    const view = { selfId, roster: () => ids, isAlive: () => true };
    const relays: Relays = new Relays({
      ...{ peers: node.network, view, clock: createSystemClock(), handlers: () => handlers },
    });
    all.set(selfId, relays);
    node.network.setHandlers(handlers);
  }
  const message = { id: "0".repeat(32), fromMemberId: "", payload: new Uint8Array(1), sentAtNs: 1n };
  const request = { contextId: "c", message };
  const answer = await all.get(nodeId(2))?.call(nodeId(5), "broadcast", request, { timeoutMs: 20_000 });
  expect(answer).toEqual({ members: 1 });
  expect(arrived).toEqual(["5 from 2"]);
});

test("errors of the node that answers come back as they are, and nobody else is asked", async () => {
  const world = new World();
  world.cut.add("b>c");
  const failed = await factsOf(world.at(b).call(c, "group", question, options));
  expect(failed).toMatchObject({ reason: "group of b" });
  expect(world.calls).toEqual(["b>c group", "b>a relay", "a>c relay"]);
});

test("what may have been done is not asked again by another way", async () => {
  const world = new World();
  world.refusals.set("c", "PEER_LOST");
  expect(await factsOf(world.at(b).call(c, "watchers", question, options))).toMatchObject({
    reason: "PEER_LOST",
  });
  expect(world.calls).toEqual(["b>c watchers"]);
});

test("nodes that know no relays are passed over", async () => {
  const world = new World();
  world.cut.add("b>c");
  world.refusals.set("a", "PEER_CALL_UNKNOWN");
  expect(await world.at(b).call(c, "watchers", question, options)).toEqual({ watchers: 1 });
  expect(await heard(world.at(b).open(c, "group", new Uint8Array(), never))).toBe("group of b at c: ENDED");
});

test("nobody asks others about a dead node, or for longer than there is time", async () => {
  const world = new World();
  world.cut.add("b>c");
  world.dead.add(c);
  const unreachable = { reason: "PEER_UNREACHABLE" };
  expect(await factsOf(world.at(b).call(c, "watchers", question, options))).toMatchObject(unreachable);
  expect(await heard(world.at(b).open(c, "group", new Uint8Array(), never))).toBe("PEER_UNREACHABLE");
  world.dead.clear();
  const late = world.at(b).call(c, "watchers", question, options);
  world.nowMs += options.timeoutMs;
  expect(await factsOf(late)).toMatchObject(unreachable);
  expect(world.calls).toEqual(["b>c watchers", "b>c group", "b>c watchers"]);
});

test("what was passed on once is not passed on again, and copies of contexts never are", async () => {
  const world = new World();
  const relay = { from: a, to: c, call: 17, body: new Uint8Array() };
  expect(await factsOf(world.at(d).handle(b, relay, never))).toMatchObject({ reason: "PEER_UNREACHABLE" });
  expect(world.calls).toEqual([]);
  for (const call of [0, 1, 5, 18, 255])
    expect(await factsOf(world.at(c).handle(b, { ...relay, call }, never))).toMatchObject({
      ...{ reason: "PEER_CALL_UNKNOWN", value: call },
    });
});
