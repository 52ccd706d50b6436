/**
 * The checkpointer for LangGraph.
 *
 * @module
 */

import type { RunnableConfig } from "@langchain/core/runnables";
import {
  BaseCheckpointSaver,
  type ChannelVersions,
  type Checkpoint,
  type CheckpointListOptions,
  type CheckpointMetadata,
  type CheckpointPendingWrite,
  type CheckpointTuple,
  type DeltaChannelHistory,
  getCheckpointId,
  maxChannelVersion,
  type PendingWrite,
  type SerializerProtocol,
  TASKS,
} from "@langchain/langgraph-checkpoint";
import type { LedgerClient, LedgerEntry } from "../../client/index.ts";
import { checkOptions, flag, type OptionRules } from "../../client/options.ts";
import { adapterRules, type AdapterOptions, connect } from "../connect.ts";
import { eraseContexts } from "../erase.ts";
import { nameOf, requiredNameOf } from "../names.ts";
import { type UserOption, userResolver } from "../user.ts";
import { ChannelValues } from "./channel-values.ts";
import { allCheckpointsOf, checkpointsOf, findCheckpoint, idOfEntry, isErased } from "./checkpoints.ts";
import { matchesFilter } from "./filter.ts";
import { emptyHistories, Histories } from "./histories.ts";
import { checkpointKey, checkpointKeyPrefix, type Namespace, type Thread } from "./layout.ts";
import {
  checkSubgraphCheckpoints,
  checkSubgraphState,
  isSubgraphReplay,
  missingCheckpoint,
} from "./lost-history.ts";
import { MessageSerializer } from "./messages/serializer.ts";
import { Outbox } from "./outbox.ts";
import { OwnEntries } from "./own-entries.ts";
import { ErasedPieceError } from "./piece-cache.ts";
import { pruneThreads } from "./prune.ts";
import { beginRun, enterRun, fenceOf, isOfRun } from "./run-fence.ts";
import { snapshotChannels } from "./serialize.ts";
import { readStored, type Stored } from "./stored.ts";
import { isStranded, newestUnstranded } from "./stranded.ts";
import { labelsOfRun } from "./labels.ts";
import { threadContexts } from "./threads.ts";
import { userOfCheckpoint } from "./user.ts";
import { nextVersion } from "./versions.ts";
import { CheckpointWriter } from "./writer.ts";
import { readWrites, serializeWrites } from "./writes.ts";

type RunConfig = RunnableConfig & { readonly context?: RunnableConfig["configurable"] };

export type LedgerSaverOptions = AdapterOptions & {
  /** Takes the place of LangGraph's JSON serializer. */
  readonly serde?: SerializerProtocol;
  /** Whether subgraphs and writes name the lists that their thread has, instead of storing them again; true by default. */
  readonly shareLists?: boolean;
  /** The user, if the context, config and state of a run have no `userId` or `user_id`, or not the right one. */
  readonly userId?: UserOption<RunConfig>;
};

export interface PruneOptions {
  /** `keep_latest`, the default, keeps the newest checkpoint of each namespace. `delete` erases the whole thread. */
  readonly strategy?: "keep_latest" | "delete";
}

const optionRules: OptionRules<LedgerSaverOptions> = {
  ...adapterRules,
  serde: true,
  shareLists: flag,
  userId: true,
};
const pruneRules: OptionRules<PruneOptions> = { strategy: true };

export class LedgerSaver extends BaseCheckpointSaver {
  readonly #ledger: LedgerClient;
  readonly #prefix: string;
  /** Such a serializer may store other metadata than it returns. */
  readonly #hasOwnSerde: boolean;
  readonly #defaultSerde: MessageSerializer | undefined;
  readonly #sharesLists: boolean;
  readonly #own = new OwnEntries();
  readonly #values = new ChannelValues();
  readonly #histories = new Histories(this.#values);
  readonly #writer: CheckpointWriter;
  readonly #userOf: (config: RunConfig) => string | undefined;

  constructor(options: LedgerSaverOptions) {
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

  /** Returns the id of the context of a thread, to watch or prove it. */
  async contextOf(threadId: string | number): Promise<string> {
    const id = typeof threadId === "number" ? String(threadId) : threadId;
    return this.#prefix + (await requiredNameOf("configurable.thread_id", id));
  }

  /** Keeps the kind of `current`, so that a thread from another checkpointer continues and can go back. */
  override getNextVersion(current: string): string;
  override getNextVersion(current: number | undefined): number;
  override getNextVersion(current: number | string | undefined): number | string {
    return nextVersion(current);
  }

  async getTuple(config: RunnableConfig): Promise<CheckpointTuple | undefined> {
    if (config.configurable?.["thread_id"] === undefined) return undefined;
    enterRun(config);
    const namespace = await this.#namespaceOf(config);
    const id = getCheckpointId(config);
    if (id !== "" && namespace.name === "" && isOfRun(config))
      await checkSubgraphCheckpoints(namespace, config);
    for (let found = await this.#find(namespace, id); ;) {
      const [entry, writes] = found;
      beginRun(config, namespace, entry?.sequence ?? 0n);
      if (entry === undefined) break;
      const tuple = await unlessLost(namespace, entry, async () =>
        this.#tupleOf(namespace, entry, await readStored(namespace, entry), writes),
      );
      if (tuple !== undefined) return tuple;
      if (id !== "") break;
      found = [await newestUnstranded(namespace), undefined];
    }
    if (id === "") return undefined;
    if (isOfRun(config)) throw missingCheckpoint(namespace, id);
    this.#writer.missing.noteNotFound(namespace, id);
    return undefined;
  }

  async *list(config: RunnableConfig, options: CheckpointListOptions = {}): AsyncGenerator<CheckpointTuple> {
    const before = getCheckpointId(options.before ?? {});
    const id = getCheckpointId(config);
    let left = options.limit ?? Infinity;
    if (left <= 0) return;
    for await (const thread of this.#threadsOf(config, options.filter)) {
      let laterParentId = "";
      for await (const entry of await entriesOf(thread, config)) {
        const isLater = before !== "" && idOfEntry(entry) >= before;
        if (isLater && isSubgraphReplay(config)) laterParentId = entry.metadata["parent"] ?? "";
        if (isLater || (id !== "" && idOfEntry(entry) !== id)) continue;
        const tuple = await unlessLost(thread, entry, async () => {
          const stored = await readStored(thread, entry);
          if (!matchesFilter(stored.metadata, options.filter ?? {})) return undefined;
          // The lists of old checkpoints would displace those that a running graph shares.
          const namespace = await namespaceIn({ ...thread, sharesLists: false }, stored.checkpoint_ns);
          return await this.#tupleOf(namespace, entry, stored);
        });
        if (tuple === undefined) continue;
        checkSubgraphState(thread, laterParentId, tuple.checkpoint.id);
        laterParentId = "";
        yield tuple;
        left -= 1;
        if (left <= 0) return;
      }
      checkSubgraphState(thread, laterParentId, "");
    }
  }

  /** Throws if a part of the history may be erased. */
  override async getDeltaChannelHistory(options: {
    config: RunnableConfig;
    channels: string[];
  }): Promise<Record<string, DeltaChannelHistory>> {
    const { config, channels } = options;
    // A subclass may change ids or values in `getTuple`, which LangGraph's own walk calls.
    const isOverridden = this.getTuple !== LedgerSaver.prototype.getTuple;
    const walked = isOverridden ? await super.getDeltaChannelHistory(options) : undefined;
    if (channels.length === 0 || config.configurable?.["thread_id"] === undefined)
      return walked ?? emptyHistories(channels);
    // Only this read notices erasures.
    const read = await this.#histories.read(
      await this.#namespaceOf(config),
      getCheckpointId(config),
      channels,
    );
    return walked ?? read;
  }

  async put(
    config: RunnableConfig,
    checkpoint: Checkpoint,
    metadata: CheckpointMetadata,
    newVersions: ChannelVersions = checkpoint.channel_versions,
  ): Promise<RunnableConfig> {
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

  async putWrites(config: RunnableConfig, writes: PendingWrite[], task: string, path = ""): Promise<void> {
    const namespace = await this.#namespaceOf(config);
    const checkpointId = getCheckpointId(config);
    if (checkpointId === "")
      throw new TypeError("configurable.checkpoint_id is missing: give the config that put returned");
    const call = { checkpointId, task, path, writes: await serializeWrites(namespace, writes) };
    const fence = fenceOf(config, namespace.contextId);
    await this.#writer.putWrites(namespace, call, fence);
    fence?.noteWrites(task, writes);
  }

  /** Erases the thread. Throws if a node has not confirmed that. */
  async deleteThread(threadId: string): Promise<void> {
    await this.prune([threadId], { strategy: "delete" });
  }

  /** Erases the history of threads, one after the other. Throws if a node has not confirmed that. */
  async prune(threadIds: readonly (string | number)[], options: PruneOptions = {}): Promise<void> {
    if (typeof options !== "object")
      throw new TypeError(
        `options is of type ${typeof options}: give an object such as { strategy: "delete" }`,
      );
    checkOptions("LedgerSaver.prune", options, pruneRules);
    const { strategy = "keep_latest" } = options;
    if (!Array.isArray(threadIds))
      throw new TypeError(`threadIds is of type ${typeof threadIds}: give an array of thread ids`);
    if (strategy !== "keep_latest" && strategy !== "delete")
      throw new RangeError(`strategy is ${JSON.stringify(strategy)}: give "keep_latest" or "delete"`);
    const contextIds = await Promise.all(threadIds.map((id: string | number) => this.contextOf(id)));
    const threads = contextIds.map((contextId) => this.#thread(contextId));
    try {
      if (strategy === "keep_latest") await pruneThreads(threads);
      else await eraseContexts(this.#ledger, contextIds, "thread deleted");
    } finally {
      // Not before, since a read during the erasure fills the caches again.
      for (const thread of threads) {
        if (strategy === "keep_latest") this.#writer.forgetContents(thread);
        else this.#writer.forget(thread);
      }
    }
  }

  /** Returns the namespace of a new checkpoint, whose writes can arrive before its values are serialized. */
  async #noteGraph(
    config: RunnableConfig,
    checkpoint: Checkpoint,
    metadata: CheckpointMetadata,
  ): Promise<Namespace> {
    const namespace = await this.#namespaceOf(config);
    this.#values.deltaGraphs.note(namespace, checkpoint, metadata);
    return namespace;
  }

  /** Returns the entry of a checkpoint, with its writes if they are known already. An empty id means the newest. */
  async #find(
    namespace: Namespace,
    id: string,
  ): Promise<[LedgerEntry | undefined, CheckpointPendingWrite[] | undefined]> {
    const own = id === "" ? await this.#readOwnNewest(namespace) : undefined;
    if (own !== undefined) return [own, []];
    const likelyId = id || this.#writer.newestId(namespace);
    const [entry, writes] = await Promise.all([
      id === "" ? this.#writer.readNewest(namespace) : findCheckpoint(namespace, id),
      likelyId ? readWrites(namespace, likelyId, this.#values) : undefined,
    ]);
    return [entry, entry !== undefined && idOfEntry(entry) === likelyId ? writes : undefined];
  }

  /** One read is enough if nobody has appended since this saver's newest checkpoint. */
  async #readOwnNewest(namespace: Namespace): Promise<LedgerEntry | undefined> {
    const { contextId } = namespace;
    const expected = this.#own.newestCheckpoint(contextId, checkpointKey(namespace));
    if (expected === undefined) return undefined;
    const [last] = await this.#ledger.last(contextId, { limit: 1 });
    if (last?.sequence === expected.sequence && idOfEntry(last) === expected.id) return last;
    this.#own.forget(contextId);
    return undefined;
  }

  #thread(contextId: string): Thread {
    const serde = this.#serializer();
    const sharesLists = this.#sharesLists && serde === this.#defaultSerde;
    return { ledger: this.#ledger, serde, contextId, sharesLists };
  }

  /** A program can replace `serde` after the saver is made. */
  #serializer(): SerializerProtocol {
    return this.serde === this.#defaultSerde?.inner ? this.#defaultSerde : this.serde;
  }

  async #namespaceOf(config: RunnableConfig): Promise<Namespace> {
    const contextId = await this.contextOf(config.configurable?.["thread_id"] as string);
    return await namespaceIn(this.#thread(contextId), namespaceOfConfig(config) ?? "");
  }

  async *#threadsOf({ configurable }: RunnableConfig, filter = {}): AsyncGenerator<Thread, void> {
    const threadId = configurable?.["thread_id"] as string | undefined;
    if (threadId !== undefined) return yield this.#thread(await this.contextOf(threadId));
    for await (const contextId of threadContexts(this.#ledger, this.#prefix, this.#hasOwnSerde ? {} : filter))
      if (!contextId.includes("/", this.#prefix.length)) yield this.#thread(contextId);
  }

  async #tupleOf(
    namespace: Namespace,
    entry: LedgerEntry,
    stored: Stored,
    writes?: CheckpointPendingWrite[],
  ): Promise<CheckpointTuple> {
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
    if (parentId === undefined) return tuple;
    if (checkpoint.v < 4) addPendingSends(checkpoint, await readWrites(namespace, parentId, this.#values));
    return { ...tuple, parentConfig: configOf(stored, parentId) };
  }
}

/** Returns undefined if a read fails and the checkpoint has been erased meanwhile, as by `prune`, or is stranded. */
async function unlessLost(
  thread: Thread,
  entry: LedgerEntry,
  read: () => Promise<CheckpointTuple | undefined>,
): Promise<CheckpointTuple | undefined> {
  try {
    return await read();
  } catch (error) {
    if (await isErased(thread, entry).catch(() => false)) return undefined;
    const namespace = { ...thread, name: entry.key.slice(checkpointKeyPrefix.length) };
    if (error instanceof ErasedPieceError && (await isStranded(namespace, entry))) return undefined;
    throw error;
  }
}

function namespaceOfConfig({ configurable }: RunnableConfig): string | undefined {
  return (configurable?.["checkpoint_ns"] as string | null | undefined) ?? undefined;
}

async function namespaceIn(thread: Thread, checkpointNs: string): Promise<Namespace> {
  return { ...thread, name: await nameOf(checkpointNs) };
}

function configOf(
  { thread_id, checkpoint_ns }: Omit<Stored, "values">,
  checkpoint_id: string,
): RunnableConfig {
  return { configurable: { thread_id, checkpoint_ns, checkpoint_id } };
}

/** The checkpoints of a thread among which those that a config names are. */
async function entriesOf(
  thread: Thread,
  config: RunnableConfig,
): Promise<AsyncIterable<LedgerEntry> | Iterable<LedgerEntry>> {
  const checkpointNs = namespaceOfConfig(config);
  if (checkpointNs === undefined) return await allCheckpointsOf(thread);
  const namespace = await namespaceIn(thread, checkpointNs);
  if (getCheckpointId(config) === "") return checkpointsOf(namespace);
  const entry = await findCheckpoint(namespace, getCheckpointId(config));
  return entry === undefined ? [] : [entry];
}

/** Before format 4, what was sent to nodes was kept only among the writes of the parent. */
function addPendingSends(checkpoint: Checkpoint, parentWrites: readonly CheckpointPendingWrite[]): void {
  const sends = parentWrites.filter(([, channel]) => channel === TASKS);
  const versions = Object.values(checkpoint.channel_versions);
  checkpoint.channel_values[TASKS] = sends.map((write) => write[2]);
  checkpoint.channel_versions[TASKS] = versions.length === 0 ? 1 : maxChannelVersion(...versions);
}
