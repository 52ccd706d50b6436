import { BaseCheckpointSaver, getCheckpointId, maxChannelVersion, TASKS, } from "@langchain/langgraph-checkpoint";
import { connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { nameOf, requiredNameOf } from "../names.js";
import { userResolver } from "../user.js";
import { ChannelValues } from "./channel-values.js";
import { allCheckpointsOf, checkpointsOf, findCheckpoint, idOfEntry, isErased } from "./checkpoints.js";
import { checkHistory } from "./erased-history.js";
import { matchesFilter } from "./filter.js";
import { checkpointKey } from "./layout.js";
import { Outbox } from "./outbox.js";
import { OwnEntries } from "./own-entries.js";
import { pruneThreads } from "./prune.js";
import { snapshotChannels } from "./serialize.js";
import { threadContexts } from "./threads.js";
import { userOfCheckpoint } from "./user.js";
import { nextVersion } from "./versions.js";
import { CheckpointWriter, readStored } from "./writer.js";
import { readWrites, writeEntries } from "./writes.js";
export class LedgerSaver extends BaseCheckpointSaver {
    #ledger;
    #prefix;
    #hasOwnSerde;
    #own = new OwnEntries();
    #outbox;
    #values = new ChannelValues();
    #writer;
    #userOf;
    constructor(options) {
        const ledger = connect(options);
        super(options.serde);
        this.#ledger = ledger;
        this.#hasOwnSerde = options.serde !== undefined;
        this.#outbox = new Outbox(ledger, this.#own);
        this.#writer = new CheckpointWriter(this.#outbox, this.#values);
        this.#prefix = options.prefix ?? "langgraph/";
        this.#userOf = userResolver(options.userId);
    }
    async contextOf(threadId) {
        const id = typeof threadId === "number" ? String(threadId) : threadId;
        return this.#prefix + (await requiredNameOf("configurable.thread_id", id));
    }
    getNextVersion(current) {
        return nextVersion(current);
    }
    async getTuple(config) {
        if (config.configurable?.["thread_id"] === undefined)
            return undefined;
        const namespace = await this.#namespaceOf(config);
        const id = getCheckpointId(config);
        for (;;) {
            const [entry, writes] = await this.#find(namespace, id);
            if (entry === undefined)
                return undefined;
            const tuple = await unlessErased(namespace, entry, async () => this.#tupleOf(namespace, entry, await readStored(namespace, entry), writes));
            if (tuple !== undefined)
                return tuple;
        }
    }
    async *list(config, options = {}) {
        const before = getCheckpointId(options.before ?? {});
        const id = getCheckpointId(config);
        let left = options.limit ?? Infinity;
        if (left <= 0)
            return;
        for await (const thread of this.#threadsOf(config, options.filter)) {
            for await (const entry of await entriesOf(thread, config)) {
                if ((before !== "" && idOfEntry(entry) >= before) || (id !== "" && idOfEntry(entry) !== id))
                    continue;
                const tuple = await unlessErased(thread, entry, async () => {
                    const stored = await readStored(thread, entry);
                    if (!matchesFilter(stored.metadata, options.filter ?? {}))
                        return undefined;
                    return await this.#tupleOf(await namespaceIn(thread, stored.checkpoint_ns), entry, stored);
                });
                if (tuple === undefined)
                    continue;
                yield tuple;
                left -= 1;
                if (left <= 0)
                    return;
            }
        }
    }
    async getDeltaChannelHistory(options) {
        const { config, channels } = options;
        const history = await super.getDeltaChannelHistory(options);
        // An erasure is recorded before it is carried out, so a check after the read misses none.
        if (channels.length > 0 && config.configurable?.["thread_id"] !== undefined)
            await checkHistory(await this.#namespaceOf(config), getCheckpointId(config), channels);
        return history;
    }
    async put(config, checkpoint, metadata, newVersions = checkpoint.channel_versions) {
        const user = this.#userOf(config) ?? userOfCheckpoint(config, checkpoint, metadata);
        const [channels, namespace] = await Promise.all([
            snapshotChannels(this.serde, checkpoint.channel_values),
            this.#namespaceOf(config),
        ]);
        const thread_id = String(config.configurable?.["thread_id"]);
        const whole = { thread_id, checkpoint_ns: namespaceOfConfig(config) ?? "", checkpoint, metadata };
        const parentId = getCheckpointId(config);
        await this.#writer.put(namespace, { whole, channels, parentId, newVersions, user });
        return configOf(whole, checkpoint.id);
    }
    async putWrites(config, writes, task, path = "") {
        const namespace = await this.#namespaceOf(config);
        const checkpointId = getCheckpointId(config);
        if (checkpointId === "")
            throw new TypeError("configurable.checkpoint_id is missing: give the config that put returned");
        const entries = await writeEntries(namespace, { checkpointId, task, path, writes });
        await this.#outbox.send(namespace.contextId, entries, { checkpointId });
    }
    async deleteThread(threadId) {
        await this.prune([threadId], { strategy: "delete" });
    }
    async prune(threadIds, options = {}) {
        if (typeof options !== "object")
            throw new TypeError(`options is of type ${typeof options}: give an object such as { strategy: "delete" }`);
        const { strategy = "keep_latest" } = options;
        if (!Array.isArray(threadIds))
            throw new TypeError(`threadIds is of type ${typeof threadIds}: give an array of thread ids`);
        if (strategy !== "keep_latest" && strategy !== "delete")
            throw new RangeError(`strategy is ${JSON.stringify(strategy)}: give "keep_latest" or "delete"`);
        const contextIds = await Promise.all(threadIds.map((id) => this.contextOf(id)));
        const threads = contextIds.map((contextId) => this.#thread(contextId));
        if (strategy === "keep_latest")
            return await pruneThreads(threads);
        for (const thread of threads)
            this.#writer.forget(thread);
        await eraseContexts(this.#ledger, contextIds, "thread deleted");
    }
    async #find(namespace, id) {
        const own = id === "" ? await this.#readOwnNewest(namespace) : undefined;
        if (own !== undefined)
            return [own, []];
        const likelyId = id || this.#writer.newestId(namespace);
        const [entry, writes] = await Promise.all([
            id === "" ? this.#writer.readNewest(namespace) : findCheckpoint(namespace, id),
            likelyId ? readWrites(namespace, likelyId) : undefined,
        ]);
        return [entry, entry !== undefined && idOfEntry(entry) === likelyId ? writes : undefined];
    }
    async #readOwnNewest(namespace) {
        const { contextId } = namespace;
        const expected = this.#own.newestCheckpoint(contextId, checkpointKey(namespace));
        if (expected === undefined)
            return undefined;
        const [last] = await this.#ledger.last(contextId, { limit: 1 });
        if (last?.sequence === expected.sequence && idOfEntry(last) === expected.id)
            return last;
        this.#own.forget(contextId);
        return undefined;
    }
    #thread(contextId) {
        return { ledger: this.#ledger, serde: this.serde, contextId };
    }
    async #namespaceOf(config) {
        const contextId = await this.contextOf(config.configurable?.["thread_id"]);
        return await namespaceIn(this.#thread(contextId), namespaceOfConfig(config) ?? "");
    }
    async *#threadsOf({ configurable }, filter = {}) {
        const threadId = configurable?.["thread_id"];
        if (threadId !== undefined)
            return yield this.#thread(await this.contextOf(threadId));
        for await (const contextId of threadContexts(this.#ledger, this.#prefix, this.#hasOwnSerde ? {} : filter))
            if (!contextId.includes("/", this.#prefix.length))
                yield this.#thread(contextId);
    }
    async #tupleOf(namespace, entry, stored, writes) {
        const { checkpoint, metadata } = stored;
        const parentId = entry.metadata["parent"];
        const [pendingWrites, ...values] = await Promise.all([
            writes ?? readWrites(namespace, checkpoint.id),
            ...Object.entries(stored.values).map(async ([channel, keys]) => [channel, await this.#values.read(namespace, keys)]),
        ]);
        checkpoint.channel_values = { ...checkpoint.channel_values, ...Object.fromEntries(values) };
        this.#writer.remember(namespace, entry.sequence, stored);
        const tuple = { config: configOf(stored, checkpoint.id), checkpoint, metadata, pendingWrites };
        if (parentId === undefined)
            return tuple;
        if (checkpoint.v < 4)
            await addPendingSends(namespace, checkpoint, parentId);
        return { ...tuple, parentConfig: configOf(stored, parentId) };
    }
}
async function unlessErased(thread, entry, read) {
    try {
        return await read();
    }
    catch (error) {
        if (await isErased(thread, entry).catch(() => false))
            return undefined;
        throw error;
    }
}
function namespaceOfConfig({ configurable }) {
    return configurable?.["checkpoint_ns"] ?? undefined;
}
async function namespaceIn(thread, checkpointNs) {
    return { ...thread, name: await nameOf(checkpointNs) };
}
function configOf({ thread_id, checkpoint_ns }, checkpoint_id) {
    return { configurable: { thread_id, checkpoint_ns, checkpoint_id } };
}
async function entriesOf(thread, config) {
    const checkpointNs = namespaceOfConfig(config);
    if (checkpointNs === undefined)
        return await allCheckpointsOf(thread);
    const namespace = await namespaceIn(thread, checkpointNs);
    if (getCheckpointId(config) === "")
        return checkpointsOf(namespace);
    const entry = await findCheckpoint(namespace, getCheckpointId(config));
    return entry === undefined ? [] : [entry];
}
async function addPendingSends(namespace, checkpoint, parentId) {
    const sends = (await readWrites(namespace, parentId)).filter(([, channel]) => channel === TASKS);
    const versions = Object.values(checkpoint.channel_versions);
    checkpoint.channel_values[TASKS] = sends.map((write) => write[2]);
    checkpoint.channel_versions[TASKS] = versions.length === 0 ? 1 : maxChannelVersion(...versions);
}
