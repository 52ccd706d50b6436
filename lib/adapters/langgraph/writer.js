import { erasureKey } from "../erase.js";
import { isObject } from "../json.js";
import { KeyedSerialQueue } from "../../tasks/serial.js";
import { idEntry, idOfEntry, newestCheckpoint } from "./checkpoints.js";
import { checkpointKey, entryOf, valueOf } from "./layout.js";
import { piecesMax } from "./pieces.js";
import { Recent } from "./recent.js";
import { serialize } from "./serialize.js";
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
const rememberedMax = 10_000;
export class CheckpointWriter {
    #outbox;
    #values;
    #order = new KeyedSerialQueue();
    #parents = new Recent(rememberedMax);
    #newestIds = new Recent(rememberedMax);
    constructor(outbox, values) {
        this.#outbox = outbox;
        this.#values = values;
    }
    async put(namespace, added) {
        await this.#order.run(placeOf(namespace), async () => {
            const parent = this.#parents.get(placeOf(namespace, added.parentId));
            const ownFrom = await this.#append(namespace, added, parent);
            if (parent === undefined || parent.valueKeys.size === 0 || ownFrom <= parent.sequence + 1n)
                return;
            // Somebody else has appended since the parent. If that was an erasure, the values that were built on may be gone.
            const since = { key: erasureKey, after: parent.sequence, limit: 1 };
            if ((await namespace.ledger.last(namespace.contextId, since)).length === 0)
                return;
            this.forget(namespace);
            await this.#append(namespace, added, { ...parent, valueKeys: new Map() });
        });
    }
    remember(namespace, sequence, { checkpoint, values, text_versions }) {
        const parent = {
            sequence,
            versions: { ...checkpoint.channel_versions },
            valueKeys: new Map(Object.entries(values)),
            hasTextVersions: text_versions === true,
        };
        this.#parents.set(placeOf(namespace, checkpoint.id), parent);
    }
    forget(thread) {
        this.#values.forget(thread);
        for (const remembered of [this.#parents, this.#newestIds])
            remembered.deleteAll(`${thread.contextId} `);
    }
    newestId(namespace) {
        return this.#newestIds.get(placeOf(namespace));
    }
    async readNewest(namespace) {
        const entry = await newestCheckpoint(namespace);
        this.#newestIds.set(placeOf(namespace), entry === undefined ? "" : idOfEntry(entry));
        return entry;
    }
    async #append(namespace, added, parent) {
        const { stored, entries } = await this.#plan(namespace, added, parent);
        const { id } = stored.checkpoint;
        if (this.newestId(namespace) === undefined)
            await this.readNewest(namespace);
        const newest = this.newestId(namespace) ?? "";
        const facts = {
            id,
            ...(added.parentId === "" ? {} : { parent: added.parentId }),
            ...(newest > id ? { newest } : {}),
        };
        const serialized = await serialize(namespace.serde, "the metadata of the checkpoint", stored);
        const entry = entryOf(checkpointKey(namespace), serialized, facts);
        const own = await this.#outbox.send(namespace.contextId, [...entries, await idEntry(namespace, id, added.user), entry], { checkpointId: id, checkpointKey: checkpointKey(namespace) });
        if (id > newest)
            this.#newestIds.set(placeOf(namespace), id);
        this.remember(namespace, own.to, stored);
        return own.from;
    }
    async #plan(namespace, added, parent) {
        const { whole, newVersions } = added;
        const entries = [];
        const small = [];
        const large = [];
        for (const snapshot of added.channels) {
            const { channel } = snapshot;
            const isNew = Object.hasOwn(newVersions, channel);
            if (!isNew && hasOnlyNewValues(added))
                continue;
            if ("copy" in snapshot) {
                small.push([channel, snapshot.copy]);
                continue;
            }
            const earlier = parent?.valueKeys.get(channel) ?? [];
            const hasSameVersion = !isNew && parent?.versions[channel] === whole.checkpoint.channel_versions[channel];
            const { keys, entry } = await this.#values.plan(namespace, snapshot, earlier, hasSameVersion);
            large.push([channel, keys]);
            if (entry !== undefined)
                entries.push(entry);
        }
        const checkpoint = { ...whole.checkpoint, channel_values: Object.fromEntries(small) };
        const stored = { ...whole, checkpoint, values: Object.fromEntries(large) };
        return { stored: parent?.hasTextVersions ? { ...stored, text_versions: true } : stored, entries };
    }
}
function hasOnlyNewValues({ whole: { metadata }, parentId, channels }) {
    const isFirstInput = parentId === "" && metadata.source === "input" && metadata.step === -1;
    return isFirstInput && !channels.some(({ channel }) => channel === "__start__");
}
function placeOf({ contextId, name }, checkpointId = "") {
    return `${contextId} ${name} ${checkpointId}`;
}
