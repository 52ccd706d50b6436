/**
 * The inclusion proofs of all entries in a run of adjacent ones, from two calls: the proofs of the first and the last entry
 * have every node outside the run.
 *
 * @module
 */

import { assert } from "../core/assert.ts";
import type { Hash, Hasher } from "../core/hasher.ts";
import { inclusionPath } from "../core/merkle/inclusion-proof.ts";
import type { NodeRef } from "../core/merkle/node-ref.ts";
import { rfc6962 } from "../core/merkle/tree-profile.ts";

export interface Run {
  /** The sequence of the first leaf. */
  readonly first: number;
  readonly leaves: readonly Hash[];
}

/** Returns a function from a sequence in the run to its path in the tree of `size` leaves. `pathOf` asks the server. */
export async function runPaths(
  { first, leaves }: Run,
  size: number,
  hasher: Hasher,
  pathOf: (sequence: number) => Promise<readonly Hash[]>,
): Promise<(sequence: number) => Hash[]> {
  const nodes = new Map<string, Hash>();
  const keyOf = ({ level, index }: NodeRef): string => `${level}/${index}`;
  const refsOf = (sequence: number): readonly NodeRef[] => inclusionPath(sequence - 1, size, "rfc6962");
  for (const sequence of new Set([first, Math.min(size, first + leaves.length - 1)])) {
    const hashes = await pathOf(sequence);
    const refs = refsOf(sequence);
    if (hashes.length !== refs.length)
      throw new Error(`the server's proof of entry ${sequence} has the wrong length`);
    for (const [at, ref] of refs.entries()) nodes.set(keyOf(ref), hashes[at] as Hash);
  }
  const hashOf = (ref: NodeRef): Hash => {
    const hash = nodes.get(keyOf(ref)) ?? computed(ref);
    nodes.set(keyOf(ref), hash);
    return hash;
  };
  const computed = ({ level, index }: NodeRef): Hash => {
    if (level === 0) {
      const leaf = leaves[index + 1 - first];
      assert(leaf !== undefined, "a node outside a run is in the path of one of its ends");
      return leaf;
    }
    const left = hashOf({ level: level - 1, index: 2 * index });
    const right = { level: level - 1, index: 2 * index + 1 };
    return right.index * 2 ** right.level < size ? rfc6962.node(left, hashOf(right), hasher) : left;
  };
  return (sequence) => refsOf(sequence).map(hashOf);
}
