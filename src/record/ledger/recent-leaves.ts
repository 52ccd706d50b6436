/**
 * The content hashes that this process has written since the last full subtree of each busy log. Without them every commit that
 * completes a subtree first waits for a read from the store.
 *
 * @module
 */

import { hashBytes } from "../../core/hasher.ts";
import { subtreeWidth } from "../proofs/completed-subtrees.ts";
import type { Commit, Head, NewRow, Store } from "./store-port.ts";

/** Each takes 8 KiB. */
export const recentLogsMax = 1024;

type Hashes = Pick<Store, "contentHashes" | "subtreeRoots">;

interface Leaves {
  /** The head that they lead up to. They are used only by a commit that is based on it. */
  head: Head;
  readonly hashes: Uint8Array;
}

export class RecentLeaves {
  readonly #store: Hashes;
  /** In the order in which the logs last completed a subtree. */
  readonly #byLog = new Map<number, Leaves>();

  constructor(store: Hashes) {
    this.#store = store;
  }

  /** A commit has added exactly `rows` between the two heads. A log is kept from its next full subtree on. */
  written(from: Head | undefined, to: Head, rows: readonly NewRow[]): void {
    const open = to.latest % subtreeWidth;
    const leaves = rows.length > open ? this.#begin(to) : this.#upTo(from);
    if (leaves === undefined) return;
    leaves.head = to;
    for (let back = Math.min(open, rows.length); back > 0; back -= 1)
      leaves.hashes.set((rows[rows.length - back] as NewRow).contentHash, hashBytes * (open - back));
  }

  /** Returns the hashes that a commit builds on, from memory where possible. */
  before({ heads }: Commit): Hashes {
    const bases = new Map(heads.map(({ from }) => [from?.log, from]));
    return {
      subtreeRoots: (...asked) => this.#store.subtreeRoots(...asked),
      contentHashes: async (log, first, count) => {
        const leaves = this.#upTo(bases.get(log));
        const last = first + count - 1;
        if (leaves?.head.latest === last && count === last % subtreeWidth)
          return leaves.hashes.subarray(0, hashBytes * count);
        return await this.#store.contentHashes(log, first, count);
      },
    };
  }

  /** Forgets a log whose rows may have changed under the same head, as by a repair; or all logs. */
  forget(log: number | undefined): void {
    if (log === undefined) this.#byLog.clear();
    else this.#byLog.delete(log);
  }

  /** Compares the time too, as the store does: after a failover other entries may have the same sequences. */
  #upTo(head: Head | undefined): Leaves | undefined {
    if (head === undefined) return undefined;
    const leaves = this.#byLog.get(head.log);
    const isSame = leaves?.head.latest === head.latest && leaves.head.appendedAtNs === head.appendedAtNs;
    return isSame ? leaves : undefined;
  }

  #begin(head: Head): Leaves {
    const leaves = this.#byLog.get(head.log) ?? { head, hashes: new Uint8Array(hashBytes * subtreeWidth) };
    this.#byLog.delete(head.log);
    this.#byLog.set(head.log, leaves);
    if (this.#byLog.size > recentLogsMax) this.#byLog.delete(this.#byLog.keys().next().value as number);
    return leaves;
  }
}
