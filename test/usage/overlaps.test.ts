/** An event counts once, in whichever traces and conversations it is told. Each figure is taken with and without the catalog. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { countConversations } from "../../src/answers/count/count-conversations.ts";
import { listConversations } from "../../src/answers/list.ts";
import { countEntries } from "../../src/answers/scan/count.ts";
import { limits } from "../../src/core/limits.ts";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { eraseAll } from "../catalog/chats.ts";
import { viewOf } from "../catalog/fresh-reading.ts";
import { traceContext } from "../conversations/written-traces.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { selection } from "../search/scan/scanning.ts";
import { append } from "../support/ledger-world.ts";
import { withRepeats } from "../support/release-tier.ts";
import { sized } from "../support/sized.ts";
import { recordedWorld, reportOf } from "./reporting.ts";
import { type Call, exchange, refundChat, responseId, said, send, sendSpan, spanOf } from "./told-calls.ts";

interface Asked {
  readonly prefix?: string;
  readonly user?: string;
  readonly scopes?: readonly string[];
}

interface Figures {
  readonly listed: string[];
  /** By kind and status. */
  readonly steps: Record<string, number>;
  readonly inputTokens: number;
  /** Only the reported part. */
  readonly cost: number | undefined;
}

const app: Call = { trace: 1, session: "chat-1", user: "user-1", messages: exchange };
const sdk: Call = { trace: 2, startMs: 20, endMs: 405 };
const gateway: Call = {
  trace: 3,
  startMs: 30,
  endMs: 400,
  service: "gateway",
  cost: 0.5,
  messages: exchange,
};
const chatId = "otel/shop/chat-1";
const once = { listed: [chatId], steps: { "user ok": 1, "model ok": 1 }, inputTokens: 500 };
const randomCallId = "call_Qm7Lx2Vd9RtB4nHs8KcW1e";

/** The catalog reads each call before the next arrives. */
async function worldWith(...calls: readonly Call[]): Promise<CatalogWorld> {
  const world = catalogWorld();
  for (const call of calls) {
    await send(world.ledger, call);
    await viewOf(world.call());
  }
  return world;
}

function countOf(
  call: Parameters<typeof countEntries>[0],
  prefix = "",
  user = "",
): ReturnType<typeof countEntries> {
  const filters = user === "" ? [] : [{ field: "step.user", values: [user] }];
  return countEntries(call, {
    selection: selection({ contexts: { id: prefix, isPrefix: true }, filters }),
    groupBy: ["step.kind", "step.status"],
    sums: [],
    timeZone: "",
    allowGaps: false,
    pageToken: "",
  });
}

async function figuresOf(
  world: CatalogWorld,
  { prefix = "", user = "", scopes = [] }: Asked = {},
): Promise<Figures> {
  const calls = [world.call(...scopes), { ...world.call(...scopes), catalog: undefined }];
  const [stored, read] = await Array.fromAsync(calls, async (call) => {
    const request = create(ListConversationsRequestSchema, { prefix, user, joinTwins: true });
    const listed = (await listConversations(call, request)).conversations.map(({ id }) => id).sort();
    const { totals, models } = await reportOf([call], { prefix, user });
    const groups = [...(await countOf(call, prefix, user)).tally.groups()];
    const steps = Object.fromEntries(
      groups.map(({ values, totals: { count } }) => [values.join(" "), count]),
    );
    expect(Number((await countConversations(call, request)).all?.count)).toBe(listed.length);
    expect(totals?.conversations).toBe(listed.length);
    expect(models.reduce((sum, model) => sum + model.calls, 0)).toBe(
      (steps["model ok"] ?? 0) + (steps["model error"] ?? 0),
    );
    const { total = 0, estimated = 0 } = totals?.spend ?? {};
    const cost = Number((total - estimated).toFixed(6)) || undefined;
    return { listed, steps, inputTokens: Number(totals?.inputTokens ?? 0), cost };
  });
  expect(read).toEqual(stored);
  return stored ?? expect.unreachable();
}

test.each(withRepeats(["anthropic-sdk+langsmith"], ["anthropic-sdk+openinference", "anthropic-sdk+logfire"]))(
  "the recorded calls of %s count once",
  async (name) => {
    const recording = { scenario: "refunds", name };
    const { head } = loadRecording(recording);
    const { listed, steps } = await figuresOf(await recordedWorld(recording));
    expect(listed).toEqual([head.context]);
    expect([steps["model ok"], steps["model error"]]).toEqual([10, 1]);
  },
);

test("tellings count once in any order of arrival, with the gateway's bill", async () => {
  const calls = [app, sdk, gateway, ...refundChat(10, randomCallId)];
  const property = fc.property(fc.shuffledSubarray(calls, { minLength: calls.length }), async (order) => {
    expect(await figuresOf(await worldWith(...order))).toEqual({
      listed: [chatId, ...[10, 11, 12, 13].map((trace) => traceContext(trace))],
      steps: { "user ok": 4, "model ok": 5, "tool ok": 1 },
      inputTokens: 2500,
      cost: 0.5,
    });
  });
  await fc.assert(property, { numRuns: sized(4, 30) });
});

test.each<[string, Call, Call]>([
  ["a gateway's own conversation", app, { ...gateway, session: "request-9" }],
  ["a gateway that has the model's real name", { ...app, model: "prod-chat" }, gateway],
  [
    "a model's name with its provider and date",
    app,
    { ...sdk, model: "anthropic/claude-sonnet-4-6-20260217" },
  ],
  ["a tracer that records no response id", { ...app, responseId: null }, sdk],
  ["a gateway whose client has estimated the tokens", { ...app, tokens: [430, 7] }, gateway],
  ["a tracer that records no tokens", { ...app, tokens: null }, sdk],
])("%s is no second call", async (_, first, second) => {
  expect(await figuresOf(await worldWith(first, second))).toMatchObject(once);
});

test.each<[string, Partial<Call>, Partial<Call>?]>([
  ["a cached answer just afterwards", { startMs: 411, endMs: 415 }],
  ["other input tokens", { tokens: [501, 9] }],
  ["other output tokens", { tokens: [500, 10] }],
  ["another model", { model: "claude-haiku-4-5" }],
  ["another response id", { responseId: "msg_01Zq8Lm3Xw6Tb2Rv7Kc5Nd" }],
  ["another conversation of the same service", { session: "chat-2" }],
  [
    "a counter as the id of two chats' calls",
    { responseId: "chatcmpl-1", messages: exchange },
    { responseId: "chatcmpl-1" },
  ],
  ["equal tokens beyond the end of a span without an id", { endMs: 500 }, { responseId: null }],
])("%s is a call of its own", async (_, second, first = {}) => {
  const { steps } = await figuresOf(await worldWith({ ...app, ...first }, { ...sdk, ...second }));
  expect(steps["model ok"]).toBe(2);
});

test("a failed call counts once", async () => {
  const failed = { error: "overloaded", responseId: null, tokens: null };
  const { listed, steps } = await figuresOf(await worldWith({ ...app, ...failed }, { ...sdk, ...failed }));
  expect([listed, steps["model error"]]).toEqual([[chatId], 1]);
});

test.each<[string, Partial<Call>, number]>([
  ["its own trace", {}, 1],
  ["another name for the model", { model: "prod-chat" }, 1],
  ["its own conversation", { session: "request-9" }, 1],
  ["another question", { messages: [said("user", "Is it safe?"), ...exchange.slice(1)] }, 2],
  ["a conversation that has nothing in common", { session: "request-9", messages: [] }, 2],
  ["the client's own service", { service: "shop" }, 2],
])("a gateway's failure with %s", async (_, facts, count) => {
  const failed = { error: "overloaded", responseId: null, tokens: null };
  const calls = [
    { ...app, ...failed },
    { ...gateway, ...failed, tokens: [0, 0] as const, ...facts },
  ];
  for (const order of [calls, calls.toReversed()]) {
    const { listed, steps } = await figuresOf(await worldWith(...order));
    expect([listed.length, steps["model error"]]).toEqual([count, count]);
  }
});

const slow: Call = { ...app, responseId: null, endMs: 3000 };
const failure = { error: "overloaded", responseId: null, tokens: null };
const within = (nth: number): Call => ({
  trace: 20 + nth,
  startMs: 100 + nth,
  responseId: `${responseId}${nth}`,
});

test.each<[string, Partial<Call>, Partial<Call>?]>([
  ["another user", { user: "user-2" }],
  ["another question", { messages: [said("user", "Is it safe?"), ...exchange.slice(1)] }],
  ["another answer", { messages: [...exchange.slice(0, 1), said("assistant", "Call us.")] }],
  ["another user's failure", { ...failure, user: "user-2" }, failure],
])("%s within a span without an id is a call of its own", async (_, inner, outer = {}) => {
  const world = await worldWith({ ...slow, ...outer }, { ...within(0), ...inner });
  expect((await figuresOf(world)).listed).toEqual([chatId, traceContext(20)]);
});

test.each<[string, Call[], number]>([
  ["two response ids", [slow, within(0), within(1)], 2],
  ["two answers without ids", [slow, ...[0, 1].map((nth) => ({ ...within(nth), responseId: null }))], 2],
  ["two failures with ids", [slow, within(0), within(1)].map((call) => ({ ...failure, ...call })), 1],
  ["two failed attempts", [slow, within(0), within(1)].map((call) => ({ ...call, ...failure })), 1],
  ["two records of one response", [slow, sdk, gateway], 1],
  ["its own call and a stranger's", [slow, within(0), { ...within(1), user: "user-2" }], 2],
])("a span without an id around %s has one sum in any order", async (_, calls, count) => {
  for (const first of calls.keys()) {
    const world = await worldWith(...calls.slice(first), ...calls.slice(0, first));
    expect((await figuresOf(world)).listed).toHaveLength(count);
  }
});

test.each<[string, (nth: number) => Partial<Call>]>([
  ["one chat", () => ({ session: "chat-0" })],
  ["three chats", (nth) => ({ session: `chat-${nth}` })],
  ["three chats that end in turn", (nth) => ({ session: `chat-${nth}`, endMs: 500 + nth })],
])(
  "three parallel calls with equal tokens of %s, which two tracers see, count as three",
  async (_, factsOf) => {
    const calls = [0, 1, 2].flatMap((nth) => [
      { ...slow, trace: 1 + nth, startMs: 10 + nth, ...factsOf(nth) },
      within(nth),
    ]);
    const outerFirst = calls.toSorted((a, b) => a.trace - b.trace);
    for (const order of [calls, outerFirst, outerFirst.toReversed()]) {
      const world = await worldWith(...order);
      expect(await figuresOf(world)).toMatchObject({ steps: { "model ok": 3 }, inputTokens: 1500 });
      await eraseAll(world.ledger, traceContext(1));
      expect((await figuresOf(world)).steps["model ok"]).toBe(3);
    }
  },
);

const attempt: Call = { ...gateway, ...failure, endMs: 100 };
const fallback: Call = { ...gateway, startMs: 110, model: "claude-haiku-4-5" };

const failedTwice = { "user ok": 1, "model error": 2 };
const fellBack = { "user ok": 1, "model error": 1, "model ok": 1 };

test.each<[string, Call[], Figures["steps"]]>([
  ["that answers", [app, attempt, fallback], fellBack],
  ["that fails too", [{ ...app, ...failure }, attempt, { ...fallback, ...failure }], failedTwice],
  [
    "whose failures have the request's id",
    [
      { ...app, ...failure },
      { ...attempt, responseId },
      { ...fallback, ...failure, responseId },
    ],
    failedTwice,
  ],
  [
    "that fails in a conversation of the gateway's own",
    [{ ...app, ...failure }, ...[attempt, fallback].map((call) => ({ ...call, ...failure, session: "r-9" }))],
    failedTwice,
  ],
  [
    "that two gateways have seen",
    [app, attempt, fallback, ...[attempt, fallback].map((call) => ({ ...call, trace: 4, service: "edge" }))],
    fellBack,
  ],
])("each attempt of a fallback %s counts once, in the client's conversation", async (_, calls, counts) => {
  for (const order of [calls, calls.toReversed()]) {
    const world = await worldWith(...order);
    for (const asked of [{}, { user: "user-1" }, { prefix: "otel/shop/" }, { prefix: chatId }]) {
      const { listed, steps } = await figuresOf(world, asked);
      expect([listed, steps]).toEqual([[chatId], counts]);
    }
  }
});

const edge: Call = { ...gateway, ...failure, trace: 4, service: "edge", startMs: 20, endMs: 405, responseId };

test.each<[string, Partial<Call>, number]>([
  ["no id", {}, 1],
  ["the same id", { responseId }, 1],
  ["an id of its own", { responseId: `${responseId}2` }, 1],
  ["its own conversation", { session: "request-9" }, 1],
  ["another question", { messages: [said("user", "Is it safe?")] }, 2],
  ["nothing in common", { messages: [] }, 2],
  ["the same service", { service: "edge" }, 2],
])("a failure behind a gateway that gives its requests ids, with %s", async (_, facts, count) => {
  const calls = [edge, { ...gateway, ...failure, ...facts }];
  for (const order of [calls, calls.toReversed()]) {
    const { listed, steps } = await figuresOf(await worldWith(...order));
    expect([listed.length, steps["model error"]]).toEqual([count, count]);
  }
});

test.each<[string, Call[]]>([
  ["traced", [{ ...app, ...failure }]],
  ["not traced", []],
])("a failed fallback behind two gateways has two attempts if their client is %s", async (_, client) => {
  const calls = [...client, edge, attempt, { ...fallback, ...failure }];
  for (const order of [calls, calls.toReversed()]) {
    const { listed, steps } = await figuresOf(await worldWith(...order));
    expect([listed.length, steps]).toEqual([1, failedTwice]);
  }
});

test("a gateway's failure before the client's call is not among its attempts", async () => {
  const world = await worldWith({ ...app, startMs: 105 }, attempt, fallback);
  const { listed, steps } = await figuresOf(world);
  expect([listed, steps]).toEqual([[chatId, traceContext(3)], fellBack]);
});

test("a gateway's attempts go with its trace, and need the right to read it", async () => {
  const world = await worldWith(app, attempt, fallback);
  const scopes = ["otel/shop/*", traceContext(1)];
  expect(await figuresOf(world, { scopes })).toMatchObject(once);
  await eraseAll(world.ledger, traceContext(3));
  expect(await figuresOf(world)).toMatchObject(once);
});

test("a span is joined with the one call that an erasure leaves within it", async () => {
  const world = await worldWith(slow, within(0), within(1));
  await eraseAll(world.ledger, traceContext(21));
  expect(await figuresOf(world)).toMatchObject(once);
});

test.each([15_000, 290_000])("a span of %d ms without an id finds a call at its start", async (endMs) => {
  expect(await figuresOf(await worldWith({ ...slow, endMs }, sdk))).toMatchObject(once);
});

test.each<[string, Partial<Call>, number]>([
  ["failures in a burst", failure, 5],
  ["calls with equal tokens", { responseId: null }, 1000],
])("many %s count once each", async (_, facts, apartMs) => {
  const world = catalogWorld();
  for (let nth = 0; nth < 100; nth += 1) {
    const startMs = nth * apartMs;
    await send(world.ledger, { ...app, ...facts, trace: 100 + nth, session: `chat-${nth}`, startMs });
  }
  await viewOf(world.call());
  for (let nth = 0; nth < 100; nth += 1)
    await send(world.ledger, {
      ...facts,
      trace: 300 + nth,
      startMs: nth * apartMs + 1,
      endMs: nth * apartMs + 399,
    });
  for (const call of [world.call(), { ...world.call(), catalog: undefined }])
    expect((await reportOf([call])).models[0]?.calls).toBe(100);
});

test("a call that is stored, and traced without an id, counts once with the tokens of its span", async () => {
  const world = await worldWith(sdk);
  const timestamp = new Date(1_750_000_001_000).toISOString();
  const messages = [
    { role: "user", content: "My boiler is leaking." },
    {
      role: "assistant",
      type: "message",
      id: responseId,
      model: "claude-sonnet-4-6",
      content: "Close the valve.",
    },
  ];
  for (const id of ["chats/1", "globex/chats/1"])
    for (const message of messages)
      await append(world.ledger, id, { key: "message", payload: JSON.stringify({ ...message, timestamp }) });
  expect(await figuresOf(world)).toMatchObject({
    listed: ["chats/1", "globex/chats/1"],
    steps: { "model ok": 2 },
    inputTokens: 500,
  });
});

test("after an erasure the next telling counts, and nothing is left of the erased one", async () => {
  const world = await worldWith(app, sdk, gateway, { ...sdk, trace: 4, startMs: 25 });
  for (const id of [traceContext(1), chatId]) await eraseAll(world.ledger, id);
  expect(await figuresOf(world)).toEqual({ ...once, listed: [traceContext(3)], cost: 0.5 });
  await eraseAll(world.ledger, traceContext(3));
  expect(await figuresOf(world)).toEqual({
    ...once,
    listed: [traceContext(2)],
    steps: { "model ok": 1 },
    cost: undefined,
  });
});

test("a bill goes with the trace that has it", async () => {
  const world = await worldWith(app, gateway);
  await eraseAll(world.ledger, traceContext(3));
  expect(await figuresOf(world)).toEqual({ ...once, cost: undefined });
});

test("a token that may read one telling gets that one whole", async () => {
  const world = await worldWith(app, gateway);
  const scopes = [traceContext(3)];
  expect(await figuresOf(world, { scopes })).toEqual({ ...once, listed: scopes, cost: 0.5 });
  expect(await figuresOf(world, { scopes: ["otel/shop/*", traceContext(1)] })).toEqual({
    ...once,
    cost: undefined,
  });
});

test.each(["acme/otel/", "traces/"])("the same response under %s changes no sum", async (prefix) => {
  const world = await worldWith(sdk, ...refundChat(10, randomCallId).slice(1));
  const before = await figuresOf(world, { prefix: "otel/" });
  for (const call of [app, gateway, ...refundChat(10, randomCallId)]) await send(world.ledger, call, prefix);
  expect(await figuresOf(world, { prefix: "otel/" })).toEqual(before);
  expect(await figuresOf(world)).toMatchObject({ steps: { "model ok": 9, "tool ok": 2 } });
});

test("a service's prefix has the calls of its chats with their bills, and no other service's calls", async () => {
  const other = { ...app, trace: 5, service: "desk", startMs: 5000, tokens: [120, 9] } as const;
  const world = await worldWith({ ...app, tokens: null }, sdk, { ...gateway, session: "request-9" }, other);
  expect(await figuresOf(world, { prefix: "otel/shop/" })).toEqual({ ...once, cost: 0.5 });
  expect(await figuresOf(world, { prefix: "otel/gateway/" })).toMatchObject({ inputTokens: 500, cost: 0.5 });
  expect(await figuresOf(world, { prefix: "otel/" })).toMatchObject({ inputTokens: 620 });
  const withoutTraces = await reportOf([world.call("otel/desk/*")], { prefix: "otel/desk/" });
  expect(withoutTraces.totals?.inputTokens).toBeUndefined();
});

test("a user's failures by id, which a download reads, have a call once", async () => {
  const failed = { error: "overloaded", responseId: null, tokens: null, user: "user-1" };
  const world = await worldWith({ ...app, ...failed }, { ...sdk, ...failed });
  for (const filter of [{ failed: true }, { error: "overloaded" }]) {
    const request = create(ListConversationsRequestSchema, { user: "user-1", byId: true, ...filter });
    expect((await listConversations(world.call(), request)).conversations).toMatchObject([{ id: chatId }]);
  }
});

test("a user gets a call once, whichever telling names the user", async () => {
  const world = await worldWith(app, { ...gateway, user: "user-1" }, { ...sdk, user: "key-7" });
  expect(await figuresOf(world, { user: "user-1" })).toMatchObject(once);
  expect(await figuresOf(world, { user: "key-7" })).toMatchObject({
    listed: [traceContext(2)],
    inputTokens: 500,
  });
  const request = create(ListConversationsRequestSchema, { user: "user-1", byId: true });
  expect((await listConversations(world.call(), request)).conversations).toHaveLength(2);
});

test.each([randomCallId, "call_0"])(
  "a history repeats the call %s, and unrelated chats each have it",
  async (id) => {
    const world = await worldWith(...refundChat(10, id), ...refundChat(20, id, 7), ...refundChat(30, id));
    expect((await figuresOf(world)).steps).toEqual({ "user ok": 9, "model ok": 12, "tool ok": 3 });
  },
);

test("a call that no trace has recorded counts in the first history that has it", async () => {
  const world = await worldWith(
    ...refundChat(10, "call_0").slice(0, 1),
    ...refundChat(20, "call_0", 7).slice(2),
  );
  expect((await figuresOf(world)).steps).toEqual({
    "user ok": 3,
    "model ok": 3,
    "tool pending": 1,
    "tool ok": 1,
  });
});

test.each([10, 11, 12])(
  "a chat without an id counts its refund once after the erasure of trace %d",
  async (trace) => {
    const world = await worldWith(...refundChat(10, randomCallId));
    await eraseAll(world.ledger, traceContext(trace));
    expect((await figuresOf(world)).steps).toMatchObject({ "model ok": 3, "tool ok": 1 });
  },
);

test.each([
  ["user-1", 1],
  ["user-2", 2],
])("a history of %s after a chat of user-1 gives %d refunds", async (user, refunds) => {
  const calls = refundChat(10, "call_0").map((call, nth) => ({ ...call, user: nth < 2 ? "user-1" : user }));
  expect((await figuresOf(await worldWith(...calls))).steps["tool ok"]).toBe(refunds);
});

test("cached tokens that the other trace tells later lower the call's cost", async () => {
  const world = await worldWith({ ...app, tokens: null });
  const span = spanOf(sdk);
  const cached = { ...span.attributes, "gen_ai.usage.cache_read.input_tokens": 400 };
  const costs: (number | undefined)[] = [];
  for (const next of [
    { ...span, parent: span.id - 1 },
    { ...span, id: span.id - 1, attributes: cached },
  ]) {
    await sendSpan(world.ledger, next);
    costs.push((await reportOf([world.call()])).totals?.spend?.total);
  }
  const read = await reportOf([{ ...world.call(), catalog: undefined }]);
  expect(costs[1]).toBe(read.totals?.spend?.total);
  expect(costs[1]).toBeLessThan(costs[0] ?? 0);
});

test("many calls with one id do not hide another pair in their write", async () => {
  const world = catalogWorld();
  const mock = (trace: number): Call => ({ trace, startMs: 1000 * trace, responseId: "chatcmpl-9aB3xK7mQ2" });
  for (let trace = 100; trace < 200; trace += 1) await send(world.ledger, mock(trace));
  await send(world.ledger, { ...sdk, trace: 300 });
  await viewOf(world.call());
  await send(world.ledger, { ...mock(200), session: "chat-2" });
  await send(world.ledger, app);
  expect((await reportOf([world.call()])).models[0]?.calls).toBe(102);
});

test("a large count without the catalog says that it has not compared its traces", async () => {
  const world = await worldWith(app, sdk);
  const call = { ...world.call(), catalog: undefined };
  expect((await countOf(call, "otel/")).notices).toEqual([]);
  await Promise.all(
    Array.from({ length: limits.listContextsMax }, (_, at) => append(world.ledger, `other/${at}`)),
  );
  expect((await countOf(call, "otel/")).notices).toEqual([expect.stringContaining("may count twice")]);
});
