/** The list gives the same answers from the catalog and from the entries, whatever the size of its pages. */

import { afterEach, beforeEach, expect, setSystemTime, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import type { ViewRequest } from "../../src/indexes/catalog/catalog-port.ts";
import { columnsOf } from "../../src/indexes/catalog/line.ts";
import { readRow } from "../../src/indexes/catalog/read-row.ts";
import { countConversations } from "../../src/answers/count/count-conversations.ts";
import { listConversations } from "../../src/answers/list.ts";
import type { ListRequest } from "../../src/answers/list/question.ts";
import type { ConversationCall } from "../../src/answers/conversation-call.ts";
import { limits } from "../../src/core/limits.ts";
import { formatPageToken } from "../../src/core/recent-position.ts";
import {
  type ConversationSummary,
  ListConversationsRequestSchema,
  type ListConversationsResponse,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { Pricer } from "../../src/readers/prices/pricer.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { append, factsOf } from "../support/ledger-world.ts";
import { withValues } from "../support/with-values.ts";
import { storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

type Asked = Partial<ListRequest>;

let world: CatalogWorld;
beforeEach(() => void (world = catalogWorld()));
afterEach(() => void setSystemTime());

const tick = (): bigint => (world.clock.wallNs += 1_000_000_000n);

async function say(id: string, day: number, tokens = 0): Promise<void> {
  const usage = { input_tokens: tokens, output_tokens: 0 };
  const message = {
    role: "assistant",
    content: `On day ${day}`,
    timestamp: new Date(Date.UTC(2023, 2, day)),
    model: id === "t/b" ? "home-made" : "gpt-4o",
    usage,
  };
  await append(world.ledger, id, { key: "message", payload: JSON.stringify(message) });
}

function modelCall(chat: string, id: number, more: Record<string, unknown> = {}): WrittenSpan {
  return {
    id,
    attributes: {
      "gen_ai.operation.name": "chat",
      "gen_ai.conversation.id": chat,
      "gen_ai.request.model": "small-1",
      ...more,
    },
  };
}

async function trace(spans: readonly WrittenSpan[], only?: string): Promise<void> {
  for (const [id, entries] of await storedSpans(spans))
    if (id === (only ?? id)) await appendEntries(world.ledger, id, entries);
}

async function store(scenario: string, name: string): Promise<string> {
  const { head, contexts } = loadRecording({ scenario, name });
  for (const [id, entries] of contexts) await appendEntries(world.ledger, id, entries);
  return head.context;
}

function pageOf(asked: Asked, call: ConversationCall = world.call()): Promise<ListConversationsResponse> {
  return listConversations(call, { ...create(ListConversationsRequestSchema), joinTwins: true, ...asked });
}

function countsOf(
  asked: Asked,
  call: ConversationCall = world.call(),
  isQuick = false,
): ReturnType<typeof countConversations> {
  return countConversations(
    call,
    { ...create(ListConversationsRequestSchema), joinTwins: true, ...asked },
    { quick: isQuick },
  );
}

/** Also counts it, and reads it in pages of one, with and without the catalog, and with each in turn. */
async function listOf(asked: Asked, ...scopes: string[]): Promise<ConversationSummary[]> {
  const call = world.call(...scopes);
  const live = { ...call, catalog: undefined };
  const { conversations } = await pageOf(asked, call);
  const subset = asked.failed ? "failed" : asked.waiting ? "waiting" : "all";
  for (const each of asked.pageToken === undefined ? [call, live] : [])
    expect((await countsOf(asked, each))[subset]).toMatchObject({
      count: conversations.length,
      atLeast: false,
    });
  using _ = withValues(limits, { conversationsExaminedMax: 2, conversationsRankedMax: 3 });
  for (const calls of [[call], [live], [live, call]]) {
    const paged: ConversationSummary[] = [];
    let pageToken = asked.pageToken ?? "";
    do {
      const page = await pageOf({ ...asked, limit: 1, pageToken }, calls.reverse()[0]);
      paged.push(...page.conversations);
      pageToken = page.nextPageToken;
    } while (pageToken !== "");
    expect(paged).toEqual(conversations);
  }
  return conversations;
}

async function idsOf(asked: Asked, ...scopes: string[]): Promise<string> {
  return (await listOf(asked, ...scopes)).map(({ id }) => id.split("/").at(-1)).join(" ");
}

async function fillMonth(): Promise<void> {
  await say("t/a", 1, 30);
  await say("t/b", 20, 50);
  await say("t/c", 5, 10);
  tick();
  await say("t/d", 7, 30);
  await say("t/d", 8);
  await say("t/e", 2, 40);
  tick();
  await say("t/a", 12);
}

test.each([
  ["changed", "a d e c b"],
  ["time", "b a d c e"],
  ["duration", "a d e c b"],
  ["tokens", "b e d a c"],
  ["cost", "e d a c b"],
])("sorts the whole selection by %s", async (sort, ids) => {
  await fillMonth();
  expect([await idsOf({ sort }), await idsOf({ sort, prefix: "t/" }, "t/*")]).toEqual([ids, ids]);
});

test("with a period, a row and its place have only the steps of that period", async () => {
  await fillMonth();
  const during = "2023-03-05..";
  const rows = await listOf({ sort: "tokens", during });
  expect(rows.map(({ id, inputTokens }) => `${id} ${inputTokens}`)).toEqual([
    "t/b 50",
    "t/d 30",
    "t/c 10",
    "t/a 0",
  ]);
  expect(await idsOf({ sort: "duration", during })).toBe("d c b a");
});

test("refuses a later page by cost after a price has changed", async () => {
  await fillMonth();
  const { nextPageToken: pageToken } = await pageOf({ sort: "cost", limit: 1 });
  const call = { ...world.call(), prices: { load: async () => new Pricer(() => [], 7) } };
  expect(await factsOf(pageOf({ sort: "cost", pageToken }, call))).toMatchObject({
    reason: "PAGE_TOKEN_INVALID",
  });
});

test("words narrow a list in any order, also without an index", async () => {
  await fillMonth();
  expect(await listOf({ text: "days 12" })).toMatchObject([
    { id: "t/a", match: { contextId: "t/a", sequence: 2n, role: "assistant", excerpt: "On day 12" } },
  ]);
  expect(await idsOf({ text: "day", sort: "cost", during: "2023-03-05.." }, "t/*")).toBe("d c b a");
});

async function fillFailures(): Promise<void> {
  const attributes = { "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "track" };
  await trace([modelCall("a", 1), { id: 2, parent: 1, attributes, error: "parcel 57417 is lost" }]);
  await trace([{ ...modelCall("b", 3, { "gen_ai.agent.name": "Billing" }), trace: 2, service: "till" }]);
  await trace([{ ...modelCall("", 4), trace: 3, service: "till" }]);
  await trace([{ ...modelCall("a", 7_200_000), trace: 4 }]);
}

test("selects by an agent, and by one step within the period", async () => {
  await fillFailures();
  const error = "parcel … is lost";
  const [{ endedAtNs } = expect.unreachable()] = await listOf({
    tool: "track",
    model: "-",
    error,
    sort: "cost",
  });
  const during = `${new Date(Number(endedAtNs / 1_000_000n) - 60_000).toISOString()}..`;
  expect([await idsOf({ during, model: "small-1" }), await idsOf({ agent: "Billing" })]).toEqual(["a", "b"]);
  for (const asked of [
    { during, error },
    { tool: "-", error },
    { model: "-" },
    { error: "-" },
    { during, failed: true },
    { model: "small-1", error },
  ])
    expect(await idsOf(asked)).toBe("");
  expect(await listOf({ agent: "till" })).toHaveLength(2);
  expect((await countsOf({ agent: "shop" })).agents).toEqual(["till", "Billing", "shop"]);
});

test("a count is exact beyond the limits of a quick one", async () => {
  await fillMonth();
  await fillFailures();
  const count = (await listOf({})).length;
  expect(count).toBeGreaterThan(2);
  using _ = withValues(limits, { conversationsTalliedMax: 2, conversationsCountedMax: 2 });
  expect((await countsOf({})).all).toMatchObject({ count, atLeast: false });
});

test("a large quick count is a lower bound, and its small subsets stay exact", async () => {
  await fillMonth();
  await fillFailures();
  using _ = withValues(limits, { conversationsTalliedMax: 2, conversationsCountedMax: 2 });
  for (const call of [world.call(), world.call("otel/*")])
    expect(await countsOf({}, call, true)).toMatchObject({
      all: { count: 2, atLeast: true },
      failed: { count: 1, atLeast: false },
      waiting: { count: 0, atLeast: false },
    });
});

test("a period needs a message within it, and does not move between pages", async () => {
  await fillMonth();
  expect(await idsOf({ during: "2023-03-02..2023-03-07" })).toBe("e c");
  setSystemTime(Date.UTC(2023, 2, 9));
  const { nextPageToken } = await pageOf({ during: "1w", limit: 1 });
  setSystemTime(Date.UTC(2023, 2, 21));
  expect(await idsOf({ during: "1w", pageToken: nextPageToken })).toBe("e c");
});

test("takes a released token, and refuses one of another order", async () => {
  const pageToken = formatPageToken({ appendedAtNs: world.clock.wallNs + 1_500_000_000n, contextId: "t/x" });
  await fillMonth();
  expect([await idsOf({ pageToken }), await idsOf({ pageToken }, "t/*")]).toEqual(["d e c b", "d e c b"]);
  expect(await factsOf(pageOf({ pageToken, sort: "tokens" }))).toMatchObject({
    reason: "PAGE_TOKEN_INVALID",
  });
});

test("a later page lacks what was erased after the ranking", async () => {
  await fillMonth();
  const live = { ...world.call(), catalog: undefined };
  const { nextPageToken } = await pageOf({ sort: "tokens", limit: 1 }, live);
  const erasure = {
    contextId: "t/e",
    from: undefined,
    to: undefined,
    by: "",
    reason: "",
    idempotencyKey: "",
  };
  await world.ledger.erasures.erase(erasure, live.signal);
  const page = await pageOf({ sort: "tokens", limit: 1, pageToken: nextPageToken }, live);
  expect(page).toMatchObject({ conversations: [{ id: "t/d" }], examined: 0 });
});

test("a late span changes each conversation of its trace, for those who may read it", async () => {
  await trace([modelCall("a", 1), modelCall("b", 2)]);
  tick();
  await trace([{ ...modelCall("c", 3), trace: 2 }]);
  const lateNs = tick();
  await trace([modelCall("a", 4)], traceContext(1));
  for (const prefix of ["", "otel/shop/"]) {
    expect(await idsOf({ prefix })).toBe("b a c");
    expect([await idsOf({ prefix, sinceNs: lateNs }), await idsOf({ prefix, untilNs: lateNs })]).toEqual([
      "b a",
      "c",
    ]);
  }
  expect(await idsOf({}, "otel/shop/*")).toBe("c b a");
});

test("a stored and traced chat is one row, unless the request is of version 0.4.0", async () => {
  const id = await store("twins", "openai-agents");
  const halves = (await pageOf({ byId: true, joinTwins: false })).conversations;
  const traced = halves.find(({ source }) => source === "otel") ?? expect.unreachable();
  const { turns, inputTokens, user } = traced;
  expect(halves).toMatchObject([{ twins: [] }, { twins: [] }]);
  expect(await listOf({ source: "otel", user })).toMatchObject([
    { id, twins: [traced.id], turns, inputTokens, user },
  ]);
  expect(await listOf({ prefix: traced.id })).toMatchObject([{ id: traced.id, twins: [id], inputTokens }]);
  for (const prefix of ["", traced.id])
    expect(await listOf({ prefix, sort: "cost" })).toEqual(await listOf({ prefix }));
  expect(await listOf({}, id)).toEqual(halves.filter((half) => half !== traced));
});

test("a traced half is found by the user of another traced half", async () => {
  for (const [at, service] of ["shop", "till"].entries()) {
    const [id, content] = [`chatcmpl-8f3kQ9zLm2Xw7Rb${at}`, `The ${service} opens at nine.`];
    const answer = { id, object: "chat.completion", choices: [{ message: { role: "assistant", content } }] };
    await append(world.ledger, "t/a", { key: "message", payload: JSON.stringify(answer) });
  }
  for (const [at, service] of ["shop", "till"].entries()) {
    const output = JSON.stringify([
      { role: "assistant", parts: [{ type: "text", content: `The ${service} opens at nine.` }] },
    ]);
    const facts = {
      "gen_ai.response.id": `chatcmpl-8f3kQ9zLm2Xw7Rb${at}`,
      "gen_ai.output.messages": output,
      "user.id": at === 1 ? "user-7" : undefined,
    };
    await trace([{ ...modelCall("a", at + 1, facts), trace: at + 1, service }]);
    expect(await idsOf({})).toBe("a");
  }
  expect(await listOf({ prefix: "otel/", user: "user-7" })).toMatchObject([
    { id: "otel/shop/a", twins: ["t/a", "otel/till/a"] },
  ]);
});

test("lists those that wait", async () => {
  await store("approval", "in-a-node");
  const id = await store("history", "langgraph");
  expect(await listOf({ waiting: true })).toMatchObject([{ id }]);
});

test("an undecodable entry is a gap only for the users that it may name", async () => {
  await trace([modelCall("a", 1)]);
  await append(world.ledger, traceContext(1), { key: "span", payload: '{"user":"user-7"' });
  expect((await pageOf({ user: "user-7" })).gaps).toHaveLength(1);
  expect((await pageOf({ user: "user-8" })).gaps).toEqual([]);
});

test("odd times and numbers give valid columns", async () => {
  for (const [day, tokens] of [
    [-30_000, -5],
    [-19_416, 0.5],
    [80_000, 2 ** 53 - 1],
    [2_000_000, 2 ** 53 - 1],
    [1, 1e300],
  ] as const) {
    await say("t/a", day, tokens);
    const { updatedAtNs: _, ...columns } = columnsOf([(await readRow(world.call(), "t/a")).row]);
    expect(Object.values(columns).filter((value) => !Number.isSafeInteger(value) || value < 0)).toEqual([]);
    expect(await idsOf({ sort: "time" })).toBe("a");
  }
});

test("during the first build only a question about much of the ledger waits", async () => {
  await Promise.all(Array.from({ length: 210 }, (_, at) => append(world.ledger, `notes/${at}`)));
  tick();
  await fillMonth();
  const call = world.call();
  const requests: ViewRequest[] = [];
  call.catalog.view = (_, request) => {
    requests.push(request);
    return Promise.resolve({ kind: "backlog", waitToken: "w1", examined: 7, isLarge: true });
  };
  for (const asked of [{}, { prefix: "t/", sort: "tokens" }])
    expect((await pageOf({ ...asked, limit: 2 }, call)).conversations).toHaveLength(2);
  const { conversations, examined, nextPageToken: pageToken } = await pageOf({ sort: "tokens" }, call);
  expect([conversations, examined]).toEqual([[], 14]);
  requests.length = 0;
  await pageOf({ sort: "tokens", pageToken }, call);
  expect(requests[0]?.waitToken).toBe("w1");
  expect((await pageOf({ sort: "tokens", pageToken })).conversations).toHaveLength(5);
});
