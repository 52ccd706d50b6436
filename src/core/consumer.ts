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
  /** A cursor of WatchContexts; empty for the beginning. */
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

export interface ConsumerRange {
  /** Exclusive; empty for the first page. */
  readonly startAfter: string;
  readonly limit: number;
}

/** Methods reject with StoreError or LedgerError. Markers of deletions are rows like others. */
export interface ConsumerTable {
  find(name: string): Promise<ConsumerRow | undefined>;
  /** Returns rows in the byte order of their names; fewer than `limit` only at the end. */
  list(range: ConsumerRange): Promise<ConsumerRow[]>;
  /** Returns the number of rows whose names begin with `namePrefix`. */
  count(namePrefix: string): Promise<number>;
  /** Resolves when the change is durable. */
  change(change: ConsumerChange): Promise<void>;
}
