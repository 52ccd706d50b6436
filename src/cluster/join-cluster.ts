import { clusterServices } from "./replication/cluster-service.ts";
import {
  membershipChecks,
  membershipLines,
  membershipReport,
  replicationLines,
  replicationTrouble,
} from "./cluster-metrics.ts";
import { listStored } from "../record/ledger/census.ts";
import { Ledger } from "../record/ledger/ledger.ts";
import type { Check } from "../api/rpc/health-service.ts";
import { aloneReplication, ClusterReplication } from "./replication/cluster-replication.ts";
import { ClusterNode } from "./cluster-node.ts";
import type { Extension, ServerInside } from "../api/extension.ts";
import type { SupervisedPart } from "../api/feature.ts";
import { createMembership } from "./membership/membership.ts";
import { peerKeysOf } from "./peer-keys.ts";
import { SharedLedger } from "./shared-ledger.ts";

const replicationStopMs = 10_000;
/** A good-bye to the cluster and the end of its sockets. */
const membershipStopMs = 10_000;

/** Makes the server a node of a cluster, if it gossips; else one that could be, with the same services. */
export function joinCluster(server: ServerInside): Extension {
  const { draining, ledgerParts } = server;
  // A store that several servers share keeps copies itself, and has no tables of a cluster.
  const shared = ledgerParts.others === undefined ? new SharedLedger(ledgerParts) : undefined;
  const local = shared ?? new Ledger(ledgerParts);
  const { cluster, gossip, misfit } = createMembership(server, shared, () => node);
  const node = gossip && shared && new ClusterNode(server, shared, gossip);
  const early: SupervisedPart[] = [];
  const late: SupervisedPart[] = [];
  // It answers others once gossip takes their connections.
  if (node !== undefined)
    early.push({ name: "replication", stopTimeoutMs: replicationStopMs, start: () => node.start() });
  // It announces the ports of the listeners, and says good-bye before they stop.
  if (gossip !== undefined)
    late.push({
      name: "membership",
      stopTimeoutMs: membershipStopMs,
      start: () => gossip.cluster.start(() => draining.aborted),
    });
  const replication =
    node && shared ? new ClusterReplication(node, shared, cluster) : aloneReplication(local, cluster);
  const withCopies = (check: Check): Check => {
    const reading = check.name === "replication" ? node?.reading : undefined;
    return check.ok && reading !== undefined ? { ...check, ...replicationTrouble(reading) } : check;
  };
  return {
    local,
    early,
    late,
    goodByeMs: node === undefined ? 0 : 5000,
    misfit,
    ledger: node?.ledger ?? local,
    erasures: node?.erasures ?? local.erasures,
    census: {
      memberIds: () => shared?.roster.members().map(({ nodeId }) => nodeId) ?? [],
      async list(range) {
        if (node !== undefined) return await node.ledger.census(range);
        // A member of a cluster that was started without gossip.
        const others =
          shared?.roster.members().filter(({ nodeId }) => nodeId !== server.identity().nodeId) ?? [];
        return {
          ...(await listStored(ledgerParts.store, range)),
          unanswered: others.map(({ name }) => name),
        };
      },
    },
    groups: node?.groups,
    consumers: node?.consumers,
    catalogSource: node?.catalog,
    isShared: (contextId) => shared?.isShared(contextId) === true,
    mayHaveShared: async () => (await shared?.replicas.mayHaveAny()) === true,
    searchIndex: (ofStore) => node?.index.over(ofStore) ?? ofStore,
    peerKeys: node && peerKeysOf(cluster, node, ledgerParts.clock),
    services: clusterServices(cluster, replication, draining),
    // Before anybody is served it is known if this node belongs to a cluster.
    opened: async () => await shared?.roster.load(),
    amendCheck: withCopies,
    checks: () => membershipChecks(cluster, node?.ledger.cutOff),
    report: () => ({ membership: membershipReport(cluster) }),
    metrics: () => membershipLines(cluster) + replicationLines(node?.reading),
    endWatches: (error) => node?.ledger.watches.end(error),
    places() {
      const status = cluster.status();
      if (status === undefined) return [];
      const { address, isEncrypted, profile } = status;
      const how = `UDP and TCP, ${isEncrypted ? "encrypted" : "not encrypted"}, ${profile} timing`;
      return [["gossip", `${address} (${how})`]];
    },
  };
}
