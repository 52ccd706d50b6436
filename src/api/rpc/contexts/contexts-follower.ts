/**
 * Follows many contexts with one buffer. Of a context that rests only its position is kept: a watch of it is begun when it has
 * something new, and goes on until others need the place.
 *
 * @module
 */

import { backoffMs } from "../../../core/backoff.ts";
import { type Cursor, parseResumeToken, uint64Max } from "../../../core/cursor.ts";
import type { LedgerError } from "../../../core/errors.ts";
import { asLedgerError } from "../../../core/reasons.ts";
import type { Holder } from "../../../core/shared-pool.ts";
import {
  type ContextInfo,
  getDefaults,
  type LedgerApi,
  type Watching,
} from "../../../record/ledger/ledger-api.ts";
import type { Span } from "../../../record/ledger/tail.ts";
import type { WatchSink } from "../../../record/ledger/watcher.ts";
import {
  beginsAgainAfter,
  findContexts,
  type FollowTiming,
  followTiming,
  type FoundContexts,
  mayPass,
} from "./context-finder.ts";
import type { ContextsWatched, WatchedByStream } from "./contexts-watched.ts";
import { UnsentItems } from "./unsent-items.ts";

export interface FollowRequest {
  readonly prefix: string;
  /** Empty means all. */
  readonly key: string;
  /** What the client has, by context; of the others it has nothing. */
  readonly positions: ReadonlyMap<string, Cursor>;
  /** True if contexts that are there, and have no position, begin with their newest entry. */
  readonly onlyNew: boolean;
}

export interface FollowParts {
  readonly ledger: LedgerApi;
  readonly watched: ContextsWatched;
  readonly holder?: Holder;
  readonly timing?: FollowTiming;
}

/** One context. */
interface Followed {
  readonly contextId: string;
  /** After the last entry that was sent. */
  from: Cursor;
  /** The newest sequence that was looked at, whatever its key. */
  seen: number;
  /** It is being read, or waits for new entries. */
  live: Live | undefined;
  /** It waits to be read, or for another attempt. */
  isQueued: boolean;
  /** Failures since it brought anything. */
  failures: number;
  /** The client does not know yet all that there was at the beginning. */
  isAwaited: boolean;
}

/** A context that takes one of the places for watches. */
interface Live {
  readonly followed: Followed;
  watching: Watching | undefined;
  /** Runs as long as it is one of those that catch up. */
  catchingUp: ReturnType<typeof setTimeout> | undefined;
  /** Something has changed since it brought anything. */
  hasNews: boolean;
}

export class ContextsFollower implements FoundContexts {
  /** What the client is to be sent. */
  readonly unsent = new UnsentItems();
  readonly #ledger: LedgerApi;
  readonly #request: FollowRequest;
  readonly #timing: FollowTiming;
  readonly #watched: WatchedByStream;
  readonly #stopFinding: () => void;
  readonly #contexts = new Map<string, Followed>();
  /** Contexts that are to be read. */
  readonly #due: Followed[] = [];
  /** Watches that have sent everything; those that brought something last are at the end. */
  readonly #waiting = new Set<Live>();
  readonly #waitingElsewhere = new Set<Live>();
  readonly #retries = new Set<ReturnType<typeof setTimeout>>();
  /** Contexts that changed before it was known which ones are new. */
  #changedEarly: Set<string> | undefined;
  #isListed = false;
  #isServing = false;
  #catchingUp = 0;
  #awaited = 0;
  #isOver = false;

  /** Begins at once. Throws RESOURCE_EXHAUSTED if there are too many positions. */
  constructor(parts: FollowParts & { readonly request: FollowRequest }) {
    const { ledger, request, watched, holder, timing = followTiming } = parts;
    this.#ledger = ledger;
    this.#request = request;
    this.#timing = timing;
    this.#watched = watched.begin(holder, (error) => this.failed(error));
    if (request.onlyNew) this.#changedEarly = new Set();
    const finding = { ledger, prefix: request.prefix, found: this, timing, streams: () => watched.streams };
    this.#stopFinding = findContexts(finding);
    try {
      for (const [contextId, from] of request.positions) this.#follow(contextId, from, true);
    } catch (error) {
      this.close();
      throw error;
    }
    this.#serve();
  }

  /** The client has taken everything. */
  resume(): void {
    this.#serve();
  }

  /** Idempotent. */
  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stopFinding();
    for (const timer of this.#retries) clearTimeout(timer);
    for (const { live } of this.#contexts.values()) {
      clearTimeout(live?.catchingUp);
      live?.watching?.close();
    }
    this.#watched.end();
    this.#contexts.clear();
    this.unsent.bell.ring();
  }

  listed({ contextId, head }: ContextInfo): void {
    const known = this.#contexts.get(contextId);
    if (known === undefined) {
      const isOld = this.#request.onlyNew && !this.#isListed;
      this.#tryToFollow(contextId, { sequence: isOld ? "latest" : 0 }, !this.#isListed);
    } else if (head.latest > known.seen && known.live === undefined) {
      this.#queue(known);
    }
    this.#serve();
  }

  changed(contextId: string): void {
    const known = this.#contexts.get(contextId);
    if (known?.live !== undefined) {
      known.live.hasNews = true;
      return;
    }
    if (known !== undefined) {
      this.#queue(known);
    } else {
      if (contextId === "" || !contextId.startsWith(this.#request.prefix)) return;
      if (this.#changedEarly === undefined) this.#tryToFollow(contextId, { sequence: 0 }, !this.#isListed);
      else this.#changedEarly.add(contextId);
    }
    // Not now: this is in the midst of a commit.
    queueMicrotask(() => this.#serve());
  }

  complete(): void {
    this.#isListed = true;
    const early = this.#changedEarly ?? [];
    this.#changedEarly = undefined;
    for (const contextId of early) this.changed(contextId);
    this.#tellIfCaughtUp();
  }

  failed(error: unknown): void {
    this.unsent.end(asLedgerError(error));
    // A client that does not read would keep the stream's places.
    this.close();
  }

  #tryToFollow(contextId: string, from: Cursor, isAwaited: boolean): void {
    try {
      this.#follow(contextId, from, isAwaited);
    } catch (error) {
      this.failed(error);
    }
  }

  #follow(contextId: string, from: Cursor, isAwaited: boolean): void {
    if (this.#isOver) return;
    this.#watched.add();
    const state = { live: undefined, isQueued: false, failures: 0 };
    const followed: Followed = { contextId, from, seen: 0, isAwaited, ...state };
    this.#contexts.set(contextId, followed);
    if (isAwaited) this.#awaited += 1;
    this.#queue(followed);
  }

  #queue(followed: Followed): void {
    if (followed.isQueued) return;
    followed.isQueued = true;
    this.#due.push(followed);
  }

  /** Lets contexts bring what they have, as long as there is room. */
  #serve(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    while (!this.#isOver && !this.unsent.isFull && this.#catchingUp < this.#timing.catchingUpMax) {
      const next = this.#due.shift();
      if (next === undefined) break;
      next.isQueued = false;
      this.#read(next).catch(reportError);
    }
    this.#isServing = false;
  }

  /** Never rejects. */
  async #read(followed: Followed): Promise<void> {
    const live: Live = { followed, watching: undefined, catchingUp: undefined, hasNews: false };
    live.catchingUp = setTimeout(() => {
      this.#endCatchingUp(live);
      this.#serve();
    }, this.#timing.slowMs);
    followed.live = live;
    this.#catchingUp += 1;
    try {
      if (followed.from.sequence === "latest") return await this.#locate(live);
      const { contextId, from } = followed;
      const request = {
        contextId,
        key: this.#request.key,
        from,
        heartbeatMs: 0,
        resets: true,
        proofs: false,
      };
      const watching = await this.#ledger.watch(request, this.#sinkOf(live));
      // It may be over already.
      if (followed.live !== live || this.#isOver) return watching.close();
      live.watching = watching;
      watching.wake();
    } catch (error) {
      if (followed.live === live) this.#failed(live, error);
    }
  }

  /** Finds the newest entry of a context, and tells the client where that is. */
  async #locate(live: Live): Promise<void> {
    const { followed } = live;
    const newest = { afterSequence: uint64Max, limit: 1, maxBytes: 1 };
    const { resumeToken } = await this.#ledger.get({
      ...getDefaults,
      contextId: followed.contextId,
      ...newest,
    });
    if (followed.live !== live || this.#isOver) return;
    followed.from = parseResumeToken(resumeToken, "resume_token");
    followed.seen = Number(followed.from.sequence);
    const { contextId, seen: sequence } = followed;
    this.unsent.put({ kind: "position", contextId, sequence, resumeToken });
    this.#arrived(followed);
    this.#release(live);
    this.#serve();
  }

  #sinkOf(live: Live): WatchSink {
    const { followed } = live;
    return {
      entries: (span) => this.#take(live, span),
      heartbeat: () => true,
      caughtUp: (sequence) => {
        followed.seen = sequence;
        this.#caughtUp(live);
      },
      reset: (sequence) => this.#reset(followed, sequence),
      ended: (error) => this.#failed(live, error),
    };
  }

  /** Takes entries if there is room. What does not find any is read again, once the client has taken the rest. */
  #take(live: Live, { entries }: Span): boolean {
    if (this.unsent.isOverfull) return this.#putOff(live);
    const { followed } = live;
    const { contextId } = followed;
    for (const entry of entries) this.unsent.put({ kind: "entry", contextId, entry });
    const last = entries.at(-1);
    if (last !== undefined) {
      followed.from = { sequence: last.sequence, hashPrefix: last.contentHash.slice(0, 8) };
      followed.seen = last.sequence;
    }
    followed.failures = 0;
    live.hasNews = false;
    if (this.unsent.isFull) return this.#putOff(live);
    const waiting = this.#waitingLike(live);
    if (waiting.delete(live)) waiting.add(live);
    return true;
  }

  #putOff(live: Live): false {
    live.hasNews = true;
    this.#release(live);
    return false;
  }

  #caughtUp(live: Live): void {
    live.followed.failures = 0;
    this.#endCatchingUp(live);
    const waiting = this.#waitingLike(live);
    waiting.add(live);
    const { waitingMax, waitingElsewhereMax } = this.#timing;
    const isCrowded = waiting.size > (waiting === this.#waiting ? waitingMax : waitingElsewhereMax);
    const [oldest] = isCrowded ? waiting : [];
    if (oldest !== undefined) this.#release(oldest);
    this.#arrived(live.followed);
    this.#serve();
  }

  /** Gives the place of a watch to others. What it has not sent yet is read later. */
  #release(live: Live): void {
    const { followed } = live;
    if (followed.live !== live) return;
    followed.live = undefined;
    live.watching?.close();
    this.#endCatchingUp(live);
    this.#waitingLike(live).delete(live);
    if (live.hasNews) this.#queue(followed);
  }

  #endCatchingUp(live: Live): void {
    if (live.catchingUp === undefined) return;
    clearTimeout(live.catchingUp);
    live.catchingUp = undefined;
    this.#catchingUp -= 1;
  }

  #waitingLike({ watching }: Live): Set<Live> {
    return watching?.isElsewhere === true ? this.#waitingElsewhere : this.#waiting;
  }

  /** A watch has ended, or could not begin: it begins again, from where another history parts from the one that was sent. */
  #failed(live: Live, error: unknown): void {
    const { followed } = live;
    if (this.#isOver || followed.live !== live) return;
    live.hasNews = false;
    this.#release(live);
    const after = beginsAgainAfter(error);
    if (after !== undefined) {
      this.#reset(followed, after);
      this.#queue(followed);
    } else {
      this.#retry(followed, asLedgerError(error));
    }
    this.#serve();
  }

  #reset(followed: Followed, sequence: number): void {
    followed.from = { sequence };
    followed.seen = sequence;
    this.unsent.put({ kind: "reset", contextId: followed.contextId, sequence });
  }

  #retry(followed: Followed, error: LedgerError): void {
    const { retryMsMin, retryMsMax, failuresUntold } = this.#timing;
    const { contextId } = followed;
    followed.failures += 1;
    const tellAt = mayPass(error) ? failuresUntold : 1;
    if (followed.failures === tellAt) this.unsent.put({ kind: "failure", contextId, error });
    if (followed.failures >= tellAt) this.#arrived(followed);
    followed.isQueued = true;
    const waitMs = backoffMs({ firstMs: retryMsMin, maxMs: retryMsMax }, followed.failures);
    const timer = setTimeout(() => {
      this.#retries.delete(timer);
      this.#due.push(followed);
      this.#serve();
    }, waitMs);
    this.#retries.add(timer);
  }

  /** What there was of a context at the beginning is sent, or cannot be. */
  #arrived(followed: Followed): void {
    if (!followed.isAwaited) return;
    followed.isAwaited = false;
    this.#awaited -= 1;
    this.#tellIfCaughtUp();
  }

  #tellIfCaughtUp(): void {
    if (this.#isOver || !this.#isListed || this.#awaited > 0) return;
    this.#awaited = Infinity;
    this.unsent.put({ kind: "caughtUp", contexts: this.#contexts.size });
  }
}
