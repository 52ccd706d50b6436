/**
 * Compares a ledger with what a crowd has said. Each search for erased words must find the kept ones, which is its control.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { unzipped } from "../../conversations/copying.ts";
import { patternsIn } from "../../support/file-contents.ts";
import { until } from "../../support/until.ts";
import type { Deployment } from "../../e2e/life/deployment.ts";
import { messagesOf, nameOf } from "./chats.ts";
import { type Crowd, people, titleOf } from "./crowd.ts";
import { traceContextOf } from "./traces.ts";

/** Takes the server at `url` for the answers that do not come through an adapter. */
export async function checkAll(crowd: Crowd, deployment: Deployment, url: string): Promise<void> {
  const client = createLedgerClient({ url });
  await checkEntries(crowd, client);
  await checkStore(crowd, deployment);
  await Promise.all([
    checkAdapters(crowd),
    checkConversations(crowd, client),
    checkSearch(crowd, client),
    checkCopies(crowd, url),
  ]);
}

/** Throws if the bytes of the store have an erased word. */
export async function checkErasedBytes(crowd: Crowd, deployment: Deployment): Promise<void> {
  expectNoErased(crowd, await deployment.contents(), "the store");
}

export async function checkStore(crowd: Crowd, deployment: Deployment): Promise<void> {
  await checkErasedBytes(crowd, deployment);
  // A word may move from one file to another while they are read.
  await until("the control holds", async () =>
    expectKept(crowd, await deployment.contents(), crowd.wordsOf(crowd.chats), "the store"),
  );
}

async function checkEntries(crowd: Crowd, client: LedgerClient): Promise<void> {
  const contexts = new Map<string, Buffer>();
  for await (const { contextId } of client.list({ withErased: true })) {
    const entries = await Array.fromAsync(client.get(contextId));
    const parts = entries.flatMap(({ payload, key, metadata }) => [payload, bytesOf([key, metadata])]);
    contexts.set(contextId, Buffer.concat(parts));
  }
  expectNoErased(crowd, contexts, "the entries");
  expectKept(crowd, contexts, crowd.wordsOf(crowd.chats), "the entries");
  for (const chat of crowd.chats.filter(({ isTraced }) => isTraced))
    for (const turn of crowd.keptOf(chat).turns) {
      const trace = String(contexts.get(traceContextOf(chat, turn)));
      const lacking = [turn.question, turn.answer, "session.id"].filter((text) => !trace.includes(text));
      expect(lacking, `what the trace lacks of ${crowd.describe(turn.word)}`).toEqual([]);
    }
}

async function checkAdapters(crowd: Crowd): Promise<void> {
  await Promise.all(
    crowd.chats.map(async (chat) => {
      const { messages, notes } = await chat.adapter.read(chat);
      const kept = crowd.keptOf(chat);
      const others = crowd.wordsOf(crowd.chats.filter((other) => other !== chat));
      const isOwn = (text: string): boolean =>
        chat.adapter.sharedId === undefined || !others.some((word) => text.includes(word));
      expect({ messages: messages.filter(isOwn), notes: notes.toSorted() }, titleOf(chat)).toEqual({
        messages: messagesOf(kept.turns),
        notes: kept.notes.toSorted(),
      });
    }),
  );
}

async function checkConversations(crowd: Crowd, client: LedgerClient): Promise<void> {
  const list = await client.conversations({ limit: Infinity });
  const answers = new Map([["the list", bytesOf(list)]]);
  for (const { id } of list.conversations) answers.set(id, bytesOf(await client.conversation(id)));
  expectNoErased(crowd, answers, "the conversations");
  const said = crowd.chats.flatMap((chat) => crowd.keptOf(chat).turns.map(({ word }) => word));
  expectKept(crowd, answers, said, "the conversations");
}

async function checkSearch(crowd: Crowd, client: LedgerClient): Promise<void> {
  // After a start the index may be behind, and says so. A hit counts also then.
  const hitsOf = (word: string): Promise<string[]> =>
    until("the search has no gap", async () => {
      const { hits, gaps } = await client.search(word);
      if (hits.length === 0) expect(gaps).toEqual([]);
      return hits.map(({ context }) => context);
    });
  for (const word of crowd.erased)
    expect(await hitsOf(word), `the hits for ${crowd.describe(word)}`).toEqual([]);
  for (const word of crowd.liveChats.flatMap((chat) => crowd.keptOf(chat).turns.at(-1)?.word ?? []))
    expect(await hitsOf(word), `the hits for ${crowd.describe(word)}`).not.toEqual([]);
}

async function checkCopies(crowd: Crowd, url: string): Promise<void> {
  for (const person of people) {
    const answer = await fetch(`${url}/v1/export?user=${person.user}&prefix=${person.application}`);
    const own = crowd.wordsOf(crowd.chatsOf(person));
    const what = `the copy of ${nameOf(person)}`;
    const body = await answer.bytes();
    if (own.length > 0 || answer.status !== 404)
      expect(answer.ok || Buffer.from(body).toString(), what).toBe(true);
    const files = answer.ok ? [...(await unzipped(body)).values()] : [body];
    const found = wordsIn(Buffer.concat(files), crowd.words);
    const described = (words: readonly string[]): string[] =>
      words.map((word) => crowd.describe(word)).sort();
    expect(described(found), what).toEqual(described(own));
  }
}

function expectNoErased(crowd: Crowd, places: ReadonlyMap<string, Buffer>, what: string): void {
  const left = [...places].flatMap(([place, bytes]) =>
    wordsIn(bytes, [...crowd.erased]).map((word) => `${place}: ${crowd.describe(word)}`),
  );
  expect(left, `the erased words in ${what}`).toEqual([]);
}

function expectKept(
  crowd: Crowd,
  places: ReadonlyMap<string, Buffer>,
  words: readonly string[],
  what: string,
): true {
  const found = wordsIn(Buffer.concat([...places.values()]), words);
  const missing = words.filter((word) => !found.includes(word)).map((word) => crowd.describe(word));
  expect(missing, `the kept words that are not in ${what}`).toEqual([]);
  return true;
}

function wordsIn(bytes: Buffer, words: readonly string[]): string[] {
  return patternsIn(
    [bytes],
    words.map((word) => Buffer.from(word)),
  ).map(String);
}

function bytesOf(answer: unknown): Buffer {
  return Buffer.from(JSON.stringify(answer, (_, value: unknown) => (typeof value === "bigint" ? 0 : value)));
}
