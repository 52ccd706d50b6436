/**
 * Storage for indexes that are derived from entries, in tables beside those of the ledger. An index is a manifest and
 * segments. It has no authority: backups and copies leave it out, and it can be deleted at any time.
 *
 * @module
 */

import type { Inheritance } from "../ledger/store-port.ts";

export interface SegmentRow {
  readonly number: number;
  readonly bytes: Uint8Array;
}

export interface RowAddress {
  /** A safe integer. */
  readonly segment: number;
  readonly number: number;
}

/**
 * Decides how much of a nearly full disk a segment may take. One that is `new` leaves room for entries. One that an erasure has
 * `rewritten` may use the reserve, and one that is `replacing` rows that were just dropped takes what is there. `patched` rows
 * leave room like new ones, and overwrite those of a stored segment in one transaction.
 */
export type StagePurpose = "new" | "rewritten" | "replacing" | "patched";

export interface IndexState {
  /** 0 for an index that was never published. Every `publish` adds 1. */
  readonly version: number;
  readonly manifest: Uint8Array;
  /** The version has then made a leap. */
  readonly inheritance?: Inheritance;
}

/**
 * Writes are short transactions that let commits of entries go first. They are not synced: a crash may take the last ones back,
 * but none that ended before a later `Store.erase` or `Store.wipe`. Methods reject with StoreError.
 */
export interface IndexStore {
  state(index: string): Promise<IndexState>;
  /**
   * Adds rows to a segment, in as many transactions as their size needs. Returns false if the index has another version; no row is
   * written after the `publish` that ended `version` has resolved, on any server.
   */
  stage(
    index: string,
    version: number,
    segment: number,
    rows: readonly SegmentRow[],
    purpose?: StagePurpose,
  ): Promise<boolean>;
  /** Replaces the manifest. Returns false, and writes nothing, if the index has another version. */
  publish(index: string, version: number, manifest: Uint8Array): Promise<boolean>;
  /** Returns the segments that have rows, whether a manifest names them or not. */
  segments(index: string): Promise<readonly number[]>;
  /**
   * Deletes the rows of a segment. A later `Store.wipe` covers their bytes. `version` is that of the manifest which has left the
   * segment out: the call rejects if a promotion may have lost that one.
   */
  drop(index: string, segment: number, version?: number): Promise<void>;
  /** Returns rows in the order of their addresses; undefined for a missing one. The arrays belong to the caller. */
  read(index: string, rows: readonly RowAddress[]): Promise<(Uint8Array | undefined)[]>;
  /** Answers false as long as a server of 0.7.0, which cannot read a segment with deltas, may run beside this one. */
  allowsDeltas(): Promise<boolean>;
}
