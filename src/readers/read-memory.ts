/**
 * The memory of one read of a server. A small read counts in the pool of its call. A large one waits for its turn and counts in no
 * pool, so it takes no room from other calls.
 *
 * @module
 */

import { gauge } from "../core/memory-gauge.ts";
import { shares } from "../core/memory-shares.ts";
import { largeReads, type WaitingCall } from "./large-reads.ts";

export interface HoldingCall extends WaitingCall {
  /** Counts bytes in memory, like `GetInput.hold`. */
  readonly hold: (bytes: number) => void;
  /** True for a call that bounds its reads itself, and must not wait. */
  readonly isAlwaysSmall?: boolean;
}

export class ReadMemory {
  readonly #call: HoldingCall;
  #pooledBytes = 0;
  #turn: Disposable | undefined;

  constructor(call: HoldingCall) {
    this.#call = call;
  }

  get hasTurn(): boolean {
    return this.#turn !== undefined;
  }

  /** Tells if further bytes would make it a large read. */
  needsTurn(bytes: number): boolean {
    if (this.hasTurn || this.#call.isAlwaysSmall === true) return false;
    return this.#pooledBytes + bytes > shares.smallReadBytes;
  }

  async takeTurn(): Promise<void> {
    this.release();
    this.#turn = await largeReads.take(this.#call);
  }

  /** Counts more bytes, or fewer. Throws UNAVAILABLE if there is no room. */
  add(bytes: number): void {
    if (this.hasTurn) {
      if (bytes > 0 && !gauge.hasRoom(bytes, "alone")) throw gauge.exceeded();
      return;
    }
    const change = Math.max(bytes, -this.#pooledBytes);
    this.#pooledBytes += change;
    this.#call.hold(change);
  }

  release(): void {
    this.#turn?.[Symbol.dispose]();
    this.#turn = undefined;
    this.add(-this.#pooledBytes);
  }
}
