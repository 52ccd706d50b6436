/** One node reads a chat, and the others take its row. */

import { expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { decodePosition } from "../../../src/cluster/catalog/cluster-position.ts";
import { forwardedCatalogRows, type RowsRequest } from "../../../src/cluster/catalog/row-exchange.ts";
import { reservedMetadataPrefix } from "../../../src/core/entry.ts";
import { refused } from "../../../src/core/reasons.ts";
import type { GivenRows } from "../../../src/indexes/catalog/given-rows.ts";
import { findRows, writtenRow } from "../../../src/indexes/catalog/stored-rows.ts";
import type { ListedRow } from "../../../src/readers/rows/row.ts";
import { freshRows, rowsIn, viewOf } from "../../catalog/fresh-reading.ts";
import { loadRecording } from "../../recordings/recordings.ts";
import { input } from "../../support/ledger-world.ts";
import { patienceMs, until } from "../../support/until.ts";
import { CatalogCluster, type CatalogNode, signal } from "./catalog-cluster.ts";

setDefaultTimeout(2 * patienceMs);

type Ask = (request: RowsRequest) => Promise<GivenRows>;

const firstEntry = { contextId: "chat", from: 1n, to: 1n, by: "", reason: "", idempotencyKey: "" };
const both = ["user-1", "user-2"];

/** Puts `around` in the place of the node's calls for rows. */
function interceptRows(
  { parts: { peers } }: CatalogNode,
  around: (request: RowsRequest, ask: Ask) => Promise<GivenRows>,
): void {
  const { method, question, answer } = forwardedCatalogRows;
  const call = peers.call.bind(peers);
  peers.call = async (nodeId, kind, request, options) => {
    if (!("method" in request) || request.method !== method)
      return await call(nodeId, kind, request, options);
    const ask: Ask = async (asked) => {
      const forwarded = { hops: 1, method, body: question.encode(asked) };
      return answer.decode((await call(nodeId, "forward", forwarded, options)).body);
    };
    return { body: answer.encode(await around(question.decode(request.body), ask)) } as never;
  };
}

/** Returns the users of an exact answer, and how the node has got the rows for it. */
async function answerOf(
  node: CatalogNode,
): Promise<{ users: string[] | "live"; read: number; taken: number }> {
  const { counts } = node.catalog.refresher;
  const { read, taken } = counts;
  return { users: await node.users(), read: counts.read - read, taken: counts.taken - taken };
}

async function changeStoredRow(node: CatalogNode, change: Partial<ListedRow>): Promise<void> {
  const [row = expect.unreachable()] = await findRows(node.rows, { ids: ["chat"] });
  await node.catalog.writer.edit(async ({ keys }) => ({
    rows: [writtenRow(Object.assign(row, change), [], keys)],
  }));
}

/** Waits until all replicas know the entries to be committed, so that they mark no row again. */
async function untilSettled({ nodes }: CatalogCluster): Promise<void> {
  await until("no entry is unsettled", async () => {
    const followed = await Promise.all(nodes.map(({ catalog }) => catalog.writer.follow()));
    const positions = followed.map((each) => decodePosition(each?.manifest.position ?? ""));
    const places = positions.flatMap((position) => Object.values(position?.nodes ?? {}));
    return places.every(({ unsettled }) => unsettled.length === 0);
  });
}

test("each chat is read by one node, and all nodes have its row", async () => {
  using cluster = new CatalogCluster();
  const [first = expect.unreachable()] = cluster.nodes;
  const users = Array.from({ length: 20 }, (_, at) => `user-${at}`).toSorted();
  for (const user of users) await first.say(`chats/${user}`, user);
  await untilSettled(cluster);
  const answers = await Promise.all(cluster.nodes.map((node) => node.users()));
  expect(answers).toEqual(cluster.nodes.map(() => users));
  const counts = cluster.nodes.map(({ catalog }) => catalog.refresher.counts);
  expect(counts.reduce((sum, { read }) => sum + read, 0)).toBe(users.length);
  expect(counts.map(({ read, taken }) => [read > 0, read + taken])).toEqual(counts.map(() => [true, 20]));
});

test.each([
  { scenario: "orders", name: "openai+genai" },
  { scenario: "chat", name: "claude" },
])("a node that takes the rows of $name reads none of their members", async (name) => {
  using cluster = new CatalogCluster();
  const [first = expect.unreachable()] = cluster.nodes;
  for (const [contextId, entries] of loadRecording(name).contexts) {
    const inputs = entries.map(({ key, payload, metadata }) => {
      const own = Object.entries(metadata).filter(([field]) => !field.startsWith(reservedMetadataPrefix));
      return input({ key, payload, metadata: own });
    });
    await first.ledger.appendBatch(contextId, inputs, { minCopies: 0 });
  }
  await untilSettled(cluster);
  const expected = await freshRows(first.call);
  const reads = cluster.nodes.map(({ source }) => spyOn(source.parts.ledger, "get"));
  for (const node of cluster.nodes) expect(await rowsIn(await viewOf(node.call))).toEqual(expected);
  const members = expected.flatMap((row) => row.members);
  const readersOf = (id: string): number =>
    reads.filter(({ mock }) => mock.calls.some(([{ contextId }]) => contextId === id)).length;
  expect(members.length).toBeGreaterThan(0);
  expect(members.map(readersOf)).toEqual(members.map(() => 1));
});

test("a node asks again for the rows that did not fit an answer", async () => {
  using cluster = new CatalogCluster();
  const { outsider } = await cluster.begin();
  const ids = Array.from({ length: 20 }, (_, at) => `chats/${at}`);
  for (const id of ids) await outsider.say(id, id);
  await untilSettled(cluster);
  for (const { rows } of cluster.nodes.filter((node) => node !== outsider)) {
    const page = rows.rows.bind(rows);
    rows.rows = (query) => page({ ...query, limit: 2 });
  }
  const begun = (await outsider.catalog.writer.snapshot())?.manifest ?? expect.unreachable();
  const theirs = [...(outsider.source.parts.others?.divide(ids, begun).values() ?? [])];
  expect(theirs.some(({ length }) => length > 2)).toBe(true);
  await outsider.catalog.refresher.refresh(ids, { signal });
  expect(outsider.catalog.refresher.counts.read).toBe(ids.length - theirs.flat().length);
  expect(await outsider.rows.marksOf(ids)).toEqual([]);
});

test("a taken row has an entry that its reader had not heard of", async () => {
  using cluster = new CatalogCluster();
  const { second, outsider } = await cluster.begin();
  await second.say("chat", "user-2");
  expect(await answerOf(outsider)).toEqual({ users: both, read: 0, taken: 1 });
});

test("an entry that comes while a row is under way leaves it stale", async () => {
  using cluster = new CatalogCluster();
  const { second, outsider } = await cluster.begin();
  await second.say("chat", "user-2");
  let isFirst = true;
  interceptRows(outsider, async (request, ask) => {
    const given = await ask(request);
    if (isFirst) await second.say("chat", "user-3");
    isFirst = false;
    await outsider.catalog.writer.follow();
    return given;
  });
  expect(await outsider.users()).toEqual(both);
  expect(await outsider.users()).toEqual([...both, "user-3"]);
});

test.each(["hangs", "dies"])("an answer is exact if the reader %s while it is asked", async (fate) => {
  using cluster = new CatalogCluster();
  const { leader, second, outsider } = await cluster.begin();
  await second.say("chat", "user-2");
  await untilSettled(cluster);
  interceptRows(outsider, (request, ask) => {
    if (fate === "hangs") cluster.world.silent.add(leader.nodeId);
    else leader.kill();
    return fate === "hangs" ? new Promise(() => {}) : ask(request);
  });
  expect(await answerOf(outsider)).toEqual({ users: both, read: 1, taken: 0 });
});

test("a node reads for itself beside one that does not know the call, and does not ask again at once", async () => {
  using cluster = new CatalogCluster();
  const { second, outsider } = await cluster.begin();
  let calls = 0;
  interceptRows(outsider, () => {
    calls += 1;
    return Promise.reject(refused("FORWARD_UNKNOWN", "this node knows no such operation", { value: "" }));
  });
  await second.say("chat", "user-2");
  expect(await answerOf(outsider)).toEqual({ users: both, read: 1, taken: 0 });
  await second.say("chat", "user-3");
  expect(await answerOf(outsider)).toEqual({ users: [...both, "user-3"], read: 1, taken: 0 });
  expect(calls).toBe(1);
});

test("a node does not wait for a reader that is far behind", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, outsider } = await cluster.begin();
  await second.say("chat", "user-2");
  const { feed } = leader.catalog.parts;
  const page = feed.page.bind(feed);
  const pages = spyOn(feed, "page").mockImplementationOnce(async (after) => ({
    ...((await page(after)) ?? expect.unreachable()),
    behind: 1_000_000,
  }));
  expect(await answerOf(outsider)).toEqual({ users: both, read: 1, taken: 0 });
  expect(pages).toHaveBeenCalledTimes(1);
});

type Setting = (cluster: CatalogCluster, nodes: Awaited<ReturnType<CatalogCluster["begin"]>>) => unknown;

test.each<[string, Setting]>([
  [
    "has other attribute names",
    (_, { leader }) =>
      leader.catalog.writer.edit(async ({ manifest }) => ({
        manifest: { ...manifest, attributeNames: { version: 7, markedIn: 0 } },
      })),
  ],
  ["has another generation", (_, { leader }) => Object.assign(leader.catalog.parts, { generation: 1 })],
  [
    "has other readers",
    (_, { outsider }) =>
      interceptRows(outsider, (request, ask) => ask({ ...request, terms: request.terms.replace(/^/, "1") })),
  ],
  [
    "has less memory",
    (_, { outsider }) =>
      interceptRows(outsider, (request, ask) =>
        ask({ ...request, conversationBytes: request.conversationBytes + 1 }),
      ),
  ],
  ["has missed a node", ({ world }, { leader, third }) => world.cut.add(`${leader.nodeId}>${third.nodeId}`)],
  ["has paused its catalog", (_, { leader }) => (leader.isPaused = true)],
  [
    "has a row with a gap",
    (_, { leader }) => changeStoredRow(leader, { gap: { cause: "damaged", text: "a bad page" } }),
  ],
  ["has a row of an earlier version", (_, { leader }) => changeStoredRow(leader, { isOutdated: true })],
  [
    "sends a damaged row",
    (_, { outsider }) =>
      interceptRows(outsider, async (request, ask) => {
        const { rows, later } = await ask(request);
        return { rows: rows.map((row) => ({ ...row, body: row.body.toReversed() })), later };
      }),
  ],
])("a node reads for itself if the reader %s", async (_, arrange) => {
  using cluster = new CatalogCluster();
  const nodes = await cluster.begin();
  await nodes.second.say("chat", "user-2");
  await untilSettled(cluster);
  await nodes.leader.users();
  await arrange(cluster, nodes);
  expect(await answerOf(nodes.outsider)).toEqual({ users: both, read: 1, taken: 0 });
});

test.each([false, true])(
  "a row that is under way does not outlive an erasure; new chat: %p",
  async (isNew) => {
    using cluster = new CatalogCluster();
    const { second, outsider } = await cluster.begin();
    await second.say("chat", "user-2");
    if (isNew) await outsider.catalog.writer.clear();
    await outsider.catalog.writer.follow();
    let underWay: GivenRows | undefined;
    interceptRows(outsider, async (request, ask) => {
      underWay = await ask(request);
      expect((await second.erasures.erase({ ...firstEntry, to: 2n }, signal)).pending).toEqual([]);
      return underWay;
    });
    await outsider.catalog.refresher.refresh(["chat"], { signal });
    expect(Buffer.from(underWay?.rows[0]?.body ?? []).includes("user-2")).toBe(true);
    expect(outsider.catalog.refresher.counts).toMatchObject({ read: 0 });
    for (const { rows } of cluster.nodes)
      expect(Bun.inspect((await findRows(rows, {})).map(({ users, line }) => [users, line]))).not.toMatch(
        /user-\d|my order/,
      );
  },
);

test("a node that has finished an erasure gets no erased text from one that has not", async () => {
  using cluster = new CatalogCluster();
  const { leader, second, outsider } = await cluster.begin();
  await second.say("chat", "user-2");
  await untilSettled(cluster);
  await leader.users();
  const slow = Promise.withResolvers<void>();
  const cleanUp = leader.source.erase.bind(leader.source);
  leader.source.erase = (...given) => slow.promise.then(() => cleanUp(...given));
  const erased = second.erasures.erase(firstEntry, signal);
  await until("the outsider has wiped", () => outsider.wipes > 0);
  expect(await leader.storedUsers()).toEqual(both);
  const { taken } = outsider.catalog.refresher.counts;
  await outsider.catalog.refresher.refresh(["chat"], { signal });
  expect(outsider.catalog.refresher.counts.taken).toBe(taken + 1);
  expect(await outsider.storedUsers()).toEqual(["user-2"]);
  slow.resolve();
  expect((await erased).pending).toEqual([]);
});
