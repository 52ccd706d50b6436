/**
 * Continues a reader that has a position for each context, as WatchContexts gives them, in the commit order.
 *
 * @module
 */

import { type Cursor, encodeResumeToken, uint64Max } from "../../../core/cursor.ts";
import { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { getDefaults, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import type { FollowEvent, FollowNews } from "../../../record/ledger/order/follow-port.ts";
import { beginsAgainAfter, listAll } from "./context-finder.ts";
import type { WatchedByStream } from "./contexts-watched.ts";

type Reads = Pick<LedgerApi, "get" | "list">;

/** Positions that are compared with their contexts at the same time. */
const checksAtOnce = 16;

/**
 * Leaves out the entries that such a reader has. Events have no cursor until the order has passed the last of its positions: the
 * reader keeps its positions up to date so long.
 */
export class EarlierPositions {
  /** By context, the last entry that the reader has, until the order has passed it. */
  readonly unpassed = new Map<string, number>();
  readonly #ledger: Reads;
  readonly #watched: WatchedByStream;

  constructor(ledger: Reads, watched: WatchedByStream) {
    this.#ledger = ledger;
    this.#watched = watched;
  }

  /** Takes the newest entry of every context below a prefix for the reader's position. Call it before `check`. */
  async skipExisting(prefix: string, signal: AbortSignal): Promise<void> {
    await listAll(this.#ledger, prefix, signal, ({ contextId, head }) => this.#set(contextId, head.latest));
  }

  /** Takes the reader's positions. Yields a few times a second: resets of contexts whose histories were replaced, or a heartbeat. */
  async *check(positions: ReadonlyMap<string, Cursor>, signal: AbortSignal): AsyncGenerator<FollowEvent[]> {
    const all = [...positions];
    let sentMs = performance.now();
    for (let first = 0; first < all.length && !signal.aborted; first += checksAtOnce) {
      const checks = all.slice(first, first + checksAtOnce).map(([id, from]) => this.#check(id, from));
      const news = (await Promise.all(checks)).flat();
      if (news.length === 0 && performance.now() - sentMs < limits.heartbeatMsMin) continue;
      if (news.length === 0) news.push({ kind: "heartbeat" });
      yield news.map((one) => ({ news: one, cursor: "" }));
      sentMs = performance.now();
    }
  }

  /** Returns the events that are new to the reader. */
  filter(events: readonly FollowEvent[]): readonly FollowEvent[] {
    if (this.unpassed.size === 0) return events;
    return events.flatMap(({ news, cursor }) => {
      if (!this.#isNew(news)) return [];
      return { news, cursor: this.unpassed.size === 0 ? cursor : "" };
    });
  }

  #isNew(news: FollowNews): boolean {
    if (news.kind === "caughtUp") this.unpassed.clear();
    if (!("contextId" in news)) return true;
    const position = this.unpassed.get(news.contextId);
    if (position === undefined) return true;
    // `check` has found the position in the history of today.
    if (news.kind === "reset") return false;
    const sequence = news.kind === "entry" ? news.entry.sequence : news.through;
    if (sequence >= position) this.unpassed.delete(news.contextId);
    return sequence > position;
  }

  async #check(contextId: string, from: Cursor): Promise<FollowNews[]> {
    const { sequence, hashPrefix } = from;
    if (sequence === 0) return this.#set(contextId, 0);
    const hasHash = hashPrefix !== undefined && sequence !== "latest";
    try {
      const { latestSequence } = await this.#ledger.get({
        ...getDefaults,
        contextId,
        afterSequence: uint64Max,
        beforeSequence: 1n,
        resumeToken: hasHash ? encodeResumeToken(sequence, hashPrefix) : new Uint8Array(0),
        limit: 1,
        maxBytes: 1,
      });
      if (sequence === "latest") return this.#set(contextId, latestSequence);
      return sequence <= latestSequence ? this.#set(contextId, sequence) : this.#reset(contextId, 0);
    } catch (error) {
      const after = beginsAgainAfter(error);
      if (after !== undefined) return this.#reset(contextId, after);
      if (!(error instanceof LedgerError)) throw error;
      // The stream leaves out contexts that the caller may not read, and tells of damage where it meets it.
      if (error.code === "PERMISSION_DENIED") return this.#set(contextId, 0);
      if (error.code !== "DATA_LOSS") throw error;
      return this.#set(contextId, sequence === "latest" ? (error.facts.sequence ?? 0) : sequence);
    }
  }

  #reset(contextId: string, sequence: number): FollowNews[] {
    this.#set(contextId, sequence);
    return [{ kind: "reset", contextId, sequence }];
  }

  #set(contextId: string, sequence: number): [] {
    if (sequence === 0) {
      this.unpassed.delete(contextId);
      return [];
    }
    if (!this.unpassed.has(contextId)) this.#watched.add();
    this.unpassed.set(contextId, sequence);
    return [];
  }
}
