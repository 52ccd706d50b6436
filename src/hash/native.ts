import { type Frontier, type Hash, hashBytes, type Hasher, type ProfileName } from "../core/hasher.ts";
import { batchHashing } from "../proofs/merkle/batch-hashing.ts";

/** Returns SHA-256 as the runtime brings it, or undefined in a runtime that is not Bun. */
export function createNativeHasher(): Hasher | undefined {
  if (typeof Bun === "undefined") return undefined;
  return { ...batchHashing({ sha256, stream }), extend };
}

function sha256(bytes: Uint8Array): Hash {
  const digest = new Uint8Array(32);
  Bun.SHA256.hash(bytes, digest);
  return digest;
}

function stream(): ReturnType<Hasher["stream"]> {
  const hash = new Bun.SHA256();
  return {
    update(bytes) {
      hash.update(bytes);
    },
    digest() {
      const digest = new Uint8Array(32);
      hash.digest(digest);
      return digest;
    },
  };
}

const hashWords = hashBytes / 4;
/** A word that ends with the prefix of an RFC 6962 node, the left child, the right child. */
const node = new Int32Array(1 + 2 * hashWords).fill(0x0101_0101);
const leftAt = 1;
const rightAt = leftAt + hashWords;
const right = new Uint8Array(node.buffer, 4 * rightAt);
const messages = { rfc6962: new Uint8Array(node.buffer, 3), seed: new Uint8Array(node.buffer, 4) };
/** A subtree for each bit of a safe integer. */
const stack = new Int32Array(53 * hashWords);
const stackBytes = new Uint8Array(stack.buffer);
const piece = new Int32Array(256 * hashWords);
const pieceBytes = new Uint8Array(piece.buffer);

/** Allocates nothing for a node: each digest is written where the next node has its right child. */
function extend({ size: before, subtrees }: Frontier, leaves: Uint8Array, profile: ProfileName): Frontier {
  const message = messages[profile];
  stackBytes.set(subtrees);
  let top = subtrees.length / 4;
  let size = before;
  for (let start = 0; start < leaves.length; start += pieceBytes.length) {
    const some =
      leaves.length > pieceBytes.length ? leaves.subarray(start, start + pieceBytes.length) : leaves;
    pieceBytes.set(some);
    for (let at = 0; 4 * at < some.length; at += hashWords) {
      copyHash(node, rightAt, piece, at);
      // Every trailing 1-bit of the old size is a subtree that this leaf doubles.
      for (let rest = size; (rest & 1) === 1; rest = (rest - 1) / 2) {
        top -= hashWords;
        copyHash(node, leftAt, stack, top);
        Bun.SHA256.hash(message, right);
      }
      copyHash(stack, top, node, rightAt);
      top += hashWords;
      size += 1;
    }
  }
  return { size, subtrees: stackBytes.slice(0, 4 * top) };
}

function copyHash(target: Int32Array, offset: number, source: Int32Array, start: number): void {
  for (let i = 0; i < hashWords; i += 1) target[offset + i] = source[start + i] as number;
}
