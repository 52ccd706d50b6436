/**
 * The backends of one process, as the database sees them. A backend that waits for a lock does not notice that its connection was
 * closed, and keeps its place among `max_connections`.
 *
 * @module
 */

import { type Query, sqlState } from "./connection.ts";

const ownSql = "FROM pg_stat_activity WHERE state = 'active' AND starts_with(query, $1)";
const isSlowSql = "query_start < now() - interval '1 second'";

/** Makes a busy backend end when its connection is closed. Behind a pooler of transactions this reaches only some backends. */
export async function tieToConnection(query: Query): Promise<void> {
  await unlessRefused(query("SET client_connection_check_interval = '1s'"));
}

/** Finds backends by a comment in their statements, because a pooler gives each statement to another one. */
export class Backends {
  /** Goes before each statement. */
  readonly comment: string;

  constructor(processId: string) {
    this.comment = `/* ${processId} */ `;
  }

  /** Counts the statements that have run or waited for a second or more, and not for the network. */
  async countSlow(query: Query): Promise<number> {
    const text = `SELECT count(*)::int ${ownSql} AND ${isSlowSql} AND wait_event_type IS DISTINCT FROM 'Client'`;
    return (await unlessRefused(query<[number]>(text, this.comment)))[0]?.[0] ?? 0;
  }

  /**
   * Ends the backends of closed connections; call it before any new statement. A commit that waits for a synchronous standby stays,
   * because ending it would show its entries to readers.
   */
  async endAbandoned(query: Query): Promise<void> {
    const text = `SELECT pg_terminate_backend(pid, 1000) ${ownSql}
      AND (wait_event_type = 'Lock' OR ${isSlowSql}) AND wait_event IS DISTINCT FROM 'SyncRep'`;
    await unlessRefused(query(text, this.comment));
  }
}

/** Returns no rows if the database lacks the feature, or the role the right. */
async function unlessRefused<Row>(answer: Promise<Row[]>): Promise<Row[]> {
  try {
    return await answer;
  } catch (error) {
    if (/^(?:0A|22|42)/.test(sqlState(error) ?? "")) return [];
    throw error;
  }
}
