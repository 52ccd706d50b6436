/** Langfuse's wrapper of OpenAI names the session in its metadata. Version 0.6.0 wrote no pointers for that. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { conversationOf } from "../../src/readers/formats/otel/span-conversation.ts";
import { storeSample } from "../recordings/samples.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { cli, entriesWith } from "./erasing.ts";
import { storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

setDefaultTimeout(4 * patienceMs);

const writer = new URL("../../src/server/store-writer.ts", import.meta.url);
const session = "langfuse.observation.metadata.langfuse_session_id";
const user = "langfuse.observation.metadata.langfuse_user_id";
const carols = { [session]: '"s4"', [user]: '"carol"' };

function callOf(trace: number, word: string, names: object = carols): WrittenSpan {
  const attributes = {
    "langfuse.observation.type": "generation",
    "langfuse.observation.input": JSON.stringify([{ role: "user", content: word }]),
    "langfuse.observation.output": JSON.stringify({ role: "assistant", content: "Yes" }),
    ...names,
  };
  return { trace, id: 10 * trace, attributes };
}

async function store(url: string, spans: WrittenSpan[], { hasPointers = true } = {}): Promise<void> {
  const contexts = await storedSpans(spans);
  if (!hasPointers) contexts.delete("otel/shop/s4");
  await storeSample(url, contexts);
}

async function idsOf(client: LedgerClient): Promise<string[]> {
  return (await client.conversations()).conversations.map(({ id }) => id).toSorted();
}

function countsOf(client: LedgerClient, ...words: string[]): Promise<number[]> {
  return Array.fromAsync(words, (word) => entriesWith(client, word));
}

test.each<[Record<string, string>, string]>([
  [{ [session]: '"s4"' }, "s4"],
  [{ [session]: "s4" }, "s4"],
  [{ "langfuse.trace.metadata.langfuse_session_id": "s4" }, "s4"],
  [{ [session]: '"s4"', "langfuse.observation.metadata.thread_id": '"t"' }, "t"],
])("%j names the conversation %s", (attributes, name) => {
  expect(conversationOf(attributes, {})).toBe(name);
});

test("the calls of a session are one conversation, which is erased without its neighbour", async () => {
  await using server = await startInProcessServer(writer, { drainMs: "0" });
  const client = createLedgerClient({ url: server.url });
  const other = callOf(3, "quokka", { ...carols, [session]: '"s5"' });
  await store(server.url, [callOf(1, "numbat"), callOf(2, "wombat"), other]);
  expect(await idsOf(client)).toEqual(["otel/shop/s4", "otel/shop/s5"]);
  await client.eraseConversation("otel/shop/s4");
  expect(await countsOf(client, "numbat", "wombat", "quokka")).toEqual([0, 0, 1]);
});

test.each([
  ["--conversation otel/shop/s4", [0, 0, 0]],
  ["--user carol", [0, 0, 0]],
  [`--conversation ${traceContext(2)}`, [1, 0, 1]],
])("a trace without a pointer stays listed beside its session: erase %s", async (args, left) => {
  await using server = await startInProcessServer(writer, { drainMs: "0" });
  const client = createLedgerClient({ url: server.url });
  await store(server.url, [callOf(1, "numbat", { "session.id": "s4", "user.id": "carol" })]);
  await store(server.url, [callOf(2, "wombat")], { hasPointers: false });
  await store(server.url, [callOf(3, "quokka")]);
  expect(await idsOf(client)).toEqual(["otel/shop/s4", traceContext(2)]);
  const { code, err } = await cli(server.url, ["erase", ...args.split(" ")]);
  expect(code, err).toBe(0);
  expect(await countsOf(client, "numbat", "wombat", "quokka")).toEqual(left);
});

test("forgetting a user takes no other trace of a session without pointers, and names its scores", async () => {
  await using server = await startInProcessServer(writer, { drainMs: "0" });
  const client = createLedgerClient({ url: server.url });
  const calls = [callOf(1, "numbat"), callOf(2, "wombat", { [session]: '"s4"' })];
  await store(server.url, calls, { hasPointers: false });
  const score = { name: "solved", value: 1, sessionId: "s4", comment: "quokka" };
  const headers = { "content-type": "application/json" };
  await fetch(`${server.url}/api/public/scores`, { method: "POST", headers, body: JSON.stringify(score) });
  const { code, out, err } = await cli(server.url, ["erase", "--user", "carol"]);
  expect(code, err).toBe(0);
  expect(await countsOf(client, "numbat", "wombat", "quokka")).toEqual([0, 1, 1]);
  expect(out + err).toMatch(/stays: otel\/@feedback\/s4.*has feedback on a session/);
});

test("forgetting a user takes their trace without pointers, although it names two sessions", async () => {
  await using server = await startInProcessServer(writer, { drainMs: "0" });
  const calls = ["b1", "b2"].map((name, at) => ({
    ...callOf(1, "numbat", { [session]: name }),
    id: 2 + at,
    parent: 1,
  }));
  const contexts = await storedSpans([{ trace: 1, id: 1, attributes: { "user.id": "erin" } }, ...calls]);
  for (const name of ["b1", "b2"]) contexts.delete(`otel/shop/${name}`);
  await storeSample(server.url, contexts);
  const { code, err } = await cli(server.url, ["erase", "--user", "erin"]);
  expect(code, err).toBe(0);
  expect(await entriesWith(createLedgerClient({ url: server.url }), "numbat")).toBe(0);
});

const named = { "session.id": "chat" };

test.each<[string, boolean, WrittenSpan[]]>([
  [
    "above",
    false,
    [
      { id: 1, attributes: named },
      { ...callOf(1, "numbat"), parent: 1 },
    ],
  ],
  [
    "above",
    true,
    [
      { id: 1, attributes: named },
      { ...callOf(1, "numbat"), parent: 1 },
    ],
  ],
  [
    "below",
    false,
    [
      { id: 1, attributes: carols },
      { ...callOf(1, "numbat", named), parent: 1 },
    ],
  ],
  [
    "below",
    true,
    [
      { id: 1, attributes: carols },
      { ...callOf(1, "numbat", named), parent: 1 },
    ],
  ],
])("another name %s it keeps the whole trace (pointers: %p)", async (_, hasPointers, spans) => {
  await using server = await startInProcessServer(writer, { drainMs: "0" });
  const client = createLedgerClient({ url: server.url });
  await store(server.url, spans, { hasPointers });
  expect(await idsOf(client)).toEqual(["otel/shop/chat"]);
  expect((await cli(server.url, ["show", "otel/shop/chat"])).out).toContain("numbat");
  await cli(server.url, ["erase", "--conversation", "otel/shop/s4"]);
  expect(await entriesWith(client, "numbat")).toBe(1);
  await client.eraseConversation("otel/shop/chat");
  expect(await entriesWith(client, "numbat")).toBe(0);
});
