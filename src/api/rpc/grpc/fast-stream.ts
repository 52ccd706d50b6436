/**
 * The direct path of gRPC: calls of one uncompressed message, and plain AppendStream calls. What it declines goes to the general
 * path with the bytes that have arrived.
 * [gRPC over HTTP2](https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md)
 *
 * @module
 */

import type { ConnectError } from "@connectrpc/connect";
import { parseTimeout } from "@connectrpc/connect/protocol-grpc";
import { gauge } from "../../../core/memory-gauge.ts";
import type { Metrics, Operation } from "../../../core/metrics.ts";
import type { WatchRequest } from "../../../gen/converge/context/v1/context_pb.ts";
import type { BodyReader } from "../../http2/request-body.ts";
import { pieceBytes } from "../../http2/sender.ts";
import type { Stream } from "../../http2/stream.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import type { Span } from "../../../record/ledger/tail.ts";
import type { Acknowledged } from "../acknowledged.ts";
import type { ByteAccount, ByteBudget } from "../byte-budget.ts";
import { type Shutdown, shuttingDown } from "../shutdown.ts";
import { answerCompression, type CompressAnswers, compressBytesMin } from "../compression.ts";
import { toConnectError, timerMsMax } from "../connect-error.ts";
import { AppendPipe } from "../fast/append-pipe.ts";
import {
  appendStreamPath,
  type DirectCall,
  type DirectMethod,
  directMethods,
  framedSink,
  onlyMessage,
  OpenWatch,
} from "../fast/direct-calls.ts";
import { joined } from "../fast/frame-splitter.ts";
import {
  appendAnswerParts,
  frameHeaderBytes,
  writeAppendAnswer,
  writeFrameHeader,
  writeGetAnswer,
} from "../fast/plain-answers.ts";
import { plainBytesMax, uncountedBytesMax } from "../fast/plain-requests.ts";
import { watchRequest } from "../messages.ts";
import { answerCompressed, answerOk, endCall, grpcHeaders, type LargeAnswers } from "./grpc-answer.ts";
import {
  framesOf,
  HeldAnswer,
  isSmallPage,
  PacedWriter,
  type Rooms,
  uncountedAnswerBytes,
} from "./unsent.ts";
import type { Pass } from "../../../record/access/pass.ts";

/** A stream without a message gets its headers after this time, because its client may wait for them. Until then a refusal can be retried. */
const streamHeadersMs = 50;

/** From this size on, copying an entry into its answer costs more than sending the answer in three parts. */
const sharedEntryBytesMin = 768;

/** Hands a stream to the general path, with what has been read of its body. */
type General = (received?: Buffer) => void;

export interface FastGrpcParts {
  readonly metrics: Metrics;
  readonly shutdown: Shutdown;
  readonly budget: ByteBudget;
  readonly rooms: Rooms;
  readonly large: LargeAnswers;
  readonly compressAnswers: CompressAnswers;
}

/** Returns a function that serves a stream, or hands it to the general path. */
export function createFastGrpc(
  shared: FastGrpcParts,
): (stream: Stream, pass: Pass, general: General) => void {
  const methods = directMethods({ ...shared, protocol: "grpc" });
  const byPass = new WeakMap<Pass, FastGrpcParts>();
  return (stream, pass, general) => {
    let parts = byPass.get(pass);
    if (parts === undefined) byPass.set(pass, (parts = partsOf(shared, pass)));
    const { path } = stream.head;
    const method = methods.get(path);
    if ((method === undefined && path !== appendStreamPath) || !isPlain(stream)) return general();
    const { timeoutMs, error } = parseTimeout(stream.header("grpc-timeout") ?? null, timerMsMax);
    if (error !== undefined) return general();
    if (method === undefined) return appendStreamOverGrpc(parts, pass, stream, timeoutMs);
    stream.body.read(new GrpcCall(parts, pass, stream, timeoutMs, method, general));
  };
}

/** Returns parts whose budgets count for one caller. */
function partsOf(parts: FastGrpcParts, { caller }: Pass): FastGrpcParts {
  const { reads, appends, watches } = parts.rooms;
  const rooms = { reads: reads.of(caller), appends: appends.of(caller), watches: watches.of(caller) };
  return { ...parts, budget: parts.budget.of(caller), rooms };
}

/** A call of one message: collects the body and offers it to its method. What that declines goes to the general path. */
class GrpcCall implements BodyReader, DirectCall {
  readonly prefix = frameHeaderBytes;
  readonly #parts: FastGrpcParts;
  readonly #stream: Stream;
  readonly #method: DirectMethod;
  readonly #general: General;
  #pieces: Buffer[] = [];
  #length = 0;
  #account: ByteAccount | undefined;
  #held: HeldAnswer | undefined;

  constructor(
    parts: FastGrpcParts,
    readonly pass: Pass,
    stream: Stream,
    readonly timeoutMs: number | undefined,
    method: DirectMethod,
    general: General,
  ) {
    this.#parts = parts;
    this.#stream = stream;
    this.#method = method;
    this.#general = general;
  }

  data(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#length += piece.length;
    if (this.#length > plainBytesMax) {
      this.#stream.body.pause(true);
      this.#general(this.#takeBody());
    } else if (
      this.#length > uncountedBytesMax ||
      !(this.#stream.body.isComplete || gauge.hasRoom(piece.length, "watch"))
    ) {
      this.#account ??= countedAccount(this.#parts.budget, this.#stream);
      try {
        this.#account.set(this.#length);
      } catch (error) {
        this.#account.close();
        this.refuse(toConnectError(error));
      }
    }
  }

  end(): void {
    const body = this.#takeBody();
    const message = onlyMessage(body);
    if (message === undefined || !this.#method(message, this)) this.#general(body);
  }

  #takeBody(): Buffer {
    const body = joined(this.#pieces, this.#length);
    this.#pieces = [];
    this.#account?.close();
    return body;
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
    const compression =
      bytes >= compressBytesMin && this.#parts.compressAnswers === "accepted"
        ? answerCompression(this.#stream.header("grpc-accept-encoding"))
        : undefined;
    if (compression === undefined) return answerOk(this.#stream, frame, unsent);
    answerCompressed(this.#stream, frame.subarray(frameHeaderBytes), unsent, compression).catch(reportError);
  }

  answerAppend(appended: Acknowledged): void {
    const { wire, duplicate, inclusion } = appended;
    // The entry of a retry may be a view that keeps a whole block of the store in memory.
    const isPlainEntry = !duplicate && inclusion === undefined && wire.length <= uncountedAnswerBytes;
    if (!isPlainEntry || wire.length < sharedEntryBytesMin)
      return this.answer("Append", writeAppendAnswer(appended, frameHeaderBytes));
    if (!this.#stream.respond(grpcHeaders)) return;
    for (const part of appendAnswerParts(appended)) this.#stream.write(part);
    endCall(this.#stream);
  }

  /** Entries from the read cache are sent without a copy. */
  answerGet(result: GetResult): void {
    let bytes = 0;
    for (const { field } of result.entries) bytes += field?.length ?? Infinity;
    if (bytes < sharedEntryBytesMin || bytes > pieceBytes || this.#parts.compressAnswers === "accepted")
      return this.answer("Get", writeGetAnswer(result, frameHeaderBytes), this.#parts.rooms.reads);
    if (!this.#stream.respond(grpcHeaders)) return;
    const rest = writeGetAnswer({ ...result, entries: [] }, 0);
    const header = new Uint8Array(frameHeaderBytes);
    writeFrameHeader(header, 0, bytes + rest.length);
    this.#stream.write(header);
    for (const { field } of result.entries) this.#stream.write(field as Uint8Array);
    this.#stream.write(rest);
    endCall(this.#stream);
  }

  watch(request: WatchRequest): void {
    watchOverGrpc(this.#parts, this.pass, this.#stream, request, this.timeoutMs).catch(reportError);
  }

  refuse(error: ConnectError): void {
    endCall(this.#stream, error);
  }
}

/** Serves one watch on a stream until either side ends it. Never rejects. */
async function watchOverGrpc(
  { metrics, large, rooms }: FastGrpcParts,
  pass: Pass,
  stream: Stream,
  request: WatchRequest,
  timeoutMs: number | undefined,
): Promise<void> {
  /** What is to be sent once the watch has begun. */
  let early: Uint8Array[] | undefined = [];
  let release = (): void => {};
  const taken = (): void => {
    release();
    release = () => {};
  };
  // A watch has no good end of its own.
  const tell = (error: ConnectError | undefined): void => endCall(stream, error ?? shuttingDown());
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
  stream.onClose(() => {
    taken();
    watch.count("CANCELLED");
  });
  const write = (frame: Uint8Array): boolean => {
    if (early !== undefined) {
      early.push(frame);
      return true;
    }
    stream.respond(grpcHeaders);
    return writer.write(frame);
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
  if (!stream.isWritable) return watch.count("CANCELLED");
  const first = early;
  early = undefined;
  for (const frame of first) write(frame);
  watch.wake();
  respondSoon(stream);
}

/** Serves one AppendStream on a stream until either side ends it. */
function appendStreamOverGrpc(
  parts: FastGrpcParts,
  pass: Pass,
  stream: Stream,
  timeoutMs: number | undefined,
): void {
  const pipe: AppendPipe = new AppendPipe(
    { ...parts, pass, protocol: "grpc", timeoutMs },
    {
      write(frames) {
        stream.respond(grpcHeaders);
        return writer.write(frames);
      },
      pause: (isPaused) => stream.body.pause(isPaused),
      finished: (error) => endCall(stream, error),
    },
  );
  const cut = (error: ConnectError): void => pipe.end(error);
  const writer = new PacedWriter(stream, parts.rooms.appends, { drained: () => pipe.resume(), cut });
  stream.onClose(() => pipe.gone());
  respondSoon(stream);
  // A client may keep its half open although it has its answer.
  stream.closeAfterAnswer();
  stream.body.read({ data: (piece) => pipe.push(piece), end: () => pipe.inputEnded() });
}

function respondSoon(stream: Stream): void {
  if (!stream.hasResponded) setTimeout(() => stream.respond(grpcHeaders), streamHeadersMs);
}

function isPlain({ head }: Stream): boolean {
  const type = head.header("content-type");
  const encoding = head.header("grpc-encoding");
  return (
    head.method === "POST" &&
    (type === "application/grpc" || type === "application/grpc+proto") &&
    (encoding === undefined || encoding === "identity")
  );
}

function countedAccount(budget: ByteBudget, stream: Stream): ByteAccount {
  const account = budget.open();
  stream.onClose(() => account.close());
  return account;
}
