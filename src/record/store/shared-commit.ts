/**
 * Memory that the store and its writer share, for one commit at a time. A message there and back takes as long as SQLite's work on a
 * small commit.
 *
 * @module
 */

import { libc } from "../../system/libc.ts";

/** Pages of it that no commit has used take no memory. */
const packedBytes = 4 * 1024 * 1024;
const signalBytes = 32;

export interface SharedCommit {
  readonly packed: SharedArrayBuffer;
  /** Of the {@link Signal} that asks for the commit: its call, the first log number that is not given out, and how long to stay awake. */
  readonly request: SharedArrayBuffer;
  /** Of the one that says that it is on disk: its call, and the microseconds of its sync. */
  readonly reply: SharedArrayBuffer;
  /** One 64-bit float: the tree nodes that the writer has hashed in the Merkle core, up to a second ago. */
  readonly nodesMerged: SharedArrayBuffer;
}

export function createSharedCommit(): SharedCommit {
  return {
    packed: new SharedArrayBuffer(packedBytes),
    request: new SharedArrayBuffer(signalBytes),
    reply: new SharedArrayBuffer(signalBytes),
    nodesMerged: new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT),
  };
}

export type SignalHandler = (call: number, value: number, awakeMs: number) => void;

/** Tells another thread three numbers. The next ones may be sent once these are received. */
export function signalSender(memory: SharedArrayBuffer): SignalHandler {
  const { isSent, numbers } = viewsOf(memory);
  return (call, value, awakeMs) => {
    numbers[0] = call;
    numbers[1] = value;
    numbers[2] = awakeMs;
    Atomics.store(isSent, 0, 1);
    Atomics.notify(isSent, 0);
  };
}

/** Receives what a {@link signalSender} sends, without blocking its thread. */
export class Signal {
  readonly #views: Views;
  readonly #onSignal: SignalHandler;
  #isWaiting = false;
  #isExpected = false;
  #awakeUntilMs = 0;

  constructor(memory: SharedArrayBuffer, onSignal: SignalHandler) {
    this.#views = viewsOf(memory);
    this.#onSignal = onSignal;
  }

  /** Waits for one signal. For `awakeMs` the event loop keeps turning. */
  expect(awakeMs: number): void {
    this.#isExpected = true;
    this.#awakeUntilMs = awakeMs === 0 ? 0 : performance.now() + awakeMs;
    this.#wait();
  }

  /** Takes a signal that has been sent, so that a later message does not overtake it. */
  receive(): boolean {
    const { isSent, numbers } = this.#views;
    if (Atomics.load(isSent, 0) === 0) return false;
    Atomics.store(isSent, 0, 0);
    this.#isExpected = false;
    this.#onSignal(numbers[0] ?? 0, numbers[1] ?? 0, numbers[2] ?? 0);
    return true;
  }

  stop(): void {
    this.#isExpected = false;
    Atomics.notify(this.#views.isSent, 0);
  }

  #wait(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    const isAwake = this.#awakeUntilMs > 0 && performance.now() < this.#awakeUntilMs;
    // Linux often wakes the other thread on this core, where it would wait until the spin ends.
    if (isAwake) libc()?.sched_yield();
    const waiting = isAwake ? undefined : Atomics.waitAsync(this.#views.isSent, 0, 0);
    if (waiting?.async === true) waiting.value.then(this.#look).catch(reportError);
    else setImmediate(this.#look);
  }

  readonly #look = (): void => {
    this.#isWaiting = false;
    if (!this.receive() && this.#isExpected) this.#wait();
  };
}

interface Views {
  readonly isSent: Int32Array<SharedArrayBuffer>;
  readonly numbers: Float64Array<SharedArrayBuffer>;
}

function viewsOf(memory: SharedArrayBuffer): Views {
  return { isSent: new Int32Array(memory, 0, 1), numbers: new Float64Array(memory, 8, 3) };
}
