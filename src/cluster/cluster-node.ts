import { ClusterCatalog } from "./catalog/cluster-catalog.ts";
import type { ReplicationReading } from "./cluster-metrics.ts";
import { CutOffDetector } from "./cut-off.ts";
import { ConsumerSettling } from "./following/consumer-settling.ts";
import { ClusterConsumers } from "./forwarding/cluster-consumers.ts";
import { ClusterErasures } from "./forwarding/cluster-erasures.ts";
import { ClusterLedger } from "./forwarding/cluster-ledger.ts";
import { type ClusterParts, clusterTiming, type ContextRouting } from "./forwarding/cluster-parts.ts";
import { ReplicaCensus } from "./forwarding/replica-census.ts";
import { ClusterGroups } from "./groups/cluster-groups.ts";
import type { GossipCluster } from "./membership/gossip-cluster.ts";
import type { KeyHolder } from "./membership/key-holder.ts";
import { PeerNetwork } from "./peers/peer-network.ts";
import { type CountsAsNode, peerAddressOf, type PeerHandlers } from "./peers/peers.ts";
import { Relays } from "./peers/relays.ts";
import { SilenceDetector } from "./peers/silence-detector.ts";
import { copyRefused } from "./membership/cluster-entry.ts";
import { GossipView } from "./replication/gossip-view.ts";
import { copiesLeft, SoleCopies } from "./replication/placed-copies.ts";
import { type PeerAnswers, Replication } from "./replication/replication.ts";
import { epochStepOf } from "./rules/runs.ts";
import type { CopyRules } from "./rules/view.ts";
import { ClusterIndex } from "./search/cluster-index.ts";
import { NodeIndex } from "./search/node-index.ts";
import type { SharedLedger } from "./shared-ledger.ts";
import type { Endpoint } from "./swim/endpoint.ts";
import type { LedgerError } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import type { Groups } from "../record/groups/groups-port.ts";
import { listStored } from "../record/ledger/census.ts";
import type { ServerInside } from "../api/extension.ts";
import { repeatedly } from "../system/repeatedly.ts";
import { sqliteConsumers } from "../record/store/sqlite-consumers.ts";
import type { RunningChild } from "../system/supervisor/spec.ts";
import type { Socket } from "node:net";

/** For another node to let this process in: it may have to look whether an earlier one runs still, and to write. */
const claimMs = 2000;
/** Copies that are given away within so long share one wipe. */
const wipeMs = 5000;
const cutOffCheckMs = 250;

/** What runs while the part does. */
export interface Running {
  readonly view: GossipView;
  readonly network: PeerNetwork;
  /** The network, as calls use it. */
  readonly peers: SilenceDetector;
  readonly relays: Relays;
  readonly replication: Replication;
  readonly soleCopies: SoleCopies;
  readonly groups: ClusterGroups;
}

/**
 * This node as one of a cluster that keeps copies: it calls others, answers them, and answers clients with their help. It can
 * be stopped and started again at any time; in between whatever needs others is UNAVAILABLE.
 */
export class ClusterNode {
  /** What clients are answered by. */
  readonly ledger: ClusterLedger;
  readonly erasures: ClusterErasures;
  readonly consumers: ClusterConsumers;
  readonly index: ClusterIndex;
  readonly catalog: ClusterCatalog;
  readonly replicaCensus: ReplicaCensus;
  readonly groups: Groups = {
    join: async (request, sink, signal) => await this.#current.groups.join(request, sink, signal),
    view: async (contextId, signal) => await this.#current.groups.view(contextId, signal),
    broadcast: async (contextId, message, signal) =>
      await this.#current.groups.broadcast(contextId, message, signal),
  };
  readonly #server: ServerInside;
  readonly #local: SharedLedger;
  readonly #cluster: GossipCluster;
  readonly #keys: KeyHolder;
  readonly #settling: ConsumerSettling;
  #running: Running | undefined;

  constructor(
    server: ServerInside,
    local: SharedLedger,
    { cluster, keys }: { readonly cluster: GossipCluster; readonly keys: KeyHolder },
  ) {
    this.#server = server;
    this.#local = local;
    this.#cluster = cluster;
    this.#keys = keys;
    const { clock, hasher } = server.ledgerParts;
    const running = (): Running => this.#current;
    const routing = (): ContextRouting => this.#running?.replication ?? this.#nowhere;
    const parts: ClusterParts = {
      local,
      clock,
      hasher,
      random: Math.random,
      timing: clusterTiming,
      rules: server.config,
      stored: (range) => listStored(server.ledgerParts.store, range),
      get routing() {
        return routing();
      },
      get peers() {
        return running().peers;
      },
      get relays() {
        return running().relays;
      },
      get view() {
        return running().view;
      },
    };
    this.catalog = new ClusterCatalog({
      cluster: parts,
      local,
      store: server.ledgerParts.store,
      ledger: () => this.ledger,
      isPaused: () => cluster.hasLeft,
    });
    this.erasures = new ClusterErasures(parts, local, this.catalog);
    const ownRows = sqliteConsumers(server.ledgerParts.store, (change) => local.commitConsumer(change));
    this.consumers = new ClusterConsumers(parts, ownRows, server.config.writeCopies);
    this.index = new ClusterIndex(parts, new NodeIndex(parts, local.replicas));
    this.replicaCensus = new ReplicaCensus(parts, local.replicas);
    this.ledger = new ClusterLedger(parts, [
      ...this.replicaCensus.answers,
      ...this.erasures.answers,
      ...this.consumers.answers,
      ...this.index.answers,
      ...this.catalog.answers,
    ]);
    this.#settling = new ConsumerSettling({
      clock,
      view: () => running().view,
      consumers: this.consumers,
      settle: (request, signal) => this.ledger.following.settle(request, signal),
      balancedAmong() {
        const { view, replication } = running();
        const { nodesPlaced, rosterMark } = replication.placedCopies;
        return nodesPlaced === view.roster().length ? rosterMark : undefined;
      },
      hasHandedOver: async () => (await this.copiesLeft(1)) === 0,
    });
    cluster.onChange(({ member }) => {
      this.#running?.view.changed();
      const { nodeId } = member.tags;
      if (nodeId !== undefined && member.state === "alive") this.#running?.network.peerChanged(nodeId);
    });
    cluster.onExchanged(() => this.#running?.view.changed());
  }

  /** What runs now. Throws UNAVAILABLE while nothing does. */
  get running(): Running & { readonly rules: CopyRules } {
    return { ...this.#current, rules: this.#server.config };
  }

  /** Whether this node may keep contexts that no other node keeps. */
  get mayKeepAlone(): boolean {
    return this.#running?.soleCopies.mayBe ?? true;
  }

  /** The mark of the roster in which all that this node keeps has found its place; undefined before. */
  get placedAmong(): string | undefined {
    return this.#running?.replication.placedCopies.rosterMark;
  }

  /** Returns how many contexts need this node still, at most `max`. Rejects with UNAVAILABLE while nothing runs. */
  async copiesLeft(max?: number): Promise<number> {
    const { replicas } = this.#local;
    const { clock } = this.#server.ledgerParts;
    return await copiesLeft({ replicas, clock, view: this.#current.view }, max);
  }

  /** True if this node is to leave, and the cursors of consumers do not need it any more. */
  get isSettledToLeave(): boolean {
    return this.#settling.isSettledToLeave;
  }

  /** What keeping copies is about; undefined while nothing runs. */
  get reading(): ReplicationReading | undefined {
    if (this.#running === undefined) return undefined;
    const { network, replication } = this.#running;
    return { ...replication.reading, peers: { ...network.counters, connections: network.connections } };
  }

  async start(): Promise<RunningChild> {
    const { config, log, identity, canWrite, ledgerParts } = this.#server;
    const { clock, hasher } = ledgerParts;
    const { nodeId } = identity();
    const ledger = this.#local;
    const cluster = this.#cluster;
    const view: GossipView = new GossipView({
      selfId: nodeId,
      members: () => cluster.members(),
      roster: () => ledger.roster.members(),
      former: () => ledger.roster.former(),
      hasExchanged: () => cluster.hasExchanged(),
      canWrite,
      monotonicMs: () => clock.monotonicMs(),
      isSilent: (other) => peers.isSilent(other),
    });
    await ledger.roster.load();
    const { admission } = cluster;
    await admission?.begin({
      claim: async (other, claim) =>
        await this.#current.relays.call(other, "claim", claim, { timeoutMs: claimMs }),
      isRunning: async (other, run) => await this.#current.network.isRunning(other, run),
      // What was given up because nobody counted there is tried again.
      onSettled: () => this.#running?.view.changed(),
      onRefused: () => this.#halt(restarting()),
    });
    if (admission?.refusal !== undefined)
      return { crashed: new Promise<Error>(() => {}), stop: async () => await admission.end() };
    const counts: CountsAsNode = (other, run) => admission?.counts(other, run) ?? true;
    const network = new PeerNetwork({
      nodeId,
      gossipLabel: config.gossipLabel,
      log,
      counts,
      ...(admission === undefined ? {} : { run: admission.run }),
      ring: () => this.#keys.ring,
      addressOf: (other) =>
        peerAddressOf(other, cluster.members()) ??
        ledger.roster.members().find((member) => member.nodeId === other)?.gossipAddress,
      local: () => cluster.bound,
    });
    const peers = new SilenceDetector({ peers: network, clock, isAlive: (other) => view.isAlive(other) });
    const parts = { replicas: ledger.replicas, peers, view, rules: config, clock, hasher, log };
    const soleCopies = new SoleCopies({ ...parts, random: Math.random });
    const replication = new Replication({
      ...parts,
      random: Math.random,
      appendMoved: (contextId, lost) => ledger.appendMoved(contextId, lost),
      acted: () => admission?.acted(),
      checkSilence: (other) => peers.check(other),
      ...(admission === undefined ? {} : { epochStep: epochStepOf(admission.run) }),
    });
    const relays: Relays = new Relays({ peers, view, clock, handlers: () => handlers });
    const groups = new ClusterGroups({
      view,
      clock,
      cluster,
      routing: replication,
      peers: relays,
      random: Math.random,
      roster: () => ledger.roster.members(),
      watchersOf: (contextId) => ledger.watchersOf(contextId) + this.ledger.watches.elsewhere(contextId),
    });
    const handlers = this.#handlers(replication, groups, relays);
    this.#running = { view, network, peers, relays, replication, soleCopies, groups };
    network.setHandlers(handlers);
    const stopWiping = repeatedly(clock, wipeMs, () => {
      ledger.replicas.wipeRemains().catch(reportError);
    });
    const cutOff = new CutOffDetector(view, config);
    const stopChecking = repeatedly(clock, cutOffCheckMs, () =>
      this.#setCutOff(cutOff.check(clock.monotonicMs())),
    );
    const jobs = [this.consumers.startCatchingUp(), this.#settling.start()];
    return {
      crashed: Promise.race(jobs.map(({ crashed }) => crashed)),
      stop: async () => {
        stopWiping();
        stopChecking();
        const stopped = jobs.map((job) => job.stop());
        await replication.tellMarks();
        await admission?.end();
        const saved = replication.saveMarks();
        this.#halt(restarting());
        await Promise.all([saved, ...stopped]);
      },
    };
  }

  /** Clients with other addresses take their watches there. */
  #setCutOff(error: LedgerError | undefined): void {
    this.ledger.cutOff = error;
    if (error === undefined) return;
    this.#local.endWatches(error);
    this.ledger.watches.end(error);
  }

  /** Ends what runs, if anything does, and tells whoever waits why. */
  #halt(why: LedgerError): void {
    if (this.#running === undefined) return;
    const { network, peers, groups, replication, soleCopies } = this.#running;
    this.#running = undefined;
    network.setHandlers(undefined);
    groups.stop(why);
    replication.stop();
    soleCopies.stop();
    peers.stop();
    network.stop();
    this.ledger.watches.end(why);
  }

  /** Takes a connection of another node. */
  accept(socket: Socket, first: Uint8Array, from: Endpoint): void {
    if (this.#running === undefined) socket.destroy();
    else this.#running.network.accept(socket, first, from);
  }

  /** There are other gossip keys, or another one is used. */
  keysChanged(): void {
    this.#running?.network.keysChanged();
  }

  get #current(): Running {
    if (this.#running !== undefined) return this.#running;
    throw this.#unavailable();
  }

  #unavailable(): LedgerError {
    const { refusal } = this.#cluster.admission ?? {};
    return refusal === undefined ? restarting() : copyRefused(refusal);
  }

  /** Where contexts are while nothing runs: nobody can tell. */
  get #nowhere(): ContextRouting {
    const no = (): boolean => false;
    const unavailable = (): never => {
      throw this.#unavailable();
    };
    return {
      isWritable: no,
      isCurrent: no,
      isUnsure: no,
      copiesOf: unavailable,
      copied: unavailable,
      route: unavailable,
      locate: unavailable,
      keepers: unavailable,
      relocate: unavailable,
      lead: unavailable,
      readable: unavailable,
      isConfirmed: unavailable,
      mustAwaitLeader: unavailable,
    };
  }

  #handlers(replication: Replication, groups: ClusterGroups, relays: Relays): PeerHandlers {
    const answers: PeerAnswers = {
      ...replication.answers,
      ...groups.answers,
      forward: (request, _from, signal) => this.ledger.handleForward(request, signal),
      relay: (request, from, signal) => relays.handle(from, request, signal),
      claim: async (request, from) =>
        (await this.#cluster.admission?.answer(from, request)) ?? { kind: "granted" },
    };
    return {
      call: async (from, kind, request, signal) => await answers[kind](request, from, signal),
      open: (from, kind, body, signal) => {
        if (kind === "relay") return relays.handleOpen(from, body, signal);
        if (kind === "group") return groups.handleOpen(from, body, signal);
        return this.ledger.handleOpen(body, signal);
      },
    };
  }
}

function restarting(): LedgerError {
  return refused("REPLICATION_RESTARTING", "this node's part in the cluster restarts");
}
