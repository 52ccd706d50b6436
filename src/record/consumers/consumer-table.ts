/**
 * The rows of consumers, as the file, PostgreSQL and a cluster provide them.
 *
 * @module
 */

import type { ConsumerChange, ConsumerRow } from "../../core/consumer.ts";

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
