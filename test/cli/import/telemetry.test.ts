import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../../src/cli/cli.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { clientTools } from "../client-tools.ts";

const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const { url } = held.use(await startServerProcess({ data: `${folder}/data` }));
afterAll(() => held.disposeAsync());

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  await runCli(args, io, clientTools);
  return io.written.err() + io.written.out();
}

/** Each cell of CSV is JSON, as Langfuse formerly wrote it. */
async function importRows(name: string, rows: readonly object[], ...flags: string[]): Promise<string> {
  const cell = (value: unknown): string => `"${JSON.stringify(value ?? "").replaceAll('"', '""')}"`;
  const lines = name.endsWith(".csv")
    ? [Object.keys(rows[0] ?? {}).join(), ...rows.map((row) => Object.values(row).map(cell).join())]
    : rows.map((row) => JSON.stringify(row));
  await Bun.write(`${folder}/${name}`, lines.join("\n"));
  return await cli("import", `${folder}/${name}`, ...flags);
}

async function textsOf(id: string): Promise<string> {
  const { messages } = JSON.parse(await cli("show", id, "--json")) as {
    messages: { parts: { text: string }[] }[];
  };
  return messages.map(({ parts }) => parts[0]?.text).join(" ");
}

const attributes = Object.entries({ "gen_ai.operation.name": "chat", "session.id": "s", "user.id": "u" }).map(
  ([key, stringValue]) => ({ key, value: { stringValue } }),
);
const ids = { traceId: "a".repeat(32), spanId: "b".repeat(16) };
const spans = { resourceSpans: [{ scopeSpans: [{ spans: [{ ...ids, attributes }] }] }] };
const log = {
  ...ids,
  timeUnixNano: "1700000000000000000",
  eventName: "gen_ai.user.message",
  body: { kvlistValue: { values: [{ key: "content", value: { stringValue: "こんにちは、Привет" } }] } },
};
const logs = { resourceLogs: [{ scopeLogs: [{ logRecords: [log] }] }] };

test("a collector's file adds what was not sent live, and nothing after an erasure", async () => {
  const file = [{ resourceMetrics: [] }, spans, logs];
  expect(await importRows("collector.json", file, "--dry-run")).toMatch(
    /metrics are left out[^]*1 conversation, 1 user/,
  );
  const headers = { "content-type": "application/json" };
  await fetch(`${url}/v1/traces`, { method: "POST", headers, body: JSON.stringify(spans) });
  expect(await importRows("collector.json", file)).toContain("1 entry added, 1 already present");
  expect(await importRows("rotated.json", file)).toContain("0 entries added, 2 already present");
  expect(await cli("show", "otel/unknown_service/s")).toContain("こんにちは、Привет");
  await cli("erase", "--conversation", "otel/unknown_service/s", "--yes");
  expect(await importRows("collector.json", file)).toContain("0 entries added");
  expect(await cli("get", `otel/traces/${ids.traceId}`, "--json")).not.toContain("こんにちは、Привет");
});

test("a file that was imported as records stays so, also after a change of its beginning", async () => {
  await importRows("old.json", [spans], "--shape", "records");
  expect(await importRows("old.json", [spans])).toMatch(/--shape otlp[^]*0 entries added/);
  expect(await importRows("old.json", [logs])).toContain("--shape otlp");
  expect(await importRows("old.json", [spans], "--shape", "otlp", "--prefix", "büro")).toContain(
    "1 entry added",
  );
  expect(await cli("ls")).toContain("büro/traces/");
  expect(await importRows("old.json", [spans], "--shape", "otlp", "--key", "k")).toContain("only --prefix");
});

const traces = [2, 1].map((turn) => ({
  id: `trace-${turn}`,
  timestamp: `2026-01-01T10:0${turn}:00.000Z`,
  name: "chat",
  userId: "user-7",
  sessionId: "s",
  bookmarked: false,
  public: false,
  input: JSON.stringify(`Question ${turn}?`),
  output: `Answer ${turn}.`,
}));
const observations = [2, 1].map((turn) => ({
  id: `call-${turn}`,
  traceId: `trace-${turn}`,
  parentObservationId: null,
  type: "GENERATION",
  startTime: `2026-01-01T10:0${turn}:01.000Z`,
  endTime: `2026-01-01T10:0${turn}:02.000Z`,
  model: "small",
  input: [{ role: "user", content: `Question ${turn}?` }],
  output: { role: "assistant", content: `Answer ${turn}.` },
  usageDetails: { input: 100, output: 11, total: 111 },
  costDetails: { total: 0.25 },
}));
const chat = "Question 1? Answer 1. Question 2? Answer 2.";
const withSession = observations.map((row) => ({ ...row, sessionId: "s", userId: "user-7" }));

test.each<[string, object[][]]>([
  ["tables.jsonl", [traces, observations]],
  ["tables.csv", [observations, traces]],
  [
    "sums.jsonl",
    [traces.map((row) => ({ ...row, inputTokens: 100, outputTokens: 11, totalCost: 0.25 })), observations],
  ],
  ["download.json", [traces.map((trace, at) => ({ trace, observations: [observations[at]] }))]],
  ["new-download.json", [[{ observations: withSession, scores: [] }]]],
  ["api.json", [[{ data: traces.map((trace, at) => ({ ...trace, observations: [observations[at]] })) }]]],
])("Langfuse's %s gives the session with its user, tokens and cost", async (name, files) => {
  for (const rows of files) await importRows(name, rows, "--prefix", name);
  expect(await textsOf(`${name}/langfuse/s`)).toBe(chat);
  expect(await cli("show", `${name}/langfuse/s`)).toMatch(/user-7.*200.*22.*cost 0\.5 USD\n/);
  expect(await importRows("again.jsonl", withSession, "--prefix", name)).toContain(
    "0 entries added, 2 already",
  );
});

test("Langfuse's traces alone are a chat, and a bad row is named before any is stored", async () => {
  const told = await importRows("traces.jsonl", [...traces, { ...traces[0], timestamp: "soon" }]);
  expect(told).toContain('line 3: timestamp "soon"');
  expect(await importRows("traces.jsonl", traces)).toContain("2 entries added");
  expect(await textsOf("otel/langfuse/s")).toBe(chat);
});

test("a table of Langfuse that a spreadsheet has saved keeps its tokens and costs", async () => {
  const table = (cost: string): string =>
    [
      "Id;Trace Id;Type;Start Time;Session Id;Input;Output;Input Usage;Total Cost",
      `o;sheet;GENERATION;2026-01-01T10:00:00Z;sheet;Hi;Yes;1.200;${cost}`,
      "Total;;;;;;;1.200;",
    ].join("\n");
  await Bun.write(`${folder}/sheet.csv`, table("about 1"));
  expect(await cli("import", `${folder}/sheet.csv`)).toContain('line 2: totalCost "about 1"');
  await Bun.write(`${folder}/sheet.csv`, table("0,25"));
  await cli("import", `${folder}/sheet.csv`, "--prefix", "sheet/");
  const dumped = await cli("dump", "sheet/*", "--key", "span");
  for (const amount of [{ input: 1200 }, { total: 0.25 }])
    expect(dumped).toContain(JSON.stringify(JSON.stringify(amount)));
});
