/**
 * Decides which contexts a periodic job examines: all of them once, and from then on those that have changed or are due.
 *
 * Nothing is kept for a single context. Contexts fall into buckets by the time of their last change, which `Store.lastChanged` can
 * list, and each bucket has the earliest time at which one of its contexts is due.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { type ChangeParts, changedIds } from "../ledger/changed-contexts.ts";
import type { StoredContext } from "../ledger/store-port.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { delayUnlessAborted } from "../../system/tasks/delay.ts";

/** When to examine a context again unless it changes. `handled` is `never` after useful work. */
export type Due = bigint | "never" | "handled";

export const nextRound: Due = 0n;

/** Returns one result for each context. A rejection ends the round, and the next round repeats it. */
export type Examine = (contexts: readonly StoredContext[]) => Promise<readonly Due[]>;

export interface ScheduleState {
  /** The position in the commit order up to which changes are examined. */
  readonly mark: string;
  /** Bucket numbers, each with its due time. */
  readonly buckets: readonly (readonly [bigint, bigint])[];
}

/** Keeps the states of schedules across restarts. Methods reject with LedgerError or StoreError. */
export interface SavedSchedules {
  load(name: string): Promise<ScheduleState | undefined>;
  save(name: string, state: ScheduleState): Promise<void>;
}

export interface ScheduleSpec {
  /** A saved state is used only under the same name. */
  readonly name: string;
  readonly prefix: string;
  readonly bucketMs: number;
  /** The time between two rounds. Pauses lengthen a round by at most this for each `pacedContextsPerRound`. */
  readonly roundMs: number;
  /** True if changes need no examination once a round has left nothing due. */
  readonly isOnce?: boolean;
}

export interface ScheduleParts extends ChangeParts {
  readonly clock: Clock;
  /** The number of rounds that are pausing, among all schedules of a server. They share one part of a core. */
  readonly pausing: { rounds: number };
}

/** With more changed contexts than this, a round lists all contexts. */
const changedMax = 250_000;
/** A round examines this many contexts without a pause. */
const unpacedContexts = 10_000;
/** Beyond those, contexts that need no work are followed by a pause this many times as long as they took. */
const pauseFactor = 150;
const pacedContextsPerRound = 250_000;
/** The state is saved after this many contexts, so a restart repeats fewer, and a small ledger saves nothing. */
const contextsPerSave = 50_000;
/** A node that has just started may not reach the saved state yet. */
const loadAttemptsMax = 3;
const savedBucketsMax = 4096;
const headLanes = 16;
/** A page takes about 2 ms of the main thread. */
const pageContexts = 128;

interface Round {
  readonly examine: Examine;
  readonly signal: AbortSignal;
  /** Contexts that needed no work. */
  idleContexts: number;
  /** When the last pause ended, by the monotonic clock. */
  resumedMs: number;
}

export class ContextSchedule {
  readonly #parts: ScheduleParts;
  readonly #spec: ScheduleSpec;
  readonly #saved: SavedSchedules | undefined;
  readonly #bucketNs: bigint;
  #mark = "";
  #buckets = new Map<bigint, bigint>();
  #loadAttemptsLeft = loadAttemptsMax;
  #unsavedContexts = 0;
  #isReset = false;

  constructor(parts: ScheduleParts, spec: ScheduleSpec, saved: SavedSchedules | undefined) {
    this.#parts = parts;
    this.#spec = spec;
    this.#saved = saved;
    this.#bucketNs = BigInt(Math.ceil(spec.bucketMs)) * 1_000_000n;
  }

  /** Makes the next round examine all contexts. */
  reset(): void {
    this.#isReset = true;
  }

  /** Rounds must not overlap. `signal` ends a round early. Rejects with LedgerError or StoreError. */
  async round(examine: Examine, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    await this.#load();
    if (this.#spec.isOnce === true && this.#mark !== "" && this.#buckets.size === 0) return;
    if (this.#isReset) this.#mark = "";
    this.#isReset = false;
    const round = { examine, signal, idleContexts: 0, resumedMs: this.#parts.clock.monotonicMs() };
    const range = { prefix: this.#spec.prefix, since: this.#mark, limit: changedMax };
    const { mark, contextIds } = await changedIds(this.#parts, range);
    if (contextIds === undefined) await this.#examineAll(round);
    else {
      await this.#examineDue(round, contextIds);
      await this.#examineChanged(round, [...contextIds]);
    }
    if (signal.aborted) return;
    this.#mark = mark;
    await this.#save();
  }

  async #examineAll(round: Round): Promise<void> {
    const { prefix } = this.#spec;
    this.#mark = "";
    this.#buckets = new Map();
    for (let startAfter: string | undefined = ""; startAfter !== undefined && !round.signal.aborted;) {
      const page = await this.#parts.store.list({ prefix, startAfter, limit: pageContexts });
      await this.#examine(round, page, this.#buckets);
      startAfter = page.at(pageContexts - 1)?.contextId;
    }
  }

  async #examineChanged(round: Round, contextIds: readonly string[]): Promise<void> {
    for (let start = 0; start < contextIds.length && !round.signal.aborted; start += pageContexts) {
      const page = await inLanes(
        contextIds.slice(start, start + pageContexts),
        headLanes,
        async (contextId) => {
          const head = await this.#parts.store.head(contextId);
          return head === undefined ? [] : [{ contextId, head }];
        },
      );
      await this.#examine(round, page.flat(), this.#buckets);
    }
  }

  /** Leaves out the `changed` contexts. The buckets stay due until all of them are examined. */
  async #examineDue(round: Round, changed: ReadonlySet<string>): Promise<void> {
    const { store, clock } = this.#parts;
    const nowNs = clock.nowNs();
    const due = new Set([...this.#buckets].flatMap(([bucket, dueNs]) => (dueNs <= nowNs ? [bucket] : [])));
    if (due.size === 0) return;
    const remaining = new Map([...this.#buckets].filter(([bucket]) => !due.has(bucket)));
    let last: StoredContext | undefined;
    for (const bucket of [...due].sort((a, b) => Number(b - a))) {
      while (last === undefined || this.#bucketOf(last) >= bucket) {
        if (round.signal.aborted) return;
        const before =
          last !== undefined && this.#bucketOf(last) === bucket
            ? { appendedAtNs: last.head.appendedAtNs, contextId: last.contextId }
            : this.#startOf(bucket + 1n);
        const page = await store.lastChanged({ prefix: this.#spec.prefix, before, limit: pageContexts });
        const wanted = page.filter((each) => due.has(this.#bucketOf(each)) && !changed.has(each.contextId));
        await this.#examine(round, wanted, remaining);
        last = page.at(pageContexts - 1);
        if (last === undefined) break;
      }
      if (last === undefined) break;
    }
    this.#buckets = remaining;
  }

  async #examine(
    round: Round,
    contexts: readonly StoredContext[],
    buckets: Map<bigint, bigint>,
  ): Promise<void> {
    const results = contexts.length === 0 ? [] : await round.examine(contexts);
    for (const [index, context] of contexts.entries()) {
      const dueNs = results[index];
      if (typeof dueNs !== "bigint") continue;
      const bucket = this.#bucketOf(context);
      const earliestNs = buckets.get(bucket);
      if (earliestNs === undefined || dueNs < earliestNs) buckets.set(bucket, dueNs);
    }
    this.#unsavedContexts += contexts.length;
    await this.#pace(round, results);
  }

  async #pace(round: Round, results: readonly Due[]): Promise<void> {
    const { clock, pausing } = this.#parts;
    const idleContexts = results.filter((due) => due !== "handled").length;
    round.idleContexts += idleContexts;
    const idleMs = ((clock.monotonicMs() - round.resumedMs) * idleContexts) / Math.max(1, results.length);
    const pauseMs = Math.min(
      pauseFactor * (1 + pausing.rounds) * idleMs,
      (idleContexts * this.#spec.roundMs) / pacedContextsPerRound,
    );
    const isPaced = round.idleContexts > unpacedContexts && pauseMs >= 1;
    await (isPaced ? this.#pause(pauseMs, round.signal) : clock.yield());
    round.resumedMs = clock.monotonicMs();
  }

  async #pause(pauseMs: number, signal: AbortSignal): Promise<void> {
    const { clock, pausing } = this.#parts;
    pausing.rounds += 1;
    await delayUnlessAborted(clock, pauseMs, signal);
    pausing.rounds -= 1;
  }

  #bucketOf({ head }: StoredContext): bigint {
    return head.appendedAtNs / this.#bucketNs;
  }

  /** Returns the position that all contexts of earlier buckets follow. */
  #startOf(bucket: bigint): { appendedAtNs: bigint; contextId: string } | undefined {
    const appendedAtNs = bucket * this.#bucketNs;
    return appendedAtNs > limits.timeNsMax ? undefined : { appendedAtNs, contextId: "" };
  }

  async #load(): Promise<void> {
    if (this.#saved === undefined || this.#loadAttemptsLeft === 0) return;
    this.#loadAttemptsLeft -= 1;
    try {
      const isLarge = (await this.#parts.store.order()).end >= contextsPerSave;
      const state = isLarge ? await this.#saved.load(this.#spec.name) : undefined;
      this.#mark = state?.mark ?? "";
      this.#buckets = new Map(state?.buckets);
      this.#loadAttemptsLeft = 0;
    } catch (error) {
      if (this.#loadAttemptsLeft > 0) throw error;
    }
  }

  async #save(): Promise<void> {
    if (this.#unsavedContexts < contextsPerSave || this.#buckets.size > savedBucketsMax) return;
    try {
      await this.#saved?.save(this.#spec.name, { mark: this.#mark, buckets: [...this.#buckets] });
      this.#unsavedContexts = 0;
    } catch {
      // A saved state only shortens the next start. The next round tries again.
    }
  }
}
