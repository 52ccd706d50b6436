import { afterAll, describe, expect, test } from "bun:test";
import type { UIMessage } from "ai";
import { ChatRefusal, type ChatStore, createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient, type LedgerClient, readFailure } from "../../../../src/client/index.ts";
import { silentNodesGap } from "../../../../src/core/parsed-sentences.ts";
import { startWithTokens } from "../../../console/signed-in.ts";
import { entriesWith } from "../../../conversations/erasing.ts";
import { until } from "../../../support/until.ts";
import { createAssistant } from "./assistant.ts";
import { Hold } from "./model.ts";
import { handlerOf, Page } from "./page.ts";

type Store = ChatStore<UIMessage>;

const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;

/** Each store has a new token, which reaches only its user's prefix. */
async function storeOf(userId: string = crypto.randomUUID()): Promise<Store> {
  const scopes = ["read", "append", "erase"].map((verb) => `${verb}:chats/${userId}/*`);
  const client = createLedgerClient({ url, token: (await admin.access.issue("app", scopes)).token });
  return createChatStore<UIMessage>({ client, userId, flushMs: 5 });
}

const said = (role: UIMessage["role"], id: string, text = id): UIMessage => ({
  id,
  role,
  parts: [{ type: "text", text }],
});
const turn = (question: string): UIMessage[] => [said("user", "q", question), said("assistant", "a", "Yes.")];
const titlesOf = async (chats: Store, text?: string): Promise<string[]> =>
  (await chats.list({ text })).chats.map(({ id, title }) => `${id}: ${title}`);
const statusOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(String, (error: unknown) => (error instanceof ChatRefusal ? error.status : error));

describe("list", () => {
  test("has a chat while its first answer runs, only the user's own, and none that is deleted", async () => {
    const [chats, others] = [await storeOf("7"), await storeOf("77")];
    await others.save("theirs", turn("Another user's"));
    await chats.save("old", turn("Is it ripe?"), { title: "Quokkaword" });
    const [assistant, hold] = [createAssistant(), new Hold()];
    assistant.willReply([hold, "Soon."]);
    const sent = new Page("new", handlerOf(chats, assistant.answer)).sendMessage({ text: "When?" });
    await hold.reached;
    expect(await titlesOf(chats)).toEqual(["new: When?", "old: Quokkaword"]);
    hold.release();
    await sent;
    await chats.delete("old");
    expect(await titlesOf(chats)).toEqual(["new: When?"]);
    expect(await entriesWith(admin, "Quokkaword")).toBe(0);
    await chats.save("old", turn("Again"));
    expect(await titlesOf(chats)).toEqual(["old: Again", "new: When?"]);
  });

  test("fails if it may lack a node's chats, and the route answers 503", async () => {
    const gaps = [silentNodesGap(["b"], "contexts stored only there are lacking")];
    const client: LedgerClient = {
      ...admin,
      conversations: async (options) => ({ ...(await admin.conversations(options)), gaps }),
    };
    const chats = createChatStore({ client, userId: crypto.randomUUID(), onError() {} });
    expect(await chats.list().catch(readFailure)).toMatchObject({ reason: "SCAN_INCOMPLETE" });
    const request = new Request("http://127.0.0.1/api/chat");
    expect((await chats.handle(request, createAssistant().answer)).status).toBe(503);
  });

  test("gives the application's ids in pages, the last changed first", async () => {
    const chats = await storeOf();
    const ids = [
      "a/b",
      "a/@feedback",
      "..",
      "чат 1%2F",
      "\ud800",
      "語".repeat(1024),
      "x".repeat(300),
      "x".repeat(301),
    ];
    for (const id of ids) await chats.save(id, turn("Is it ripe?"));
    const listed: string[] = [];
    let pageToken = "";
    do {
      const page = await chats.list({ limit: 3, pageToken });
      listed.push(...page.chats.map(({ id }) => id));
      pageToken = page.nextPageToken;
    } while (pageToken !== "");
    expect(listed).toEqual(ids.toReversed());
    const { messages } = await admin.conversation(await chats.contextOf("x".repeat(300)));
    expect(messages.flatMap(({ labels }) => labels)).toEqual([]);
  });

  test("has a chat that is a copy of another", async () => {
    const chats = await storeOf();
    const [assistant, text] = [createAssistant(), "The pears of the northern orchard are picked in week"];
    const page = new Page("original", handlerOf(chats, assistant.answer));
    for (const week of [38, 39, 40]) {
      assistant.willReply([`${text} ${week}.`]);
      await page.sendMessage({ text: `Tell me whether ${text} ${week}.` });
    }
    for (const id of ["copy", "second copy"]) await chats.save(id, await chats.load("original"));
    expect((await chats.list()).chats.map(({ id }) => id)).toEqual(["second copy", "copy", "original"]);
  });

  test("finds the words of messages and titles", async () => {
    const chats = await storeOf();
    await chats.save("1", turn("Is it ripe?"), { title: "Pears" });
    await chats.save("2", turn("Where are the pears?"));
    await chats.save("3", turn("Where are the plums?"));
    expect(await titlesOf(chats, "pear")).toEqual(["2: Where are the pears?", "1: Pears"]);
    expect(await titlesOf(chats, " ")).toHaveLength(3);
  });

  test.each([
    { limit: 0 },
    { limit: 1.5 },
    { limit: 1001 },
    { pageToken: "x" },
    { text: 7 },
    { text: "w ".repeat(9000) },
  ])("refuses bad options: %#", async (options) =>
    expect(await statusOf((await storeOf()).list(options as never))).toBe(400),
  );
});

test("rename leaves the order and the messages, and makes no chat", async () => {
  const chats = await storeOf();
  for (const id of ["1", "2"]) await chats.save(id, turn("Is it ripe?"));
  const before = await chats.list();
  await chats.rename("1", "Pears");
  await chats.save("1", turn("Is it ripe?"), { title: null });
  expect(await titlesOf(chats)).toEqual(["2: Is it ripe?", "1: Pears"]);
  expect(await chats.load("1")).toEqual(turn("Is it ripe?"));
  await chats.rename("1", "");
  expect(await statusOf(chats.rename("3", "Pears"))).toBe(404);
  expect(await statusOf(chats.rename("1", undefined as never))).toBe(400);
  expect(await statusOf(chats.save("3", turn("Is it ripe?"), { title: "x".repeat(201) }))).toBe(400);
  expect(await chats.list()).toEqual(before);
});

describe("vote", () => {
  test("replaces and withdraws the user's vote, with any token, and leaves out a reviewer's thumb", async () => {
    const [chats, later] = [await storeOf("voter"), await storeOf("voter")];
    await chats.save("1", [...turn("Is it ripe?"), said("user", "q2"), said("assistant", "__proto__")]);
    await chats.vote("1", "a", "up");
    await chats.vote("1", "__proto__", "up");
    await later.vote("1", "a", "down");
    await admin.addFeedback(await chats.contextOf("1"), { messageId: "a", thumb: "up" });
    expect(Object.entries(await chats.votes("1"))).toEqual([
      ["__proto__", "up"],
      ["a", "down"],
    ]);
    await later.vote("1", "__proto__", null);
    expect(Object.entries(await chats.votes("1"))).toEqual([["a", "down"]]);
    expect(await statusOf(chats.vote("1", "b", "up"))).toBe(404);
    expect(await statusOf(chats.vote("2", "a", "up"))).toBe(404);
    expect(await statusOf(chats.vote("1", "a", undefined as never))).toBe(400);
    await chats.delete("1");
    expect(await chats.votes("1")).toEqual({});
  });

  test("stays with an answer that is running, continued and regenerated", async () => {
    const [chats, assistant, hold] = [await storeOf(), createAssistant(), new Hold()];
    assistant.willReply(["One ", hold, "moment.", { tool: "pay", input: {} }], ["Paid."], ["No need."]);
    const page = new Page("1", handlerOf(chats, assistant.answer));
    const sent = page.sendMessage({ text: "Pay it." });
    await until("the answer has begun", async () => JSON.stringify(await chats.load("1")).includes("One "));
    const answerId = (await chats.load("1"))[1]?.id ?? "";
    await chats.vote("1", answerId, "up");
    hold.release();
    await sent;
    await page.decide(true);
    const thumbs = async (): Promise<string[]> =>
      (await admin.conversation(await chats.contextOf("1"))).messages.flatMap(({ parts, feedback }) =>
        feedback.map(({ thumb }) => `${parts[0]?.text} ${thumb}`),
      );
    expect(await thumbs()).toEqual(["Paid. up"]);
    await page.regenerate();
    await chats.vote("1", answerId, "down");
    await chats.vote("1", page.lastMessage?.id ?? "", "up");
    expect(await thumbs()).toEqual(["Paid. down", "No need. up"]);
  });

  test("on an edited question is about the current branch, and stays there", async () => {
    const [chats, assistant] = [await storeOf(), createAssistant()];
    await chats.save("1", turn("Is it ripe?"));
    assistant.willReply(["No."]);
    const page = new Page("1", handlerOf(chats, assistant.answer), await chats.load("1"));
    await page.sendMessage({ text: "Is it sweet?", messageId: "q" });
    const context = await chats.contextOf("1");
    await admin.addFeedback(context, { messageId: "q", note: "edited" });
    await chats.switchBranch("1", "q", 0);
    await admin.addFeedback(context, { messageId: "q", note: "first" });
    const notes = (await admin.conversation(context)).messages.flatMap(({ parts, feedback }) =>
      feedback.map(({ note }) => `${parts[0]?.text} ${note}`),
    );
    expect(notes).toEqual(["Is it ripe? first", "Is it sweet? edited"]);
  });
});
