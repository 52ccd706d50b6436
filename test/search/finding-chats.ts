/** A support lead looks for one chat among stored and traced ones that share their instructions. */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { send, spanIdOf } from "../console/recorded-traces.ts";

const instructions = "Refund rules: a refund needs a receipt. Offer a refund last.";
const filler =
  "I have been waiting for a long time, and nobody has answered any of my letters so far. ".repeat(20);
const said = (role: string, content: string): object => ({ role, parts: [{ type: "text", content }] });

/** The ways in which tracers record a call. */
const dialects = [
  (question: string): object => ({
    "gen_ai.operation.name": "chat",
    "gen_ai.system_instructions": JSON.stringify([{ type: "text", content: instructions }]),
    "gen_ai.input.messages": JSON.stringify([said("user", question)]),
    "gen_ai.output.messages": JSON.stringify([said("assistant", "I will look.")]),
  }),
  (question: string): object => ({
    "openinference.span.kind": "LLM",
    "llm.input_messages.0.message.role": "system",
    "llm.input_messages.0.message.content": instructions,
    "llm.input_messages.1.message.role": "user",
    "llm.input_messages.1.message.content": question,
    "llm.output_messages.0.message.role": "assistant",
    "llm.output_messages.0.message.content": "I will look.",
    "input.value": `[SystemMessage(content='${instructions}')]`,
  }),
];

async function fill(url: string, ledger: LedgerClient): Promise<void> {
  const questions = [`May I have a refund? ${filler}`, "I am jo.anna@example.com, and sent 240 of 10."];
  for (let at = 0; at < 12; at += 1) {
    const question = questions[at] ?? `Hello, it is about ORD-2024-00${at + 10}.`;
    const attributes = { ...dialects[at % 2]?.(question), "session.id": `t${at}`, "user.id": `u${at}` };
    const resource = { attributes: { "service.name": "shop" } };
    await send(url, [
      { traceId: spanIdOf(at + 1).repeat(2), spanId: spanIdOf(1), name: "chat", attributes, resource },
    ]);
    await ledger.append(`chats/s${at}`, "message", { role: "system", content: instructions });
    await ledger.append(`chats/s${at}`, "message", { role: "user", content: question });
    await ledger.append(`chats/s${at}`, "message", { role: "assistant", content: "I will look." });
  }
  await ledger.append("chats/s2", "message", { role: "user", content: "Write to anna@example.com." });
  const result = '{"role":"tool","tool_call_id":"1","content":{"total":240.10}}';
  await ledger.append("chats/s3", "message", result, { metadata: { "content-type": "application/json" } });
  await ledger.addFeedback("chats/s4", { note: "The tone was frosty." });
  await ledger.addFeedback("otel/shop/t5", { note: "Frosty again." });
  const score = { name: "tone", value: 0, comment: "A frosty session.", sessionId: "t6" };
  const headers = { "content-type": "application/json" };
  const answer = await fetch(`${url}/api/public/scores`, {
    method: "POST",
    headers,
    body: JSON.stringify(score),
  });
  expect(answer.ok).toBe(true);
}

export async function expectChatsFound(url: string): Promise<void> {
  const ledger = createLedgerClient({ url });
  await fill(url, ledger);
  const searched = async (text: string, options: object = {}): Promise<string[]> =>
    (await ledger.search(text, { limit: 100, ...options })).hits.map(({ conversation = "" }) => conversation);
  const listed = async (text: string, limit = 100, sort = "time"): Promise<string[]> => {
    const ids: string[] = [];
    let pageToken = "";
    do {
      const page = await ledger.conversations({ text, limit, sort, pageToken });
      ids.push(...page.conversations.map(({ id }) => id));
      pageToken = page.nextPageToken;
    } while (pageToken !== "");
    return ids;
  };

  const { hits } = await ledger.search("refund", { limit: 100 });
  for (const { excerpt } of hits.slice(0, 2)) expect(excerpt).toContain("May I have a refund?");
  expect(hits.map(({ score }) => score)).toEqual(hits.map(({ score }) => score).toSorted((a, b) => b - a));
  const grouped = await searched("refund", { groupBy: "conversation" });
  const lists = [await listed("refund"), await listed("refund", 2), await listed("refund", 5, "changed")];
  for (const ids of [grouped, ...lists]) {
    expect(ids.slice(0, 2).toSorted()).toEqual(["chats/s0", "otel/shop/t0"]);
    expect([ids.length, new Set(ids).size]).toEqual([24, 24]);
  }

  const frosty = ["chats/s4", "otel/shop/t5", "otel/shop/t6"];
  const expected = {
    "240.10": ["chats/s3"],
    "anna@example.com": ["chats/s2"],
    "ORD-2024-0017": ["chats/s7", "otel/shop/t7"],
    frosty,
  };
  for (const [text, ids] of Object.entries(expected)) {
    expect({ text, ids: (await searched(text)).toSorted() }).toEqual({ text, ids });
    expect({ text, ids: (await listed(text)).toSorted() }).toEqual({ text, ids });
  }
  for (const conversation of frosty)
    expect(await searched("frosty", { conversation })).toEqual([conversation]);
  expect(await searched("frosty", { user: "u5" })).toEqual(["otel/shop/t5"]);
  const [noted] = (await ledger.conversations({ text: "tone was frosty" })).conversations;
  expect(noted?.match).toEqual({
    context: "chats/s4",
    sequence: 3n,
    role: "note",
    excerpt: "The tone was frosty.",
  });

  for (const id of ["chats/s2", ...frosty]) await ledger.eraseConversation(id, { reason: "asked" });
  for (const text of ["frosty", "anna@example.com"])
    expect([await searched(text), await listed(text)]).toEqual([[], []]);
}
