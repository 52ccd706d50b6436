import { refused } from "../../core/reasons.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { headMoved } from "../ledger/store-failure.ts";
import {
  type Head,
  nodeLogId,
  type ReadRange,
  type Store,
  type StoredEntry,
  type UnloggedContext,
} from "../ledger/store-port.ts";
import { type Checkpoints, contextNotFound } from "./checkpoints.ts";
import { type HeadLeaf, headLeaves } from "./head-leaves.ts";
import type { ContextEvidence } from "./integrity.ts";
import type { ProofsParts } from "./proofs.ts";
import { type HeadRecord, parseHeadRecord } from "../../core/tlog/records.ts";
import type { Trees } from "./trees.ts";

/** The log of logs is brought up to date on request at most this often. */
const requestIntervalMs = 1000;
/** Few, so that appends do not wait long behind them. */
const leavesPerCommit = 256;
/** A page waits behind the queued appends, each of which may create a context. A pass ends only if it is faster than they are. */
const leavesPerQueued = 3;

/** The pages of an update that is spread out, and the rest after each. In a database, a page of any size costs five statements. */
const spreadPage = { leaves: 24, leavesInDatabase: 128, restMs: 4 } as const;

/** For so long, or until the signal fires, an update rests between small pages, so that appends do not wait behind it. After that time its pages grow with the queue. */
export interface Spread {
  readonly ms: number;
  readonly signal: AbortSignal;
}

export interface NodeLogParts extends ProofsParts {
  readonly trees: Trees;
  readonly checkpoints: Checkpoints;
}

/**
 * The log of logs: a leaf for each new size of a context, so that one checkpoint covers every context. Kept in the
 * context without a name, whose entries are head records.
 */
export class NodeLog {
  readonly #parts: NodeLogParts;
  #updating: Promise<void> | undefined;
  #spread: Spread | undefined;
  #updatedMs = Number.NEGATIVE_INFINITY;
  /** Contexts of which something is being taken out. */
  readonly #leftOut = new Set<string>();

  constructor(parts: NodeLogParts) {
    this.#parts = parts;
  }

  /** Adds a leaf for each context that has grown. A `spread` ends when another caller waits. Rejects with LedgerError or StoreError. */
  update(spread?: Spread): Promise<void> {
    this.#spread = this.#updating === undefined ? spread : undefined;
    this.#updating ??= this.#update().finally(() => (this.#updating = undefined));
    return this.#updating;
  }

  /** Resolves once everything that was committed before the call is in the log, a second later at most. */
  async current(): Promise<ContextState> {
    await this.#finishUpdate();
    const { clock, contexts } = this.#parts;
    const waitMs = this.#updatedMs + requestIntervalMs - clock.monotonicMs();
    if (waitMs > 0) await new Promise<void>((resolve) => clock.after(waitMs, resolve));
    await this.update();
    return await contexts.load(nodeLogId);
  }

  /** Does `work` while no leaf of a context is written; `waits` says if one that is on its way may be of what goes. */
  async without<T>(contextId: string, { waits }: { waits: boolean }, work: () => Promise<T>): Promise<T> {
    this.#leftOut.add(contextId);
    try {
      if (waits) await this.#finishUpdate();
      return await work();
    } finally {
      this.#leftOut.delete(contextId);
    }
  }

  /** Returns the newest size of a context, in one generation, that there is a leaf of; 0 if there is none. */
  async logged(contextId: string, generation: number): Promise<number> {
    const leaf = await this.#newestLeaf(contextId);
    return leaf?.generation === generation ? leaf.size : 0;
  }

  /** Proves the newest leaf of a context. Rejects with NOT_FOUND if it has no entries. */
  async prove(contextId: string): Promise<ContextEvidence> {
    const { store, trees, checkpoints } = this.#parts;
    const state = await this.including(contextId);
    const checkpoint = await checkpoints.sign(state);
    const log = state.head?.log ?? 0;
    const newest = await newestLeafOf(store, { log, key: contextId, through: checkpoint.size });
    if (newest === undefined)
      throw refused(
        "CONTEXT_NOT_LOGGED",
        "the log of logs has no leaf of the context, which cannot be read completely",
        { field: "context_id", value: contextId },
      );
    const index = newest.sequence - 1;
    const proof = await trees.inclusion({ log, size: checkpoint.size }, index);
    const { generation: said, size, root } = parseHeadRecord(newest.wire);
    return {
      generation: said,
      head: { size, root },
      record: newest.wire,
      inclusion: { index, size: checkpoint.size, root: checkpoint.root, ...proof },
      checkpoint,
    };
  }

  /** Returns the log once it has a leaf of a context as that is now. Rejects with NOT_FOUND if it has no entries. */
  async including(contextId: string): Promise<ContextState> {
    const { contexts, checkpoints } = this.#parts;
    const context = await contexts.load(contextId);
    const { head } = context;
    if (head === undefined) throw contextNotFound(contextId);
    const generation = await checkpoints.generation(context);
    const isCurrent = (await this.logged(contextId, generation)) >= head.latest;
    const state = isCurrent ? await contexts.load(nodeLogId) : await this.current();
    // A context that has not grown since the ledger was restored has no leaf of the new generation yet.
    await this.#add(state, async () => {
      // Both are read again: the store may have lost entries, and others may have logged newer ones.
      if ((await this.logged(contextId, await checkpoints.generation(context))) > 0) return [];
      const now = (await contexts.load(contextId)).head;
      return now === undefined ? [] : [{ contextId, head: now }];
    });
    return state;
  }

  async #newestLeaf(contextId: string): Promise<HeadRecord | undefined> {
    const { contexts, store } = this.#parts;
    const { head } = await contexts.load(nodeLogId);
    if (head === undefined) return undefined;
    const leaf = await newestLeafOf(store, { log: head.log, key: contextId, through: head.latest });
    return leaf === undefined ? undefined : parseHeadRecord(leaf.wire);
  }

  async #finishUpdate(): Promise<void> {
    this.#spread = undefined;
    await this.#updating?.catch(() => {});
  }

  async #update(): Promise<void> {
    const { store, contexts, committer, clock, others } = this.#parts;
    const spreadLeaves = others === undefined ? spreadPage.leaves : spreadPage.leavesInDatabase;
    this.#updatedMs = clock.monotonicMs();
    const state = await contexts.load(nodeLogId);
    using _ = state.pin();
    // One pass: a context that grows again meanwhile waits for the next update.
    let after: UnloggedContext | undefined;
    do {
      const spread = this.#spread?.signal.aborted === false ? this.#spread : undefined;
      const isResting = spread !== undefined && clock.monotonicMs() < this.#updatedMs + spread.ms;
      if (after !== undefined)
        await (isResting
          ? new Promise<void>((resolve) => clock.after(spreadPage.restMs, resolve))
          : clock.yield());
      const least = spread === undefined ? leavesPerCommit : spreadLeaves;
      const limit = isResting
        ? least
        : Math.min(limits.loggedContextsMax, Math.max(least, leavesPerQueued * committer.queued.entries));
      const grown = await this.#add(state, () => store.unlogged(limit, after));
      after = grown[limit - 1];
    } while (after !== undefined);
  }

  /** Writes the leaves of the contexts that `find` returns, and returns those. */
  async #add(
    state: ContextState,
    find: () => Promise<readonly UnloggedContext[]>,
  ): Promise<readonly UnloggedContext[]> {
    for (;;) {
      state.catchUp();
      const { cuts, planned } = state;
      const confirm = this.#parts.others?.beginReading();
      const grown = await find();
      const leaves = await this.#leaves(grown);
      if (leaves.length === 0) return grown;
      await confirm?.();
      try {
        // Another process may have added newer leaves meanwhile, which older ones must not follow.
        await this.#write(
          state,
          leaves,
          () => state.cuts === cuts && state.planned?.latest === planned?.latest,
        );
        return grown;
      } catch (error) {
        if (!(error instanceof LedgerError) || error.facts.reason !== "HEAD_MOVED") throw error;
      }
    }
  }

  async #write(state: ContextState, leaves: readonly HeadLeaf[], areCurrent: () => boolean): Promise<void> {
    const { store, committer, clock } = this.#parts;
    const entries = leaves.length;
    const bytes = leaves.reduce((sum, { record }) => sum + record.length, 0);
    await committer.write({
      state,
      entries,
      bytes,
      extras: { logged: leaves.map(({ contextId, size, log }) => ({ contextId, size, log })) },
      plan() {
        if (!areCurrent()) throw headMoved(nodeLogId);
        const before = state.planned;
        const nowNs = clock.nowNs();
        const to: Head = {
          log: before?.log ?? store.newLog(),
          latest: (before?.latest ?? 0) + entries,
          lamport: 0n,
          appendedAtNs: nowNs,
          bytes: (before?.bytes ?? 0) + bytes,
          createdAtNs: before?.createdAtNs ?? nowNs,
        };
        state.planned = to;
        const rows = leaves.map(({ contextId, record, contentHash }, i) => ({
          log: to.log,
          sequence: to.latest - entries + 1 + i,
          key: contextId,
          contentHash,
          wire: record,
          findableId: undefined,
        }));
        return { rows, to };
      },
    });
  }

  /** A context of which something is being taken out is left for the next time. */
  async #leaves(grown: readonly UnloggedContext[]): Promise<HeadLeaf[]> {
    const isTaken = ({ contextId }: { readonly contextId: string }): boolean => !this.#leftOut.has(contextId);
    const parts = { ...this.#parts, logged: this.logged.bind(this) };
    return (await headLeaves(parts, grown.filter(isTaken))).filter(isTaken);
  }
}

/** Returns the newest row of a key up to a sequence. */
export async function newestLeafOf(
  store: Pick<Store, "read">,
  range: Required<Pick<ReadRange, "log" | "key" | "through">>,
): Promise<StoredEntry | undefined> {
  return (await store.read({ ...range, after: 0, entriesMax: 1, bytesMax: 1, newestFirst: true }))[0];
}
