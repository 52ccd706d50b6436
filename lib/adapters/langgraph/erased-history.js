import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.js";
import { findCheckpoint, newestCheckpoint } from "./checkpoints.js";
import { keyOf } from "./layout.js";
import { hasValue, hasVersion, readStored } from "./writer.js";
export const pruneReason = "thread pruned";
export async function checkHistory(namespace, checkpointId, channels) {
    const { ledger, contextId } = namespace;
    let history;
    let isPruned = false;
    for await (const record of ledger.get(contextId, { key: erasureKey, newestFirst: true })) {
        if (!isErasureRecord(record))
            continue;
        history ??= await historyOf(namespace, checkpointId, channels, isPruneRecord(record));
        if (history === undefined)
            return;
        const start = history.isOpen && !isPruned ? 0n : history.start;
        if (record.sequence < start)
            return;
        if (isPruneRecord(record)) {
            // `prune` erases a checkpoint before the writes that it needs.
            if (history.isCut)
                throw new Error(`the history of channel ${channels.join(", ")} at checkpoint ${checkpointId} of ${contextId} was pruned: continue from a checkpoint that was kept`);
            isPruned = true;
            continue;
        }
        const { from, to } = erasedRangeOf(record);
        if (to >= start)
            throw new Error(`the history of channel ${channels.join(", ")} may need entries ${from} to ${to} of ${contextId}, which are erased: call deleteThread to begin the thread again`);
    }
}
async function historyOf(namespace, checkpointId, channels, isAfterPrune) {
    let entry = await (checkpointId === ""
        ? newestCheckpoint(namespace)
        : findCheckpoint(namespace, checkpointId));
    // A prune may have erased the checkpoint after it was read.
    if (entry === undefined && checkpointId !== "" && isAfterPrune)
        return { start: 0n, isOpen: true, isCut: true };
    if (entry?.metadata["parent"] === undefined)
        return undefined;
    let start = entry.sequence;
    let stored = await readStored(namespace, entry);
    let withoutValue = channels;
    for (let id = entry.metadata["parent"]; id !== undefined; id = entry.metadata["parent"]) {
        // Writes can be stored long before their checkpoint, but not before the writes of its parent.
        const write = await firstWrite(namespace, id);
        if (write !== undefined && write.sequence < start)
            start = write.sequence;
        if (write !== undefined && withoutValue.length === 0)
            break;
        entry = await findCheckpoint(namespace, id);
        if (entry === undefined) {
            const child = stored;
            const isCut = withoutValue.some((channel) => hasVersion(child, channel) && !hasValue(child, channel));
            return { start, isOpen: true, isCut };
        }
        if (entry.sequence < start)
            start = entry.sequence;
        const parent = await readStored(namespace, entry);
        withoutValue = withoutValue.filter((channel) => !hasValue(parent, channel));
        stored = parent;
    }
    return { start, isOpen: false, isCut: false };
}
function isPruneRecord(entry) {
    return isErasureRecord(entry) && entry.json().reason === pruneReason;
}
async function firstWrite(namespace, checkpointId) {
    const key = await keyOf("write", namespace, checkpointId);
    for await (const entry of namespace.ledger.get(namespace.contextId, { key, limit: 1 }))
        return entry;
    return undefined;
}
