/**
 * The background job that keeps an index up to date. It sleeps while the ledger is idle, and otherwise adds a segment about every second,
 * or less often while entries gather.
 *
 * @module
 */

import { asError } from "../../core/errors.ts";
import { hex } from "../../core/hex.ts";
import type { Notices } from "../../core/log.ts";
import { nodeLogId } from "../../record/ledger/store-port.ts";
import { type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import { standBackMs, type StandsBack } from "../../system/tasks/foreground.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import type { DerivedIndex, IndexSnapshot } from "./derived-index.ts";
import { Duty } from "./duty.ts";
import type { LedgerEntry } from "./entry-reader.ts";
import { Gathering } from "./gathering.ts";
import { type BatchBuilder, Indexer } from "./indexer.ts";
import { KeptIndex } from "./kept-index.ts";
import { type IndexDefinition, type Manifest, newManifest } from "./manifest.ts";
import { planMerge } from "./merge-plan.ts";
import { Pace, type PaceParts } from "./pace.ts";
import { followsOrder } from "./position-mark.ts";
import { Progress } from "./progress.ts";
import { SegmentError } from "./segments.ts";

export interface IndexJobParts<Entry extends LedgerEntry> extends Omit<PaceParts, "clock"> {
  readonly builder: BatchBuilder<Entry>;
  /** As `LedgerApi.onChange`, for this node's store. */
  readonly onChange: (listener: (contextId: string) => void) => () => void;
  readonly notices: Notices;
  readonly standsBack?: StandsBack;
}

/** `more`: the next step is due. `collecting`: new entries may gather first. `idle`: nothing is left. */
export type StepOutcome = "more" | "collecting" | "idle" | "off-duty";

const collectMs = 1000;
/** The order is read after so long without news where not every change is announced: those of other servers, and removals. */
const pollMs = 10_000;
const batchBytes = { usual: 2 * 1024 * 1024, underFullLoad: 256 * 1024 } as const;
const entriesUnderFullLoad = 512;
/** From this lag on, new entries go before outdated segments. */
const renewalLagMax = 1024;
const backoff = { firstMs: 1000, maxMs: 60_000 };

export class IndexJob<Entry extends LedgerEntry> {
  readonly progress: Progress;
  readonly #index: DerivedIndex;
  readonly #parts: IndexJobParts<Entry>;
  readonly #indexer: Indexer<Entry>;
  readonly #duty: Duty;
  readonly #kept: KeptIndex | undefined;
  readonly #pace: Pace;
  readonly #gathering: Gathering | undefined;
  /** False at the start and after a failure, which may have left rows that no manifest names. */
  #isSwept = false;
  /** Of the last step, until the job has acted on it. */
  #outcome: StepOutcome = "more";
  /** True if another server has stored the batch of this step first. Of two stand-ins, only that one goes on. */
  #isOvertaken = false;
  /** The count of erasures at the last step. */
  #erasures: number | undefined;
  #news = Promise.withResolvers<void>();
  #hasNews = false;

  constructor(index: DerivedIndex, parts: IndexJobParts<Entry>) {
    this.#index = index;
    this.#parts = parts;
    this.#indexer = new Indexer(index, parts.builder);
    this.#duty = new Duty(index.parts);
    this.#kept = index.parts.onlyKeeps === true ? new KeptIndex(index) : undefined;
    this.#pace = new Pace({ ...parts, clock: index.parts.clock });
    this.#gathering = parts.builder.gathers === true ? new Gathering(index) : undefined;
    this.progress = new Progress(index.parts, parts.builder.renewal?.isOutdated);
  }

  start(): BackgroundJob {
    const { name, clock } = this.#index.parts;
    const { notices, onChange, builder } = this.#parts;
    const unsubscribes = [
      onChange((contextId) => contextId !== nodeLogId && this.#wake()),
      this.#index.onSetback(() => this.#wake()),
    ];
    this.#outcome = "more";
    const detail = (error: unknown): string => `new entries are not indexed: ${asError(error).message}`;
    const job = startJob({
      clock,
      firstDelayMs: collectMs,
      run: (signal) => orAborted(this.#run(signal), signal),
      retry: {
        backoff,
        delayMs: builder.retryAfterMs,
        notice: { notices, name: `${name}-indexing`, afterFailures: 3, detail },
      },
    });
    return {
      crashed: job.crashed,
      stop() {
        for (const unsubscribe of unsubscribes) unsubscribe();
        return job.stop();
      },
    };
  }

  /** Does the next piece of work, whatever the load is. Rejects like the methods of {@link Indexer}. */
  async step(snapshot: IndexSnapshot, signal: AbortSignal): Promise<StepOutcome> {
    const { stored, order } = snapshot;
    if (stored?.erasures !== this.#erasures || stored?.position === order.end)
      this.#parts.builder.dropKept?.();
    if (stored?.erasures !== this.#erasures) this.#parts.builder.afterErasure?.();
    this.#erasures = stored?.erasures;
    if (this.#kept !== undefined) return await this.#keep(this.#kept, snapshot, signal);
    const task = this.#duty.task(snapshot);
    if (task === "wait") return "off-duty";
    try {
      const outcome = await this.#work(snapshot, task === "replace", signal);
      if (outcome === "idle") return outcome;
      const moved = await this.#index.snapshot();
      if (!this.#isOvertaken) this.#duty.moved(moved);
      this.progress.note(moved);
      return outcome;
    } catch (error) {
      this.#isSwept = false;
      await this.#announceWait(this.#parts.builder.retryAfterMs?.(error));
      throw error;
    }
  }

  async #keep(kept: KeptIndex, snapshot: IndexSnapshot, signal: AbortSignal): Promise<StepOutcome> {
    const beganMs = this.#index.parts.clock.monotonicMs();
    const hasMore = await kept.follow(snapshot, signal);
    this.#pace.worked(beganMs, 0, 0);
    return hasMore ? "more" : "off-duty";
  }

  /** A server that stood in would send the same batch to the same service. */
  async #announceWait(waitMs: number | undefined): Promise<void> {
    const { others, clock } = this.#index.parts;
    if (others === undefined || waitMs === undefined) return;
    const waitsUntilMs = Number(clock.nowNs() / 1_000_000n) + waitMs;
    await this.#index.writer.edit(async (edit) => {
      if (edit.manifest !== undefined) await edit.publish({ ...edit.manifest, waitsUntilMs });
    });
  }

  async #run(signal: AbortSignal): Promise<number> {
    const last = this.#outcome;
    const wasIdle = last === "idle" || last === "off-duty";
    if (wasIdle) await this.#sleep(signal);
    this.#outcome = "more";
    const hasNews = this.#hasNews;
    const isWoken = wasIdle && hasNews;
    this.#hasNews = false;
    this.#news = Promise.withResolvers();
    if (!isWoken && this.#parts.standsBack?.() === true) return standBackMs;
    if (isWoken && last === "off-duty") return collectMs;
    if (hasNews && last === "collecting" && (await this.#gathering?.continues()) === true) {
      this.#outcome = last;
      return collectMs;
    }
    const snapshot = await this.#index.snapshot();
    this.progress.note(snapshot);
    this.#pace.observe(snapshot.order.end);
    if (isWoken) return collectMs;
    if (this.#pace.restMs > 0) return this.#pace.pauseMs;
    this.#outcome = await this.step(snapshot, signal);
    if (this.#kept !== undefined && !snapshot.exists) return pollMs;
    return this.#outcome === "collecting" ? collectMs : 0;
  }

  async #work(snapshot: IndexSnapshot, replaces: boolean, signal: AbortSignal): Promise<StepOutcome> {
    const { parts, writer } = this.#index;
    this.#isOvertaken = false;
    const { exists, stored, usable, order } = snapshot;
    if (!exists && (parts.definition.patterns.length === 0 || order.end === 0)) return "idle";
    if (replaces || stored === undefined) {
      const reason =
        stored === undefined ? "its manifest is missing or damaged" : "its settings or version have changed";
      await this.#restart(snapshot, parts.definition, reason);
      this.#duty.replaced();
      return "more";
    }
    if (!this.#isSwept) await writer.edit((edit) => edit.sweep());
    this.#isSwept = true;
    if (stored.definition.patterns.length === 0) return "idle";
    const isMergeDue = planMerge(stored.segments).length > 0;
    const outdated = stored.segments.findLast((segment) => this.#parts.builder.renewal?.isOutdated(segment));
    if (usable?.position === order.end && !isMergeDue && outdated === undefined) return "idle";
    if (usable === undefined || !(await followsOrder(parts, usable, order))) {
      await this.#restart(snapshot, stored.definition, "the ledger was restored or has lost commits");
      return "more";
    }
    const lag = order.end - usable.position;
    const renews = outdated !== undefined && (lag === 0 || (lag < renewalLagMax && !this.#pace.isFull));
    if (!isMergeDue && !renews) return await this.#addBatch(usable, order.end, signal);
    const beganMs = parts.clock.monotonicMs();
    try {
      await (renews ? this.#indexer.renew(usable, outdated, signal) : this.#indexer.merge(usable));
    } catch (error) {
      if (!(error instanceof SegmentError)) throw error;
      await this.#index.unreadable(error.segment);
    }
    this.#pace.worked(beganMs, 0, 0);
    return "more";
  }

  async #addBatch(manifest: Manifest, end: number, signal: AbortSignal): Promise<StepOutcome> {
    const { isFull, entryBytes } = this.#pace;
    const beganMs = this.#index.parts.clock.monotonicMs();
    const bytes = isFull ? batchBytes.underFullLoad : batchBytes.usual;
    const entriesMax = Math.min(isFull ? entriesUnderFullLoad : Infinity, Math.ceil(bytes / entryBytes));
    const batch = await this.#indexer.addBatch(manifest, { entriesMax, bytesMax: 2 * bytes, end }, signal);
    this.#isOvertaken = !batch.isStored;
    this.#pace.worked(beganMs, batch.entryCount, batch.bytes);
    return batch.position < end ? "more" : "collecting";
  }

  /** Starts from nothing, unless another server has done so since `snapshot`, or a promotion has handed the index on. */
  async #restart(
    { exists, stored, order }: IndexSnapshot,
    definition: IndexDefinition,
    reason: string,
  ): Promise<void> {
    const { name: index, random, log } = this.#index.parts;
    await this.#index.writer.edit(async (edit) => {
      if (edit.manifest?.seed === stored?.seed && edit.manifest?.orderId === stored?.orderId) {
        await edit.publish(newManifest(definition, hex(order.id), random));
        if (exists)
          log.info(definition.patterns.length === 0 ? "an index is deleted" : "an index is built again", {
            index,
            reason,
          });
      }
      await edit.sweep();
    });
  }

  #wake(): void {
    if (this.#hasNews) return;
    this.#hasNews = true;
    this.#news.resolve();
  }

  async #sleep(signal: AbortSignal): Promise<void> {
    const { clock, others, hasRemovals } = this.#index.parts;
    const cancel = others !== undefined || hasRemovals ? clock.after(pollMs, this.#news.resolve) : undefined;
    await orAborted(this.#news.promise, signal).finally(cancel);
  }
}
