import { BaseStore, validateNamespace, } from "@langchain/langgraph-checkpoint";
import { readFailure } from "../../../client/index.js";
import { checkOptions, flag, nested, text } from "../../../client/options.js";
import { quote } from "../../../core/errors.js";
import { adapterRules, connect } from "../../connect.js";
import { requireConfirmed } from "../../erase.js";
import { eraseLateWrites } from "../../fence.js";
import { currentFence } from "../run-fence.js";
import { checkCount, checkMinutes, checkOperation, checkPaths } from "./check-operation.js";
import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { deleteItem } from "./deletion.js";
import { isExpired, refresh } from "./expiry.js";
import { currentItem, itemOf } from "./items.js";
import { contextOf, entryKeyOf } from "./layout.js";
import { listNamespaces } from "./namespaces.js";
import { searchItems } from "./search.js";
import { sweep } from "./sweep.js";
import { hasDirection, Version } from "./version.js";
const optionRules = {
    ...adapterRules,
    index: nested({ dims: true, embeddings: true, fields: true }),
    vectorModel: text,
    erase: flag,
    indexWaitMs: true,
    ttl: true,
    filterRules: true,
};
const ttlRules = {
    defaultTtl: true,
    refreshOnRead: flag,
    sweepIntervalMinutes: true,
};
const putRules = { ttl: true };
const searchRules = { filter: true, query: true, limit: true, offset: true };
const listRules = {
    prefix: true,
    suffix: true,
    maxDepth: true,
    limit: true,
    offset: true,
};
const delayMsMax = 2 ** 31 - 1;
export class LedgerStore extends BaseStore {
    #ledger;
    #prefix;
    #embeddings;
    #paths;
    #vectorModel;
    #erases;
    #indexWaitMs;
    #ttl;
    #filterRules;
    #sweeper;
    #runningSweep;
    constructor(options) {
        super();
        checkOptions("LedgerStore", options, optionRules);
        this.#ledger = connect(options);
        this.#prefix = options.prefix ?? "langgraph-store/";
        if (!this.#prefix.endsWith("/"))
            throw new RangeError(`prefix is ${quote(this.#prefix)}: end it with a slash, or the store finds the items of other stores`);
        this.#ttl = options.ttl ?? {};
        if (typeof this.#ttl !== "object")
            throw new TypeError(`ttl is of type ${typeof this.#ttl}: give an object, such as { defaultTtl: 60 }`);
        checkOptions("the ttl of LedgerStore", this.#ttl, ttlRules);
        checkMinutes("ttl.defaultTtl", this.#ttl.defaultTtl);
        checkMinutes("ttl.sweepIntervalMinutes", this.#ttl.sweepIntervalMinutes, 0);
        this.#filterRules = options.filterRules ?? "postgres";
        if (!["postgres", "in-memory"].includes(this.#filterRules))
            throw new RangeError(`filterRules is ${JSON.stringify(this.#filterRules)}: give "postgres" or "in-memory"`);
        checkPaths("index.fields", options.index?.fields);
        this.#embeddings = options.index?.embeddings;
        this.#paths = options.index?.fields ?? ["$"];
        this.#vectorModel = options.vectorModel ?? "langgraph";
        this.#erases = options.erase ?? true;
        this.#indexWaitMs = options.indexWaitMs ?? 30_000;
        checkCount("indexWaitMs", this.#indexWaitMs);
        this.start();
    }
    start() {
        const minutes = this.#ttl.sweepIntervalMinutes;
        if (!minutes || this.#sweeper !== undefined)
            return;
        const sweepOnce = () => {
            this.#runningSweep ??= this.sweepExpiredItems()
                .catch((error) => 
            // oxlint-disable-next-line no-console -- nobody awaits this sweep
            console.warn(`converge-ledger: a sweep of expired items failed: ${readFailure(error).message}`))
                .finally(() => (this.#runningSweep = undefined));
        };
        this.#sweeper = setInterval(sweepOnce, Math.min(minutes * 60_000, delayMsMax));
        this.#sweeper.unref?.();
    }
    async stop() {
        clearInterval(this.#sweeper);
        this.#sweeper = undefined;
        await this.#runningSweep;
    }
    async sweepExpiredItems() {
        return this.#erases ? await sweep(this.#ledger, this.#prefix) : 0;
    }
    async put(namespace, key, value, index, options) {
        checkOptions("LedgerStore.put", options, putRules);
        validateNamespace(namespace);
        const put = {
            namespace,
            key,
            value,
            ...(index !== undefined && { index }),
            ...(options && { options }),
        };
        await this.batch([put]);
    }
    async search(namespacePrefix, options) {
        checkOptions("LedgerStore.search", options, searchRules);
        return await super.search(namespacePrefix, options);
    }
    async listNamespaces(options) {
        checkOptions("LedgerStore.listNamespaces", options, listRules);
        return await super.listNamespaces(options);
    }
    contextOf(namespace) {
        return contextOf(this.#prefix, namespace);
    }
    async batch(operations) {
        const fence = currentFence();
        for (const operation of operations)
            checkOperation(this.#prefix, operation);
        const changes = this.#changesOf(operations.filter((operation) => "value" in operation));
        const results = await inLanes(operations, callsMax, (operation) => this.#answer(operation));
        const vectors = await this.#embed(changes.flatMap(({ version }) => version?.texts ?? []));
        const byContext = new Map(changes.map(({ context }) => [context, []]));
        for (const change of changes)
            byContext.get(change.context)?.push(change);
        const unconfirmed = await inLanes([...byContext], callsMax, ([context, own]) => this.#apply(context, own, vectors, fence));
        requireConfirmed(unconfirmed.flat(), "delete again later to erase the item's key too");
        return results;
    }
    #changesOf(puts) {
        const changes = new Map();
        for (const put of puts) {
            const [context, { key }] = [this.contextOf(put.namespace), put];
            const ttl = put.options?.ttl ?? this.#ttl.defaultTtl;
            checkMinutes("ttl", ttl);
            const version = put.value === null ? undefined : new Version(put, this.#paths, ttl);
            changes.set(`${context}\n${key}`, { context, key, version });
        }
        return [...changes.values()];
    }
    async #answer(operation) {
        if ("value" in operation)
            return null;
        if ("namespacePrefix" in operation)
            return await this.#search(operation);
        if (!("namespace" in operation))
            return await listNamespaces(this.#ledger, this.#prefix, operation);
        const context = this.contextOf(operation.namespace);
        const entry = await currentItem(this.#ledger, context, await entryKeyOf(operation.key));
        if (entry === undefined || (await isExpired(this.#ledger, { context, entry })))
            return null;
        if (this.#ttl.refreshOnRead)
            await refresh(this.#ledger, [{ context, entry }]);
        return await itemOf(this.#ledger, operation.namespace, { context, entry });
    }
    async #search({ namespacePrefix, filter, query, offset = 0, limit = 10, }) {
        const prefix = this.contextOf(namespacePrefix);
        const scope = {
            ledger: this.#ledger,
            storePrefix: this.#prefix,
            prefix,
            filter: filter ?? {},
            filterRules: this.#filterRules,
            indexWaitMs: this.#indexWaitMs,
            refreshes: this.#ttl.refreshOnRead ?? false,
        };
        return await searchItems(scope, query ? await this.#rankingOf(query) : undefined, offset, limit);
    }
    async #rankingOf(query) {
        if (this.#embeddings === undefined)
            return { text: query };
        const vector = await this.#embeddings.embedQuery(query);
        return hasDirection(vector) ? { vector, vectorModel: this.#vectorModel } : undefined;
    }
    async #embed(allTexts) {
        const model = this.#vectorModel;
        if (this.#embeddings === undefined || allTexts.length === 0)
            return { model, byText: new Map() };
        const texts = [...new Set(allTexts)];
        const vectors = await this.#embeddings.embedDocuments(texts);
        if (vectors.length !== texts.length)
            throw new RangeError(`index.embeddings returned ${vectors.length} vectors for ${texts.length} texts`);
        return { model, byText: new Map(texts.map((text, at) => [text, vectors[at] ?? []])) };
    }
    async #apply(context, changes, vectors, fence) {
        const entries = await inLanes(changes, callsMax, async ({ key, version }) => {
            if (version === undefined)
                return [];
            return await version.entries(await currentItem(this.#ledger, context, await entryKeyOf(key)), vectors);
        });
        await this.#putUnlessLate(context, entries.flat(), fence);
        const unconfirmed = await inLanes(changes.filter(({ version }) => version === undefined), callsMax, async ({ key }) => await deleteItem(this.#ledger, context, await entryKeyOf(key), this.#erases));
        return unconfirmed.flat();
    }
    async #putUnlessLate(context, entries, fence) {
        if (entries.length === 0)
            return;
        if (fence === undefined || (await fence.isOpen())) {
            const sequences = (await this.#ledger.putBatch(context, entries)).map(({ sequence }) => sequence);
            if (fence === undefined || (await fence.isOpen()))
                return;
            await eraseLateWrites(this.#ledger, context, sequences);
        }
        throw new Error(`the item is not stored, because it comes from a run whose thread ${JSON.stringify(fence.contextId)} is erased: if a background task serves other threads too, start it outside the graph's nodes`);
    }
}
