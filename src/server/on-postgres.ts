/**
 * What a server has besides if its store is a PostgreSQL database that it shares with others.
 *
 * @module
 */

import { hostname } from "node:os";
import type { ServerDescription } from "../record/groups/journal-groups.ts";
import { metricLines } from "../system/exposition.ts";
import type { Feature } from "../api/feature.ts";
import { addressesOf, type Foundation } from "./foundation.ts";

/** Returns undefined for a server on a file. */
export function postgresFeature(server: Foundation): Feature | undefined {
  const { postgres, signer } = server;
  if (postgres === undefined) return undefined;
  const name = `${hostname()}-${postgres.processId.slice(0, 8)}`;
  // Without `readsPatches`, a server of 0.7.0 would rewrite whole segments of the index for each erasure.
  const describe = (): string =>
    JSON.stringify({ ...({ name, ...addressesOf(server) } satisfies ServerDescription), readsPatches: true });
  return {
    opened: () => postgres.serve({ ...signer.keys, name: signer.logName, describe }),
    // The listeners have their ports now. If this fails, the next heartbeat announces the ports.
    started: () => postgres.announce().catch(() => {}),
    report: () => ({ database: postgres.reading }),
    metrics() {
      const { primary, servers, copies, doesUpkeep, wakesBy, reconnects, conflicts } = postgres.reading;
      return metricLines({
        postgres_up: ["1 while this server is connected to the primary.", Number(primary !== undefined)],
        postgres_servers: ["Servers that share the database.", servers],
        postgres_copies: ["Disks that have a commit when it is acknowledged.", copies],
        postgres_upkeep: [
          "1 on the server that keeps the log of logs, scrubs and cleans.",
          Number(doesUpkeep),
        ],
        postgres_polling: [
          "1 if watches poll because no notifications arrive.",
          Number(wakesBy === "polling"),
        ],
        postgres_reconnects_total: ["Times that the connections to the database were lost.", reconnects],
        postgres_conflicts_total: [
          "Writes that conflicted with another server's write to the same context.",
          conflicts,
        ],
      });
    },
  };
}
