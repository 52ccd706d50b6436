/** All views of one chat have the same figures, also if other conversations have a record of its calls. */

import { create } from "@bufbuild/protobuf";
import { expect, spyOn, test } from "bun:test";
import type { ConversationCall } from "../../src/answers/conversation-call.ts";
import { listConversations } from "../../src/answers/list.ts";
import { countEntries } from "../../src/answers/scan/count.ts";
import { streamConversation } from "../../src/answers/transcript/stream-conversation.ts";
import { viewVersion } from "../../src/answers/transcript/view-items.ts";
import {
  type ConversationSummary,
  ListConversationsRequestSchema,
  ViewRequestSchema,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import type { Selection } from "../../src/indexes/search/selection.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { eraseAll } from "../catalog/chats.ts";
import { viewOf } from "../catalog/fresh-reading.ts";
import { traceContext } from "../conversations/written-traces.ts";
import { recordingFiles } from "../recordings/recordings.ts";
import { selection } from "../search/scan/scanning.ts";
import { append } from "../support/ledger-world.ts";
import { recordedWorld } from "./reporting.ts";
import { type Call, exchange, responseId, said, send } from "./told-calls.ts";

const chatId = "otel/shop/chat-1";
const app: Call = { trace: 1, session: "chat-1", user: "user-1", messages: exchange };
const gateway: Call = {
  trace: 3,
  startMs: 110,
  endMs: 400,
  service: "gateway",
  cost: 0.5,
  messages: exchange,
};
const attempt: Call = {
  trace: 3,
  startMs: 30,
  endMs: 100,
  service: "gateway",
  messages: exchange,
  error: "overloaded",
  responseId: null,
  tokens: null,
};

async function worldWith(...calls: readonly Call[]): Promise<CatalogWorld> {
  const world = catalogWorld();
  for (const call of calls) await send(world.ledger, call);
  await viewOf(world.call());
  return world;
}

async function listOf(call: ConversationCall, prefix = ""): Promise<ConversationSummary[]> {
  const request = create(ListConversationsRequestSchema, { prefix, joinTwins: true });
  return (await listConversations(call, request)).conversations;
}

async function shown(call: ConversationCall, id = chatId): Promise<{ failures: number; costs: unknown[] }> {
  const [{ summary, messages } = expect.unreachable()] = await Array.fromAsync(streamConversation(call, id));
  const reported = [summary, ...messages].flatMap((each) => (each?.spend?.estimatedCalls === 0 ? each : []));
  return { failures: summary?.failures ?? 0, costs: reported.map(({ spend }) => spend?.total) };
}

async function countsOf(call: ConversationCall, selected: Partial<Selection>): Promise<object> {
  const { tally } = await countEntries(call, {
    selection: selection(selected),
    groupBy: ["step.kind", "step.status"],
    sums: [],
    timeZone: "",
    allowGaps: false,
    pageToken: "",
  });
  const countOf = (value: string): number =>
    [...tally.groups()].reduce(
      (sum, { values, totals }) => sum + (values.includes(value) ? totals.count : 0),
      0,
    );
  return { calls: countOf("model"), toolCalls: countOf("tool"), failures: countOf("error") };
}

function named(...values: string[]): Partial<Selection> {
  return { contexts: { id: "", isPrefix: true }, filters: [{ field: "step.conversation", values }] };
}

async function expectSameViews(call: ConversationCall, listed: ConversationSummary): Promise<void> {
  const { id, source, toolCalls, failures, spend } = listed;
  const figuresOf = (summary: ConversationSummary | undefined): object => ({
    ...summary,
    cost: summary?.cost?.toFixed(10),
  });
  expect((await listOf(call, id)).map(figuresOf)).toEqual([figuresOf(listed)]);
  for (const view of [undefined, create(ViewRequestSchema, { version: viewVersion, source })]) {
    const [first] = await Array.fromAsync(streamConversation(call, id, view));
    expect(figuresOf(first?.summary)).toEqual(figuresOf(listed));
  }
  const counts = { calls: spend?.calls, toolCalls, failures };
  expect(await countsOf(call, named(id))).toEqual(counts);
  if (source === "otel") expect(await countsOf(call, { contexts: { id, isPrefix: false } })).toEqual(counts);
}

test.each(recordingFiles("gateways"))(
  "each chat of $name is shown and counted as it is listed",
  async (file) => {
    const call = (await recordedWorld(file)).call();
    const chats = await listOf(call);
    expect(chats).not.toEqual([]);
    for (const listed of chats) await expectSameViews(call, listed);
  },
);

test("a chat that is stored too has the gateway's bill and attempt once", async () => {
  const world = await worldWith(app, attempt, gateway);
  const timestamp = new Date(1_750_000_000_400).toISOString();
  for (const message of [
    { role: "user", content: "My boiler is leaking." },
    { role: "assistant", type: "message", id: responseId, content: "Close the valve below it." },
  ])
    await append(world.ledger, "chats/chat-1", {
      key: "message",
      payload: JSON.stringify({ ...message, timestamp }),
    });
  const [listed = expect.unreachable(), ...others] = await listOf(world.call());
  expect([listed.twins, others]).toEqual([[chatId], []]);
  await expectSameViews(world.call(), listed);
  expect(await shown(world.call(), listed.id)).toEqual({ failures: 1, costs: [0.5, 0.5] });
});

test("a chat that has grown since the catalog read it keeps each bill at its call", async () => {
  const world = await worldWith(app, attempt, gateway);
  const messages = [said("user", "Hello?"), said("assistant", "Hello.")];
  await send(world.ledger, { ...app, trace: 2, startMs: -9000, responseId: null, cost: 2, messages });
  expect(await shown(world.call())).toEqual({ failures: 1, costs: [2.5, 2, 0.5] });
});

test("a chat shows nothing of a trace that is erased, or that the caller may not read", async () => {
  const world = await worldWith(app, attempt, gateway);
  const alone = { failures: 0, costs: [] };
  expect(await shown(world.call())).toEqual({ failures: 1, costs: [0.5, 0.5] });
  expect(await shown(world.call("otel/shop/*", traceContext(1)))).toEqual(alone);
  await eraseAll(world.ledger, traceContext(3));
  expect(await shown(world.call())).toEqual(alone);
});

test("a trace shows nothing of another whose erasure only the feed tells, as in a cluster", async () => {
  const { session: _session, ...unnamed } = app;
  const world = await worldWith(unnamed, attempt, gateway);
  const { catalog } = world;
  expect(await shown(world.call(), traceContext(1))).toMatchObject({ failures: 1 });
  const { feed } = catalog.parts;
  const page = feed.page.bind(feed);
  spyOn(feed, "page").mockImplementationOnce(async (...given) => {
    await eraseAll(world.ledger, traceContext(3));
    return await page(...given);
  });
  expect(await shown(world.call(), traceContext(1))).toEqual({ failures: 0, costs: [] });
});

test("a caller who may read only a part of a chat is shown the failures of its list", async () => {
  const world = await worldWith(app, attempt, gateway, { ...app, trace: 2, startMs: 9000, responseId: null });
  const call = world.call("otel/shop/*", traceContext(1), traceContext(3));
  expect(await listOf(call, chatId)).toMatchObject([{ failures: (await shown(call)).failures }]);
});

test("a count of named conversations has a call once, in whichever of them it is", async () => {
  const world = await worldWith(app, ...[attempt, gateway].map((call) => ({ ...call, session: "chat-1" })));
  const ofGateway = "otel/gateway/chat-1";
  for (const call of [world.call(), { ...world.call(), catalog: undefined }])
    for (const ids of [[chatId], [ofGateway], [chatId, ofGateway], ["chat-1"]])
      expect(await countsOf(call, named(...ids)), ids.join()).toEqual({
        calls: 2,
        toolCalls: 0,
        failures: 1,
      });
});

test.each<[string, Call, string[]]>([
  ["trace", gateway, [traceContext(3)]],
  ["half", { ...gateway, session: "chat-1" }, []],
])(
  "a count that names a chat by its stored half has no call again in a gateway's %s",
  async (_, copy, ids) => {
    const world = await worldWith(app, copy);
    for (const [role, content] of [
      ["user", "My boiler is leaking."],
      ["assistant", "Close the valve below it."],
    ])
      await append(world.ledger, "chats/chat-1", {
        key: "message",
        payload: JSON.stringify({ role, content }),
      });
    expect(await listOf(world.call())).toMatchObject([{ twins: expect.arrayContaining([chatId]) }]);
    expect(await countsOf(world.call(), named("chats/chat-1", ...ids))).toMatchObject({ calls: 1 });
  },
);
