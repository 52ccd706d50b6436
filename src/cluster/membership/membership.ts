import { refused } from "../../core/reasons.ts";
import { resolve } from "node:path";
import { ConfigError, formatHostPort, type HostPort } from "../../system/config.ts";
import { asError } from "../../core/errors.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import type { JoinOutcome, Member, MemberTags } from "./member.ts";
import { peerProtocol } from "../peers/hello.ts";
import type { KeyFileLog } from "../../system/key-file-mode.ts";
import { KeyHolder } from "./key-holder.ts";
import { RunFile } from "../peers/run-file.ts";
import type { Cluster } from "./cluster.ts";
import { GossipCluster, type LocalMember } from "./gossip-cluster.ts";
import type { ServerInside } from "../../api/extension.ts";
import type { ClusterNode } from "../cluster-node.ts";
import type { SharedLedger } from "../shared-ledger.ts";

export interface Membership {
  readonly cluster: Cluster;
  /** What others need to speak with the nodes found; undefined if this node does not gossip. */
  readonly gossip: { readonly cluster: GossipCluster; readonly keys: KeyHolder } | undefined;
  /** Resolves if the cluster that this node was told to join has other settings. */
  readonly misfit: Promise<ConfigError>;
}

/** Returns this node's part in a cluster; `node` speaks with others, if it gossips. Throws ConfigError if the file of gossip keys cannot be used. */
export function createMembership(
  server: ServerInside,
  ledger: SharedLedger | undefined,
  node: () => ClusterNode | undefined,
): Membership {
  const { config, log, ledgerParts, identity, changed } = server;
  const { clock } = ledgerParts;
  const runs = new RunFile(resolve(config.data));
  const self = (): LocalMember => {
    const { nodeName: name, nodeId } = identity();
    return { name, nodeId, tags: (host) => ({ ...tagsOf(server, node(), host), ...runs.tag }) };
  };
  const misfit = Promise.withResolvers<ConfigError>();
  if (config.gossip === undefined || ledger === undefined) {
    const hasOthers = (): boolean => {
      if (ledger === undefined) return false;
      const { roster } = ledger;
      return !roster.isLoaded || roster.members().some(({ nodeId }) => nodeId !== self().nodeId);
    };
    const sinceMs = Number(clock.nowNs() / 1_000_000n);
    const cluster = aloneCluster({
      self: () => ({ name: self().name, tags: self().tags("") }),
      sinceMs,
      hasOthers,
    });
    return { cluster, gossip: undefined, misfit: misfit.promise };
  }
  server.renewals.follow({
    name: "gossip-keys",
    paths: [config.gossipKeyFile],
    renew() {
      if (!keys.renew()) return;
      log.info("the gossip keys have changed in their file", { ...keys.state });
      cluster.keysRenewed();
    },
  });
  const keys = openKeys(config.gossipKeyFile, log);
  const { replicas, writeCopies } = config;
  const cluster = new GossipCluster({
    runs,
    self,
    clock,
    log,
    keys,
    ledger,
    onChange: changed,
    gossip: config.gossip,
    advertise: config.gossipAdvertise,
    label: config.gossipLabel,
    profile: config.gossipTiming,
    seeds: config.join,
    settings: { replicas, writeCopies },
    onMisfit: (outcome) => misfit.resolve(settingsDiffer(outcome)),
    onPeerConnection: (socket, first, from) => node()?.accept(socket, first, from),
    onKeysChanged: () => node()?.keysChanged(),
    isNeededByConsumers: () => node()?.isSettledToLeave === false,
    copiesLeft: async (max) => (await node()?.copiesLeft(max)) ?? 0,
    onLeft: async () => await node()?.catalog.empty().catch(rethrowForClient),
  });
  return { cluster, gossip: { cluster, keys }, misfit: misfit.promise };
}

function tagsOf(server: ServerInside, node: ClusterNode | undefined, host: string): MemberTags {
  const { config, version, identity, ports, canWrite } = server;
  const { mayKeepAlone: keepsAlone = false, placedAmong } = node ?? {};
  const { nodeId, logName } = identity();
  const { grpc, http } = ports();
  const { replicas, writeCopies } = config;
  return {
    nodeId,
    rpcAddress: reachable({ ...config.grpc, port: grpc }, host),
    httpAddress: reachable({ ...config.http, port: http }, host),
    version,
    logName,
    protocolMin: peerProtocol.min,
    protocolMax: peerProtocol.max,
    replicas,
    writeCopies,
    canWrite: canWrite(),
    keepsAlone,
    ...(placedAmong === undefined ? {} : { placedAmong }),
  };
}

/** A listener on every address is reached where gossip is. */
function reachable({ host, port }: HostPort, gossipHost: string): string {
  const isWildcard = host === "0.0.0.0" || host === "::";
  return formatHostPort({ host: isWildcard && gossipHost !== "" ? gossipHost : host, port });
}

function openKeys(file: string | undefined, log: KeyFileLog): KeyHolder {
  try {
    return KeyHolder.open(file, log);
  } catch (error) {
    const { message } = asError(error);
    const remedy = 'make one with "converge-ledger keygen --gossip -o FILE"';
    const problem = { field: "gossipKeyFile", source: "--gossip-key-file", remedy };
    throw new ConfigError([{ ...problem, value: file ?? "", message: `--gossip-key-file: ${message}` }]);
  }
}

interface AloneClusterOptions {
  /** Asked each time, because listeners choose their ports late. */
  readonly self: () => Pick<Member, "name" | "tags">;
  readonly sinceMs: number;
  /** Tells if others are on the roster of this node, which then is no cluster of its own and should gossip. */
  readonly hasOthers: () => boolean;
}

/** Returns the cluster of a node without gossip: itself. */
export function aloneCluster({ self, sinceMs, hasOthers }: AloneClusterOptions): Cluster {
  const member = (): Member => ({
    ...self(),
    gossipAddress: "",
    state: "alive",
    incarnation: 0,
    stateSinceMs: sinceMs,
    isSelf: true,
  });
  const off = (): Promise<never> =>
    Promise.reject(refused("GOSSIP_OFF", "this node does not gossip, so it has no cluster"));
  return {
    status: () => undefined,
    counts: () => undefined,
    members: () => [member()],
    hasExchanged: () => !hasOthers(),
    waitsFor: () =>
      "belongs to a cluster and does not gossip; start it with --gossip, and let it leave to be a cluster of its own",
    onChange: () => () => {},
    join: off,
    leave: off,
    forget: off,
    keys: off,
  };
}

/** Returns what a node is stopped with whose settings are not those of the cluster that it was told to join. */
function settingsDiffer({ address, error = "" }: JoinOutcome): ConfigError {
  const source = "--join";
  const remedy = "start this node with the settings of that cluster";
  const message = `${source}: cannot join ${address}: ${error}`;
  return new ConfigError([{ field: "join", source, value: address, remedy, message }]);
}
