import { limits } from "../../../core/limits.ts";
import { gauge } from "../../../core/memory-gauge.ts";

/** The runtime copies what it is given, and does not tell how much of that the client has taken. */
const pieceBytes = limits.watcherBufferBytes;

/** Streams that wait for their clients, each with its room and when that changed last. The runtime may drop one without a word. */
const waiting = new Map<WeakRef<EventStream>, { room: number; sinceMs: number }>();

/** Cuts the streams whose clients have taken nothing for `answerStalledMs`. No pool counts what they hold. */
export function cutStalledStreams(nowMs: number = performance.now()): void {
  for (const [reference, { room, sinceMs }] of waiting) {
    const stream = reference.deref();
    if (stream === undefined) waiting.delete(reference);
    else if (stream.room !== room) waiting.set(reference, { room: stream.room, sinceMs: nowMs });
    else if (nowMs - sinceMs >= limits.answerStalledMs) stream.cut();
  }
}

gauge.whenShort(() => queueMicrotask(cutStalledStreams));

/**
 * A response body that is written piece by piece, and says when its client has enough for now. Pieces are
 * held by reference until they are sent, so one array may go to many clients.
 */
export class EventStream {
  readonly body: ReadableStream<Uint8Array>;
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  #closed = false;
  #isWriting = false;
  readonly #self = new WeakRef(this);
  readonly #ended: Callback;
  readonly #onGone: () => void;

  /** `onRoom` is called when the client can take more after it had enough, `onGone` when it has gone. */
  constructor(callbacks: { readonly onRoom: () => void; readonly onGone: () => void }) {
    this.body = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
        },
        pull: () => {
          waiting.delete(this.#self);
          // The runtime may pull inside `enqueue`, and nothing may come between a writer's pieces, or its messages.
          if (this.#isWriting) queueMicrotask(callbacks.onRoom);
          else callbacks.onRoom();
        },
        cancel: () => {
          this.#closed = true;
          waiting.delete(this.#self);
          callbacks.onGone();
          this.#ended();
        },
      },
      { highWaterMark: limits.watcherBufferBytes, size: (chunk) => chunk?.byteLength ?? 0 },
    );
    this.#onGone = callbacks.onGone;
    this.#ended = tellEndOf(this.body);
  }

  /** Bytes that may still be written; below 0 if more than that waits. */
  get room(): number {
    return this.#controller?.desiredSize ?? 0;
  }

  /** True if the client has enough for now. */
  get isFull(): boolean {
    return this.room <= 0;
  }

  /** Sends bytes; returns false if the client has enough for now, or has gone. */
  write(bytes: Uint8Array): boolean {
    if (this.#closed || this.#controller === undefined) return false;
    let rest = bytes;
    this.#isWriting = true;
    for (; rest.length > pieceBytes; rest = rest.subarray(pieceBytes))
      this.#controller.enqueue(rest.subarray(0, pieceBytes));
    this.#controller.enqueue(rest);
    this.#isWriting = false;
    if (!this.isFull) return true;
    if (!waiting.has(this.#self)) waiting.set(this.#self, { room: this.room, sinceMs: performance.now() });
    return false;
  }

  /** Ends the body after what was written. */
  end(): void {
    this.#close(undefined);
  }

  /** Gives the client up as if it had gone. The listener closes its connection. */
  cut(): void {
    this.#close("cut");
    this.#onGone();
  }

  #close(how: "cut" | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    waiting.delete(this.#self);
    this.#controller?.close();
    this.#ended(how);
  }
}

type Callback = (how?: "cut") => void;
/** When the body of an answer has ended, which the runtime does not tell. Bodies are known by themselves: answers are copied. */
const ends = new WeakMap<ReadableStream, Callback[]>();

/** Makes a body one whose end is told; whoever writes it calls what is returned once, when it is over. */
export function tellEndOf(body: ReadableStream): Callback {
  const callbacks: Callback[] = [];
  ends.set(body, callbacks);
  return (how) => {
    ends.delete(body);
    for (const callback of callbacks) callback(how);
  };
}

/** Calls back when the body of an answer has ended; at once if it is whole, or has ended already. */
export function onceEnded({ body }: Response, callback: Callback): void {
  const callbacks = body === null ? undefined : ends.get(body);
  if (callbacks === undefined) callback();
  else callbacks.push(callback);
}
