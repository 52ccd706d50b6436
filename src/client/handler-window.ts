/**
 * The entries that a worker has read and its position has not passed. Runs their handlers: one for each context, after those of an
 * entry's causes, the oldest first.
 *
 * @module
 */

import { parseCauses } from "../core/causes.ts";
import { causesMetadataName } from "../core/entry.ts";
import type { LedgerEntry } from "./entry.ts";

export interface ConsumedEntry {
  readonly contextId: string;
  readonly entry: LedgerEntry;
}

/** The entry counts as handled when the result has resolved. */
export type ConsumeHandler = (consumed: ConsumedEntry) => unknown;

export interface WindowParts {
  readonly handler: ConsumeHandler;
  readonly concurrency: number;
  /** Everything up to the cursor is handled, of which so many entries are new. */
  readonly onPassed: (cursor: string, entries: number) => void;
  /** Is called after each handler. */
  readonly onEnded: () => void;
}

export interface HandlerFailure {
  readonly error: unknown;
  readonly consumed: ConsumedEntry;
}

interface Slot {
  readonly order: number;
  cursor: string;
  /** Undefined once it is handled. */
  consumed: ConsumedEntry | undefined;
  /** The unhandled entry before it in its context. */
  earlier: Slot | undefined;
  /** The number of entries that it waits for, and those that wait for it. */
  blockers: number;
  readonly blocked: Slot[];
  next: Slot | undefined;
}

const payloadBytesMax = 64 * 1024 * 1024;

export class HandlerWindow {
  readonly #parts: WindowParts;
  #oldest: Slot | undefined;
  #newest: Slot | undefined;
  /** By context, its newest unhandled entry. */
  readonly #lastOf = new Map<string, Slot>();
  /** Entries that wait only for a free handler, the oldest last. */
  readonly #ready: Slot[] = [];
  #added = 0;
  #passed = 0;
  #running = 0;
  #payloadBytes = 0;
  /** Only entries of a lower order are started. */
  #startsBefore = Infinity;
  #failure: (HandlerFailure & { readonly order: number }) | undefined;

  constructor(parts: WindowParts) {
    this.#parts = parts;
  }

  get length(): number {
    return this.#added - this.#passed;
  }

  get isIdle(): boolean {
    return this.#running === 0;
  }

  get wantsEntry(): boolean {
    return this.#running < this.#parts.concurrency && this.#payloadBytes < payloadBytesMax;
  }

  /** The entry that holds the position back, while a handler is free. */
  get obstacle(): ConsumedEntry | undefined {
    return this.#running < this.#parts.concurrency ? this.#oldest?.consumed : undefined;
  }

  /** That of the oldest entry that has failed. Entries before it still run, so that the position ends just before it. */
  get failure(): HandlerFailure | undefined {
    return this.#failure;
  }

  add(consumed: ConsumedEntry, cursor: string): void {
    const { contextId, entry } = consumed;
    const earlier = this.#lastOf.get(contextId);
    const slot: Slot = {
      order: this.#added++,
      cursor,
      consumed,
      earlier,
      blockers: 0,
      blocked: [],
      next: undefined,
    };
    if (earlier !== undefined) block(slot, earlier);
    if (this.#running > 0)
      for (const cause of parseCauses(entry.metadata[causesMetadataName])) {
        let blocker = this.#lastOf.get(cause.contextId);
        while (blocker?.consumed !== undefined && blocker.consumed.entry.sequence > cause.sequence)
          blocker = blocker.earlier;
        if (blocker?.consumed !== undefined) block(slot, blocker);
      }
    this.#lastOf.set(contextId, slot);
    this.#payloadBytes += entry.payload.length;
    if (this.#newest === undefined) this.#oldest = slot;
    else this.#newest.next = slot;
    this.#newest = slot;
    if (slot.blockers === 0) this.#ready.unshift(slot);
    this.#startReady();
  }

  /** Notes a cursor that follows all entries that were added. */
  readonly moved = (cursor: string): void => {
    if (this.#newest === undefined) this.#parts.onPassed(cursor, 0);
    else this.#newest.cursor = cursor;
  };

  /** Starts no more handlers. */
  stop(): void {
    this.#startsBefore = 0;
  }

  #startReady(): void {
    while (this.#running < this.#parts.concurrency) {
      const slot = this.#ready.at(-1);
      if (slot?.consumed === undefined || slot.order >= this.#startsBefore) return;
      this.#ready.pop();
      this.#running += 1;
      void this.#run(slot, slot.consumed);
    }
  }

  async #run(slot: Slot, consumed: ConsumedEntry): Promise<void> {
    const payloadBytes = consumed.entry.payload.length;
    try {
      await this.#parts.handler(consumed);
      this.#payloadBytes -= payloadBytes;
      this.#release(slot, consumed.contextId);
    } catch (error) {
      const { order } = slot;
      this.#startsBefore = Math.min(this.#startsBefore, order);
      if (order < (this.#failure?.order ?? Infinity)) this.#failure = { error, consumed, order };
    }
    this.#running -= 1;
    this.#startReady();
    this.#parts.onEnded();
  }

  #release(slot: Slot, contextId: string): void {
    slot.consumed = undefined;
    slot.earlier = undefined;
    if (this.#lastOf.get(contextId) === slot) this.#lastOf.delete(contextId);
    for (const waiting of slot.blocked)
      if (--waiting.blockers === 0)
        this.#ready.splice(this.#ready.findLastIndex(({ order }) => order > waiting.order) + 1, 0, waiting);
    if (slot !== this.#oldest) return;
    let last = slot;
    while (last.next !== undefined && last.next.consumed === undefined) last = last.next;
    this.#oldest = last.next;
    if (last.next === undefined) this.#newest = undefined;
    this.#passed = last.order + 1;
    this.#parts.onPassed(last.cursor, this.#passed - slot.order);
  }
}

function block(slot: Slot, blocker: Slot): void {
  slot.blockers += 1;
  blocker.blocked.push(slot);
}
