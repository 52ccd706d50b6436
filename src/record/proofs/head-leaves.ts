/**
 * Makes the leaves of the log of logs for a page of contexts. A context that comes with its tree and its generation costs no read
 * and no promise.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import { copyOfHash, type Frontier, type Hash, hashBytes, type Hasher } from "../../core/hasher.ts";
import type { Clock } from "../../core/ports.ts";
import type { ContextTable } from "../ledger/context-state.ts";
import { nodeLogId, type Store, type UnloggedContext } from "../ledger/store-port.ts";
import { frontierRoots } from "../../core/merkle/frontier-roots.ts";
import { growTrees, type TreeGrowth } from "../../core/merkle/grow-trees.ts";
import { asLeafInput } from "../../core/tlog/evidence.ts";
import { firstGeneration } from "../../core/tlog/origin.ts";
import { headRecord } from "../../core/tlog/records.ts";
import type { Trees } from "./trees.ts";

/** Contexts that are read from the store between two turns of the event loop. */
const readsPerTurn = 32;
/** Leaf hashes that go into trees between two turns of the event loop: about a millisecond. */
const leafBytesPerTurn = 4096 * hashBytes;

export interface HeadLeavesParts {
  readonly store: Pick<Store, "signedHead">;
  readonly clock: Pick<Clock, "yield">;
  readonly hasher: Hasher;
  readonly contexts: Pick<ContextTable, "peek" | "sharing">;
  readonly trees: Pick<Trees, "passingFrontier">;
  /** Returns the newest size of a context, in one generation, that has a leaf. */
  readonly logged: (contextId: string, generation: number) => Promise<number>;
}

/** One leaf of the log of logs. */
export interface HeadLeaf {
  readonly contextId: string;
  readonly log: number;
  readonly size: number;
  readonly record: Uint8Array;
  readonly contentHash: Hash;
}

/** A context at the size that clients may see. */
interface Candidate {
  readonly contextId: string;
  readonly log: number;
  readonly size: number;
  /** True if the disk has more entries than clients may see. */
  readonly isPartial: boolean;
  generation: number | undefined;
  tree: TreeGrowth | undefined;
}

interface ReadyCandidate extends Candidate {
  generation: number;
  tree: TreeGrowth;
}

const noLeaves = new Uint8Array(0);

/**
 * Returns leaves in the order of the contexts, and leaves out a context that cannot be read. Call it in the turn in which the
 * contexts were read: entries that clients cannot see yet may be replaced later.
 */
export async function headLeaves(
  parts: HeadLeavesParts,
  grown: readonly UnloggedContext[],
): Promise<HeadLeaf[]> {
  if (grown.length === 0) return [];
  const candidates = await candidatesOf(parts, grown);
  // A context is at least in the generation of the log of logs.
  const least = await generationOf(parts, nodeLogId);
  const incomplete = candidates.filter((candidate) => candidate.isPartial || !isReady(candidate));
  for (let at = 0; at < incomplete.length; at += readsPerTurn) {
    if (at > 0) await parts.clock.yield();
    await Promise.all(incomplete.slice(at, at + readsPerTurn).map((one) => complete(parts, one, least)));
  }
  const { hasher } = parts;
  const ready = candidates.filter(isReady);
  const trees = ready.map(({ tree }) => tree);
  const roots = frontierRoots(await frontiersOf(parts, trees), hasher);
  const heads = ready.map(({ contextId, log, generation, size }, i) => {
    const root = roots.subarray(hashBytes * i, hashBytes * (i + 1));
    const record = headRecord({ contextId, generation: Math.max(least, generation), size, root });
    return { contextId, log, size, record };
  });
  const hashes = hasher.sha256Many(heads.map(({ record }) => asLeafInput(record)));
  return heads.map((head, i) => ({ ...head, contentHash: copyOfHash(hashes, i) }));
}

async function candidatesOf(
  { contexts }: HeadLeavesParts,
  grown: readonly UnloggedContext[],
): Promise<Candidate[]> {
  const visible = await contexts.sharing?.visible(grown);
  const heads = visible && new Map(visible.map(({ contextId, head }) => [contextId, head]));
  const candidates: Candidate[] = [];
  for (const { contextId, head: local, generation, tree } of grown) {
    const head = heads === undefined ? local : heads.get(contextId);
    if (head === undefined) continue;
    const { log, latest: size } = head;
    const isPartial = size < local.latest;
    candidates.push({ contextId, log, size, isPartial, generation, tree: tree && treeAt(tree, size) });
  }
  return candidates;
}

/** Reads what the store has not given. A candidate that is to have no leaf ends without a tree. */
async function complete(
  parts: HeadLeavesParts,
  candidate: Candidate,
  leastGeneration: number,
): Promise<void> {
  const { trees, logged } = parts;
  const { contextId, size, isPartial, tree } = candidate;
  candidate.tree = undefined;
  try {
    candidate.generation ??= await generationOf(parts, contextId);
    // Entries that are not committed keep a context unlogged, and must not bring the same leaf again and again.
    if (isPartial && (await logged(contextId, Math.max(leastGeneration, candidate.generation))) >= size)
      return;
    candidate.tree = tree ?? { frontier: await trees.passingFrontier(candidate), leaves: noLeaves };
  } catch (error) {
    if (!(error instanceof LedgerError) || error.code !== "DATA_LOSS") throw error;
  }
}

/** Extends the trees together, in turns of bounded length. */
async function frontiersOf(
  { hasher, clock }: HeadLeavesParts,
  trees: readonly TreeGrowth[],
): Promise<Frontier[]> {
  const frontiers: Frontier[] = [];
  let batch: TreeGrowth[] = [];
  let room = leafBytesPerTurn;
  for (let tree of trees) {
    while (tree.leaves.length > room) {
      batch.push({ frontier: tree.frontier, leaves: tree.leaves.subarray(0, room) });
      frontiers.push(...growTrees(batch, hasher));
      tree = { frontier: frontiers.pop() as Frontier, leaves: tree.leaves.subarray(room) };
      batch = [];
      room = leafBytesPerTurn;
      await clock.yield();
    }
    batch.push(tree);
    room -= tree.leaves.length;
  }
  return frontiers.concat(growTrees(batch, hasher));
}

/** Returns the generation that was signed last. Does not put the context in memory. */
async function generationOf({ contexts, store }: HeadLeavesParts, contextId: string): Promise<number> {
  const signed = contexts.peek(contextId)?.signed ?? (await store.signedHead(contextId));
  return signed?.generation ?? firstGeneration;
}

function isReady(candidate: Candidate): candidate is ReadyCandidate {
  return candidate.generation !== undefined && candidate.tree !== undefined;
}

/** Returns the tree with its first `size` leaves; undefined if `size` is outside its new leaves. */
function treeAt(tree: TreeGrowth, size: number): TreeGrowth | undefined {
  const { frontier, leaves } = tree;
  const bytes = hashBytes * (size - frontier.size);
  if (bytes === leaves.length) return tree;
  return bytes < 0 || bytes > leaves.length ? undefined : { frontier, leaves: leaves.subarray(0, bytes) };
}
