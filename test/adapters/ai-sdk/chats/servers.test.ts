// The chat store on PostgreSQL, in a cluster, after a restore, and under rules of retention.
import { expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { temporaryDirectory } from "../../../store/temporary-directory.ts";
import { filesWith } from "../../../support/file-contents.ts";
import { lacksPostgres, startPostgres } from "../../../support/postgres-server.ts";
import { isReleaseTier } from "../../../support/release-tier.ts";
import { runExecutable, startServerProcess } from "../../../support/server-process.ts";
import { patienceMs, until } from "../../../support/until.ts";
import { expectChatAcross } from "./across-servers.ts";
import { storedChat, textsOf } from "./stored-chat.ts";
import { integrationsOf, sendSpans, startTracing } from "./tracing.ts";

setDefaultTimeout(4 * patienceMs);

async function expectTypedSearch(writerUrl: string, readerUrl: string): Promise<void> {
  const chat = storedChat({ url: writerUrl, userId: "typist" });
  await chat.say("What is Kubernetes?", "An ingress and more.");
  await chat.store.rename(chat.id, "Zebra");
  const { store } = storedChat({ url: readerUrl, userId: "typist" });
  expect((await store.list({ text: "zeb kube ingr" })).chats).toMatchObject([{ id: chat.id }]);
}

async function expectAllowedStop(writerUrl: string, readerUrl: string): Promise<void> {
  const chat = storedChat({ url: writerUrl, userId: "stopper" });
  await chat.say("Where is Braga?", "In the north.");
  const running = await chat.begin("And Porto?", "On the", " coast.");
  await Promise.all([chat.stop(), running.ended]);
  const { totals } = await createLedgerClient({ url: readerUrl }).usage({ user: "stopper" });
  expect(totals).toMatchObject({ spend: { stoppedCalls: 1 }, stopAllowance: { stops: 1, cost: 0.0078 } });
}

test.skipIf(lacksPostgres)("a chat at two servers of one database (needs postgres)", async () => {
  using folder = temporaryDirectory();
  await using postgres = await startPostgres();
  const flags = ["--store", await postgres.newDatabase(), "--key-file", join(folder.path, "key")];
  await using one = await startServerProcess({ flags });
  await using other = await startServerProcess({ flags });
  await expectChatAcross([one.url, other.url, other.url]);
  if (isReleaseTier) await expectChatAcross([one.url, one.url, other.url]);
  await expectTypedSearch(one.url, other.url);
  await expectAllowedStop(one.url, other.url);
});

test("a chat at three nodes of a cluster, whose files keep no word of it", async () => {
  const gossip = ["--gossip", "127.0.0.1:0", "--gossip-timing", "local"];
  await using a = await startServerProcess({ flags: ["--node-name", "a", ...gossip] });
  const joining = [...gossip, "--join", /gossip +(\S+) /.exec(a.stdout())?.[1] ?? ""];
  await using b = await startServerProcess({ flags: ["--node-name", "b", ...joining] });
  await using c = await startServerProcess({ flags: ["--node-name", "c", ...joining] });
  for (const { url } of [a, b, c])
    await until("all have it", () => createLedgerClient({ url }).append("ready", "k", "v", { minCopies: 3 }));
  await expectChatAcross([a.url, b.url, c.url]);
  if (isReleaseTier) await expectChatAcross([b.url, c.url, a.url]);
  await expectTypedSearch(a.url, c.url);
  await expectAllowedStop(a.url, c.url);
  expect([a, b, c].flatMap(({ data }) => filesWith(data, "Where is Faro", "And Beja"))).toEqual([]);
});

test("a backup has the branches, the title, the votes and the beginning of a running answer", async () => {
  using folder = temporaryDirectory();
  const [place, data] = [join(folder.path, "backup"), join(folder.path, "data")];
  await using first = await startServerProcess();
  const chat = storedChat({ url: first.url, userId: "u1", silenceMs: 1000 });
  const page = await chat.say("Where is Faro?", "In Spain.");
  chat.assistant.willReply(["In Portugal."]);
  await page.regenerate();
  const answerId = page.lastMessage?.id ?? "";
  await chat.store.vote(chat.id, answerId, "up");
  await chat.store.rename(chat.id, "Towns");
  const { hold, ended } = await chat.begin("And Braga?", "In the", " north.");
  expect(await runExecutable(["backup", place, "--url", first.url])).toMatchObject({ code: 0 });
  hold.release();
  await ended;

  expect(await runExecutable(["restore", place, "--data", data])).toMatchObject({ code: 0 });
  await using second = await startServerProcess({ data });
  const restored = storedChat({ url: second.url, userId: "u1" }, { id: chat.id });
  expect((await restored.store.list()).chats).toMatchObject([{ id: chat.id, title: "Towns" }]);
  expect(await restored.store.votes(chat.id)).toEqual({ [answerId]: "up" });
  await restored.say("And Evora?", "Inland.");
  const { messages, branches } = await restored.store.state(chat.id);
  expect(textsOf(messages)).toEqual([
    "Where is Faro?",
    "In Portugal.",
    "And Braga?",
    "In the",
    "And Evora?",
    "Inland.",
  ]);
  expect(branches).toEqual({ [answerId]: { index: 1, count: 2 } });
});

test.each(["--retain-conversations", "--retain-idle"])(
  "%s erases an idle chat, whose id then begins anew",
  async (rule) => {
    await using server = await startServerProcess({ flags: [rule, "chats/*=2s"] });
    const chat = storedChat({ url: server.url, userId: "u1" });
    const page = await chat.say("Where is Faro?", "In the south.");
    await until("the chat has expired", async () => (await chat.store.load(chat.id)).length === 0);
    expect((await chat.store.list()).chats).toEqual([]);
    chat.assistant.willReply(["In the north."]);
    await page.sendMessage({ text: "And Braga?" });
    expect([page.error, chat.assistant.calls[1]?.prompt.length]).toEqual([undefined, 1]);
  },
);

test("--retain-traces keeps the chat with its tokens", async () => {
  using tracing = startTracing();
  await using server = await startServerProcess({ flags: ["--retain-traces", "otel/*=1s"] });
  const ledger = createLedgerClient({ url: server.url });
  const chat = storedChat({ url: server.url, userId: "u1" }, { integrations: integrationsOf.current() });
  const page = await chat.say("Where is Faro?", "In the south.");
  await sendSpans(server.url, await tracing.take());
  await until(
    "the traces have expired",
    async () => (await ledger.conversations({ prefix: "otel/" })).conversations.length === 0,
  );
  expect(await chat.store.load(chat.id)).toEqual(page.held);
  expect((await ledger.conversations()).conversations).toMatchObject([
    { turns: 1, inputTokens: chat.assistant.calls[0]?.tokens?.input },
  ]);
});

test("--retain erases the oldest messages of a chat that goes on", async () => {
  // The last two turns must be younger than this, also on a busy machine.
  await using server = await startServerProcess({ flags: ["--retain", "chats/*=10s"] });
  const chat = storedChat({ url: server.url, userId: "u1" });
  await chat.say("Where is Faro?", "In the south.");
  const texts = await until(
    "the first turn has expired",
    async () => {
      await chat.say("And Braga?", "In the north.");
      const loaded = textsOf(await chat.store.load(chat.id));
      return !loaded.includes("In the south.") && loaded;
    },
    2 * patienceMs,
    500,
  );
  expect(texts.slice(-4)).toEqual(["And Braga?", "In the north.", "And Braga?", "In the north."]);
  expect(chat.errors).toEqual([]);
});
