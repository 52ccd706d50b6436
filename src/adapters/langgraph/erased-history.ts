/**
 * A `DeltaChannel` is rebuilt from the writes of earlier checkpoints, back to one that has its value. An erased entry has no key, so
 * any erasure in that part of the thread may have removed a write. Only `prune` is known to spare the writes of the checkpoints that
 * it keeps.
 *
 * @module
 */

import type { LedgerEntry } from "../../client/index.ts";
import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.ts";
import { findCheckpoint, newestCheckpoint } from "./checkpoints.ts";
import { keyOf, type Namespace } from "./layout.ts";
import { hasValue, hasVersion, readStored } from "./writer.ts";

/** The reason in the erasure records of `prune`. */
export const pruneReason = "thread pruned";

interface History {
  /** No entry that was found of the history is before this sequence. */
  readonly start: bigint;
  /** An ancestor is missing, so the history may have had earlier entries. */
  readonly isOpen: boolean;
  /** The checkpoint itself is missing, or the ancestor before one in which a channel has a version but no value. */
  readonly isCut: boolean;
}

/** Throws if an erasure reaches into the history of these channels. An empty `checkpointId` means the newest checkpoint. */
export async function checkHistory(
  namespace: Namespace,
  checkpointId: string,
  channels: readonly string[],
): Promise<void> {
  const { ledger, contextId } = namespace;
  let history: History | undefined;
  let isPruned = false;
  for await (const record of ledger.get(contextId, { key: erasureKey, newestFirst: true })) {
    if (!isErasureRecord(record)) continue;
    history ??= await historyOf(namespace, checkpointId, channels, isPruneRecord(record));
    if (history === undefined) return;
    const start = history.isOpen && !isPruned ? 0n : history.start;
    if (record.sequence < start) return;
    if (isPruneRecord(record)) {
      // `prune` erases a checkpoint before the writes that it needs.
      if (history.isCut)
        throw new Error(
          `the history of channel ${channels.join(", ")} at checkpoint ${checkpointId} of ${contextId} was pruned: continue from a checkpoint that was kept`,
        );
      isPruned = true;
      continue;
    }
    const { from, to } = erasedRangeOf(record);
    if (to >= start)
      throw new Error(
        `the history of channel ${channels.join(", ")} may need entries ${from} to ${to} of ${contextId}, which are erased: call deleteThread to begin the thread again`,
      );
  }
}

/** Returns undefined if there is no history. */
async function historyOf(
  namespace: Namespace,
  checkpointId: string,
  channels: readonly string[],
  isAfterPrune: boolean,
): Promise<History | undefined> {
  let entry = await (checkpointId === ""
    ? newestCheckpoint(namespace)
    : findCheckpoint(namespace, checkpointId));
  // A prune may have erased the checkpoint after it was read.
  if (entry === undefined && checkpointId !== "" && isAfterPrune)
    return { start: 0n, isOpen: true, isCut: true };
  if (entry?.metadata["parent"] === undefined) return undefined;
  let start = entry.sequence;
  let stored = await readStored(namespace, entry);
  let withoutValue = channels;
  for (
    let id: string | undefined = entry.metadata["parent"];
    id !== undefined;
    id = entry.metadata["parent"]
  ) {
    // Writes can be stored long before their checkpoint, but not before the writes of its parent.
    const write = await firstWrite(namespace, id);
    if (write !== undefined && write.sequence < start) start = write.sequence;
    if (write !== undefined && withoutValue.length === 0) break;
    entry = await findCheckpoint(namespace, id);
    if (entry === undefined) {
      const child = stored;
      const isCut = withoutValue.some((channel) => hasVersion(child, channel) && !hasValue(child, channel));
      return { start, isOpen: true, isCut };
    }
    if (entry.sequence < start) start = entry.sequence;
    const parent = await readStored(namespace, entry);
    withoutValue = withoutValue.filter((channel) => !hasValue(parent, channel));
    stored = parent;
  }
  return { start, isOpen: false, isCut: false };
}

function isPruneRecord(entry: LedgerEntry): boolean {
  return isErasureRecord(entry) && entry.json<{ reason?: string }>().reason === pruneReason;
}

async function firstWrite(namespace: Namespace, checkpointId: string): Promise<LedgerEntry | undefined> {
  const key = await keyOf("write", namespace, checkpointId);
  for await (const entry of namespace.ledger.get(namespace.contextId, { key, limit: 1 })) return entry;
  return undefined;
}
