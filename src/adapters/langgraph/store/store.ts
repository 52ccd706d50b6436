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
  type SearchItem,
  type SearchOperation,
  validateNamespace,
} from "@langchain/langgraph-checkpoint";
import { type LedgerClient, type NewValue, readFailure } from "../../../client/index.ts";
import { checkOptions, flag, nested, text, type OptionRules } from "../../../client/options.ts";
import { quote } from "../../../core/errors.ts";
import { adapterRules, type AdapterOptions, connect } from "../../connect.ts";
import { requireConfirmed } from "../../erase.ts";
import { eraseLateWrites, type Fence } from "../../fence.ts";
import { currentFence } from "../run-fence.ts";
import { checkCount, checkMinutes, checkOperation, checkPaths } from "./check-operation.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { callsMax } from "../../concurrently.ts";
import { deleteItem } from "./deletion.ts";
import { isExpired, refresh } from "./expiry.ts";
import type { FilterRules } from "./filter.ts";
import type { Ranking } from "./item-index.ts";
import { currentItem, itemOf } from "./items.ts";
import { contextOf, entryKeyOf } from "./layout.ts";
import { listNamespaces } from "./namespaces.ts";
import { searchItems } from "./search.ts";
import { sweep } from "./sweep.ts";
import { hasDirection, type Vectors, Version } from "./version.ts";

export type LedgerStoreOptions = AdapterOptions & {
  /** As for `InMemoryStore`. Without `embeddings`, a query ranks by the words of `fields`. */
  readonly index?: Partial<IndexConfig>;
  /** The name under which vectors are stored: `langgraph` unless set. Only vectors of the same name are compared. */
  readonly vectorModel?: string;
  /** False to keep the versions of a deleted item in the ledger. */
  readonly erase?: boolean;
  /** How long a query waits for an incomplete index before it fails: 30,000 unless set. */
  readonly indexWaitMs?: number;
  /** As for `PostgresStore`. */
  readonly ttl?: TtlOptions;
  /** Whose answers filters give where LangGraph's stores disagree: `postgres` unless set. */
  readonly filterRules?: FilterRules;
};

interface TtlOptions {
  /** Minutes, for a put without a TTL of its own. */
  readonly defaultTtl?: number;
  /** True to start an item's TTL again when a read returns it. */
  readonly refreshOnRead?: boolean;
  /** Erases expired items at this interval, until `stop`. */
  readonly sweepIntervalMinutes?: number;
}

/** `ttl` is in minutes. */
type Put = PutOperation & { readonly options?: { readonly ttl?: number } };
type SearchOptions = Parameters<BaseStore["search"]>[1];
type ListOptions = Parameters<BaseStore["listNamespaces"]>[0];

const optionRules: OptionRules<LedgerStoreOptions> = {
  ...adapterRules,
  index: nested({ dims: true, embeddings: true, fields: true }),
  vectorModel: text,
  erase: flag,
  indexWaitMs: true,
  ttl: true,
  filterRules: true,
};
const ttlRules: OptionRules<TtlOptions> = {
  defaultTtl: true,
  refreshOnRead: flag,
  sweepIntervalMinutes: true,
};
const putRules: OptionRules<Put["options"]> = { ttl: true };
const searchRules: OptionRules<SearchOptions> = { filter: true, query: true, limit: true, offset: true };
const listRules: OptionRules<ListOptions> = {
  prefix: true,
  suffix: true,
  maxDepth: true,
  limit: true,
  offset: true,
};

/** Timers fire at once for a longer delay. */
const delayMsMax = 2 ** 31 - 1;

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
  readonly #ttl: TtlOptions;
  readonly #filterRules: FilterRules;
  #sweeper: ReturnType<typeof setInterval> | undefined;
  #runningSweep: Promise<unknown> | undefined;

  constructor(options: LedgerStoreOptions) {
    super();
    checkOptions("LedgerStore", options, optionRules);
    this.#ledger = connect(options);
    this.#prefix = options.prefix ?? "langgraph-store/";
    if (!this.#prefix.endsWith("/"))
      throw new RangeError(
        `prefix is ${quote(this.#prefix)}: end it with a slash, or the store finds the items of other stores`,
      );
    this.#ttl = options.ttl ?? {};
    if (typeof this.#ttl !== "object")
      throw new TypeError(`ttl is of type ${typeof this.#ttl}: give an object, such as { defaultTtl: 60 }`);
    checkOptions("the ttl of LedgerStore", this.#ttl, ttlRules);
    checkMinutes("ttl.defaultTtl", this.#ttl.defaultTtl);
    checkMinutes("ttl.sweepIntervalMinutes", this.#ttl.sweepIntervalMinutes, 0);
    this.#filterRules = options.filterRules ?? "postgres";
    if (!["postgres", "in-memory"].includes(this.#filterRules))
      throw new RangeError(
        `filterRules is ${JSON.stringify(this.#filterRules)}: give "postgres" or "in-memory"`,
      );
    checkPaths("index.fields", options.index?.fields);
    this.#embeddings = options.index?.embeddings;
    this.#paths = options.index?.fields ?? ["$"];
    this.#vectorModel = options.vectorModel ?? "langgraph";
    this.#erases = options.erase ?? true;
    this.#indexWaitMs = options.indexWaitMs ?? 30_000;
    checkCount("indexWaitMs", this.#indexWaitMs);
    this.start();
  }

  /** Sweeps at `ttl.sweepIntervalMinutes`, as a new store does. The timer does not keep the process alive. */
  override start(): void {
    const minutes = this.#ttl.sweepIntervalMinutes;
    if (!minutes || this.#sweeper !== undefined) return;
    const sweepOnce = (): void => {
      this.#runningSweep ??= this.sweepExpiredItems()
        .catch((error: unknown) =>
          // oxlint-disable-next-line no-console -- nobody awaits this sweep
          console.warn(`converge-ledger: a sweep of expired items failed: ${readFailure(error).message}`),
        )
        .finally(() => (this.#runningSweep = undefined));
    };
    this.#sweeper = setInterval(sweepOnce, Math.min(minutes * 60_000, delayMsMax));
    (this.#sweeper as { unref?: () => void }).unref?.();
  }

  /** Stops sweeping, and waits for a sweep that has begun. */
  override async stop(): Promise<void> {
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
    await this.#runningSweep;
  }

  /** Erases the expired items with all their versions, and returns their number. With the option `erase` false, it is 0. */
  async sweepExpiredItems(): Promise<number> {
    return this.#erases ? await sweep(this.#ledger, this.#prefix) : 0;
  }

  override async put(
    namespace: string[],
    key: string,
    value: NonNullable<Put["value"]>,
    index?: Put["index"],
    options?: Put["options"],
  ): Promise<void> {
    checkOptions("LedgerStore.put", options, putRules);
    validateNamespace(namespace);
    const put: Put = {
      namespace,
      key,
      value,
      ...(index !== undefined && { index }),
      ...(options && { options }),
    };
    await this.batch([put]);
  }

  override async search(namespacePrefix: string[], options?: SearchOptions): Promise<SearchItem[]> {
    checkOptions("LedgerStore.search", options, searchRules);
    return await super.search(namespacePrefix, options);
  }

  override async listNamespaces(options?: ListOptions): Promise<string[][]> {
    checkOptions("LedgerStore.listNamespaces", options, listRules);
    return await super.listNamespaces(options);
  }

  /** Returns the id of the context that has a namespace's items. */
  contextOf(namespace: readonly string[]): string {
    return contextOf(this.#prefix, namespace);
  }

  /** As in LangGraph's own stores, reads see the state before the batch, and the last put of an item counts. */
  async batch<Op extends Operation[]>(operations: Op): Promise<OperationResults<Op>> {
    const fence = currentFence();
    for (const operation of operations) checkOperation(this.#prefix, operation);
    const changes = this.#changesOf(operations.filter((operation) => "value" in operation));
    const results = await inLanes(operations, callsMax, (operation) => this.#answer(operation));
    const vectors = await this.#embed(changes.flatMap(({ version }) => version?.texts ?? []));
    const byContext = new Map<string, Change[]>(changes.map(({ context }) => [context, []]));
    for (const change of changes) byContext.get(change.context)?.push(change);
    const unconfirmed = await inLanes([...byContext], callsMax, ([context, own]) =>
      this.#apply(context, own, vectors, fence),
    );
    requireConfirmed(unconfirmed.flat(), "delete again later to erase the item's key too");
    return results as OperationResults<Op>;
  }

  #changesOf(puts: readonly Put[]): Change[] {
    const changes = new Map<string, Change>();
    for (const put of puts) {
      const [context, { key }] = [this.contextOf(put.namespace), put];
      const ttl = put.options?.ttl ?? this.#ttl.defaultTtl;
      checkMinutes("ttl", ttl);
      const version = put.value === null ? undefined : new Version(put, this.#paths, ttl);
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
    if (entry === undefined || (await isExpired(this.#ledger, { context, entry }))) return null;
    if (this.#ttl.refreshOnRead) await refresh(this.#ledger, [{ context, entry }]);
    return await itemOf(this.#ledger, operation.namespace, { context, entry });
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
      filterRules: this.#filterRules,
      indexWaitMs: this.#indexWaitMs,
      refreshes: this.#ttl.refreshOnRead ?? false,
    };
    return await searchItems(scope, query ? await this.#rankingOf(query) : undefined, offset, limit);
  }

  async #rankingOf(query: string): Promise<Ranking | undefined> {
    if (this.#embeddings === undefined) return { text: query };
    const vector = await this.#embeddings.embedQuery(query);
    return hasDirection(vector) ? { vector, vectorModel: this.#vectorModel } : undefined;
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
  async #apply(
    context: string,
    changes: readonly Change[],
    vectors: Vectors,
    fence: Fence | undefined,
  ): Promise<string[]> {
    const entries = await inLanes(changes, callsMax, async ({ key, version }) => {
      if (version === undefined) return [];
      return await version.entries(await currentItem(this.#ledger, context, await entryKeyOf(key)), vectors);
    });
    await this.#putUnlessLate(context, entries.flat(), fence);
    const unconfirmed = await inLanes(
      changes.filter(({ version }) => version === undefined),
      callsMax,
      async ({ key }) => await deleteItem(this.#ledger, context, await entryKeyOf(key), this.#erases),
    );
    return unconfirmed.flat();
  }

  /** A run whose thread is deleted leaves no memories. The put throws, because it may be a background task's for another thread. */
  async #putUnlessLate(
    context: string,
    entries: readonly NewValue[],
    fence: Fence | undefined,
  ): Promise<void> {
    if (entries.length === 0) return;
    if (fence === undefined || (await fence.isOpen())) {
      const sequences = (await this.#ledger.putBatch(context, entries)).map(({ sequence }) => sequence);
      if (fence === undefined || (await fence.isOpen())) return;
      await eraseLateWrites(this.#ledger, context, sequences);
    }
    throw new Error(
      `the item is not stored, because it comes from a run whose thread ${JSON.stringify(fence.contextId)} is erased: if a background task serves other threads too, start it outside the graph's nodes`,
    );
  }
}
