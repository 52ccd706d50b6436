import { expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { reservedMetadataPrefix } from "../../../src/core/entry.ts";
import { getDefaults } from "../../../src/record/ledger/ledger-api.ts";
import { NoRoomError } from "../../../src/record/ledger/store-port.ts";
import { freshRows, rowsIn, viewOf } from "../../catalog/fresh-reading.ts";
import { shown } from "../../catalog/shown-chats.ts";
import { loadRecording } from "../../recordings/recordings.ts";
import { input } from "../../support/ledger-world.ts";
import { patienceMs, until } from "../../support/until.ts";
import { CatalogCluster, type CatalogNode, signal } from "./catalog-cluster.ts";

setDefaultTimeout(2 * patienceMs);

const firstEntry = { contextId: "chat", from: 1n, to: 1n, by: "", reason: "", idempotencyKey: "" };

/** Holds the calls of one kind that a node makes, until the returned function is called. */
function holdCalls({ parts: { peers } }: CatalogNode, held: string): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  const call = peers.call.bind(peers);
  peers.call = async (nodeId, kind, request, options) => {
    if (("method" in request ? request.method : kind) === held) await promise;
    return await call(nodeId, kind, request, options);
  };
  return resolve;
}

/** Makes the node's reads end before the record of the erasure, like those of a format's sample or from a copy that is behind. */
function hideRecord({ ledger }: CatalogNode): void {
  const get = ledger.get.bind(ledger);
  ledger.get = (request) => get({ ...request, beforeSequence: 2n });
}

async function untilQuiet(node: CatalogNode): Promise<void> {
  await until("a question writes nothing", async () => {
    const { version } = await node.rows.state();
    await node.users();
    return (await node.rows.state()).version === version;
  });
}

async function untilWiped(node: CatalogNode): Promise<void> {
  await until("the row is wiped", async () => (await node.storedUsers()).length === 0 && node.wipes > 0);
}

test.each([
  { scenario: "orders", name: "openai+genai" },
  { scenario: "chat", name: "claude" },
])("any node has the rows of $name just after another has taken entries, and with one dead", async (name) => {
  using cluster = new CatalogCluster();
  const { leader, second, third, outsider } = await cluster.begin();
  for (const [contextId, entries] of loadRecording(name).contexts) {
    const inputs = entries.map(({ key, payload, metadata }) => {
      const own = Object.entries(metadata).filter(([field]) => !field.startsWith(reservedMetadataPrefix));
      return input({ key, payload, metadata: own });
    });
    await second.ledger.appendBatch(contextId, inputs, { minCopies: 0 });
    expect(await rowsIn(await viewOf(outsider.call))).toEqual(await freshRows(second.call));
  }
  const expected = await freshRows(second.call);
  leader.kill();
  expect(await rowsIn(await viewOf(third.call))).toEqual(expected);
});

test("a question about a user leaves the chats of others stale, and finds the user in them later", async () => {
  using cluster = new CatalogCluster();
  const { second, outsider } = await cluster.begin();
  const idsOf = async (user: string): Promise<string[]> => {
    const users = [user];
    return (await rowsIn(await viewOf(outsider.call, { users }), { users })).map(({ id }) => id);
  };
  await second.say("other", "user-2");
  expect(await idsOf("user-3")).toEqual([]);
  expect(await outsider.rows.marksOf(["other"])).toHaveLength(1);
  await second.say("other", "user-3");
  expect(await idsOf("user-3")).toEqual(["other"]);
});

test("no node marks a context of inert entries, and each finds its first message", async () => {
  using cluster = new CatalogCluster();
  const { second } = await cluster.begin();
  await second.ledger.append("orders", input({ payload: "paid" }), { minCopies: 0 });
  for (const { catalog, rows } of cluster.nodes) {
    await catalog.writer.follow();
    expect(await rows.marksOf(["orders"])).toEqual([]);
  }
  await second.say("orders", "user-2");
  for (const node of cluster.nodes) expect(await node.users()).toEqual(["user-1", "user-2"]);
});

test("an entry that all replicas had stored before a question counts once it is committed", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, third, outsider } = await cluster.begin();
  const answered = Promise.withResolvers<void>();
  const { peers } = leader.parts;
  const call = peers.call.bind(peers);
  peers.call = async (nodeId, kind, request, options) => {
    const answer = await call(nodeId, kind, request, options);
    if (kind === "replicate") await answered.promise;
    return answer;
  };
  const appended = leader.say("chat", "user-2");
  for (const { store } of [second, third])
    await until("it is stored", async () => (await store.head("chat"))?.latest === 2);
  expect(await outsider.users()).toEqual(["user-1"]);
  answered.resolve();
  await appended;
  expect(await outsider.users()).toEqual(["user-1", "user-2"]);
  await untilQuiet(outsider);
});

test("without a majority questions read the entries, and no row is made of a short copy", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, third } = await cluster.begin();
  await untilQuiet(third);
  cluster.world.cut.add(`${leader.nodeId}>${third.nodeId}`);
  await leader.say("chat", "user-2");
  await third.catalog.writer.follow();
  leader.kill();
  second.kill();
  expect(await third.users()).toBe("live");
  expect(await third.catalog.refresher.refresh(["chat"], { signal }).catch(String)).toContain(
    "is unavailable",
  );
  cluster.world.heal();
  expect(await third.users()).toEqual(["user-1", "user-2"]);
});

test("an erasure reaches a catalog that has read the entries again from a slow leader", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, outsider } = await cluster.begin();
  hideRecord(outsider);
  const slow = Promise.withResolvers<void>();
  const erase = leader.store.erase.bind(leader.store);
  leader.store.erase = (steps) => slow.promise.then(() => erase(steps));
  const erased = second.erasures.erase(firstEntry, signal);
  await until("the others have overwritten", () => outsider.local.erasures.expectsCleanUp);
  await outsider.catalog.forget(() => [{ contextId: "chat", from: 1, through: 0 }]);
  expect(await outsider.users()).toEqual(["user-1"]);
  outsider.wipes = 0;
  slow.resolve();
  expect((await erased).pending).toEqual([]);
  for (const node of cluster.nodes) expect(await node.storedUsers()).toEqual([]);
  expect(outsider.wipes).toBeGreaterThan(0);
});

test("an erasure that nobody announces is wiped once it is carried out, also while nodes are missing", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, third, outsider } = await cluster.begin();
  await untilQuiet(outsider);
  hideRecord(outsider);
  third.kill();
  await leader.local.erasures.record(firstEntry);
  await second.local.erasures.finish("chat", 2, signal);
  expect(await outsider.users()).toEqual(["user-1"]);
  second.kill();
  await leader.local.erasures.finishPending();
  await using _ = outsider.runJob();
  await untilWiped(outsider);
  expect(await outsider.users()).toBe("live");
});

test("a feed that hangs holds up neither the storing of rows nor an erasure", async () => {
  using cluster = new CatalogCluster();
  const { leader, outsider } = await cluster.begin();
  const before = (await outsider.catalog.writer.snapshot())?.manifest.position ?? "";
  await leader.say("other", "user-2");
  await outsider.catalog.writer.follow();
  const release = holdCalls(outsider, "node-changes");
  const asked = outsider.users();
  expect((await outsider.source.parts.feed.replay(before))?.contextIds).toContain("other");
  expect((await leader.erasures.erase(firstEntry, signal)).pending).toEqual([]);
  release();
  expect(await asked).toEqual(["user-2"]);
});

test("while a live node does not answer, fresh rows do, and no read waits for it", async () => {
  using cluster = new CatalogCluster();
  const { third, outsider } = await cluster.begin();
  await untilQuiet(outsider);
  cluster.world.cut.add(`${outsider.nodeId}>${third.nodeId}`);
  expect(await outsider.users()).toEqual(["user-1"]);
  const read = outsider.source.parts.ledger.get({ ...getDefaults, contextId: "chat" });
  expect(await read.catch(String)).toContain("is unavailable");
});

test("a list that does without a dead node has the contexts that only it knew to be committed", async () => {
  using cluster = new CatalogCluster();
  const { leader, outsider } = await cluster.begin();
  for (const { local } of cluster.nodes) local.visible = async () => [];
  leader.kill();
  const { contexts, unanswered } = await outsider.source.parts.ledger.list({
    prefix: "",
    startAfter: "",
    limit: 0,
  });
  expect([contexts.map(({ contextId }) => contextId), unanswered]).toEqual([["chat"], []]);
});

test("a list fails if a second node dies while it is made", async () => {
  using cluster = new CatalogCluster();
  const { leader, third, outsider } = await cluster.begin();
  leader.kill();
  const visible = outsider.local.visible.bind(outsider.local);
  outsider.local.visible = (heads) => {
    third.kill();
    return visible(heads);
  };
  const page = outsider.source.parts.ledger.list({ prefix: "", startAfter: "", limit: 0 });
  expect(await page.then(() => "answered", String)).toContain("unavailable");
});

test("the catalog takes in new entries without asking a silent node", async () => {
  using cluster = new CatalogCluster();
  const { leader, third, outsider } = await cluster.begin();
  cluster.world.silent.add(third.nodeId);
  cluster.world.cut.add(`${outsider.nodeId}>${third.nodeId}`);
  const calls = spyOn(outsider.parts.relays, "call");
  await leader.say("chat", "user-2");
  expect(await outsider.users()).toEqual(["user-1", "user-2"]);
  expect(calls.mock.calls.filter(([nodeId, kind]) => nodeId === third.nodeId && kind === "forward")).toEqual(
    [],
  );
});

test("both sides of a fork are in the row when the partition ends", async () => {
  using cluster = new CatalogCluster({ replicas: 2, writeCopies: "1" });
  const { leader, second, outsider } = await cluster.begin();
  await untilQuiet(outsider);
  leader.kill();
  await leader.say("chat", "user-2");
  await second.say("chat", "user-3");
  expect(await outsider.users()).toBe("live");
  cluster.world.heal();
  await until("it has all", async () => String(await outsider.users()) === "user-1,user-2,user-3");
});

test("a node with another history is followed from its start, and one that is gone is dropped", async () => {
  using cluster = new CatalogCluster();
  const { leader, third, outsider } = await cluster.begin();
  const seed = await outsider.seed();
  const order = leader.store.order.bind(leader.store);
  leader.store.order = async () => ({ ...(await order()), id: new Uint8Array(16) });
  await leader.say("chat", "user-2");
  expect(await outsider.users()).toEqual(["user-1", "user-2"]);
  cluster.gone.add(third.nodeId);
  expect(await outsider.users()).toEqual(["user-1", "user-2"]);
  expect(await outsider.seed()).toBe(seed);
});

test.each([false, true])(
  "a node that is silent while another goes keeps the catalog, unless it goes too before it answers: %p",
  async (goesToo) => {
    using cluster = new CatalogCluster();
    const { second, third, outsider } = await cluster.begin();
    const seed = await outsider.seed();
    second.kill();
    cluster.gone.add(third.nodeId);
    await outsider.users();
    expect(await outsider.seed()).toBe(seed);
    if (!goesToo) cluster.world.heal();
    await outsider.users();
    cluster.gone.add(second.nodeId);
    await outsider.users();
    expect((await outsider.seed()) === seed).toBe(!goesToo);
  },
);

test("rows do not outlive the only node that had their entries", async () => {
  using cluster = new CatalogCluster({ replicas: 1, writeCopies: "majority" });
  const { leader, outsider } = await cluster.begin();
  leader.kill();
  cluster.gone.add(leader.nodeId);
  expect(await outsider.users()).toEqual([]);
  expect(outsider.wipes).toBe(1);
});

test.each([false, true])(
  "a node drops kept readers that another has erased; paused: %p",
  async (isPaused) => {
    using cluster = new CatalogCluster();
    const { leader, outsider } = await cluster.begin();
    const { readers } = outsider.catalog.refresher;
    const payload = Buffer.from(JSON.stringify({ role: "user", content: "fern ".repeat(4000) }));
    await leader.ledger.append("chat", input({ key: "message", payload }), { minCopies: 0 });
    const isKept = async (): Promise<boolean> => {
      using loan = await readers.borrow("chat", { mayWait: true });
      return loan.readers !== undefined;
    };
    await using _ = outsider.runJob();
    await until("the readers are kept", async () => {
      await shown({ ...outsider.call, readers }, "chat");
      return await isKept();
    });
    outsider.isPaused = isPaused;
    await leader.local.erasures.erase({ ...firstEntry, from: 2n, to: 2n }, signal);
    await until("the readers are gone", async () => !(await isKept()));
  },
);

test("a paused catalog is emptied, and built again afterwards", async () => {
  using cluster = new CatalogCluster();
  const { outsider } = await cluster.begin();
  await using _ = outsider.runJob();
  outsider.isPaused = true;
  expect(await outsider.users()).toBe("live");
  await untilWiped(outsider);
  outsider.isPaused = false;
  expect(await outsider.users()).toEqual(["user-1"]);
});

test("a catalog that cannot follow on a full disk is emptied", async () => {
  using cluster = new CatalogCluster();
  const { leader, outsider } = await cluster.begin();
  spyOn(outsider.rows, "write").mockImplementation(() => Promise.reject(new NoRoomError("write", "no room")));
  await leader.say("other", "user-2");
  await using _ = outsider.runJob();
  await untilWiped(outsider);
});

test.each([
  ["inert", "paid", [2, 3]],
  ["not inert", JSON.stringify({ role: "user", content: "Hello" }), []],
])("a node reads entries that are %s at most once for all catalogs", async (_, payload, readLater) => {
  using cluster = new CatalogCluster();
  await cluster.begin();
  const [first] = await cluster.world.ordered("orders");
  const leader = cluster.nodes.find(({ nodeId }) => nodeId === first?.nodeId) ?? expect.unreachable();
  using reads = spyOn(leader.store, "read");
  for (let entry = 0; entry < 3; entry += 1) {
    await leader.ledger.append("orders", input({ payload }), { minCopies: 3 });
    await Promise.all(cluster.nodes.map(({ catalog }) => catalog.writer.follow()));
  }
  const head = await leader.store.head("orders");
  const ranges = reads.mock.calls.map(([range]) => range).filter(({ log }) => log === head?.log);
  expect(ranges.map(({ through }) => through)).toEqual([1, ...readLater]);
});

test("a catalog that lags finds a message behind entries that were judged inert for another", async () => {
  using cluster = new CatalogCluster();
  const { second, outsider } = await cluster.begin();
  await second.ledger.append("orders", input({ payload: "paid" }), { minCopies: 3 });
  await second.catalog.writer.follow();
  await second.say("orders", "user-2");
  expect(await outsider.users()).toEqual(["user-1", "user-2"]);
});

test("the feed reports an erasure whose record has newer entries behind it", async () => {
  using cluster = new CatalogCluster();
  const { leader, outsider } = await cluster.begin();
  await untilQuiet(outsider);
  await leader.local.erasures.record(firstEntry);
  await leader.local.erasures.finishPending();
  await leader.say("chat", "user-2");
  expect(await outsider.storedUsers()).toEqual(["user-1"]);
  await outsider.catalog.writer.follow();
  expect(await outsider.storedUsers()).toEqual([]);
});

test("a copy for a new replica makes only that node read the conversation again", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, outsider } = await cluster.begin();
  for (const node of [second, outsider]) await untilQuiet(node);
  for (const node of [second, outsider]) await node.users();
  const [home] = await cluster.world.ordered("chat");
  const target = await (await home.replication.open("chat")).holding();
  const request = { ...target, contextId: "chat", epoch: target.accepted, target };
  await leader.parts.peers.call(outsider.nodeId, "adopt", request, { timeoutMs: 60_000 });
  for (const node of [second, outsider]) await node.catalog.writer.follow();
  expect(await second.rows.marksOf(["chat"])).toHaveLength(0);
  expect(await outsider.rows.marksOf(["chat"])).toHaveLength(1);
});
