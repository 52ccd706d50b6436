/**
 * The background job that marks changes and reads stale contexts, so that a question finds few. It gives way to appends, and sleeps
 * while nothing is stale. Of the servers on a database, one marks the changes, and each reads its share of the marks.
 *
 * @module
 */

import { asError } from "../../core/errors.ts";
import type { Notices } from "../../core/log.ts";
import { gauge } from "../../core/memory-gauge.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { Pace, type PaceParts } from "../derived/pace.ts";
import { nodeLogId, StoreError } from "../../record/ledger/store-port.ts";
import { type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import { delayUnlessAborted } from "../../system/tasks/delay.ts";
import { standBackMs, type StandsBack } from "../../system/tasks/foreground.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { type Share, wholeShare } from "../../system/tasks/share.ts";
import type { Catalog } from "./catalog.ts";
import type { Snapshot } from "./catalog-writer.ts";
import { allIds } from "./id-ranges.ts";
import { CatalogProgress } from "./progress.ts";
import { crowdFrom, idleMs, inCrowd, QuietMarks } from "./quiet-marks.ts";
import type { ReadCost } from "./refresher.ts";
import { ownMarks } from "./shared-marks.ts";
import { findStored } from "./stored-rows.ts";
import { withoutWaitingTraces } from "./waiting-traces.ts";

export interface CatalogJobParts extends Omit<PaceParts, "clock"> {
  /** As `LedgerApi.onChange`. */
  readonly onChange: (listener: (contextId?: string) => void) => () => void;
  /** True if contexts may change without `onChange`. */
  readonly hasOthers: boolean;
  /** False while it is for another server on the same database to begin a catalog, or to upgrade one. */
  readonly isOnDuty: () => boolean;
  /** Returns the number of entries in the commit order, whose growth is the load. */
  readonly entries: () => Promise<number>;
  readonly notices: Notices;
  readonly standsBack?: StandsBack;
}

/** `more`: the next step is due. `waiting`: marks are left, but none is due. */
type StepOutcome = "more" | "waiting" | "idle";

const noticeName = "catalog-updates";
const pollMs = 10_000;
/** The rest between two passes over the marks while the ledger is busy. It grows with their number. */
const passRestMs = { min: 500, perMark: 1, max: 5000 } as const;
const contextsPerStep = { usual: 64, small: 256, underLoad: 8 } as const;
/** The job rests to measure the load after this time, if so many entries have arrived. */
const probeAfter = { ms: 2000, entries: 64 } as const;
/** In a crowd the job lets changes gather between two looks, up to so many entries. */
const gatheredEntriesMax = 256;
/** Small pages might never reach the end of a long or growing backlog. */
const smallPagesMax = 64;
/** A large page and its checkpoint stop appends for up to 30 ms. Under a steady load it comes only after so many others. */
const mediumPagesMax = 1024;
/** While another server has so many entries left to mark, a chat that is read would be marked again. */
const unmarkedEntriesMax = 20_000;
/** The server to which this id falls marks the changes. */
const markingId = "";
/** The main thread of the server on duty also feeds the search index, and keeps the log of logs. */
const weightOnDuty = 2 / 3;
const usualEntryBytes = 2048;
const retriedGapsMax = 1000;
const backoff = { firstMs: 1000, maxMs: 60_000 };

export class CatalogJob {
  readonly progress: CatalogProgress;
  readonly #catalog: Catalog;
  readonly #parts: CatalogJobParts;
  readonly #share: Share;
  readonly #pace: Pace;
  readonly #quiet: QuietMarks;
  #pass: AsyncGenerator<void, void> | undefined;
  #nextPassMs = -Infinity;
  #followedMs = -Infinity;
  /** Undefined if a change has come since the last look. */
  #changeSeenMs: number | undefined;
  /** The pages since all changes were last marked. */
  #pagesInRow = 0;
  #probed = { atMs: -Infinity, entries: 0 };
  /** True while another server has changes to mark. */
  #awaitsMarks = false;
  #hasRetriedGaps = false;
  /** True if the last pass has met a crowd. */
  #isCrowded = false;
  /** The ledger's entries before the last step, and when they were last counted. */
  readonly #entries = { atStep: 0, latest: 0 };
  /** The contexts of the step at which a pass has first failed. */
  #failedIds: readonly string[] = [];
  #news = Promise.withResolvers<void>();
  #hasNews = false;
  #isIdle = false;

  constructor(catalog: Catalog, parts: CatalogJobParts) {
    const { clock, share = wholeShare } = catalog.parts;
    this.#catalog = catalog;
    this.#share = share;
    this.#parts = parts;
    this.#pace = new Pace({ ...parts, clock, entryBytes: usualEntryBytes, sharesThreads: true });
    this.#quiet = new QuietMarks(clock);
    this.progress = new CatalogProgress(catalog);
  }

  start(): BackgroundJob {
    const { notices, onChange } = this.#parts;
    const unsubscribe = onChange((contextId) => contextId !== nodeLogId && this.#wake());
    const detail = (error: unknown): string =>
      `the catalog is not updated, so questions about conversations are slow: ${asError(error).message}`;
    this.#pass = undefined;
    this.#isIdle = false;
    const job = startJob({
      clock: this.#catalog.parts.clock,
      firstDelayMs: idleMs,
      run: (signal) => orAborted(this.#run(signal), signal),
      retry: { backoff, notice: { notices, name: noticeName, afterFailures: 3, detail } },
    });
    return {
      crashed: job.crashed,
      stop() {
        unsubscribe();
        return job.stop();
      },
    };
  }

  /** As `QuietMarks.noteActivity`. */
  noteActivity(id: string): void {
    this.#quiet.noteActivity(id);
  }

  /** Works until no mark is due, so that a failure at the end of each pass counts as one after another. */
  async #run(signal: AbortSignal): Promise<number> {
    const { clock } = this.#catalog.parts;
    if (this.#isIdle) {
      await this.#sleep(signal);
      this.#isIdle = false;
      return idleMs;
    }
    // A run that ended here would count as a success between two failures.
    while (!signal.aborted && (await this.#letsChangesGather()))
      await delayUnlessAborted(clock, idleMs, signal);
    while (!signal.aborted) {
      if (this.#standsBack()) {
        await delayUnlessAborted(clock, standBackMs, signal);
        continue;
      }
      await this.#measureLoad(signal);
      if (signal.aborted) break;
      if (this.#pace.restMs > 0) {
        await delayUnlessAborted(clock, this.#pace.pauseMs, signal);
        continue;
      }
      const beganMs = clock.monotonicMs();
      const outcome = await this.#step(signal);
      this.#share.renew(this.#parts.isOnDuty() ? weightOnDuty : 1);
      await this.progress.note(outcome === "more");
      this.#pace.worked(beganMs, 0, 0);
      this.#isIdle = outcome === "idle";
      if (outcome !== "more") break;
      await clock.yield();
    }
    if (this.#isIdle) return 0;
    return this.#hasNews || this.#quiet.isLedgerIdle ? idleMs : this.#quiet.untilIdleMs;
  }

  /** Returns the time of the first call after the last change. So the time that a backlog takes to mark counts as silence. */
  #noteLastChange(): number {
    if (this.#parts.hasOthers) this.#changeSeenMs = undefined;
    return (this.#changeSeenMs ??= this.#catalog.parts.clock.monotonicMs());
  }

  /** While a crowd talks, one look marks and reads the chats of several seconds. Its silence ends the wait. */
  async #letsChangesGather(): Promise<boolean> {
    const sinceMs = this.#catalog.parts.clock.monotonicMs() - this.#followedMs;
    if (!this.#isCrowded || sinceMs >= inCrowd.pauseMs) return false;
    const { atStep, latest } = this.#entries;
    const entries = (this.#entries.latest = await this.#parts.entries());
    return entries > latest && entries - atStep < gatheredEntriesMax;
  }

  #standsBack(): boolean {
    return this.#parts.standsBack?.() === true;
  }

  /** The job's own work slows appends, so a full load looks light unless it is measured during a rest. */
  async #measureLoad(signal: AbortSignal): Promise<void> {
    const { clock } = this.#catalog.parts;
    let entries = await this.#parts.entries();
    const isDue =
      clock.monotonicMs() - this.#probed.atMs >= probeAfter.ms &&
      Math.abs(entries - this.#probed.entries) >= probeAfter.entries;
    if (isDue) {
      await delayUnlessAborted(clock, this.#pace.restartMeasurement(entries), signal);
      if (signal.aborted) return;
      entries = await this.#parts.entries();
      this.#probed = { atMs: clock.monotonicMs(), entries };
    }
    this.#pace.observe(entries);
    this.#noteLastChange();
    this.#entries.atStep = this.#entries.latest = entries;
  }

  async #step(signal: AbortSignal): Promise<StepOutcome> {
    const { clock, store } = this.#catalog.parts;
    if (this.#pass === undefined || clock.monotonicMs() - this.#followedMs >= idleMs) {
      this.#hasNews = false;
      this.#news = Promise.withResolvers();
      const outcome = await this.#untilMarked();
      // The server on duty may be of the earlier version.
      if (outcome === "idle" && (await this.#upgrade(signal))) return "more";
      if (outcome !== undefined) return outcome;
    }
    if (this.#quiet.isLedgerIdle || clock.monotonicMs() >= this.#nextPassMs)
      this.#pass ??= this.#passOverMarks(signal);
    if ((await this.#pass?.next())?.done === false) return "more";
    if (await this.#upgrade(signal)) return "more";
    return this.#awaitsMarks || (await store.marks(allIds, 1)).length > 0 ? "waiting" : "idle";
  }

  #upgrade(signal: AbortSignal): Promise<boolean> {
    return this.#catalog.upgrade.step(
      { signal, isForJob: true },
      contextsPerStep[this.#pace.isBusy ? "underLoad" : "usual"],
    );
  }

  /** Marks changes, or leaves that to another server. Returns undefined once the marks may be read. */
  async #untilMarked(): Promise<StepOutcome | undefined> {
    const snapshot = await this.#catalog.writer.snapshot();
    this.#awaitsMarks = false;
    if (snapshot === undefined) return this.#parts.isOnDuty() ? await this.#follow() : "idle";
    return await (this.#share.isMine(markingId) ? this.#follow() : this.#observe(snapshot));
  }

  /** Returns undefined once all changes are marked. */
  async #follow(): Promise<StepOutcome | undefined> {
    const { writer, parts } = this.#catalog;
    const sparesAppends = this.#pace.isBusy && !this.#pace.isFull && this.#pagesInRow < mediumPagesMax;
    const size = this.#pagesInRow < smallPagesMax ? "small" : sparesAppends ? "medium" : "large";
    const followed = await writer.follow(size);
    if (followed === undefined) return "idle";
    this.#pagesInRow = followed.behind > 0 ? this.#pagesInRow + 1 : 0;
    if (followed.behind > 0) return "more";
    if (!this.#hasRetriedGaps) await this.#retryGaps(followed.keys.undecided);
    this.#quiet.observe(followed, this.#noteLastChange());
    this.#followedMs = parts.clock.monotonicMs();
    return undefined;
  }

  /** Returns undefined if another server has marked enough of the changes. */
  async #observe(snapshot: Snapshot): Promise<StepOutcome | undefined> {
    const { parts } = this.#catalog;
    const behind = await parts.feed.behind(snapshot.manifest.position);
    this.#awaitsMarks = behind > 0;
    if (behind >= unmarkedEntriesMax) return "waiting";
    this.#quiet.observe({ ...snapshot, behind });
    this.#followedMs = parts.clock.monotonicMs();
    return undefined;
  }

  /** This server may have more memory than the one that has left a gap. */
  async #retryGaps(key: number): Promise<void> {
    const { writer, parts } = this.#catalog;
    const rows = await findStored(parts.store, { keys: [key], withLines: false }, retriedGapsMax);
    if (rows.length > 0) await writer.markStale(rows.map(({ id }) => id));
    this.#hasRetriedGaps = true;
  }

  /** Yields after each step. A context that cannot be read fails the pass only at its end. */
  async *#passOverMarks(signal: AbortSignal): AsyncGenerator<void, void> {
    const { parts, refresher } = this.#catalog;
    const onRead = (id: string, cost: ReadCost): void => this.#quiet.wasRead(id, cost);
    let restMs: number = passRestMs.min;
    const failures: unknown[] = [];
    let chats = 0;
    try {
      for await (const marks of ownMarks(parts.store, this.#share)) {
        restMs = Math.min(passRestMs.max, restMs + marks.length * passRestMs.perMark);
        chats += marks.filter(({ id }) => tracePrefixOf(id) === undefined).length;
        const load = { isBusy: this.#pace.isBusy || !gauge.hasSpareRoom(), isCrowded: chats >= crowdFrom };
        const rested = marks.filter((mark) => this.#quiet.isDue(mark, load)).map(({ id }) => id);
        const due = await withoutWaitingTraces(parts.store, rested);
        // A step is long, so a caller who arrives during one does not wait for its end.
        const postpones = (id: string): boolean => {
          const isPostponed = this.#standsBack();
          if (isPostponed) due.push(id);
          return isPostponed;
        };
        do {
          const size = refresher.meetsSmallContexts ? "small" : "usual";
          const ids = due.splice(0, contextsPerStep[this.#pace.isBusy ? "underLoad" : size]);
          await refresher
            .refresh(ids, { signal, onRead, postpones, isForJob: true })
            .catch((error: unknown) => {
              if (failures.length === 0) this.#failedIds = ids;
              if (error instanceof StoreError) throw error;
              failures[0] ??= error;
            });
          if (ids.length > 0 && failures.length === 0) await this.#clearNoticeIfRecovered();
          yield;
        } while (due.length > 0);
      }
      if (failures.length > 0) throw failures[0];
    } finally {
      this.#pass = undefined;
      this.#isCrowded = chats >= crowdFrom;
      this.#nextPassMs = failures.length > 0 ? -Infinity : parts.clock.monotonicMs() + restMs;
    }
  }

  /** The end of a run clears the notice too, but a run may last as long as a build. */
  async #clearNoticeIfRecovered(): Promise<void> {
    const { store } = this.#catalog.parts;
    if (this.#failedIds.length > 0 && (await store.marksOf(this.#failedIds)).length > 0) return;
    this.#failedIds = [];
    this.#parts.notices.clear(noticeName);
  }

  #wake(): void {
    this.#changeSeenMs = undefined;
    if (this.#hasNews) return;
    this.#hasNews = true;
    this.#news.resolve();
  }

  async #sleep(signal: AbortSignal): Promise<void> {
    const { clock } = this.#catalog.parts;
    const cancel = this.#parts.hasOthers ? clock.after(pollMs, this.#news.resolve) : undefined;
    await orAborted(this.#news.promise, signal).finally(cancel);
  }
}
