/** `--retain-idle` on the contexts of the adapters and of OpenTelemetry, with the rules that the manual gives. */

import { afterAll, expect, test } from "bun:test";
import { LedgerSessionStore } from "../../src/adapters/claude-agent/index.ts";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { parseIdleRetention } from "../../src/core/retention.ts";
import { never } from "../erasure/erasing.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { chatGraph, onThread } from "./langgraph/graphs.ts";
import { newId, post, span, spansOf, stored } from "./otel/requests.ts";

const server = await startListeners();
afterAll(() => server[Symbol.asyncDispose]());
const url = `http://127.0.0.1:${server.httpPort}`;
const client = createLedgerClient({ url });
const rules = ["langgraph/*=30d", "claude/*/*/**=30d", "otel/traces/*=30d"].flatMap(
  (text) => parseIdleRetention(text) ?? [],
);

async function passDays(days: number): Promise<void> {
  const { erasures } = server.ledger;
  server.clock.wallNs += BigInt(days) * 86_400_000_000_000n;
  for (const rule of rules) await erasures.expire(rule, rules, erasures, never);
  await erasures.finishPending();
}

test("a thread stays whole while it is used, and begins empty after it was idle", async () => {
  const graph = chatGraph(new LedgerSaver({ client }));
  const say = async (content: string): Promise<number> =>
    (await graph.invoke({ messages: [{ role: "user", content }] }, onThread("t"))).messages.length;
  const storedMessages = async (): Promise<unknown> =>
    (await new LedgerSaver({ client }).get(onThread("t")))?.channel_values["messages"];
  const text = "a value with an entry of its own ".repeat(20);
  for (const expected of [2, 4, 6]) {
    expect(await say(text)).toBe(expected);
    await passDays(20);
  }
  expect(await storedMessages()).toHaveLength(6);
  await passDays(11);
  expect([await storedMessages(), await say(text), await say(text)]).toEqual([undefined, 2, 4]);
  expect(await storedMessages()).toHaveLength(4);
});

test("a session keeps its subagents and split lines while it is used, and can be stored again", async () => {
  const errors: Error[] = [];
  const store = new LedgerSessionStore({ client, onErased: (error) => void errors.push(error) });
  const session = { projectKey: "garden", sessionId: "s" };
  const subagent = { ...session, subpath: "subagents/agent-1" };
  const [split, small] = [
    { type: "user", uuid: "1", text: "x".repeat(4_500_000) },
    { type: "user", uuid: "2" },
  ];
  const sizes = async (): Promise<unknown[]> => [
    (await store.load(session))?.length,
    (await store.load(subagent))?.length,
  ];
  await store.append(subagent, [split]);
  await passDays(20);
  await store.append(session, [small]);
  await passDays(20);
  expect(await sizes()).toEqual([1, 1]);
  await passDays(11);
  expect([await sizes(), await store.listSessions("garden")]).toEqual([[undefined, undefined], []]);
  await store.append(session, [small]);
  expect([await store.load(session), await store.listSubkeys(session), errors]).toEqual([[small], [], []]);
});

test("a trace goes as a whole, and takes later spans", async () => {
  const traceId = newId();
  const send = (name: string) => post(`${url}/v1/traces`, spansOf("planner", [span(traceId, name)]));
  const names = () => stored(client, `otel/traces/${traceId}`, "name");
  for (const name of ["first", "second"]) {
    await send(name);
    await passDays(20);
  }
  expect(await names()).toEqual(["first", "second"]);
  await passDays(11);
  await send("late");
  expect(await names()).toEqual(["late"]);
});
