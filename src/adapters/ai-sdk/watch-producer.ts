/**
 * Follows a context, and tells the silence of its producer from that of the ledger.
 *
 * @module
 */

import type { LedgerClient, LedgerEntry } from "../../client/index.ts";
import { atMost } from "./at-most.ts";

export interface ProducerWatch {
  readonly after: bigint;
  /** Returns how long the next entry may take, or undefined if no producer runs. */
  readonly silenceMs: () => number | undefined;
  readonly signal: AbortSignal | undefined;
}

/** After an outage of the ledger, a producer needs this long at most to try again. */
const reconnectMs = 2500;

/** Yields entries as they arrive, and "silent" after each silence. Ends if entries are lost or the history is replaced. */
export async function* watchProducer(
  ledger: LedgerClient,
  contextId: string,
  { after, silenceMs, signal }: ProducerWatch,
): AsyncGenerator<LedgerEntry | "silent", void> {
  const left = new AbortController();
  const leave = (): void => left.abort();
  signal?.throwIfAborted();
  signal?.addEventListener("abort", leave);
  const items = ledger.watch(contextId, { after, signal: left.signal });
  let seen = after;
  // Waits while the ledger is away: its silence is not the producer's.
  const hasMore = async (): Promise<boolean> =>
    ((await ledger.last(contextId, { limit: 1 }))[0]?.sequence ?? 0n) > seen;
  try {
    for (let next = items.next(); ;) {
      const ms = silenceMs();
      const item = (await (ms === undefined ? next : atMost(ms, next)))?.value;
      if (item === undefined) {
        const isAlive =
          (await hasMore()) || (await atMost(Math.min(ms ?? 0, reconnectMs), next)) || (await hasMore());
        if (!isAlive) yield "silent";
        continue;
      }
      if (item.kind === "entry") {
        seen = item.entry.sequence;
        yield item.entry;
      } else if (item.kind !== "caught-up") return;
      next = items.next();
    }
  } finally {
    signal?.removeEventListener("abort", leave);
    leave();
  }
}
