/**
 * [OTLP/gRPC](https://opentelemetry.io/docs/specs/otlp/#otlpgrpc). A call is answered as the same message would be over HTTP.
 *
 * @module
 */

import { Code, ConnectError } from "@connectrpc/connect";
import { quote } from "../../../core/errors.ts";
import type { Metrics } from "../../../core/metrics.ts";
import { refused } from "../../../core/reasons.ts";
import type { Pass } from "../../../record/access/pass.ts";
import { otlpRight, type Right } from "../../../record/access/rights.ts";
import type { Stream } from "../../http2/stream.ts";
import { callCode, toConnectError } from "../connect-error.ts";
import { framed, frameHeaderBytes } from "../fast/plain-answers.ts";
import { otlpMessage, otlpStatus, retriedStatuses } from "../http/rest/otlp.ts";
import type { Receiver } from "../http/rest/route.ts";
import type { LossLog } from "../loss-log.ts";
import { bodyOf, refuse, universalRequest } from "./general-stream.ts";
import { endCall, grpcHeaders } from "./grpc-answer.ts";

export interface OtlpMethod {
  /** Its path over HTTP. */
  readonly route: string;
  readonly right: Right;
}

export const otlpMethods: ReadonlyMap<string, OtlpMethod> = new Map(
  Object.entries({
    "trace.v1.TraceService": { route: "/v1/traces", right: otlpRight },
    "logs.v1.LogsService": { route: "/v1/logs", right: otlpRight },
    "metrics.v1.MetricsService": { route: "/v1/metrics", right: otlpRight },
  }).map(([service, method]) => [`/opentelemetry.proto.collector.${service}/Export`, method]),
);

/** By HTTP status. Exporters retry RESOURCE_EXHAUSTED and OUT_OF_RANGE, so a final refusal must not have these. */
const codes = new Map([
  ...retriedStatuses.map((status) => [status, Code.Unavailable] as const),
  ...[400, 413].map((status) => [status, Code.InvalidArgument] as const),
  ...[404, 405, 415].map((status) => [status, Code.Unimplemented] as const),
  [403, Code.PermissionDenied],
]);

export interface OtlpParts {
  readonly receiveOtlp: Receiver;
  readonly metrics: Metrics;
  readonly losses: LossLog;
}

/** Never rejects. */
export async function serveOtlp(parts: OtlpParts, stream: Stream, route: string, pass: Pass): Promise<void> {
  const startMs = performance.now();
  let told: ConnectError | undefined;
  try {
    const request = await httpRequestOf(stream).catch((error: unknown) => {
      parts.losses.refused(error, performance.now());
      throw error;
    });
    const answer = await (await parts.receiveOtlp(request, route, pass)).bytes();
    if (stream.respond(grpcHeaders)) stream.write(framed(answer));
    endCall(stream);
  } catch (error) {
    const [status, usual] = [otlpStatus(error), toConnectError(error)];
    told = new ConnectError(otlpMessage(error), codes.get(status) ?? usual.code);
    told.details = usual.details;
    refuse(stream, status, told);
  }
  parts.metrics.operation("AppendBatch", "grpc", callCode(told), (performance.now() - startMs) / 1000);
}

/** Reads no more than the header of the message, so the receiver's limits hold for the rest. */
async function httpRequestOf(stream: Stream): Promise<Request> {
  const body = bodyOf(stream, undefined);
  const { url, method, header: headers, signal } = universalRequest(stream, body);
  const type = headers.get("content-type") ?? "";
  if (method !== "POST" || !/^application\/grpc(?:\+proto)?$/i.test(type))
    throw refused("CONTENT_TYPE_WRONG", `a ${method} with the content-type ${quote(type)} is not OTLP/gRPC`, {
      remedy: "POST application/grpc, or send OTLP/HTTP to the port for HTTP",
    });
  let start = Buffer.alloc(0);
  while (start.length < frameHeaderBytes) {
    const next = await body.next();
    if (next.done) throw notOneMessage();
    start = Buffer.concat([start, next.value]);
  }
  const [flag, length] = [start.readUInt8(0), start.readUInt32BE(1)];
  const encoding = flag === 0 ? "identity" : headers.get("grpc-encoding");
  if (encoding === null)
    throw refused("MESSAGE_MALFORMED", "the message is compressed, but the call has no grpc-encoding");
  headers.set("content-type", "application/x-protobuf");
  headers.set("content-length", String(length));
  headers.set("content-encoding", encoding);
  const message = exactly(length, start.subarray(frameHeaderBytes), body);
  const pieces = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const next = await message.next();
      if (next.done) controller.close();
      else controller.enqueue(next.value);
    },
  });
  return new Request(url, { method, headers, signal, body: pieces });
}

async function* exactly(
  length: number,
  first: Uint8Array,
  rest: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let received = first.length;
  yield first;
  for await (const piece of rest) {
    received += piece.length;
    if (received > length) break;
    yield piece;
  }
  if (received !== length) throw notOneMessage();
}

function notOneMessage(): Error {
  return refused("MESSAGE_MALFORMED", "the call does not have exactly one whole gRPC message");
}
