/**
 * What tests ask of servers that share the background work of a database. No question is among it, because a question would do the
 * catalog's work.
 *
 * @module
 */

import type { PostgresServer } from "../support/postgres-server.ts";
import { scrape } from "../support/scrape.ts";
import type { ServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

/** A takeover takes several seconds on an idle machine, and jobs back off after a failure. */
export const takeoverPatienceMs: number = 4 * patienceMs;

/** Waits until so many servers each share at least so many jobs. */
export async function untilShared(
  database: PostgresServer,
  url: string,
  { servers, jobs }: { readonly servers: number; readonly jobs: number },
): Promise<void> {
  const sharersSql = `SELECT id FROM ledger.process WHERE cardinality(string_to_array(jobs, ' ')) >= ${jobs}`;
  const areAllThere = async (): Promise<boolean> => (await database.sql(sharersSql, url)).length === servers;
  await until(`${servers} servers share ${jobs} jobs`, areAllThere, takeoverPatienceMs);
}

/** Waits until the jobs have stored rows for these contexts, and left no mark. */
export async function untilInCatalog(
  database: PostgresServer,
  url: string,
  contextIds: readonly string[],
): Promise<void> {
  const rowsSql = `SELECT convert_from(id, 'UTF8') FROM ledger.catalog_row WHERE NOT EXISTS (SELECT FROM ledger.catalog_mark)`;
  const hasAll = async (): Promise<boolean> =>
    new Set((await database.sql(rowsSql, url)).flat()).isSupersetOf(new Set(contextIds));
  await until("the catalog has all chats", hasAll, takeoverPatienceMs);
}

export async function erasedEntriesOf({ url }: ServerProcess): Promise<number> {
  return (await scrape(url)).value("converge_ledger_erased_entries_total");
}
