/**
 * A ledger with a thread, a session and a traced conversation, as the real frameworks wrote them.
 *
 * @module
 */

import { expect } from "bun:test";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import { reservedMetadataPrefix } from "../../src/core/entry.ts";
import { objectAt } from "../../src/core/json-values.ts";
import { recordings, send } from "../console/recorded-traces.ts";
import { readRecording } from "../console/recording.ts";
import { until } from "../support/until.ts";

export const spans = recordings["openinference-instrumentation-openai 0.1.81"] ?? [];

export async function storeRecording(client: LedgerClient, name: string, contextId: string): Promise<void> {
  const values = readRecording(name).entries.map(({ key, payload, metadata }) => {
    const own = Object.entries(metadata).filter(([each]) => !each.startsWith(reservedMetadataPrefix));
    return { key, payload, metadata: Object.fromEntries(own) };
  });
  await client.putBatch(contextId, values);
}

/** Stores the recorded spans as the conversation `chat` of a user. */
export async function storeTraced(
  url: string,
  prefix: string,
  user: string,
  traceId?: string,
): Promise<void> {
  const named = spans.map((span) => ({
    ...span,
    ...(traceId !== undefined && { traceId }),
    resource: { attributes: { "service.name": "books" } },
    attributes: { ...objectAt(span, "attributes"), "session.id": "chat", "user.id": user },
  }));
  await send(url, named, prefix);
}

export async function fillLedger(client: LedgerClient, url: string): Promise<void> {
  await storeRecording(client, "langgraph", "threads/garden");
  await storeRecording(client, "openai-agents", "sessions/garden");
  await storeTraced(url, "otel/", "user-7");
  await client.append("notes", "facts", "no conversation");
}

/** Lists and reads what `fillLedger` has stored. */
export async function expectConversations(client: LedgerClient): Promise<void> {
  const { conversations, gaps } = await client.conversations();
  expect(gaps).toEqual([]);
  expect(conversations.map(({ id, source }) => `${id} ${source}`)).toEqual([
    "otel/books/chat otel",
    "sessions/garden openai-agents",
    "threads/garden langgraph",
  ]);
  const { totals } = await client.usage();
  const inputTokens = conversations.reduce((sum, each) => sum + each.inputTokens, 0);
  expect(totals).toMatchObject({ conversations: 3, inputTokens });
  const ofUser = await client.conversations({ user: "user-7", byId: true, limit: Infinity });
  expect(ofUser.conversations).toEqual(conversations.slice(0, 1));
  for (const summary of conversations) expect(await client.conversation(summary.id)).toMatchObject(summary);
}

/** Flags, searches and counts what `fillLedger` has stored. */
export async function expectFilters(client: LedgerClient): Promise<void> {
  await client.addFeedback("otel/books/chat", { thumb: "down" });
  await client.addFeedback("threads/garden", { name: "relevance", score: 0.2 });
  const idsOf = async (feedback: string): Promise<string[]> =>
    (await client.conversations({ feedback })).conversations.map(({ id }) => id);
  expect(await Promise.all(["flagged", "relevance<0.5", "up"].map(idsOf))).toEqual([
    ["otel/books/chat"],
    ["threads/garden"],
    [],
  ]);
  await until("the count is exact", async () => (await client.countConversations()).all?.atLeast === false);
  expect(await client.countConversations()).toMatchObject({
    all: { count: 3, atLeast: false },
    flagged: { count: 1, atLeast: false },
    agents: expect.arrayContaining(["books", "sessions", "threads"]),
  });
  for (const { id, firstQuestion: text } of (await client.conversations({ sort: "cost" })).conversations) {
    const { conversations } = await client.conversations({ text, prefix: id });
    expect(conversations).toMatchObject([{ id, match: { role: "user" } }]);
  }
}

/** Lists the senders of what `fillLedger` has stored, before and after erasing some of it. */
export async function expectSenders(client: LedgerClient): Promise<void> {
  const thread = { source: "langgraph", prefix: "threads/", conversations: 1 };
  const answer = await client.senders();
  answer.senders.sort((one, other) => one.prefix.localeCompare(other.prefix));
  expect(answer).toMatchObject({
    senders: [
      { source: "", prefix: "", others: 1, lacks: [{ kind: "format", example: "notes" }] },
      { source: "otel", prefix: "otel/", service: "books", conversations: 1, lacks: [] },
      { source: "openai-agents", prefix: "sessions/", lacks: [{ kind: "user" }, { kind: "tokens" }] },
      thread,
    ],
    sampled: false,
    gaps: [],
  });
  for (const prefix of ["otel/traces/", "otel/books/", "sessions/", "notes"])
    for await (const { contextId } of client.list({ prefix })) await client.erase(contextId, "all");
  expect(await client.senders()).toMatchObject({ senders: [thread], gaps: [] });
}
