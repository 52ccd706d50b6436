import { BaseCheckpointSaver, getCheckpointId, maxChannelVersion, TASKS, } from "@langchain/langgraph-checkpoint";
import { checkOptions, flag } from "../../client/options.js";
import { adapterRules, connect } from "../connect.js";
import { eraseContexts } from "../erase.js";
import { nameOf, requiredNameOf } from "../names.js";
import { userResolver } from "../user.js";
import { ChannelValues } from "./channel-values.js";
import { allCheckpointsOf, checkpointsOf, findCheckpoint, idOfEntry, isErased } from "./checkpoints.js";
import { matchesFilter } from "./filter.js";
import { emptyHistories, Histories } from "./histories.js";
import { checkpointKey, checkpointKeyPrefix } from "./layout.js";
import { checkSubgraphCheckpoints, checkSubgraphState, isSubgraphReplay, missingCheckpoint, } from "./lost-history.js";
import { MessageSerializer } from "./messages/serializer.js";
import { Outbox } from "./outbox.js";
import { OwnEntries } from "./own-entries.js";
import { ErasedPieceError } from "./piece-cache.js";
import { pruneThreads } from "./prune.js";
import { beginRun, enterRun, fenceOf, isOfRun } from "./run-fence.js";
import { snapshotChannels } from "./serialize.js";
import { readStored } from "./stored.js";
import { isStranded, newestUnstranded } from "./stranded.js";
import { labelsOfRun } from "./labels.js";
import { threadContexts } from "./threads.js";
import { userOfCheckpoint } from "./user.js";
import { nextVersion } from "./versions.js";
import { CheckpointWriter } from "./writer.js";
import { readWrites, serializeWrites } from "./writes.js";
const optionRules = {
    ...adapterRules,
    serde: true,
    shareLists: flag,
    userId: true,
};
const pruneRules = { strategy: true };
export class LedgerSaver extends BaseCheckpointSaver {
    #ledger;
    #prefix;
    #hasOwnSerde;
    #defaultSerde;
    #sharesLists;
    #own = new OwnEntries();
    #values = new ChannelValues();
    #histories = new Histories(this.#values);
    #writer;
    #userOf;
    constructor(options) {
        checkOptions("LedgerSaver", options, optionRules);
        const ledger = connect(options);
        super(options.serde);
        this.#ledger = ledger;
        this.#hasOwnSerde = options.serde !== undefined;
        this.#defaultSerde = this.#hasOwnSerde ? undefined : new MessageSerializer(this.serde);
        const { shareLists = true } = options;
        if (typeof shareLists !== "boolean")
            throw new TypeError(`shareLists is of type ${typeof shareLists}: give true or false`);
        this.#sharesLists = shareLists;
        const outbox = new Outbox(ledger, this.#own, (...call) => this.#histories.addOwn(...call));
        this.#writer = new CheckpointWriter(outbox, this.#values, (thread) => this.#histories.forget(thread));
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
        enterRun(config);
        const namespace = await this.#namespaceOf(config);
        const id = getCheckpointId(config);
        if (id !== "" && namespace.name === "" && isOfRun(config))
            await checkSubgraphCheckpoints(namespace, config);
        for (let found = await this.#find(namespace, id);;) {
            const [entry, writes] = found;
            beginRun(config, namespace, entry?.sequence ?? 0n);
            if (entry === undefined)
                break;
            const tuple = await unlessLost(namespace, entry, async () => this.#tupleOf(namespace, entry, await readStored(namespace, entry), writes));
            if (tuple !== undefined)
                return tuple;
            if (id !== "")
                break;
            found = [await newestUnstranded(namespace), undefined];
        }
        if (id === "")
            return undefined;
        if (isOfRun(config))
            throw missingCheckpoint(namespace, id);
        this.#writer.missing.noteNotFound(namespace, id);
        return undefined;
    }
    async *list(config, options = {}) {
        const before = getCheckpointId(options.before ?? {});
        const id = getCheckpointId(config);
        let left = options.limit ?? Infinity;
        if (left <= 0)
            return;
        for await (const thread of this.#threadsOf(config, options.filter)) {
            let laterParentId = "";
            for await (const entry of await entriesOf(thread, config)) {
                const isLater = before !== "" && idOfEntry(entry) >= before;
                if (isLater && isSubgraphReplay(config))
                    laterParentId = entry.metadata["parent"] ?? "";
                if (isLater || (id !== "" && idOfEntry(entry) !== id))
                    continue;
                const tuple = await unlessLost(thread, entry, async () => {
                    const stored = await readStored(thread, entry);
                    if (!matchesFilter(stored.metadata, options.filter ?? {}))
                        return undefined;
                    // The lists of old checkpoints would displace those that a running graph shares.
                    const namespace = await namespaceIn({ ...thread, sharesLists: false }, stored.checkpoint_ns);
                    return await this.#tupleOf(namespace, entry, stored);
                });
                if (tuple === undefined)
                    continue;
                checkSubgraphState(thread, laterParentId, tuple.checkpoint.id);
                laterParentId = "";
                yield tuple;
                left -= 1;
                if (left <= 0)
                    return;
            }
            checkSubgraphState(thread, laterParentId, "");
        }
    }
    async getDeltaChannelHistory(options) {
        const { config, channels } = options;
        // A subclass may change ids or values in `getTuple`, which LangGraph's own walk calls.
        const isOverridden = this.getTuple !== LedgerSaver.prototype.getTuple;
        const walked = isOverridden ? await super.getDeltaChannelHistory(options) : undefined;
        if (channels.length === 0 || config.configurable?.["thread_id"] === undefined)
            return walked ?? emptyHistories(channels);
        // Only this read notices erasures.
        const read = await this.#histories.read(await this.#namespaceOf(config), getCheckpointId(config), channels);
        return walked ?? read;
    }
    async put(config, checkpoint, metadata, newVersions = checkpoint.channel_versions) {
        const user = this.#userOf(config) ?? userOfCheckpoint(config, checkpoint, metadata);
        const [channels, namespace] = await Promise.all([
            snapshotChannels(this.#serializer(), checkpoint.channel_values),
            this.#noteGraph(config, checkpoint, metadata),
        ]);
        const thread_id = String(config.configurable?.["thread_id"]);
        const whole = { thread_id, checkpoint_ns: namespaceOfConfig(config) ?? "", checkpoint, metadata };
        const parentId = getCheckpointId(config);
        // Another serializer may encrypt, which the metadata of an entry would bypass.
        const labels = whole.checkpoint_ns === "" && !this.#hasOwnSerde ? labelsOfRun(config) : undefined;
        const fence = fenceOf(config, namespace.contextId);
        await this.#writer.put(namespace, { whole, channels, parentId, newVersions, user, labels, fence });
        fence?.noteCheckpoint(namespace, checkpoint.id);
        return configOf(whole, checkpoint.id);
    }
    async putWrites(config, writes, task, path = "") {
        const namespace = await this.#namespaceOf(config);
        const checkpointId = getCheckpointId(config);
        if (checkpointId === "")
            throw new TypeError("configurable.checkpoint_id is missing: give the config that put returned");
        const call = { checkpointId, task, path, writes: await serializeWrites(namespace, writes) };
        const fence = fenceOf(config, namespace.contextId);
        await this.#writer.putWrites(namespace, call, fence);
        fence?.noteWrites(task, writes);
    }
    async deleteThread(threadId) {
        await this.prune([threadId], { strategy: "delete" });
    }
    async prune(threadIds, options = {}) {
        if (typeof options !== "object")
            throw new TypeError(`options is of type ${typeof options}: give an object such as { strategy: "delete" }`);
        checkOptions("LedgerSaver.prune", options, pruneRules);
        const { strategy = "keep_latest" } = options;
        if (!Array.isArray(threadIds))
            throw new TypeError(`threadIds is of type ${typeof threadIds}: give an array of thread ids`);
        if (strategy !== "keep_latest" && strategy !== "delete")
            throw new RangeError(`strategy is ${JSON.stringify(strategy)}: give "keep_latest" or "delete"`);
        const contextIds = await Promise.all(threadIds.map((id) => this.contextOf(id)));
        const threads = contextIds.map((contextId) => this.#thread(contextId));
        try {
            if (strategy === "keep_latest")
                await pruneThreads(threads);
            else
                await eraseContexts(this.#ledger, contextIds, "thread deleted");
        }
        finally {
            // Not before, since a read during the erasure fills the caches again.
            for (const thread of threads) {
                if (strategy === "keep_latest")
                    this.#writer.forgetContents(thread);
                else
                    this.#writer.forget(thread);
            }
        }
    }
    async #noteGraph(config, checkpoint, metadata) {
        const namespace = await this.#namespaceOf(config);
        this.#values.deltaGraphs.note(namespace, checkpoint, metadata);
        return namespace;
    }
    async #find(namespace, id) {
        const own = id === "" ? await this.#readOwnNewest(namespace) : undefined;
        if (own !== undefined)
            return [own, []];
        const likelyId = id || this.#writer.newestId(namespace);
        const [entry, writes] = await Promise.all([
            id === "" ? this.#writer.readNewest(namespace) : findCheckpoint(namespace, id),
            likelyId ? readWrites(namespace, likelyId, this.#values) : undefined,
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
        const serde = this.#serializer();
        const sharesLists = this.#sharesLists && serde === this.#defaultSerde;
        return { ledger: this.#ledger, serde, contextId, sharesLists };
    }
    #serializer() {
        return this.serde === this.#defaultSerde?.inner ? this.#defaultSerde : this.serde;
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
        const [pendingWrites, { values, valueKeys }] = await Promise.all([
            writes ?? readWrites(namespace, checkpoint.id, this.#values),
            this.#values.readAll(namespace, stored.values),
        ]);
        checkpoint.channel_values = { ...checkpoint.channel_values, ...values };
        this.#writer.remember(namespace, entry.sequence, stored, valueKeys);
        this.#values.deltaGraphs.note(namespace, checkpoint, metadata);
        this.#values.addChains(namespace, entry.sequence, valueKeys);
        const tuple = { config: configOf(stored, checkpoint.id), checkpoint, metadata, pendingWrites };
        if (parentId === undefined)
            return tuple;
        if (checkpoint.v < 4)
            addPendingSends(checkpoint, await readWrites(namespace, parentId, this.#values));
        return { ...tuple, parentConfig: configOf(stored, parentId) };
    }
}
async function unlessLost(thread, entry, read) {
    try {
        return await read();
    }
    catch (error) {
        if (await isErased(thread, entry).catch(() => false))
            return undefined;
        const namespace = { ...thread, name: entry.key.slice(checkpointKeyPrefix.length) };
        if (error instanceof ErasedPieceError && (await isStranded(namespace, entry)))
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
function addPendingSends(checkpoint, parentWrites) {
    const sends = parentWrites.filter(([, channel]) => channel === TASKS);
    const versions = Object.values(checkpoint.channel_versions);
    checkpoint.channel_values[TASKS] = sends.map((write) => write[2]);
    checkpoint.channel_versions[TASKS] = versions.length === 0 ? 1 : maxChannelVersion(...versions);
}
