/**
 * A consumer is a named position in the order of all entries. This is its stored form.
 *
 * @module
 */

import { reservedPrefix } from "./own-contexts.ts";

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

/**
 * Begins the name of the row that keeps a consumer's reset until a worker has continued from it. Workers overwrite only the consumer's
 * own row, so no save can undo a reset, whichever server takes it.
 */
export const resetPrefix: string = `${reservedPrefix}reset/`;

/** Returns the consumers among rows, each with the position at which its next worker begins. */
export function standingConsumers(rows: readonly ConsumerRow[]): ConsumerRow[] {
  const live = rows.filter(({ isDeleted }) => !isDeleted);
  const byName = new Map(live.map((row) => [row.name, row]));
  return live
    .filter(({ name }) => !name.startsWith(resetPrefix))
    .map((row) => ({ ...row, cursor: (byName.get(resetPrefix + row.name) ?? row).cursor }));
}
