/**
 * Compares entries, lists, sums and search with the notes and turns that the ledger must have.
 *
 * @module
 */

import { expect } from "bun:test";
import type { LedgerClient, LedgerEntry } from "../../../src/client/index.ts";
import { modelPrefix, sharedSessions, tracedPrefix, type Turn } from "../../conversations/erasure-model.ts";
import { placeOf } from "./history.ts";
import { type Note, notesPrefix } from "./notes.ts";

export interface Expected {
  readonly notes: readonly Note[];
  readonly turns: readonly Turn[];
  /** An answer may be incomplete if it names this node. */
  readonly absentNode?: string;
}

/** For each traced id that is joined with a stored chat: the id of their row in the list. */
type Rows = ReadonlyMap<string, string>;

/** Dollars for a million tokens. */
export const price = { input: 2, output: 5 };

/** Each note, message and call is stored once, and there are no others. */
export function checkEntries(entries: readonly LedgerEntry[], { notes, turns }: Expected): void {
  const storedNotes = entries.filter(({ context }) => context.startsWith(notesPrefix));
  expect(Object.fromEntries(storedNotes.map((entry) => [placeOf(entry), entry.json()])), "the notes").toEqual(
    Object.fromEntries(notes.map((note) => [placeOf(note), note.payload])),
  );
  const messages = entries.filter(({ key }) => key === "message");
  expect(
    messages.map((entry) => `${placeOf(entry)} ${entry.json<{ content: string }>().content}`).toSorted(),
    "the messages",
  ).toEqual(
    turns.flatMap(({ storedIds, said }) => storedIds.map((place, at) => `${place} ${said[at]}`)).toSorted(),
  );
  expect(callIdsOf(entries).toSorted(), "the calls").toEqual(
    turns.flatMap(({ spanIds }) => spanIds.slice(0, 1)).toSorted(),
  );
}

export function callIdsOf(entries: readonly LedgerEntry[]): string[] {
  return entries
    .filter((entry) => entry.key === "span" && entry.text().includes("gen_ai.operation.name"))
    .map((entry) => entry.json<{ spanId: string }>().spanId);
}

/** Every stored and traced id is in one row. Under a shared id, the model leaves open which of them are joined. */
export async function checkList(
  client: LedgerClient,
  { turns, absentNode }: Expected,
): Promise<Rows | undefined> {
  const { conversations, gaps } = await client.conversations({ limit: Infinity });
  if (namesNode(gaps, absentNode)) return undefined;
  expect(gaps, "the gaps of the list").toEqual([]);
  expect(conversations.flatMap(({ id, twins }) => [id, ...twins]).toSorted(), "the listed ids").toEqual(
    [...new Set(turns.flatMap(idsOf))].toSorted(),
  );
  for (const row of conversations) {
    const ids = [row.id, ...row.twins];
    const traced = turns.filter((turn) => ids.includes(tracedIdOf(turn)));
    expect(tokensOf([row]), `the tokens of ${row.id}`).toEqual(tokensOf(traced));
    const own = turns.filter((turn) => idsOf(turn).includes(row.id));
    expect(
      own.map(({ user }) => user),
      `the user of ${row.id}`,
    ).toContain(row.user);
    if (traced.some(({ session }) => sharedSessions.includes(session))) continue;
    expect(row.turns, `the turns of ${row.id}`).toBe(own.length);
    if (own.some(({ session }) => !sharedSessions.includes(session)))
      expect(ids, `the halves of ${row.id}`).toEqual([...new Set(own.flatMap(idsOf))]);
  }
  return new Map(conversations.flatMap(({ id, twins }) => twins.map((twin) => [twin, id])));
}

export async function checkSum(client: LedgerClient, { notes, absentNode }: Expected): Promise<void> {
  const gaps: string[] = [];
  const { count, sums } = await client.count({
    prefix: notesPrefix,
    key: "note",
    sum: "json.amount",
    onGap: (gap) => void gaps.push(gap),
  });
  if (namesNode(gaps, absentNode)) return;
  expect(gaps, "the gaps of the sum").toEqual([]);
  expect([count, sums["json.amount"]], "the number and the sum of the notes").toEqual([
    notes.length,
    sumOf(notes.map(({ payload }) => payload.amount)),
  ]);
}

export async function checkUsage(client: LedgerClient, { turns, absentNode }: Expected): Promise<void> {
  const { totals, gaps } = await client.usage();
  if (namesNode(gaps, absentNode)) return;
  const { input, output } = tokensOf(turns);
  expect(
    { ...tokensOf([totals]), microdollars: Math.round((totals.spend?.total ?? 0) * 1e6), gaps },
    "the usage",
  ).toEqual({
    input,
    output,
    microdollars: input * price.input + output * price.output,
    gaps: [],
  });
}

/** Searches for a word that all notes have. */
export async function checkSearchOfNotes(
  client: LedgerClient,
  { notes, absentNode }: Expected,
): Promise<void> {
  const found: LedgerEntry[] = [];
  let pageToken = "";
  do {
    const { hits, gaps, nextPageToken } = await client.search("invoice", { limit: 100, pageToken });
    if (namesNode(gaps, absentNode)) return;
    expect(gaps, "the gaps of the search for all notes").toEqual([]);
    found.push(...hits.map(({ entry }) => entry));
    pageToken = nextPageToken;
  } while (pageToken !== "");
  expect(found.map(placeOf).toSorted(), "the hits of all notes").toEqual(notes.map(placeOf).toSorted());
}

/** A word is found in each chat that has it, and nowhere else. */
export async function checkSearchOfChats(
  client: LedgerClient,
  { turns, absentNode }: Expected,
  rows: Rows,
  word: string,
): Promise<void> {
  const having = turns.filter(({ said }) => said.some((text) => text.includes(word)));
  const { hits, complete, gaps } = await client.search(`"${word}"`, {
    prefix: modelPrefix,
    groupBy: "conversation",
    limit: 100,
  });
  if (!complete && namesNode(gaps, absentNode)) return;
  // On a busy machine a hit may name the traced id, because the search waits only 3 s for the stored one.
  const chatsOf = (ids: readonly string[]): string[] =>
    [...new Set(ids.map((id) => rows.get(id) ?? id))].toSorted();
  expect(
    { complete, chats: chatsOf(hits.map(({ conversation = "" }) => conversation)) },
    `the hits of ${word}`,
  ).toEqual({ complete: true, chats: chatsOf(having.flatMap(idsOf)) });
  for (const { entry } of hits) expect(entry.text(), `the hit ${placeOf(entry)}`).toContain(word);
}

function namesNode(gaps: readonly string[], name: string | undefined): boolean {
  return name !== undefined && gaps.some((gap) => gap.includes(name));
}

function idsOf(turn: Turn): string[] {
  return [...(turn.storedId === undefined ? [] : [turn.storedId]), tracedIdOf(turn)];
}

function tracedIdOf({ session }: Turn): string {
  return `${tracedPrefix}${session}`;
}

function tokensOf(
  parts: readonly Partial<Record<"inputTokens" | "outputTokens", number | undefined>>[],
): Record<"input" | "output", number> {
  return {
    input: sumOf(parts.map(({ inputTokens = 0 }) => inputTokens)),
    output: sumOf(parts.map(({ outputTokens = 0 }) => outputTokens)),
  };
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0);
}
