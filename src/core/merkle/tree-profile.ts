/**
 * The two tree shapes of the ledger. They differ in how nodes are hashed and in what becomes of a
 * node without a sibling; everything else is one code.
 *
 * @module
 */

import { type Hash, hashBytes, type Hasher, type ProfileName, type SingleHasher } from "../hasher.ts";

type NodeHasher = Pick<Hasher, "parents">;

export interface TreeProfile {
  /** Returns the hash of an inner node. */
  readonly node: (left: Hash, right: Hash, hasher: NodeHasher) => Hash;
  /** Returns what stands above the last node of a level if it has no sibling. */
  readonly odd: (last: Hash, hasher: NodeHasher) => Hash;
}

/** The log's tree. [RFC 6962, section 2.1](https://www.rfc-editor.org/rfc/rfc6962#section-2.1) */
export const rfc6962: TreeProfile = {
  node: (left, right, hasher) => parent(left, right, "rfc6962", hasher),
  odd: (last) => last,
};

/**
 * The tree of the first implementation: a node without a sibling is paired with itself, even a
 * single leaf. Trees of different sizes can have the same root, so a root counts only with its size.
 */
export const seed: TreeProfile = {
  node: (left, right, hasher) => parent(left, right, "seed", hasher),
  odd: (last, hasher) => parent(last, last, "seed", hasher),
};

export const profiles: Readonly<Record<ProfileName, TreeProfile>> = { rfc6962, seed };

/** Returns the root of a tree without leaves, in either profile. */
export function emptyRoot(hasher: SingleHasher): Hash {
  return hasher.sha256(new Uint8Array(0));
}

const pair = new Uint8Array(2 * hashBytes);

function parent(left: Hash, right: Hash, profile: ProfileName, hasher: NodeHasher): Hash {
  pair.set(left, 0);
  pair.set(right, hashBytes);
  return hasher.parents(pair, profile);
}
