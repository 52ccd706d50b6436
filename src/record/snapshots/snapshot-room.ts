import { limits } from "../../core/limits.ts";
import { gauge } from "../../core/memory-gauge.ts";
import { shares } from "../../core/memory-shares.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";
import type { StoredEntry } from "../ledger/store-port.ts";

/** A snapshot of this size is never refused. */
const uncountedBytes = 64 * 1024;

export interface SnapshotShare extends Disposable {
  /** Counts a page that was read. Throws OVERLOADED if there is no room for it. */
  count(page: readonly StoredEntry[]): void;
}

/** The memory of running snapshots. Each counts as one block, or as its largest page, of which it keeps a few copies. */
export class SnapshotRoom {
  readonly #pool = new SharedPool(shares.answersBytes);

  open(holder: Holder | undefined): SnapshotShare {
    const pool = this.#pool;
    const share = pool.open(holder);
    let readBytes = 0;
    return {
      count(page) {
        let bytes = 0;
        for (const { wire } of page) bytes += wire.length;
        readBytes += bytes;
        if (readBytes <= uncountedBytes) return;
        const held = Math.max(share.amount, bytes, Math.min(readBytes, limits.snapshotBlockBytes));
        if (!share.add(held - share.amount))
          throw refused("OVERLOADED", `running snapshots hold ${pool.capacity} bytes of entries already`, {
            limit: pool.capacity,
            remedy: "retry later, with fewer snapshots at once",
            retryAfterMs: 1000,
          });
        if (pool.held > share.amount && !gauge.hasRoom(bytes, "shared")) throw gauge.exceeded();
      },
      [Symbol.dispose]: () => share.close(),
    };
  }
}
