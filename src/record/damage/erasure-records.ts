import { accountsFor, erasureIn, erasureKey, type RecordedErasure } from "../../core/erasure.ts";
import type { ErasedMark } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import type { ReadRange, Store } from "../ledger/store-port.ts";
import { unlessDamage } from "./verification-page.ts";
import type { Verdict } from "./verification-rows.ts";

/** Yields the erasure records in a range of a log. Throws StoreError. */
export async function* erasuresOf(
  store: Pick<Store, "read">,
  range: Pick<ReadRange, "log" | "after" | "through" | "newestFirst">,
): AsyncGenerator<RecordedErasure, void> {
  // The first one is usually the one that is wanted.
  for (let rest = range, entriesMax = 1; rest.after < rest.through; entriesMax = limits.readPageEntries) {
    const rows = await store.read({ ...rest, key: erasureKey, entriesMax, bytesMax: limits.readPageBytes });
    yield* rows.flatMap((row) => erasureIn(row) ?? []);
    const last = rows.at(-1)?.sequence;
    if (last === undefined) return;
    rest = range.newestFirst === true ? { ...rest, through: last - 1 } : { ...rest, after: last };
  }
}

/** Holds the tombstones of a log against its erasure records, so that no entry can be made to vanish without a trace. */
export class ErasureRecords {
  readonly #store: Pick<Store, "read">;
  readonly #log: number;
  #last: RecordedErasure | undefined;
  #hasFound = false;

  constructor(store: Pick<Store, "read">, log: number) {
    this.#store = store;
    this.#log = log;
  }

  /** Returns the first tombstone of the log that no record accounts for, if it is among these rows. Throws StoreError. */
  async firstUnrecorded(verdicts: readonly Verdict[]): Promise<number | undefined> {
    if (this.#hasFound) return undefined;
    for (const { sequence, content, problem } of verdicts) {
      const mark = content?.erased;
      if (mark === undefined || problem !== undefined || accountsFor(this.#last, sequence, mark)) continue;
      this.#hasFound = (await this.#find(sequence, mark).catch(unlessDamage)) !== true;
      if (this.#hasFound) return sequence;
    }
    return undefined;
  }

  async #find(sequence: number, mark: ErasedMark): Promise<boolean> {
    // A record that was re-appended after a fork is elsewhere than the tombstone says.
    for (const after of [Math.max(sequence, Number(mark.recordSequence) - 1), sequence]) {
      const range = { log: this.#log, after, through: limits.sequenceMax };
      for await (const erasure of erasuresOf(this.#store, range)) {
        this.#last = erasure;
        if (accountsFor(erasure, sequence, mark)) return true;
      }
    }
    return false;
  }
}
