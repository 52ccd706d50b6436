/**
 * The ledgers that the rows `forget` erase in.
 *
 * @module
 */

import { createLedgerClient } from "../../../../src/client/index.ts";
import { send } from "../../../../test/console/recorded-traces.ts";
import { turnSpans } from "../../../../test/conversations/customer-chats.ts";
import type { Ledger } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { storeMonth } from "../catalog/filled-month.ts";
import { monthUntilToday } from "../catalog/month.ts";
import { Corpus } from "../search/corpus.ts";
import { type Engine, type KeptLedger, keptLedger } from "./kept-ledger.ts";

/** One short chat in so many is also traced. */
export const tracedInterval = 10;
const chatsAtOnce = 200;
const chatsOfUser = 5;

/** With `older`, that executable stores and serves it. */
export function keptMonth(bench: Bench, engine: Engine, older?: string): Promise<KeptLedger> {
  const { conversations } = bench.catalog;
  const own = older === undefined ? bench : { ...bench, server: [older] };
  return keptLedger(own, engine, `${older === undefined ? "current" : "older"}-${conversations}`, (ledger) =>
    storeMonth(bench, ledger, monthUntilToday(conversations)),
  );
}

/** Returns the numbers of chats in the large and the small ledger. */
export function shortChatCounts({ agentContexts }: Bench): readonly [number, number] {
  return [agentContexts, Math.ceil(agentContexts / 10)];
}

export function keptShortChats(bench: Bench, engine: Engine, chats: number): Promise<KeptLedger> {
  return keptLedger(bench, engine, `short-${chats}`, (ledger) => storeShortChats(ledger, chats));
}

export function shortChatId(number: number): string {
  return `chats/${sessionOf(number)}`;
}

export async function fillAll(bench: Bench, engine: Engine): Promise<void> {
  await keptMonth(bench, engine);
  if (bench.olderServer !== undefined) await keptMonth(bench, engine, bench.olderServer);
  for (const chats of shortChatCounts(bench)) await keptShortChats(bench, engine, chats);
}

function sessionOf(number: number): string {
  return Bun.MD5.hash(String(number), "hex");
}

/** Each has one turn: a month of 100,000 conversations would take half an hour. */
async function storeShortChats({ url }: Ledger, chats: number): Promise<void> {
  const client = createLedgerClient({ url });
  const corpus = new Corpus();
  for (let first = 0; first < chats; first += chatsAtOnce) {
    const batch = Array.from({ length: Math.min(chatsAtOnce, chats - first) }, (_, at) => ({
      number: first + at,
      user: `user-${Math.floor((first + at) / chatsOfUser)}`,
      texts: [corpus.message().content, corpus.message().content],
    }));
    const spans = batch
      .filter(({ number }) => number % tracedInterval === 0)
      .flatMap(({ number, user, texts }) =>
        turnSpans({ service: "desk", session: sessionOf(number), user, texts }),
      );
    const appends = batch.map(({ number, user, texts: [question, answer] }) =>
      client.appendBatch(shortChatId(number), [
        { key: "message", payload: { role: "user", content: question, user } },
        { key: "message", payload: { role: "assistant", content: answer } },
      ]),
    );
    await Promise.all([...appends, send(url, spans)]);
  }
}
