/**
 * Fills the sequences that a dump lacks, so that every entry keeps its own. They get the erasures that the dump tells of.
 *
 * A dump of 0.7.0, or of a selection, does not say what a sequence had. The copy has erased entries there, and each run of them has its
 * record in the next free sequence. A record follows the last entry only if there is no other room, because a later dump may need that
 * sequence.
 *
 * @module
 */

import { decodeEntry } from "../../../core/entry-wire.ts";
import { contentHash } from "../../../core/entry.ts";
import { type Erasure, erasureRecord } from "../../../core/erasure.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { gapReason, pruneReason } from "../../../core/tidying.ts";
import { appendRemedy, type ContextCopy, refusal } from "./context-copy.ts";
import type { CopyTable } from "./copy-table.ts";
import { putErased, recordId, type Stamp } from "./erased-rows.ts";
import { ToldErasures } from "./told-erasures.ts";

/** The `by` of the erasures in gaps. */
export const gapAuthor = "import";
const missingMax = 10_000_000;

/** Consecutive sequences that become erased entries. */
interface Run {
  readonly from: number;
  last: Stamp;
}

/** Completes the entries after those that the ledger has, and returns how many sequences the dump does not explain. Their hashes are set. */
export function fillGaps(table: CopyTable, copy: ContextCopy, hasher: Hasher): number {
  const { contextId, sourceId, storedThrough } = copy;
  const named = Math.max(copy.last, table.lastNamed(sourceId));
  if (named <= storedThrough) return 0;
  const told = new ToldErasures(table, copy, hasher);
  const last = Math.max(named, told.last);
  if (last - storedThrough - (copy.entries - copy.present) > missingMax)
    throw refusal(
      contextId,
      `lacks more than ${missingMax} of its entries in the dump`,
      `copy it with "snapshot" and "load"; or, ${appendRemedy}`,
    );
  const filler = new Filler(table, copy, hasher, lastFreeSequence(table, copy, told, last));
  let previous: Stamp = table.entry(contextId, storedThrough) ?? {
    sequence: 0,
    appendedAtNs: 0n,
    lamport: 0n,
  };
  for (const row of table.rows(contextId, storedThrough)) {
    const dumped = decodeEntry(row.wire);
    const earliest = shifted(previous, dumped.sequence);
    const entry = {
      ...dumped,
      appendedAtNs: maxOf(dumped.appendedAtNs, earliest.appendedAtNs),
      lamport: maxOf(dumped.lamport, earliest.lamport),
    };
    for (let free = previous.sequence + 1; free < entry.sequence; free += 1)
      if (!told.fill(shifted(entry, free))) filler.fill(shifted(entry, free));
    const complete = { ...entry, ...told.recordAt(entry.sequence) };
    table.put(contextId, complete, contentHash(contextId, complete, hasher));
    previous = entry;
  }
  for (let free = previous.sequence + 1; free <= last || filler.lacksRecords; free += 1)
    filler.fill(shifted(previous, free));
  return filler.filled;
}

/** Fills the sequences that the dump does not explain. */
class Filler {
  filled = 0;
  readonly #table: CopyTable;
  readonly #copy: ContextCopy;
  readonly #hasher: Hasher;
  readonly #lastFree: number;
  /** Those without a record, oldest first. */
  readonly #open: Run[] = [];
  #recorded: Run | undefined;

  constructor(table: CopyTable, copy: ContextCopy, hasher: Hasher, lastFree: number) {
    this.#table = table;
    this.#copy = copy;
    this.#hasher = hasher;
    this.#lastFree = lastFree;
  }

  get lacksRecords(): boolean {
    return this.#open.length > 0;
  }

  /** Takes the missing sequences in ascending order. */
  fill(stamp: Stamp): void {
    this.filled += 1;
    const { sequence } = stamp;
    const [oldest, newest] = [this.#open[0], this.#open.at(-1)];
    const adjacent = newest?.last.sequence === sequence - 1 ? newest : undefined;
    const due =
      sequence >= this.#lastFree ? (oldest ?? this.#recorded) : oldest === adjacent ? undefined : oldest;
    // A cause is never a record.
    if (due !== undefined && !this.#table.isNamed(this.#copy.sourceId, sequence)) this.#record(due, stamp);
    else if (adjacent === undefined) this.#open.push({ from: sequence, last: stamp });
    else adjacent.last = stamp;
  }

  #record(run: Run, stamp: Stamp): void {
    const { contextId, isLangGraphThread } = this.#copy;
    const erasure: Erasure = {
      from: run.from,
      to: run.last.sequence,
      lastAtNs: run.last.appendedAtNs,
      isWhole: false,
      erasedAtNs: stamp.appendedAtNs,
      by: gapAuthor,
      // After any other erasure, a saver takes the history of a channel for damaged.
      reason: isLangGraphThread ? pruneReason : gapReason,
    };
    const record = { ...stamp, ...erasureRecord(erasure), id: recordId(stamp.sequence) };
    this.#table.put(contextId, record, contentHash(contextId, record, this.#hasher));
    if (run === this.#recorded) return;
    this.#recorded = this.#open.shift();
    const recorded = { ...erasure, sequence: stamp.sequence };
    for (let sequence = run.from; sequence <= run.last.sequence; sequence += 1)
      putErased(this.#table, contextId, shifted(run.last, sequence), recorded, this.#hasher);
  }
}

/** Returns the highest missing sequence that may have been a record; 0 if there is none. */
function lastFreeSequence(
  table: CopyTable,
  { contextId, sourceId, storedThrough }: ContextCopy,
  told: ToldErasures,
  last: number,
): number {
  for (let sequence = last; sequence > storedThrough; sequence -= 1)
    if (
      told.of(sequence) === undefined &&
      table.row(contextId, sequence) === undefined &&
      !table.isNamed(sourceId, sequence)
    )
      return sequence;
  return 0;
}

/** Times and Lamport times rise by at least 1 from each entry to the next. */
function shifted(from: Stamp, sequence: number): Stamp {
  const distance = BigInt(sequence - from.sequence);
  return { sequence, appendedAtNs: from.appendedAtNs + distance, lamport: from.lamport + distance };
}

function maxOf(left: bigint, right: bigint): bigint {
  return left > right ? left : right;
}
