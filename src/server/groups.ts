import { discoveryOf } from "../api/rpc/discovery-service.ts";
import { JournalGroups } from "../record/groups/journal-groups.ts";
import { LocalGroups } from "../record/groups/local-groups.ts";
import type { Feature } from "../api/feature.ts";
import { addressesOf, type Foundation } from "./foundation.ts";

/** Groups of processes: in the shared database, in the cluster, or in the memory of a server alone. */
export function groupsFeature(server: Foundation): Feature {
  const { clock, local, signer, postgres, extension, ledgerParts, draining } = server;
  const options = {
    clock,
    watchersOf: (contextId: string) => local.watchersOf(contextId),
    self: () => ({ nodeId: signer.identity.nodeId, name: signer.identity.nodeName, ...addressesOf(server) }),
  };
  const groups =
    postgres === undefined
      ? (extension?.groups ?? new LocalGroups(options))
      : new JournalGroups({ ...options, journal: postgres.journal });
  return { services: [discoveryOf({ groups, clock, random: ledgerParts.random, draining })] };
}
