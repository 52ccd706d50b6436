import { type Erasure, erasureIn, retentionAuthor } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import type { RetentionRule } from "../../core/retention.ts";
import { erasuresOf } from "../damage/erasure-records.ts";
import { judgeRows } from "../damage/verification-rows.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import type { StoredContext } from "../ledger/store-port.ts";
import { type Due, nextRound } from "./context-schedule.ts";
import { applies, type RecordChains } from "./record-checks.ts";

export interface ExpiryParts extends Pick<LedgerCore, "store" | "clock" | "hasher"> {
  readonly chains: RecordChains;
}

export interface Expiry {
  readonly erasure: Omit<Erasure, "erasedAtNs"> | undefined;
  /** When the next entry reaches the age. */
  readonly due: Due;
}

/**
 * Returns the erasure of what a context has kept for too long, if there is any. Entries up to `oldThrough` are too old whatever their
 * times say. Reads those entries and few more. Rejects with StoreError.
 */
export async function expired(
  { store, clock, hasher, chains }: ExpiryParts,
  { contextId, head: { log, latest } }: StoredContext,
  { age, ageMs }: RetentionRule,
  oldThrough: number,
): Promise<Expiry> {
  const ageNs = BigInt(ageMs) * 1_000_000n;
  const beforeNs = clock.nowNs() - ageNs;
  let from = 1;
  for await (const earlier of erasuresOf(store, { log, after: 0, through: latest, newestFirst: true })) {
    if (earlier.by !== retentionAuthor && !earlier.isWhole) continue;
    if (!(await applies({ store, hasher }, contextId, log, earlier))) continue;
    if (await chains.reachesStart(contextId, log, earlier)) from = earlier.to + 1;
    break;
  }
  let [to, lastAtNs, isDue] = [0, 0n, false];
  const found = (due: Due): Expiry => {
    const reason = `older than ${age}`;
    const erasure = { from, to, lastAtNs, isWhole: to === latest, by: retentionAuthor, reason };
    return { erasure: isDue ? erasure : undefined, due };
  };
  // Of most contexts the first entry is too young.
  for (
    let after = from - 1, entriesMax = 1;
    after < latest;
    entriesMax = Math.min(8 * entriesMax, limits.readPageEntries)
  ) {
    const rows = await store.read({
      log,
      after,
      through: latest,
      entriesMax,
      bytesMax: limits.readPageBytes,
    });
    const verdicts = judgeRows(contextId, rows, hasher);
    for (const [index, row] of rows.entries()) {
      const { content, problem } = verdicts[index] ?? {};
      // The time of a damaged entry is not to be trusted: it goes with the next one.
      if (content === undefined || problem !== undefined) continue;
      const isRecord = erasureIn(row) !== undefined;
      if (!isRecord && row.sequence > oldThrough && content.appendedAtNs > beforeNs)
        return found(content.appendedAtNs + ageNs);
      [to, lastAtNs] = [row.sequence, content.appendedAtNs];
      isDue ||= !isRecord;
    }
    after = rows.at(-1)?.sequence ?? latest;
    await clock.yield();
  }
  if (!isDue && from > 1 && to === latest) {
    // Only records are left. If two servers have recorded the same erasure, the context is still listed.
    const [pending] = await store.pendingErasures({ log, sequence: 0 }, 1);
    if (pending?.log === log) return found(nextRound);
    isDue = ((await store.erased([log])).get(log)?.hiddenAt ?? 0) < latest;
  }
  // Damaged entries at the end may be repaired, which is no change of the context.
  return found(Math.max(to, from - 1) < latest ? nextRound : "never");
}
