/**
 * Versions up to 0.2.0 take a context off the lists when a loaded record says `whole`, although entries are left.
 *
 * @module
 */

import { erasuresOf } from "../damage/erasure-records.ts";
import { unlessDamage } from "../damage/verification-page.ts";
import type { StoredContext } from "../ledger/store-port.ts";
import { type Due, nextRound, type ScheduleSpec } from "./context-schedule.ts";
import type { ExpiryParts } from "./expired.ts";
import { pendingRecords } from "./pending-records.ts";
import { checkedTime } from "./record-checks.ts";

const checksPerTurn = 32;

export const relistingMs = 3_600_000;

export const relistingSpec: ScheduleSpec = {
  name: "relisting",
  prefix: "",
  bucketMs: relistingMs,
  roundMs: relistingMs,
  isOnce: true,
};

/** Removes the mark of a whole erasure from each context whose records do not confirm it. Rejects with StoreError. */
export async function relistHidden(
  parts: ExpiryParts,
  contexts: readonly StoredContext[],
  signal: AbortSignal,
): Promise<Due[]> {
  const { store, clock } = parts;
  // Before `erased`: the eraser may be about to carry out a record.
  const pending = await pendingRecords(store, contexts);
  const erased = await store.erased(contexts.map(({ head }) => head.log));
  const results: Due[] = [];
  let checked = 0;
  for (const context of contexts) {
    const { log } = context.head;
    const hiddenAt = erased.get(log)?.hiddenAt ?? 0;
    // A damaged context stays as it is.
    const isWrong =
      hiddenAt > 0 &&
      !signal.aborted &&
      (await hasEntriesBefore(parts, context, hiddenAt).catch(unlessDamage));
    if (isWrong) await store.erase([{ log, tombstones: [], wronglyHiddenAt: hiddenAt }]);
    if (isWrong) results.push("handled");
    else results.push(pending.has(log) || signal.aborted ? nextRound : "never");
    if (hiddenAt > 0 && ++checked % checksPerTurn === 0) await clock.yield();
  }
  return results;
}

async function hasEntriesBefore(
  { store, hasher, chains }: ExpiryParts,
  { contextId, head: { log, latest } }: StoredContext,
  sequence: number,
): Promise<boolean> {
  const [record] = await Array.fromAsync(erasuresOf(store, { log, after: sequence - 1, through: sequence }));
  if (record !== undefined) return !(await chains.reachesStart(contextId, log, record));
  // Without a record it is the mark that is damaged, unless the entry is.
  return sequence > latest || (await checkedTime({ store, hasher }, contextId, log, sequence)) !== undefined;
}
