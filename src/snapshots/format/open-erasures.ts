import type { ErasedMark } from "../../core/entry.ts";
import type { Erasure } from "../../core/erasure.ts";
import type { Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { damagedSnapshot } from "./snapshot-error.ts";

/** Erased entries of a context that is read in order, until the records of their erasure have come. */
export class OpenErasures {
  readonly #hasher: Hasher;
  /** By a hash of when, by whom and why. */
  readonly #open = new Map<string, { readonly first: number; last: number }>();
  #last = { text: "", name: "" };

  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }

  /** The first erased entry whose record has not come. */
  get first(): number | undefined {
    return this.#open.values().next().value?.first;
  }

  /** Throws INVALID_ARGUMENT if too many are open. */
  erased(sequence: number, mark: ErasedMark): void {
    const name = this.#nameOf(mark);
    const known = this.#open.get(name);
    if (known !== undefined) known.last = sequence;
    else if (this.#open.size < limits.snapshotOpenErasuresMax)
      this.#open.set(name, { first: sequence, last: sequence });
    else
      throw damagedSnapshot(
        `more than ${limits.snapshotOpenErasuresMax} erasures have no record up to entry ${sequence}`,
      );
  }

  recorded(erasure: Erasure | undefined): void {
    if (erasure === undefined) return;
    const name = this.#nameOf(erasure);
    const known = this.#open.get(name);
    if (known !== undefined && erasure.from <= known.first && known.last <= erasure.to)
      this.#open.delete(name);
  }

  #nameOf({ erasedAtNs, by, reason }: Erasure | ErasedMark): string {
    const text = `${erasedAtNs} ${by.length} ${by}${reason}`;
    if (text !== this.#last.text)
      this.#last = { text, name: hex(this.#hasher.sha256(encodeUtf8(text)).subarray(0, 16)) };
    return this.#last.name;
  }
}
