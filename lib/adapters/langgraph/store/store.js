import { BaseStore, } from "@langchain/langgraph-checkpoint";
import { connect } from "../../connect.js";
import { quote } from "../../text.js";
import { checkCount, checkOperation, checkPaths } from "./check-operation.js";
import { concurrently } from "./concurrently.js";
import { deleteItem, requireConfirmed } from "./deletion.js";
import { currentItem, itemOf } from "./items.js";
import { contextOf, entryKeyOf } from "./layout.js";
import { listNamespaces } from "./namespaces.js";
import { rankingByWords, searchItems } from "./search.js";
import { hasDirection, Version } from "./version.js";
export class LedgerStore extends BaseStore {
    #ledger;
    #prefix;
    #embeddings;
    #paths;
    #vectorModel;
    #erases;
    #indexWaitMs;
    constructor(options) {
        super();
        this.#ledger = connect(options);
        this.#prefix = options.prefix ?? "langgraph-store/";
        if (!this.#prefix.endsWith("/"))
            throw new RangeError(`prefix is ${quote(this.#prefix)}: end it with a slash, or the store finds the items of other stores`);
        if ("ttl" in options)
            throw new TypeError(`items have no TTL: use the server's retention, such as serve --retain '${this.#prefix}*=30d'`);
        checkPaths("index.fields", options.index?.fields);
        this.#embeddings = options.index?.embeddings;
        this.#paths = options.index?.fields ?? ["$"];
        this.#vectorModel = options.vectorModel ?? "langgraph";
        this.#erases = options.erase ?? true;
        this.#indexWaitMs = options.indexWaitMs ?? 30_000;
        checkCount("indexWaitMs", this.#indexWaitMs);
    }
    contextOf(namespace) {
        return contextOf(this.#prefix, namespace);
    }
    async batch(operations) {
        for (const operation of operations)
            checkOperation(this.#prefix, operation);
        const changes = this.#changesOf(operations.filter((operation) => "value" in operation));
        const results = await concurrently(operations, (operation) => this.#answer(operation));
        const vectors = await this.#embed(changes.flatMap(({ version }) => version?.texts ?? []));
        const byContext = new Map(changes.map(({ context }) => [context, []]));
        for (const change of changes)
            byContext.get(change.context)?.push(change);
        const unconfirmed = await concurrently([...byContext], ([context, own]) => this.#apply(context, own, vectors));
        requireConfirmed(unconfirmed.flat());
        return results;
    }
    #changesOf(puts) {
        const changes = new Map();
        for (const put of puts) {
            const [context, { key }] = [this.contextOf(put.namespace), put];
            const version = put.value === null ? undefined : new Version(put, this.#paths);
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
        return entry === undefined ? null : await itemOf(this.#ledger, operation.namespace, { context, entry });
    }
    async #search({ namespacePrefix, filter, query, offset = 0, limit = 10, }) {
        const prefix = this.contextOf(namespacePrefix);
        const scope = {
            ledger: this.#ledger,
            storePrefix: this.#prefix,
            prefix,
            filter: filter ?? {},
            indexWaitMs: this.#indexWaitMs,
        };
        return await searchItems(scope, query ? await this.#rankingOf(query) : {}, offset, limit);
    }
    async #rankingOf(query) {
        if (this.#embeddings === undefined)
            return rankingByWords(query);
        const vector = await this.#embeddings.embedQuery(query);
        return hasDirection(vector) ? { vector, vectorModel: this.#vectorModel } : {};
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
    async #apply(context, changes, vectors) {
        const entries = await concurrently(changes, async ({ key, version }) => {
            if (version === undefined)
                return [];
            return await version.entries(await currentItem(this.#ledger, context, await entryKeyOf(key)), vectors);
        });
        await this.#ledger.putBatch(context, entries.flat());
        const unconfirmed = await concurrently(changes.filter(({ version }) => version === undefined), async ({ key }) => await deleteItem(this.#ledger, context, await entryKeyOf(key), this.#erases));
        return unconfirmed.flat();
    }
}
