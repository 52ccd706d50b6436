import type { LedgerError } from "../../../core/errors.ts";
import { shares } from "../../../core/memory-shares.ts";
import { refused } from "../../../core/reasons.ts";
import { type Holder, SharedPool } from "../../../core/shared-pool.ts";

/** The contexts of one stream, as the server counts them. */
export interface WatchedByStream {
  /** Counts one more. Throws RESOURCE_EXHAUSTED if there is no room for its caller. */
  add(): void;
  /** The stream is over. Called once. */
  end(): void;
}

/** Counts what all streams over many contexts have in memory: each context costs some, also while it rests. */
export class ContextsWatched {
  readonly #pool: SharedPool;
  #streams = 0;

  constructor(contextsMax: number = shares.watchedContexts) {
    this.#pool = new SharedPool(contextsMax);
  }

  get streams(): number {
    return this.#streams;
  }

  get contexts(): number {
    return this.#pool.held;
  }

  /** Counts a stream. `cut` ends it when a caller that watches fewer contexts needs the room. */
  begin(holder: Holder | undefined, cut: (error: LedgerError) => void): WatchedByStream {
    const share = this.#pool.open(holder);
    this.#streams += 1;
    return {
      add: () => {
        if (share.amount === 0) share.onCut(() => cut(this.#full()));
        if (share.add(1)) return;
        share.add(-1);
        throw this.#full();
      },
      end: () => {
        this.#streams -= 1;
        share.close();
      },
    };
  }

  #full(): LedgerError {
    const { capacity: limit } = this.#pool;
    return refused("TOO_MANY_WATCHERS", `all streams together watch ${limit} contexts`, {
      value: limit,
      limit,
      remedy: "use FollowContexts, which has no such limit, or retry when other streams have ended",
    });
  }
}
