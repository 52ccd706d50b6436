/**
 * The frontier of an append-only tree: the roots of the perfect subtrees that cover its leaves, largest
 * first. It is all that is needed to append leaves and to know the next root.
 *
 * @module
 */

import { assert } from "../assert.ts";
import { type Frontier, type Hash, hashBytes, type Hasher, type ProfileName } from "../hasher.ts";
import { nodeHash, rootRef } from "./node-ref.ts";

export const emptyFrontier: Frontier = { size: 0, subtrees: new Uint8Array(0) };

/** Returns the root of the tree whose frontier this is. Cost: at most one node per level. */
export function frontierRoot(frontier: Frontier, profile: ProfileName, hasher: Hasher): Hash {
  const { size, subtrees } = frontier;
  assert(subtrees.length === hashBytes * oneBits(size), "a frontier has one subtree per 1-bit of its size");
  if (size === 0) return hasher.sha256(subtrees);
  // Copies: a view of a small array costs more, and the root of a complete tree would be one.
  const parts: Hash[] = [];
  for (let at = 0; at < subtrees.length; at += hashBytes) parts.push(subtrees.slice(at, at + hashBytes));
  return nodeHash(rootRef(size, profile), size, parts, profile, hasher);
}

/** Returns how many 1-bits a whole number has. */
export function oneBits(value: number): number {
  let bits = 0;
  for (let rest = value; rest > 0; rest = Math.floor(rest / 2)) bits += rest % 2;
  return bits;
}
