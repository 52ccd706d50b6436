// The scopes that a chat store needs, and the reach of one user.
import { afterAll, expect, test } from "bun:test";
import { generateId } from "ai";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { bearer, outcome, startGuarded } from "../../../access/guarded-server.ts";
import { filesWith } from "../../../support/file-contents.ts";
import { type StoredChat, storedChat, textsOf } from "./stored-chat.ts";
import { integrationsOf, sendSpans, startTracing } from "./tracing.ts";

const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;
const scopesFor = (pattern: string, kinds = ["read", "append", "erase"]): string[] =>
  kinds.map((kind) => `${kind}:${pattern}`);

/** Calls each method but `delete`. */
async function useChat(chat: StoredChat): Promise<void> {
  const { id, store } = chat;
  const page = await chat.say("Where is Faro?", "In Spain.");
  chat.assistant.willReply(["In Portugal."]);
  await page.regenerate();
  const answerId = page.lastMessage?.id ?? "";
  await store.rename(id, "Towns");
  await store.vote(id, answerId, "down");
  await store.vote(id, answerId, null);
  await store.vote(id, answerId, "up");
  expect(await store.votes(id)).toEqual({ [answerId]: "up" });
  await store.switchBranch(id, answerId, 0);
  const { ended } = await chat.begin("And Braga?", "In the", " north.");
  const replay = await store.resume(id);
  await Promise.all([store.stop(id), ended]);
  expect(await replay.text()).toContain("In the");
  for await (const messages of store.follow(id)) {
    expect(textsOf(messages)).toEqual(["Where is Faro?", "In Spain.", "And Braga?", "In the"]);
    break;
  }
  expect((await store.list({ text: "Braga" })).chats).toMatchObject([{ id, title: "Towns" }]);
  expect(chat.errors).toEqual([]);
}

test("read and append are enough for all but a deletion", async () => {
  const token = await server.issue(...scopesFor("chats/*", ["read", "append"]));
  const chat = storedChat({ url, token, userId: generateId() });
  await useChat(chat);
  expect(await outcome(chat.store.delete(chat.id))).toBe("SCOPE_MISSING");
  expect(await chat.store.load(chat.id)).toHaveLength(4);
});

test("a token for one user's prefix does all for that user, and nothing for another", async () => {
  const other = storedChat({ url, token: server.adminToken, userId: "u10" });
  await other.say("Where is Faro?", "In the south.");
  const token = await server.issue(...scopesFor("chats/u1/*"));
  const chat = storedChat({ url, token, userId: "u1" }, { id: other.id });
  await useChat(chat);
  await chat.store.delete(chat.id);
  expect([await chat.store.load(chat.id), await chat.store.votes(chat.id)]).toEqual([[], {}]);

  const store = createChatStore({ url, token, userId: "u10" });
  const calls = [
    store.load(chat.id),
    store.rename(chat.id, "Mine"),
    store.stop(chat.id),
    store.delete(chat.id),
  ];
  expect(new Set(await Promise.all(calls.map(outcome)))).toEqual(new Set(["SCOPE_MISSING"]));
  expect(await other.store.load(chat.id)).toHaveLength(2);
});

test("the traces of a chat need read and erase, or its deletion fails", async () => {
  using tracing = startTracing();
  const [userId, token] = [generateId(), await server.issue(...scopesFor("chats/*"))];
  const chat = storedChat({ url, token, userId }, { integrations: integrationsOf.current() });
  await chat.say("Where is Sesimbra?", "At the sea.");
  await sendSpans(url, await tracing.take(), bearer(await server.issue("append:otel/*")));
  expect(await outcome(chat.store.delete(chat.id))).toBe("ERASURE_UNFINISHED");

  const whole = await server.issue(...scopesFor("chats/*"), ...scopesFor("otel/*", ["read", "erase"]));
  await createChatStore({ url, token: whole, userId }).delete(chat.id);
  expect(filesWith(server.data, "Sesimbra")).toEqual([]);
});

test("a user reaches only their own chats, whatever id they send", async () => {
  const token = await server.issue(...scopesFor("chats/*"));
  const owner = storedChat({ url, token, userId: "a/b" }, { id: "c" });
  const page = await owner.say("Where is Tavira?", "In the east.");
  const context = await owner.store.contextOf("c");
  const entryCount = async (): Promise<number> => (await Array.fromAsync(admin.get(context))).length;
  const before = await entryCount();
  const ids = ["c", "b/c", "../a%2Fb/c", "../a/b/c", "/c", "*", "c*", context, `${context}@1`, "c\0", "%63"];
  for (const userId of ["a", "a%2Fb", "a/b/"])
    for (const id of ids) {
      const chat = storedChat({ url, token, userId }, { id });
      expect([await chat.store.load(id), await chat.store.votes(id), await chat.store.stop(id)]).toEqual([
        [],
        {},
        false,
      ]);
      await chat.say("Where is Tavira?", "In the east.");
      expect((await chat.store.list({ text: "Tavira" })).chats.map((listed) => listed.id)).toEqual([id]);
      await chat.store.delete(id);
    }
  expect([await owner.store.load("c"), await entryCount()]).toEqual([page.held, before]);
});

test("a person's copy has each of their chats once, and nothing of a namesake", async () => {
  using tracing = startTracing();
  const [id, userId] = [generateId(), generateId()];
  const chatOf = (user: string): StoredChat =>
    storedChat(
      { url, token: server.adminToken, userId: user },
      { id, integrations: integrationsOf.current() },
    );
  const [own, other] = [chatOf(userId), chatOf(generateId())];
  const page = await own.say("Where is Lagos?", "In Nigeria.");
  own.assistant.willReply(["In the Algarve."]);
  await page.regenerate();
  await own.store.rename(id, "Beaches");
  await other.say("Where is Obidos?", "Near Peniche.");
  await sendSpans(url, await tracing.take(), bearer(server.adminToken));
  const { hold, ended } = await own.begin("And Sagres?", "At the cape", ".");

  const files = new Map<string, string>();
  await admin.exportUser(userId, (path, data) => files.set(path, new TextDecoder().decode(data)), {
    prefix: "chats/",
  });
  hold.release();
  await ended;
  const texts = [...files].filter(([path]) => /^conversations\/.*\.txt$/.test(path)).map(([, text]) => text);
  const said = /Beaches|Where is Lagos|In Nigeria|In the Algarve|And Sagres|At the cape/g;
  expect(texts.map((text) => text.match(said)?.join("|"))).toEqual([said.source]);
  expect([...files.values()].join()).not.toMatch(/Obidos|Peniche/);
});
