/**
 * Holds back each log from its first entry that has a cause in another log, so that the copy's commit order has causes before their
 * effects. An entry's Lamport time is above those of its causes and of the entries before it, so that time sorts what is held.
 *
 * @module
 */

import { type Cause, causesOf } from "../../core/causes.ts";
import { causesMetadataName } from "../../core/entry.ts";
import { entryOf } from "../../core/erasure.ts";
import type { StoredEntry } from "../ledger/store-port.ts";
import { SortedSpill, type SpilledEntry } from "../store/sorted-spill.ts";

const causesMark = Buffer.from(causesMetadataName);

export function causesElsewhere(contextId: string, row: StoredEntry): Cause[] {
  const { buffer, byteOffset, length } = row.wire;
  const entry = Buffer.from(buffer, byteOffset, length).includes(causesMark) ? entryOf(row) : undefined;
  return entry === undefined ? [] : causesOf(entry).filter((cause) => cause.contextId !== contextId);
}

/** `Log` is what the caller needs to continue a log. */
export class HeldEffects<Log> {
  readonly #logs = new Map<string, { readonly log: Log; rank: number }>();
  #spill: SortedSpill | undefined;

  has(contextId: string): boolean {
    return this.#logs.has(contextId);
  }

  /** Keeps the `log` of the first call for a context. */
  hold(contextId: string, log: Log, rows: readonly StoredEntry[]): void {
    const held = this.#logs.getOrInsert(contextId, { log, rank: 0 });
    this.#spill ??= new SortedSpill();
    for (const row of rows) {
      held.rank = Math.max(held.rank, Number(entryOf(row)?.lamport ?? 0));
      this.#spill.add(held.rank, { ...row, contextId });
    }
  }

  /** Yields all that is held, and forgets it. */
  *release(): Generator<readonly [SpilledEntry, Log], void> {
    using spill = this.#spill;
    this.#spill = undefined;
    for (const entry of spill?.entries() ?? []) {
      const held = this.#logs.get(entry.contextId);
      if (held !== undefined) yield [entry, held.log];
    }
    this.#logs.clear();
  }
}
