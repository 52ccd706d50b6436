/**
 * Versions up to commit 5327396 take a context off the lists when a loaded record says `whole`, although entries are left.
 *
 * @module
 */

import { limits } from "../core/limits.ts";
import { erasuresOf } from "../damage/erasure-records.ts";
import { isDamage } from "../damage/verification-page.ts";
import type { StoredContext } from "../ledger/store-port.ts";
import type { ExpiryParts } from "./expired.ts";

/** Removes the mark of a whole erasure from each context whose records do not confirm it. Rejects with StoreError. */
export async function relistHidden(parts: ExpiryParts, signal: AbortSignal): Promise<void> {
  const { store, clock } = parts;
  for (let startAfter = ""; !signal.aborted; await clock.yield()) {
    const contexts = await store.list({ prefix: "", startAfter, limit: limits.listContextsMax });
    const erased = await store.erased(contexts.map(({ head }) => head.log));
    for (const context of contexts) {
      const { log } = context.head;
      const hiddenAt = erased.get(log)?.hiddenAt ?? 0;
      if (hiddenAt === 0 || signal.aborted) continue;
      if (await hasEntriesBefore(parts, context, hiddenAt))
        await store.erase([{ log, tombstones: [], wronglyHiddenAt: hiddenAt }]);
      await clock.yield();
    }
    const last = contexts.at(limits.listContextsMax - 1);
    if (last === undefined) return;
    startAfter = last.contextId;
  }
}

/** A damaged context stays as it is. */
async function hasEntriesBefore(
  { store, chains }: ExpiryParts,
  { contextId, head: { log } }: StoredContext,
  sequence: number,
): Promise<boolean> {
  try {
    const [record] = await Array.fromAsync(
      erasuresOf(store, { log, after: sequence - 1, through: sequence }),
    );
    return record !== undefined && !(await chains.reachesStart(contextId, log, record));
  } catch (error) {
    if (isDamage(error)) return false;
    throw error;
  }
}
