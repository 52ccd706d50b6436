import { refused } from "../core/reasons.ts";
import type { ConnectError } from "@connectrpc/connect";
import type { LedgerError } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { type Holder, noHolder, type Share, SharedPool } from "../core/shared-pool.ts";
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
}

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
    this.#state = state ?? { pool: new SharedPool(bytesMax), slow: new Map() };
  }

  /** Of all callers. */
  get held(): number {
    return this.#state.pool.held;
  }

  /** Returns the same budget, with accounts and answers that count for `holder`. */
  of(holder: Holder): ByteBudget {
    return new ByteBudget(this.#state.pool.capacity, this.#what, holder, this.#state);
  }

  /** Returns the account of one call. */
  open(): ByteAccount {
    const { pool } = this.#state;
    const share = pool.open(this.#holder);
    return new ByteAccount(share, (change) => {
      if (change > 0 && pool.held + change > pool.capacity) this.#cutStalled();
      if (!share.add(change)) throw this.exceeded();
    });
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

  #cutStalled(): void {
    const before = performance.now() - limits.answerStalledMs;
    for (const answer of [...this.#state.slow.keys()]) if (answer.takenMs < before) answer.cut(notTaken());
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
  return new ByteBudget(limits.bodiesBytesMax, "unfinished requests");
}

/** Returns the budget of answers that are being read or have not been taken by their clients, all connections together. */
export function answerBudget(): ByteBudget {
  return new ByteBudget(limits.answersBytesMax, "answers on their way");
}

/**
 * What one call holds. Of an answer that is its entries, from when they are read until the client has taken the answer, has
 * gone, or is given up; the copies that are made to send them are pieces, and do not count. Who is refused either closes the
 * account, or gives back what found no room by a negative number and goes on with what it has.
 */
export class ByteAccount {
  readonly #share: Share;
  readonly #change: (bytes: number) => void;

  constructor(share: Share, change: (bytes: number) => void) {
    this.#share = share;
    this.#change = change;
  }

  /** Counts further bytes. Throws UNAVAILABLE if there is no room for this caller; they are counted all the same. */
  add(bytes: number): void {
    this.#change(bytes);
  }

  /** Counts that this many bytes are held now. Throws like {@link add}. */
  set(bytes: number): void {
    if (bytes !== this.#share.amount) this.add(bytes - this.#share.amount);
  }

  /** As {@link Share.onCut}. */
  onCut(cut: (() => void) | undefined): void {
    this.#share.onCut(cut);
  }

  /** Gives everything back. Idempotent. */
  close(): void {
    this.#share.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
