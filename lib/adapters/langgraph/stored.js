import { isObject } from "../json.js";
import { idOfEntry } from "./checkpoints.js";
import { valueOf } from "./layout.js";
import { piecesMax } from "./pieces.js";
export async function readStored(thread, entry) {
    const stored = await valueOf(thread, entry);
    if (isStored(stored))
        return stored;
    const parentId = entry.metadata["parent"];
    const goBack = parentId === undefined ? "" : `run the graph from checkpoint_id ${parentId}, or `;
    const fault = typeof stored === "string"
        ? `checkpoint ${idOfEntry(entry)} of ${thread.contextId} was stored without its values, because one of them could not be serialized`
        : `entry ${entry.sequence} of ${thread.contextId} is not a checkpoint`;
    throw new Error(`${fault}: ${goBack}call deleteThread`);
}
function isStored(stored) {
    if (!isObject(stored))
        return false;
    // `put` accepts undefined metadata, which a tuple that is copied from another saver may have.
    const { checkpoint_ns, checkpoint, metadata = {}, values } = stored;
    if (typeof checkpoint_ns !== "string" || !isObject(metadata) || !isObject(checkpoint))
        return false;
    if (!isObject(checkpoint["channel_values"]) || !isObject(checkpoint["channel_versions"]))
        return false;
    if (!isObject(values))
        return false;
    const lists = Object.values(values);
    if (!lists.every((keys) => Array.isArray(keys) && keys.length > 0 && keys.length <= piecesMax))
        return false;
    // A key that is named again would multiply the memory that its entry takes.
    const named = lists.flat();
    return new Set(named.filter((key) => typeof key === "string")).size === named.length;
}
export function hasValue({ checkpoint, values }, channel) {
    return Object.hasOwn(checkpoint.channel_values, channel) || Object.hasOwn(values, channel);
}
export function hasVersion({ checkpoint }, channel) {
    return Object.hasOwn(checkpoint.channel_versions, channel);
}
export function deltaChannelsOf({ metadata }) {
    return Object.keys(metadata?.counters_since_delta_snapshot ?? {});
}
export function needsParent(stored, channels = deltaChannelsOf(stored)) {
    return channels.some((channel) => hasVersion(stored, channel) && !hasValue(stored, channel));
}
