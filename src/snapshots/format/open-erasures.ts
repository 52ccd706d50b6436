import type { Entry, ErasedMark } from "../../core/entry.ts";
import { type Erasure, recordedErasure } from "../../core/erasure.ts";
import type { Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { damagedSnapshot } from "./snapshot-error.ts";

/** Erased entries of a context that is read in order, until the records of their erasure have come. */
export class OpenErasures {
  readonly #hasher: Hasher;
  /** By a hash of when, by whom and why. */
  readonly #open = new Map<string, { readonly first: number; last: number; atNs: bigint; lamport: bigint }>();
  #last = { text: "", name: "" };

  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }

  /** The first erased entry whose record has not come. */
  get first(): number | undefined {
    return this.#open.values().next().value?.first;
  }

  /** Takes the erased entries and the records; others do no harm. Throws INVALID_ARGUMENT if too many are open. */
  add(entry: Entry | undefined): void {
    if (entry?.erased !== undefined) this.#erased(entry, this.#nameOf(entry.erased));
    else if (entry !== undefined) this.#recorded(entry);
  }

  #erased({ sequence, appendedAtNs, lamport }: Entry, name: string): void {
    const open = this.#open.get(name) ?? { first: sequence, last: 0, atNs: 0n, lamport: 0n };
    open.last = sequence;
    if (appendedAtNs > open.atNs) open.atNs = appendedAtNs;
    if (lamport > open.lamport) open.lamport = lamport;
    if (this.#open.set(name, open).size > limits.snapshotOpenErasuresMax)
      throw damagedSnapshot(
        `more than ${limits.snapshotOpenErasuresMax} erasures have no record up to entry ${sequence}`,
      );
  }

  #recorded(entry: Entry): void {
    const erasure = recordedErasure(entry);
    const name = erasure === undefined ? "" : this.#nameOf(erasure);
    const open = this.#open.get(name);
    if (erasure === undefined || open === undefined || open.first < erasure.from || open.last > erasure.to)
      return;
    // No hash covers the times of an erased entry, and they must not move the clocks of a context.
    if (open.atNs < entry.appendedAtNs && open.lamport < entry.lamport) this.#open.delete(name);
  }

  #nameOf({ erasedAtNs, by, reason }: Erasure | ErasedMark): string {
    const text = `${erasedAtNs} ${by.length} ${by}${reason}`;
    if (text !== this.#last.text)
      this.#last = { text, name: hex(this.#hasher.sha256(encodeUtf8(text)).subarray(0, 16)) };
    return this.#last.name;
  }
}
