/**
 * The table of `migrations/0009-consumers.sql`. Its changes are part of ordinary commits, so they share a sync with appends.
 *
 * @module
 */

import type { ConsumerTable } from "../consumers/consumer-table.ts";
import { consumerReads } from "./consumer-columns.ts";
import type { TablesReader } from "./sqlite-store.ts";

/** Returns the consumers of a file. `change` puts a change into `Commit.consumers`. */
export function sqliteConsumers(tables: TablesReader, change: ConsumerTable["change"]): ConsumerTable {
  return { ...consumerReads("consumer", (...query) => tables.query("read consumers", ...query)), change };
}
