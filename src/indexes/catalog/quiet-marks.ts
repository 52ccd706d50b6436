/**
 * Decides which stale contexts the job reads. A conversation is read soon after its turn, while few entries are new. It will be
 * stale again, so the conversations that are going on share one budget, in which each rests in proportion to its cost.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { StaleMark } from "../../record/store/catalog-store.ts";
import type { Followed } from "./catalog-writer.ts";
import type { ReadCost } from "./refresher.ts";

/** After so long without a change, a turn may be over. */
export const pauseMs = 1000;
/** A conversation that never pauses is read when its oldest change has this age. */
export const unreadMsMax = 5000;
/** So many stale contexts, traces aside, are a crowd. */
export const crowdFrom = 9;
/** In a crowd a reading waits for the end of the turn, whose steps have pauses too. */
export const inCrowd = { pauseMs: 3000, unreadMsMax: 12_000 } as const;
/** After so long without a change, a chat may be over, and rests only `quietRestPart` of its time. */
export const quietMs = 30_000;
/** Without any rest, chats with slow users would take all time of a server that has no room for their readers. */
const quietRestPart = 0.5;
/** After so long without any change in the ledger, all contexts count as quiet. */
export const idleMs = 1000;
/** The part of a core for the conversations that are going on. */
export const liveShare = 0.2;
/** That share delays no reading for longer. Otherwise the rows of a crowd would get ever older as its chats grow. */
export const sharedRestMsMax = 120_000;
/** A reading is not repeated before this multiple of its time has passed, unless it was quick and the ledger is idle. */
const restFactor = 50;
/** Fetching the entries and storing the row, on other threads than the reading. */
export const overheadMs = 8;
const restMsMax = 600_000;
const slowMsMin = 50;
/** A conversation is going on if it is read again within this time after its rest. */
const liveMs = 60_000;
const restsMax = 20_000;
const activeMax = 4096;

interface Rest {
  readonly untilMs: number;
  /** The end of the rest if the context is quiet. */
  readonly quietUntilMs: number;
  /** Likewise if the whole ledger is idle. */
  readonly idleUntilMs: number;
  readonly isLive: boolean;
}

export class QuietMarks {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** The versions of the catalog within the last `quietMs`, and the one before. */
  readonly #versions: { readonly version: number; readonly atMs: number }[] = [];
  /** The oldest first. */
  readonly #rests = new Map<string, Rest>();
  /** The times of `noteActivity`, for as long as they matter. */
  readonly #activeMs = new Map<string, number>();
  #liveCount = 0;
  #position: string | undefined;
  #changedMs = 0;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  get isLedgerIdle(): boolean {
    return this.untilIdleMs === 0;
  }

  /** The time until the ledger counts as idle, if nothing changes. */
  get untilIdleMs(): number {
    return Math.max(0, this.#changedMs + idleMs - this.#clock.monotonicMs());
  }

  /**
   * Takes the catalog when few changes or none are left to mark, and a time after the last change. The marks that it has the first
   * time are taken for old ones.
   */
  observe({ version, manifest, behind }: Followed, changedMs: number = this.#clock.monotonicMs()): void {
    const nowMs = this.#clock.monotonicMs();
    if (manifest.position !== this.#position || behind > 0) this.#changedMs = changedMs;
    this.#position = manifest.position;
    if (this.#versions.at(-1)?.version !== version) this.#versions.push({ version, atMs: nowMs });
    while ((this.#versions[1]?.atMs ?? nowMs) <= nowMs - quietMs) this.#versions.shift();
    for (const [id, { untilMs }] of this.#rests) if (untilMs + liveMs <= nowMs) this.#dropRest(id);
    for (const [id, atMs] of this.#activeMs) if (atMs + inCrowd.pauseMs <= nowMs) this.#activeMs.delete(id);
  }

  /** A conversation's turn goes on in a trace that its row does not name yet, and that therefore does not mark it. */
  noteActivity(id: string): void {
    if (this.#activeMs.size < activeMax) this.#activeMs.set(id, this.#clock.monotonicMs());
  }

  /** While a reading would delay many appends or take their memory, a chat that keeps talking is read only every `quietMs`. */
  isDue({ id, first, last }: StaleMark, { isBusy = false, isCrowded = false } = {}): boolean {
    const nowMs = this.#clock.monotonicMs();
    const { untilMs = nowMs, quietUntilMs = nowMs, idleUntilMs = nowMs } = this.#rests.get(id) ?? {};
    if (this.isLedgerIdle) return idleUntilMs <= nowMs;
    if (last <= this.#versionAt(nowMs - quietMs)) return quietUntilMs <= nowMs;
    // A trace is read with its conversation, and would be decoded twice if it came first.
    if (untilMs > nowMs || tracePrefixOf(id) !== undefined) return false;
    if (isBusy) return first <= this.#versionAt(nowMs - quietMs);
    const wait = isCrowded ? inCrowd : { pauseMs, unreadMsMax };
    const pausedMs = nowMs - wait.pauseMs;
    const hasPaused = last <= this.#versionAt(pausedMs) && (this.#activeMs.get(id) ?? pausedMs) <= pausedMs;
    return hasPaused || first <= this.#versionAt(nowMs - wait.unreadMsMax);
  }

  wasRead(id: string, { cpuMs, isConversation }: ReadCost): void {
    const nowMs = this.#clock.monotonicMs();
    const isLive = this.#dropRest(id) && isConversation;
    if (isLive) this.#liveCount += 1;
    const costMs = cpuMs + overheadMs;
    const sharedRestMs = Math.min(sharedRestMsMax, (costMs * this.#liveCount) / liveShare);
    const restMs = Math.max(restFactor * costMs, sharedRestMs, isConversation ? 0 : quietMs);
    const idleRestMs = cpuMs >= slowMsMin ? restFactor * cpuMs : 0;
    const quietRestMs = Math.max(idleRestMs, quietRestPart * restMs);
    this.#rests.set(id, {
      untilMs: nowMs + Math.min(restMsMax, restMs),
      quietUntilMs: nowMs + Math.min(restMsMax, quietRestMs),
      idleUntilMs: nowMs + Math.min(restMsMax, idleRestMs),
      isLive,
    });
    for (const oldest of this.#rests.keys()) {
      if (this.#rests.size <= restsMax) break;
      this.#dropRest(oldest);
    }
  }

  #versionAt(ms: number): number {
    return (this.#versions.findLast(({ atMs }) => atMs <= ms) ?? this.#versions[0])?.version ?? 0;
  }

  /** Returns false if the context has none. */
  #dropRest(id: string): boolean {
    if (this.#rests.get(id)?.isLive === true) this.#liveCount -= 1;
    return this.#rests.delete(id);
  }
}
