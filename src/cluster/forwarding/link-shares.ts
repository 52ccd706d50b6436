import type { Clock } from "../../core/ports.ts";
import { type Holder, type Share, SharedPool } from "../../core/shared-pool.ts";
import { hasReason } from "../rules/failures.ts";

/** A cut frees a place here at once, and at the other node a little later, so one may not be enough. */
const cutsMax = 3;

/**
 * Counts the calls, or the streams, that callers have under way at other nodes. The cluster's own work has the same limits, so only
 * the refusal PEER_BUSY shows that a link is full.
 */
export class LinkShares {
  readonly #clock: Pick<Clock, "yield">;
  /** By node; dropped when they are found empty. */
  readonly #pools = new Map<string, SharedPool>();

  constructor(clock: Pick<Clock, "yield">) {
    this.#clock = clock;
  }

  /** Returns the share of one call or stream, to be closed at its end. */
  take(nodeId: string, holder: Holder | undefined): Share {
    const share = (this.#pools.get(nodeId) ?? this.#newPool(nodeId)).open(holder);
    share.add(1);
    return share;
  }

  /** Settles like `attempt`, which is repeated while the link is full and a call of a larger holder can be cut. */
  async withRoom<Result>(share: Share, attempt: () => Promise<Result>): Promise<Result> {
    for (let cuts = 0; ; cuts += 1) {
      try {
        return await attempt();
      } catch (error) {
        if (cuts >= cutsMax || !hasReason(error, "PEER_BUSY") || !share.displace()) throw error;
      }
      await this.#clock.yield();
    }
  }

  #newPool(nodeId: string): SharedPool {
    for (const [other, { held }] of this.#pools) if (held === 0) this.#pools.delete(other);
    const pool = new SharedPool(Number.POSITIVE_INFINITY);
    this.#pools.set(nodeId, pool);
    return pool;
  }
}
