import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import type { RequestHead } from "./fields.ts";
import { uint32 } from "./frame-writer.ts";
import { errorCode, frameType } from "./frames.ts";
import { RequestBody } from "./request-body.ts";
import { type Outgoing, pieceBytes, type Sender } from "./sender.ts";

/** One request and its answer. Nothing here throws; what is written after the end, or for a client that has gone, is dropped. */
export interface Stream {
  /** The socket, which all streams of a connection share. */
  readonly connection: object;
  readonly head: RequestHead;
  readonly body: Pick<RequestBody, "read" | "pause" | "isComplete">;
  readonly hasResponded: boolean;
  /** Neither side has ended the answer. */
  readonly isWritable: boolean;
  /** When the client last took a piece of the answer, as `performance.now()` tells it; 0 before the first. */
  readonly takenMs: number;
  /** Is called when all that was written has been sent, if `write` has returned false. */
  onDrain: (() => void) | undefined;
  /** Takes a name in lower case. */
  header(name: string): string | undefined;
  /** Tells once that the answer was sent (undefined) or with which code it was given up; at once if that has happened. */
  onClose(listener: (resetCode: number | undefined) => void): void;
  /** Begins the answer with a block of `headerBlock`. Returns false if it has begun already, or the client has gone. */
  respond(headers: Uint8Array): boolean;
  /** Keeps the bytes by reference. False asks to wait for `onDrain`, and is certain from `pieceBytes` on. */
  write(bytes: Uint8Array): boolean;
  /** Ends the answer after what was written. The rest of the request is thrown away, and reset if it pauses or goes on for long. */
  end(trailers?: Uint8Array): void;
  /** Tells a client that has not ended its request to stop, once the answer is sent. */
  closeAfterAnswer(): void;
  /** Gives up what was written and not sent. */
  dropUnsent(): void;
  reset(code: number): void;
}

/** What a stream needs of its connection. */
export interface StreamHost {
  readonly wire: object;
  readonly sender: Sender;
  consumed(bytes: number): void;
  forget(id: number): void;
  /** Sees to it that another frame reaches the client. */
  wake(): void;
}

/** A stream as its connection sees it. */
export class OpenStream implements Stream {
  readonly head: RequestHead;
  readonly body = new RequestBody(this);
  readonly outgoing: Outgoing;
  hasResponded = false;
  isWritable = true;
  onDrain: (() => void) | undefined;
  /** Bytes that the client may still send. */
  window: number = shares.streamWindowBytes;
  receivedBytes = 0;
  /** The answer was sent or given up. The client may still be sending. */
  isClosed = false;
  readonly #host: StreamHost;
  #listeners: ((resetCode: number | undefined) => void)[] | undefined;
  #resetCode: number | undefined;
  #consumedBytes = 0;
  #closesAfterAnswer = false;
  #isForgotten = false;
  /** Runs while the answer is sent and the request has not ended. */
  #silence: Timer | undefined;
  #answeredMs = 0;

  constructor(host: StreamHost, id: number, head: RequestHead) {
    this.#host = host;
    this.head = head;
    this.outgoing = {
      id,
      headers: undefined,
      body: [],
      bodyBytes: 0,
      trailers: undefined,
      isEnded: false,
      owesDrain: false,
      credit: 0,
      takenBytes: 0,
      takenMs: 0,
      owner: this,
      queue: undefined,
      previous: undefined,
      next: undefined,
    };
  }

  get connection(): object {
    return this.#host.wire;
  }

  get takenMs(): number {
    return this.outgoing.takenMs;
  }

  header(name: string): string | undefined {
    return this.head.header(name);
  }

  onClose(listener: (resetCode: number | undefined) => void): void {
    if (this.isClosed) listener(this.#resetCode);
    else (this.#listeners ??= []).push(listener);
  }

  respond(headers: Uint8Array): boolean {
    if (this.hasResponded || !this.isWritable) return false;
    this.hasResponded = true;
    this.outgoing.headers = headers;
    this.#host.sender.offer(this.outgoing);
    return true;
  }

  write(bytes: Uint8Array): boolean {
    if (!this.isWritable) return false;
    if (bytes.length > 0) this.outgoing.body.push(bytes);
    this.outgoing.bodyBytes += bytes.length;
    this.#offer();
    this.outgoing.owesDrain ||= this.outgoing.bodyBytes >= pieceBytes;
    return !this.outgoing.owesDrain;
  }

  end(trailers?: Uint8Array): void {
    if (!this.isWritable) return;
    this.isWritable = false;
    this.outgoing.trailers = trailers;
    this.outgoing.isEnded = true;
    this.#offer();
    this.body.discard();
  }

  closeAfterAnswer(): void {
    this.#closesAfterAnswer = true;
    if (this.isClosed) this.reset(errorCode.none);
  }

  dropUnsent(): void {
    this.outgoing.body = [];
    this.outgoing.bodyBytes = 0;
    if (!this.isClosed) this.#offer();
  }

  reset(code: number): void {
    if (this.#isForgotten) return;
    this.#host.sender.control(frameType.reset, 0, this.outgoing.id, uint32(code));
    this.abort(code);
  }

  /** Ends the stream without telling the client. */
  abort(code: number): void {
    this.#host.sender.withdraw(this.outgoing);
    this.#forget();
    this.isWritable = false;
    this.body.discard();
    this.#close(code);
    this.dropUnsent();
  }

  /** The client has ended its request. */
  complete(mayShare: boolean): void {
    const isAnswered = this.isClosed;
    this.body.complete(mayShare);
    if (!isAnswered) return;
    // curl 7 ends an upload that was refused, and notices that its call is over only when another frame arrives.
    this.#host.wake();
    this.#forget();
  }

  /** Bytes of the request are no longer held here, so the client may send as many more. */
  consumed(bytes: number): void {
    this.#host.consumed(bytes);
    if (this.#silence !== undefined && performance.now() - this.#answeredMs < limits.refusedRequestMsMax)
      this.#silence.refresh();
    this.#consumedBytes += bytes;
    if (this.#consumedBytes < shares.streamWindowBytes / 4 || this.body.isComplete || this.#isForgotten)
      return;
    this.#host.sender.control(frameType.windowUpdate, 0, this.outgoing.id, uint32(this.#consumedBytes));
    this.window += this.#consumedBytes;
    this.#consumedBytes = 0;
  }

  sent(isLast: boolean): void {
    if (isLast) {
      this.#host.sender.withdraw(this.outgoing);
      this.#close(undefined);
      if (this.body.isComplete) this.#forget();
      // Not always: some clients lose an answer if they are stopped while they send.
      else if (this.#closesAfterAnswer) this.reset(errorCode.none);
      else if (!this.#isForgotten) this.#resetAfterSilence();
    } else if (this.isWritable && this.outgoing.bodyBytes === 0) {
      this.outgoing.owesDrain = false;
      this.onDrain?.();
    }
  }

  /** A client that never ends its request would keep one of the connection's places for ever. */
  #resetAfterSilence(): void {
    this.#answeredMs = performance.now();
    this.#silence ??= setTimeout(() => this.reset(errorCode.none), limits.refusedRequestSilenceMs).unref();
  }

  #offer(): void {
    // While its headers wait, it is in the sender's queue.
    if (this.outgoing.headers === undefined) this.#host.sender.offer(this.outgoing);
  }

  #forget(): void {
    this.#isForgotten = true;
    if (this.#silence !== undefined) clearTimeout(this.#silence);
    this.#silence = undefined;
    this.#host.forget(this.outgoing.id);
  }

  #close(resetCode: number | undefined): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#resetCode = resetCode;
    const listeners = this.#listeners;
    this.#listeners = this.onDrain = undefined;
    if (listeners !== undefined) for (const listener of listeners) listener(resetCode);
  }
}
