// Deleting a chat or erasing its user stops the model, and leaves no word in the ledger's files.
import { afterAll, describe, expect, test } from "bun:test";
import { generateId } from "ai";
import { createChatStore } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { filesWith } from "../../../support/file-contents.ts";
import { withRepeats } from "../../../support/release-tier.ts";
import { runExecutable, startServerProcess } from "../../../support/server-process.ts";
import { until } from "../../../support/until.ts";
import { Hold } from "./model.ts";
import { type StoredChat, storedChat, textsOf } from "./stored-chat.ts";
import { integrationsOf, sendSpans, startTracing } from "./tracing.ts";
import { nextMoment } from "./truth.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

/** Returns a word that no other test has. */
const newWord = (): string => `word${crypto.randomUUID().replaceAll("-", "")}`;

/** Returns the files and the entries in the search index that have the word. */
async function placesOf(word: string): Promise<unknown[]> {
  const { hits } = await ledger.search(word);
  return [...filesWith(server.data, word), ...hits.map(({ context }) => context)];
}

const tracedChat = (options: { userId: string }, id = generateId()): StoredChat =>
  storedChat({ url, ...options }, { id, integrations: integrationsOf.current() });

/** Each works as another process would: it shares nothing with the producer but the ledger. */
const removals = {
  delete: (userId: string, id: string) => createChatStore({ url, userId }).delete(id),
  "erase --conversation": (userId: string, id: string) => erase("--conversation", `chats/${userId}/${id}`),
  "erase --user": (userId: string) => erase("--user", userId, "--prefix", "chats/"),
};

async function erase(...flags: string[]): Promise<void> {
  expect(await runExecutable(["erase", ...flags, "--url", url])).toMatchObject({ code: 0 });
}

const removalCases = withRepeats(
  [
    ["delete", removals.delete],
    ["erase --user", removals["erase --user"]],
  ],
  [["erase --conversation", removals["erase --conversation"]]],
);

describe.each(removalCases)("%s", (_, remove) => {
  test("in the middle of an answer takes the title, the votes and the traces, also late ones", async () => {
    using tracing = startTracing();
    const [word, userId] = [newWord(), generateId()];
    const chat = tracedChat({ userId });
    const page = await chat.say(`What is ${word}?`, `A ${word} is a bird.`);
    await sendSpans(url, await tracing.take());
    await chat.store.rename(chat.id, `About ${word}`);
    await chat.store.vote(chat.id, page.lastMessage?.id ?? "", "down");
    await ledger.addFeedback(await chat.store.contextOf(chat.id), { note: `No ${word} flies.` });
    const { ended } = await chat.begin(`Can a ${word} fly?`, `A ${word}`, " cannot.");
    await until("the index has the word", async () => (await ledger.search(word)).hits.length > 0);
    expect(filesWith(server.data, word)).not.toEqual([]);

    await remove(userId, chat.id);
    await ended;
    await sendSpans(url, await tracing.take());
    expect(chat.assistant.calls.map(({ ending }) => ending)).toEqual(["finished", "aborted"]);
    expect(await placesOf(word)).toEqual([]);
    expect([
      await chat.store.load(chat.id),
      await chat.store.votes(chat.id),
      (await chat.store.list()).chats,
    ]).toEqual([[], {}, []]);
  });

  test("before any span has arrived keeps the spans out", async () => {
    using tracing = startTracing();
    const [word, userId] = [newWord(), generateId()];
    const chat = tracedChat({ userId });
    const { ended } = await chat.begin(`What is ${word}?`, `A ${word}`, " is a bird.");
    await remove(userId, chat.id);
    await ended;
    await sendSpans(url, await tracing.take());
    expect(await placesOf(word)).toEqual([]);
  });

  test("after the store's own span has arrived keeps the others out", async () => {
    using tracing = startTracing();
    const [word, userId] = [newWord(), generateId()];
    const chat = tracedChat({ userId });
    const { ended } = await chat.begin(`What is ${word}?`, `A ${word}`, " is a bird.");
    await sendSpans(url, tracing.takeEnded());
    await remove(userId, chat.id);
    await ended;
    await sendSpans(url, await tracing.take());
    expect(await placesOf(word)).toEqual([]);
  });

  test("stops a model that keeps talking", async () => {
    const [word, userId] = [newWord(), generateId()];
    const chat = storedChat({ url, userId });
    const holds = Array.from({ length: 5000 }, () => new Hold());
    chat.assistant.willReply(holds.flatMap((hold) => [`${word} `, hold]));
    const ended = (await chat.open()).sendMessage({ text: "Talk." });
    const talk = setInterval(() => holds.shift()?.release(), 5);
    try {
      await until("words are stored", async () =>
        textsOf(await chat.store.load(chat.id))
          .at(-1)
          ?.includes(word),
      );
      await remove(userId, chat.id);
      await ended;
    } finally {
      clearInterval(talk);
    }
    expect([chat.assistant.calls[0]?.ending, await placesOf(word)]).toEqual(["aborted", []]);
  });

  test.each(["a batch", "the whole answer"])(
    "leaves nothing of %s that a slow producer sends afterwards",
    async (late) => {
      const [word, userId, network] = [newWord(), generateId(), new Hold()];
      let isSlow = false;
      const send = async (address: string | URL | Request, init?: RequestInit): Promise<Response> => {
        if (isSlow) await network.wait(undefined);
        return await fetch(address, init);
      };
      const chat = storedChat({ url, userId, fetch: send, silenceMs: 1000 });
      const [first, second] = [new Hold(), new Hold()];
      chat.assistant.willReply(["It is", first, ` a ${word}`, ...(late === "a batch" ? [second] : []), "."]);
      const page = await chat.open();
      const ended = page.sendMessage({ text: "What is it?" });
      await until(
        "the beginning is stored",
        async () => textsOf(await chat.store.load(chat.id)).at(-1) === "It is",
      );
      isSlow = true;
      first.release();
      await Promise.all([page.shows(word), network.reached]);
      await remove(userId, chat.id);
      network.release();
      await ended;
      expect([await placesOf(word), await chat.store.load(chat.id), (await chat.store.list()).chats]).toEqual(
        [[], [], []],
      );
    },
  );
});

describe.each(["before", "after"])(
  "two users with one chat id, whose spans arrive %s the removal",
  (arrival) => {
    test.each(removalCases)("%s takes only one user's words", async (_, remove) => {
      using tracing = startTracing();
      const id = generateId();
      const [gone, kept] = [generateId(), generateId()];
      const [goneWord, keptWord] = [newWord(), newWord()];
      const [one, other] = [tracedChat({ userId: gone }, id), tracedChat({ userId: kept }, id)];
      for (const [chat, word] of [
        [one, goneWord],
        [other, keptWord],
      ] as const) {
        await chat.say("Hello, who are you?", "I am the shop's assistant.");
        await chat.say(`What is ${word}?`, `A ${word} is a bird.`);
      }
      if (arrival === "before") await sendSpans(url, await tracing.take());
      await remove(gone, id);
      await sendSpans(url, await tracing.take());
      expect(await placesOf(goneWord)).toEqual([]);
      expect(textsOf(await other.store.load(id))).toHaveLength(4);
      const traced = await ledger.conversation(`otel/shop/${id}`);
      expect(traced).toMatchObject({ user: kept, turns: 2, lastAnswer: `A ${keptWord} is a bird.` });
    });
  },
);

test("a deleted id can be used again, also with traces", async () => {
  using tracing = startTracing();
  const word = newWord();
  const chat = tracedChat({ userId: generateId() });
  await chat.say(`What is ${word}?`, "A bird.");
  await sendSpans(url, await tracing.take());
  await chat.store.delete(chat.id);
  await nextMoment();
  await chat.say("What is a kiwi?", "A bird, too.");
  await sendSpans(url, await tracing.take());
  expect(textsOf(await chat.store.load(chat.id))).toEqual(["What is a kiwi?", "A bird, too."]);
  expect(await ledger.conversation(await chat.store.contextOf(chat.id))).toMatchObject({
    turns: 1,
    twins: [`otel/shop/${chat.id}`],
  });
  expect(await placesOf(word)).toEqual([]);
});

test("the traces of the same user and id in another tenant stay", async () => {
  using tracing = startTracing();
  const [id, userId] = [generateId(), generateId()];
  await tracedChat({ userId }, id).say("What is a moa?", "A bird.");
  await tracedChat({ userId: generateId() }, id).say("What is a kiwi?", "A bird, too.");
  await sendSpans(url, await tracing.take());
  const ofTenant = storedChat({ url, userId, prefix: "acme/chats/", nameTraces: false }, { id });
  await ofTenant.say("Where is Faro?", "In the south.");
  await ofTenant.store.delete(id);
  expect(await ledger.conversation(`otel/shop/${id}`)).toMatchObject({ turns: 2, erasedEntries: 0 });
});
