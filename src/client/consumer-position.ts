/**
 * Decides when a worker's position is saved: after a time, after a number of entries, and at the end. A save also tells of a reset.
 *
 * @module
 */

import type { SaveConsumerResponse } from "../gen/converge/ledger/v1/consumer_pb.ts";
import { SerialQueue } from "../system/tasks/serial.ts";
import { readFailure } from "./failure.ts";
import { pause } from "./pause.ts";

export type SaveAnswer = Pick<SaveConsumerResponse, "continueAt" | "hasOtherWorker">;

export interface PositionParts {
  /** The position that the ledger has. */
  readonly cursor: string;
  readonly save: (cursor: string, previous: string, signal: AbortSignal) => Promise<SaveAnswer>;
  readonly saveAfterMs: number;
  readonly saveAfterEntries: number;
  /** Ends the worker and all saves but the last. A refused save and a reset abort it. */
  readonly ending: AbortController;
  readonly onSaved: (answer: SaveAnswer) => void;
}

/** The last save may take so long. */
const finishMs = 5000;
const retryMs = 250;
/** A worker whose position stands still asks for a reset at this interval. */
const pollMs = 5000;

export class ConsumerPosition {
  readonly #parts: PositionParts;
  readonly #saves = new SerialQueue();
  #cursor: string;
  #savedCursor: string;
  #handledItems = 0;
  /** The items up to the last save that has begun, and that has ended. */
  #sentItems = 0;
  #savedItems = 0;
  #isSaveQueued = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #poll: ReturnType<typeof setInterval> | undefined;
  #continueAt: string | undefined;

  constructor(parts: PositionParts) {
    this.#parts = parts;
    this.#cursor = parts.cursor;
    this.#savedCursor = parts.cursor;
  }

  get unsavedItems(): number {
    return this.#handledItems - this.#savedItems;
  }

  /** Set once the ledger has named another position. Nothing is saved after that. */
  get continueAt(): string | undefined {
    return this.#continueAt;
  }

  /** Creates the consumer if necessary. Rejects if the ledger refuses the position. */
  async begin(): Promise<void> {
    await this.#save(this.#parts.ending.signal);
    this.#poll = setInterval(() => this.#saveInBackground(), pollMs);
  }

  /** Notes a newer position. A save begins when half of the allowed items are unsaved, so that the worker need not wait for it. */
  readonly moved = (cursor: string, items: number): void => {
    const { saveAfterMs, saveAfterEntries } = this.#parts;
    this.#cursor = cursor;
    this.#handledItems += items;
    this.#timer ??= setTimeout(() => this.#saveInBackground(), saveAfterMs);
    if (2 * (this.#handledItems - this.#sentItems) >= saveAfterEntries) this.#saveInBackground();
  };

  /** Saves the last position. Rejects if the ledger does not take it within a few seconds. */
  async finish(): Promise<void> {
    clearTimeout(this.#timer);
    clearInterval(this.#poll);
    this.#parts.ending.abort();
    const late = new AbortController();
    const text = `the consumer's position was not saved within ${finishMs} ms; its last entries will be repeated`;
    const deadline = setTimeout(() => late.abort(new Error(text)), finishMs);
    const save = async (): Promise<void> => {
      if (this.#cursor !== this.#savedCursor) await this.#save(late.signal);
    };
    await this.#saves.run(save).finally(() => clearTimeout(deadline));
  }

  #saveInBackground(): void {
    const { ending } = this.#parts;
    if (this.#isSaveQueued || ending.signal.aborted) return;
    this.#isSaveQueued = true;
    const save = async (): Promise<void> => {
      // Only now, so that saves do not pile up behind one that waits for the server.
      this.#isSaveQueued = false;
      clearTimeout(this.#timer);
      this.#timer = undefined;
      await this.#save(ending.signal);
    };
    this.#saves.run(save).catch((error: unknown) => ending.abort(error));
  }

  /** Like a watch, it outlasts a server that is away. */
  async #save(signal: AbortSignal): Promise<void> {
    while (this.#continueAt === undefined) {
      this.#sentItems = this.#handledItems;
      const cursor = this.#cursor;
      try {
        const answer = await this.#parts.save(cursor, this.#savedCursor, signal);
        this.#savedCursor = cursor;
        this.#savedItems = this.#sentItems;
        this.#continueAt = answer.continueAt;
        if (answer.continueAt !== undefined) this.#parts.ending.abort();
        return this.#parts.onSaved(answer);
      } catch (error) {
        signal.throwIfAborted();
        const { transient, code, retryAfterMs } = readFailure(error);
        if (!transient && code !== "DEADLINE_EXCEEDED") throw error;
        await pause(Math.max(retryMs, retryAfterMs), signal);
      }
    }
  }
}
