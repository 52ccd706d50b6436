import { unlessThrown } from "../../core/unless-thrown.js";
import { parseObject } from "../json.js";
import { idOf } from "../names.js";
import { userMetadataName } from "../user.js";
import { isErased } from "./checkpoints.js";
import { keepsState, keyOf, sendsChannel, stepRecordKey } from "./layout.js";
import { parseSharedValue, sharedType } from "./shared-value.js";
import { deltaChannelsOf, hasValue, hasVersion, readStored } from "./stored.js";
export class IncompleteCheckpointError extends Error {
    constructor({ thread }, { checkpointId }, missing) {
        super(`${thread.contextId} cannot be pruned: checkpoint ${checkpointId} needs ${missing}, which is erased: run the graph from an earlier checkpoint_id, or call deleteThread`);
    }
}
export class NeededEntries {
    #outline;
    #sequences = new Set();
    #keys = new Set([stepRecordKey]);
    #histories = new Set();
    #replayBounds = new Set();
    #stored = new Map();
    constructor(outline) {
        this.#outline = outline;
    }
    has({ sequence, key }) {
        return this.#sequences.has(sequence) || this.#keys.has(key);
    }
    async add(checkpoint) {
        try {
            await this.#addWithAncestors(checkpoint);
            return true;
        }
        catch (error) {
            if (await isErased(this.#outline.thread, checkpoint))
                return false;
            throw error;
        }
    }
    async addPiecesOf(write) {
        if (write.metadata["type"] !== sharedType)
            return;
        const { thread } = this.#outline;
        const entry = await this.#entryOf(write);
        if (entry === undefined)
            return;
        try {
            const payload = parseObject(await thread.ledger.read(thread.contextId, entry).bytes());
            const lists = unlessThrown(() => parseSharedValue(payload).lists) ?? [];
            for (const key of lists.flatMap(({ keys }) => keys))
                this.#keys.add(key);
        }
        catch (error) {
            // Another prune may have erased a large write and its parts.
            if (!(await isErased(thread, write)))
                throw error;
        }
    }
    addUsers() {
        const keys = new Map();
        for (const { kind, key, metadata } of this.#outline.entries) {
            const user = metadata[userMetadataName];
            if (kind === "id" && user !== undefined)
                keys.set(user, key);
        }
        for (const key of keys.values())
            this.#keys.add(key);
    }
    dropStepRecords() {
        this.#keys.delete(stepRecordKey);
    }
    async addSubgraphStates() {
        const { namespaces } = this.#outline;
        for (const [name, { checkpoints }] of namespaces) {
            if (!keepsState(idOf(name) ?? name))
                continue;
            const ids = [...checkpoints.keys()].toSorted();
            let next = 0;
            for (const bound of [...this.#replayBounds].toSorted()) {
                while (next < ids.length && (ids[next] ?? "") < bound)
                    next += 1;
                for (const id of ids.slice(Math.max(next - 1, 0), next + 1))
                    await this.addIfComplete(checkpoints.get(id));
            }
        }
    }
    async addIfComplete(checkpoint) {
        try {
            return await this.add(checkpoint);
        }
        catch (error) {
            if (error instanceof IncompleteCheckpointError)
                return false;
            throw error;
        }
    }
    get size() {
        return this.#sequences.size;
    }
    async #addWithAncestors(checkpoint) {
        const { checkpoints, firstWriteIds } = this.#outline.namespaceOf(checkpoint);
        let entry = checkpoint;
        let stored = await this.#addOne(entry);
        let channels = deltaChannelsOf(stored);
        for (;;) {
            const { sequence, checkpointId, metadata } = entry;
            const child = stored;
            // Older versions of LangGraph can write to a channel without giving it a version.
            const isWritten = (channel) => hasVersion(child, channel) || (firstWriteIds.get(channel) ?? checkpointId) < checkpointId;
            channels = channels.filter((channel) => !hasValue(child, channel) && isWritten(channel) && !this.#histories.has(`${sequence} ${channel}`));
            const parentId = metadata["parent"];
            if (channels.length === 0 || parentId === undefined)
                return;
            for (const channel of channels)
                this.#histories.add(`${sequence} ${channel}`);
            const parent = checkpoints.get(parentId);
            if (parent === undefined) {
                if (!channels.some((channel) => hasVersion(child, channel)))
                    return;
                throw new IncompleteCheckpointError(this.#outline, checkpoint, `its ancestor ${parentId}`);
            }
            entry = parent;
            stored = await this.#addOne(entry);
        }
    }
    async #addOne(entry) {
        const stored = this.#stored.get(entry) ?? (await this.#read(entry));
        this.#stored.set(entry, stored);
        const namespace = { ...this.#outline.thread, name: entry.namespace };
        this.#sequences.add(entry.sequence);
        for (const kind of ["id", "write"])
            this.#keys.add(await keyOf(kind, namespace, entry.checkpointId));
        for (const key of Object.values(stored.values).flat()) {
            if (!this.#outline.keys.has(key))
                throw new IncompleteCheckpointError(this.#outline, entry, `the entry ${key}`);
            this.#keys.add(key);
        }
        const parentId = entry.metadata["parent"];
        if (entry.namespace === "") {
            this.#replayBounds.add(entry.checkpointId);
            // LangGraph replays an update or a fork from its parent.
            const isCopy = ["update", "fork"].includes(stored.metadata?.source);
            if (isCopy && parentId !== undefined)
                this.#replayBounds.add(parentId);
        }
        // Before format 4, what was sent to nodes was kept only among the writes of the parent.
        const hasSends = this.#outline.namespaceOf(entry).firstWriteIds.has(sendsChannel);
        if (stored.checkpoint.v < 4 && parentId !== undefined && hasSends)
            this.#keys.add(await keyOf("write", namespace, parentId));
        return stored;
    }
    async #read(checkpoint) {
        const entry = await this.#entryOf(checkpoint);
        if (entry !== undefined)
            return await readStored(this.#outline.thread, entry);
        throw new IncompleteCheckpointError(this.#outline, checkpoint, `entry ${checkpoint.sequence}`);
    }
    async #entryOf({ sequence, key }) {
        const { ledger, contextId } = this.#outline.thread;
        for await (const entry of ledger.get(contextId, { key, after: sequence - 1n, before: sequence + 1n }))
            return entry;
        return undefined;
    }
}
