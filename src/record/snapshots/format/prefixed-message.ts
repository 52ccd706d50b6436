import type { Hash, SingleHasher } from "../../../core/hasher.ts";

/** Views of messages shorter than this are kept: making one takes a third as long as hashing it. */
const keptViewBytes = 1024;

/** Hashes messages that all begin with the same bytes, one after the other. Holds up to twice the longest. */
export class PrefixedMessage {
  /** Where the prefix ends. */
  readonly start: number;
  readonly #hasher: SingleHasher;
  #bytes: Uint8Array;
  /** By length. */
  readonly #views = new Map<number, Uint8Array>();

  constructor(prefix: Uint8Array, hasher: SingleHasher) {
    this.start = prefix.length;
    this.#hasher = hasher;
    this.#bytes = prefix.slice();
  }

  /** Returns an array with the prefix, and room for `bytes` more. */
  begin(bytes: number): Uint8Array {
    if (this.start + bytes > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(this.start + bytes, 2 * this.#bytes.length));
      larger.set(this.#bytes.subarray(0, this.start));
      this.#bytes = larger;
      this.#views.clear();
    }
    return this.#bytes;
  }

  /** Returns the hash of that array up to `end`. */
  digest(end: number): Hash {
    let view = this.#views.get(end);
    if (view === undefined) {
      view = this.#bytes.subarray(0, end);
      if (end < keptViewBytes) this.#views.set(end, view);
    }
    return this.#hasher.sha256(view);
  }
}
