/**
 * Large answers on the general path. Connect makes every answer in one piece, which for tens of megabytes holds up everybody
 * and takes several times the memory. So a handler that has a large answer leaves it here and returns an empty message, and
 * what Connect makes of that is replaced on its way out.
 *
 * @module
 */

import {
  type ContextValues,
  createContextKey,
  createContextValues,
  type ConnectError,
} from "@connectrpc/connect";
import type {
  UniversalHandlerFn,
  UniversalServerRequest,
  UniversalServerResponse,
} from "@connectrpc/connect/protocol";
import { totalAnswerBytes } from "../../../record/ledger/answer-pages.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import type { ByteAccount, ByteBudget, SlowAnswer } from "../byte-budget.ts";
import { frameHeaderBytes, writeFrameHeader } from "../fast/plain-answers.ts";
import { largeBytesMin, type LargeMessage } from "./large-message.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";

const outgoingKey = createContextKey<OutgoingAnswer | undefined>(undefined);

/** Returns where the answer of a call is counted; undefined if nobody does. */
export function outgoingOf(values: ContextValues): OutgoingAnswer | undefined {
  return values.get(outgoingKey);
}

/** Returns a handler whose answers count in `answers`, and are sent in pieces if they are large. */
export function answeringInPieces(handler: UniversalHandlerFn, answers: ByteBudget): UniversalHandlerFn {
  return async (request) => {
    using outgoing = new OutgoingAnswer(answers);
    const contextValues = (request.contextValues ?? createContextValues()).set(outgoingKey, outgoing);
    const response = await handler({ ...request, contextValues });
    const { message } = outgoing;
    if (message === undefined || response.status !== 200) return response;
    const { header, body } = replaced(request, response, message);
    return { ...response, header, body: new TakenBody(body, outgoing) };
  };
}

interface Outgoing {
  readonly header: Headers;
  readonly body: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

/** Returns what is sent in the place of an answer with an empty message. */
function replaced(
  request: UniversalServerRequest,
  { body = none(), header = new Headers() }: UniversalServerResponse,
  message: LargeMessage,
): Outgoing {
  const type = header.get("content-type") ?? "";
  const isJson = type.includes("json");
  if (type.startsWith("application/grpc")) return { header, body: framedAnew(body, message, isJson) };
  const { pieces, headers } = encodedFor(
    request.header.get("accept-encoding"),
    isJson ? message.json(true) : message.binary(),
  );
  const all = new Headers({ ...Object.fromEntries(header), ...headers });
  all.delete("content-length");
  return { header: all, body: pieces };
}

/**
 * Passes on the frames of a call, with another message in the first, if that is one: a call that failed after its handler was
 * done has only trailers. It is not compressed: a frame says first how long it is.
 */
async function* framedAnew(
  body: AsyncIterable<Uint8Array>,
  message: LargeMessage,
  isJson: boolean,
): AsyncGenerator<Uint8Array> {
  let isFirst = true;
  for await (const frame of body) {
    if (!isFirst || ((frame[0] ?? 0) & trailerFlag) !== 0) {
      yield frame;
      continue;
    }
    isFirst = false;
    const header = new Uint8Array(frameHeaderBytes);
    writeFrameHeader(header, 0, isJson ? await lengthOf(message.json(false)) : message.binaryBytes);
    yield header;
    yield* isJson ? message.json(true) : message.binary();
  }
}

async function* none(): AsyncGenerator<Uint8Array> {}

/** Of a gRPC-Web frame that holds trailers. */
const trailerFlag = 0x80;

async function lengthOf(pieces: Iterable<Uint8Array>): Promise<number> {
  let length = 0;
  for (const piece of pieces) {
    length += piece.length;
    await nextTurn();
  }
  return length;
}

/** What one answer holds of the budget of all, from when it is read until its client has taken it. */
export class OutgoingAnswer {
  /** What is sent; a small answer is not made here. */
  message: LargeMessage | undefined;
  readonly #budget: ByteBudget;
  #account: ByteAccount | undefined;
  #bytes = 0;
  #sent: SlowAnswer | undefined;

  constructor(budget: ByteBudget) {
    this.#budget = budget;
  }

  /** False for an answer that is small enough not to count. */
  get isLarge(): boolean {
    return this.#bytes >= largeBytesMin;
  }

  /** Counts further bytes, or fewer. Throws UNAVAILABLE if all answers together hold too many. */
  add(bytes: number): void {
    this.#bytes += bytes;
    if (this.isLarge) this.#account ??= this.#budget.open();
    this.#account?.set(this.#bytes);
  }

  /** Counts entries that another node has read. Throws like {@link add}. */
  take(entries: readonly StoredEntry[]): void {
    if (this.#bytes <= 0) this.add(totalAnswerBytes(entries));
  }

  /** The client has taken all that was counted, and more follows. */
  clear(): void {
    this.add(-this.#bytes);
  }

  /** From now on the client takes it, as `answer` tells. */
  send(answer: SlowAnswer): void {
    this.#sent = answer;
    this.#budget.enter(answer);
  }

  /** What nobody takes from here on is held no longer. */
  [Symbol.dispose](): void {
    if (this.#sent === undefined) this.close();
  }

  /** The client has taken it, or will not. Idempotent. */
  close(): void {
    this.#account?.close();
    if (this.#sent !== undefined) this.#budget.leave(this.#sent);
  }
}

/**
 * The body of an answer, made piece by piece as its client takes it, with a turn of the event loop before each. What it
 * holds is closed when all of it was taken, when the client has gone, and when it is cut.
 */
export class TakenBody implements AsyncIterableIterator<Uint8Array>, SlowAnswer {
  takenMs = performance.now();
  readonly #pieces: Iterator<Uint8Array> | AsyncIterator<Uint8Array>;
  readonly #outgoing: OutgoingAnswer;
  #isOver = false;
  #failure: ConnectError | undefined;

  constructor(pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>, outgoing: OutgoingAnswer) {
    this.#pieces =
      Symbol.asyncIterator in pieces ? pieces[Symbol.asyncIterator]() : pieces[Symbol.iterator]();
    this.#outgoing = outgoing;
    outgoing.send(this);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    // Until the piece is made, the client waits for the server.
    this.takenMs = Number.POSITIVE_INFINITY;
    await nextTurn();
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#isOver) return { done: true, value: undefined };
    try {
      const next = await this.#pieces.next();
      if (next.done === true) return await this.return();
      this.takenMs = performance.now();
      return next;
    } catch (error) {
      await this.return();
      throw error;
    }
  }

  /** The client has gone, or has everything. */
  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    this.#end();
    return { done: true, value: undefined };
  }

  async throw(reason?: unknown): Promise<IteratorResult<Uint8Array, undefined>> {
    this.#end();
    throw reason;
  }

  cut(error: ConnectError): void {
    this.#failure = error;
    this.#end();
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#outgoing.close();
    Promise.resolve(this.#pieces.return?.()).catch(reportError);
  }
}

/** Returns a body as Response takes it. */
export function streamOf(body: AsyncIterator<Uint8Array>): ReadableStream<Uint8Array> {
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const next = await body.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
    cancel: async () => {
      await body.return?.();
    },
  });
}

/** A body in pieces, and the header that says how it is compressed, if it is. */
interface EncodedPieces {
  readonly pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  readonly headers: { readonly "content-encoding"?: string };
}

/**
 * Compresses pieces, as they are taken and in a thread of the runtime, for a client that accepts gzip among these names.
 * Brotli would take minutes for an answer of this size.
 */
export function encodedFor(accepted: string | null, pieces: Iterable<Uint8Array>): EncodedPieces {
  const isAccepted = accepted?.split(",").some((name) => name.trim() === "gzip") === true;
  if (!isAccepted) return { pieces, headers: {} };
  const { readable, writable } = new CompressionStream("gzip");
  // A client that goes breaks both ends; whoever reads the pieces learns of it.
  streamOf(inTurns(pieces))
    .pipeTo(writable as WritableStream<Uint8Array>)
    .catch(() => {});
  return { pieces: readable, headers: { "content-encoding": "gzip" } };
}

async function* inTurns(pieces: Iterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  for (const piece of pieces) {
    await nextTurn();
    yield piece;
  }
}
