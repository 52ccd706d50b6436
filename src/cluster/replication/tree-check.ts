/**
 * The stored nodes of a tree against the entries below them, so that those that are not what they were can be rewritten.
 *
 * @module
 */

import { hashBytes, type Hasher } from "../../core/hasher.ts";
import type { Clock } from "../../core/ports.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { judgePage, readRawPage, unlessDamage } from "../../record/damage/verification-page.ts";
import type { Verdict } from "../../record/damage/verification-rows.ts";
import { type FullSubtree, VerificationTree } from "../../record/damage/verification-tree.ts";
import type { NewSubtree, Store } from "../../record/ledger/store-port.ts";
import { subtreeWidth } from "../../record/proofs/completed-subtrees.ts";

export interface TreeCheckParts {
  readonly store: Pick<Store, "contentHashes" | "subtreeRoots" | "read">;
  readonly hasher: Hasher;
  readonly clock: Pick<Clock, "yield">;
}

export interface TreeCheck {
  /** What wrong nodes are to be: those above entries that were all hashed again and are sound. */
  readonly subtrees: readonly NewSubtree[];
  /** Entries that were found to be damaged where a node did not match. */
  readonly damaged: readonly Verdict[];
}

/** Compares what is stored of the tree over the first `size` entries of a log. Reads 32 bytes an entry. Throws StoreError. */
export async function checkTree(
  parts: TreeCheckParts,
  { contextId, log, size }: { readonly contextId: string; readonly log: number; readonly size: number },
): Promise<TreeCheck> {
  const { store, hasher, clock } = parts;
  const tree = new VerificationTree(hasher);
  const subtrees: NewSubtree[] = [];
  const damaged: Verdict[] = [];
  const tiles = Math.floor(size / subtreeWidth);
  /** Nothing above entries up to here is known. */
  let unknownThrough = 0;
  for (let tile = 0; tile < tiles; tile += 1) {
    const first = tile * subtreeWidth;
    // There are fewer where one is missing or cannot be read.
    const hashes = (await store.contentHashes(log, first + 1, subtreeWidth).catch(unlessDamage)) ?? noHashes;
    const isWhole = hashes.length === hashBytes * subtreeWidth;
    const completed = addAll(tree, hashes);
    const wrong: FullSubtree[] = [];
    for (const subtree of completed) if (await isWrong(store, log, subtree)) wrong.push(subtree);
    if (!isWhole || wrong.some(({ level }) => level === 1)) {
      const verdicts = await judged(parts, { contextId, log, first });
      const found = verdicts.filter(({ problem }) => problem !== undefined);
      damaged.push(...found);
      if (found.length > 0) unknownThrough = first + subtreeWidth;
    }
    for (const { level, index, root } of wrong)
      if (index * subtreeWidth ** level >= unknownThrough) subtrees.push({ log, level, index, root });
    if (tile % tilesPerTurn === 0) await clock.yield();
  }
  return { subtrees, damaged };
}

const tilesPerTurn = 16;
const noHashes = new Uint8Array(0);

/** Adds the leaves of a tile, zeros for those that are missing, and returns the subtrees they complete. */
function addAll(tree: VerificationTree, hashes: Uint8Array): readonly FullSubtree[] {
  const leaves = new Uint8Array(hashBytes * subtreeWidth);
  leaves.set(hashes);
  let completed: readonly FullSubtree[] = [];
  for (let at = 0; at < leaves.length; at += hashBytes)
    completed = tree.add(leaves.subarray(at, at + hashBytes));
  return completed;
}

/** What is not stored is computed by those who need it. */
async function isWrong(
  store: TreeCheckParts["store"],
  log: number,
  { level, index, root }: FullSubtree,
): Promise<boolean> {
  const stored = await store.subtreeRoots(log, level, index, 1).catch(unlessDamage);
  return stored === undefined || (stored.length > 0 && !sameBytes(stored, root));
}

async function judged(
  { store, hasher }: TreeCheckParts,
  { contextId, log, first }: { readonly contextId: string; readonly log: number; readonly first: number },
): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  let after = first;
  while (after < first + subtreeWidth) {
    const page = await readRawPage(store, { log, after, through: first + subtreeWidth });
    verdicts.push(...judgePage(contextId, page, after, hasher));
    after = page.through;
  }
  return verdicts;
}
