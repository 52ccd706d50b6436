import { erasedRangeOf, isErasureRecord } from "../erase.js";
import { isLateWriteRecord } from "../fence.js";
import { idOfEntry } from "./checkpoints.js";
import { isPruneRecord } from "./prune-record.js";
import { parentIdOf } from "./steps.js";
import { needsParent, readStored } from "./stored.js";
export async function checkHistory(namespace, steps, line) {
    const { target, channels, ancestors } = line;
    if (parentIdOf(target) === "" || !(await steps.hasErasures()))
        return;
    const earlier = ancestors.map(({ step }) => step);
    const bound = await steps.startOfWrites(earlier.at(-1) ?? target);
    const start = steps.firstSequenceOf(earlier, bound.start);
    // If an ancestor is missing, the history may have had earlier entries.
    let isOpen = bound.endedBy === "gap";
    const isCut = isOpen && (await needsMissingParent(namespace, line));
    for await (const record of steps.erasures()) {
        if (record.sequence < start && !isOpen)
            return;
        if (!isErasureRecord(record) || isLateWriteRecord(record))
            continue;
        const { from, to } = erasedRangeOf(record);
        if (isPruneRecord(record)) {
            // `prune` erases a checkpoint before its writes, so a line with all its checkpoints is whole.
            if (isCut || (await needsCheckpointIn(namespace, line, from, to)))
                throw prunedHistory(namespace, idOfEntry(target.checkpoint), channels);
            isOpen = false;
        }
        else if (isOpen || to >= start)
            throw new Error(`the history of channel ${channels.join(", ")} may need entries ${from} to ${to} of ${namespace.contextId}, which are erased: call deleteThread to begin the thread again`);
    }
}
export async function checkMissing(namespace, steps, checkpointId, channels) {
    for await (const record of steps.erasures()) {
        if (isPruneRecord(record))
            throw prunedHistory(namespace, checkpointId, channels);
        if (isErasureRecord(record))
            return;
    }
}
async function needsMissingParent(namespace, line) {
    const { step = line.target, channels = line.channels } = line.ancestors.at(-1) ?? {};
    return needsParent(await readStored(namespace, step.checkpoint), channels);
}
async function needsCheckpointIn(namespace, line, from, to) {
    let child = line.target;
    for (const { step, channels } of line.ancestors) {
        const { sequence } = step.checkpoint;
        if (sequence >= from && sequence <= to)
            return needsParent(await readStored(namespace, child.checkpoint), channels);
        child = step;
    }
    return false;
}
function prunedHistory({ contextId }, checkpointId, channels) {
    return new Error(`the history of channel ${channels.join(", ")} at checkpoint ${checkpointId} of ${contextId} was pruned: continue from a checkpoint that was kept`);
}
