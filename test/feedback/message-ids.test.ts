/** The application's ids of messages, in transcripts and feedback. */

import { afterAll, expect, test } from "bun:test";
import { feedbackPlaceTask } from "../../src/answers/feedback/feedback-tasks.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { userVoteName } from "../../src/core/user-vote.ts";
import { messagesOf } from "../../src/readers/formats/pydantic-ai/messages.ts";
import { KeptReaders } from "../../src/readers/kept-readers.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { bearer, outcome } from "../access/guarded-server.ts";
import { callOn } from "../catalog/entries-call.ts";
import { startWithTokens } from "../console/signed-in.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { cli } from "../conversations/erasing.ts";
import { sampleOf } from "../recordings/samples.ts";
import { appendBatch, ledgerWorld } from "../support/ledger-world.ts";

const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;

const tokenWith = async (...scopes: string[]): Promise<string> =>
  (await admin.access.issue("app", scopes)).token;
const clientWith = async (...scopes: string[]): Promise<LedgerClient> =>
  createLedgerClient({ url, token: await tokenWith(...scopes) });
const question = (id: string, text: string) => ({ id, role: "user", parts: [{ type: "text", text }] });
const answer = (id: string, ...texts: string[]) => ({
  id,
  role: "assistant",
  parts: texts.flatMap((text) => [{ type: "step-start" }, { type: "text", text }]),
});

/** Returns the text of each message that has feedback, with its thumbs. */
async function thumbsIn(id: string): Promise<string[]> {
  const { messages } = await admin.conversation(id);
  return messages.flatMap(({ parts, feedback }) => feedback.map(({ thumb }) => `${parts[0]?.text} ${thumb}`));
}

test.each([
  ["chat", "langgraph", "id"],
  ["chat", "langgraph-python", "id"],
  ["history", "langgraph-pruned", "id"],
  ["history", "openai-agents-python", "id"],
  ["chat", "claude", "uuid"],
  ["nursery", "adk", "id"],
  ["ferry", "codex", "id"],
  ["ferry", "gemini", "id"],
  ["orders", "langgraph+openinference-langchain", "id"],
  ["orders", "langgraph+langsmith", "id"],
  ["orders", "adk+openinference-adk", "event_id"],
])("each answer of %s.%s has an id of its own, which its entry has as %s", async (scenario, name, field) => {
  const [id, sample] = sampleOf({ scenario, name });
  const messages = (await readConversation(portOf(sample), id))?.messages ?? [];
  const ids = messages.filter(({ role }) => role === "assistant").map(({ messageId }) => messageId);
  const stored = [...sample.values()].flat().map(({ payload }) => Buffer.from(payload).toString());
  const text = stored.join().replaceAll(/[\\ ]/g, "");
  expect(ids.length).toBeGreaterThan(2);
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.filter((each) => !text.includes(`${field}":"${each}"`))).toEqual([]);
});

test.each([
  ["chat", "openai-agents-python"],
  ["chat", "pydantic-ai-python"],
  ["history", "langgraph-without-ids"],
  ["orders", "openai+genai"],
])("%s.%s has no ids, and gets none", async (scenario, name) => {
  const [id, sample] = sampleOf({ scenario, name });
  const messages = (await readConversation(portOf(sample), id))?.messages ?? [];
  expect(new Set(messages.map(({ messageId }) => messageId))).toEqual(new Set([undefined]));
});

test("a message of Pydantic AI has the id of the page's message", () => {
  const metadata = { __pydantic_ai__: { ui_message_id: "page-1" } };
  const parts = ["system-prompt", "user-prompt"].map((part_kind) => ({ part_kind, content: "Hello" }));
  const messages = messagesOf({ kind: "request", parts, metadata });
  expect(messages.map(({ messageId }) => messageId)).toEqual([undefined, "page-1"]);
});

test.each([
  ["id", [{ id: 11 }, { id: 12 }], ["11", "12"]],
  [
    "message_id",
    [
      { id: "chat", message_id: "q" },
      { id: "chat", message_id: "a" },
    ],
    ["q", "a"],
  ],
  ["the id of their chat", [{ id: "chat" }, { id: "chat" }], [undefined, undefined]],
])("plain messages with %s", async (name, [first, second], ids) => {
  const id = `plain/${name.replaceAll(" ", "-")}`;
  await admin.append(id, "message", { ...first, role: "user", content: "Is it ripe?" });
  await admin.append(id, "message", { ...second, role: "assistant", content: "Not yet." });
  expect((await admin.conversation(id)).messages.map(({ messageId }) => messageId)).toEqual(ids);
});

test("a user's token rates an answer by its id, and the thumb follows the answer's last step", async () => {
  const id = "chats/7/steps";
  const user = await clientWith("read:chats/7/*", "feedback:chats/7/*");
  await admin.append(id, "message", question("q", "Is it ripe?"));
  await admin.append(id, "message", answer("a", "I will look.", "One moment."));
  expect(await user.addFeedback(id, { thumb: "up", messageId: "a" })).toMatchObject({ messageId: "a" });
  expect(await thumbsIn(id)).toEqual(["One moment. up"]);
  await admin.append(id, "message", answer("a", "I will look.", "One moment.", "Not yet."));
  expect(await thumbsIn(id)).toEqual(["Not yet. up"]);
  await user.addFeedback(id, { thumb: "down", messageId: "a" });
  expect(await user.feedback(id)).toMatchObject([{ thumb: "down", messageId: "a" }]);
  await user.addFeedback(id, { thumb: "none", messageId: "a" });
  expect(await user.feedback(id)).toEqual([]);
});

test("a thumb by id replaces the one on an earlier step of that answer", async () => {
  const id = "chats/7/place";
  await admin.append(id, "message", answer("a", "I will look.", "Not yet."));
  await admin.addFeedback(id, { thumb: "up", message: { context: id, sequence: 1, index: 0 } });
  expect(await admin.feedback(id)).toMatchObject([{ messageId: "a", message: { index: 0 } }]);
  await admin.addFeedback(id, { thumb: "down", messageId: "a" });
  expect(await thumbsIn(id)).toEqual(["Not yet. down"]);
});

test("the vote of a chat's user outlasts the application's token, and no reviewer replaces it", async () => {
  const id = "chats/7/vote";
  await admin.append(id, "message", answer("a", "Not yet."));
  const vote = { name: userVoteName, messageId: "a" };
  for (const thumb of ["up", "down"] as const)
    await (await clientWith("read:chats/*", "append:chats/*")).addFeedback(id, { ...vote, thumb });
  const reviewer = await clientWith("read:*", "feedback:*");
  expect(await outcome(reviewer.addFeedback(id, { ...vote, thumb: "none" }))).toBe("SCOPE_MISSING");
  await reviewer.addFeedback(id, { messageId: "a", thumb: "up" });
  expect(await thumbsIn(id)).toEqual(["Not yet. down", "Not yet. up"]);
  expect(await outcome(reviewer.addFeedback(id, { ...vote, score: 1 }))).toBe("OK");
});

test("an unknown or bad id is refused, and HTTP and the command take a good one", async () => {
  const id = "chats/7/doors";
  await admin.append(id, "message", [question("q", "Is it ripe?"), answer("a/1", "Not yet.")]);
  const refusalOf = (options: object): Promise<unknown> =>
    admin.addFeedback(id, { thumb: "up", ...options }).catch(String);
  expect(await refusalOf({ messageId: "b" })).toContain('the conversation has no message for "b"');
  expect(await refusalOf({ messageId: "" })).toContain("is empty");
  expect(await refusalOf({ messageId: "x".repeat(1025) })).toContain("more than 1024");
  expect(await refusalOf({ messageId: "q", responseId: "r" })).toContain("is given with a message");
  expect(await refusalOf({ messageId: "q", message: { context: id, sequence: 1 } })).toContain(
    "is given with",
  );
  expect(await admin.feedback(id)).toEqual([]);
  const token = await tokenWith("read:*", "feedback:*");
  const body = JSON.stringify({ note: "unclear", message_id: "q" });
  const posted = await fetch(`${url}/v1/feedback/${id}`, { method: "POST", headers: bearer(token), body });
  expect(await posted.json()).toMatchObject({ messageId: "q", message: { index: 0 } });
  const env = { CONVERGE_LEDGER_TOKEN: token };
  const { out } = await cli(url, ["feedback", id, "--message-id", "a/1", "--thumb", "up"], { env });
  expect(out).toContain(`on ${id}@1, message a/1  thumb up`);
});

test("a thumb in a long chat reads only the new entries", async () => {
  const { ledger } = ledgerWorld();
  const readers = new KeptReaders();
  const addTurns = (from: number, length: number): Promise<unknown> => {
    const turns = Array.from({ length }, (_, at) => from + at).flatMap((turn) => [
      question(`q${turn}`, `Question ${turn}`),
      answer(`a${turn}`, `${turn}`.padEnd(5000, " fern")),
    ]);
    return appendBatch(
      ledger,
      "chat",
      turns.map((message) => ({ payload: JSON.stringify(message) })),
    );
  };
  const bytesForThumb = async (messageId: string): Promise<number> => {
    let total = 0;
    const call = callOn(ledger, { readers, onRead: (bytes) => void (total += bytes) });
    const message = { contextId: "", sequence: 0n, messageId };
    const request = { conversationId: "chat", message, responseId: "", voter: "" };
    await feedbackPlaceTask.run(call, request, { halfIdsOf: (id) => Promise.resolve([id]) });
    return total;
  };
  await addTurns(0, 400);
  const cold = await bytesForThumb("a7");
  await addTurns(400, 1);
  expect(await bytesForThumb("a400")).toBeLessThan(cold / 5);
});
