/**
 * The readers of the large conversations that were read last. When such a conversation grows, only its new entries are read. Each
 * reading checks that the entries of its readers still stand, so `forget` only takes erased texts out of the memory sooner.
 *
 * @module
 */

import type { LeanProgress } from "../../readers/lean-reading.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Clock } from "../../core/ports.ts";

/** Only its holder uses the readers, and they are gone unless it returns them. */
export interface Loan {
  readonly readers: LeanProgress | undefined;
  /** Takes the readers with the ids of all contexts that they have read. */
  readonly keep: (readers: LeanProgress, contextIds: ReadonlySet<string>) => void;
}

interface Kept {
  readonly readers: LeanProgress;
  readonly contextIds: ReadonlySet<string>;
  readonly bytes: number;
  readonly cancelExpiry: () => void;
}

export const keptReadersIdleMs = 5 * 60_000;
/** The objects of a short message take far more memory than its contents. */
const entryBytesMin = 512;

export class KeptReaders {
  readonly #clock: Pick<Clock, "after">;
  /** By the id of the conversation, the longest unused first. */
  readonly #kept = new Map<string, Kept>();
  #bytes = 0;
  /** Readers that were on loan during `forget` or `clear` are not taken back. */
  #generation = 0;

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  borrow(id: string): Loan {
    const generation = this.#generation;
    return {
      readers: this.#remove(id),
      keep: (readers, contextIds) => {
        if (generation === this.#generation) this.#add(id, readers, contextIds);
      },
    };
  }

  /** Drops the readers of each conversation that has one of the contexts. */
  forget(contextIds: Iterable<string>): void {
    this.#generation += 1;
    const forgotten = new Set(contextIds);
    for (const [id, kept] of this.#kept) if (!kept.contextIds.isDisjointFrom(forgotten)) this.#remove(id);
  }

  /** Also ends all timers. */
  clear(): void {
    this.#generation += 1;
    for (const id of this.#kept.keys()) this.#remove(id);
  }

  #add(id: string, readers: LeanProgress, contextIds: ReadonlySet<string>): void {
    this.#remove(id);
    const { kept } = readers.progress;
    const bytes = Math.max(kept.bytes, kept.entries * entryBytesMin);
    if (bytes > shares.keptReadersBytes) return;
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes + bytes <= shares.keptReadersBytes) break;
      this.#remove(oldest);
    }
    const cancelExpiry = this.#clock.after(keptReadersIdleMs, () => this.#remove(id));
    this.#kept.set(id, { readers, contextIds, bytes, cancelExpiry });
    this.#bytes += bytes;
  }

  #remove(id: string): LeanProgress | undefined {
    const kept = this.#kept.get(id);
    if (kept === undefined) return undefined;
    kept.cancelExpiry();
    this.#kept.delete(id);
    this.#bytes -= kept.bytes;
    return kept.readers;
  }
}
