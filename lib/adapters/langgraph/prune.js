import { requireConfirmed, unconfirmedIn } from "../erase.js";
import { Fence } from "../fence.js";
import { findCheckpoint } from "./checkpoints.js";
import { stepRecordKey } from "./layout.js";
import { IncompleteCheckpointError, NeededEntries } from "./needed.js";
import { Outline } from "./outline.js";
import { isStranded } from "./stranded.js";
import { pruneReason } from "../../core/tidying.js";
const abandonedMs = 3_600_000;
const attemptsMax = 3;
export async function pruneThreads(threads) {
    const unconfirmed = [];
    for (const thread of threads) {
        const erase = async (range) => {
            const answer = await thread.ledger.erase(thread.contextId, range, { reason: pruneReason });
            unconfirmed.push(...unconfirmedIn(thread.contextId, answer));
        };
        for (let attempt = 1;; attempt++) {
            try {
                await pruneThread(thread, erase);
                break;
            }
            catch (error) {
                // Another prune may be about to erase the checkpoint, or its writer to store it again.
                if (!(error instanceof IncompleteCheckpointError) || attempt === attemptsMax)
                    throw error;
            }
        }
    }
    requireConfirmed(unconfirmed);
}
async function pruneThread(thread, erase) {
    const outline = new Outline(thread);
    await outline.readOn();
    const { end } = outline;
    const needed = new NeededEntries(outline);
    for (const { newest } of outline.namespaces.values()) {
        if (newest === undefined)
            continue;
        if (await needed.addIfComplete(newest))
            continue;
        if (await isStrandedCheckpoint(thread, newest))
            await erase({ from: newest.sequence, to: newest.sequence });
        // Throws, unless another prune has erased it.
        else
            await new NeededEntries(outline).add(newest);
        return await pruneThread(thread, erase);
    }
    await addDependencies(outline, needed, end);
    if (!outline.entries.some((entry) => isObsolete(outline, needed, entry)))
        return;
    if (await recordSteps(outline))
        needed.dropStepRecords();
    const fence = fenceOf(outline, needed);
    for (const { sequence } of fence)
        await erase({ from: sequence, to: sequence });
    await outline.readOn();
    for (const { checkpoints } of outline.namespaces.values())
        for (const checkpoint of checkpoints.values())
            if (checkpoint.sequence > end)
                await needed.add(checkpoint);
    await addDependencies(outline, needed, end);
    const entries = outline.entries.filter((entry) => entry.sequence <= end && !fence.has(entry));
    // From the end, so that a checkpoint is erased before its values and before the writes of its ancestors.
    for (const range of rangesOf(entries, (entry) => isObsolete(outline, needed, entry)).toReversed())
        await erase(range);
}
async function isStrandedCheckpoint(thread, checkpoint) {
    const namespace = { ...thread, name: checkpoint.namespace };
    const entry = await findCheckpoint(namespace, checkpoint.checkpointId);
    return entry?.sequence === checkpoint.sequence && (await isStranded(namespace, entry));
}
async function addDependencies(outline, needed, end) {
    await needed.addSubgraphStates();
    for (const entry of outline.entries)
        if (entry.kind === "write" && (entry.sequence > end || !isObsolete(outline, needed, entry)))
            await needed.addPiecesOf(entry);
    needed.addUsers();
}
async function recordSteps({ thread: { ledger, contextId }, entries }) {
    const fence = new Fence(ledger, contextId, entries.at(-1)?.sequence ?? 0n);
    const record = await ledger.stepRecord(contextId);
    const steps = record.trimEnd().split("\n").length - 1;
    const isShorter = entries.some(({ kind, metadata }) => kind === "steps" && Number(metadata["steps"]) > steps);
    if (steps === 0 || isShorter)
        return false;
    const metadata = { steps: String(steps) };
    return await fence.keeps([await ledger.put(contextId, stepRecordKey, record, { metadata })]);
}
function fenceOf(outline, needed) {
    const obsolete = outline.entries.filter((entry) => entry.kind === "checkpoint" && !needed.has(entry));
    return new Set(obsolete.filter((entry, at) => at === 0 || entry.checkpointId > newestIdOf(outline, entry)));
}
function isObsolete(outline, needed, entry) {
    if (needed.has(entry))
        return false;
    const { checkpoints, lastSequence } = outline.namespaceOf(entry);
    const isAbandoned = Date.now() - entry.timeMs > abandonedMs;
    switch (entry.kind) {
        case "checkpoint":
        case "steps":
            return true;
        case "write":
            return checkpoints.has(entry.checkpointId) || entry.checkpointId < newestIdOf(outline, entry);
        case "id":
        case "value":
            return entry.sequence < lastSequence || isAbandoned;
        case "parts": {
            const owner = outline.partOwners.get(entry.key);
            return owner === undefined ? isAbandoned : owner.kind !== "parts" && isObsolete(outline, needed, owner);
        }
        case "foreign":
            return false;
    }
}
function newestIdOf(outline, entry) {
    return outline.namespaceOf(entry).newest?.checkpointId ?? "";
}
function rangesOf(entries, isSelected) {
    const ranges = [];
    let open;
    for (const entry of entries) {
        if (!isSelected(entry))
            open = undefined;
        else if (open === undefined)
            ranges.push((open = { from: entry.sequence, to: entry.sequence }));
        else
            open.to = entry.sequence;
    }
    return ranges;
}
