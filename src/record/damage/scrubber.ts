/**
 * The background re-hash: all contexts one after the other in the byte order of their ids, the log of logs before them,
 * and first the commit order, over and over, at a bounded rate.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { Random } from "../../core/ports.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import { type AuditPace, orderFault } from "./order-audit.ts";
import { ScrubPace, turnEntries, weightOf, workOf } from "./scrub-pace.ts";
import { randomStart } from "./scrub-start.ts";
import { isDamage, unlessDamage } from "./verification-page.ts";
import type { DamageObserver } from "../ledger/observer.ts";
import {
  nodeLogId,
  type OtherWriters,
  type ScrubPasses,
  type Store,
  type StoredContext,
  StoreError,
} from "../ledger/store-port.ts";
import type { Verification } from "./verification.ts";

/** Takes verified entries and their weight. Resolves with false to end the check. */
export type ScreenPace = (entries: number, weight: number) => Promise<boolean>;

/** Checks on another thread, which marks nothing. The scrub repeats a check that resolves with undefined or false. */
export interface Screener {
  /** Resolves with the last id of a page of contexts that are all intact. */
  intactPage(startAfter: string, limit: number, pace: ScreenPace): Promise<string | undefined>;
  isIntact(contextId: string, pace: ScreenPace): Promise<boolean | undefined>;
  isOrderIntact(pace: AuditPace): Promise<boolean | undefined>;
}

export interface ScrubberParts extends Pick<LedgerCore, "clock" | "damage"> {
  readonly verification: Verification;
  readonly store: Pick<Store, "head" | "list" | "order" | "changes">;
  /** Of the processes that share a store, one scrubs. */
  readonly others?: Pick<OtherWriters, "doesUpkeep"> | undefined;
  readonly screener?: Screener | undefined;
  readonly random: Random;
  readonly observer: DamageObserver;
  /** Entries that wait for their commit. */
  readonly queued: () => { readonly entries: number };
  /** 0 means never. */
  readonly entriesPerSecond: number;
  /** The wait before the first walk. */
  readonly delayMs?: number | undefined;
  /** With them, a pass begins at most once in `storedPassMsMin`, and goes on after a restart. */
  readonly passes?: ScrubPasses | undefined;
}

/** How far scrubbing has come since it was started. */
export interface ScrubReading {
  readonly entries: number;
  /** Walks over everything that have come to their end. */
  readonly passes: number;
  /** Damaged entries, and contexts with damage above their entries. */
  readonly damaged: number;
  /** Since the end of the last walk; undefined if there was none. */
  readonly lastPassAgeSeconds: number | undefined;
}

const listedContexts = 256;
/** So many rows of the commit order, or heads that it is held against, count as one entry. */
const auditRowsPerEntry = 16;
/** A walk begins at the earliest so long after the one before: a small ledger is not read without end. */
const passMsMin = 60_000;
/** A database elsewhere may charge for all that it sends. */
export const storedPassMsMin = 7 * 24 * 3_600_000;
/** The first server of a new ledger makes such a pass. It lets only that server rest, so the next one verifies what has come since. */
const smallPassEntriesMax = 16;
/** The place of a pass is stored at most so often. */
const advanceMsMin = 10_000;
/** How long to wait for a storage that does not answer, and after a mistake of this program. */
const retryMs = 1000;

export class Scrubber {
  readonly #parts: ScrubberParts;
  readonly #stopping = new AbortController();
  readonly #pace: ScrubPace;
  #running: Promise<void> = Promise.resolve();
  #entries = 0;
  #passes = 0;
  #passEndMs: number | undefined;
  #advancedMs = -Infinity;
  #smallPassMs = -Infinity;

  constructor(parts: ScrubberParts) {
    this.#parts = parts;
    this.#pace = new ScrubPace(parts, this.#stopping.signal);
  }

  get reading(): ScrubReading {
    const { clock, damage } = this.#parts;
    return {
      entries: this.#entries,
      passes: this.#passes,
      damaged: damage.count,
      lastPassAgeSeconds:
        this.#passEndMs === undefined ? undefined : (clock.monotonicMs() - this.#passEndMs) / 1000,
    };
  }

  /** Begins; call it once. Whatever goes wrong is reported, and the walk goes on. */
  start(): void {
    this.#running = this.#run();
    this.#running.catch(reportError);
  }

  /** Resolves when the page that is being verified is done. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    // Why it failed was told when it did.
    await this.#running.catch(() => {});
  }

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Only a verification on this thread takes marks off. */
  get #screener(): Screener | undefined {
    return this.#parts.damage.count === 0 ? this.#parts.screener : undefined;
  }

  readonly #screened: ScreenPace = async (entries, weight) => {
    this.#entries += entries;
    await this.#pace.spentInBurst(weight);
    return !this.#isStopped;
  };

  async #run(): Promise<void> {
    const { damage, entriesPerSecond, delayMs, passes } = this.#parts;
    // What earlier runs have marked is known and reported even if nothing is scrubbed.
    await this.#untilDone(() => damage.load());
    if (entriesPerSecond === 0) return;
    if (delayMs !== undefined) await this.#pace.wait(delayMs);
    await (passes === undefined ? this.#repeatPasses() : this.#shareStoredPasses(passes));
  }

  async #repeatPasses(): Promise<void> {
    const { store, random, clock } = this.#parts;
    // Processes that live shorter than a walk would otherwise always see the same contexts.
    // The walk reports a list that cannot be read.
    const start = await this.#untilDone(() => randomStart(store, random).catch(unlessDamage));
    if (start !== undefined) await this.#walk(start);
    while (!this.#isStopped) {
      const startMs = clock.monotonicMs();
      if (await this.#pass()) this.#countPass();
      await this.#pace.settle();
      await this.#pace.wait(startMs + passMsMin - clock.monotonicMs());
    }
  }

  /** Every server learns of the last pass. The one with the upkeep finishes it, or begins the next when that is due. */
  async #shareStoredPasses(passes: ScrubPasses): Promise<void> {
    const { clock, others } = this.#parts;
    while (!this.#isStopped) {
      const last = await this.#untilDone(() => passes.last());
      if (last?.endedMsAgo !== undefined) this.#passEndMs = clock.monotonicMs() - last.endedMsAgo;
      const beganMsAgo = last?.beganMsAgo ?? clock.monotonicMs() - this.#smallPassMs;
      const isDue = last && (last.verifiedThrough !== undefined || beganMsAgo >= storedPassMsMin);
      if (isDue && others?.doesUpkeep === false) {
        await this.#awaitUpkeep(passMsMin);
        continue;
      }
      if (isDue) await this.#storedPass(passes, last.verifiedThrough);
      await this.#pace.settle();
      await this.#pace.wait(passMsMin);
    }
  }

  async #storedPass(passes: ScrubPasses, verifiedThrough: string | undefined): Promise<void> {
    const { clock, damage } = this.#parts;
    const entriesBefore = this.#entries;
    if (verifiedThrough === undefined) await this.#untilDone(() => passes.begin());
    if (!(await (verifiedThrough ? this.#walk(verifiedThrough) : this.#pass()))) return;
    const isSmall = !verifiedThrough && this.#entries - entriesBefore <= smallPassEntriesMax;
    if (isSmall) this.#smallPassMs = clock.monotonicMs();
    // A restart forgets unmarked damage, so there is no rest while it lasts.
    await this.#untilDone(() => (damage.hasUnmarked ? passes.begin() : passes.end({ counts: !isSmall })));
    this.#countPass();
  }

  #countPass(): void {
    this.#passes += 1;
    this.#passEndMs = this.#parts.clock.monotonicMs();
  }

  /** Takes the last context of a finished turn. */
  async #advance(contextId: string): Promise<void> {
    const { passes, clock, damage } = this.#parts;
    if (passes === undefined || damage.hasUnmarked || clock.monotonicMs() - this.#advancedMs < advanceMsMin)
      return;
    this.#advancedMs = clock.monotonicMs();
    await this.#untilDone(() => passes.advance(contextId));
  }

  /** Walks over everything, and forgets the marks of logs that no context has. Returns whether it came to the end. */
  async #pass(): Promise<boolean> {
    const { store, damage } = this.#parts;
    const unseen = new Set(damage.logs);
    damage.recount();
    const node = await this.#untilDone(async () => ({ head: await store.head(nodeLogId) }));
    if (node?.head !== undefined) unseen.delete(node.head.log);
    await this.#awaitUpkeep();
    await this.#untilDone(() => this.#auditOrder());
    if (!(await this.#screener?.isIntact(nodeLogId, this.#screened)))
      await this.#untilDone(() => this.#verify(nodeLogId));
    if (!(await this.#walk("", (log) => unseen.delete(log))) || node === undefined) return false;
    for (const log of unseen) await damage.forget(log);
    return true;
  }

  /** Verifies the contexts after an id, and calls `see` with the log of each. Returns false if it could not come to the end. */
  async #walk(after: string, see: (log: number) => void = () => {}): Promise<boolean> {
    const { store, damage } = this.#parts;
    for (let startAfter = after; !this.#isStopped;) {
      const screened = await this.#screener?.intactPage(startAfter, listedContexts, this.#screened);
      startAfter = screened ?? startAfter;
      if (screened !== undefined) continue;
      const range = { prefix: "", startAfter, limit: listedContexts };
      const page = await this.#untilDone(async () => {
        try {
          return await store.list(range);
        } catch (error) {
          if (!isDamage(error)) throw error;
          damage.troubled(undefined, `contexts cannot be listed: ${error.message}`);
          return undefined;
        }
      });
      if (page === undefined) return false;
      const last = page.at(-1);
      if (last === undefined) {
        damage.troubled(undefined, undefined);
        return true;
      }
      for (const { head } of page) see(head.log);
      for (const turn of inTurns(page)) {
        // Another server goes on from the stored place.
        if (this.#parts.passes !== undefined && this.#parts.others?.doesUpkeep === false) return false;
        await this.#visit(turn);
      }
      startAfter = last.contextId;
    }
    return false;
  }

  /** Short contexts are screened together. A long one, or one that may be damaged, is verified alone. */
  async #visit(contexts: readonly StoredContext[]): Promise<void> {
    const { verification, damage } = this.#parts;
    await this.#awaitUpkeep();
    const short = contexts.filter(
      ({ contextId, head }) =>
        head.latest <= limits.readPageEntries &&
        damage.first(head.log, 0, limits.sequenceMax) === undefined &&
        damage.troubleOf(contextId) === undefined,
    );
    const costs = (await this.#untilDone(() => verification.screen(short))) ?? [];
    const left = new Set(contexts);
    for (const [index, context] of short.entries()) if (costs[index] !== undefined) left.delete(context);
    await this.#screened(...workOf(costs));
    for (const { contextId } of left) await this.#untilDone(() => this.#verify(contextId));
    await this.#advance(contexts.at(-1)?.contextId ?? "");
  }

  async #verify(contextId: string): Promise<void> {
    const { verification, damage } = this.#parts;
    try {
      for await (const step of verification.steps(contextId, this.#stopping.signal)) {
        if (step.kind !== "progress") continue;
        this.#entries += step.cost.entries;
        await this.#pace.spent(weightOf(step.cost));
      }
    } catch (error) {
      if (!isDamage(error)) throw error;
      damage.troubled(contextId, `it cannot be read: ${error.message}`);
    }
    // A context without a readable page has taken work too.
    await this.#pace.spent(1);
  }

  async #auditOrder(): Promise<void> {
    const { store, clock, damage } = this.#parts;
    const pace = async (rows: number): Promise<boolean> => {
      await this.#pace.spent(rows / auditRowsPerEntry);
      await clock.yield();
      return !this.#isStopped;
    };
    try {
      const isIntact = await this.#screener?.isOrderIntact(pace);
      const fault = isIntact ? undefined : await orderFault(store, pace);
      if (!this.#isStopped) damage.orderAudited(fault);
    } catch (error) {
      // An older file that cannot be written has no order yet.
      if (error instanceof StoreError && error.failure === "full") return;
      if (!isDamage(error)) throw error;
      damage.orderAudited(`the commit order cannot be checked: ${error.message}`);
    }
  }

  async #awaitUpkeep(msMax = Infinity): Promise<void> {
    const { others } = this.#parts;
    for (let ms = 0; ms < msMax && others?.doesUpkeep === false && !this.#isStopped; ms += retryMs)
      await this.#pace.wait(retryMs);
  }

  /**
   * Returns what `work` resolves with; works again after a while as long as the storage does not answer. Undefined if
   * scrubbing is stopped, or if it is a mistake of this program, which is reported.
   */
  async #untilDone<T>(work: () => Promise<T>): Promise<T | undefined> {
    while (!this.#isStopped) {
      try {
        return await work();
      } catch (error) {
        const isAway =
          error instanceof StoreError && (error.failure === "closed" || error.failure === "unknown");
        if (!isAway) this.#parts.observer.scrubFailed(error);
        await this.#pace.wait(retryMs);
        if (!isAway) return undefined;
      }
    }
    return undefined;
  }
}

/** Splits contexts into groups that take about one turn of the event loop. A long context is a group of its own. */
export function* inTurns(contexts: readonly StoredContext[]): Generator<StoredContext[]> {
  let turn: StoredContext[] = [];
  let weight = 0;
  for (const context of contexts) {
    const { latest: entries, bytes } = context.head;
    const more = weightOf({ entries, bytes, keys: 1 });
    if (turn.length > 0 && (weight >= turnEntries || more > turnEntries)) {
      yield turn;
      turn = [];
      weight = 0;
    }
    turn.push(context);
    weight += more;
  }
  if (turn.length > 0) yield turn;
}
