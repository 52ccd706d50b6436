import { erasedRangeOf, erasureKey, isErasureRecord } from "../erase.js";
import { isLateWriteRecord } from "../fence.js";
import { checkpointsOf, findCheckpoint } from "./checkpoints.js";
import { isPruneRecord } from "./prune-record.js";
import { needsParent, readStored } from "./stored.js";
export async function isStranded(namespace, entry) {
    const { ledger, contextId } = namespace;
    let followsPrune = false;
    for await (const record of erasuresOf(namespace)) {
        // What a person has erased must not pass unnoticed.
        if (!isPruneRecord(record))
            return false;
        followsPrune ||= record.sequence < entry.sequence;
    }
    if (!followsPrune)
        return false;
    const stored = await readStored(namespace, entry);
    for (const key of Object.values(stored.values).flat())
        if ((await ledger.last(contextId, { key, limit: 1 })).length === 0)
            return true;
    const parentId = entry.metadata["parent"];
    return parentId !== undefined && needsParent(stored) && !(await findCheckpoint(namespace, parentId));
}
export async function newestUnstranded(namespace) {
    for await (const entry of checkpointsOf(namespace))
        if (!(await isStranded(namespace, entry)))
            return entry;
    return undefined;
}
export async function* erasuresOf({ ledger, contextId }, after = 0n) {
    for await (const record of ledger.get(contextId, { key: erasureKey, after, newestFirst: true })) {
        if (!isErasureRecord(record) || isLateWriteRecord(record))
            continue;
        const { from, to } = erasedRangeOf(record);
        if (!isPruneRecord(record) && from === 1 && BigInt(to) === record.sequence - 1n)
            return;
        yield record;
    }
}
