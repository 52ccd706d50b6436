/**
 * Extends many RFC 6962 trees together. All their nodes of one level are hashed by one call, so that the lanes of the Merkle core are
 * full even if each tree gains one leaf.
 *
 * @module
 */

import { type Frontier, hashBytes, type Hasher } from "../hasher.ts";
import { copyHashes } from "./copy-hashes.ts";
import { oneBits } from "./frontier.ts";

/** A tree, and packed leaves that follow it. */
export interface TreeGrowth {
  readonly frontier: Frontier;
  readonly leaves: Uint8Array;
}

/** Takes the packed new nodes of `trees[tree]` on a level above the leaves; `first` is the index of the first in its level. */
export type NewNodes = (tree: number, level: number, first: number, nodes: Uint8Array) => void;

interface Growing {
  readonly tree: number;
  readonly before: Uint8Array;
  readonly after: Uint8Array;
  /** Where the subtrees end that the levels so far have not used of `before`, and not filled of `after`. */
  beforeEnd: number;
  afterEnd: number;
  /** Old nodes of the current level. */
  size: number;
  /** New nodes of the current level: an array, and their bytes in it. */
  nodes: Uint8Array;
  start: number;
  end: number;
}

/** Returns the frontier of each tree after its leaves. `onTiles` gets the new nodes of levels 8, 16, and so on. */
export function growTrees(
  trees: readonly TreeGrowth[],
  hasher: Pick<Hasher, "parents">,
  onTiles?: NewNodes,
): Frontier[] {
  const sizes = trees.map(({ frontier, leaves }) => frontier.size + leaves.length / hashBytes);
  const all = new Uint8Array(hashBytes * sizes.reduce((sum, size) => sum + oneBits(size), 0));
  const frontiers: Frontier[] = [];
  let offset = 0;
  let growing = trees.map(({ frontier, leaves }, tree): Growing => {
    const size = sizes[tree] as number;
    const after = all.subarray(offset, (offset += hashBytes * oneBits(size)));
    frontiers.push({ size, subtrees: after });
    const before = frontier.subtrees;
    return {
      tree,
      before,
      after,
      beforeEnd: before.length,
      afterEnd: after.length,
      size: frontier.size,
      nodes: leaves,
      start: 0,
      end: leaves.length,
    };
  });
  // No level has more nodes than the lowest.
  const pairs = new Uint8Array(trees.reduce((sum, { leaves }) => sum + hashBytes + leaves.length, 0));
  for (let level = 1; growing.length > 0; level += 1) {
    let used = 0;
    for (const one of growing) used = takePairs(one, pairs, used);
    const parents = used === 0 ? pairs : hasher.parents(pairs.subarray(0, used), "rfc6962");
    growing = growing.filter((one) => {
      one.nodes = parents;
      if (one.start === one.end) copyHashes(one.after, 0, one.before, 0, one.beforeEnd);
      else if (level % 8 === 0) onTiles?.(one.tree, level, one.size, parents.subarray(one.start, one.end));
      return one.start < one.end;
    });
  }
  return frontiers;
}

/** Moves a tree one level up: its pairs go to `pairs` from `used` on, and a node without a sibling to its frontier. */
function takePairs(one: Growing, pairs: Uint8Array, used: number): number {
  let end = used;
  if (one.size % 2 === 1) {
    one.beforeEnd -= hashBytes;
    end = copyHashes(pairs, end, one.before, one.beforeEnd, one.beforeEnd + hashBytes);
  }
  end = copyHashes(pairs, end, one.nodes, one.start, one.end);
  if ((end - used) % (2 * hashBytes) !== 0) {
    end -= hashBytes;
    one.afterEnd -= hashBytes;
    copyHashes(one.after, one.afterEnd, pairs, end, end + hashBytes);
  }
  one.size = Math.floor(one.size / 2);
  one.start = used / 2;
  one.end = end / 2;
  return end;
}
