/**
 * Keeps a server's copy of the recent marks up to date.
 *
 * @module
 */

import { LedgerError } from "../../../core/errors.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { isReplacedHistory } from "../../../record/own-contexts/own-context.ts";
import { SerialQueue } from "../../../system/tasks/serial.ts";
import { type MarkerParts, MarkerStore, type Position } from "./marker-store.ts";
import { RecentMarkers } from "./recent-markers.ts";

/** After this wait for the home of the marks in a cluster, copies answer for a while. */
const homeWaitMs = 2000;
const homeRestMs = 10_000;
/** While the secret is damaged, each read would fetch a page of marks in vain. */
const damageRestMs = 10_000;

const followers = new WeakMap<object, MarkerFollower>();

export class MarkerFollower {
  readonly store: MarkerStore;
  readonly markers = new RecentMarkers();
  readonly #parts: MarkerParts;
  readonly #reads = new SerialQueue();
  #position: Position = {};
  /** The read that has not begun yet, and so serves everyone who asks. */
  #next: Promise<void> | undefined;
  #homeRestsUntilMs = 0;
  #damageRestsUntilMs = 0;

  /** Returns the one for a ledger. */
  static of(parts: MarkerParts): MarkerFollower {
    return followers.getOrInsertComputed(parts.ledger, () => new MarkerFollower(parts));
  }

  private constructor(parts: MarkerParts) {
    const { ledger, erasures } = parts;
    this.#parts = parts;
    this.store = new MarkerStore({
      erasures,
      ledger: {
        get: (request) => this.#get(request),
        append: (...call) => ledger.append(...call),
        appendBatch: (...call) => ledger.appendBatch(...call),
        rollbacks: () => ledger.rollbacks?.() ?? 0,
      },
    });
  }

  /** Reads the marks that were added before the call. If they cannot be read, the known ones must do: no trace is refused for that. */
  async refresh(): Promise<void> {
    this.#next ??= this.#reads.run(async () => {
      // Lets the assignment come first.
      await Promise.resolve();
      this.#next = undefined;
      if (performance.now() < this.#damageRestsUntilMs) return;
      await this.#readNew().catch((error: unknown) => {
        if (!(error instanceof LedgerError)) throw error;
        if (error.code === "DATA_LOSS") this.#damageRestsUntilMs = performance.now() + damageRestMs;
      });
    });
    await this.#next;
  }

  /** Stores the marks of erasures again that this server knows, and that a failover has lost. Rejects with LedgerError. */
  async restoreLost(): Promise<void> {
    const stored = new Map<string, number>();
    for await (const { marks } of this.store.marksAfter({}))
      for (const mark of marks) if (mark.kind === "erasure") stored.set(mark.id, mark.atMs);
    await this.store.add(this.markers.erasureMarks((mark) => mark.atMs > (stored.get(mark.id) ?? 0)));
  }

  async #readNew(): Promise<void> {
    try {
      for await (const { marks, next } of this.store.marksAfter(this.#position)) {
        for (const mark of marks) this.markers.add(mark);
        this.#position = next;
        this.markers.dropOld(Date.now());
      }
    } catch (error) {
      // A copy may only be behind.
      if (!isReplacedHistory(error) || performance.now() < this.#homeRestsUntilMs) throw error;
      // The erasures of the replaced history have been asked for all the same, so its marks stay.
      this.markers.noteReplacedHistory();
      this.#position = {};
      await this.#readNew();
    }
  }

  async #get(request: Parameters<LedgerApi["get"]>[0]): ReturnType<LedgerApi["get"]> {
    const { ledger } = this.#parts;
    if (performance.now() >= this.#homeRestsUntilMs) {
      const { promise: tooLate, resolve } = Promise.withResolvers<undefined>();
      const timer = setTimeout(resolve, homeWaitMs);
      try {
        const result = await Promise.race([ledger.get(request), tooLate]);
        if (result !== undefined) return result;
      } catch (error) {
        if (!(error instanceof LedgerError) || error.code !== "UNAVAILABLE") throw error;
      } finally {
        clearTimeout(timer);
      }
      this.#homeRestsUntilMs = performance.now() + homeRestMs;
    }
    return await ledger.get({ ...request, anyCopy: true });
  }
}
