/**
 * Shows whether a background thread gets to its messages. It answers in shared memory, so a busy main thread does not delay the answer.
 *
 * @module
 */

import { lowerThreadPriority, systemThreadId } from "../../system/thread-priority.ts";

/** The first one makes a reading thread a background thread. */
export interface Ping {
  readonly kind: "ping";
  readonly shared: Int32Array;
}

const slots = { answers: 0, threadId: 1 } as const;

export class Pulse {
  readonly #shared = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  #pings = 0;

  get hasBegun(): boolean {
    return Atomics.load(this.#shared, slots.answers) !== 0;
  }

  get isAnswered(): boolean {
    return Atomics.load(this.#shared, slots.answers) === this.#pings;
  }

  get threadId(): number {
    return Atomics.load(this.#shared, slots.threadId);
  }

  ping(): Ping {
    this.#pings += 1;
    return { kind: "ping", shared: this.#shared };
  }
}

export function answerPing({ shared }: Ping): void {
  if (Atomics.add(shared, slots.answers, 1) !== 0) return;
  Atomics.store(shared, slots.threadId, systemThreadId());
  lowerThreadPriority();
}
