import { toBinary } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { limits } from "../../../core/limits.ts";
import {
  type AppendStreamRequest,
  AppendStreamRequestSchema,
  AppendStreamResponseSchema,
} from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { appendAll } from "../acknowledged.ts";
import { toConnectError } from "../connect-error.ts";
import type { ByteAccount, ByteBudget } from "../byte-budget.ts";
import { checkBinary, messageTooLong } from "../incoming/message-check.ts";
import { appendInput, streamError } from "../messages.ts";
import { type CallParts, OpenCall } from "./direct-calls.ts";
import { type Shutdown, shuttingDown } from "../shutdown.ts";
import { FrameSplitter } from "./frame-splitter.ts";
import { frameHeaderBytes, framed, writeStreamAnswer } from "./plain-answers.ts";
import { type PlainBatch, readBatch } from "./plain-requests.ts";
import type { Pass } from "../../../record/access/pass.ts";

/** The answer to one request; its frame is undefined while it is under way. */
interface Answer {
  frame: Uint8Array | undefined;
  readonly entries: number;
}

/** Where an {@link AppendPipe} comes from and goes to. */
interface PipeEnds {
  /** Takes frames; false asks the pipe to wait until `resume`. */
  write(frames: Uint8Array): boolean;
  /** Stops (true) and starts (false) the flow of requests. */
  pause(paused: boolean): void;
  /** Everything has been answered and the client has ended, or the error came. Called once, last. */
  finished(error: ConnectError | undefined): void;
}

interface PipeParts extends Pick<CallParts, "metrics" | "protocol" | "timeoutMs"> {
  readonly pass: Pass;
  readonly shutdown: Shutdown;
  readonly budget: ByteBudget;
}

/**
 * AppendStream in its plain form: framed requests in, framed answers out in the same order, joined as they get ready.
 * At most `appendStreamInFlightMax` requests and about `appendStreamEntriesMax` entries are under way or wait for a
 * client that does not read its answers.
 */
export class AppendPipe {
  readonly #ledger: LedgerApi;
  readonly #ends: PipeEnds;
  readonly #call: OpenCall;
  readonly #splitter = new FrameSplitter(limits.requestBytesMax, () =>
    messageTooLong(AppendStreamRequestSchema, limits.requestBytesMax),
  );
  /** In the order of the requests. */
  #answers: Answer[] = [];
  /** Entries of the requests in `#answers`. */
  #entries = 0;
  readonly #account: ByteAccount;
  #flushing = false;
  #blocked = false;
  #paused = false;
  #inputOver = false;
  #error: ConnectError | undefined;

  constructor(parts: PipeParts, ends: PipeEnds) {
    this.#ledger = parts.pass.ledger;
    this.#account = parts.budget.open();
    this.#ends = ends;
    const { draining, over } = parts.shutdown;
    // What is under way may still be answered.
    const drain = (): void => {
      if (!this.#inputOver) this.#fail(shuttingDown());
    };
    const cut = (): void => this.end(shuttingDown());
    this.#call = new OpenCall({
      ...parts,
      operation: "AppendStream",
      tell: (error) => ends.finished(error),
      release: () => {
        draining.removeEventListener("abort", drain);
        over.removeEventListener("abort", cut);
        this.#inputOver = true;
        this.#account.close();
        ends.pause(false);
      },
    });
    if (draining.aborted) queueMicrotask(drain);
    else draining.addEventListener("abort", drain);
    over.addEventListener("abort", cut);
  }

  get isOver(): boolean {
    return this.#call.isOver;
  }

  /** Ends the stream with an error at once. */
  end(error: ConnectError): void {
    this.#call.end(error);
  }

  /** The client has gone: nothing is written any more. What was begun goes on. */
  gone(): void {
    this.#call.count("CANCELLED");
  }

  /** Takes the next piece of the request body. */
  push(piece: Buffer): void {
    if (this.#inputOver) return;
    try {
      const splitter = this.#splitter;
      splitter.add(piece);
      for (let frame = splitter.take(); frame !== undefined; frame = splitter.take()) this.#begin(frame);
      this.#account.set(this.#splitter.waiting);
    } catch (error) {
      this.#fail(toConnectError(error));
    }
    this.#regulate();
  }

  /** The request body has ended. */
  inputEnded(): void {
    if (this.#inputOver) return;
    try {
      this.#splitter.end();
      this.#inputOver = true;
      this.#finishIfDone();
    } catch (error) {
      this.#fail(toConnectError(error));
    }
  }

  /** The client can take more answers. */
  resume(): void {
    this.#blocked = false;
    this.#flush();
  }

  #begin(frame: Buffer): void {
    const request = requestOf(frame);
    const { entries } = request;
    const answer: Answer = { frame: undefined, entries: entries.length };
    this.#answers.push(answer);
    this.#entries += entries.length;
    appendAll(this.#ledger, request, entries).then(
      (appended) => this.#answered(answer, writeStreamAnswer(appended)),
      (error: unknown) =>
        this.#answered(answer, framed(toBinary(AppendStreamResponseSchema, streamError(error)))),
    );
  }

  #answered(answer: Answer, frame: Uint8Array): void {
    answer.frame = frame;
    if (this.#flushing) return;
    this.#flushing = true;
    // What one commit answers leaves together.
    queueMicrotask(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  /** Sends the answers that are ready and not behind one that is not. */
  #flush(): void {
    if (this.#blocked || this.isOver) return;
    const frames: Uint8Array[] = [];
    for (const { frame, entries } of this.#answers) {
      if (frame === undefined) break;
      frames.push(frame);
      this.#entries -= entries;
    }
    if (frames.length > 0) {
      this.#answers = this.#answers.slice(frames.length);
      this.#blocked = !this.#ends.write(
        frames.length === 1 && frames[0] !== undefined ? frames[0] : Buffer.concat(frames),
      );
      this.#regulate();
    }
    this.#finishIfDone();
  }

  /** Keeps what is under way, and what waits for a slow client, within bounds. */
  #regulate(): void {
    const full =
      this.#answers.length >= limits.appendStreamInFlightMax ||
      this.#entries >= limits.appendStreamEntriesMax;
    if (full === this.#paused) return;
    this.#paused = full;
    this.#ends.pause(full);
  }

  #fail(error: ConnectError): void {
    this.#error = error;
    this.#inputOver = true;
    this.#finishIfDone();
  }

  #finishIfDone(): void {
    if (this.#inputOver && this.#answers.length === 0) this.#call.end(this.#error);
  }
}

/** Returns the request of a frame. Throws ConnectError, as the general path does, if it is compressed. */
function requestOf(frame: Buffer): PlainBatch {
  if (frame[0] === 0)
    return readBatch(frame, frameHeaderBytes) ?? readAnyBatch(frame.subarray(frameHeaderBytes));
  throw new ConnectError("received compressed envelope, but do not know how to decompress", Code.Internal);
}

/** Reads a request that uses more than the common fields. Throws INVALID_ARGUMENT. */
function readAnyBatch(message: Buffer): PlainBatch {
  const request = checkBinary(message, AppendStreamRequestSchema) as AppendStreamRequest;
  return { ...request, entries: request.entries.map(appendInput) };
}
