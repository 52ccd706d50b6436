import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { afterAll, expect, test } from "bun:test";
import { type Loss, losses } from "../../src/api/rpc/loss-log.ts";
import { lossOfFirstBytes, lossOnGrpcPort, lossOnHttpPort } from "../../src/api/rpc/stray-telemetry.ts";
import { bearer, startGuarded } from "../access/guarded-server.ts";
import { newId, post, span, spansOf } from "../adapters/otel/requests.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());

const host = "127.0.0.1";
const exportMethod = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
const grpc = { "content-type": "application/grpc" };
const protobuf = { "content-type": "application/x-protobuf" };
const token = bearer(server.adminToken);
/** Stands for a client's data. */
const secret = "secret7";

const linesOf = (of: ServerProcess, reason: string): string[] =>
  of
    .stderr()
    .split("\n")
    .filter((line) => line.includes(reason));

async function expectLogged(reason: string, remedy: string, of: ServerProcess = server): Promise<void> {
  await until(`${reason} is logged`, () => linesOf(of, reason).length > 0);
  expect(linesOf(of, reason)).toEqual([expect.stringContaining(remedy)]);
  expect(of.stderr()).not.toContain(secret);
}

async function callOverHttp2(port: number, path: string, headers: object): Promise<Record<string, string>> {
  const session = connectHttp2(`http://${host}:${port}`);
  const request = session.request({ ":method": "POST", ":path": path, ...headers }).end(Buffer.alloc(5));
  const [answer] = (await once(request, "response")) as [Record<string, string>];
  session.destroy();
  return answer;
}

async function sendBytes(port: number, text: string): Promise<void> {
  const socket = connect(port, host).on("error", () => {});
  socket.resume().write(text);
  await new Promise((resolve) => socket.once("close", resolve));
}

test.each<[string, Record<string, string>, Loss | undefined]>([
  ["/", protobuf, "OTLP_PATH_MISSING"],
  ["/traces", { "user-agent": "OTel-OTLP-Exporter-JavaScript/0.200.0" }, "OTLP_PATH_MISSING"],
  ["/api/public/otel", protobuf, "OTLP_PATH_MISSING"],
  ["/v1/traces/", {}, "OTLP_PATH_WRONG"],
  ["//v1/logs", {}, "OTLP_PATH_WRONG"],
  ["/api/public/otel/api/public/otel/v1/traces", {}, "OTLP_PATH_WRONG"],
  ["/runs", {}, "LANGSMITH_RUNS"],
  [`/runs/${crypto.randomUUID()}`, {}, "LANGSMITH_RUNS"],
  ["/api/v1/runs/multipart", {}, "LANGSMITH_RUNS"],
  ["/api/v2/spans", protobuf, "TRACES_NOT_OTLP"],
  ["/api/traces", {}, "TRACES_NOT_OTLP"],
  ["/v0.5/traces", {}, "TRACES_NOT_OTLP"],
  ["/v1/traces/ingest", {}, "TRACES_NOT_OTLP"],
  ["/jaeger.api_v2.CollectorService/PostSpans", grpc, "TRACES_NOT_OTLP"],
  ["/v1/traces/v1/metrics", protobuf, undefined],
  ["/converge.context.v1.ContextService/Append", grpc, undefined],
  ["/converge.context.v1.ContextService/Apend", { "content-type": "application/proto" }, undefined],
  ["/api/public/dataset-run-items", {}, undefined],
  ["/threads/7/runs", {}, undefined],
])("a POST to %s with %j is %s, and a GET is no loss", (path, headers, loss) => {
  expect(lossOnHttpPort("POST", path, (name) => headers[name])).toBe(loss);
  expect(lossOnHttpPort("GET", path, (name) => headers[name])).toBeUndefined();
});

test("the gRPC port tells an exporter from other clients", () => {
  expect(lossOnGrpcPort("POST", "/v1/traces", () => undefined)).toBe("HTTP_ON_GRPC_PORT");
  expect(lossOnGrpcPort("POST", `/v1/traces${exportMethod}`, () => "application/grpc")).toBe(
    "OTLP_PATH_WRONG",
  );
  for (const start of ["GET / HTTP/1.1", "PRI * HTTP/2.0", "P"])
    expect(lossOfFirstBytes(Buffer.from(start))).toBeUndefined();
});

test.each<[Loss, string, object]>([
  ["OTLP_PATH_MISSING", "/", protobuf],
  ["OTLP_PATH_WRONG", `/${secret}/v1/traces`, {}],
  ["LANGSMITH_RUNS", "/runs/batch", { "x-api-key": secret }],
  ["TRACES_NOT_OTLP", "/api/v2/spans", {}],
  ["LANGFUSE_MEDIA", "/api/public/media", {}],
])("%s is logged once, also without a token, and answered with the remedy", async (loss, path, headers) => {
  await (await post(server.url + path, secret, headers)).bytes();
  await expectLogged(loss, losses[loss].remedy);
  const answer = await post(server.url + path, secret, { ...headers, ...token });
  expect([answer.status, await answer.text()]).toEqual([404, expect.stringContaining(losses[loss].remedy)]);
  await expectLogged(loss, losses[loss].remedy);
});

const traces = spansOf(secret, [span(newId(), secret)]);
const events = JSON.stringify({ batch: [{ id: secret, type: "trace-create", body: { id: secret } }] });

test.each<[string, string, string, object, number, string]>([
  ["CONTENT_TYPE_WRONG", "/v1/traces", traces, { "content-type": secret }, 415, "application/x-protobuf"],
  ["CONTENT_ENCODING_WRONG", "/v1/traces", traces, { "content-encoding": secret }, 415, "gzip or none"],
  ["MESSAGE_MALFORMED", "/v1/traces", `[{"id":"${secret}"}]`, {}, 400, "OTLP request of the path"],
  ["OTLP_SIGNAL_WRONG", "/v1/logs", traces, {}, 200, "traces to /v1/traces"],
  ["HOST_NOT_ALLOWED", "/v1/traces", traces, { host: secret }, 421, "--allow-host"],
  ["LANGFUSE_INGESTION", "/api/public/ingestion", events, {}, 207, "version 3 in Python"],
])("%s is logged with its remedy", async (reason, path, body, headers, status, remedy) => {
  expect((await post(server.url + path, body, { ...token, ...headers })).status).toBe(status);
  await expectLogged(reason, remedy);
});

test("gRPC on the HTTP port is logged, and told the port", async () => {
  const answer = await callOverHttp2(server.httpPort, exportMethod, { ...grpc, ...token });
  expect(decodeURIComponent(answer["grpc-message"] ?? "")).toContain(`port ${server.grpcPort}`);
  await expectLogged("GRPC_ON_HTTP_PORT", "http/protobuf");
});

test("HTTP/1.1 and TLS on the plain gRPC port are logged", async () => {
  await sendBytes(server.grpcPort, `POST /v1/traces HTTP/1.1\r\nhost: ${secret}\r\n\r\n`);
  await expectLogged("HTTP_ON_GRPC_PORT", "--http");
  await once(connectTls(server.grpcPort, host), "error");
  await expectLogged("TLS_ON_PLAIN_PORT", "http://");
});

test.skipIf(!canSign)(
  "no TLS, or only HTTP/1.1, on a gRPC port with TLS is logged (needs openssl)",
  async () => {
    const { cert, key } = await selfSigned();
    await using secure = await startServerProcess({ flags: ["--tls-cert", cert, "--tls-key", key] });
    await sendBytes(secure.grpcPort, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    await expectLogged("PLAIN_ON_TLS_PORT", "https://", secure);
    await once(connectTls({ port: secure.grpcPort, host, ALPNProtocols: ["http/1.1"] }), "error");
    await expectLogged("HTTP_ON_GRPC_PORT", "--http", secure);
  },
);
