/**
 * Decides which traces may lack pointers, and has them repaired: those of a failed export, those that were stored before this process
 * began, and, where other servers write, those of this server's share.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import type { Clock } from "../../core/ports.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { SavedSchedules } from "../../record/erasure/context-schedule.ts";
import type { Store } from "../../record/ledger/store-port.ts";
import { startOf } from "../../record/store/order-damage.ts";
import { inLanes } from "../../system/in-lanes.ts";

export interface TraceCheckParts {
  readonly store: Pick<Store, "order" | "changes">;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly saved: SavedSchedules;
  /** Tells if a trace falls to this server. Undefined if no other server writes, so that every failed export is known here. */
  readonly isMine: ((traceId: string) => Promise<boolean>) | undefined;
  readonly repair: (traceId: string, signal: AbortSignal) => Promise<unknown>;
  /** The traces that are checked side by side, so that they share their statements and messages. */
  readonly lanes?: number;
}

interface Waiting {
  /** The position in the commit order before its first unchecked change. */
  readonly after: number;
  dueMs: number;
  /** Which look is next at whether it falls to this server; `own` if it is checked here in any case. */
  looks: "first" | "last" | "own";
}

export const checkTiming = {
  /** Most exports have ended by then. */
  firstLookMs: 10_000,
  /** By then another server has the share of one that has crashed, and no export runs any more. */
  lastLookMs: 120_000,
  roundMs: 5000,
  saveMs: 600_000,
};
const scheduleName = "pointers";
const changesPerPage = 4096;
const waitingMax = 100_000;
/** While much is due, rounds take a fifth of the time. */
const sliceMs = 50;
const restMs = 200;

export class TraceChecks {
  readonly #parts: TraceCheckParts;
  readonly #waiting = new Map<string, Waiting>();
  /** Where the order ended before this process took exports. Undefined if all that is stored may lack pointers. */
  #endAtStart: number | undefined;
  /** The order is read up to `position`. What lies before `firstEnd` may be of a process that has crashed. */
  #order: { position: number; readonly firstEnd: number } | undefined;
  /** The position that is saved, and the next one. It is saved later, when no export from before it can still fail. */
  #saving: { readonly saved: number; readonly next: number; readonly dueMs: number } | undefined;
  /** True after more exports have failed than are remembered: the order is read from the saved position. */
  #readsAgain = false;
  #runningExports = 0;

  constructor(parts: TraceCheckParts) {
    this.#parts = parts;
  }

  /** Call it before the first export, so that the first round does not take this process's traces for an earlier one's. */
  async noteStart(): Promise<void> {
    this.#endAtStart ??= (await this.#parts.store.order()).end;
  }

  /** Counts an export as running until the result is disposed of. */
  readonly beginExport = (): Disposable => {
    this.#runningExports += 1;
    return { [Symbol.dispose]: () => (this.#runningExports -= 1) };
  };

  /** Takes the traces of an export that has failed. */
  readonly suspect = (traceIds: readonly string[]): void => {
    const dueMs = this.#parts.clock.monotonicMs() + checkTiming.roundMs;
    for (const traceId of traceIds)
      if (this.#waiting.size >= waitingMax) this.#readsAgain = true;
      else this.#waiting.set(traceId, { after: this.#saving?.saved ?? 0, dueMs, looks: "own" });
  };

  /** Returns the time until the next round. Rejects with LedgerError or StoreError, and loses no trace then. */
  async round(signal: AbortSignal): Promise<number> {
    const { clock, lanes = 1 } = this.#parts;
    const hasMoreChanges = await this.#readChanges();
    const endMs = clock.monotonicMs() + sliceMs;
    const due = this.#waiting.entries().filter(([, { dueMs }]) => dueMs <= clock.monotonicMs());
    for (const group of due.chunks(lanes)) {
      if (signal.aborted || clock.monotonicMs() > endMs) return restMs;
      await inLanes(group, lanes, ([traceId, waiting]) => this.#look(traceId, waiting, signal));
    }
    await this.#save();
    return hasMoreChanges ? 0 : checkTiming.roundMs;
  }

  /** Spares the next process the traces of the exports that are known to have succeeded. Call it after the last round. */
  async saveAtStop(): Promise<void> {
    const { store, isMine } = this.#parts;
    if (isMine !== undefined || this.#order === undefined) return;
    const { position, firstEnd } = this.#order;
    const { end } = await store.order();
    if (this.#runningExports === 0 && !this.#readsAgain)
      await this.#saveUpTo(position < firstEnd ? position : end);
  }

  async #readChanges(): Promise<boolean> {
    const { store, clock, saved, isMine } = this.#parts;
    if (this.#readsAgain) this.#order = this.#endAtStart = undefined;
    this.#readsAgain = false;
    if (this.#order === undefined) {
      const [{ end }, state] = [await store.order(), await saved.load(scheduleName)];
      const position = Number(state?.mark) <= end ? Number(state?.mark) : 0;
      this.#order = { position, firstEnd: Math.min(end, this.#endAtStart ?? end) };
      this.#saving = { saved: position, next: position, dueMs: clock.monotonicMs() };
    }
    const order = this.#order;
    if (this.#waiting.size >= waitingMax) return false;
    if (isMine === undefined && order.position >= order.firstEnd) {
      order.position = (await store.order()).end;
      return false;
    }
    const { changes, searched, end } = await store.changes({
      after: order.position,
      prefix: "",
      limit: changesPerPage,
    });
    for (const change of changes) {
      const { contextId } = change;
      if (tracePrefixOf(contextId) === undefined || this.#waiting.has(contextId)) continue;
      const isOld = startOf(change) < order.firstEnd;
      if (!isOld && isMine === undefined) continue;
      const dueMs = clock.monotonicMs() + (isOld ? 0 : checkTiming.firstLookMs);
      this.#waiting.set(contextId, { after: order.position, dueMs, looks: isOld ? "own" : "first" });
    }
    order.position = searched;
    return searched < end;
  }

  async #look(traceId: string, waiting: Waiting, signal: AbortSignal): Promise<void> {
    const { clock, isMine, repair } = this.#parts;
    try {
      if (waiting.looks === "own" || (await isMine?.(traceId)) === true) await repair(traceId, signal);
      else if (waiting.looks === "first") {
        waiting.looks = "last";
        waiting.dueMs = clock.monotonicMs() + checkTiming.lastLookMs;
        return;
      }
    } catch (error) {
      const isRefusal = error instanceof LedgerError;
      if (!isRefusal || error.code === "UNAVAILABLE" || error.code === "RESOURCE_EXHAUSTED") {
        // It goes to the end, so that it holds up no other trace.
        const newest = this.#waiting.get(traceId) ?? waiting;
        this.#waiting.delete(traceId);
        this.#waiting.set(traceId, { ...newest, dueMs: clock.monotonicMs() + checkTiming.roundMs });
        if (isRefusal) return;
        throw error;
      }
    }
    // An export may have failed meanwhile.
    if (this.#waiting.get(traceId) === waiting) this.#waiting.delete(traceId);
  }

  async #save(): Promise<void> {
    const { clock } = this.#parts;
    if (this.#readsAgain || this.#saving === undefined || clock.monotonicMs() < this.#saving.dueMs) return;
    this.#saving = {
      saved: await this.#saveUpTo(this.#saving.next),
      next: this.#order?.position ?? 0,
      dueMs: clock.monotonicMs() + checkTiming.saveMs,
    };
  }

  /** Stops before the first waiting trace. Returns the position that is saved then. */
  async #saveUpTo(position: number): Promise<number> {
    const before = this.#saving?.saved ?? 0;
    const checked = this.#waiting.values().reduce((least, { after }) => Math.min(least, after), position);
    // A save is a change itself, and an idle ledger must stay as it is.
    if (checked - before < changesPerPage) return before;
    await this.#parts.saved.save(scheduleName, { mark: String(checked), buckets: [] });
    return checked;
  }
}
