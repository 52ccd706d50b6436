/**
 * A branch that runs during a prune can append a checkpoint whose values or ancestors the prune erases. Its saver then stores it again
 * or takes it back, unless its process dies first. Such a *stranded* checkpoint was never acknowledged, and counts as absent.
 *
 * @module
 */

import type { LedgerEntry } from "../../client/index.ts";
import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.ts";
import { isLateWriteRecord } from "../fence.ts";
import { checkpointsOf, findCheckpoint } from "./checkpoints.ts";
import type { Namespace, Thread } from "./layout.ts";
import { isPruneRecord } from "./prune-record.ts";
import { needsParent, readStored } from "./stored.ts";

export async function isStranded(namespace: Namespace, entry: LedgerEntry): Promise<boolean> {
  const { ledger, contextId } = namespace;
  let followsPrune = false;
  for await (const record of erasuresOf(namespace)) {
    // What a person has erased must not pass unnoticed.
    if (!isPruneRecord(record)) return false;
    followsPrune ||= record.sequence < entry.sequence;
  }
  if (!followsPrune) return false;
  const stored = await readStored(namespace, entry);
  for (const key of Object.values(stored.values).flat())
    if ((await ledger.last(contextId, { key, limit: 1 })).length === 0) return true;
  const parentId = entry.metadata["parent"];
  return parentId !== undefined && needsParent(stored) && !(await findCheckpoint(namespace, parentId));
}

/** Returns undefined if all are stranded. */
export async function newestUnstranded(namespace: Namespace): Promise<LedgerEntry | undefined> {
  for await (const entry of checkpointsOf(namespace)) if (!(await isStranded(namespace, entry))) return entry;
  return undefined;
}

/** Yields the erasure records since the thread's id was last deleted, the newest first. */
export async function* erasuresOf(
  { ledger, contextId }: Thread,
  after = 0n,
): AsyncGenerator<LedgerEntry, void> {
  for await (const record of ledger.get(contextId, { key: erasureKey, after, newestFirst: true })) {
    if (!isErasureRecord(record) || isLateWriteRecord(record)) continue;
    const { from, to } = erasedRangeOf(record);
    if (!isPruneRecord(record) && from === 1 && BigInt(to) === record.sequence - 1n) return;
    yield record;
  }
}
