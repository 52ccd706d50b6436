import { afterAll, expect, test } from "bun:test";
import { createLedgerClient, readFailure } from "../../src/client/index.ts";
import { limits } from "../../src/core/limits.ts";
import { feedbackKey } from "../../src/readers/feedback/contexts.ts";
import { cli, entriesWith, sendChat, store } from "../conversations/erasing.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {});
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

async function storeChat(id: string): Promise<void> {
  await client.append(id, "message", { role: "user", content: "Where is my parcel?" });
  await client.append(id, "message", { role: "assistant", content: "It comes tomorrow." });
}

const rowOf = async (prefix: string) => (await client.conversations({ prefix })).conversations;
const reasonOf = (call: Promise<unknown>) => call.then(String, (error: unknown) => readFailure(error).reason);

test.each([
  ["claude/p/one", () => store(client, "claude-python", "claude/p/one", "moss")],
  ["otel/shop/two", () => sendChat(url, "two", "moss")],
])("each message of %s takes a note, which changes nothing else of its row", async (id, write) => {
  await write();
  const before = await rowOf(id);
  const { messages } = await client.conversation(id);
  for (const [at, message] of messages.entries())
    await client.addFeedback(id, { message, note: `note ${at}` });
  const notes = (await client.conversation(id)).messages.map(({ feedback }) =>
    feedback.map(({ note }) => note),
  );
  expect(notes).toEqual(messages.map((_, at) => [`note ${at}`]));
  const feedback = { thumbsUp: 0, thumbsDown: 0, notes: messages.length, scores: 0, ranges: [] };
  expect(await rowOf(id)).toEqual(before.map((row) => ({ ...row, feedback })));
});

test("a thumb replaces the earlier one, and can be taken back", async () => {
  const id = "chats/thumbs";
  await storeChat(id);
  await client.addFeedback(id, { thumb: "up", note: "quick" });
  await client.addFeedback(id, { thumb: "down" });
  expect(await client.feedback(id)).toMatchObject([
    { thumb: "", note: "quick" },
    { thumb: "down", message: { context: id, sequence: 2n, index: 0 } },
  ]);
  await client.addFeedback(id, { thumb: "none" });
  expect(await rowOf(id)).toMatchObject([{ feedback: { thumbsUp: 0, thumbsDown: 0, notes: 1 } }]);
});

test("feedback follows a message that has moved to another entry", async () => {
  const id = "chats/pruned";
  const history = [
    { role: "user", content: "Is it ripe?" },
    { role: "assistant", content: "Not yet." },
  ];
  await client.append(id, "state", { messages: history });
  await client.addFeedback(id, { thumb: "up" });
  await client.append(id, "state", { messages: [...history, { role: "user", content: "When?" }] });
  await client.erase(id, { from: 1n, to: 1n });
  await client.addFeedback(id, { thumb: "down" });
  expect(await client.feedback(id)).toMatchObject([{ thumb: "down", message: { sequence: 2n, index: 1 } }]);
});

test("bad feedback is refused, and so is too much", async () => {
  const id = "chats/refusals";
  await storeChat(id);
  for (const bad of [
    {},
    { note: " " },
    { score: Number.NaN },
    { note: "x".repeat(limits.feedbackNoteLengthMax + 1) },
  ])
    expect(await reasonOf(client.addFeedback(id, bad))).toBe("PARAMETER_INVALID");
  for (const place of [{ message: { context: id, sequence: 3 } }, { responseId: "none" }])
    expect(await reasonOf(client.addFeedback(id, { ...place, thumb: "up" }))).toBe("MESSAGE_NOT_FOUND");
  const refusal = await fetch(`${url}/v1/feedback/${id}`, { method: "POST", body: '{"score":"good"}' });
  expect(await refusal.json()).toMatchObject({ field: "score", value: "good" });
  const entries = Array.from({ length: limits.feedbackEntriesMax }, () => ({
    key: feedbackKey,
    payload: "[",
  }));
  await client.appendBatch(`${id}/@feedback`, entries);
  expect(await reasonOf(client.addFeedback(id, { thumb: "up" }))).toBe("FEEDBACK_FULL");
  await client.erase(`${id}/@feedback`, "all");
  await client.addFeedback(id, { thumb: "up" });
});

test.each<[string, (id: string) => Promise<unknown>]>([
  ["conversation", (id) => client.eraseConversation(id)],
  ["context", (id) => client.erase(id, "all")],
  ["range", (id) => client.erase(id, { from: 1n, to: 2n })],
])("the erasure of the %s takes its feedback, also that which arrives meanwhile", async (name, erase) => {
  const [id, note] = [`chats/erased-${name}`, `axolotl-${name}`];
  await storeChat(id);
  await client.addFeedback(id, { note });
  await Promise.all([reasonOf(client.addFeedback(id, { note })), erase(id)]);
  expect(await reasonOf(client.addFeedback(id, { note }))).toBe("CONVERSATION_NOT_FOUND");
  expect(await entriesWith(client, note)).toBe(0);
  await storeChat(id);
  await client.addFeedback(id, { thumb: "up" });
  expect(await client.feedback(id)).toMatchObject([{ thumb: "up" }]);
});

test("HTTP and the command add feedback, and show prints it as text", async () => {
  const id = "chats/doors";
  await storeChat(id);
  const body = JSON.stringify({ name: "tone", score: 0, message: { sequence: 1 } });
  const add = () =>
    fetch(`${url}/v1/feedback/${id}`, { method: "POST", body, headers: { "idempotency-key": "one" } });
  expect(await (await add()).json()).toEqual(await (await add()).json());
  expect(await cli(url, ["feedback", `${id}@2`, "--thumb", "down", "--note", "late\u001b[2J"])).toMatchObject(
    { code: 0 },
  );
  expect(await (await fetch(`${url}/v1/feedback/${id}`)).json()).toMatchObject({
    feedback: [{ score: 0 }, { thumb: "down" }],
  });
  const { out } = await cli(url, ["show", id]);
  expect(out).toContain("parcel?\n  feedback: tone 0\n");
  expect(out).toEndWith("tomorrow.\n  feedback: thumb down\n    late\\u{1b}[2J\n");
});

test.each<[string, (id: string) => Promise<unknown>]>([
  ["conversation", (id) => client.eraseConversation(id)],
  ["context", (id) => client.erase(id, "all")],
])("an application's own entries beside the feedback outlast the erasure of the %s", async (name, erase) => {
  const id = `chats/foreign-${name}`;
  await storeChat(id);
  await client.append(`${id}/@feedback`, "feedback", { note: `kept-${name}` });
  await client.addFeedback(id, { note: `gone-${name}` });
  expect(await client.feedback(id)).toHaveLength(1);
  await Promise.all([reasonOf(client.addFeedback(id, { note: `gone-${name}` })), erase(id)]);
  expect([await entriesWith(client, `kept-${name}`), await entriesWith(client, `gone-${name}`)]).toEqual([
    1, 0,
  ]);
});

test("a repeated erasure spares the feedback on newer messages", async () => {
  const id = "chats/reused";
  await storeChat(id);
  await client.erase(id, { from: 1n, to: 2n });
  await storeChat(id);
  await client.addFeedback(id, { thumb: "up" });
  await client.erase(id, { from: 1n, to: 2n });
  expect(await client.feedback(id)).toMatchObject([{ thumb: "up" }]);
});

test("the command names the notes that outlast a range", async () => {
  const id = "chats/one-message";
  await storeChat(id);
  for (const sequence of [1, 2])
    await client.addFeedback(id, { message: { context: id, sequence }, note: "a quote" });
  expect((await cli(url, ["erase", id, "--from", "2", "--to", "2"])).err).toBe(
    `${id}/@feedback@2 stays: it is a note on an erased message, and may quote it\n`,
  );
  expect(await cli(url, ["erase", id])).toMatchObject({ code: 0, err: "" });
});

test("MCP finds a conversation by its feedback, and has each item after its message", async () => {
  const id = "mcp/rated";
  for (const each of [id, "mcp/other"]) await storeChat(each);
  await client.addFeedback(id, {
    message: { context: id, sequence: 1 },
    name: "tone",
    score: 0,
    note: "curt",
  });
  expect(
    JSON.parse(await callTool(server, "conversations", { prefix: "mcp/", feedback: "tone<1" })),
  ).toMatchObject({
    conversations: [{ id, feedback: { scores: 1 } }],
  });
  expect(JSON.parse(await callTool(server, "conversation", { id }))).toMatchObject({
    items: [
      { role: "user" },
      { role: "feedback", name: "tone", score: 0, text: "curt" },
      { role: "assistant" },
    ],
  });
});
