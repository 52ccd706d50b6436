/** Plans behind entries that neither the search index nor the catalog has reached. */

import { afterAll, afterEach, beforeAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { ServerErasurePort } from "../../src/answers/erasure/server-port.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { Refresher } from "../../src/indexes/catalog/refresher.ts";
import { StoreIndex } from "../../src/indexes/search/index/store-index.ts";
import { FreshSegments } from "../../src/indexes/search/index/fresh-segments.ts";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { Foreground } from "../../src/system/tasks/foreground.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs, until } from "../support/until.ts";
import { traceContext } from "./erasing.ts";

setDefaultTimeout(4 * patienceMs);
let areJobsHeld = false;
const jobs = spyOn(Foreground.prototype, "forJob").mockReturnValue(() => areJobsHeld);
const server = await startInProcessServer(
  new URL("../../src/server/store-writer.ts", import.meta.url),
).finally(() => jobs.mockRestore());
afterAll(() => server[Symbol.asyncDispose]());
afterEach(() => void (areJobsHeld = false));
const client = createLedgerClient({ url: server.url });

interface Call {
  readonly chat?: string;
  readonly user?: string;
  readonly question?: string;
  readonly responseId?: string;
  readonly service?: string;
}

function callOf(
  trace: string,
  { chat, user, question = "Hi", responseId, service = "shop" }: Call,
): JsonObject {
  const said = (role: string, content: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
  const traceId = traceContext(trace).slice(-32);
  const attributes = {
    "session.id": chat,
    "user.id": user,
    "gen_ai.response.id": responseId,
    "gen_ai.operation.name": "chat",
    "gen_ai.input.messages": said("user", question),
    "gen_ai.output.messages": said("assistant", "Here is the answer."),
  };
  return {
    traceId,
    spanId: traceId.slice(16),
    name: "chat",
    startTimeUnixNano: "1800000000000000000",
    endTimeUnixNano: "1800000001000000000",
    resource: { attributes: { "service.name": service } },
    attributes: JSON.parse(JSON.stringify(attributes)) as JsonObject,
  };
}

async function holdJobsAtRest(): Promise<void> {
  await client.conversations();
  await until("the index and the catalog are up to date", async () => {
    const metrics = await (await fetch(`${server.url}/metrics`)).text();
    return !/(?:catalog_lag|index_lag_entries) [1-9]/.test(metrics);
  });
  areJobsHeld = true;
}

const ofAll = { allApplications: true, dryRun: true } as const;
const question = "Where is the parcel with my blue teapot";
const responseId = "chatcmpl-9Xk2Lm7Qp4Rs8Tu1Vw5Yz3Ab";

beforeAll(() => send(server.url, [callOf("old", { chat: "old", user: "leaver", question, responseId })]));

test.each([
  ["a chat", "first", () => client.eraseConversation("otel/shop/old", { dryRun: true })],
  ["a user", "second", () => client.eraseUser("leaver", ofAll)],
  ["a user, with an index as in a cluster,", "third", () => client.eraseUser("leaver", ofAll)],
] as const)("the plan for %s decodes and indexes no other chat", async (subject, round, plan) => {
  using apart = spyOn(StoreIndex.prototype, "locateApart");
  if (round === "third") apart.mockResolvedValue(undefined);
  await holdJobsAtRest();
  const names = Array.from({ length: 80 }, (_, at) => `${round}-${at}`);
  await send(
    server.url,
    names.map((name) => callOf(name, { chat: name, user: `user-of-${name}` })),
  );
  // The catalog now knows whose the new entries are, as it does after any question about a user.
  await client.conversations({ user: "stranger" });
  using refreshes = spyOn(Refresher.prototype, "refresh");
  using leases = spyOn(FreshSegments.prototype, "lease");
  using gets = spyOn(Ledger.prototype, "get");
  const report = await plan();
  expect(report.conversations.map(({ id }) => id)).toEqual(["otel/shop/old"]);
  expect(refreshes.mock.calls.flatMap(([ids]) => ids)).toHaveLength(0);
  expect(leases.mock.calls.flatMap(([{ ranges }]) => ranges)).toHaveLength(0);
  const traces = new Set(names.map(traceContext));
  const reads = gets.mock.calls.filter(([{ contextId }]) => traces.has(contextId));
  // A filter may let a few pass.
  expect(reads.length).toBeGreaterThanOrEqual(names.length);
  expect(reads.length).toBeLessThan(1.2 * names.length);
  if (subject === "a user") expect(report.notices.join("\n")).toContain("may lack the newest changes");
});

test("turns that are under way make the plan index nothing, and read no conversation when they end", async () => {
  await send(server.url, [callOf("earlier", { chat: "running", user: "talker" })]);
  await holdJobsAtRest();
  const others = Array.from({ length: 80 }, (_, at) => callOf(`other-${at}`, { chat: `other-${at}` }));
  await send(server.url, [...others, callOf("last", { chat: "running", user: "talker" })]);
  const root = { ...callOf("ending", { chat: "running", user: "talker" }), spanId: "00000000000000a1" };
  const sameWords = { question: question.split(" ").reverse().join(" ") };
  const children = ["ending", "open"].map((name) => ({
    ...callOf(name, sameWords),
    parentSpanId: root.spanId,
  }));
  await send(server.url, children);
  const { duplicatesOf } = ServerErasurePort.prototype;
  using ending = spyOn(ServerErasurePort.prototype, "duplicatesOf");
  ending.mockImplementation(async function (this: ServerErasurePort, ...given) {
    const found = await duplicatesOf.apply(this, given);
    await send(server.url, [root]);
    return found;
  });
  using refreshes = spyOn(Refresher.prototype, "refresh");
  using leases = spyOn(FreshSegments.prototype, "lease");
  expect((await client.eraseUser("leaver", ofAll)).stays).toEqual([]);
  expect(ending).toHaveBeenCalledTimes(1);
  expect(refreshes.mock.calls.flatMap(([ids]) => ids)).not.toContain("otel/shop/running");
  expect(leases.mock.calls.flatMap(([{ ranges }]) => ranges)).toHaveLength(0);
});

test("leftovers of each kind are found as they are at rest", async () => {
  await holdJobsAtRest();
  const resource = { attributes: { "service.name": "judge" } };
  const evaluation = {
    body: "judged",
    attributes: {
      "event.name": "gen_ai.evaluation.result",
      "gen_ai.response.id": responseId,
      "gen_ai.evaluation.name": "tone",
      "gen_ai.evaluation.score.value": 1,
    },
    resource,
  };
  const records = [
    callOf("begun", { chat: "begun", user: "leaver" }),
    callOf("stray", { question }),
    callOf("gateway", { chat: "relayed", service: "gateway", question, responseId }),
    callOf("unrelated", { chat: "unrelated", user: "stayer" }),
    evaluation,
    {
      body: "signed in",
      attributes: { "user.id": "leaver" },
      resource: { attributes: { "service.name": "shop" } },
    },
  ];
  for (const record of records) await send(server.url, [record]);
  const span = JSON.stringify({ ...callOf("unlisted", { chat: "old" }), scope: {} });
  await client.append(traceContext("unlisted"), {
    key: "span",
    payload: span.replace('"old"', String.raw`"\u006fld"`),
  });
  await client.append("notes/recall", { key: "result", payload: `{"from":"${traceContext("old")}@1"}` });

  const fresh = await client.eraseUser("leaver", ofAll);
  const parts = [...fresh.conversations.flatMap((each) => each.parts), ...fresh.otherParts];
  expect(parts.map(({ context }) => context)).toContainValues([
    "otel/shop/begun",
    traceContext("begun"),
    traceContext("unlisted"),
    "otel/judge",
    "otel/shop",
  ]);
  expect(fresh.stays.map(({ context }) => context).toSorted()).toEqual([
    "notes/recall",
    "otel/gateway/relayed",
    traceContext("stray"),
  ]);
  areJobsHeld = false;
  await holdJobsAtRest();
  expect(await client.eraseUser("leaver", ofAll)).toEqual(fresh);
});

test.each([
  ["lines", "Wo bleibt\nmein grüner Tee-Kessel, den ich bestellt habe?"],
  ["path", String.raw`Please open the file in C:\temp\notes for me`],
])("a new trace that repeats a question with %s is named", async (name, question) => {
  await send(server.url, [callOf(`asks-${name}`, { chat: name, user: name, question })]);
  await holdJobsAtRest();
  await send(server.url, [callOf(`repeats-${name}`, { question: `Remember: ${question}` })]);
  const { stays } = await client.eraseUser(name, ofAll);
  expect(stays.map(({ context }) => context)).toEqual([traceContext(`repeats-${name}`)]);
});

test("a new stored chat with a call of the user's lone trace is reported", async () => {
  const id = "chatcmpl-4Hq8Zr2Tn6Bv9Lc3Xd7Mk1Sw";
  const nowNs = String(BigInt(Date.now()) * 1_000_000n);
  const times = { startTimeUnixNano: nowNs, endTimeUnixNano: nowNs };
  await send(server.url, [{ ...callOf("alone", { user: "loner", question, responseId: id }), ...times }]);
  await holdJobsAtRest();
  const answer = {
    id,
    type: "message",
    role: "assistant",
    content: [{ type: "text", text: "Here is the answer." }],
  };
  for (const message of [{ role: "user", content: question }, answer])
    await client.append("chats/copy", { key: "message", payload: JSON.stringify(message) });
  const { stays } = await client.eraseUser("loner", ofAll);
  expect(stays.map(({ context }) => context)).toContain("chats/copy");
});
