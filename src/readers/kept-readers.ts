/**
 * The readers of the conversations that are going on or being looked at, for all calls of a server. A borrower confirms the last entry
 * of each context through its own ledger, and reads what follows. So it gets nothing that is erased or that it may not read, and
 * `forget` only takes erased texts out of the memory.
 *
 * @module
 */

import { shares } from "../core/memory-shares.ts";
import { type ExpiringCache, upkeep } from "../core/memory-upkeep.ts";
import { orAborted } from "../system/tasks/or-aborted.ts";
import type { KeptTrace, ReadProgress } from "./read-progress.ts";
import { ResumePoints } from "./resuming/resume-points.ts";
import type { ReadingThreads } from "./threads/reading-threads.ts";
import { gauge } from "../core/memory-gauge.ts";

export type Detail = "whole" | "lossless" | "brief";

/** The state from which a later reading of the same conversation can go on. */
export interface Readers {
  readonly detail: Detail;
  readonly progress: ReadProgress;
  /** True if a caller has needed the texts, so that they stay whole at any size. */
  readonly needsTexts?: boolean;
  /** True if they read each trace themselves, even one of many conversations. */
  readonly readsAlone?: boolean;
}

/**
 * `part`: the context is not the main one of a conversation. `recent`: it may be going on. `shown`: somebody looks at this conversation.
 * `shared`: it is a trace that many conversations need.
 */
export type Use = "part" | "conversation" | "recent" | "shown" | "shared";

/** Only its holder uses the readers. They go back when it is disposed of, unless they are discarded. */
export interface Loan extends Disposable {
  readonly readers: Readers | undefined;
  /** True if the conversation was read not long ago, so that new readers will probably be kept. */
  readonly isKnown: boolean;
  /** Offers readers that have read to the end, in the place of the borrowed ones. */
  keep(readers: Readers, use: Use): void;
}

export interface Borrower {
  readonly signal?: AbortSignal | undefined;
  /** False to get a loan without readers if another has them. */
  readonly mayWait: boolean;
}

interface Kept {
  readonly readers: Readers;
  readonly bytes: number;
  /** True if it has grown since its first reading, or was shown. Only such a one displaces others. */
  readonly isActive: boolean;
  /** True for the readers of a trace of many conversations. */
  readonly isShared: boolean;
  /** In the time of the upkeep. */
  readonly expiresMs: number;
}

interface Lending {
  readonly returned: Promise<void>;
  /** The contexts that were erased during the loan; undefined if any may have been. */
  erased: Set<string> | undefined;
}

/** Returns the id under which the readers of a trace of many conversations are kept. No context has it, because it is no UTF-8. */
export function sharedIdOf(contextId: string, detail: Detail): string {
  return `\ud800${detail} ${contextId}`;
}

export const noLoan: Loan = { readers: undefined, isKnown: false, keep() {}, [Symbol.dispose]() {} };

/** Less is read again quickly. The traces of a long chat are large too, but few of them grow. */
const keptFromBytes = { active: 2 ** 14, recent: 2 ** 16, conversation: 2 ** 20, part: 8 * 2 ** 20 };
/** The objects of a short message take far more memory than its contents. */
const entryBytesMin = 512;
/** Of their share, while the process is near its memory limit. */
const partNearLimit = 1 / 8;
/** How long unused readers stay. A long conversation costs more to read again, and the catalog rests longer between its readings. */
const lifeMs = { min: 180_000, perReadByte: 60_000 / 2 ** 20, max: 1_800_000 };
const rememberedSizesMax = 16_384;
const erasedPerLoanMax = 10_000;

export class KeptReaders implements ExpiringCache {
  /** For the rows of the conversations that need no readers. */
  readonly resumePoints = new ResumePoints();
  /** By the id of the conversation, the longest unused first. */
  readonly #kept = new Map<string, Kept>();
  /** By the id of a trace: the kept readers that got it last. */
  readonly #traces = new Map<string, ReadProgress>();
  readonly #lent = new Map<string, Lending>();
  /** The bytes that were read of conversations that are not kept, by the hash of the id, the oldest first. */
  readonly #sizes = new Map<number, number>();
  readonly #threads: Pick<ReadingThreads, "forget"> | undefined;
  #bytes = 0;
  #erasures = 0;

  /** With `threads`, the readers are kept there, and `forget` and `clear` reach them. */
  constructor(threads?: Pick<ReadingThreads, "forget">) {
    this.#threads = threads;
    upkeep.add(this);
  }

  get isEmpty(): boolean {
    return this.#kept.size === 0 && this.resumePoints.isEmpty;
  }

  /** Grows with each `forget` and `clear`. */
  get erasures(): number {
    return this.#erasures;
  }

  /** Waits for an earlier borrower. Rejects with the reason of the signal. */
  async borrow(id: string, { signal, mayWait }: Borrower): Promise<Loan> {
    while (this.#lent.has(id)) {
      if (!mayWait) return noLoan;
      await this.returnOf(id, signal);
    }
    const { promise: returned, resolve } = Promise.withResolvers<void>();
    const lending: Lending = { returned, erased: new Set() };
    this.#lent.set(id, lending);
    const borrowed = this.#remove(id);
    const sizeBefore = borrowed?.readers.progress.readBytes ?? this.#sizes.get(hashOf(id));
    let offer: { readonly readers: Readers; readonly use: Use } | undefined;
    const isSound = ({ progress }: Readers): boolean =>
      progress.isResumable && lending.erased?.isDisjointFrom(progress.contextIds) === true;
    const takeOffer = ({ readers, use }: NonNullable<typeof offer>): boolean => {
      const { readBytes } = readers.progress;
      if (use === "shared")
        return isSound(readers) && this.#add(id, readers, { isActive: true, isShared: true });
      const hasGrown = use !== "part" && readBytes > (sizeBefore ?? Infinity);
      const isActive = use === "shown" || hasGrown || borrowed?.isActive === true;
      if (use !== "part") this.#rememberSize(id, readBytes);
      const isLarge = readBytes >= keptFromBytes[isActive ? "active" : use];
      return isLarge && isSound(readers) && this.#add(id, readers, { isActive, isShared: false });
    };
    return {
      readers: borrowed?.readers,
      isKnown: sizeBefore !== undefined,
      keep: (readers, use) => (offer = { readers, use }),
      [Symbol.dispose]: () => {
        this.#lent.delete(id);
        resolve();
        if (offer !== undefined && takeOffer(offer)) return;
        if (borrowed !== undefined && isSound(borrowed.readers)) this.#add(id, borrowed.readers, borrowed);
      },
    };
  }

  /** Tells if there are readers for the id, also on loan. */
  has(id: string): boolean {
    return this.#kept.has(id) || this.#lent.has(id);
  }

  /** Returns readers that are not on loan, and counts that as a use. They may change as soon as the caller awaits anything. */
  peek(id: string): Readers | undefined {
    const kept = this.#kept.get(id);
    if (kept === undefined) return undefined;
    this.#kept.delete(id);
    this.#kept.set(id, kept);
    return kept.readers;
  }

  /** Returns the end of the present loan, if there is one. Rejects with the reason of the signal. */
  returnOf(id: string, signal: AbortSignal | undefined): Promise<void> | undefined {
    const returned = this.#lent.get(id)?.returned;
    return returned === undefined || signal === undefined ? returned : orAborted(returned, signal);
  }

  /** For a reading that needs no whole conversation, or not today's. It must confirm that the trace still ends with `last`. */
  traceOf(contextId: string): KeptTrace | undefined {
    return this.#traces.get(contextId)?.keptTrace(contextId);
  }

  /** Drops readers that nobody needs. Those on loan stay. */
  drop(id: string): void {
    this.#remove(id);
  }

  /** Drops the readers and the resume point of each conversation that has one of the contexts. Those on loan are not taken back. */
  forget(contextIds: Iterable<string>): void {
    this.#erasures += 1;
    const erased = new Set(contextIds);
    this.#threads?.forget([...erased]);
    this.resumePoints.forget(erased);
    for (const [id, { readers }] of this.#kept)
      if (!readers.progress.contextIds.isDisjointFrom(erased)) this.#remove(id);
    for (const lending of this.#lent.values()) {
      for (const contextId of erased) lending.erased?.add(contextId);
      if ((lending.erased?.size ?? 0) > erasedPerLoanMax) lending.erased = undefined;
    }
  }

  clear(): void {
    this.#threads?.forget(undefined);
    this.resumePoints.clear();
    this.#erasures += 1;
    for (const id of this.#kept.keys()) this.#remove(id);
    for (const lending of this.#lent.values()) lending.erased = undefined;
  }

  expire(nowMs: number): number {
    const bytesBefore = this.#bytes;
    for (const [id, { expiresMs }] of this.#kept) if (expiresMs < nowMs) this.#remove(id);
    return bytesBefore - this.#bytes + this.resumePoints.expire(nowMs);
  }

  /** Returns false if there is no room. */
  #add(id: string, readers: Readers, { isActive, isShared }: Pick<Kept, "isActive" | "isShared">): boolean {
    const { kept, readBytes } = readers.progress;
    // Without a shared trace, each of its conversations would take as much memory anew.
    const bytesMax = shares.keptReadersBytes * (isShared || gauge.hasSpareRoom() ? 1 : partNearLimit);
    const readersBytes = Math.max(kept.bytes, kept.entries * entryBytesMin);
    if (readersBytes + readers.progress.toldBytes > bytesMax) readers.progress.dropTellings();
    const bytes = readersBytes + readers.progress.toldBytes;
    const othersBytesMax = bytesMax - bytes;
    if (othersBytesMax < 0) return false;
    for (const displacesActive of isActive ? [false, true] : [false])
      for (const [otherId, other] of this.#kept) {
        if (this.#bytes <= othersBytesMax) break;
        if (other.isActive === displacesActive) this.#remove(otherId);
      }
    if (this.#bytes > othersBytesMax) return false;
    const expiresMs = upkeep.nowMs + Math.min(lifeMs.max, lifeMs.min + readBytes * lifeMs.perReadByte);
    this.#kept.set(id, { readers, bytes, isActive, isShared, expiresMs });
    this.#bytes += bytes;
    for (const traceId of readers.progress.traces.keys()) this.#traces.set(traceId, readers.progress);
    return true;
  }

  #remove(id: string): Kept | undefined {
    const kept = this.#kept.get(id);
    if (kept === undefined) return undefined;
    this.#kept.delete(id);
    this.#bytes -= kept.bytes;
    const { progress } = kept.readers;
    for (const traceId of progress.traces.keys())
      if (this.#traces.get(traceId) === progress) this.#traces.delete(traceId);
    return kept;
  }

  #rememberSize(id: string, bytes: number): void {
    const hash = hashOf(id);
    this.#sizes.delete(hash);
    this.#sizes.set(hash, bytes);
    for (const oldest of this.#sizes.keys()) {
      if (this.#sizes.size <= rememberedSizesMax) break;
      this.#sizes.delete(oldest);
    }
  }
}

function hashOf(id: string): number {
  return Bun.hash.xxHash32(id);
}
