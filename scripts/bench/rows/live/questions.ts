/**
 * Questions about running chats. Each throws unless the answer is true for some moment between the question and the answer.
 *
 * @module
 */

import { deepStrictEqual } from "node:assert";
import { listedRows } from "../catalog/first-screen.ts";
import type { Step } from "../catalog/month.ts";
import { tokensOf } from "../catalog/questions.ts";
import type { Crowd } from "./crowd.ts";
import type { LedgerTarget } from "./ledger-target.ts";
import type { RunningChat } from "./running-chat.ts";
import type { Listing, Target } from "./target.ts";

export async function askSidebar(target: Target, chat: RunningChat): Promise<void> {
  const { certainSteps } = chat;
  const { rows, isExact } = await target.listOf(chat.user);
  const [row] = rows;
  if (row?.name !== chat.name || rows.length > 1)
    throw new Error(`The list of ${chat.user} is ${JSON.stringify(rows)}, not ${chat.contextId} alone`);
  checkTokens(chat, row.tokens, isExact ? certainSteps : 0);
}

/** Asks for a user whose conversations have all ended. */
export async function askEndedUser(target: Target, user: string, truth: Listing["rows"]): Promise<void> {
  const sorted = (rows: Listing["rows"]): Listing["rows"] =>
    rows.toSorted((a, b) => a.name.localeCompare(b.name));
  deepStrictEqual(sorted((await target.listOf(user)).rows), sorted(truth));
}

export async function askConsole({ target, chats }: Crowd): Promise<void> {
  const before = chats.map((chat) => ({ chat, certainSteps: chat.certainSteps }));
  const { rows, isExact } = await target.poll();
  if (rows.length < Math.min(listedRows, chats.length))
    throw new Error(`The console's list has only ${rows.length} rows`);
  for (const { chat, certainSteps } of before) {
    const [row, repeated] = rows.filter(({ name }) => name === chat.name);
    if (repeated !== undefined) throw new Error(`The console's list has ${chat.contextId} twice`);
    if (row !== undefined) checkTokens(chat, row.tokens, isExact ? certainSteps : 0);
  }
}

export async function askTranscript(target: Pick<LedgerTarget, "textsOf">, chat: RunningChat): Promise<void> {
  const certainTexts = spokenTexts(chat.sentSteps.slice(0, chat.certainSteps)).length;
  const texts = await target.textsOf(chat.contextId);
  const truth = spokenTexts(chat.sentSteps);
  for (let at = 0; at < Math.max(certainTexts, texts.length); at += 1)
    if (texts[at] !== truth[at])
      throw new Error(
        `Text ${at + 1} of ${chat.contextId} is ${JSON.stringify(texts[at])}, not ${JSON.stringify(truth[at])}`,
      );
}

/** Ends the turns that have begun, after which each chat has only one true row, and checks these rows. */
export async function finishAndCheck({ target, chats }: Crowd): Promise<void> {
  for (const chat of chats) await chat.finishTurn();
  await target.catchUp();
  for (const chat of chats) await askSidebar(target, chat);
}

function checkTokens({ sentSteps, contextId }: RunningChat, tokens: number, certainSteps: number): void {
  let sum = 0;
  const possible = sentSteps.map((step) => (sum += tokensOf(step))).slice(Math.max(0, certainSteps - 1));
  if (!possible.includes(tokens))
    throw new Error(
      `${contextId} is listed with ${tokens} tokens, not ${[...new Set(possible)].join(" or ")}`,
    );
}

function spokenTexts(steps: readonly Step[]): string[] {
  return steps.filter(({ kind, text }) => kind !== "tool" && text !== "").map(({ text }) => text);
}
