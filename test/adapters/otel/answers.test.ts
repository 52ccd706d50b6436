import { afterAll, beforeAll, expect, test } from "bun:test";
import { fromBinary } from "@bufbuild/protobuf";
import { limits } from "../../../src/core/limits.ts";
import { WireReader } from "../../../src/core/wire-reader.ts";
import { StatusSchema } from "../../../src/gen/google/rpc/status_pb.ts";
import { bearer, type GuardedServer, startGuarded } from "../../access/guarded-server.ts";
import { attributes, line, logsOf, newId, post, span, spansOf, stored } from "./requests.ts";

let server: GuardedServer;
beforeAll(async () => {
  const rules = ["few/traces/* entries=1", "slow/* entries/s=0.01", "paced/* entries/s=200"];
  server = await startGuarded(...rules.flatMap((rule) => ["--limit", rule]));
});
afterAll(() => server[Symbol.asyncDispose]());

const protobuf = { "content-type": "application/x-protobuf" };
const gzip = { "content-encoding": "gzip" };
const send = (signal: string, body: string | Uint8Array, headers: object = {}): Promise<Response> =>
  post(`${server.url}/v1/${signal}`, body, { ...bearer(server.adminToken), ...headers });
const told = async (...request: Parameters<typeof send>): Promise<unknown> => (await send(...request)).json();
const manyTraces = (length: number): string =>
  spansOf(
    "s",
    Array.from({ length }, () => span(newId(), "a")),
  );

test("changed spans and invalid ids are counted, and the rest is stored", async () => {
  const id = newId();
  const first = span(id, "first");
  expect(await told("traces", spansOf("s", [first, first]))).toEqual({});
  const batch = [
    span(id, "a"),
    { ...first, name: "changed" },
    span("0".repeat(32), "x"),
    span(id.toUpperCase(), "b"),
  ];
  expect(await told("traces", spansOf("s", batch))).toEqual({
    partialSuccess: { rejectedSpans: "2", errorMessage: expect.stringMatching(/traceId.*other contents/) },
  });
  expect(await stored(server.admin, `otel/traces/${id}`, "name")).toEqual(["first", "a", "b"]);
});

test("partial success and refusals are protobuf for protobuf", async () => {
  const emptySpan = Uint8Array.fromHex("0a0412021200");
  const answer = new WireReader(await (await send("traces", emptySpan, protobuf)).bytes());
  expect(answer.uint()).toBe(0x0a);
  const partial = answer.message();
  expect([partial.uint(), partial.uint(), partial.uint(), partial.text()]).toEqual([
    0x08,
    1,
    0x12,
    expect.stringContaining("traceId"),
  ]);
  const refusal = await post(`${server.url}/v1/traces`, emptySpan, protobuf);
  expect([refusal.status, refusal.headers.get("content-type")]).toEqual([401, protobuf["content-type"]]);
  expect(fromBinary(StatusSchema, await refusal.bytes())).toMatchObject({
    code: 16,
    message: expect.stringContaining("token"),
  });
});

test("different lines of one moment are all stored once, and stay erased", async () => {
  const batches = [["a", "a"], ["a", "b"], ["c"], ["d"], Array.from({ length: 1200 }, () => "e")];
  const sendAll = async (): Promise<unknown[]> => {
    for (const texts of batches)
      expect(
        await told(
          "logs",
          logsOf(
            "moment",
            texts.map((text) => line(text)),
          ),
        ),
      ).toEqual({});
    return stored(server.admin, "otel/moment", "body");
  };
  expect([await sendAll(), await sendAll()]).toEqual([batches.flat(), batches.flat()]);
  await server.admin.erase("otel/moment", "all");
  // A wrong guess of an erased line looks like a right one.
  await send("logs", logsOf("moment", [line("guess"), line("later", "6")]));
  expect(await sendAll()).toEqual(["later"]);
});

test.each(["0", "5"])("no line is lost when many requests have the time %s", async (time) => {
  const texts = Array.from({ length: limits.otlpKeyVariantsMax + 2 }, (_, i) => String(i));
  await Promise.all(texts.map((text) => told("logs", logsOf(`at${time}`, [line(text, time)]))));
  expect(
    (await stored(server.admin, `otel/at${time}`, "body")).toSorted((a, b) => Number(a) - Number(b)),
  ).toEqual(texts);
});

test("a large record is split, once", async () => {
  const text = "é".repeat(4_500_000);
  const body = logsOf("large", [line("before"), line(text), line("after")]);
  expect([await told("logs", body), await told("logs", body)]).toEqual([{}, {}]);
  const entries = await Array.fromAsync(server.admin.get("otel/large", { key: "log" }));
  expect(entries.map(({ sequence }) => sequence)).toEqual([1n, 11n, 12n]);
  expect((await server.admin.read("otel/large", 11).json<{ body: string }>()).body === text).toBe(true);
});

test("a tenant writes below its prefix as itself, and odd names do not collide", async () => {
  const tenant = bearer(await server.issue("append:team/*"));
  expect(await told("traces", manyTraces(1), tenant)).toEqual({
    code: 7,
    message: expect.stringContaining("Ledger-Prefix"),
  });
  const long = "😀".repeat(2000);
  const names = [
    ["a", "b"],
    ["a/b"],
    ["a%2Fb"],
    ["traces"],
    ["%74races"],
    ["\n"],
    [long, long],
    [long, `${long}!`],
  ];
  for (const [service = "", id = ""] of names) {
    const body = logsOf(service, [{ ...line("x"), ...attributes({ "gen_ai.conversation.id": id }) }]);
    expect(await told("logs", body, { ...tenant, "ledger-prefix": "team" })).toEqual({});
  }
  const list = await fetch(`${server.url}/v1/contexts?prefix=team/`, { headers: bearer(server.adminToken) });
  expect(await list.json()).toMatchObject({ contexts: names.map(() => ({ latest: 1 })) });
  const [entry] = await Array.fromAsync(server.admin.get("team/a/b"));
  expect(entry?.metadata["converge-ledger/by"]).toContain("agent");
});

test("a total is final, a short wait is done, and a long one is told", async () => {
  const few = { "ledger-prefix": "few/" };
  expect(await told("traces", manyTraces(3), few)).toMatchObject({ partialSuccess: { rejectedSpans: "2" } });
  expect(await stored(server.admin, "few/s", "context")).toHaveLength(1);
  expect((await send("traces", manyTraces(1), few)).status).toBe(403);
  const id = newId();
  const burst = spansOf(
    "s",
    Array.from({ length: 260 }, () => span(id, "a")),
  );
  expect(await told("traces", burst, { "ledger-prefix": "paced/" })).toEqual({});
  const { status, headers } = await send("traces", burst, { "ledger-prefix": "slow/" });
  expect([status, Number(headers.get("retry-after")) > 5]).toEqual([429, true]);
});

test("a refusal after a wait for the rate concerns no other trace", async () => {
  const paced = { "ledger-prefix": "paced/" };
  const [large, changed, added] = [newId(), newId(), newId()];
  const first = span(changed, "first");
  await send("traces", spansOf("s", [first]), paced);
  const batch = [
    ...Array.from({ length: 260 }, () => span(large, "a")),
    { ...first, name: "changed" },
    span(added, "new"),
  ];
  expect(await told("traces", spansOf("s", batch), paced)).toMatchObject({
    partialSuccess: { rejectedSpans: "1" },
  });
  expect(await stored(server.admin, `paced/traces/${added}`, "name")).toEqual(["new"]);
});

const empty = (length: number): object[] => Array.from({ length }, () => ({}));
test.each<[string, number, () => Promise<Response>]>([
  ["OTEL_METRICS_EXPORTER=none", 404, () => send("metrics", "{}")],
  ["has no resourceLogs", 200, () => send("logs", manyTraces(1))],
  ["nothing was stored", 200, () => send("logs", '{"message":"hi"}')],
  ["application/x-protobuf", 415, () => send("logs", "{}", { "content-type": "text/plain" })],
  ["gzip or none", 415, () => send("logs", "{}", { "content-encoding": "zstd" })],
  ["encoding gzip", 400, () => send("logs", "{}", gzip)],
  ["UTF-16", 400, () => send("logs", Buffer.from("\ufeff{}", "utf16le"))],
  ["nested more than", 400, () => send("logs", `{"x":${"[".repeat(100_000)}`)],
  ["shorter prefix", 400, () => send("logs", "{}", { "ledger-prefix": "p".repeat(300) })],
  ["may not write here", 403, () => send("logs", "{}", { origin: "https://page.example" })],
  ["67108864 bytes", 413, () => send("logs", new Uint8Array(65 << 20))],
  ["when decompressed", 413, () => send("logs", Bun.gzipSync(new Uint8Array(65 << 20)), gzip)],
  ["20000 records", 413, () => send("logs", logsOf("s", empty(20_001)))],
  ["2000000 values", 413, () => send("logs", Buffer.alloc(4_000_002, 0x78), protobuf)],
  ["repeats its resource", 413, () => send("logs", logsOf("s".repeat(1 << 20), empty(10_000)))],
])("says %p with status %d", async (words, status, request) => {
  const answer = await request();
  expect([answer.status, await answer.text()]).toEqual([status, expect.stringContaining(words)]);
});

test("an empty request gets no warning", async () => {
  for (const body of ["{}", '{ "resourceLogs": [] }']) expect(await told("logs", body)).toEqual({});
});

test("a trace is listed once under the conversation that any instrumentation names, and logs without a trace stay", async () => {
  const names = [
    "gen_ai.conversation.id",
    "session.id",
    "traceloop.association.properties.session_id",
    "ai.telemetry.metadata.threadId",
    "ai.settings.context.chatId",
  ];
  const body = spansOf(
    "listed",
    names.map((name) => span(newId(), "a", attributes({ "ai.settings.context.chat_id": "", [name]: "c7" }))),
  );
  for (const _ of ["first", "retry"]) expect(await told("traces", body)).toEqual({});
  expect(await stored(server.admin, "otel/listed/c7", "traceId")).toHaveLength(names.length);
  await told("logs", logsOf("listed", [{ ...line("x"), ...attributes({ "session.id": "c7" }) }]));
  expect(await stored(server.admin, "otel/listed", "body")).toEqual(["x"]);
});
