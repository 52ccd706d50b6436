import { eraseLateWrites } from "../fence.js";
import { nameOf } from "../names.js";
import { findCheckpoint, greatestId, lastCheckpoints } from "./checkpoints.js";
import { keepsState } from "./layout.js";
import { NeededEntries } from "./needed.js";
import { Outline } from "./outline.js";
import { isPruneRecord } from "./prune-record.js";
import { Recent } from "./recent.js";
import { erasuresOf } from "./stranded.js";
export function missingCheckpoint({ contextId }, id) {
    return new Error(`${contextId} has no checkpoint ${id}; it may be pruned: leave out checkpoint_id to continue the thread, or take one from getStateHistory`);
}
export class MissingCheckpoints {
    #known = new Recent(10_000);
    noteNotFound(namespace, id) {
        const place = placeOf(namespace, id);
        this.#known.set(place, this.#known.get(place) ?? "not found");
    }
    noteFound(namespace, id) {
        this.#known.delete(placeOf(namespace, id));
    }
    checkParent(namespace, parentId, whole) {
        const known = this.#known.get(placeOf(namespace, parentId));
        if (known === undefined)
            return;
        const { source, step } = { ...whole.metadata };
        if (known === "refused" || (source !== "loop" && step <= 0))
            this.#refuse(namespace, parentId, whole);
    }
    async checkAncestors(namespace, parentId, stored, { after, sequence }) {
        for await (const record of erasuresOf(namespace, after)) {
            if (record.sequence > sequence || !isPruneRecord(record))
                continue;
            if (await outlastsPrune(namespace, parentId, record.sequence))
                return;
            // Without the right to erase, it stays stranded.
            await eraseLateWrites(namespace.ledger, namespace.contextId, [sequence]).catch(() => { });
            this.#refuse(namespace, parentId, stored);
        }
    }
    #refuse(namespace, parentId, { checkpoint }) {
        this.#known.set(placeOf(namespace, checkpoint.id), "refused");
        throw missingCheckpoint(namespace, parentId);
    }
}
async function outlastsPrune(namespace, id, record) {
    if (greatestId(await lastCheckpoints(namespace, record)) === id)
        return true;
    const entry = await findCheckpoint(namespace, id);
    if (entry === undefined || entry.sequence > record)
        return entry !== undefined;
    const outline = new Outline(namespace);
    await outline.readOn(record);
    const needed = new NeededEntries(outline);
    for (const { newest } of outline.namespaces.values())
        if (newest)
            await needed.addIfComplete(newest);
    await needed.addSubgraphStates();
    const { size } = needed;
    const checkpoint = outline.namespaces.get(namespace.name)?.checkpoints.get(id);
    return checkpoint !== undefined && (await needed.addIfComplete(checkpoint)) && needed.size === size;
}
export async function checkSubgraphCheckpoints(thread, { configurable }) {
    const ids = (configurable?.["checkpoint_map"] ?? {});
    for (const [checkpointNs, id] of Object.entries(ids)) {
        if (checkpointNs === "" || !id)
            continue;
        if (!(await findCheckpoint({ ...thread, name: await nameOf(checkpointNs) }, id)))
            throw missingCheckpoint(thread, id);
    }
}
export function isSubgraphReplay({ configurable = {} }) {
    return (Boolean(configurable["__pregel_replay_state"]) && keepsState(String(configurable["checkpoint_ns"] ?? "")));
}
export function checkSubgraphState(thread, laterParentId, foundId) {
    if (laterParentId > foundId)
        throw new Error(`${thread.contextId} has no checkpoint ${laterParentId}, which a subgraph needs; it may be pruned: leave out checkpoint_id to continue the thread`);
}
function placeOf({ contextId, name }, id) {
    return `${contextId} ${name} ${id}`;
}
