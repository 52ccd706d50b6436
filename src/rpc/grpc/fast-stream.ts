/**
 * The direct path of gRPC: calls of one uncompressed message, and plain AppendStream calls. What it declines goes to the general
 * path with the bytes that have arrived.
 * [gRPC over HTTP2](https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md)
 *
 * @module
 */

import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type { ConnectError } from "@connectrpc/connect";
import { parseTimeout } from "@connectrpc/connect/protocol-grpc";
import type { Metrics, Operation } from "../../core/metrics.ts";
import type { WatchRequest } from "../../gen/converge/context/v1/context_pb.ts";
import type { GetResult } from "../../ledger/reader.ts";
import type { Span } from "../../ledger/tail.ts";
import type { ByteAccount, ByteBudget } from "../byte-budget.ts";
import { type Shutdown, shuttingDown } from "../shutdown.ts";
import { answerCompression, compressBytesMin } from "../compression.ts";
import { toConnectError, timerMsMax } from "../connect-error.ts";
import { AppendPipe } from "../fast/append-pipe.ts";
import {
  appendStreamPath,
  type DirectCall,
  directMethods,
  framedSink,
  onlyMessage,
  OpenWatch,
} from "../fast/direct-calls.ts";
import { joined } from "../fast/frame-splitter.ts";
import { frameHeaderBytes, writeFrameHeader, writeGetAnswer } from "../fast/plain-answers.ts";
import { plainBytesMax, uncountedBytesMax } from "../fast/plain-requests.ts";
import { watchRequest } from "../messages.ts";
import type { Received } from "./general-stream.ts";
import {
  answerCompressed,
  answerError,
  answerOk,
  begin,
  errorTrailers,
  type LargeAnswers,
} from "./grpc-answer.ts";
import {
  framesOf,
  HeldAnswer,
  isSmallPage,
  PacedWriter,
  type Rooms,
  uncountedAnswerBytes,
} from "./unsent.ts";
import type { Pass } from "../../access/pass.ts";

/** Hands a stream to the general path, with what has been read of its body. */
type General = (received: Received) => void;

export interface FastGrpcParts {
  readonly metrics: Metrics;
  readonly shutdown: Shutdown;
  readonly budget: ByteBudget;
  readonly rooms: Rooms;
  readonly large: LargeAnswers;
}

/** Returns a function that takes over a stream if it can, and says so. */
export function createFastGrpc(
  parts: FastGrpcParts,
): (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, pass: Pass, general: General) => boolean {
  const methods = directMethods({ ...parts, protocol: "grpc" });
  return (stream, headers, pass, general) => {
    const path = headers[":path"] ?? "";
    const method = methods.get(path);
    if ((method === undefined && path !== appendStreamPath) || !isPlain(headers)) return false;
    const timeout = parseTimeout((headers["grpc-timeout"] as string | undefined) ?? null, timerMsMax);
    if (timeout.error !== undefined) return false;
    const { timeoutMs } = timeout;
    if (method === undefined) {
      appendStreamOverGrpc(parts, pass, stream, timeoutMs);
      return true;
    }
    const accepts = headers["grpc-accept-encoding"] as string | undefined;
    receive(stream, parts.budget, general, (body) => {
      const message = onlyMessage(body);
      return message !== undefined && method(message, new GrpcCall(parts, pass, stream, timeoutMs, accepts));
    });
    return true;
  };
}

class GrpcCall implements DirectCall {
  readonly prefix = frameHeaderBytes;
  readonly timeoutMs: number | undefined;
  readonly #parts: FastGrpcParts;
  readonly #stream: ServerHttp2Stream;
  readonly #accepts: string | undefined;
  #held: HeldAnswer | undefined;

  constructor(
    parts: FastGrpcParts,
    readonly pass: Pass,
    stream: ServerHttp2Stream,
    timeoutMs: number | undefined,
    accepts: string | undefined,
  ) {
    this.#parts = parts;
    this.#stream = stream;
    this.timeoutMs = timeoutMs;
    this.#accepts = accepts;
  }

  repeats(bytes: number): void {
    if (bytes > uncountedAnswerBytes) new HeldAnswer(this.#parts.rooms.appends, this.#stream).add(bytes);
  }

  hold(bytes: number): void {
    this.#held ??= new HeldAnswer(this.#parts.rooms.reads, this.#stream);
    this.#held.add(bytes);
  }

  answer(operation: Operation, frame: Uint8Array<ArrayBuffer>, unsent = this.#parts.rooms.appends): void {
    const bytes = frame.length - frameHeaderBytes;
    this.#parts.large.message(operation, bytes);
    writeFrameHeader(frame, 0, bytes);
    const compression = bytes >= compressBytesMin ? answerCompression(this.#accepts) : undefined;
    if (compression === undefined) return answerOk(this.#stream, frame, unsent);
    answerCompressed(this.#stream, frame.subarray(frameHeaderBytes), unsent, compression).catch(reportError);
  }

  answerGet(result: GetResult): void {
    this.answer("Get", writeGetAnswer(result, frameHeaderBytes), this.#parts.rooms.reads);
  }

  watch(request: WatchRequest): void {
    watchOverGrpc(this.#parts, this.pass, this.#stream, request, this.timeoutMs).catch(reportError);
  }

  refuse(error: ConnectError): void {
    answerError(this.#stream, error);
  }
}

/** Serves one watch on a stream until either side ends it. Never rejects. */
async function watchOverGrpc(
  { metrics, large, rooms }: FastGrpcParts,
  pass: Pass,
  stream: ServerHttp2Stream,
  request: WatchRequest,
  timeoutMs: number | undefined,
): Promise<void> {
  // A watch has no good end of its own; this is what the client is told if the connection is closed.
  let trailers: OutgoingHttpHeaders = errorTrailers(shuttingDown());
  /** What is to be sent once the watch has begun. */
  let early: Uint8Array[] | undefined = [];
  let release = (): void => {};
  const taken = (): void => {
    release();
    release = () => {};
  };
  const tell = (error: ConnectError | undefined): void => {
    if (error !== undefined) trailers = errorTrailers(error);
    if (early === undefined) writer.end();
    else if (error !== undefined) answerError(stream, error);
  };
  const watch = new OpenWatch({ pass, metrics, protocol: "grpc", timeoutMs, tell });
  const writer = new PacedWriter(stream, rooms.watches, {
    drained() {
      taken();
      watch.resume();
    },
    cut(error) {
      taken();
      watch.end(error);
    },
  });
  stream.on("close", () => {
    taken();
    watch.count("CANCELLED");
  });
  const write = (frame: Uint8Array): boolean => {
    if (early === undefined) return writer.write(frame);
    early.push(frame);
    return true;
  };
  const writeLarge = (span: Span): boolean => {
    try {
      const page = rooms.watches.page(span);
      ({ release } = page);
      large.frames("Watch", page.frames);
      return write(page.frames);
    } catch (error) {
      watch.end(error);
      return false;
    }
  };
  try {
    const asked = watchRequest(request);
    const entries = (span: Span): boolean => (isSmallPage(span) ? write(framesOf(span)) : writeLarge(span));
    if (!(await watch.begin(pass.ledger, asked, { ...framedSink(asked.resets, write), entries }))) return;
  } catch (error) {
    return watch.end(error);
  }
  if (!begin(stream, () => trailers)) return watch.count("CANCELLED");
  const first = early;
  early = undefined;
  for (const frame of first) writer.write(frame);
  watch.wake();
}

/** Serves one AppendStream on a stream until either side ends it. */
function appendStreamOverGrpc(
  parts: FastGrpcParts,
  pass: Pass,
  stream: ServerHttp2Stream,
  timeoutMs: number | undefined,
): void {
  // What the client is told if the connection is closed in the middle.
  let trailers: OutgoingHttpHeaders = errorTrailers(shuttingDown());
  const pipe: AppendPipe = new AppendPipe(
    { ...parts, pass, protocol: "grpc", timeoutMs },
    {
      write: (frames) => writer.write(frames),
      pause(isPaused) {
        if (isPaused) stream.pause();
        else stream.resume();
      },
      finished(error) {
        trailers = error === undefined ? { "grpc-status": "0" } : errorTrailers(error);
        // A client may keep its half open although it has its answer; the stream would hold up the end of the connection.
        stream.once("wantTrailers", () => setImmediate(() => stream.close()));
        writer.end();
      },
    },
  );
  const cut = (error: ConnectError): void => pipe.end(error);
  const writer = new PacedWriter(stream, parts.rooms.appends, { drained: () => pipe.resume(), cut });
  stream.on("close", () => pipe.gone());
  if (!begin(stream, () => trailers)) return pipe.gone();
  stream.on("data", (piece: Buffer) => pipe.push(piece));
  stream.on("end", () => pipe.inputEnded());
}

function isPlain(headers: IncomingHttpHeaders): boolean {
  const type = headers["content-type"];
  const encoding = headers["grpc-encoding"];
  return (
    headers[":method"] === "POST" &&
    (type === "application/grpc" || type === "application/grpc+proto") &&
    (encoding === undefined || encoding === "identity")
  );
}

/** Collects the body and offers it to `take`; what that declines goes to the general path. */
function receive(
  stream: ServerHttp2Stream,
  budget: ByteBudget,
  general: General,
  take: (body: Buffer) => boolean,
): void {
  const pieces: Buffer[] = [];
  let length = 0;
  let account: ByteAccount | undefined;
  const body = (): Buffer => joined(pieces, length);
  const leave = (): void => {
    stream.off("data", data).off("end", end);
    account?.close();
  };
  const data = (piece: Buffer): void => {
    pieces.push(piece);
    length += piece.length;
    if (length > plainBytesMax) {
      leave();
      stream.pause();
      general({ bytes: body(), ended: false });
    } else if (length > uncountedBytesMax) {
      account ??= countedAccount(budget, stream);
      try {
        account.set(length);
      } catch (error) {
        leave();
        stream.resume();
        answerError(stream, toConnectError(error));
      }
    }
  };
  const end = (): void => {
    const all = body();
    account?.close();
    if (!take(all)) general({ bytes: all, ended: true });
  };
  stream.on("data", data).on("end", end);
}

function countedAccount(budget: ByteBudget, stream: ServerHttp2Stream): ByteAccount {
  const account = budget.open();
  stream.once("close", () => account.close());
  return account;
}
