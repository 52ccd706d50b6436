import { causesBytes } from "../../core/check-causes.ts";
import { entryBytes } from "../../core/entry.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import { refused } from "../../core/reasons.ts";
import { type Holder, type Share, SharedPool } from "../../core/shared-pool.ts";
import type { AppendInput } from "../../core/validate.ts";

/** What an entry counts as at least, so that no more of them wait here than for the disk. */
const waitingBytesMin = limits.lookUpBytesMax / limits.queuedEntriesMax;

/** The memory of a server's lookups of causes. Reads have their own pool, so that appends which wait cannot take their room. */
export class LookUpPools {
  readonly #waiting = new SharedPool(shares.lookUpBytes);
  readonly #reading = new SharedPool(shares.lookUpBytes);

  /** Takes room for an append that waits for a lookup. Throws UNAVAILABLE if there is none. */
  takeWaiting(holder: Holder, inputs: readonly AppendInput[]): Share {
    let bytes = 0;
    for (const { key, payload, metadata, causes } of inputs) {
      const size = entryBytes({ key, payload, metadata: [...metadata] }) + causesBytes(causes);
      bytes += Math.max(waitingBytesMin, size);
    }
    const share = this.#waiting.take(holder, bytes);
    if (share === undefined) throw overloaded("appends that wait for their causes");
    return share;
  }

  /** Runs one read, whose `hold` throws UNAVAILABLE if there is no room. */
  async read<Result>(
    holder: Holder,
    run: (hold: (bytes: number) => void) => Promise<Result>,
  ): Promise<Result> {
    using share = this.#reading.open(holder);
    return await run((bytes) => {
      if (!share.add(bytes)) throw overloaded("causes that are being read");
    });
  }
}

function overloaded(contents: string): LedgerError {
  return refused("OVERLOADED", `the server holds too many bytes of ${contents}`, {
    limit: shares.lookUpBytes,
    remedy: "retry later with the same idempotency_key",
    retryAfterMs: 200,
  });
}
