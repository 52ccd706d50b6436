/**
 * The direct path of Connect: calls of one uncompressed message, and plain AppendStream calls. What it declines goes to the general
 * path.
 * [The Connect protocol](https://connectrpc.com/docs/protocol/)
 *
 * @module
 */

import type { ConnectError } from "@connectrpc/connect";
import {
  codeToHttpStatus,
  endStreamFlag,
  endStreamToJson,
  errorToJsonBytes,
  parseTimeout,
} from "@connectrpc/connect/protocol-connect";
import type { Operation } from "../../../core/metrics.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { WatchRequest } from "../../../gen/converge/context/v1/context_pb.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import type { Span } from "../../../record/ledger/tail.ts";
import type { RouterParts } from "../router.ts";
import { answerCompression, compressBytesMin } from "../compression.ts";
import { deadlineExceeded, toConnectError, timerMsMax } from "../connect-error.ts";
import { AppendPipe } from "../fast/append-pipe.ts";
import {
  appendStreamPath,
  type DirectCall,
  directMethods,
  framedSink,
  onlyMessage,
  watchPath,
  OpenWatch,
} from "../fast/direct-calls.ts";
import { framed, writeAppendAnswer, writeGetAnswer, writeWatchFrames } from "../fast/plain-answers.ts";
import type { Acknowledged } from "../acknowledged.ts";
import { plainBytesMax, readAppendMany } from "../fast/plain-requests.ts";
import { encodedFor, OutgoingAnswer, streamOf, TakenBody } from "../large/in-pieces.ts";
import { largeGet } from "../large/large-message.ts";
import { watchRequest } from "../messages.ts";
import { appendManyOverConnect } from "./append-many-answer.ts";
import { EventStream } from "./event-stream.ts";
import { announcedLength, BodyReader, type ReceivedBody } from "./received-body.ts";
import type { Pass } from "../../../record/access/pass.ts";

export type FastFetchParts = Pick<
  RouterParts,
  "metrics" | "shutdown" | "budget" | "answers" | "compressAnswers"
>;

/** Answers a request on the general path; `body` is its body, if that was read. */
export type General = (request: Request, pass: Pass, body: ReceivedBody) => Promise<Response>;

const appendManyPath = "/converge.ledger.v1.LedgerService/AppendMany";
const unaryType = "application/proto";
const streamType = "application/connect+proto";
const unaryHeaders = { "content-type": unaryType };
const streamHeaders = { "content-type": streamType, "x-accel-buffering": "no" };

/** Returns a function that answers a request by its path if it can, and undefined otherwise. */
export function createFastFetch(
  parts: FastFetchParts,
  keepOpen: (request: Request) => void,
): (request: Request, path: string, pass: Pass, general: General) => Promise<Response> | undefined {
  const bodies = new BodyReader(parts.budget);
  const methods = directMethods({ ...parts, protocol: "connect" });

  return (request, path, pass, general) => {
    const method = methods.get(path);
    if (method === undefined && path !== appendStreamPath && path !== appendManyPath) return undefined;
    const terms = plainTerms(request, method === undefined || path === watchPath ? streamType : unaryType);
    if (terms === undefined) return undefined;
    if (path === appendStreamPath)
      return Promise.resolve(appendStreamOverConnect(parts, pass, request, terms.timeoutMs));
    if (method?.runsLong === true) keepOpen(request);
    const { length, timeoutMs } = terms;
    const take = (bytes: Uint8Array): Promise<Response> | undefined => {
      const message = path === watchPath || path === appendManyPath ? onlyMessage(bytes) : bytes;
      if (message === undefined) return undefined;
      if (method === undefined) return takeAppendMany(parts, pass, message, timeoutMs);
      const { promise, resolve } = Promise.withResolvers<Response>();
      return method(message, new ConnectCall(parts, pass, request, timeoutMs, resolve)) ? promise : undefined;
    };
    // Where there is no room for a body, the general path says so.
    const read = (): Promise<Response> =>
      bodies
        .read(request, length, plainBytesMax, pass.caller)
        .then(
          (body) => (body.rest === undefined ? take(body.bytes) : undefined) ?? general(request, pass, body),
        );
    // Other calls would miss that their client has gone meanwhile.
    return length === undefined && path.includes("/Append") ? bodies.nextTurn().then(read) : read();
  };
}

function takeAppendMany(
  { metrics }: FastFetchParts,
  { ledger }: Pass,
  message: Uint8Array,
  timeoutMs: number | undefined,
): Promise<Response> | undefined {
  const appends = readAppendMany(message);
  if (appends === undefined) return undefined;
  return appendManyOverConnect({ ledger, metrics, protocol: "connect", timeoutMs }, appends, streamHeaders);
}

class ConnectCall implements DirectCall {
  readonly prefix = 0;
  readonly timeoutMs: number | undefined;
  readonly #parts: FastFetchParts;
  readonly #request: Request;
  readonly #resolve: (response: Response | Promise<Response>) => void;
  #outgoing: OutgoingAnswer | undefined;
  #isRefused = false;

  constructor(
    parts: FastFetchParts,
    readonly pass: Pass,
    request: Request,
    timeoutMs: number | undefined,
    resolve: (response: Response | Promise<Response>) => void,
  ) {
    this.#parts = parts;
    this.#request = request;
    this.timeoutMs = timeoutMs;
    this.#resolve = resolve;
  }

  repeats(): void {}

  cutSignals(): readonly AbortSignal[] {
    return [this.#request.signal, this.#parts.shutdown.over];
  }

  hold(bytes: number): void {
    if (this.#isRefused) throw deadlineExceeded();
    this.#outgoing ??= new OutgoingAnswer(this.#parts.answers.of(this.pass.caller));
    this.#outgoing.add(bytes);
  }

  answer(_: Operation, message: Uint8Array<ArrayBuffer>): void {
    this.#resolve(unaryResponse(message, message.length < compressBytesMin ? null : this.#accepted()));
  }

  answerAppend(appended: Acknowledged): void {
    this.answer("Append", writeAppendAnswer(appended, this.prefix));
  }

  /** Returns the encodings that the answer may have. Requests on this path are not compressed. */
  #accepted(): string | null {
    return this.#parts.compressAnswers === "accepted" ? this.#request.headers.get("accept-encoding") : null;
  }

  /** A large answer is made as its client takes it. */
  answerGet(result: GetResult): void {
    const outgoing = (this.#outgoing ??= new OutgoingAnswer(this.#parts.answers.of(this.pass.caller)));
    outgoing.take(result.entries);
    if (!outgoing.isLarge) {
      outgoing.close();
      return this.answer("Get", writeGetAnswer(result, 0));
    }
    const { pieces, headers } = encodedFor(this.#accepted(), largeGet(result).binary());
    const body = streamOf(new TakenBody(pieces, outgoing));
    this.#resolve(new Response(body, { headers: { ...unaryHeaders, ...headers } }));
  }

  watch(request: WatchRequest): void {
    this.#resolve(watchOverConnect(this.#parts, this.pass, this.#request, request, this.timeoutMs));
  }

  refuse(error: ConnectError): void {
    this.#isRefused = true;
    this.#outgoing?.close();
    this.#resolve(errorResponse(error));
  }
}

/** Serves one watch until either side ends it. Never rejects. */
async function watchOverConnect(
  { metrics }: FastFetchParts,
  pass: Pass,
  { signal }: Request,
  request: WatchRequest,
  timeoutMs: number | undefined,
): Promise<Response> {
  const tell = (error: ConnectError | undefined): void => endStream(stream, error);
  const watch = new OpenWatch({ pass, metrics, protocol: "connect", timeoutMs, tell });
  const gone = (): void => watch.count("CANCELLED");
  const stream = new EventStream({ onRoom: () => watch.resume(), onGone: gone });
  signal.addEventListener("abort", gone);
  try {
    const asked = watchRequest(request);
    const sink = framedSink(asked.resets, (frame) => stream.write(frame));
    const entries = (span: Span): boolean => stream.write(span.encoded("frames", writeWatchFrames));
    if (await watch.begin(pass.ledger, asked, { ...sink, entries })) watch.wake();
  } catch (error) {
    watch.end(error);
  }
  return new Response(stream.body, { headers: streamHeaders });
}

/** Serves one AppendStream until either side ends it. */
function appendStreamOverConnect(
  parts: FastFetchParts,
  pass: Pass,
  { body, signal }: Request,
  timeoutMs: number | undefined,
): Response {
  let flowing = Promise.resolve();
  let flow = (): void => {};
  const pipe: AppendPipe = new AppendPipe(
    { ...parts, budget: parts.budget.of(pass.caller), pass, protocol: "connect", timeoutMs },
    {
      write: (frames) => stream.write(frames),
      pause(isPaused) {
        flow();
        if (isPaused) flowing = new Promise((resolve) => (flow = resolve));
      },
      finished: (error) => endStream(stream, error),
    },
  );
  const stream = new EventStream({ onRoom: () => pipe.resume(), onGone: () => pipe.gone() });
  signal.addEventListener("abort", () => pipe.gone());
  feed().catch(reportError);
  return new Response(stream.body, { headers: streamHeaders });

  /** Reads the request body at the pace of the pipe. Never rejects. */
  async function feed(): Promise<void> {
    const reader = body?.getReader();
    try {
      while (reader !== undefined && !pipe.isOver) {
        const { done, value } = await reader.read();
        if (done) break;
        pipe.push(Buffer.from(value.buffer, value.byteOffset, value.length));
        await flowing;
      }
      if (pipe.isOver) await reader?.cancel();
      else pipe.inputEnded();
    } catch {
      // The connection broke in the middle of the body.
      pipe.gone();
      stream.end();
    }
  }
}

/** Ends a stream in the way of Connect, with an error if there is one. */
function endStream(stream: EventStream, error: ConnectError | undefined): void {
  stream.write(endFrame(error));
  stream.end();
}

/** Returns the last frame of a stream. */
export function endFrame(error: ConnectError | undefined): Uint8Array {
  return framed(encodeUtf8(JSON.stringify(endStreamToJson(new Headers(), error, undefined))), endStreamFlag);
}

function unaryResponse(
  message: Uint8Array<ArrayBuffer>,
  accepted: string | null,
): Response | Promise<Response> {
  const compression = accepted === null ? undefined : answerCompression(accepted);
  if (compression === undefined) return new Response(message, { headers: unaryHeaders });
  const headers = { ...unaryHeaders, "content-encoding": compression.name };
  return compression.compress(message).then(
    (body) => new Response(body, { headers }),
    (error: unknown) => errorResponse(toConnectError(error)),
  );
}

/** Returns the answer of a unary call that failed. */
export function errorResponse(error: ConnectError): Response {
  return new Response(errorToJsonBytes(error, undefined), {
    status: codeToHttpStatus(error.code),
    headers: { "content-type": "application/json" },
  });
}

/** What the headers of a plain request say. */
interface PlainTerms {
  /** Of the body; undefined if it was not announced. */
  readonly length: number | undefined;
  readonly timeoutMs: number | undefined;
}

/** Returns undefined if the request is not plain. Every look at a header costs; most requests have few of these. */
function plainTerms(request: Request, type: string): PlainTerms | undefined {
  const { headers } = request;
  if (request.method !== "POST" || headers.get("content-type") !== type) return undefined;
  const encoding = type === unaryType ? "content-encoding" : "connect-content-encoding";
  if (headers.get(encoding) !== null) return undefined;
  const length = announcedLength(request);
  if (length !== undefined && !(length <= plainBytesMax)) return undefined;
  const timeout = headers.get("connect-timeout-ms");
  if (timeout === null) return { length, timeoutMs: undefined };
  const { timeoutMs, error } = parseTimeout(timeout, timerMsMax);
  return error === undefined ? { length, timeoutMs } : undefined;
}
