import type { Cluster } from "./membership/cluster.ts";
import type { Member, MemberState } from "./membership/member.ts";
import type { PeerNetwork } from "./peers/peer-network.ts";
import type { Replication } from "./replication/replication.ts";
import { limits } from "../core/limits.ts";
import { by, metricLines, type Sample } from "../system/exposition.ts";
import type { Check } from "../api/rpc/health-service.ts";
import { counted } from "../core/counted.ts";

/** What a scrape reads of the cluster. */
export type ClusterReading = Pick<Cluster, "status" | "counts" | "members" | "hasExchanged" | "waitsFor">;

/** Returns the lines about members and gossip; none if gossip is off. */
export function membershipLines(cluster: ClusterReading): string {
  const [status, counts] = [cluster.status(), cluster.counts()];
  if (counts === undefined) return "";
  return metricLines({
    members: ["Members of the cluster, this node included.", by("state", membersByState(cluster.members()))],
    gossip_health_score: [
      "0 if this node answers in time; up to 7 if it is often late.",
      status?.healthScore,
    ],
    gossip_packets_total: ["Gossip packets.", inOut(counts.packetsIn, counts.packetsOut)],
    gossip_bytes_total: ["Bytes of gossip packets.", inOut(counts.bytesIn, counts.bytesOut)],
    gossip_streams_total: ["Gossip streams.", inOut(counts.streamsIn, counts.streamsOut)],
    gossip_refused_total: [
      "Gossip that this node refused.",
      by("reason", [
        ...Object.entries(counts.refused),
        ["versions", counts.versionsRefused],
        ["invalid", counts.invalidMessages],
        ["too-many-streams", counts.streamsRefused],
      ]),
    ],
    gossip_errors_total: [
      "Gossip that failed because of a network error.",
      by("transport", { packet: counts.sendErrors, stream: counts.streamErrors }),
    ],
    gossip_probes_total: [
      "Probes of other members.",
      by("outcome", [
        ["answered", counts.probesAnswered],
        ["answered-indirectly", counts.probesAnsweredIndirectly],
        ["failed", counts.probesFailed],
      ]),
    ],
    gossip_suspicions_total: ["Times that a member was marked suspect.", counts.suspicions],
    gossip_deaths_total: ["Times that a member was declared dead.", counts.deaths],
    gossip_refutations_total: [
      "Times that this node refuted a false report about itself.",
      counts.refutations,
    ],
    gossip_name_conflicts_total: ["Times that two nodes were seen under one name.", counts.nameConflicts],
    gossip_stalls_total: ["Times that this node stalled.", counts.stalls],
  });
}

function inOut(received: number, sent: number): Sample[] {
  return by("direction", { in: received, out: sent });
}

const states: readonly MemberState[] = ["alive", "suspect", "dead", "left"];

/** Returns how many members are in each state. */
function membersByState(members: readonly Member[]): ReadonlyMap<MemberState, number> {
  const counts = new Map(states.map((state) => [state, 0]));
  for (const { state } of members) counts.set(state, (counts.get(state) ?? 0) + 1);
  return counts;
}

/** Returns the line of health checks about the cluster; none if gossip is off. `cutOff` says why the node cannot serve. */
export function membershipChecks(cluster: ClusterReading, cutOff?: Error): readonly Check[] {
  const isGossiping = cluster.counts() !== undefined;
  const name = "members";
  if (!cluster.hasExchanged()) return [{ name, ok: false, detail: cluster.waitsFor() }];
  if (!isGossiping) return [];
  if (cutOff !== undefined) return [{ name, ok: false, detail: cutOff.message }];
  const members = cluster.members();
  const counts = [...membersByState(members)].filter(([state, count]) => count > 0 || state === "alive");
  return [{ name, ok: true, detail: counts.map(([state, count]) => `${count} ${state}`).join(", ") }];
}

/** Returns what `/readyz?verbose` tells of the cluster, as plain data. */
export function membershipReport(cluster: ClusterReading): object {
  if (cluster.counts() === undefined) return { gossip: false };
  const status = cluster.status();
  const members = cluster.members();
  const listed = members.slice(0, limits.readyzMembersMax);
  return {
    gossip: status !== undefined,
    ...status,
    counts: Object.fromEntries(membersByState(members)),
    members: listed.map(memberLine),
    more: members.length - listed.length,
  };
}

function memberLine({ name, state, gossipAddress, stateSinceMs, isSelf, tags }: Member): string {
  const what = [
    name,
    state,
    gossipAddress,
    tags.version ?? "-",
    "since",
    new Date(stateSinceMs).toISOString(),
  ];
  return `${what.join(" ")}${isSelf ? ", this node" : ""}`;
}

/** Returns the lines about copies and about connections between nodes; none if this node keeps its contexts alone. */
export function replicationLines(reading: ReplicationReading | undefined): string {
  if (reading === undefined) return "";
  const { peers, led, comparisons, repairs } = reading;
  return metricLines({
    peer_connections: [
      "Connections with other nodes that are open.",
      inOut(peers.connections.in, peers.connections.out),
    ],
    peer_connections_total: [
      "Connections with other nodes that were made.",
      inOut(peers.accepted, peers.dialled),
    ],
    peer_dial_failures_total: ["Attempts to reach another node that failed.", peers.dialFailures],
    peer_handshakes_refused_total: [
      "Handshakes with other nodes that were refused.",
      by("reason", peers.refusals),
    ],
    peer_connections_cut_total: [
      "Connections with other nodes that this one cut.",
      by("reason", { silence: peers.silences, violation: peers.violations }),
    ],
    peer_bytes_total: ["Bytes between nodes, excluding gossip.", inOut(peers.bytesIn, peers.bytesOut)],
    peer_calls_total: [
      "Calls and streams between nodes that have ended.",
      [...callSamples("in", peers.answered), ...callSamples("out", peers.asked)],
    ],
    led_contexts: ["Contexts in memory that this node leads.", led.contexts],
    led_contexts_behind: ["Led contexts with a replica that may be behind.", led.behind],
    led_contexts_short: ["Led contexts with fewer live replicas than an append needs.", led.short],
    entries_awaiting_copies: [
      "Entries of led contexts that are stored here and not yet on enough others.",
      led.entriesWaiting,
    ],
    takeovers_total: ["Times that this node became the leader of a context.", reading.takeovers],
    anti_entropy_comparisons_total: ["Completed comparisons with another node.", comparisons.rounds],
    anti_entropy_differing_total: ["Contexts that comparisons found to differ.", comparisons.differing],
    repairs_total: [
      "Repairs of damaged data on this node.",
      by("what", { entry: repairs.entries, "tree-node": repairs.nodes, copy: repairs.copies }),
    ],
    repair_failures_total: ["Repairs that failed and will be retried.", repairs.failures],
    forks_total: ["Times that acknowledged entries were superseded here.", reading.forks],
    archives_pending: [
      "Forks whose superseded entries may not all be re-appended yet.",
      reading.archivesPending,
    ],
    members_placed: [
      "Nodes known to be balanced: each of their contexts is on its assigned replicas.",
      reading.nodesPlaced,
    ],
    holder_changes_total: ["Changes of the replicas of contexts.", by("change", reading.holderChanges)],
  });
}

function callSamples(direction: string, calls: PeerReading["asked"]): Sample[] {
  return Object.entries(calls).flatMap(([kind, outcomes]) =>
    Object.entries(outcomes).map(([code, value]) => ({ labels: { direction, kind, code }, value })),
  );
}

/** Calls and connections of this node. */
type PeerReading = PeerNetwork["counters"] & Pick<PeerNetwork, "connections">;

/** What keeping copies is about on this node; counts are since the part was started. */
export type ReplicationReading = Replication["reading"] & { readonly peers: PeerReading };

/** Returns what somebody should look after of the copies that this node keeps; the node is no less ready for it. */
export function replicationTrouble(reading: ReplicationReading): Pick<Check, "degraded" | "detail"> {
  const { led, archivesPending } = reading;
  const found: string[] = [];
  if (led.short > 0)
    found.push(`${counted(led.short, "context")} with fewer replicas alive than an entry needs`);
  if (archivesPending > 0)
    found.push(`${counted(archivesPending, "fork")} with superseded entries that are not re-appended yet`);
  return found.length === 0 ? {} : { degraded: true, detail: found.join("; ") };
}
