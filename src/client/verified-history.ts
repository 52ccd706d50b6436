/**
 * What a client knows of a context without trusting anybody: the frontier of its tree, grown entry by entry from
 * contents that were hashed here.
 *
 * @module
 */

import { storedFields } from "./entry.ts";
import { VerificationError } from "./verification-error.ts";
import { contentHash } from "../core/entry.ts";
import { type Frontier, type Hash, hashBytes, type Hasher, packHashes } from "../core/hasher.ts";
import { sameBytes } from "../core/same-bytes.ts";
import type { Entry, InclusionProof } from "../gen/converge/context/v1/context_pb.ts";
import { emptyFrontier, frontierRoot, oneBits } from "../core/merkle/frontier.ts";
import { verifyInclusion } from "../core/merkle/inclusion-proof.ts";

export class VerifiedHistory {
  readonly #contextId: string;
  readonly #hasher: Hasher;
  #frontier: Frontier;

  /** `frontier` is one that was verified before; none for a history from its first entry on. */
  constructor(contextId: string, hasher: Hasher, frontier: Frontier = emptyFrontier) {
    this.#contextId = contextId;
    this.#hasher = hasher;
    this.#frontier = frontier;
  }

  /** How many entries were verified, and what it takes to go on after them. */
  get frontier(): Frontier {
    return this.#frontier;
  }

  get root(): Hash {
    return frontierRoot(this.#frontier, "rfc6962", this.#hasher);
  }

  /** Takes the next entry. Throws VerificationError, having taken nothing; for an erased one too, unless its erasure `isProven`. */
  add(entry: Entry, root?: Uint8Array, isProven = false): void {
    const sequence = BigInt(this.#frontier.size) + 1n;
    if (entry.sequence !== sequence) {
      const what = `expected entry ${sequence}, but ${entry.sequence} arrived`;
      throw new VerificationError("out-of-order", what, entry.sequence);
    }
    const next = this.#hasher.extend(
      this.#frontier,
      isProven
        ? leafOf(this.#contextId, entry, this.#hasher)
        : verifiedHash(this.#contextId, entry, this.#hasher),
      "rfc6962",
    );
    this.#advance(next, root, sequence);
  }

  /** Takes the hashes of entries that are not sent. Throws VerificationError, having taken nothing. */
  skip(hashes: Uint8Array, through: bigint, root: Uint8Array): void {
    const next = this.#hasher.extend(this.#frontier, hashes, "rfc6962");
    if (hashes.length % hashBytes !== 0 || BigInt(next.size) !== through) {
      const what = `${hashes.length} bytes of hashes do not lead from entry ${this.#frontier.size} to ${through}`;
      throw new VerificationError("out-of-order", what, through);
    }
    this.#advance(next, root, through);
  }

  /** Forgets what was taken since the history had this frontier. */
  rewind(frontier: Frontier): void {
    this.#frontier = frontier;
  }

  /** Throws VerificationError unless `frontier` is the one that was verified here. */
  match(frontier: Frontier): void {
    if (frontier.size === this.#frontier.size && sameBytes(frontier.subtrees, this.#frontier.subtrees))
      return;
    throw new VerificationError(
      "history-replaced",
      `the ${frontier.size} entries before the cursor are not the ${this.#frontier.size} that were verified`,
    );
  }

  #advance(next: Frontier, root: Uint8Array | undefined, sequence: bigint): void {
    if (root !== undefined && !sameBytes(root, frontierRoot(next, "rfc6962", this.#hasher)))
      throw new VerificationError(
        "root-differs",
        `the root at entry ${sequence} is not that of the entries`,
        sequence,
      );
    this.#frontier = next;
  }
}

/** Like {@link verifiedHash}, but an erased entry has the hash that it came with: the root above it shows if that is right. */
function leafOf(contextId: string, entry: Entry, hasher: Hasher): Hash {
  const isErased = entry.erased !== undefined && entry.contentHash.length === hashBytes;
  return isErased ? entry.contentHash : verifiedHash(contextId, entry, hasher);
}

/** Returns the content hash of an entry, computed from its fields. Throws VerificationError if it came with another. */
export function verifiedHash(contextId: string, entry: Entry, hasher: Hasher): Hash {
  const { sequence } = entry;
  const hash = contentHash(contextId, storedFields(entry), hasher);
  if (sameBytes(hash, entry.contentHash) && entry.erased === undefined) return hash;
  throw new VerificationError(
    "entry-changed",
    `entry ${sequence} does not have the hash it came with`,
    sequence,
  );
}

/** Returns the tree that ends with an entry, whose hash is `leaf`. Throws VerificationError unless `proof` shows that. */
export function provenTree(
  { sequence }: Entry,
  leaf: Hash,
  proof: InclusionProof | undefined,
  hasher: Hasher,
): { readonly size: number; readonly root: Hash } {
  const size = Number(sequence);
  if (proof !== undefined && verifyInclusion({ ...proof, index: size - 1, size, leaf }, "rfc6962", hasher))
    return { size, root: proof.root };
  throw new VerificationError("proof-invalid", `entry ${size} is not proven to be in its tree`, sequence);
}

/** Returns a frontier as the server sends it. Throws VerificationError if it is none. */
export function receivedFrontier(message: { size: bigint; subtrees: readonly Uint8Array[] }): Frontier {
  const size = Number(message.size);
  const isWhole =
    Number.isSafeInteger(size) &&
    message.subtrees.length === oneBits(size) &&
    message.subtrees.every(({ length }) => length === hashBytes);
  if (!isWhole)
    throw new VerificationError("proof-invalid", `what came as the frontier of ${size} entries is none`);
  return { size, subtrees: packHashes(message.subtrees) };
}
