/**
 * Asks a release about the ledger that it has written.
 *
 * @module
 */

import { adminCallWith } from "./brought-token.ts";
import { type Answer, bodyOf, type Call, type Exchange, rpc, send, type Target } from "./calls.ts";
import {
  contexts,
  entry,
  longEntries,
  longSizes,
  type NewEntry,
  notes,
  secrets,
  trace,
  vector,
  vectorModel,
  words,
} from "./content.ts";
import { conversationQuestions, spanReads } from "./conversations.ts";
import { consumerName, type Tokens } from "./fill.ts";
import { labelledChatQuestions } from "./labelled-chats.ts";
import { longLoadReads } from "./long-load.ts";
import type { LedgerAnswers } from "./recording.ts";
import type { Release } from "./release.ts";
import { sharedValueReads } from "./shared-values.ts";

type Exchanges = LedgerAnswers["exchanges"];

/** Fields that are no stored data: wording, scores, ages, the date of the built-in prices, and the state of the running server. */
export const unpinned: ReadonlySet<string> = new Set([
  "message",
  "detail",
  "details",
  "remedy",
  "excerpt",
  "score",
  "durability",
  "seconds",
  "listDate",
  "builtInDate",
]);

export async function askAll(
  release: Release,
  server: Target,
  tokens: Tokens | undefined,
  broughtToken: string | undefined,
  hasSharedValues: boolean,
): Promise<Exchanges> {
  const ask = async (calls: readonly Call[], status = 200): Promise<Exchange[]> => {
    const exchanges: Exchange[] = [];
    for (const call of calls) exchanges.push(await exchange(server, call, status));
    return exchanges;
  };
  const exchanges: Exchanges = {
    retries: await ask([...retries(), ...(release.isAtLeast("0.2.0") ? [trace] : [])]),
    reads: await ask(reads(release)),
    proofs: await ask(proofs),
    checkpoints: await ask([rpc("IntegrityService/GetCheckpoint", { contextId: contexts.long })]),
    cursors: await ask(await cursors(release, server)),
  };
  if (tokens !== undefined) {
    const read = rpc("ContextService/Get", { contextId: contexts.notes, limit: 1 });
    const write = rpc("ContextService/Append", { contextId: contexts.limited, ...entry("k", "three") });
    exchanges.erasures = await ask(erasures);
    exchanges.tokens = [
      ...(await ask([{ ...read, token: tokens.reader }, rpc("AccessService/ListTokens", {})])),
      ...(await ask([{ ...write, token: tokens.reader }], 403)),
      ...(await ask([{ ...read, token: tokens.revoked }], 401)),
      ...(await ask([{ ...write, token: tokens.limited }], 429)),
    ];
  }
  if (!release.isAtLeast("0.3.0")) return exchanges;
  return {
    ...exchanges,
    "order cursors": await ask(await orderCursors(server)),
    causes: await ask([entries(contexts.actions, "/2/why"), entries(contexts.notes, "/2/effects")]),
    consumers: await ask(await consumers(server)),
    search: await ask(await searches(server)),
    ...(release.isAtLeast("0.5.0") && {
      spans: await ask(spanReads),
      conversations: await ask(conversationQuestions),
    }),
    ...(release.isAtLeast("0.6.0") && { "labelled chats": await ask(labelledChatQuestions) }),
    ...(release.isAtLeast("0.7.0") && { "a long load": await ask(longLoadReads) }),
    ...(hasSharedValues && { "shared values": await ask(sharedValueReads) }),
    ...(broughtToken !== undefined && { "a brought token": await ask([adminCallWith(broughtToken)]) }),
  };
}

/** Throws if the answer has another status. */
export async function exchange(server: Target, call: Call, status: number): Promise<Exchange> {
  const text = JSON.stringify(await send(server, call));
  // The title of a refusal is wording too.
  const answer = JSON.parse(text, (name, value: unknown) =>
    unpinned.has(name) || (name === "title" && status >= 400) ? undefined : value,
  ) as Answer;
  if (answer.status !== status) throw new Error(`${JSON.stringify(call)} is answered with ${text}`);
  return { call, answer };
}

function entries(contextId: string, rest: string): Call {
  return { path: `/v1/contexts/${encodeURIComponent(contextId)}/entries${rest}` };
}

function get(contextId: string, rest: object = {}): Call {
  return rpc("ContextService/Get", { contextId, ...rest });
}

function retries(): Call[] {
  const retry = (contextId: string, all: readonly NewEntry[]): Call[] =>
    all
      .filter(({ idempotencyKey }) => idempotencyKey !== undefined)
      .map((each) => rpc("ContextService/Append", { contextId, ...each }));
  const sequences = [4, 64, 132, 200, 256, 260, longSizes.last];
  return [
    ...retry(
      contexts.long,
      sequences.flatMap((sequence) => longEntries(sequence - 1, sequence)),
    ),
    ...retry(contexts.notes, notes),
    ...retry(contexts.loaded, [entry("fact", "after the load", { idempotencyKey: "after" })]),
    ...retry(contexts.late, [entry("fact", "the last word", { idempotencyKey: "last" })]),
  ];
}

function reads(release: Release): Call[] {
  const { long, notes, loaded, late, actions, vectors } = contexts;
  return [
    ...[0, 60, 195, 254].map((afterSequence) => get(long, { afterSequence, limit: 14 })),
    get(long, { key: "réponse", afterSequence: 185 }),
    get(long, { key: "step", afterSequence: 125, limit: 8 }),
    ...[notes, loaded, late].flatMap((contextId) => [get(contextId), get(contextId, { key: "fact" })]),
    rpc("LedgerService/ListContexts", { prefix: "app/" }),
    ...(release.isAtLeast("0.2.0")
      ? [
          get(long, { key: "tool", newestFirst: true, limit: 5 }),
          rpc("LedgerService/ListContexts", { prefix: "otel/" }),
        ]
      : []),
    ...(release.isAtLeast("0.3.0") ? [get(actions), get(vectors, { afterSequence: 17 })] : []),
  ];
}

const erasures: readonly Call[] = [contexts.partlyErased, contexts.erased].flatMap((contextId) => [
  rpc("ContextService/Append", { contextId, ...secrets[1] }),
  get(contextId),
  get(contextId, { key: secrets[1]?.key }),
  get(contextId, { key: secrets[2]?.key }),
]);

const proofs: readonly Call[] = [
  ...[1, 257].map((sequence) =>
    rpc("IntegrityService/ProveInclusion", { contextId: contexts.long, sequence }),
  ),
  rpc("IntegrityService/ProveConsistency", { contextId: contexts.long, firstSize: 100 }),
  rpc("IntegrityService/GetTreeHead", { contextId: contexts.long, profile: 2 }),
  ...[contexts.long, contexts.loaded, contexts.partlyErased].map((contextId) =>
    rpc("IntegrityService/GetTreeHead", { contextId }),
  ),
];

/** Returns the call for the page after the first. */
async function nextPage(server: Target, path: string): Promise<Call> {
  const { next } = await bodyOf<{ next?: string }>(server, { path });
  if (next === undefined) throw new Error(`${path} has only one page`);
  return { path: next };
}

async function lastEventId(server: Target, call: Call): Promise<string> {
  return (await bodyOf<{ id: string }[]>(server, call)).at(-1)?.id ?? "";
}

async function cursors(release: Release, server: Target): Promise<Call[]> {
  const { resumeToken } = await bodyOf<{ resumeToken: string }>(server, get(contexts.long, { limit: 70 }));
  const watch = `/v1/contexts/${encodeURIComponent(contexts.long)}/watch?from_sequence=`;
  const eventId = await lastEventId(server, { path: `${watch}100`, events: 1 });
  const calls = [get(contexts.long, { resumeToken, limit: 2 }), { path: watch + eventId, events: 2 }];
  if (!release.isAtLeast("0.2.0")) return calls;
  calls.push(await nextPage(server, entries(contexts.long, "?key=tool&limit=2").path));
  calls.push(await nextPage(server, "/v1/contexts?prefix=app/&limit=2"));
  if (!release.isAtLeast("0.3.0")) return calls;
  calls.push(await nextPage(server, "/v1/contexts?prefix=app/&order=recent&limit=2"));
  const scan = (resumeToken: string): Call => ({
    ...rpc("LedgerService/ScanEntries", { selection: { prefix: "app/l", text: "failed" }, resumeToken }),
    isStream: true,
  });
  const [page] = await bodyOf<{ resumeToken: string }[]>(server, scan(""));
  return [...calls, scan(page?.resumeToken ?? "")];
}

async function orderCursors(server: Target): Promise<Call[]> {
  const path = "/v1/watch?prefix=app/l";
  const cursor = await lastEventId(server, { path, events: longSizes.atFirstBackup - 1 });
  return [{ path: `${path}&after=${cursor}`, events: 3 }];
}

async function consumers(server: Target): Promise<Call[]> {
  const { cursor } = await bodyOf<{ cursor: string }>(server, { path: `/v1/consumers/${consumerName}` });
  return [
    rpc("ConsumerService/GetConsumer", { name: consumerName }),
    { path: `/v1/watch?prefix=app/notes/&after=${cursor}`, events: 1 },
  ];
}

async function searches(server: Target): Promise<Call[]> {
  const search = (query: Record<string, string>): Call => ({
    path: `/v1/search?${new URLSearchParams({ prefix: "app/", meaning: "false", near: "false", ...query }).toString()}`,
  });
  const inNotes = { prefix: "app/notes/" };
  return [
    ...words.map((q) => search({ ...inNotes, key: "words", q })),
    ...["confidential", "remaining", '"second invoice"', "failed", "last"].map((q) => search({ q })),
    search({ key: "mail" }),
    search({ "meta.agent": "planner" }),
    search({ "json.status": "failed" }),
    search({ "json.f299": "x" }),
    search({ cause: `${contexts.long}@100` }),
    search({ prefix: "limited/", by: "limited" }),
    search({ ...inNotes, q: "dog", meaning: "true", limit: "1" }),
    { path: `/v1/search?context=${contexts.long}&q=262&near=false` },
    { path: "/v1/search", body: { vector: vector(0), "vector-model": vectorModel, limit: 3 } },
    await nextPage(server, search({ q: "failed", limit: "2" }).path),
    await nextPage(server, search({ key: "tool", limit: "2" }).path),
  ];
}
