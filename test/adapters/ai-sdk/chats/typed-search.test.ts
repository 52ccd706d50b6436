// The list of chats while its user types into the search box.
import { afterAll, afterEach, expect, setSystemTime, test } from "bun:test";
import type { UIMessage } from "ai";
import { type ChatStore, createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { startInProcessServer } from "../../../support/in-process-server.ts";

type Store = ChatStore<UIMessage>;

const server = await startInProcessServer(new URL("../../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
afterEach(() => setSystemTime());
const client = createLedgerClient({ url: server.url });
const storeOf = (userId: string = crypto.randomUUID()): Store => createChatStore({ client, userId });

function talk(...texts: string[]): UIMessage[] {
  return texts.map((text, at) => ({
    id: `m${at}`,
    role: at % 2 === 0 ? "user" : "assistant",
    parts: [{ type: "text", text }],
  }));
}

async function found(store: Store, text: string): Promise<string> {
  const { chats } = await store.list({ text });
  return chats.map(({ id }) => id).join(" ");
}

const chats = storeOf("7");
await storeOf("77").save("theirs", talk("Kubernetes ingress", "Yes."));
await chats.save("pods", talk("Is Kubernetes running?", "Yes.", "Why 404?", "Add an Ingress."), {
  title: "Zebra plan",
});
await chats.save("food", talk("Crème brûlée, Straße, ΟΔΟΣ", "Привет. Our policy: don't burn sugar 🔥"));
await chats.save("asia", talk("東京都の天気は", "쿠버네티스 설치"));
await chats.save("code", talk("Call useChatStore or max_tokens from C++", "Try theory."));

test("each keystroke keeps the chat", async () => {
  const text = '"kube ingress" zebra';
  for (let length = 2; length <= text.length; length++)
    expect([length, await found(chats, text.slice(0, length))]).toEqual([length, "pods"]);
});

test("a further word never finds more", async () => {
  const store = storeOf();
  await store.save("how", talk("How do I start?"));
  await store.save("other", talk("Is it late?"));
  for (const text of ["how", "how do", "how do i"])
    expect([text, await found(store, text)]).toEqual([text, "how"]);
});

test("the store is one agent for all its users, and a user's folder still selects their chats", async () => {
  for (const userId of ["a b@example.com", "long".repeat(70)])
    await createChatStore({ client, userId, prefix: "shop/help/" }).save("1", talk("Hello?"));
  expect((await client.countConversations({ prefix: "shop/" })).agents).toEqual(["shop/help"]);
  const listed = async (agent: string): Promise<number> =>
    (await client.conversations({ agent })).conversations.length;
  expect([await listed("shop/help"), await listed("chats/77"), await listed("shop")]).toEqual([2, 1, 0]);
});

test.each([
  ["KUBÉ", "pods"],
  ["runni", "pods"],
  ["ingr zeb 40", "pods"],
  ["bernetes", ""],
  ["kube sugar", ""],
  ["creme bru", "food"],
  ["strass", "food"],
  ["οδοσ при", "food"],
  ["policies", "food"],
  ["don'", "food"],
  ["dont", "food"],
  ["🔥", "food"],
  ["東", "asia"],
  ["京都の天", "asia"],
  ["京東", ""],
  ["쿠버ㄴ", "asia"],
  ["usech", "code"],
  ["chatst tok", "code"],
  ["max_t", "code"],
  ["c++", "code"],
  ["the", "code"],
  ["where are the kube", ""],
  ["why is kube", "pods"],
  ["kube the", ""],
  ["-kube* (ingress:", "pods"],
  ['"', "code asia food pods"],
  [".*", "code asia food pods"],
])("%s finds %p", async (text, ids) => expect(await found(chats, text)).toBe(ids));

test("the server's filter and its count keep to whole words in one message", async () => {
  const prefix = "chats/7/";
  for (const text of ["kube", "kubernetes ingress"]) {
    expect((await client.conversations({ prefix, text })).conversations).toEqual([]);
    expect((await client.countConversations({ prefix, text })).all?.count).toBe(0);
  }
  const { conversations } = await client.conversations({ prefix, text: "ingr kube", asTyped: true });
  expect(conversations).toMatchObject([{ match: { role: "assistant", excerpt: "Add an Ingress." } }]);
});

test("pages have each match once, the last changed first", async () => {
  const store = storeOf();
  for (let at = 0; at < 20; at++) await store.save(`${at}`, talk(at % 3 === 0 ? "Kubernetes" : "Pears"));
  const pages: string[][] = [];
  let pageToken = "";
  do {
    const page = await store.list({ text: "ku", limit: 3, pageToken });
    pages.push(page.chats.map(({ id }) => id));
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  expect(pages).toEqual([["18", "15", "12"], ["9", "6", "3"], ["0"]]);
});

test("instructions and the cause of a failure are not searched, but a tool's result is", async () => {
  const store = storeOf();
  const call = { type: "tool-look", input: {} } as const;
  await store.save("1", [
    { id: "s", role: "system", parts: [{ type: "text", text: "Be courteous." }] },
    ...talk("Weather?"),
    {
      id: "a",
      role: "assistant",
      parts: [
        { ...call, toolCallId: "c1", state: "output-error", errorText: "password refused" },
        { ...call, toolCallId: "c2", state: "output-available", output: "Drizzle" },
      ],
    },
  ]);
  expect([await found(store, "court"), await found(store, "passw"), await found(store, "driz")]).toEqual([
    "",
    "",
    "1",
  ]);
});

test("what an earlier search has kept of a chat hides no word, and no later change", async () => {
  const store = storeOf();
  await store.save("1", talk("Internationalization", "Yes."));
  setSystemTime(Date.now() + 60_000);
  expect(await found(store, "kube")).toBe("");
  for (const text of ["i", "internationaliz", "internationalizations"])
    expect(await found(store, text)).toBe("1");
  setSystemTime();
  await store.rename("1", "Zebra");
  expect(await found(store, "zeb inter")).toBe("1");
  await store.save("1", talk("Internationalization", "Yes.", "Kubernetes?"));
  expect(await found(store, "kube")).toBe("1");
  await store.delete("1");
  await store.save("1", talk("Pears"));
  expect([await found(store, "inter"), await found(store, "pea")]).toEqual(["", "1"]);
});
