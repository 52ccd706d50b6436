import { afterAll, beforeEach, expect, test } from "bun:test";
import { createLedgerClient, type SearchOptions } from "../../../src/client/index.ts";
import { piecesLengthMax, piecesMax, piecesOf } from "../../../src/indexes/search/documents/gist.ts";
import { embeddingsDefinition } from "../../../src/indexes/search/meaning/embedding-index.ts";
import { parseScores } from "../../../src/indexes/search/meaning/model-answers.ts";
import { parseRankToken, rankToken } from "../../../src/answers/search/page-token.ts";
import { workerUrl } from "../../store/sample-rows.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { found } from "../search-checks.ts";
import { completeHits, embedSettings } from "./meaning-checks.ts";
import { startMockEndpoint } from "./mock-endpoint.ts";
import { MockReranker } from "./mock-reranker.ts";

const endpoint = new MockReranker();
const { requests } = endpoint;
const embedder = startMockEndpoint();
const server = await startInProcessServer(workerUrl, {
  ...embedSettings(embedder.url, ["pets"]),
  embedQueryPrefix: "query: ",
  embedPassagePrefix: "passage: ",
  ...endpoint.settings,
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  embedder[Symbol.dispose]();
  await endpoint[Symbol.asyncDispose]();
});
beforeEach(() => {
  requests.length = 0;
  endpoint.status = 200;
});
const client = createLedgerClient({ url: server.url });
const pears = Array.from({ length: 40 }, (_, at) => ({ key: "k", payload: `pear ${at + 1}` }));
await client.appendBatch("sent/pears", pears);
const question = { text: "pear", context: "sent/pears", near: false };
const byWords = await found(client, { ...question, meaning: false, limit: 40 });

async function allPages(options: SearchOptions, afterPage: () => void): Promise<string[]> {
  const refs: string[] = [];
  let pageToken = "";
  do {
    const page = await client.search({ ...options, limit: 7, pageToken });
    refs.push(...page.hits.map(({ context, entry }) => `${context}@${entry.sequence}`));
    pageToken = page.nextPageToken;
    afterPage();
  } while (pageToken !== "");
  return refs;
}

test("the best 30 hits are reranked once, and all pages follow that order", async () => {
  const whole = await found(client, { ...question, limit: 40 });
  expect(whole.slice(0, 2)).toContain("sent/pears@11");
  expect([whole.toSorted(), whole.slice(30)]).toEqual([byWords.toSorted(), byWords.slice(30)]);
  expect(await allPages(question, () => (endpoint.status = 500))).toEqual(whole);
  expect(requests).toMatchObject([{ model: "numbers", query: "pear", documents: { length: 30 } }, {}]);
});

test("without an answer the search goes on and says so, and its pages keep the order by words", async () => {
  endpoint.status = 400;
  expect((await client.search(question)).gaps).toEqual([
    "the hits were not reranked: the rerank endpoint has answered with status 400 (check --rerank-url and --rerank-model)",
  ]);
  expect(await allPages(question, () => (endpoint.status = 200))).toEqual(byWords);
});

test("a passage has its date and predecessor, and nothing erased or of other contexts is sent", async () => {
  for (const text of ["secret", "plum 1"]) await client.append("sent/a", "k", text);
  await client.erase("sent/a", 1);
  await client.append("sent/a", "k", "plum 2", { metadata: { date: "8 May", other: "private" } });
  for (const text of ["plum 3", "plum 4"]) await client.append("kept", "k", text);
  await found(client, { text: "plum", context: "kept" });
  const unranked = await found(client, { text: "plum", meaning: false });
  expect(requests).toEqual([]);
  const places = (refs: string[]): boolean[] => refs.map((ref) => ref.startsWith("kept"));
  expect(places(await found(client, { text: "plum" }))).toEqual(places(unranked));
  await found(client, { text: "pear", context: "sent/pears" });
  expect(requests[0]?.documents.toSorted()).toEqual(["8 May\n\nplum 2", "plum 1"]);
  expect(requests[1]?.documents).toContain("pear 19\npear 20");
});

test("prefixes go before questions and passages, and only that of passages defines the index", async () => {
  embedder.inputs.length = 0;
  await client.append("pets", "k", "the puppy sleeps");
  expect(await completeHits(client, { text: "dog", context: "pets" })).toEqual(["pets@1"]);
  expect(new Set(embedder.inputs)).toEqual(new Set(["passage: the puppy sleeps", "query: dog"]));
  expect(embeddingsDefinition("m", ["*"]).derivation).toEndWith("gist 1, model m");
  expect(embeddingsDefinition("m", ["*"], "passage: ")).not.toEqual(embeddingsDefinition("m", ["*"]));
});

test("every stretch of 150 characters is whole in a piece", () => {
  for (const length of [150, 1000, 1001, 1850, 1851, piecesLengthMax]) {
    const gist = String.fromCharCode(...Array.from({ length }, (_, at) => 0x4e00 + at));
    const pieces = piecesOf(gist);
    expect(pieces.length).toBeLessThanOrEqual(piecesMax);
    for (let end = length; end >= 150; end -= 37)
      expect(pieces.some((piece) => piece.includes(gist.slice(end - 150, end)))).toBe(true);
  }
});

test("an answer needs a score for each passage, and a token an order without holes", () => {
  const results = [{ index: 0, relevance_score: 1 }];
  for (const answer of [
    "",
    "[]",
    "{}",
    '{"results":[null,1]}',
    JSON.stringify({ results: [...results, ...results] }),
  ])
    expect(parseScores(answer, 2)).toBeUndefined();
  for (let length = 0; length <= 30; length += 1) {
    const page = { skipped: length, order: Array.from({ length }, (_, at) => (at * 31 + 3) % length) };
    expect(parseRankToken(rankToken(page))).toEqual(page);
  }
  for (const token of ["r1-", "r1-00", "r1-12", "r1-0A"])
    expect(() => parseRankToken(token)).toThrow("page token");
});
