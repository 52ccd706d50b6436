/** Which copy of a message is the hit of a search. */

import { afterAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { allRecordings } from "../console/recording.ts";
import { send, spanIdOf } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const answer = "Your kettle is in Leipzig.";
let spanCount = 0;

/** A call of a model that answers the others of `texts` with the last, below a span that names the conversation. */
function turn(digit: string, conversation: string | undefined, texts: string[], more: object = {}) {
  const messages = texts.map((content, at) => ({
    role: at % 2 === 0 ? "user" : "assistant",
    parts: [{ type: "text", content }],
  }));
  const [traceId, parentSpanId, spanId] = [digit.repeat(32), spanIdOf(++spanCount), spanIdOf(++spanCount)];
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.input.messages": JSON.stringify(messages.slice(0, -1)),
    "gen_ai.output.messages": JSON.stringify(messages.slice(-1)),
  };
  const named = conversation === undefined ? {} : { "gen_ai.conversation.id": conversation };
  return [
    { traceId, spanId, parentSpanId, name: "chat", attributes },
    { traceId, spanId: parentSpanId, name: "turn", attributes: { ...named, ...more } },
  ];
}

/** Each hit as the digit of its trace and its sequence. */
async function tracedHits(prefix: string): Promise<string[]> {
  const { hits, gaps } = await ledger.search("Leipzig", { prefix });
  // Large entries take a moment to reach the index.
  if (gaps.some((gap) => gap.includes("not in the index yet"))) return await tracedHits(prefix);
  expect(gaps).toEqual([]);
  return hits.map(({ context, entry }) => `${context.at(-1)}@${entry.sequence}`).toSorted();
}

const [first, second] = [
  ["Where is it?", answer],
  ["Where is it?", answer, "Thanks!", "Bye."],
];

test("each traced conversation has one hit for a message, also if its spans inherit their conversation", async () => {
  const turns = [
    turn("1", "ann", first),
    turn("2", "ann", second),
    turn("3", "bob", second),
    turn("4", "bob", [...second, "Bye!", "Bye."]),
    turn("5", undefined, second),
    turn("6", undefined, second),
    turn("7", "one", first),
    turn("7", "other", first),
  ];
  await send(server.url, turns.flat(), "apart/");
  const ofEach = [/^[12]@1/, /^[34]@1/, /^5@1/, /^6@1/, /^7@1/, /^7@3/];
  expect(await tracedHits("apart/")).toEqual(ofEach.map((place) => expect.stringMatching(place)));
});

test("a trace that is too large to read keeps its hit", async () => {
  await send(server.url, [...turn("1", "ann", first), ...turn("2", "bob", second)], "large/");
  for (let count = 0; count < 10; count += 1)
    await ledger.append(`large/traces/${"2".repeat(32)}`, "file", new Uint8Array(2 ** 20));
  expect(await tracedHits("large/")).toEqual(["1@1", "2@1"]);
});

test("the hit is the span that brought a message, though a later one ranks higher", async () => {
  const padded = turn("1", "ann", ["Where is my kettle, which I ordered for my aunt in March?", answer]);
  await send(server.url, [...padded, ...turn("2", "ann", second)], "first/");
  expect(await tracedHits("first/")).toEqual(["1@1"]);
  const { hits } = await ledger.search("Leipzig", { context: `first/traces/${"2".repeat(32)}` });
  expect(hits.map(({ excerpt }) => excerpt)).toEqual([answer]);
});

test("the hit is the log record of a message's own turn", async () => {
  const records = [first.slice(0, 1), second.slice(0, 3)].flatMap((texts, at) => {
    const ids = { traceId: String(at + 1).repeat(32), spanId: spanIdOf(1) };
    const logs = texts.map((content, place) => ({
      ...ids,
      eventName: `gen_ai.${place % 2 === 0 ? "user" : "assistant"}.message`,
      body: { content },
    }));
    return [{ ...ids, name: "chat", attributes: { "gen_ai.conversation.id": "ann" } }, ...logs];
  });
  await send(server.url, records, "logged/");
  const { hits } = await ledger.search('"Where is it"', { prefix: "logged/", near: false });
  expect(hits.map(({ context }) => context.at(-1))).toEqual(["1"]);
});

test("the hit is a prompt to Claude, not a note that quotes it", async () => {
  const line = { type: "user", sessionId: "s", uuid: "u", message: { role: "user", content: answer } };
  await ledger.appendBatch("claude", [
    { key: "line:user", payload: line },
    { key: "line:last-prompt", payload: { type: "last-prompt", sessionId: "s", lastPrompt: answer } },
  ]);
  const { hits } = await ledger.search("Leipzig", { context: "claude", near: false });
  expect(hits.map(({ entry }) => entry.key)).toEqual(["line:user"]);
});

test("the hits of a LangGraph thread are writes, on pages of any size", async () => {
  const { entries = [] } = allRecordings().find(({ name }) => name === "langgraph") ?? {};
  const own = entries.map(({ key, payload, metadata }) => ({
    key,
    payload,
    metadata: Object.fromEntries(
      Object.entries(metadata).filter(([name]) => !name.startsWith("converge-ledger/")),
    ),
  }));
  await ledger.appendBatch("thread", own);
  const [text, options] = ["water plants answer fern", { context: "thread" }];
  const { hits } = await ledger.search(text, { ...options, limit: 100 });
  // Only a checkpoint has the input of the subgraph.
  const others = hits.filter(({ entry }) => !entry.key.startsWith("write:"));
  expect(others.map(({ excerpt }) => excerpt)).toEqual(["Look up ferns"]);
  let pageToken = "";
  for (const { entry } of hits) {
    const page = await ledger.search(text, { ...options, limit: 1, pageToken });
    expect(page.hits[0]?.entry.sequence).toBe(entry.sequence);
    pageToken = page.nextPageToken;
  }
});
