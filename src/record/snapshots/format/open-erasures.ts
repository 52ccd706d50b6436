import type { Entry, ErasedMark } from "../../../core/entry.ts";
import { type Erasure, recordedErasure } from "../../../core/erasure.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import { Unrecorded } from "../../../core/unrecorded.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { damagedSnapshot } from "./snapshot-error.ts";

/** The tombstones with one time, author and reason, and the latest times among them. */
interface Tombstones {
  readonly unrecorded: Unrecorded;
  atNs: bigint;
  lamport: bigint;
}

/**
 * Erased entries of a context that is read in order, until the records of their erasure have come. Several records can have one time,
 * author and reason: those of two servers, and those into which a restore divides one erasure. Each accounts for its own range.
 */
export class OpenErasures {
  readonly #hasher: Hasher;
  readonly #openMax: number;
  /** By a hash of when, by whom and why. */
  readonly #open = new Map<string, Tombstones>();
  #runCount = 0;
  #last = { text: "", name: "" };

  constructor(hasher: Hasher, openMax: number = limits.snapshotOpenErasuresMax) {
    this.#hasher = hasher;
    this.#openMax = openMax;
  }

  /** An erased entry whose record has not come. */
  get first(): number | undefined {
    return this.#open.values().next().value?.unrecorded.first;
  }

  /** Takes the erased entries and the records; others do no harm. Throws INVALID_ARGUMENT if too many are open. */
  add(entry: Entry | undefined): void {
    if (entry === undefined) return;
    if (entry.erased === undefined) this.#recorded(entry);
    else this.#erased(entry, this.#nameOf(entry.erased));
    if (this.#open.size > this.#openMax || this.#runCount > 2 * this.#openMax)
      throw damagedSnapshot(
        `more than ${this.#openMax} erasures have no record up to entry ${entry.sequence}`,
      );
  }

  #erased({ sequence, appendedAtNs, lamport }: Entry, name: string): void {
    const open = this.#open.get(name) ?? { unrecorded: new Unrecorded(), atNs: 0n, lamport: 0n };
    this.#open.set(name, open);
    if (appendedAtNs > open.atNs) open.atNs = appendedAtNs;
    if (lamport > open.lamport) open.lamport = lamport;
    const runsBefore = open.unrecorded.runCount;
    // The range of one erasure may be broken by any number of earlier ones. Its record covers those gaps too.
    open.unrecorded.add(sequence, this.#runCount >= this.#openMax);
    this.#runCount += open.unrecorded.runCount - runsBefore;
  }

  #recorded(entry: Entry): void {
    const erasure = recordedErasure(entry);
    if (erasure === undefined) return;
    const name = this.#nameOf(erasure);
    const open = this.#open.get(name);
    // No hash covers the times of an erased entry, and they must not move the clocks of a context.
    if (open === undefined || open.atNs >= entry.appendedAtNs || open.lamport >= entry.lamport) return;
    const runsBefore = open.unrecorded.runCount;
    open.unrecorded.cover(erasure);
    this.#runCount += open.unrecorded.runCount - runsBefore;
    if (open.unrecorded.runCount === 0) this.#open.delete(name);
  }

  #nameOf({ erasedAtNs, by, reason }: Erasure | ErasedMark): string {
    const text = `${erasedAtNs} ${by.length} ${by}${reason}`;
    if (text !== this.#last.text)
      this.#last = { text, name: hex(this.#hasher.sha256(encodeUtf8(text)).subarray(0, 16)) };
    return this.#last.name;
  }
}
