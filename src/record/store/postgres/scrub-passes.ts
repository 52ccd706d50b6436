/**
 * The ScrubPasses in PostgreSQL; their table is in `migrations/0014-scrub.sql`.
 *
 * @module
 */

import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type { ScrubPasses } from "../../ledger/store-port.ts";
import type { Parameter, Query } from "./connection.ts";
import { theRow } from "./presence.ts";

const msSince = (column: string): string => `(1000 * extract(epoch FROM now() - ${column}))::float8`;
const lastSql = `SELECT ${msSince("began_at")}, verified_through, ${msSince("ended_at")} FROM ledger.scrub_state`;

/** Its statements wait for no disk and no standby. */
export function postgresScrubPasses(query: Query): ScrubPasses {
  const update = async (columns: string, ...values: Parameter[]): Promise<void> => {
    const unsynced = "set_config('synchronous_commit', 'off', true) = 'off'";
    await query(`UPDATE ledger.scrub_state SET ${columns} WHERE ${unsynced}`, ...values);
  };
  return {
    async last() {
      const [began, through, ended] = theRow(
        await query<[number | null, Buffer | null, number | null]>(lastSql),
      );
      return {
        beganMsAgo: began ?? undefined,
        verifiedThrough: through === null ? undefined : decodeUtf8(through),
        endedMsAgo: ended ?? undefined,
      };
    },
    begin: () => update("began_at = now(), verified_through = ''"),
    advance: (contextId) => update("verified_through = $1", encodeUtf8(contextId)),
    end: ({ counts }) =>
      update(`verified_through = NULL, ended_at = now()${counts ? "" : ", began_at = NULL"}`),
  };
}
