import { refused } from "../../core/reasons.ts";
import type { ConnectError } from "@connectrpc/connect";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { gauge, smallPoolBytesMax } from "../../core/memory-gauge.ts";
import { shares } from "../../core/memory-shares.ts";
import { type Holder, noHolder, type Share, SharedPool } from "../../core/shared-pool.ts";
import { toConnectError } from "./connect-error.ts";

/** An answer on its way to a client that is slower than this server. */
export interface SlowAnswer {
  /** When its client took something last, as `performance.now()` tells it. */
  readonly takenMs: number;
  /** Gives back at once what the answer holds, and tells the client if that can be. */
  cut(error: ConnectError): void;
}

/** The state of a budget, which is the same for all callers. */
interface BudgetState {
  readonly pool: SharedPool;
  /** Their shares are empty: accounts count the bytes. */
  readonly slow: Map<SlowAnswer, Share>;
  /** What one call may hold outside the pool; 0 if the pool has its full size. */
  readonly oversizeBytesMax: number;
}

/** The one call of the process that is too large for its pool. */
let oversize: { readonly share: Share; readonly state: BudgetState; bytes: number } | undefined;
/** Calls up to this size are the last to be refused when memory is short. */
const smallBytesMax = 64 * 1024;
/** Calls reserve room for several copies, which are not all in memory at once. */
const aheadBytesMax = limits.answerBytesMax;

/**
 * A bound on the bytes that all calls together hold in memory. Clients may be as slow as they like until others need the room:
 * then answers are cut of which nothing was taken for `answerStalledMs`, and after them those of the caller that holds most.
 */
export class ByteBudget {
  readonly #what: string;
  readonly #state: BudgetState;
  readonly #holder: Holder;

  /** `what` names in a refusal what the bytes belong to. The other arguments are for {@link of}. */
  constructor(bytesMax: number, what: string, holder: Holder = noHolder, state?: BudgetState) {
    this.#what = what;
    this.#holder = holder;
    this.#state = state ?? { pool: new SharedPool(bytesMax), slow: new Map(), oversizeBytesMax: 0 };
  }

  /** Returns a budget that has `bytesMax` of its `fullBytes`. One call at a time may still be as large as the full size. */
  static scaled(bytesMax: number, fullBytes: number, what: string): ByteBudget {
    const oversizeBytesMax = bytesMax < fullBytes ? fullBytes : 0;
    const state = { pool: new SharedPool(bytesMax), slow: new Map(), oversizeBytesMax };
    return new ByteBudget(bytesMax, what, noHolder, state);
  }

  /** Of all callers. */
  get held(): number {
    return this.#state.pool.held + (oversize?.state === this.#state ? oversize.bytes : 0);
  }

  /** Returns the same budget, with accounts and answers that count for `holder`. */
  of(holder: Holder): ByteBudget {
    return new ByteBudget(this.#state.pool.capacity, this.#what, holder, this.#state);
  }

  /** Returns the account of one call. */
  open(): ByteAccount {
    const share = this.#state.pool.open(this.#holder);
    return new ByteAccount(share, (change) => this.#add(share, change));
  }

  #add(share: Share, change: number): void {
    const state = this.#state;
    const { pool } = state;
    if (change > 0 && oversize?.share !== share && pool.held + change > pool.capacity) {
      cutStalled(state);
      if (state.oversizeBytesMax > 0 && share.amount + change > pool.capacity / 2) this.#leavePool(share);
    }
    const outside = oversize?.share === share ? oversize : undefined;
    if (outside !== undefined) outside.bytes = Math.max(0, outside.bytes + change);
    // A stream that has passed its large message makes way for the next one.
    if (outside?.bytes === 0) oversize = undefined;
    const fits = outside === undefined ? share.add(change) : outside.bytes <= state.oversizeBytesMax;
    if (!fits) throw this.exceeded();
    if (change <= 0) return;
    const isAlone =
      share.amount <= smallBytesMax ||
      (oversize === undefined && pool.held <= Math.max(share.amount, smallPoolBytesMax));
    const kind = isAlone ? "alone" : "shared";
    if (gauge.hasRoom(Math.min(change, aheadBytesMax), outside === undefined ? kind : "oversize")) return;
    cutStalled(state);
    throw gauge.exceeded();
  }

  /** Makes a call the oversize one, unless another is. */
  #leavePool(share: Share): void {
    if (oversize !== undefined) cutStalled(oversize.state);
    if (oversize !== undefined) return;
    oversize = { share, state: this.#state, bytes: share.amount };
    share.add(-share.amount);
  }

  /** An answer waits for its client, until it is left. */
  enter(answer: SlowAnswer): void {
    const { pool, slow } = this.#state;
    if (slow.has(answer)) return;
    const share = pool.open(this.#holder);
    share.onCut(() => answer.cut(displaced(pool.capacity)));
    slow.set(answer, share);
  }

  leave(answer: SlowAnswer): void {
    const { slow } = this.#state;
    slow.get(answer)?.close();
    slow.delete(answer);
  }

  /** Returns what a call is told that finds no room. */
  exceeded(): LedgerError {
    return refused("OVERLOADED", `the server holds too many bytes of ${this.#what}`, {
      limit: this.#state.pool.capacity,
      remedy: "retry later",
      retryAfterMs: 500,
    });
  }
}

function cutStalled({ slow }: BudgetState): void {
  const before = performance.now() - limits.answerStalledMs;
  for (const answer of [...slow.keys()]) if (answer.takenMs < before) answer.cut(notTaken());
}

function notTaken(): ConnectError {
  const text = `the client took nothing for ${limits.answerStalledMs} ms, and other clients need the capacity`;
  return toConnectError(refused("ANSWER_NOT_TAKEN", text, { limit: limits.answerStalledMs }));
}

/** Not OVERLOADED, which would say of an append that nothing was written. */
function displaced(limit: number): ConnectError {
  const text =
    "this caller has the most bytes of answers on their way, and another caller needs the capacity";
  return toConnectError(refused("ANSWER_NOT_TAKEN", text, { limit }));
}

/** Returns the budget of requests that are in memory because they are not complete, all connections together. */
export function requestBudget(): ByteBudget {
  return ByteBudget.scaled(shares.bodiesBytes, limits.bodiesBytesMax, "unfinished requests");
}

/** Returns the budget of answers that are being read or have not been taken by their clients, all connections together. */
export function answerBudget(what = "answers on their way"): ByteBudget {
  return ByteBudget.scaled(shares.answersBytes, limits.answersBytesMax, what);
}

/**
 * What one call holds. Of an answer that is its entries, from when they are read until the client has taken the answer, has
 * gone, or is given up; the copies that are made to send them are pieces, and do not count. Who is refused either closes the
 * account, or gives back what found no room by a negative number and goes on with what it has.
 */
export class ByteAccount {
  readonly #share: Share;
  /** Counts further bytes. Throws UNAVAILABLE if there is no room for this caller; they are counted all the same. */
  readonly add: (bytes: number) => void;

  constructor(share: Share, add: (bytes: number) => void) {
    this.#share = share;
    this.add = add;
  }

  /** Counts that this many bytes are held now. Throws like {@link add}. */
  set(bytes: number): void {
    const held = oversize?.share === this.#share ? oversize.bytes : this.#share.amount;
    if (bytes !== held) this.add(bytes - held);
  }

  /** As {@link Share.onCut}. */
  onCut(cut: (() => void) | undefined): void {
    this.#share.onCut(cut);
  }

  /** Gives everything back. Idempotent. */
  close(): void {
    if (oversize?.share === this.#share) oversize = undefined;
    this.#share.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
