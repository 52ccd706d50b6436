/** The fields of steps in counts, scans and searches, for what the frameworks and instrumentations have stored. */

import { afterAll, expect, test } from "bun:test";
import * as fc from "fast-check";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient, type ScanOptions } from "../../src/client/index.ts";
import { stepValues } from "../../src/indexes/search/documents/step-fields.ts";
import { clientPort } from "../../src/readers/client-port.ts";
import { conversationIdOf } from "../../src/readers/members.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { stepFieldNames } from "../../src/readers/rows/step-field-names.ts";
import { clientTools } from "../cli/client-tools.ts";
import { recordings, send, spanIdOf } from "../console/recorded-traces.ts";
import { allRecordings, readRecording } from "../console/recording.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";
import { sized } from "../support/sized.ts";
import { testSeed } from "../support/test-seed.ts";
import { readChat } from "./recorded-chats.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

async function store(contextId: string, name: string): Promise<void> {
  const entries = readRecording(name).entries.map(({ key, payload, metadata }) => ({
    key,
    payload,
    metadata,
  }));
  await client.appendBatch(contextId, entries);
}

const whole = allRecordings().filter(({ entries }) => entries.every(({ erased }) => erased === undefined));
for (const { name } of whole) await store(`all/${name}`, name);
for (const [at, records] of Object.values(recordings).entries()) await send(url, records, `all/otel-${at}/`);

async function cli(...args: string[]): Promise<{ stdout: string; stderr: string }> {
  const io = memoryIo();
  await runCli([...args, "--url", url], io, clientTools);
  return { stdout: io.written.out(), stderr: io.written.err() };
}

let spans = 0;
function span(
  trace: number,
  id: number,
  parent: number,
  attributes: JsonObject,
  service = "shop",
): JsonObject {
  const start = 1_700_000_000_000_000_000n + BigInt((spans += 1)) * 1_000_000n;
  return {
    traceId: trace.toString(16).padStart(32, "0"),
    spanId: spanIdOf(id),
    parentSpanId: parent === 0 ? "" : spanIdOf(parent),
    name: `span ${id}`,
    startTimeUnixNano: `${start}`,
    endTimeUnixNano: `${start + 1000n}`,
    attributes,
    resource: { attributes: { "service.name": service } },
  };
}

const modelCall = (input: number, more: JsonObject = {}): JsonObject => ({
  "gen_ai.operation.name": "chat",
  "gen_ai.response.model": "m",
  "gen_ai.usage.input_tokens": input,
  "gen_ai.usage.output_tokens": 5,
  ...more,
});

test("counts and scans equal a plain sum over the steps of all conversations", async () => {
  const port = clientPort(client);
  const steps: Record<string, string | number | undefined>[] = [];
  for await (const id of port.contexts("all/")) {
    const conversation =
      (await conversationIdOf(port, id)) === id ? await readConversation(port, id) : undefined;
    for (const { kind, status, tool, model, tokens } of conversation ? stepsOf(conversation) : [])
      steps.push({ source: conversation?.source, kind, status, tool, model, input: tokens?.input });
  }
  expect(new Set(steps.map(({ source }) => source)).size).toBe(8);
  const names = ["source", "kind", "status", "tool", "model"];
  const question = [
    fc.constantFrom(...steps),
    fc.subarray(names, { minLength: 1 }),
    fc.constantFrom(...names),
  ] as const;
  await fc.assert(
    fc.property(...question, async (sample, filtered, grouped) => {
      const filters = [...filtered.filter((name) => sample[name] !== undefined), "kind"];
      const where = Object.fromEntries(filters.map((name) => [`step.${name}`, sample[name] ?? ""]));
      const wanted = steps.filter((step) => filters.every((name) => step[name] === sample[name]));
      const expected = Array.from(
        Map.groupBy(wanted, (step) => step[grouped] ?? null),
        ([value, group]) =>
          `${value} ${group.length} ${group.reduce((sum, { input = 0 }) => sum + Number(input), 0)}`,
      );
      const { groups } = await client.count({
        prefix: "all/",
        where,
        groupBy: [`step.${grouped}`],
        sum: ["step.input_tokens"],
      });
      const counted = groups.map(
        ({ group, count, sums }) => `${group[`step.${grouped}`]} ${count} ${sums["step.input_tokens"]}`,
      );
      expect(counted.toSorted()).toEqual(expected.toSorted());
      const scanned = await Array.fromAsync(client.scan({ prefix: "all/", where }));
      expect(scanned.flatMap((each) => each.steps ?? []).length).toBe(wanted.length);
    }),
    { numRuns: sized(4, 25), seed: testSeed(45) },
  );
});

test("the tokens and tool calls of recordings without removed answers are those that its framework reports", async () => {
  const { groups } = await client.count({
    prefix: "all/",
    groupBy: ["step.conversation", "step.kind"],
    sum: ["step.input_tokens"],
  });
  for (const name of ["ai-sdk", "claude-python", "langgraph", "langgraph-python", "openai-agents"]) {
    const { reported } = readRecording(name);
    const of = (kind: string) =>
      groups.find(({ group }) => group["step.conversation"] === `all/${name}` && group["step.kind"] === kind);
    const tokens = reported.reduce((sum, line) => sum + Number(/^tokens (\d+)/.exec(line)?.[1] ?? 0), 0);
    const calls = reported.filter((line) => line.startsWith("call ")).length;
    expect([name, of("model")?.sums["step.input_tokens"], of("tool")?.count]).toEqual([name, tokens, calls]);
  }
});

test("the lines of one answer are one step, and an erased step is none", async () => {
  await store("erased/claude", "claude");
  const request = { context: "erased/claude", where: { "step.kind": "model" }, sum: ["step.input_tokens"] };
  expect(await client.count(request)).toMatchObject({ count: 4, sums: { "step.input_tokens": 48 } });
  await cli("erase", "erased/claude");
  expect((await client.count(request)).count).toBe(0);
});

test("filters hold for the same step", async () => {
  const where = { "step.kind": "user", "step.status": "error" };
  expect((await client.count({ prefix: "all/", where })).count).toBe(0);
  expect((await client.search({ prefix: "all/adk", where })).hits).toEqual([]);
});

test("a hit for a failed tool begins with its error, on every door", async () => {
  const failed = 'water failed: {"error":"too wet"}';
  expect((await cli("search", "--context", "all/adk", "--where", "step.status=error")).stdout).toContain(
    "\ttool\twater failed: ",
  );
  const answer = await fetch(`${url}/v1/search?context=all/adk&step.status=error&q=cactus`);
  expect(await answer.json()).toMatchObject({
    hits: { 0: { excerpt: expect.stringContaining(failed), steps: [{ "step.tool": "water" }] } },
  });
  const found = await callTool(server, "recall", { context: "all/adk", where: "step.status=error" });
  expect(found).toContain("water failed: ");
});

test("a hit for a failed tool begins with its error also without a field of steps", async () => {
  const { hits: failed } = await client.search({
    prefix: "all/",
    where: { "step.kind": "tool", "step.status": "error" },
    limit: 100,
  });
  const missing: string[] = [];
  // The AI SDK's step is at the last chunk of its answer, which need not have the error.
  for (const { context, entry, steps = [] } of failed.filter((hit) => hit.context !== "all/ai-sdk")) {
    const { hits } = await client.search({ context, key: entry.key, limit: 100 });
    const { excerpt = "" } = hits.find((hit) => hit.entry.sequence === entry.sequence) ?? {};
    if (!/^\S+ failed: /.test(excerpt)) missing.push(`${context} ${steps[0]?.["step.error"]}: ${excerpt}`);
  }
  expect(failed.length).toBeGreaterThan(4);
  expect(missing).toEqual([]);
  const { hits } = await client.search("wet", { context: "all/adk" });
  expect(hits[0]?.excerpt).toStartWith("water failed: ");
});

test("the error of a step is not cut within a character", async () => {
  const call = { id: "1", type: "function", function: { name: "water", arguments: "{}" } };
  await client.append("cut/chat", "assistant", { role: "assistant", content: null, tool_calls: [call] });
  const result = { type: "tool_result", tool_use_id: "1", is_error: true, content: "я".repeat(600) };
  await client.append("cut/chat", "user", { role: "user", content: [result] });
  const { hits } = await client.search({ context: "cut/chat", where: { "step.status": "error" } });
  expect(hits[0]?.steps?.[0]?.["step.error"]).toMatch(/^я+…?$/);
});

test("a kind or status that no step has is refused", async () => {
  await expect(client.count({ where: { "step.status": "failed" } })).rejects.toThrow(
    'step.status is never "failed"',
  );
});

test("CSV with a column of steps has a row for each step", async () => {
  const { count } = await client.count({ context: "all/adk", groupBy: ["step.kind"] });
  const csv = await (
    await fetch(`${url}/v1/entries?context=all/adk&columns=step.kind,step.tool,step.status`)
  ).text();
  expect(csv.trimEnd().split("\r\n").length).toBe(count + 1);
  expect(csv).toContain("tool,water,error");
  expect((await cli("dump", "all/adk", "--columns", "step.kind,step.tool,step.status")).stdout).toEndWith(
    csv.slice(1),
  );
});

test("a model's span inside another counts once, and a filter that selects either keeps its tokens", async () => {
  const [outer, inner] = [span(1, 1, 0, modelCall(400)), span(1, 2, 1, modelCall(400))];
  for (const record of [inner, outer]) await send(url, [record], "nested/");
  for (const where of [{}, { "span.name": "span 1" }, { "span.name": "span 2" }])
    for (const field of ["span.total_tokens", "step.total_tokens"].slice(0, "span.name" in where ? 1 : 2))
      expect((await client.count({ prefix: "nested/", where, sum: [field] })).sums[field]).toBe(405);
});

test("times are the steps' own, and traces of several services or conversations count once in any part", async () => {
  const named = (name: string): JsonObject => ({ "gen_ai.conversation.id": name });
  for (const record of [
    span(1, 1, 0, modelCall(1, named("a")), "front"),
    span(2, 1, 0, modelCall(10, named("a")), "back"),
    span(3, 1, 0, named("a"), "front"),
    span(3, 2, 1, modelCall(100, named("a")), "back"),
    span(3, 3, 1, modelCall(1000, named("b")), "back"),
  ])
    await send(url, [record], "parts/");
  for (const prefix of ["parts/", "parts/traces/"]) {
    const { groups } = await client.count({
      prefix,
      groupBy: ["day"],
      sum: ["step.input_tokens"],
      until: "2024-01-01",
    });
    expect(groups).toMatchObject([
      { group: { day: "2023-11-14" }, count: 4, sums: { "step.input_tokens": 1111 } },
    ]);
    expect((await Array.fromAsync(client.scan({ prefix, timeField: "step.time" }))).length).toBe(4);
  }
  expect((await client.count({ prefix: "parts/", since: "1h", sum: ["step.cost"] })).count).toBe(0);
});

test("a thread that is stored and traced counts once, or is shown by source", async () => {
  await store("both/adk/chat-7", "adk");
  const request = { prefix: "both/", where: { "step.kind": "tool" } };
  const { count } = await client.count(request);
  const [, id = ""] =
    readRecording("adk")
      .reported.find((line) => line.startsWith("call "))
      ?.split(" ") ?? [];
  const tool = {
    "gen_ai.operation.name": "execute_tool",
    "gen_ai.tool.name": "water",
    "gen_ai.conversation.id": "chat-7",
  };
  await send(url, [span(1, 1, 0, { ...tool, "gen_ai.tool.call.id": id })], "both/otel/");
  expect((await client.count(request)).count).toBe(count);
  expect((await client.count({ ...request, prefix: "both/adk/" })).count).toBe(count);
  expect((await Array.fromAsync(client.scan(request))).flatMap(({ steps = [] }) => steps).length).toBe(count);

  await send(url, [span(2, 1, 0, tool)], "both/otel/");
  await expect(client.count(request)).rejects.toThrow("both stored and traced");
  const { stdout, stderr } = await cli("count", "both/*", "--where", "step.kind=tool");
  expect(stdout).toBe(`step.source\tcount\nadk\t${count - 1}\notel\t2\n`);
  expect(stderr).toContain("both stored and traced");
});

/** Stores a recorded chat, and traces the calls in its model's log without their texts. */
async function storeAndTrace(name: string, trace: number, prefix: string): Promise<void> {
  const { context, contexts, log } = readChat(name);
  const entries = (contexts.get(context) ?? []).map(({ key, payload, metadata }) => ({
    key,
    payload,
    metadata,
  }));
  await client.appendBatch(`${prefix}stored/${name}`, entries);
  const records = log
    .flatMap(({ id, input, calls }) => [
      modelCall(input, { "gen_ai.response.id": id }),
      ...calls.map((call) => ({
        "gen_ai.operation.name": "execute_tool",
        "gen_ai.tool.name": call.name,
        "gen_ai.tool.call.id": call.id,
      })),
    ])
    .map((attributes, at) => span(trace, at + 1, 0, { ...attributes, "gen_ai.conversation.id": name }));
  await send(url, records, `${prefix}otel/`);
}

test("a filter and its negation partition the steps of threads that are stored and traced", async () => {
  const prefix = "pairs/";
  for (const [at, name] of ["langgraph", "openai-agents"].entries())
    await storeAndTrace(name, at + 1, prefix);
  const selected = async (where: NonNullable<ScanOptions["where"]>) => {
    const request = { prefix, where, timeField: "step.time" };
    const { count } = await client.count({ ...request, groupBy: ["step.source"] });
    const scanned = await Array.fromAsync(client.scan(request));
    const { hits } = await client.search({ ...request, limit: 100 });
    const [dumped = [], found = []] = [scanned, hits].map((each) => each.flatMap(({ steps = [] }) => steps));
    expect([dumped.length, found.length]).toEqual([count, count]);
    return [...dumped, ...found];
  };
  const texts = (steps: readonly object[]): string[] => steps.map((step) => JSON.stringify(step)).toSorted();
  const all = await selected({});
  expect(new Set(all.map((step) => step["step.source"]))).toEqual(
    new Set(["otel", "langgraph", "openai-agents"]),
  );
  const draw = fc.tuple(fc.constantFrom("=", "<", "<=", ">", ">="), fc.nat());
  for (const [seed, field] of [...stepFieldNames, "key", "span.name"].entries()) {
    const values = stepValues.get(field) ?? all.flatMap((step) => step[field] ?? []);
    for (const [operator, at] of await fc.sample(draw, { numRuns: sized(1, 20), seed })) {
      const value = values[at % values.length] ?? (field.startsWith("step.") ? "0" : "span");
      const parts = [
        ...(await selected({ [field]: { [operator]: value } })),
        ...(await selected({ [field]: { [`!${operator}`]: value } })),
      ];
      expect([field, operator, value, texts(parts)]).toEqual([field, operator, value, texts(all)]);
    }
  }
  const answers = await client.count({ prefix, text: "Answer", where: { "step.kind": "model" } });
  expect(answers.count).toBe(4);
});

test("a failure that a thread stores for its run, and a trace for its model, counts once", async () => {
  const thread = "failing/langgraph/chat-8";
  await store(thread, "langgraph");
  const write = readRecording("langgraph").entries.findLast(
    ({ metadata }) => metadata["channel"] === "messages" && "task" in metadata,
  );
  const metadata = { ...write?.metadata, channel: "__error__", task: "failed", call: "failed/1", idx: "-1" };
  await client.append(thread, write?.key ?? "", { message: "overloaded", name: "Error" }, { metadata });
  expect((await client.count({ context: thread, where: { "step.kind": "run" } })).count).toBe(1);
  const request = { prefix: "failing/", where: { "step.status": "error" } };
  const { count } = await client.count(request);
  const failed = span(1, 1, 0, modelCall(1, { "gen_ai.conversation.id": "chat-8" }));
  await send(url, [{ ...failed, status: { code: 2, message: "overloaded" } }], "failing/otel/");
  expect((await client.count(request)).count).toBe(count);
});

test("a caller who may not read some traces of a conversation counts the others", async () => {
  const named = { "gen_ai.conversation.id": "a" };
  for (const trace of [1, 2]) await send(url, [span(trace, 1, 0, modelCall(trace, named))], "some/");
  const { token } = await client.access.issue("reader", [
    "read:some/shop/*",
    `read:some/traces/${"2".padStart(32, "0")}`,
  ]);
  const { sums } = await createLedgerClient({ url, token }).count({ sum: ["step.input_tokens"] });
  expect(sums["step.input_tokens"]).toBe(2);
});
