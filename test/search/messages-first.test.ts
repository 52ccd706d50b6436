/** The order of hits with `messagesFirst`. */

import { afterAll, expect, test } from "bun:test";
import { createChatStore } from "../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import type { SearchHit } from "../../src/client/search.ts";
import { send, spanIdOf } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { until } from "../support/until.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const said = (role: string, content: string): string =>
  JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
const call = (question: string, more: object = {}): object => ({
  "gen_ai.operation.name": "chat",
  "gen_ai.conversation.id": "traced",
  "gen_ai.input.messages": said("user", question),
  "gen_ai.output.messages": said("assistant", "I will look."),
  ...more,
});
const tool = {
  "gen_ai.operation.name": "execute_tool",
  "gen_ai.tool.name": "refund",
  "gen_ai.tool.call.result": "refund of a refund",
};
const spans = [
  { traceId: "1".repeat(32), name: "chat", attributes: call("Traced: may I have a refund?") },
  { traceId: "2".repeat(32), name: "refund refund", attributes: call("Hello", { route: "refund" }) },
  ...Array.from({ length: 45 }, (_, at) => ({
    traceId: (at % 2 === 0 ? "2" : "3").repeat(32),
    name: "refund",
    attributes: at % 2 === 0 ? tool : { "http.route": "/refund/refund" },
  })),
];
await send(
  server.url,
  spans.map((span, at) => ({ ...span, spanId: spanIdOf(at + 1) })),
  "otel/",
);
await ledger.append("notes", "note", "refund refund refund");
await ledger.append("own/1", "message", { role: "user", content: "Plain: where is my refund?" });
await createChatStore({ client: ledger, userId: "7" }).save("1", [
  { id: "q", role: "user", parts: [{ type: "text", text: "And now?" }] },
  { id: "a", role: "assistant", parts: [{ type: "text", text: "Stored: the refund is on its way." }] },
]);
await until("all is indexed", async () => (await ledger.search("refund")).complete);

async function allHits(messagesFirst: boolean, limit: number): Promise<SearchHit[]> {
  const hits: SearchHit[] = [];
  let pageToken = "";
  do {
    const page = await ledger.search("refund", { messagesFirst, limit, pageToken });
    expect(page.gaps).toEqual([]);
    hits.push(...page.hits);
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return hits;
}

const namesOf = (hits: readonly SearchHit[]): string[] =>
  hits.map(({ context, entry }) => `${context}@${entry.sequence}`);
const isSaid = ({ excerpt }: SearchHit): boolean => /Traced:|Plain:|Stored:/.test(excerpt);

test("what people have said comes first, and both groups keep their order on all pages", async () => {
  const usual = await allHits(false, 100);
  expect(usual.filter(isSaid)).toHaveLength(3);
  expect(usual.slice(0, 20).filter(isSaid)).toEqual([]);
  const expected = namesOf([...usual.filter(isSaid), ...usual.filter((hit) => !isSaid(hit))]);
  for (const limit of [2, 20, 100]) expect(namesOf(await allHits(true, limit))).toEqual(expected);
});

test("a word that nobody has said is found as usual", async () => {
  const { hits } = await ledger.search("note", { messagesFirst: true });
  expect(namesOf(hits)).toEqual(["notes@1"]);
});
