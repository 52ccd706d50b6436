/**
 * Fills the sequences that a dump lacks, so that every entry keeps its own. They were erased entries and the records of their erasure,
 * or entries that the dump did not select. A dump does not say which, so the copy has erased entries there, and each run of them has its
 * record in the next free sequence. A record follows the last entry only if there is no other room, because a later dump may need that
 * sequence.
 *
 * @module
 */

import { decodeEntry } from "../../../core/entry-wire.ts";
import { contentHash, type Entry } from "../../../core/entry.ts";
import { type Erasure, erasureRecord, tombstoneAt } from "../../../core/erasure.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { gapReason, pruneReason } from "../../../core/tidying.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { appendRemedy, type ContextCopy, refusal } from "./context-copy.ts";
import type { CopyTable } from "./copy-table.ts";
import { digestOf } from "./dumped-entry.ts";

/** The `by` of the erasures in gaps. */
export const gapAuthor = "import";
const missingMax = 10_000_000;

type Stamp = Pick<Entry, "sequence" | "appendedAtNs" | "lamport">;

/** Consecutive sequences that become erased entries. */
interface Run {
  readonly from: number;
  last: Stamp;
}

/** Completes the entries after those that the ledger has, and returns how many sequences it has filled. Their hashes are set. */
export function fillGaps(table: CopyTable, copy: ContextCopy, hasher: Hasher): number {
  const { contextId, sourceId, storedThrough } = copy;
  const last = Math.max(copy.last, table.lastNamed(sourceId));
  if (last <= storedThrough) return 0;
  if (last - storedThrough - (copy.entries - copy.present) > missingMax)
    throw refusal(
      contextId,
      `lacks more than ${missingMax} of its entries in the dump`,
      `copy it with "snapshot" and "load"; or, ${appendRemedy}`,
    );
  const filler = new Filler(table, copy, hasher, lastFreeSequence(table, copy, last));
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
      filler.fill(shifted(entry, free));
    table.put(contextId, entry, contentHash(contextId, entry, hasher));
    previous = entry;
  }
  for (let free = previous.sequence + 1; free <= last || filler.lacksRecords; free += 1)
    filler.fill(shifted(previous, free));
  return filler.filled;
}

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
    const record = { ...stamp, ...erasureRecord(erasure), id: digestOf(`${gapReason} ${stamp.sequence}`) };
    this.#table.put(contextId, record, contentHash(contextId, record, this.#hasher));
    if (run === this.#recorded) return;
    this.#recorded = this.#open.shift();
    const recorded = { ...erasure, sequence: stamp.sequence };
    for (let sequence = run.from; sequence <= run.last.sequence; sequence += 1) {
      const hash = this.#hasher.sha256(encodeUtf8(`${gapReason} ${contextId}@${sequence}`));
      this.#table.putRow(contextId, tombstoneAt(shifted(run.last, sequence), hash, recorded, this.#hasher));
    }
  }
}

/** Returns the highest missing sequence that may have been a record; 0 if there is none. */
function lastFreeSequence(
  table: CopyTable,
  { contextId, sourceId, storedThrough }: ContextCopy,
  last: number,
): number {
  for (let sequence = last; sequence > storedThrough; sequence -= 1)
    if (table.row(contextId, sequence) === undefined && !table.isNamed(sourceId, sequence)) return sequence;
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
