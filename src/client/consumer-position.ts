/**
 * Decides when a worker's position is saved: after a time, after a number of entries, and at the end.
 *
 * @module
 */

import { SerialQueue } from "../system/tasks/serial.ts";
import { readFailure } from "./failure.ts";
import { pause } from "./pause.ts";

export interface PositionParts {
  /** The position that the ledger has. */
  readonly cursor: string;
  readonly save: (cursor: string, signal: AbortSignal) => Promise<void>;
  readonly saveAfterMs: number;
  readonly saveAfterEntries: number;
  /** Ends the worker and all saves but the last. A refused save aborts it. */
  readonly ending: AbortController;
}

/** The last save may take so long. */
const finishMs = 5000;
const retryMs = 250;

export class ConsumerPosition {
  readonly #parts: PositionParts;
  readonly #saves = new SerialQueue();
  #cursor: string;
  #savedCursor: string;
  #handledItems = 0;
  #savedItems = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(parts: PositionParts) {
    this.#parts = parts;
    this.#cursor = parts.cursor;
    this.#savedCursor = parts.cursor;
  }

  /** Notes a newer position, such as one behind entries that the watch has left out. */
  readonly moved = (cursor: string): void => {
    this.#cursor = cursor;
    this.#timer ??= setTimeout(() => this.#saveInBackground(), this.#parts.saveAfterMs);
  };

  /** Notes a handled item. Waits for a save if too many are unsaved. */
  async advance(cursor: string): Promise<void> {
    const { saveAfterEntries, ending } = this.#parts;
    this.#handledItems += 1;
    this.moved(cursor);
    if (this.#handledItems - this.#savedItems >= saveAfterEntries)
      await this.#saves.run(() => this.#save(ending.signal));
  }

  /** Saves the last position. Rejects if the ledger does not take it within a few seconds. */
  async finish(): Promise<void> {
    clearTimeout(this.#timer);
    this.#parts.ending.abort();
    const late = new AbortController();
    const text = `the consumer's position was not saved within ${finishMs} ms; its last entries will be repeated`;
    const deadline = setTimeout(() => late.abort(new Error(text)), finishMs);
    await this.#saves.run(() => this.#save(late.signal)).finally(() => clearTimeout(deadline));
  }

  #saveInBackground(): void {
    const { ending } = this.#parts;
    const save = (): Promise<void> => {
      // Only now, so that saves do not pile up behind one that waits for the server.
      this.#timer = undefined;
      return this.#save(ending.signal);
    };
    this.#saves.run(save).catch((error: unknown) => ending.abort(error));
  }

  /** Like a watch, it outlasts a server that is away. */
  async #save(signal: AbortSignal): Promise<void> {
    for (;;) {
      const items = this.#handledItems;
      const cursor = this.#cursor;
      try {
        if (cursor !== this.#savedCursor) await this.#parts.save(cursor, signal);
        this.#savedCursor = cursor;
        this.#savedItems = items;
        return;
      } catch (error) {
        signal.throwIfAborted();
        const { transient, code, retryAfterMs } = readFailure(error);
        if (!transient && code !== "DEADLINE_EXCEEDED") throw error;
        await pause(Math.max(retryMs, retryAfterMs), signal);
      }
    }
  }
}
