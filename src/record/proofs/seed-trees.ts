import { refused } from "../../core/reasons.ts";
import type { LedgerError } from "../../core/errors.ts";
import { type Hash, hashBytes, type Hasher, packHashes, unpackHashes } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { type Holder, SharedPool } from "../../core/shared-pool.ts";
import type { ContextState } from "../ledger/context-state.ts";
import { decodeUnerased } from "../ledger/data-loss.ts";
import type { Reader } from "../ledger/reader.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import type { Inclusion } from "./integrity.ts";
import { emptyFrontier } from "../../core/merkle/frontier.ts";
import { inclusionPath } from "../../core/merkle/inclusion-proof.ts";
import { legacyLeaf } from "../../core/merkle/legacy-leaf.ts";
import { nodeHash, type NodeRef, rootRef } from "../../core/merkle/node-ref.ts";

/**
 * Trees in the shape of the first implementation, computed from the entries each time: O(n) work, in turns of one page;
 * memory is a frontier for each node that is asked for. One is computed at a time.
 */
export class SeedTrees {
  readonly #parts: { readonly reader: Reader; readonly hasher: Hasher; readonly clock: Clock };
  readonly #queue = new SerialQueue();
  readonly #waiting = new SharedPool(limits.seedTreesWaitingMax);

  constructor(parts: { readonly reader: Reader; readonly hasher: Hasher; readonly clock: Clock }) {
    this.#parts = parts;
  }

  /** Returns the root over the first `size` entries. Rejects with LedgerError or StoreError. */
  async root(state: ContextState, size: number, holder?: Holder): Promise<Hash> {
    if (size === 0) return this.#parts.hasher.sha256(new Uint8Array(0));
    const [root] = await this.#inTurn(holder, () => this.#nodes(state, size, [rootRef(size, "seed")]));
    return root ?? new Uint8Array(0);
  }

  /** Proves the entry at `index` in the tree over the first `size` entries, of which it is one. */
  async inclusion(state: ContextState, index: number, size: number, holder?: Holder): Promise<Inclusion> {
    const refs = [{ level: 0, index }, rootRef(size, "seed"), ...inclusionPath(index, size, "seed")];
    const [leaf, root, ...hashes] = await this.#inTurn(holder, () => this.#nodes(state, size, refs));
    const none = new Uint8Array(0);
    return { index, size, leaf: leaf ?? none, root: root ?? none, hashes };
  }

  /** Throws UNAVAILABLE if too many wait. */
  async #inTurn<T>(holder: Holder | undefined, work: () => Promise<T>): Promise<T> {
    using share = this.#waiting.take(holder, 1);
    if (share === undefined) throw tooManyWait();
    return await this.#queue.run(work);
  }

  /** Returns the hashes of nodes. Each grows from the leaves below it, in one pass over the entries. */
  async #nodes(state: ContextState, size: number, refs: readonly NodeRef[]): Promise<readonly Hash[]> {
    const { reader, hasher, clock } = this.#parts;
    const bounds = { through: size, entriesMax: limits.readPageEntries, bytesMax: limits.readPageBytes };
    const nodes = refs.map((ref) => ({ ref, frontier: emptyFrontier }));
    for (let after = 0; after < size;) {
      const page = await reader.page(state, { after, ...bounds });
      const leaves = packHashes(page.map((entry) => legacyLeaf(state.id, decodeUnerased(entry), hasher)));
      for (const node of nodes) {
        const { level, index } = node.ref;
        const offsetOf = (leaf: number): number => hashBytes * Math.max(0, leaf - after);
        const below = leaves.subarray(offsetOf(index * 2 ** level), offsetOf((index + 1) * 2 ** level));
        if (below.length > 0) node.frontier = hasher.extend(node.frontier, below, "seed");
      }
      after += page.length;
      await clock.yield();
    }
    return nodes.map(({ ref, frontier }) =>
      nodeHash(ref, size, unpackHashes(frontier.subtrees), "seed", hasher),
    );
  }
}

function tooManyWait(): LedgerError {
  const waiting = limits.seedTreesWaitingMax;
  return refused("OVERLOADED", `${waiting} calls wait for trees of the seed profile`, {
    field: "profile",
    limit: waiting,
    remedy: "ask again later, or ask for the rfc6962 profile",
    retryAfterMs: 1000,
  });
}
