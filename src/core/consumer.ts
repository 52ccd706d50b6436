/**
 * A consumer is a named position in the order of all entries. This is its stored form.
 *
 * @module
 */

export interface ConsumerRow {
  readonly name: string;
  /** Of the ids of the contexts that the consumer follows. */
  readonly prefix: string;
  /** Of the entries that the consumer takes; empty for all. */
  readonly key: string;
  /** A cursor of FollowContexts; empty for the beginning. */
  readonly cursor: string;
  /** Also the row's version: it grows with every save. */
  readonly savedAtNs: bigint;
  /** True for the marker that a cluster keeps until every node knows of a deletion. */
  readonly isDeleted: boolean;
}

/** `put` replaces only an older row. `drop` deletes the row unless that is newer than the given one. */
export interface ConsumerChange {
  readonly kind: "put" | "drop";
  readonly row: ConsumerRow;
}
