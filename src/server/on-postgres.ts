/**
 * What a server has besides if its store is a PostgreSQL database that it shares with others.
 *
 * @module
 */

import { hostname } from "node:os";
import { JournalGroups, type ServerDescription } from "../groups/journal-groups.ts";
import type { Groups } from "../groups/groups-port.ts";
import type { LocalGroupsOptions } from "../groups/local-groups.ts";
import type { Clock } from "../core/ports.ts";
import type { NodeSigner } from "../proofs/keys/node-signer.ts";
import { metricLines } from "../rpc/exposition.ts";
import type { Postgres } from "../store/postgres/postgres-store.ts";

export interface OnPostgres {
  readonly groups: Groups;
  /** The storage was opened and the keys were read. Rejects with StoreOpenError. */
  opened(): Promise<void>;
  metrics(): string;
}

export function onPostgres(
  postgres: Postgres,
  signer: NodeSigner,
  local: LocalGroupsOptions & { readonly clock: Clock },
): OnPostgres {
  const name = `${hostname()}-${postgres.processId.slice(0, 8)}`;
  const describe = (): string => {
    const { rpcAddress, httpAddress } = local.self();
    return JSON.stringify({ name, rpcAddress, httpAddress } satisfies ServerDescription);
  };
  return {
    groups: new JournalGroups({ ...local, journal: postgres.journal }),
    opened: () => postgres.serve({ ...signer.keys, name: signer.logName, describe }),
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
        postgres_conflicts_total: ["Writes to a context that another server came before.", conflicts],
      });
    },
  };
}
