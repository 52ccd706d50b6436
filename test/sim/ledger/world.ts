import { assert } from "../../../src/core/assert.ts";
import { hex } from "../../../src/core/hex.ts";
import type { CopyRules } from "../../../src/cluster/rules/view.ts";
import { SeededRandom } from "../harness/seeded-random.ts";
import { EpochBook } from "./epoch-book.ts";
import { FlappingMembership } from "./flapping-membership.ts";
import type { Membership } from "./membership.ts";
import { SimulatedNode } from "./node.ts";
import { goodPeerConditions, type PeerConditions, SimulatedPeers } from "./peer-network.ts";
import { currentProgram, type Program } from "./program.ts";
import { ReadBook } from "./read-book.ts";
import { StoryTrace } from "./story-trace.ts";
import { SwimMembership } from "./swim-membership.ts";
import { VirtualTime } from "./virtual-time.ts";

/** How nodes know of each other: by the real protocol with short or long waits, or by lot. */
export type MembershipKind = "swim" | "slow-swim" | "flapping";

/** How bad things are: no message is lost by chance, as they may be, or as bad as it takes to find what is found seldom. */
export type Weather = "calm" | "usual" | "storm";

const conditions: Readonly<Record<Weather, PeerConditions>> = {
  calm: goodPeerConditions,
  usual: {
    lossRate: 0.03,
    delayMsMin: 0.2,
    delayMsTail: 2,
    lateRate: 0.02,
    lateMs: 3000,
    duplicateRate: 0.01,
  },
  storm: {
    lossRate: 0.03,
    delayMsMin: 0.2,
    delayMsTail: 8,
    lateRate: 0.05,
    lateMs: 1500,
    duplicateRate: 0.05,
  },
};

interface WorldOptions {
  readonly seed: number;
  readonly rules: CopyRules;
  readonly membership: MembershipKind;
  readonly weather: Weather;
  /** Copies are compared and moved after the waits of a server, not sooner. */
  readonly hasServerTiming?: boolean;
  /** Each process runs one of them, by lot; this checkout unless given. */
  readonly programs?: readonly Program[];
  /** Is given each line of the trace. */
  readonly print?: ((line: string) => void) | undefined;
}

/** A cluster of simulated machines, and all that is between them. */
export class World {
  readonly time = new VirtualTime();
  readonly trace: StoryTrace;
  readonly epochs = new EpochBook();
  readonly reads: ReadBook;
  readonly network: SimulatedPeers;
  readonly membership: Membership;
  readonly nodes: SimulatedNode[] = [];
  readonly rules: CopyRules;
  readonly seed: number;
  /** For whoever decides what happens. */
  readonly random: SeededRandom;
  readonly #hasServerTiming: boolean;
  readonly #nextProgram: () => Program;
  readonly #heals = new Set<() => void>();

  constructor(options: WorldOptions) {
    const { seed, rules, membership, weather, programs = [currentProgram] } = options;
    const versions = new SeededRandom(seed, 4);
    this.#nextProgram = () => versions.pick(programs);
    this.reads = new ReadBook(() => this.nodes.map(({ disk }) => disk));
    this.trace = new StoryTrace(options.print && ((line) => options.print?.(this.#named(line))));
    this.seed = seed;
    this.rules = rules;
    this.#hasServerTiming = options.hasServerTiming ?? false;
    this.random = new SeededRandom(seed, 1);
    this.network = new SimulatedPeers({
      ...{ time: this.time, trace: this.trace, random: new SeededRandom(seed, 2) },
      conditions: conditions[weather],
    });
    this.membership =
      membership !== "flapping"
        ? new SwimMembership(seed, this.time, {
            ...{ lossRate: conditions[weather].lossRate, isSlow: membership === "slow-swim" },
            // Half of all clusters are begun by one node, the others by all at once.
            isFirstAlone: seed % 2 === 0,
          })
        : new FlappingMembership(new SeededRandom(seed, 3));
  }

  /** Adds a machine with an empty disk. */
  add(): SimulatedNode {
    const nodeId = this.#newNodeId();
    return this.#place(nodeId, this.membership.add(nodeId));
  }

  /** Adds a node with an empty disk, and the name and address of one that is gone. */
  replace({ machine }: SimulatedNode): SimulatedNode {
    const nodeId = this.#newNodeId();
    this.swim.install(machine, nodeId);
    return this.#place(nodeId, machine);
  }

  /** The membership, for what only the real protocol can do. */
  get swim(): SwimMembership {
    assert(this.membership instanceof SwimMembership, "the membership is swim or slow-swim");
    return this.membership;
  }

  /** Replaces node ids by n0, n1 and so on, in the order in which the nodes were added. */
  #named(line: string): string {
    return this.nodes.reduce((text, { nodeId }, serial) => text.replaceAll(nodeId, `n${serial}`), line);
  }

  #newNodeId(): string {
    const bytes = new Uint8Array(16);
    this.random.fill(bytes);
    return hex(bytes);
  }

  #place(nodeId: string, machine: number): SimulatedNode {
    const { seed, time, network, membership, rules, epochs } = this;
    const node = new SimulatedNode({
      nodeId,
      machine,
      seed,
      time,
      network,
      membership,
      rules,
      epochs,
      reads: this.reads,
      serial: this.nodes.length,
      nextProgram: this.#nextProgram,
      hasServerTiming: this.#hasServerTiming,
    });
    this.nodes.push(node);
    return node;
  }

  /** The nodes that are part of the cluster, running or not. */
  present(): SimulatedNode[] {
    return this.nodes.filter(({ isGone }) => !isGone);
  }

  running(): SimulatedNode[] {
    return this.nodes.filter(({ running }) => running !== undefined);
  }

  /** Nothing goes from one machine to another for a while. */
  cut(from: SimulatedNode, to: SimulatedNode, forMs: number): void {
    const heals = [this.network.cut(from.nodeId, to.nodeId), this.membership.cut(from.machine, to.machine)];
    const heal = (): void => {
      this.#heals.delete(heal);
      for (const one of heals) one();
    };
    this.#heals.add(heal);
    this.time.after(forMs, heal);
  }

  fill(node: SimulatedNode, forMs: number): void {
    node.disk.isFull = true;
    const empty = (): void => {
      this.#heals.delete(empty);
      node.disk.isFull = false;
    };
    this.#heals.add(empty);
    this.time.after(forMs, empty);
  }

  /** Everything that is broken works again, and nothing is lost any more. */
  async heal(): Promise<void> {
    for (const heal of [...this.#heals]) heal();
    this.network.conditions = goodPeerConditions;
    for (const node of this.present()) if (node.running === undefined) await node.start();
    this.membership.heal();
  }
}
