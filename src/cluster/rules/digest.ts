import { ByteWriter } from "../../core/byte-writer.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { Epoch } from "./epoch.ts";
import type { Position } from "./peer-messages.ts";
import { hashBytes, type SingleHasher } from "../../core/hasher.ts";
import { encodeUtf8 } from "../../core/utf8.ts";

/** Buckets that contexts fall into by the first byte of the hash of their id. */
export const bucketCount = 256;

/**
 * Returns what a context adds to a digest: SHA-256(u32 length of context id ‖ context id ‖ u64 committed ‖ u64 latest ‖ root
 * of all entries ‖ u64 counter of the accepted epoch ‖ its node id). So entries that are not committed yet make a difference
 * too, and so does a writer of whom one has not heard: it may have come with other holders.
 */
export function digestItem(
  contextId: string,
  { committed, latest, root, accepted }: Position & { readonly committed: number; readonly accepted: Epoch },
  hasher: SingleHasher,
): Uint8Array {
  const message = new ByteWriter().text(contextId).u64(committed).u64(latest).raw(root);
  return hasher.sha256(message.u64(accepted.counter).raw(encodeUtf8(accepted.nodeId)).view());
}

/** Returns the bucket of a context. */
export function bucketOf(contextId: string, hasher: SingleHasher): number {
  return hasher.sha256(encodeUtf8(contextId))[0] ?? 0;
}

/**
 * Sums of the items of many contexts, modulo 2^256 a bucket: what two nodes have in common is equal if the sums are, in
 * whatever order contexts came and changed.
 */
export class Digest {
  readonly #sums = new Uint32Array(bucketCount * wordsPerSum);

  add(bucket: number, item: Uint8Array): void {
    this.#change(bucket, item, 1);
  }

  /** Takes out what was added. */
  subtract(bucket: number, item: Uint8Array): void {
    this.#change(bucket, item, -1);
  }

  /** Returns the sums of all buckets, packed, 32 bytes each. */
  sums(): Uint8Array {
    return new Uint8Array(this.#sums.buffer.slice(0));
  }

  /** Returns the hash of all sums. */
  all(hasher: SingleHasher): Uint8Array {
    return hasher.sha256(this.sums());
  }

  #change(bucket: number, item: Uint8Array, sign: 1 | -1): void {
    const view = new DataView(item.buffer, item.byteOffset);
    let carry = 0;
    for (let word = 0; word < wordsPerSum; word += 1) {
      const at = bucket * wordsPerSum + word;
      const next = (this.#sums[at] ?? 0) + sign * view.getUint32(4 * word, true) + carry;
      this.#sums[at] = next >>> 0;
      carry = Math.floor(next / 2 ** 32);
    }
  }
}

const wordsPerSum = 8;

/** Returns the buckets in which two packed lists of sums differ. */
export function differingBuckets(own: Uint8Array, other: Uint8Array): number[] {
  const sumOf = (sums: Uint8Array, bucket: number): Uint8Array =>
    sums.subarray(bucket * hashBytes, (bucket + 1) * hashBytes);
  const buckets = Array.from({ length: bucketCount }, (_, bucket) => bucket);
  return buckets.filter((bucket) => !sameBytes(sumOf(own, bucket), sumOf(other, bucket)));
}
