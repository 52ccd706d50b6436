import { assert } from "../assert.ts";
import { type Frontier, hashBytes, type Hasher } from "../hasher.ts";
import { copyHashes } from "./copy-hashes.ts";

/**
 * Returns the packed roots of RFC 6962 trees that have leaves. Each step folds one subtree of every tree in one call, which fills the
 * lanes of the Merkle core.
 */
export function frontierRoots(frontiers: readonly Frontier[], hasher: Pick<Hasher, "parents">): Uint8Array {
  const roots = new Uint8Array(hashBytes * frontiers.length);
  const pairs = new Uint8Array(2 * roots.length);
  let folding: number[] = [];
  for (const [tree, { subtrees }] of frontiers.entries()) {
    assert(subtrees.length > 0, "only a tree with leaves has a root node");
    copyHashes(roots, hashBytes * tree, subtrees, subtrees.length - hashBytes, subtrees.length);
    if (subtrees.length > hashBytes) folding.push(tree);
  }
  for (let foldedBytes = hashBytes; folding.length > 0; foldedBytes += hashBytes) {
    const unfinished: number[] = [];
    let used = 0;
    for (const tree of folding) {
      const { subtrees } = frontiers[tree] as Frontier;
      const end = subtrees.length - foldedBytes;
      used = copyHashes(pairs, used, subtrees, end - hashBytes, end);
      used = copyHashes(pairs, used, roots, hashBytes * tree, hashBytes * (tree + 1));
      if (end > hashBytes) unfinished.push(tree);
    }
    const parents = hasher.parents(pairs.subarray(0, used), "rfc6962");
    for (let i = 0; i < folding.length; i += 1)
      copyHashes(roots, hashBytes * (folding[i] as number), parents, hashBytes * i, hashBytes * (i + 1));
    folding = unfinished;
  }
  return roots;
}
