/**
 * LangGraph's memory across threads.
 *
 * @module
 */

import {
  BaseStore,
  type IndexConfig,
  type Operation,
  type OperationResults,
  type PutOperation,
  type SearchOperation,
} from "@langchain/langgraph-checkpoint";
import type { LedgerClient } from "../../../client/index.ts";
import { type AdapterOptions, connect } from "../../connect.ts";
import { quote } from "../../text.ts";
import { checkCount, checkOperation, checkPaths } from "./check-operation.ts";
import { concurrently } from "./concurrently.ts";
import { deleteItem, requireConfirmed } from "./deletion.ts";
import { currentItem, itemOf } from "./items.ts";
import { contextOf, entryKeyOf } from "./layout.ts";
import { listNamespaces } from "./namespaces.ts";
import { type Ranking, rankingByWords, searchItems } from "./search.ts";
import { hasDirection, type Vectors, Version } from "./version.ts";

export type LedgerStoreOptions = AdapterOptions & {
  /** As for `InMemoryStore`. Without `embeddings`, a query finds the words of `fields`. */
  readonly index?: Partial<IndexConfig>;
  /** The name under which vectors are stored: `langgraph` unless set. Only vectors of the same name are compared. */
  readonly vectorModel?: string;
  /** False to keep the versions of a deleted item in the ledger. */
  readonly erase?: boolean;
  /** How long a query waits for an incomplete index before it fails: 30,000 unless set. */
  readonly indexWaitMs?: number;
};

/** Without a version, a deletion. */
interface Change {
  readonly context: string;
  readonly key: string;
  readonly version: Version | undefined;
}

export class LedgerStore extends BaseStore {
  readonly #ledger: LedgerClient;
  readonly #prefix: string;
  readonly #embeddings: IndexConfig["embeddings"] | undefined;
  readonly #paths: readonly string[];
  readonly #vectorModel: string;
  readonly #erases: boolean;
  readonly #indexWaitMs: number;

  constructor(options: LedgerStoreOptions) {
    super();
    this.#ledger = connect(options);
    this.#prefix = options.prefix ?? "langgraph-store/";
    if (!this.#prefix.endsWith("/"))
      throw new RangeError(
        `prefix is ${quote(this.#prefix)}: end it with a slash, or the store finds the items of other stores`,
      );
    if ("ttl" in options)
      throw new TypeError(
        `items have no TTL: use the server's retention, such as serve --retain '${this.#prefix}*=30d'`,
      );
    checkPaths("index.fields", options.index?.fields);
    this.#embeddings = options.index?.embeddings;
    this.#paths = options.index?.fields ?? ["$"];
    this.#vectorModel = options.vectorModel ?? "langgraph";
    this.#erases = options.erase ?? true;
    this.#indexWaitMs = options.indexWaitMs ?? 30_000;
    checkCount("indexWaitMs", this.#indexWaitMs);
  }

  /** Returns the id of the context that has a namespace's items. */
  contextOf(namespace: readonly string[]): string {
    return contextOf(this.#prefix, namespace);
  }

  /** As in LangGraph's own stores, reads see the state before the batch, and the last put of an item counts. */
  async batch<Op extends Operation[]>(operations: Op): Promise<OperationResults<Op>> {
    for (const operation of operations) checkOperation(this.#prefix, operation);
    const changes = this.#changesOf(operations.filter((operation) => "value" in operation));
    const results = await concurrently(operations, (operation) => this.#answer(operation));
    const vectors = await this.#embed(changes.flatMap(({ version }) => version?.texts ?? []));
    const byContext = new Map<string, Change[]>(changes.map(({ context }) => [context, []]));
    for (const change of changes) byContext.get(change.context)?.push(change);
    const unconfirmed = await concurrently([...byContext], ([context, own]) =>
      this.#apply(context, own, vectors),
    );
    requireConfirmed(unconfirmed.flat());
    return results as OperationResults<Op>;
  }

  #changesOf(puts: readonly PutOperation[]): Change[] {
    const changes = new Map<string, Change>();
    for (const put of puts) {
      const [context, { key }] = [this.contextOf(put.namespace), put];
      const version = put.value === null ? undefined : new Version(put, this.#paths);
      changes.set(`${context}\n${key}`, { context, key, version });
    }
    return [...changes.values()];
  }

  async #answer(operation: Operation): Promise<unknown> {
    if ("value" in operation) return null;
    if ("namespacePrefix" in operation) return await this.#search(operation);
    if (!("namespace" in operation)) return await listNamespaces(this.#ledger, this.#prefix, operation);
    const context = this.contextOf(operation.namespace);
    const entry = await currentItem(this.#ledger, context, await entryKeyOf(operation.key));
    return entry === undefined ? null : await itemOf(this.#ledger, operation.namespace, { context, entry });
  }

  async #search({
    namespacePrefix,
    filter,
    query,
    offset = 0,
    limit = 10,
  }: SearchOperation): Promise<unknown> {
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

  async #rankingOf(query: string): Promise<Ranking> {
    if (this.#embeddings === undefined) return rankingByWords(query);
    const vector = await this.#embeddings.embedQuery(query);
    return hasDirection(vector) ? { vector, vectorModel: this.#vectorModel } : {};
  }

  async #embed(allTexts: readonly string[]): Promise<Vectors> {
    const model = this.#vectorModel;
    if (this.#embeddings === undefined || allTexts.length === 0) return { model, byText: new Map() };
    const texts = [...new Set(allTexts)];
    const vectors = await this.#embeddings.embedDocuments(texts);
    if (vectors.length !== texts.length)
      throw new RangeError(`index.embeddings returned ${vectors.length} vectors for ${texts.length} texts`);
    return { model, byText: new Map(texts.map((text, at) => [text, vectors[at] ?? []])) };
  }

  /** Returns a text for each node that has not confirmed an erasure. */
  async #apply(context: string, changes: readonly Change[], vectors: Vectors): Promise<string[]> {
    const entries = await concurrently(changes, async ({ key, version }) => {
      if (version === undefined) return [];
      return await version.entries(await currentItem(this.#ledger, context, await entryKeyOf(key)), vectors);
    });
    await this.#ledger.putBatch(context, entries.flat());
    const unconfirmed = await concurrently(
      changes.filter(({ version }) => version === undefined),
      async ({ key }) => await deleteItem(this.#ledger, context, await entryKeyOf(key), this.#erases),
    );
    return unconfirmed.flat();
  }
}
