/**
 * How another part of the server keeps contexts together with other nodes. The ledger asks it what may be written, seen
 * and acknowledged; without one, that is everything that is on this node's disk.
 *
 * @module
 */

import type { Unit } from "./commit-unit.ts";
import type { ContextState } from "./context-state.ts";
import type { NewRow, StoredContext } from "./store-port.ts";

export interface Sharing {
  /** Called for a context that comes into memory, before anybody else has it. Rejects with StoreError. */
  begin(state: ContextState): Promise<void>;
  /** Takes contexts as they are on the disk, and returns those of which something may be seen, as far as it may. */
  visible(contexts: readonly StoredContext[]): Promise<readonly StoredContext[]>;
  /**
   * Returns how many entries there still are of the history in which the entry at `sequence` has a hash that begins with
   * `hashPrefix`; undefined if the context is not known to have had such an entry. Rejects with StoreError.
   */
  commonWith(state: ContextState, sequence: number, hashPrefix: Uint8Array): Promise<number | undefined>;
  /** Tells if committed entries after `sequence` were ever superseded by another history. Rejects with StoreError. */
  hasForkAfter(contextId: string, sequence: number): Promise<boolean>;
}

/** What becomes of one context that other nodes keep too; it moves `state.head`. */
export interface SharedState {
  /** True if new entries get their place here. */
  readonly isWritable: boolean;
  /** True if this node's entries are about to go, or gone: they are not kept up to date any more. */
  readonly isLeaving: boolean;
  /** How many nodes are meant to have each entry. */
  readonly holders: number;
  /** Returns how many nodes are known to have an entry. */
  copiesOf(sequence: number): number;
  /** Throws UNAVAILABLE unless new entries get their place here. */
  checkWritable(): void;
  /** `state.local` has moved; `rows` are the entries in between, unless the log was replaced or cut. */
  stored(rows: readonly NewRow[] | undefined): void;
  /** Answers a unit that is on this node's disk once enough others have the entry at `through`. */
  hold(unit: Unit, through: number): void;
  /** What is on the disk is certain again after a commit that failed. */
  known(): void;
  /** Nothing of this context is queued any more. */
  settled(): void;
}
