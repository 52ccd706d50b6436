import { expect, test } from "bun:test";
import { ROOT_CONTEXT, SpanStatusCode, trace } from "@opentelemetry/api";
import { OTLPLogExporter as JsonLogs } from "@opentelemetry/exporter-logs-otlp-http";
import { OTLPLogExporter as ProtoLogs } from "@opentelemetry/exporter-logs-otlp-proto";
import { OTLPTraceExporter as JsonSpans } from "@opentelemetry/exporter-trace-otlp-http";
import { OTLPTraceExporter as ProtoSpans } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { LoggerProvider, type ReadableLogRecord } from "@opentelemetry/sdk-logs";
import { type ReadableSpan, TracerProvider } from "@opentelemetry/sdk-trace";
import * as fc from "fast-check";
import { readingOf } from "../../../console/payload/reading.ts";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { clientOf } from "../../access/guarded-server.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { anyCodePoint } from "../../support/any-code-point.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { sized } from "../../support/sized.ts";
import { stored } from "./requests.ts";

interface Recorded {
  readonly contextId: string;
  readonly spans: ReadableSpan[];
  readonly logs: ReadableLogRecord[];
}

const attributes = {
  "gen_ai.conversation.id": "chat",
  zero: 0,
  less: -7,
  half: 0.5,
  no: false,
  list: ["é", ""],
};

function record(bodies: readonly unknown[]): Recorded {
  const [spans, logs]: [ReadableSpan[], ReadableLogRecord[]] = [[], []];
  const idle = { forceFlush: async () => {}, shutdown: async () => {}, onStart() {} };
  const resource = resourceFromAttributes({ "service.name": "planner" });
  const tracer = new TracerProvider({
    resource,
    spanProcessors: [{ ...idle, onEnd: (span) => spans.push(span) }],
  }).getTracer("test", "1");
  const logger = new LoggerProvider({
    resource,
    processors: [{ ...idle, onEmit: (log) => logs.push(log) }],
  }).getLogger("test");
  const root = tracer.startSpan("root");
  const context = trace.setSpan(ROOT_CONTEXT, root);
  const child = tracer.startSpan(
    "child",
    { attributes, links: [{ context: root.spanContext(), attributes }] },
    context,
  );
  child.addEvent("retry", attributes).setStatus({ code: SpanStatusCode.ERROR, message: "late" }).end();
  root.end();
  for (const body of bodies)
    logger.emit({
      body,
      context,
      severityText: "INFO",
      eventName: "said",
    });
  return { contextId: `otel/traces/${root.spanContext().traceId}`, spans, logs };
}

async function send(
  { url }: ServerProcess,
  { spans, logs }: Recorded,
  isJson: boolean,
  compression = "none",
): Promise<void> {
  const options = (path: string) => ({ url: url + path, compression: compression as never });
  const ofSpans = new (isJson ? JsonSpans : ProtoSpans)(options("/v1/traces"));
  const ofLogs = new (isJson ? JsonLogs : ProtoLogs)(options("/v1/logs"));
  for (const span of spans)
    expect(await new Promise<unknown>((done) => ofSpans.export([span], done))).toEqual({ code: 0 });
  expect(await new Promise<unknown>((done) => ofLogs.export(logs, done))).toEqual({ code: 0 });
}

async function expectOnce(server: ServerProcess, { contextId }: Recorded): Promise<void> {
  const ledger = clientOf(server);
  expect(await stored(ledger, contextId, "name")).toEqual(["child", "root"]);
  expect(await stored(ledger, contextId, "body")).toEqual(["again", "again"]);
  for (const list of ["otel/planner", "otel/planner/chat"])
    expect(await stored(ledger, list, "context")).toEqual([contextId]);
}

test("a trace is one context, and retries add nothing, in any encoding and after kill -9", async () => {
  const recorded = record(["again", "again"]);
  await using first = await startServerProcess();
  await send(first, recorded, false);
  await first.kill();
  await using second = await startServerProcess({ data: first.data });
  await expectOnce(second, recorded);
  for (const isJson of [true, false]) await send(second, recorded, isJson, "gzip");
  await expectOnce(second, recorded);
  const entries = await Array.fromAsync(clientOf(second).get(recorded.contextId));
  expect(entries.map((entry) => readingOf(entry).views[0])).toEqual(["Trace", "Trace", "JSON", "JSON"]);
  expect(entries[0]?.json<object>()).toMatchObject({
    ...{
      attributes,
      events: [{ name: "retry", attributes }],
      links: [{ attributes }],
      status: { code: 2, message: "late" },
    },
    ...{ parentSpanId: recorded.spans[1]?.spanContext().spanId, scope: { name: "test", version: "1" } },
  });
});

test("both encodings store the same bytes, and any body as it was given", async () => {
  await using binary = await startServerProcess();
  await using json = await startServerProcess();
  const text = fc.string({ unit: anyCodePoint });
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(text, fc.boolean(), fc.maxSafeInteger(), fc.double({ min: 0.1, max: 1e9, noNaN: true })),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(text, tie("value"), { maxKeys: 3, noNullPrototype: true }),
    ),
  }));
  const property = fc.property(fc.array(value, { minLength: 10 }), async (bodies) => {
    const recorded = record(bodies);
    await Promise.all([send(binary, recorded, false), send(json, recorded, true)]);
    const read = (server: ServerProcess) =>
      Array.fromAsync(clientOf(server).get(recorded.contextId), ({ payload }) =>
        Buffer.from(payload).toString(),
      );
    const payloads = await read(binary);
    expect(await read(json)).toEqual(payloads);
    expect(payloads.slice(2).map((payload) => (JSON.parse(payload) as { body: unknown }).body)).toEqual(
      bodies,
    );
  });
  await fc.assert(property, { numRuns: sized(10, 20) });
});

test.skipIf(lacksPostgres)("two servers on PostgreSQL store the same export once", async () => {
  await using postgres = await startPostgres();
  const flags = ["--store", await postgres.newDatabase()];
  await using one = await startServerProcess({ flags });
  await using other = await startServerProcess({ flags: [...flags, "--key-file", `${one.data}/node.key`] });
  const recorded = record(["again", "again"]);
  await Promise.all([send(one, recorded, true), send(other, recorded, false)]);
  await expectOnce(other, recorded);
});

test.skipIf(Bun.which("node") === null)("the example reads two services as one trace", async () => {
  await using server = await startServerProcess();
  using folder = temporaryDirectory();
  await linkPackages(folder.path);
  await Bun.write(`${folder.path}/example.mjs`, Bun.file(`${projectRoot}/examples/opentelemetry.mjs`));
  expect(await Bun.$`LEDGER_URL=${server.url} node ${folder.path}/example.mjs`.text()).toBe(
    "weather log: rain at noon\nweather span: execute_tool\nplanner span: invoke_agent\n",
  );
});
