import { limits } from "../../../core/limits.ts";
import { shares } from "../../../core/memory-shares.ts";
import { refused } from "../../../core/reasons.ts";
import { type Holder, SharedPool } from "../../../core/shared-pool.ts";
import type { FollowEvent } from "./follow-port.ts";

export interface PageSize {
  readonly items: number;
  readonly bytes: number;
}

export const usualPage: PageSize = { items: 512, bytes: limits.watcherBufferBytes };
export const shortPage: PageSize = { items: 32, bytes: 16 * 1024 };
/** The objects of an event and of its message. */
const eventBytes = 1024;
/** A page of this size is never refused. */
const uncountedBytes = 64 * 1024;

/** The memory of pages that followers were given, until their clients have taken them and the next page is there. */
export class UntakenPages {
  readonly #pool: SharedPool;

  constructor(bytesMax: number = shares.answersBytes) {
    this.#pool = new SharedPool(bytesMax);
  }

  /** Pages get short long before the pool is full, so that only large entries can fill it. */
  get pageSize(): PageSize {
    return this.#pool.held > this.#pool.capacity / 16 ? shortPage : usualPage;
  }

  /** Counts a page until the returned function is called. Throws OVERLOADED if the caller has no room for it. */
  hold(holder: Holder | undefined, events: readonly FollowEvent[]): (() => void) | undefined {
    let bytes = 0;
    for (const { news } of events) bytes += eventBytes + (news.kind === "entry" ? news.entry.wire.length : 0);
    if (bytes <= uncountedBytes) return undefined;
    const share = this.#pool.take(holder, bytes);
    if (share !== undefined) return () => share.close();
    const limit = this.#pool.capacity;
    throw refused("OVERLOADED", `followers have not taken ${limit} bytes of entries yet`, {
      limit,
      remedy: "end followers that do not read, and continue with the last cursor",
      retryAfterMs: 1000,
    });
  }
}
