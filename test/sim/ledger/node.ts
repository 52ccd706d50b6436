import type { ClusterLedger } from "../../../src/cluster/forwarding/cluster-ledger.ts";
import type { SilenceDetector } from "../../../src/cluster/peers/silence-detector.ts";
import type { AntiEntropyTiming, RebalancerTiming } from "../../../src/cluster/replication/timing.ts";
import type { ReplicationParts } from "../../../src/cluster/replication/parts.ts";
import type { SoleCopies } from "../../../src/cluster/replication/placed-copies.ts";
import type { PeerAnswers, Replication } from "../../../src/cluster/replication/replication.ts";
import type { CopyRules } from "../../../src/cluster/rules/view.ts";
import type { SharedLedger } from "../../../src/cluster/shared-ledger.ts";

import { loadHasher } from "../../../src/hash/load-hasher.ts";
import { createZstd, inflate } from "../../../src/system/decoders.ts";
import { SeededRandom } from "../harness/seeded-random.ts";
import { Disk } from "./disk.ts";
import type { EpochBook } from "./epoch-book.ts";
import type { Membership, Said } from "./membership.ts";
import type { PeerServer, SimulatedPeers } from "./peer-network.ts";
import { Process } from "./process.ts";
import type { Program } from "./program.ts";
import type { ReadBook } from "./read-book.ts";
import type { VirtualTime } from "./virtual-time.ts";
import { FakeSigner } from "../../support/fake-signer.ts";
import { silentLog } from "../../support/silent-log.ts";

const hasher = await loadHasher();
const zstd = createZstd();

/** As they are in truth, but that copies are compared and moved sooner, so that it happens at all. */
const antiEntropy: AntiEntropyTiming = { intervalMs: 4000, returnedMs: 300, askMs: 2000 };
/** How often a node looks what it is able to do. */
const sayMs = 300;
const rebalancer: RebalancerTiming = {
  settleMs: 400,
  retryMs: 1500,
  leavingMs: 300,
  giveUpMs: 12_000,
  pauseMs: 5,
};

export interface SimulatedNodeParts {
  readonly nodeId: string;
  readonly machine: number;
  /** How many nodes there were before it. A replacement has the machine of the node that it replaces. */
  readonly serial: number;
  readonly seed: number;
  /** Returns the program of the next process. */
  readonly nextProgram: () => Program;
  readonly time: VirtualTime;
  readonly network: SimulatedPeers;
  readonly membership: Membership;
  readonly rules: CopyRules;
  readonly epochs: EpochBook;
  readonly reads: ReadBook;
  /** Copies are compared and moved after the waits of a server, not sooner. */
  readonly hasServerTiming: boolean;
}

/** What runs on a machine: the parts of a server that keep and serve entries. */
export interface Running {
  readonly process: Process;
  readonly program: Program;
  readonly detector: SilenceDetector;
  readonly ledger: SharedLedger;
  readonly replication: Replication;
  readonly soleCopies: SoleCopies;
  readonly parts: ReplicationParts;
  /** What clients are answered by. */
  readonly cluster: ClusterLedger;
}

/** One machine of a simulated cluster: a disk, and processes that use it one after the other. */
export class SimulatedNode {
  readonly nodeId: string;
  readonly machine: number;
  readonly disk: Disk;
  /** It has left, or its disk is lost: it comes back no more. */
  isGone = false;
  /** It was told to leave, and is told again after each restart. */
  isLeaving = false;
  readonly #parts: SimulatedNodeParts;
  #life = 0;
  #running: Running | undefined;
  /** In this life. */
  #said: Said | undefined;
  #keptAlone = true;

  constructor(parts: SimulatedNodeParts) {
    this.nodeId = parts.nodeId;
    this.machine = parts.machine;
    this.#parts = parts;
    this.disk = new Disk(parts.nodeId, new SeededRandom(parts.seed, 1000 + parts.serial));
  }

  /** Undefined while no process runs, or none has begun to work. */
  get running(): Running | undefined {
    return this.#running;
  }

  get ledger(): SharedLedger | undefined {
    return this.#running?.ledger;
  }

  async start(): Promise<void> {
    this.#life += 1;
    const { time, network, rules, seed, membership, machine, epochs, hasServerTiming } = this.#parts;
    const { nodeId } = this;
    const process = new Process(time);
    const program = this.#parts.nextProgram();
    const endpoint = { nodeId, process, program };
    const store = await this.disk.open(process, program);
    const random = new SeededRandom(seed, 2000 + 100 * this.#parts.serial + this.#life);
    const clock = process.clock();
    const ledger = new program.SharedLedger({
      ...{ store, clock, random, hasher, zstd, inflate, scrubRate: 0, signer: new FakeSigner() },
      observer: { commit() {}, found() {}, healed() {}, scrubFailed() {} },
    });
    const view = new program.GossipView({
      selfId: nodeId,
      members: () => membership.members(machine),
      roster: () => membership.roster(machine),
      former: () => membership.former(machine),
      hasExchanged: () => membership.hasExchanged(machine),
      canWrite: () => !this.disk.isFull,
      monotonicMs: () => clock.monotonicMs(),
      isSilent: (other): boolean => detector.isSilent(other),
    });
    const direct = network.of(endpoint);
    const isAlive = (other: string): boolean => view.isAlive(other);
    const detector = new program.SilenceDetector({ peers: direct, clock, isAlive });
    const fraction = (): number => random.fraction();
    const base = { replicas: ledger.replicas, clock, hasher, rules, log: silentLog, view, peers: detector };
    const shared = { ...base, random: fraction };
    const replication = new program.Replication({
      ...shared,
      ...(hasServerTiming ? {} : { antiEntropy, rebalancer }),
      appendMoved: (contextId, lost) => ledger.appendMoved(contextId, lost),
      checkSilence: (other) => detector.check(other),
    });
    const soleCopies = new program.SoleCopies(shared, { beginsMs: 1500 });
    const local = this.#parts.reads.watching(epochs.watching(ledger, replication), {
      replication,
      parts: shared,
    });
    const parts = {
      ...{ local, routing: replication, peers: detector, relays: detector },
      view,
      clock,
      hasher,
      random: fraction,
      timing: program.clusterTiming,
      rules: shared.rules,
    };
    const cluster = new program.ClusterLedger(parts);
    this.#running = { process, program, detector, ledger, replication, cluster, soleCopies, parts: shared };
    network.serve(endpoint, serverOf(replication, cluster));
    this.#said = this.#toSay(this.#running);
    membership.start(machine, this.#said, () => process.deliver(() => view.changed()));
    this.#say(process);
  }

  /** Holds the process for a while; packets and timers wait. */
  hold(forMs: number): void {
    this.#running?.process.hold(forMs);
    this.#parts.membership.hold(this.machine, forMs);
  }

  /** False only if others have copies of everything that is on its disk. */
  get keepsAlone(): boolean {
    return this.#running?.soleCopies.mayBe ?? this.#keptAlone;
  }

  /** Whether others have taken over all that it keeps, as the product asks before it leaves. */
  async isHandedOver(): Promise<boolean> {
    if (this.#running === undefined || this.#running.soleCopies.mayBe) return false;
    return (await this.#running.program.copiesLeft(this.#running.parts, 1)) === 0;
  }

  /** Says what it is able to do, again and again. */
  #say(process: Process): void {
    if (this.#running?.process !== process) return;
    const said = this.#toSay(this.#running);
    const { membership } = this.#parts;
    if (!Bun.deepEquals(this.#said, said)) membership.tell(this.machine, said);
    this.#said = said;
    this.#keptAlone = said.keepsAlone;
    this.#parts.time.after(sayMs, () => process.deliver(() => this.#say(process)));
  }

  #toSay({ soleCopies, replication, program }: Running): Said {
    return {
      canWrite: !this.disk.isFull,
      keepsAlone: soleCopies.mayBe,
      isLeaving: this.isLeaving,
      placedAmong: replication.placedCopies.rosterMark,
      protocolMax: program.peerProtocol.max,
    };
  }

  crash(): void {
    this.#running?.process.end();
    this.#parts.network.crash(this.nodeId);
    this.#parts.membership.crash(this.machine);
    this.#running?.replication.stop();
    this.#running?.soleCopies.stop();
    this.#running?.detector.stop();
    this.#running = undefined;
  }
}

function serverOf(replication: Replication, cluster: ClusterLedger): PeerServer {
  const answers: Partial<PeerAnswers> = {
    ...replication.answers,
    forward: (request, _from, signal) => cluster.handleForward(request, signal),
  };
  return async (from, kind, request) => {
    const known = answers[kind];
    if (known === undefined) throw new Error(`nobody answers ${kind}`);
    return await known(request, from, new AbortController().signal);
  };
}
