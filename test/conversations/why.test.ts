/** Inferred links, on what real frameworks and instrumentations have stored. */

import { afterAll, expect, spyOn, test } from "bun:test";
import { rowsOf } from "../../console/why/layers.ts";
import { linksDerivation } from "../../src/answers/causes/linked-conversation.ts";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { proveChain } from "../../src/client/make-chain.ts";
import type { WhyOptions } from "../../src/client/why.ts";
import { readLimits } from "../../src/readers/formats/conversation-reader.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { clientTools } from "../cli/client-tools.ts";
import { recordings, send, spanIdOf } from "../console/recorded-traces.ts";
import { allRecordings } from "../console/recording.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { withRepeats } from "../support/release-tier.ts";
import { spansOfJob, traceIdOf } from "./batch-job.ts";
import recalls from "./recorded-recalls.json";
import { readTraceRecording, recordsOfRecording, traceRecordingNames } from "./trace-recording.ts";

// The tests lower limits, which only this thread sees.
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  readingThreads: "0",
});
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

/** Also checks that the console can draw the answer, which it cannot with a cycle. */
async function lines(reference: string, options: WhyOptions = {}, client = ledger): Promise<string[]> {
  const { entries, gaps } = await client.why(reference, { inferred: true, ...options });
  rowsOf(
    entries.map(({ links, inferred = [] }) => [...links, ...inferred]),
    1,
  );
  const said = entries.map(({ context, sequence, state, role, text }) =>
    role === undefined ? `${context}@${sequence} ${state}` : `${role}: ${text}`,
  );
  return [...said, ...gaps];
}

async function mcp(name: string, args: object): Promise<string> {
  const answer = await fetch(`${url}/mcp`, {
    method: "POST",
    headers: { "content-type": "application/json", accept: "application/json, text/event-stream" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params: { name, arguments: args } }),
  });
  const { result } = JSON.parse(/\{.*\}/.exec(await answer.text())?.[0] ?? "") as {
    result: { content: [{ text: string }] };
  };
  return result.content[0].text;
}

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  expect(await runCli(["why", ...args], io, clientTools)).toBe(0);
  return io.written.out().replaceAll(/\t[\d-]{10}T[\d:.]+Z/g, "");
}

/** Appends a note, and returns the result of `recall` that lists it. */
async function recalled(context: string): Promise<string> {
  await ledger.append(context, "note", "Ferns need full sun.");
  return await mcp("recall", { context });
}

const user = (content: string): object => ({ role: "user", content });
const answer = (content: string): object => ({ role: "assistant", content });
const round = (id: string, content: string): object[] => [
  { role: "assistant", tool_calls: [{ id, type: "function", function: { name: "look", arguments: "{}" } }] },
  { role: "tool", tool_call_id: id, content },
];
const chat = (context: string, ...messages: object[]): Promise<unknown> =>
  ledger.appendBatch(
    context,
    messages.map((payload) => ({ key: "message", payload })),
  );

test("a message has its own time, and an entry without inferred links that of its append", async () => {
  const [asked, answered] = ["2024-05-01T10:00:00.000Z", "2024-05-01T10:00:07.000Z"];
  await chat("dated", { ...user("Hello"), timestamp: asked }, { ...answer("Hi"), timestamp: answered });
  const timesOf = async (inferred: boolean): Promise<unknown[]> =>
    (await ledger.why("dated@2", { inferred })).entries.map(({ time }) => time?.toISOString());
  expect(await timesOf(true)).toEqual([answered, asked]);
  expect(await timesOf(false)).not.toContain(answered);
});

const withTools = allRecordings()
  .filter(({ entries }) =>
    entries.some(
      ({ payload, erased }) =>
        erased === undefined && /watered the fern|Ferns like shade"/.test(Buffer.from(payload).toString()),
    ),
  )
  .filter(
    ({ name, entries }) =>
      !/msgpack|compacted/.test(name) && entries.every(({ erased }) => erased === undefined),
  );

// The recordings of one framework in its other language, or with other options, repeat the first.
const byName = withTools.map((each) => [each.name, each] as const);
const repeats = byName.filter(([name]) => byName.some(([other]) => name.startsWith(`${other}-`)));

test.each(
  withRepeats(
    byName.filter((each) => !repeats.includes(each)),
    repeats,
  ),
)("%s: a memory leads to the result that recalled it, and that to its call", async (name, { entries }) => {
  const result = JSON.stringify(await recalled(`notes/${name}`)).slice(1, -1);
  await ledger.appendBatch(
    `chats/${name}`,
    entries.map(({ key, payload, metadata }) => ({
      key,
      payload: Buffer.from(payload)
        .toString()
        .replaceAll(/watered the fern|1\\tFerns like shade/g, result),
      metadata: Object.fromEntries(
        Object.entries(metadata).filter(([each]) => !each.startsWith("converge-ledger/")),
      ),
    })),
  );
  const [, found] = (await ledger.why(`notes/${name}@1`, { effects: true, inferred: true })).entries;
  expect(found?.text).toContain(`found notes/${name}@1`);
  const causes = await lines(`chats/${name}@${found?.sequence}`);
  expect(causes).toContain(`notes/${name}@1 stored`);
  expect(causes.join("\n")).toMatch(/^assistant: .*Called /m);
  if (name !== "ai-sdk") expect(causes.join("\n")).toMatch(/^user: /m);
});

test.each(Object.entries(recalls))(
  "%s: recall, as the framework stores an MCP result",
  async (context, entries) => {
    const notes = `notes/${context}`;
    const { entry } = await ledger.append(notes, "note", "Ferns need full sun.");
    const stored = entries.map((each) => ({
      ...each,
      payload: each.payload
        .replace("memory@1", `${notes}@1`)
        .replace(/[\d-]{10}T[\d:.]+Z/, entry.time.toISOString()),
    }));
    await ledger.appendBatch(context, stored);
    const chain = ["assistant: In full sun.", `tool: recall found ${notes}@1`];
    expect(await lines(`${context}@${stored.length}`)).toEqual([
      ...chain,
      "assistant: Called recall (query: ferns · context: memory)",
      `${notes}@1 stored`,
      "user: Where do ferns grow?",
    ]);
    expect(await lines(`${notes}@1`, { effects: true })).toEqual([
      `${notes}@1 stored`,
      ...chain.toReversed(),
    ]);
  },
);

const traced = Object.entries(recordings);

test.each(withRepeats(traced.slice(0, 3), traced.slice(3)))(
  "%s: the answer leads to the request, and each span has a place",
  async (name, records) => {
    const prefix = `${name.replaceAll(/\W/g, "")}/`;
    const traceId = records[0]?.["traceId"] as string;
    await send(
      url,
      records.filter((record) => record["traceId"] === traceId),
      prefix,
    );
    const context = `${prefix}traces/${traceId}`;
    const chains: string[] = [];
    for (const { sequence } of await ledger.last(context, { key: "span" }))
      chains.push((await lines(`${context}@${sequence}`)).join("\n"));
    expect(chains.filter((chain) => chain.startsWith(context))).toEqual([]);
    const chain = chains.filter((each) => each.startsWith("assistant: It is overdue")).join("\n");
    for (const words of [
      "tool: lookup returned",
      "Called lookup (invoice: 4711)",
      "user: Is invoice 4711 paid?",
    ])
      expect(chain).toContain(words);
  },
);

const everyRun = [
  "ai-sdk+current+legacy",
  "langgraph+openinference-langchain+openinference",
  "openai+genai-events",
];

test.each(
  withRepeats(
    everyRun,
    // LiteLLM has no spans of tools, and its histories mark no result as a failure.
    traceRecordingNames().filter((name) => !everyRun.includes(name) && !name.startsWith("litellm")),
  ),
)("%s: the failed tool leads to its call and to the request of its turn, and back", async (name) => {
  const prefix = `recorded-${name.replaceAll("+", "_")}/`;
  await send(url, recordsOfRecording(readTraceRecording(name)), prefix);
  const where = { "step.kind": "tool", "step.status": "error" };
  const [failed] = await Array.fromAsync(ledger.scan({ prefix, where }));
  const reference = `${failed?.contextId}@${failed?.entry.sequence}`;
  const { entries } = await ledger.why(reference, { inferred: true });
  expect(entries[0]?.text).toContain(" failed: ");
  const request = entries.at(-1);
  // Without contents, the spans of ADK have no request.
  expect(request?.role).toBe(name === "adk" ? "span" : "user");
  const effects = await lines(`${request?.context}@${request?.sequence}`, { effects: true });
  expect(effects).toContain(`tool: ${entries[0]?.text}`);
});

test("each conversation of a shared trace has its own chain", async () => {
  const traceId = "b".repeat(32);
  const said = (role: string, content: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
  await send(
    url,
    ["a", "b"].map((name, at) => ({
      traceId,
      name: "chat",
      spanId: spanIdOf(at + 1),
      attributes: {
        "gen_ai.operation.name": "chat",
        "gen_ai.conversation.id": name,
        "gen_ai.input.messages": said("user", `question ${name}`),
        "gen_ai.output.messages": said("assistant", `answer ${name}`),
      },
    })),
  );
  for (const [at, name] of ["a", "b"].entries())
    expect(await lines(`otel/traces/${traceId}@${at + 1}`)).toEqual([
      `assistant: answer ${name}`,
      `user: question ${name}`,
    ]);
});

test("a walk in a trace of 600 chats reads only the first and its own, and links the whole trace once", async () => {
  const job = { name: "ticket", chats: 600, isOneTrace: true };
  await send(url, spansOfJob(job));
  const trace = `otel/traces/${traceIdOf(job)}`;
  using read = spyOn(linksDerivation, "read");
  expect(await lines(`${trace}@500`)).toEqual([
    "assistant: The answer to ticket 499 0.",
    expect.stringMatching(/^user: /),
  ]);
  const linked = await Array.fromAsync(read.mock.results, ({ value }) => value as ReturnType<typeof read>);
  expect(linked.map((derived) => derived?.value.spans?.length)).toEqual([601, 2]);
  expect(linked[1]?.bytes).toBeLessThan((linked[0]?.bytes ?? 0) / 100);
});

test("a step in a shared trace follows from the question of its own chat, and of no other", async () => {
  const traceId = "c".repeat(32);
  const spansOf = (name: string, at: number): object[] => {
    const [run, call, step] = [1, 2, 3].map((index) => spanIdOf(10 * at + index));
    const times = (seconds: number): object => ({
      startTimeUnixNano: `${1_800_000_000 + 10 * at + seconds}000000000`,
      endTimeUnixNano: `${1_800_000_009 + 10 * at - seconds}000000000`,
    });
    const said = (role: string, content: string): string =>
      JSON.stringify([{ role, parts: [{ type: "text", content }] }]);
    const attributes = {
      "gen_ai.operation.name": "chat",
      "gen_ai.input.messages": said("user", `question ${name}`),
      "gen_ai.output.messages": said("assistant", `answer ${name}`),
    };
    return [
      { traceId, name: `run ${name}`, spanId: run, attributes: { "session.id": name }, ...times(0) },
      { traceId, name: "chat", spanId: call, parentSpanId: run, attributes, ...times(1) },
      { traceId, name: `mail ${name}`, spanId: step, parentSpanId: run, ...times(2) },
    ];
  };
  await send(url, ["first", "second"].flatMap(spansOf) as Parameters<typeof send>[1]);
  const trace = `otel/traces/${traceId}`;
  expect(await lines(`${trace}@6`)).toEqual([
    "span: mail second",
    "span: run second",
    "user: question second",
  ]);
  expect((await lines(`${trace}@2`, { effects: true })).join()).not.toContain("second");
});

test("a traced recall is found from its memory, and spans that are each other's parents make no cycle", async () => {
  const traceId = "a".repeat(32);
  const attributes = {
    "gen_ai.operation.name": "execute_tool",
    "gen_ai.tool.name": "recall",
    "gen_ai.tool.call.result": await recalled("traced"),
  };
  const span = (id: number, parent: number) => ({
    traceId,
    name: `step ${id}`,
    spanId: spanIdOf(id),
    parentSpanId: spanIdOf(parent),
  });
  await send(url, [{ ...span(1, 2), attributes }, span(2, 3), span(3, 2), span(4, 1)]);
  expect(await lines("traced@1", { effects: true })).toEqual([
    "traced@1 stored",
    "tool: recall found traced@1",
  ]);
  expect(await lines(`otel/traces/${traceId}@4`)).toEqual(
    expect.arrayContaining(["span: step 1", "span: step 2"]),
  );
});

test("a checkpoint leads to the message that it was saved with", async () => {
  const context = "chats/langgraph";
  expect((await lines(`${context}@2`)).at(-1)).toBe("user: Water the plants");
  expect(await lines(`${context}@10`)).toEqual(
    expect.arrayContaining([expect.stringMatching(/^state: Saved with: /), "user: Water the plants"]),
  );
});

test("an entry that repeats several turns leads to each of them", async () => {
  const context = "chats/langgraph";
  const { hits } = await ledger.search('"Answer 4"', { context });
  expect(hits.length).toBeGreaterThan(0);
  for (const { entry } of hits)
    expect(await lines(`${context}@${entry.sequence}`)).toContain("user: Water the plants");
});

test("a chain ends at its request, but has the memories of earlier turns", async () => {
  const first = [user("one"), ...round("a", await recalled("turns")), answer("1")];
  await chat("long", ...first, user("two"), answer("2"), user("three"), answer("3"));
  expect(await lines("long@8")).toEqual([
    "assistant: 3",
    "user: three",
    "tool: look found turns@1",
    "assistant: Called look",
    "turns@1 stored",
    "user: one",
  ]);
});

test("the request of a long turn is within the bounds, which are named", async () => {
  await chat(
    "busy",
    user("go"),
    ...Array.from({ length: 150 }, (_, at) => round(`c${at}`, "ok")).flat(),
    answer("done"),
  );
  expect(await lines("busy@302", { limit: 3 })).toEqual([
    "assistant: done",
    "tool: look returned ok",
    "user: go",
    expect.stringContaining("limit of 3"),
  ]);
  expect((await lines("busy@1", { effects: true, limit: 3 })).at(-1)).toContain("limit of 3");
});

test("a conversation past the limit is a gap in walks, searches and counts", async () => {
  await chat("large", user("go"), ...round("a", "ok"), answer("done"));
  const usual = { ...readLimits };
  // For searches and counts, the limit on entries follows from that on bytes.
  Object.assign(readLimits, { entries: 3, bytes: 1000 });
  try {
    const gap = expect.stringContaining('"large" has more than 3 entries');
    expect(await lines("large@4")).toEqual(["large@4 stored", gap]);
    const steps = { context: "large", where: { "step.kind": "user" } };
    expect(await ledger.search(steps)).toMatchObject({ hits: [{ excerpt: "user · go" }], gaps: [gap] });
    await expect(ledger.count(steps)).rejects.toThrow('the steps of "large" are missing');
  } finally {
    Object.assign(readLimits, usual);
  }
});

test("a result from another ledger, a receipt of remember and a mere mention link nothing", async () => {
  const result = await recalled("other");
  const receipt = await mcp("remember", { context: "other", text: "Moss likes rain." });
  await chat(
    "unlinked",
    user(result),
    ...round("a", result.replace('"time":"2', '"time":"1')),
    ...round("b", receipt),
  );
  expect((await lines("unlinked@5")).filter((line) => line.startsWith("other"))).toEqual([]);
  for (const note of ["other@1", "other@2"])
    expect(await lines(note, { effects: true })).toEqual([`${note} stored`]);
});

test("rights and erasure hold in both directions", async () => {
  await chat("private", user("secret"), ...round("a", await recalled("shared")), answer("told"));
  const reader = async (scope: string) =>
    createLedgerClient({ url, token: (await ledger.access.issue("reader", [scope])).token });
  expect(await lines("private@4", {}, await reader("read:private"))).toContain("shared@1 forbidden");
  expect(await lines("shared@1", { effects: true }, await reader("read:shared"))).toEqual([
    "shared@1 stored",
  ]);
  await ledger.erase("shared", 1, { reason: "asked" });
  await ledger.erase("private", 1, { reason: "asked" });
  expect(await lines("private@3")).toEqual([
    "tool: look found shared@1",
    "assistant: Called look",
    "shared@1 erased",
  ]);
});

test("each interface has its default, and keeps inferred links apart from named ones", async () => {
  await chat("doors", user("pay"), answer("paid"));
  await ledger.append("refunds", "refund", "240 EUR", { causes: ["doors@2"] });
  expect(await cli("refunds@1")).toBe(
    "refunds@1\trefund\t-\t240 EUR\n└─ doors@2\tassistant\t-\tpaid\n   └─ doors@1\t(inferred) user\t-\tpay\n",
  );
  expect(await cli("refunds@1", "--named-only")).not.toMatch(/doors@1|doors@2\tassistant/);
  expect(await lines("doors@1", { effects: true })).toEqual([
    "user: pay",
    "assistant: paid",
    "refunds@1 stored",
  ]);

  const http = async (query: string) =>
    await (await fetch(`${url}/v1/contexts/refunds/entries/1/why${query}`)).text();
  expect(await http("")).not.toMatch(/inferred|"role":|"text"/);
  expect(JSON.parse(await http("?inferred=true"))).toMatchObject({
    entries: [{ links: [1] }, { links: [], inferred: [2] }, { text: "pay" }],
  });
  expect((await ledger.why("refunds@1")).entries).toHaveLength(2);

  expect(await mcp("why", { ref: "refunds@1" })).toContain('"inferred_causes":["doors@1"]');
  expect(await mcp("why", { ref: "refunds@1", named_only: true })).not.toContain("doors@1");

  const { chain } = await proveChain(ledger, "refunds@1", { hasher: await loadHasher() });
  expect([chain.complete, chain.entries.length]).toEqual([true, 2]);
});
