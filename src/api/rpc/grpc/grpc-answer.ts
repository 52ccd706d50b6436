import type { ConnectError } from "@connectrpc/connect";
import type { Compression } from "@connectrpc/connect/protocol";
import { findTrailerError, setTrailerStatus } from "@connectrpc/connect/protocol-grpc";
import { RetryInfoSchema } from "../../../gen/google/rpc/error_details_pb.ts";
import { toConnectError } from "../connect-error.ts";
import { framed, frameHeaderBytes } from "../fast/plain-answers.ts";
import { headerBlock } from "../../http2/hpack.ts";
import { pieceBytes } from "../../http2/sender.ts";
import type { Stream } from "../../http2/stream.ts";
import { PacedWriter, type Unsent } from "./unsent.ts";
import type { Log } from "../../../core/log.ts";
import type { Metrics, Operation } from "../../../core/metrics.ts";

export const grpcType = ["content-type", "application/grpc+proto"] as const;
export const grpcHeaders = headerBlock([grpcType], 200);
const okTrailers = headerBlock([["grpc-status", "0"]]);

/** Sends the one message of a successful unary call, no faster than the client takes it. */
export function answerOk(stream: Stream, frame: Uint8Array, unsent: Unsent, headers = grpcHeaders): void {
  if (!stream.respond(headers)) return;
  if (frame.length <= pieceBytes) {
    stream.write(frame);
    return endCall(stream);
  }
  const end = (error?: ConnectError): void => endCall(stream, error);
  new PacedWriter(stream, unsent, { drained: end, cut: end }).write(frame);
}

/** Sends the one message of a successful unary call compressed. Never rejects. */
export async function answerCompressed(
  stream: Stream,
  message: Uint8Array<ArrayBuffer>,
  unsent: Unsent,
  compression: Compression,
): Promise<void> {
  try {
    const compressed = await compression.compress(message);
    answerOk(
      stream,
      framed(compressed, 1),
      unsent,
      headerBlock([grpcType, ["grpc-encoding", compression.name]], 200),
    );
  } catch (error) {
    endCall(stream, toConnectError(error));
  }
}

/** Ends a call after what it has sent, if anything, with a good end or an error. */
export function endCall(stream: Stream, error?: ConnectError): void {
  if (error !== undefined && !stream.hasResponded)
    return answerTrailersOnly(stream, [grpcType, ...Object.entries(errorTrailers(error))]);
  stream.respond(grpcHeaders);
  stream.end(error === undefined ? okTrailers : headerBlock(Object.entries(errorTrailers(error))));
}

/**
 * Fails a call with one header block. Clients and proxies take separate headers to mean that the call has begun, and do not retry it.
 * [gRFC A6](https://github.com/grpc/proposal/blob/master/A6-client-retries.md#when-retries-are-valid)
 */
export function answerTrailersOnly(
  stream: Stream,
  fields: readonly (readonly [string, string])[],
  status = 200,
): void {
  if (stream.respond(headerBlock(fields, status))) stream.end();
}

/** Returns the trailers that carry an error with its details. */
export function errorTrailers(error: ConnectError): Record<string, string> {
  const trailers = setTrailerStatus(new Headers(), error);
  completeErrorTrailers(trailers);
  return Object.fromEntries(trailers);
}

/** Adds to the trailers that Connect writes for an error the delay of its RetryInfo, in the field that retry policies read. */
export function completeErrorTrailers(trailers: Headers): void {
  spellMessage(trailers);
  const delay = findTrailerError(trailers)?.findDetails(RetryInfoSchema)[0]?.retryDelay;
  if (delay === undefined) return;
  trailers.set("grpc-retry-pushback-ms", String(Number(delay.seconds) * 1000 + Math.ceil(delay.nanos / 1e6)));
}

/**
 * Spells grpc-message as the specification asks: only bytes outside of printable ASCII, and the percent sign, are
 * percent-encoded. Connect encodes more, and some clients leave a part of that encoded.
 * [gRPC over HTTP2, Percent-Encoded](https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md#responses)
 */
function spellMessage(trailers: Headers): void {
  const message = trailers.get("grpc-message");
  if (message === null) return;
  const encoded = decodeURIComponent(message).replace(/[^ -$&-~]+/g, (part) => encodeURIComponent(part));
  trailers.set("grpc-message", encoded);
}

/** Clients of gRPC refuse longer messages unless they are told otherwise. */
const clientMessageBytes = 4 * 1024 * 1024;

/**
 * Notices answers that a client of gRPC only takes if its limit was raised: others report the call as failed, an Append that
 * has happened included. Each is counted, and the first one told in the log.
 */
export class LargeAnswers {
  readonly #metrics: Metrics;
  readonly #log: Log;
  #isTold = false;

  constructor(metrics: Metrics, log: Log) {
    this.#metrics = metrics;
    this.#log = log;
  }

  /** Takes note of messages that are sent together; each has its frame header. */
  frames(operation: Operation, frames: Uint8Array): void {
    if (frames.length <= clientMessageBytes) return;
    const view = new DataView(frames.buffer, frames.byteOffset, frames.length);
    for (let at = 0; at + frameHeaderBytes <= frames.length;) {
      const length = view.getUint32(at + 1);
      this.message(operation, length);
      at += frameHeaderBytes + length;
    }
  }

  /** Takes note of one message of so many bytes, before it is compressed. */
  message(operation: Operation, bytes: number): void {
    if (bytes <= clientMessageBytes) return;
    this.#metrics.largeGrpcAnswer(operation);
    if (this.#isTold) return;
    this.#isTold = true;
    this.#log.warn("an answer over gRPC is longer than clients take unless their limit is raised", {
      operation,
      bytes,
      limit: clientMessageBytes,
      remedy: "set grpc.max_receive_message_length to 8 MiB in clients, and read pages with max_bytes",
    });
  }
}

/**
 * Finds the messages in a body, and tells how long each was before it was compressed. Each begins a piece, and one that is compressed
 * is all of it.
 */
export class MessageMeter {
  readonly #isGzip: boolean;
  readonly #tell: (bytes: number) => void;
  /** Bytes of the message that are still to come. */
  #rest = 0;

  constructor(encoding: string | null, tell: (bytes: number) => void) {
    this.#isGzip = encoding === "gzip";
    this.#tell = tell;
  }

  push(piece: Uint8Array): void {
    if (this.#rest === 0) {
      const view = new DataView(piece.buffer, piece.byteOffset, piece.length);
      const length = view.getUint32(1);
      this.#rest = frameHeaderBytes + length;
      // At the end of gzip stands the length of what it holds.
      this.#tell(this.#isGzip && piece[0] === 1 ? view.getUint32(piece.length - 4, true) : length);
    }
    this.#rest -= piece.length;
  }
}
