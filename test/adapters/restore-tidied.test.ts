// What the adapters tidy away after a backup is back after a plain restore, unless its user was erased.
import { expect, test } from "bun:test";
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { createChatStore } from "../../src/adapters/ai-sdk/index.ts";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { succeeds } from "../backup/backup-world.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { filesWith } from "../support/file-contents.ts";
import { startServerProcess } from "../support/server-process.ts";
import { createAssistant } from "./ai-sdk/chats/assistant.ts";
import { integrationsOf, sendSpans, startTracing } from "./ai-sdk/chats/tracing.ts";

function graphOf(checkpointer: LedgerSaver) {
  return new StateGraph(MessagesAnnotation)
    .addNode("answer", () => ({ messages: [{ role: "assistant", content: "Yes." }] }))
    .addEdge(START, "answer")
    .compile({ checkpointer });
}

test("a pruned thread and a moved chat are restored, and those of an erased user are not", async () => {
  using folder = temporaryDirectory();
  const [backup, data] = [`${folder.path}/backup`, `${folder.path}/restored`];
  await using server = await startServerProcess({ data: `${folder.path}/data` });
  const { url } = server;
  const saver = new LedgerSaver({ url });
  const say = (user: string, text: string) =>
    graphOf(saver).invoke({ messages: [text] }, { configurable: { thread_id: user, user_id: user } });
  const users = ["kept", "gone"];
  for (const user of users) {
    await say(user, `thread-of-${user}`);
    await createChatStore({ url, userId: `guest-${user}` }).save("c", [
      { id: "m", role: "user", parts: [{ type: "text", text: `chat-of-${user}` }] },
    ]);
  }
  await succeeds(["backup", backup, "--url", url]);
  for (const user of users) {
    await say(user, "And then?");
    await createChatStore({ url, userId: `guest-${user}` }).move("c", createChatStore({ url, userId: user }));
  }
  await saver.prune(users);
  await createLedgerClient({ url }).eraseUser("gone", { allApplications: true });

  await succeeds(["restore", backup, "--data", data]);
  const words = ["thread-of-kept", "chat-of-kept", "thread-of-gone", "chat-of-gone"];
  expect(words.filter((word) => filesWith(data, word).length > 0)).toEqual(words.slice(0, 2));
  await using restored = await startServerProcess({ data });
  const graph = graphOf(new LedgerSaver({ url: restored.url }));
  const { values } = await graph.getState({ configurable: { thread_id: "kept" } });
  expect(values).toMatchObject({ messages: [{ content: "thread-of-kept" }, { content: "Yes." }] });
  expect(await createChatStore({ url: restored.url, userId: "guest-kept" }).load("c")).toHaveLength(1);
}, 240_000);

test("a restore brings back neither chat nor traces of a guest who was erased after the move", async () => {
  using folder = temporaryDirectory();
  using tracing = startTracing();
  const [backup, data] = [`${folder.path}/backup`, `${folder.path}/restored`];
  await using server = await startServerProcess({ data: `${folder.path}/data` });
  const { url } = server;
  const [ledger, id] = [createLedgerClient({ url }), crypto.randomUUID()];
  const [guest, account] = [
    createChatStore({ url, userId: "guest" }),
    createChatStore({ url, userId: "account" }),
  ];
  const assistant = createAssistant({ integrations: integrationsOf.current() });
  const ask = async (store: typeof guest, text: string): Promise<void> => {
    assistant.willReply([`An answer to ${text}`]);
    const message = { id: text, role: "user", parts: [{ type: "text", text }] };
    await (await store.respond({ id, message }, assistant.answer)).text();
    await sendSpans(url, await tracing.take());
  };
  await ask(guest, "words-of-guest");
  await succeeds(["backup", backup, "--url", url]);
  await guest.move(id, account);
  await ask(account, "words-of-account");
  const seen = async (): Promise<unknown> => [
    await ledger.conversation(await account.contextOf(id)).then(({ messages, twins }) => [messages, twins]),
    (await Array.fromAsync(ledger.list()))
      .map(({ contextId }) => contextId)
      .filter((name) => /^(?:chats|otel)/.test(name)),
  ];
  const before = await seen();
  expect((await ledger.eraseUser("guest", { prefix: "chats/" })).gaps).toEqual([]);
  expect(await seen()).toEqual(before);

  await succeeds(["restore", backup, "--data", data]);
  await using restored = await startServerProcess({ data });
  const left = await Array.fromAsync(createLedgerClient({ url: restored.url }).scan({}));
  expect(left.filter(({ entry }) => Buffer.from(entry.payload).includes("words-of-guest"))).toEqual([]);
}, 240_000);
