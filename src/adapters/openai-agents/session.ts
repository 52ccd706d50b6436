import type { LedgerClient } from "../../client/index.ts";
import { checkOptions, type OptionRules } from "../../client/options.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { adapterRules, type AdapterOptions, connect } from "../connect.ts";
import { eraseContexts } from "../erase.ts";
import { Fence } from "../fence.ts";
import { givenLabels, labelsMetadata, type LabelsOption } from "../labels.ts";
import { nameOf, requiredId } from "../names.ts";
import { givenUser, memberOf, type UserId, userMetadata, userOfRunContext } from "../user.ts";
import { planCompaction } from "./compaction.ts";
import type { HistoryMutation, HistoryTransactionArgs, RunContext } from "./contract.ts";
import { History, type Place } from "./history.ts";
import { encodeItems } from "./layout.ts";
import { CachedItems, type ItemIds, ReadItems } from "./read-items.ts";
import { planMutations, planTransaction } from "./rewrites.ts";
import { RunFences } from "./run-fences.ts";
import { callingStep } from "./sdk-caller.ts";
import { addItems, changeHistory, type Plan, type RunMetadata } from "./writer.ts";

export type LedgerSessionOptions = AdapterOptions & {
  /** A random UUID unless given. */
  readonly sessionId?: string;
  /** The `userId` or `user_id` of the run's context unless given. */
  readonly userId?: UserId;
  /** Of the turns that this object stores, such as `{ environment: "staging", release: "1.5" }`. */
  readonly labels?: LabelsOption;
};

const optionRules: OptionRules<LedgerSessionOptions> = {
  ...adapterRules,
  sessionId: true,
  userId: true,
  labels: true,
};

/** What a model has made of a history. */
type Basis = "answer" | "summary";

/** A `Session` of the OpenAI Agents SDK. `Item` is the SDK's `AgentInputItem`. */
// oxlint-disable-next-line typescript/no-explicit-any -- fits the SDK's item type without an import of the SDK
export class LedgerSession<Item = any> {
  /** Makes the SDK pass the context of a run, which may name the user. */
  readonly acceptsRunContext = true;
  readonly #ledger: LedgerClient;
  readonly #prefix: string;
  readonly #sessionId: string;
  readonly #user: string | undefined;
  readonly #labels: RunMetadata;
  readonly #calls = new SerialQueue();
  readonly #fences = new RunFences();
  /** The SDK's compaction session names no run. It reads once more before it stores a summary, so for that only a read with items counts. */
  readonly #lastFences: Partial<Record<Basis, Fence | undefined>> = {};
  /** By run. The session itself stands for calls without one. */
  readonly #reads = new WeakMap<object, ReadItems>();
  readonly #cached = new CachedItems();
  /** How far the SDK has come with a replacement that it makes by a clear and an add. */
  #replacing: "announced" | "inline" | "summary" | undefined;

  constructor(options: LedgerSessionOptions) {
    checkOptions("LedgerSession", options, optionRules);
    this.#ledger = connect(options);
    const { prefix = "openai/", sessionId = crypto.randomUUID() } = options;
    this.#prefix = prefix;
    this.#sessionId = requiredId("sessionId", sessionId);
    this.#user = givenUser(options.userId);
    this.#labels = labelsMetadata(givenLabels(options.labels));
  }

  getSessionId(): Promise<string> {
    return Promise.resolve(this.#sessionId);
  }

  /** Returns the id of the session's context, to watch, search or prove it. */
  async getContextId(): Promise<string> {
    return this.#prefix + (await nameOf(this.#sessionId));
  }

  /** Returns the history, or its last `limit` items, oldest first. */
  async getItems(limit = Infinity, run?: RunContext): Promise<Item[]> {
    if (!Number.isInteger(limit) && Math.abs(limit) !== Infinity)
      throw new TypeError(`limit is ${String(limit)}: give a whole number, or undefined for all items`);
    const step = callingStep();
    if (step === "inline") this.#replacing = "announced";
    else if (this.#replacing === "announced") this.#replacing = undefined;
    return await this.#inOrder(async (history) => {
      // A run that takes no items still has to know where the history ends.
      const { through, entries: last } = await history.tail(await history.head(), Math.max(limit, 1));
      const entries = limit > 0 ? last : [];
      const newFence = (): Fence => new Fence(this.#ledger, history.contextId, BigInt(through));
      if (run !== undefined) this.#fences.noteRead(run, newFence());
      this.#lastFences.answer = newFence();
      if (entries.length > 0) this.#lastFences.summary = newFence();
      const ids = new Set(idsOf(entries));
      if (step === "candidates") this.#cached.replace(ids);
      else if (step !== "backup" && step !== "inline") {
        this.#cached.noteRead(ids, limit);
        if (ids.size < limit) this.#readsOf(run).noteRead(ids);
      }
      return await history.items<Item>(entries);
    });
  }

  /** Adds all of the items or none. */
  async addItems(items: readonly Item[], run?: RunContext): Promise<void> {
    const [step, replacing] = [callingStep(), this.#replacing];
    // A replacement that has failed has left the history as it was.
    if (step === "restore") return;
    const encoded = encodeItems("items", items);
    const basis = basisOf(items);
    if (replacing === "summary" && (step === "replace" || basis === "summary"))
      return await this.#storeSummary(items);
    if (replacing === "inline" && basis === "summary") {
      this.#replacing = undefined;
      return await this.replaceHistoryWithCompaction(items);
    }
    const add = async (history: History): Promise<void> => {
      const ids = idsOf(await addItems(history, encoded, this.#metadataOf(run)));
      const reads = this.#readsOf(run);
      reads.noteAdded(ids);
      this.#cached.noteRun(reads.all);
      if (step === "wrapper") for (const id of ids) this.#cached.ids.add(id);
    };
    await this.#write(add, run, items, basis);
  }

  /** Removes the last item from the history and returns it. Its entry stays in the ledger. */
  async popItem(): Promise<Item | undefined> {
    let item: Item | undefined;
    await this.#change(async (history, head) => {
      const { entries, ...read } = await history.tail(head, 1);
      [item] = await history.items<Item>(entries);
      return entries.length === 0 ? undefined : { kind: "pop", ...read, removes: entries };
    });
    return item;
  }

  /** Empties the history. Its entries stay in the ledger: `erase` destroys them. */
  async clearSession(): Promise<void> {
    const step = callingStep();
    const isInline = step === "wrapper" && this.#replacing === "announced";
    this.#replacing = step === "replace" ? "summary" : isInline ? "inline" : undefined;
    // The items that follow replace the history in one step.
    if (this.#replacing !== undefined || step === "restore") return;
    await this.#change(async (history, head) => {
      const { entries, ...read } = await history.tail(head, 1);
      this.#cached.replace([]);
      return entries.length === 0 && head.sequence === 0
        ? undefined
        : { kind: "clear", ...read, removes: "all" };
    });
  }

  /**
   * Replaces in one step what the caller has read and added, or all items if it has read nothing. What other writers have added since
   * then follows the new items. Throws if they have removed one of the replaced items. The former items stay in the ledger.
   */
  async replaceHistoryWithCompaction(items: readonly Item[], run?: RunContext): Promise<void> {
    const reads = this.#readsOf(run);
    await this.#compact(
      items,
      run,
      () => (run === undefined ? reads.all : reads.beforeLastRead),
      (history) => {
        throw changedMeanwhile(history);
      },
    );
  }

  /** Appends items or replaces the last ones, once for each `operationId`. */
  async applyHistoryTransaction(args: HistoryTransactionArgs<Item>, run?: RunContext): Promise<void> {
    await this.#change(planTransaction(args), run);
  }

  async applyHistoryMutations({ mutations }: { mutations: readonly HistoryMutation<Item>[] }): Promise<void> {
    await this.#change(planMutations(mutations));
  }

  /** Erases every entry of the session, also popped, cleared and compacted items. The session can be used again. */
  async erase(): Promise<void> {
    await this.#inOrder(({ ledger, contextId }) => {
      delete this.#lastFences.answer;
      this.#reads.delete(this);
      return eraseContexts(ledger, [contextId], "session erased");
    });
  }

  #metadataOf(run: RunContext | undefined): RunMetadata {
    return { ...userMetadata(this.#user ?? userOfRunContext(run?.context)), ...this.#labels };
  }

  #readsOf(run: RunContext | undefined): ReadItems {
    const reads = this.#reads.get(run ?? this) ?? new ReadItems();
    this.#reads.set(run ?? this, reads);
    return reads;
  }

  #change(plan: Plan, run?: RunContext): Promise<void> {
    return this.#write(async (history) => {
      const made = await changeHistory(history, plan, this.#metadataOf(run));
      if (typeof made === "string") return;
      const reads = this.#readsOf(run);
      if (made.removes === "all") reads.noteReplaced([]);
      else reads.noteRemoved(idsOf(made.removes ?? []));
      reads.noteAdded(idsOf(made.added));
    }, run);
  }

  /** The run has ended well, so an outdated summary is only dropped. The SDK caches it, though, until a replacement fails. */
  #storeSummary(items: readonly Item[]): Promise<void> {
    this.#replacing = undefined;
    const cached = this.#cached;
    return this.#compact(
      items,
      undefined,
      () => cached.ids,
      (history) => {
        if (cached.isStale) throw changedMeanwhile(history);
        cached.isStale = true;
      },
    );
  }

  #compact(
    items: readonly Item[],
    run: RunContext | undefined,
    covered: () => ItemIds | undefined,
    onOutdated: (history: History) => void,
  ): Promise<void> {
    const summary = encodeItems("items", items);
    const compact = async (history: History): Promise<void> => {
      const made = await changeHistory(history, planCompaction(summary, covered()), this.#metadataOf(run));
      if (made === "no change" && (await history.fence?.isOpen()) !== false) onOutdated(history);
      if (typeof made === "string") return;
      const ids = idsOf(made.added.slice(0, summary.length));
      this.#readsOf(run).noteReplaced(ids);
      this.#cached.replace(ids);
    };
    return this.#write(compact, run, items, "summary");
  }

  /** Does nothing if the history that a run or a summary builds on is deleted. */
  #write(
    write: (history: History) => Promise<void>,
    run: RunContext | undefined,
    items?: readonly Item[],
    basis?: Basis,
  ): Promise<void> {
    return this.#inOrder(async ({ ledger, contextId }) => {
      const fence = (run && (await this.#fences.forWrite(run, items))) ?? (basis && this.#lastFences[basis]);
      // A read leads to one answer, and to one summary.
      if (basis !== undefined) this.#lastFences[basis] = undefined;
      if ((await fence?.allowsWrite()) !== false) await write(new History(ledger, contextId, fence));
    });
  }

  /** Calls take effect in their order, also if the caller does not await each. */
  #inOrder<Result>(call: (history: History) => Promise<Result>): Promise<Result> {
    return this.#calls.run(async () => await call(new History(this.#ledger, await this.getContextId())));
  }
}

function idsOf(entries: readonly Place[]): string[] {
  return entries.map(({ id }) => id);
}

function changedMeanwhile({ contextId }: History): Error {
  return new Error(
    `the summary is not stored, because items that it covers were removed from ${JSON.stringify(contextId)} meanwhile: try again`,
  );
}

/** The outputs of models and tools have a status. Items without one begin a chat, and build on nothing. */
function basisOf(items: readonly unknown[]): Basis | undefined {
  if (items.some((item) => memberOf(item, "type") === "compaction")) return "summary";
  return items.some((item) => memberOf(item, "status") !== undefined) ? "answer" : undefined;
}
