import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.js";
import { findCheckpoint, newestCheckpoint } from "./checkpoints.js";
import { keyOf } from "./layout.js";
import { readStored } from "./writer.js";
export async function checkHistory(namespace, checkpointId, channels) {
    const { ledger, contextId } = namespace;
    let start;
    for await (const record of ledger.get(contextId, { key: erasureKey, newestFirst: true })) {
        if (!isErasureRecord(record))
            continue;
        start ??= await historyStart(namespace, checkpointId, channels);
        if (start === undefined || record.sequence < start)
            return;
        const { from, to } = erasedRangeOf(record);
        if (to >= start)
            throw new Error(`the history of channel ${channels.join(", ")} may need entries ${from} to ${to} of ${contextId}, which are erased: call deleteThread to begin the thread again`);
    }
}
async function historyStart(namespace, checkpointId, channels) {
    let entry = await (checkpointId === ""
        ? newestCheckpoint(namespace)
        : findCheckpoint(namespace, checkpointId));
    if (entry?.metadata["parent"] === undefined)
        return undefined;
    let start = entry.sequence;
    let withoutValue = channels;
    for (let id = entry.metadata["parent"]; id !== undefined; id = entry.metadata["parent"]) {
        // Writes can be stored long before their checkpoint, but not before the writes of its parent.
        const write = await firstWrite(namespace, id);
        if (write !== undefined && write.sequence < start)
            start = write.sequence;
        if (write !== undefined && withoutValue.length === 0)
            break;
        entry = await findCheckpoint(namespace, id);
        if (entry === undefined)
            return 0n;
        if (entry.sequence < start)
            start = entry.sequence;
        const { checkpoint, values } = await readStored(namespace, entry);
        withoutValue = withoutValue.filter((channel) => !Object.hasOwn(checkpoint.channel_values, channel) && !Object.hasOwn(values, channel));
    }
    return start;
}
async function firstWrite(namespace, checkpointId) {
    const key = await keyOf("write", namespace, checkpointId);
    for await (const entry of namespace.ledger.get(namespace.contextId, { key, limit: 1 }))
        return entry;
    return undefined;
}
