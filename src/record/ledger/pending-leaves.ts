import { type Hash, hashBytes, type Hasher } from "../../core/hasher.ts";
import { copyHashes } from "../../core/merkle/copy-hashes.ts";

/** More at once are no faster. */
const pendingMax = 64;

/** Leaves that wait to be hashed together, which takes the Merkle core half as long as one by one. */
export class PendingLeaves {
  readonly #hasher: Hasher;
  #leaves: Uint8Array[] = [];
  #hashes: Hash[] = [];

  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }

  /** Returns the array that has the hash of `leaf` after the next {@link flush}. */
  add(leaf: Uint8Array): Hash {
    const hash = new Uint8Array(hashBytes);
    this.#hashes.push(hash);
    if (this.#leaves.push(leaf) === pendingMax) this.flush();
    return hash;
  }

  flush(): void {
    if (this.#leaves.length === 0) return;
    const packed = this.#hasher.sha256Many(this.#leaves);
    this.#hashes.forEach((hash, at) => copyHashes(hash, 0, packed, hashBytes * at, hashBytes * (at + 1)));
    this.#leaves = [];
    this.#hashes = [];
  }
}
