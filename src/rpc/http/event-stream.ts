import { limits } from "../../core/limits.ts";

/**
 * A response body that is written piece by piece, and says when its client has enough for now. Pieces are
 * held by reference until they are sent, so one array may go to many clients.
 */
export class EventStream {
  readonly body: ReadableStream<Uint8Array>;
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  #closed = false;
  readonly #ended: () => void;

  /** `onRoom` is called when the client can take more after it had enough, `onGone` when it has gone. */
  constructor(callbacks: { readonly onRoom: () => void; readonly onGone: () => void }) {
    this.body = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
        },
        pull: () => callbacks.onRoom(),
        cancel: () => {
          this.#closed = true;
          callbacks.onGone();
          this.#ended();
        },
      },
      { highWaterMark: limits.watcherBufferBytes, size: (chunk) => chunk?.byteLength ?? 0 },
    );
    this.#ended = tellEndOf(this.body);
  }

  /** True if the client has enough for now. */
  get isFull(): boolean {
    return (this.#controller?.desiredSize ?? 0) <= 0;
  }

  /** Sends bytes; returns false if the client has enough for now, or has gone. */
  write(bytes: Uint8Array): boolean {
    if (this.#closed || this.#controller === undefined) return false;
    this.#controller.enqueue(bytes);
    return !this.isFull;
  }

  /** Ends the body after what was written. */
  end(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#controller?.close();
    this.#ended();
  }
}

type Callback = () => void;
/** When the body of an answer has ended, which the runtime does not tell. Bodies are known by themselves: answers are copied. */
const ends = new WeakMap<ReadableStream, Callback[]>();

/** Makes a body one whose end is told; whoever writes it calls what is returned once, when it is over. */
export function tellEndOf(body: ReadableStream): () => void {
  const callbacks: Callback[] = [];
  ends.set(body, callbacks);
  return () => {
    ends.delete(body);
    for (const callback of callbacks) callback();
  };
}

/** Calls back when the body of an answer has ended; at once if it is whole, or has ended already. */
export function onceEnded({ body }: Response, callback: Callback): void {
  const callbacks = body === null ? undefined : ends.get(body);
  if (callbacks === undefined) callback();
  else callbacks.push(callback);
}
