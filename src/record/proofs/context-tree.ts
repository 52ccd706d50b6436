import { type Frontier, type Hash, type Hasher, unpackHashes } from "../../core/hasher.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { historyReplaced } from "../ledger/store-failure.ts";
import type { StoredEntry } from "../ledger/store-port.ts";
import type { Inclusion } from "./integrity.ts";
import { rfc6962 } from "../../core/merkle/tree-profile.ts";
import type { Trees } from "./trees.ts";

/** Leaves that wait for somebody to ask about them, at most; older ones are folded in. */
const pendingLeavesMax = 4096;

/**
 * The growing edge of one context's tree: proves an entry in the tree that ends with it, as long as nobody
 * asked about a later one. Cost: one node per leaf and, per proof, one more for every level at most.
 */
export class ContextTree {
  readonly #hasher: Hasher;
  /** Roots of the perfect subtrees over the first `#size` leaves, largest first. */
  #subtrees: Hash[] = [];
  #size = 0;
  /** Leaves after those, from `#next` on. */
  #pending: Hash[] = [];
  #next = 0;
  #isKnown = false;

  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }

  /** Tells what was there when this tree began to be told of new leaves. */
  begin({ size, subtrees }: Frontier): void {
    this.#size = size;
    this.#subtrees = unpackHashes(subtrees);
    this.#isKnown = true;
  }

  /** Takes the entries that follow those before. */
  advanced(entries: readonly { readonly contentHash: Hash }[]): void {
    for (const { contentHash } of entries) this.#pending.push(contentHash);
    if (!this.#isKnown || this.#pending.length <= pendingLeavesMax) return;
    while (this.#pending.length - this.#next > pendingLeavesMax / 2) this.#fold();
    this.#forgetFolded();
  }

  /** Returns the proof of the entry at `sequence` in the tree of that size; undefined if it cannot be told from here. */
  proofAt(sequence: number): Inclusion | undefined {
    const leaf = this.#pending[this.#next + sequence - 1 - this.#size];
    if (!this.#isKnown || sequence <= this.#size || leaf === undefined) return undefined;
    while (this.#size < sequence - 1) this.#fold();
    const hashes = this.#subtrees.toReversed();
    this.#fold();
    if (this.#next === this.#pending.length) this.#forgetFolded();
    const root = this.#subtrees.reduceRight((right, left) => rfc6962.node(left, right, this.#hasher));
    return { index: sequence - 1, size: sequence, leaf, hashes, root };
  }

  #fold(): void {
    let node = this.#pending[this.#next];
    if (node === undefined) return;
    this.#next += 1;
    // Every trailing 1-bit of the old size is a subtree that this leaf doubles.
    for (let rest = this.#size; rest % 2 === 1; rest = (rest - 1) / 2) {
      const left = this.#subtrees.pop();
      if (left !== undefined) node = rfc6962.node(left, node, this.#hasher);
    }
    this.#subtrees.push(node);
    this.#size += 1;
  }

  #forgetFolded(): void {
    this.#pending = this.#pending.slice(this.#next);
    this.#next = 0;
  }
}

/** Proofs that are made from the store between two turns of the event loop. */
const proofsPerTurn = 8;

type Acknowledged = Pick<StoredEntry, "sequence" | "contentHash">;

/**
 * Proves entries that were just acknowledged, each in the tree that ends with it. A context that somebody asks
 * about keeps the edge of its tree in memory, so that the next answers need no store.
 */
export class EntryProofs {
  readonly #trees: Trees;
  readonly #hasher: Hasher;

  constructor(trees: Trees, hasher: Hasher) {
    this.#trees = trees;
    this.#hasher = hasher;
  }

  /** Takes committed entries in ascending order. Rejects with LedgerError or StoreError. */
  prove(
    state: ContextState,
    entries: readonly Acknowledged[],
  ): readonly Inclusion[] | Promise<readonly Inclusion[]> {
    const proofs: Inclusion[] = [];
    for (const { sequence } of entries) {
      const proof = state.tree?.proofAt(sequence);
      if (proof === undefined) return this.#proveFromStore(state, entries, proofs);
      proofs.push(proof);
    }
    return proofs;
  }

  async #proveFromStore(
    state: ContextState,
    entries: readonly Acknowledged[],
    proofs: Inclusion[],
  ): Promise<readonly Inclusion[]> {
    using _ = state.pin();
    const begun = this.#begin(state);
    for (const entry of entries.slice(proofs.length)) {
      proofs.push(await this.#stored(state, entry));
      if (proofs.length % proofsPerTurn === 0) await this.#trees.turn();
    }
    await begun;
    return proofs;
  }

  async #stored(state: ContextState, { sequence }: Acknowledged): Promise<Inclusion> {
    for (;;) {
      const log = state.head?.log ?? 0;
      const { cuts } = state;
      try {
        const proof = await this.#trees.proof({ log, size: sequence }, sequence - 1);
        if (state.cuts === cuts) return proof;
      } catch (error) {
        // A load may have put another log in its place, with the same entries and more.
        if (state.cuts === cuts && state.head?.log === log) throw error;
      }
      if (state.cuts !== cuts) throw historyReplaced(state.head?.latest ?? 0);
    }
  }

  /** Begins to keep the edge of the context's tree, unless that has begun already. */
  async #begin(state: ContextState): Promise<void> {
    if (state.tree !== undefined || state.head === undefined) return;
    const tree = new ContextTree(this.#hasher);
    const { log, latest: size } = state.head;
    // From here on it is told of what is committed.
    state.tree = tree;
    try {
      tree.begin(await this.#trees.frontier({ log, size }));
    } catch (error) {
      if (state.tree === tree) state.tree = undefined;
      throw error;
    }
  }
}
