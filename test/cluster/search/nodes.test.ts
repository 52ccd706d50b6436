/** Whole nodes in this process, compared with one server that has the same entries. */

import { Database } from "bun:sqlite";
import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient, type SearchOptions } from "../../../src/client/index.ts";
import { rebalancerTiming } from "../../../src/cluster/replication/timing.ts";
import { dataPaths } from "../../../src/record/store/data-directory.ts";
import { expectOverview } from "../../search/overview/overview-checks.ts";
import { expectSearchByConversation } from "../../search/search-checks.ts";
import { workerUrl } from "../../store/sample-rows.ts";
import { type InProcessServer, startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs, until } from "../../support/until.ts";

setDefaultTimeout(4 * patienceMs);
// A move takes several rounds, and with the usual pauses between them about as long as a test waits.
Object.assign(rebalancerTiming, { settleMs: 1000, retryMs: 1000 });

interface Node {
  readonly server: InProcessServer;
  readonly client: LedgerClient;
}

const running = new Set<Node>();
afterAll(() => Promise.all([...running].map(stop)));

async function start(settings: Parameters<typeof startInProcessServer>[1] = {}): Promise<Node> {
  const server = await startInProcessServer(workerUrl, settings);
  const node = { server, client: createLedgerClient({ url: server.url }) };
  running.add(node);
  return node;
}

function startNode(nodeName: string, seed?: Node): Promise<Node> {
  const join = seed === undefined ? [] : [seed.server.server.places[0]?.[1].split(" ")[0] ?? ""];
  return start({ nodeName, gossip: "127.0.0.1:0", gossipTiming: "local", replicas: "2", join });
}

async function stop(node: Node): Promise<void> {
  running.delete(node);
  await node.server[Symbol.asyncDispose]();
}

const single = await start();
const a = await startNode("a");
const b = await startNode("b", a);
const nodes = [a, b];
const contexts = Array.from({ length: 12 }, (_, n) => `chat/${n}`);

async function append(context: string, ...texts: readonly string[]): Promise<void> {
  const entries = texts.map((payload) => ({ key: "message", payload, idempotencyKey: payload }));
  for (const { client } of [single, a]) await client.appendBatch(context, entries);
}

/** Times differ between the two ledgers, and order equal scores. */
async function hitsAt({ client }: Node, options: SearchOptions): Promise<string[]> {
  const { hits, gaps } = await client.search({ limit: 100, ...options });
  return [
    ...hits.map(({ context, entry, score }) => `${context}@${entry.sequence} ${score}`).toSorted(),
    ...gaps,
  ];
}

const questions: readonly SearchOptions[] = [
  { prefix: "chat/", text: "invoice deploy" },
  { prefix: "", text: "friday w3", near: false },
  { prefix: "chat/1" },
  { context: "chat/7", text: "invoice" },
  { context: "missing", text: "invoice" },
];

async function answersAt(node: Node): Promise<string[][]> {
  return await Promise.all(questions.map((question) => hitsAt(node, question)));
}

async function untilBalanced(): Promise<void> {
  await until("all contexts are on their nodes", async () => {
    const pages = await Promise.all(
      nodes.map(async ({ server }) => (await fetch(`${server.url}/metrics`)).text()),
    );
    return pages.every((page) => page.includes(`\nconverge_ledger_members_placed ${nodes.length}\n`));
  });
}

function indexRows({ server }: Node): Buffer[] {
  using db = new Database(dataPaths(server.data).ledger, { readonly: true });
  return db
    .query("SELECT bytes FROM index_row")
    .values()
    .map(([bytes]) => Buffer.from(bytes as Uint8Array));
}

test("every node answers with the hits and scores of one server", async () => {
  await untilBalanced();
  for (const [n, context] of contexts.entries())
    await append(
      context,
      `invoice ${"long ".repeat(n)}`,
      `w${n % 4} deploy on friday`,
      `${"invoice ".repeat(n % 3)}paid`,
    );
  const expected = await answersAt(single);
  expect(expected.map(({ length }) => length)).toEqual([32, 12, 9, 2, 0]);
  for (const node of nodes) expect(await answersAt(node)).toEqual(expected);
});

test("while replicas move to a new node no hit is missing, and afterwards the scores are the same", async () => {
  const c = await startNode("c", a);
  nodes.push(c);
  const question = { prefix: "chat/", text: "invoice deploy" };
  const names = async (node: Node): Promise<string[]> =>
    (await hitsAt(node, question)).flatMap((hit) => /^chat\S+/.exec(hit) ?? []);
  const expected = await names(single);
  let isBalanced = false;
  const balanced = untilBalanced().finally(() => (isBalanced = true));
  await until("the move ends", async () => {
    expect(await names(b)).toEqual(expected);
    await Bun.sleep(100);
    return isBalanced;
  });
  await balanced;
  for (const context of contexts) await append(context, "deploy again");
  for (const node of nodes) expect(await answersAt(node)).toEqual(await answersAt(single));
});

test("an erasure takes a context out of the index of every node", async () => {
  const context = "forgotten-context";
  await append(context, "invoice secret");
  // A segment spells out the ids of its contexts, but for a beginning that they share.
  const holders = (): number =>
    nodes.filter((node) => indexRows(node).some((row) => row.includes(context))).length;
  await until("both replicas have indexed it", () => holders() === 2);
  for (const { client } of [single, b]) expect((await client.erase(context, "all")).pending).toEqual([]);
  expect(holders()).toBe(0);
  for (const node of nodes) expect(await answersAt(node)).toEqual(await answersAt(single));
});

test("an erasure takes a vector out of the index of every node", async () => {
  const vector = Buffer.alloc(384, "an embedding");
  const metadata = { vector: vector.toString("base64"), "vector-model": "m" };
  await a.client.appendBatch("embedded", [
    { key: "k", payload: "kept" },
    { key: "k", payload: "gone", metadata },
  ]);
  const holders = (): number =>
    nodes.filter((node) => indexRows(node).some((row) => row.includes(vector))).length;
  await until("both replicas have indexed it", () => holders() === 2);
  expect((await b.client.erase("embedded", 2)).pending).toEqual([]);
  expect(holders()).toBe(0);
});

test("an overview covers the entries of all nodes, each once", () =>
  expectOverview({ writeUrl: a.server.url, searchUrl: b.server.url }));

test("a search by conversation covers its traces on all nodes", () =>
  expectSearchByConversation({ writeUrl: a.server.url, searchUrl: b.server.url }));

test("without one node the others cover its contexts, and two missing nodes are named", async () => {
  await untilBalanced();
  await stop(b);
  const [expected] = await answersAt(single);
  expect(await hitsAt(a, questions[0] ?? {})).toEqual(expected ?? []);
  await stop(nodes[2] ?? b);
  const { complete, gaps } = await a.client.search({ prefix: "chat/", text: "invoice" });
  expect([complete, gaps.toSorted()]).toEqual([
    false,
    ["b", "c"].map((name) => `node ${name} does not answer, and may have entries that were not searched`),
  ]);
});
