import { assert } from "../../../src/core/assert.ts";
import { type JoinPhase, joinPhases, type Member } from "../../../src/cluster/membership/member.ts";
import { decodeUtf8, encodeUtf8 } from "../../../src/core/utf8.ts";
import type { RosterMember } from "../../../src/cluster/store/tables.ts";
import { type Endpoint, sameEndpoint } from "../../../src/cluster/swim/endpoint.ts";
import { type Timing, timingProfiles } from "../../../src/cluster/swim/timing.ts";
import { FirstExchange } from "../../../src/cluster/rules/first-exchange.ts";
import { Cluster, machineOf, nameOf } from "../harness/cluster.ts";
import { memberOf, type Membership, nothingSaid, rosterMemberOf, type Said } from "./membership.ts";
import type { VirtualTime } from "./virtual-time.ts";

/** Short, so that much happens in little time; nothing else is different from a cluster inside one building. */
const quickTiming: Timing = {
  ...timingProfiles.local,
  ...{ probeIntervalMs: 300, probeTimeoutMs: 100, suspicionMaxTimeoutMult: 3, gossipIntervalMs: 50 },
  ...{ pushPullIntervalMs: 5000, reconnectIntervalMs: 1500, gossipToTheDeadMs: 5000 },
};

/** News takes a second to spread, and a silent node counts as alive for several: views differ for many calls. */
const slowTiming: Timing = {
  ...quickTiming,
  ...{ probeIntervalMs: 1200, probeTimeoutMs: 400, suspicionMaxTimeoutMult: 2, gossipIntervalMs: 400 },
  ...{ pushPullIntervalMs: 8000, reconnectIntervalMs: 3000 },
};

/** How often a node looks whether it is part of the cluster. */
const enterMs = 200;

interface Machine {
  readonly nodeId: string;
  readonly roster: Map<string, RosterMember>;
  /** Names that are still to be taken off it. */
  readonly forgotten: Set<string>;
  rosterList: readonly RosterMember[];
  /** Of this life, as the next four. */
  readonly former: Map<string, number>;
  first: FirstExchange;
  /** Whom it looks for, and which of them have answered. */
  seeds: ReadonlySet<number>;
  readonly answered: Set<number>;
  /** Whom it knew when it began. */
  known: ReadonlySet<string>;
  said: Said;
  changed: () => void;
}

/** Nodes that find each other, and out about each other, as they do in truth: by the protocol, over the same bad network. */
export class SwimMembership implements Membership {
  readonly #cluster: Cluster;
  readonly #time: VirtualTime;
  readonly #machines: Machine[] = [];
  /** All that there ever were. Gossip names them by their index. */
  readonly #nodeIds: string[] = [];
  readonly #isFirstAlone: boolean;
  #asked = 0;
  /** Those that said good-bye, whether or not anybody heard it. */
  readonly #left = new Set<number>();
  #isHealed = false;

  /** `isFirstAlone` if the first node is a cluster from the start, and not told to join those that come. */
  constructor(
    seed: number,
    time: VirtualTime,
    options: { lossRate: number; isFirstAlone: boolean; isSlow: boolean },
  ) {
    const { lossRate } = options;
    const timing = options.isSlow ? slowTiming : quickTiming;
    this.#isFirstAlone = options.isFirstAlone;
    const conditions = { lossRate, duplicateRate: 0.01, reorderRate: 0.02 };
    this.#cluster = new Cluster({ seed, size: 0, timing, conditions, isTraced: false });
    this.#time = time;
    const { simulation } = this.#cluster;
    time.share({
      get nextMs() {
        return simulation.nextMs;
      },
      runTo: (untilMs) => simulation.run(untilMs - simulation.nowMs),
    });
    simulation.observe((machine, effect) => {
      if (effect.kind === "member" && effect.change === "forgotten")
        this.#machine(machine).forgotten.add(effect.member.name);
      if (effect.kind === "exchanged") this.#exchanged(machine, effect);
      if (effect.kind === "exchanged" || effect.kind === "member") this.#noticed(machine);
    });
  }

  add(nodeId: string): number {
    const machine = this.#cluster.add();
    this.install(machine, nodeId);
    return machine;
  }

  /** Puts the empty disk of a new node into a machine that is down. The node has the machine's name and address. */
  install(machine: number, nodeId: string): void {
    this.#nodeIds.push(nodeId);
    this.#machines[machine] = {
      former: new Map(),
      forgotten: new Set(),
      ...{ nodeId, first: new FirstExchange(), seeds: new Set<number>(), answered: new Set<number>() },
      ...{ known: new Set<string>(), changed: () => {} },
      said: nothingSaid,
      ...{ roster: new Map([[nodeId, rosterMemberOf({ machine, nodeId }, true)]]), rosterList: [] },
    };
  }

  start(machine: number, said: Said, changed: () => void): void {
    const self = this.#machine(machine);
    self.said = said;
    self.changed = changed;
    self.first = new FirstExchange();
    self.known = new Set([...self.roster.keys()].filter((nodeId) => nodeId !== self.nodeId));
    const isAlone = this.#isFirstAlone && self.nodeId === this.#nodeIds[0];
    self.first.begin(self.known.size > 0 ? "returning" : isAlone ? "alone" : "new");
    self.answered.clear();
    self.former.clear();
    self.first.onOver(() => {
      this.#describe(machine);
      this.#noticed(machine);
    });
    const { simulation } = this.#cluster;
    this.#cluster.boot(machine);
    this.#describe(machine);
    for (const { nodeId, name, keepsAlone } of self.roster.values())
      if (nodeId !== self.nodeId) {
        const endpoint = simulation.endpoint(machineOf(name));
        const meta = this.#metaOf(nodeId, { ...nothingSaid, keepsAlone }, undefined);
        simulation.input(machine, { kind: "remember", name, endpoint, meta });
      }
    self.seeds = new Set(this.#present().filter((other) => other !== machine));
    simulation.input(machine, {
      kind: "seeds",
      seeds: [...self.seeds].map((seed) => simulation.endpoint(seed)),
    });
    for (const seed of self.seeds) this.#ask(machine, seed);
    this.#noticed(machine);
    this.#enterLater(machine, self.first);
  }

  crash(machine: number): void {
    this.#machine(machine).changed = () => {};
    if (this.#cluster.simulation.node(machine) !== undefined) this.#cluster.crash(machine);
  }

  leave(machine: number): void {
    this.#left.add(machine);
    this.#cluster.leave(machine);
  }

  /** Runs `members forget` at one machine. Does nothing unless that takes the other for dead. */
  forget(machine: number, lost: number): void {
    const name = nameOf(lost);
    const { simulation } = this.#cluster;
    const member = simulation
      .node(machine)
      ?.members()
      .find((one) => one.name === name);
    if (member?.state === "dead") simulation.input(machine, { kind: "forget", name });
  }

  hold(machine: number, forMs: number): void {
    this.#cluster.simulation.stall(machine, forMs);
  }

  cut(from: number, to: number): () => void {
    return this.#cluster.simulation.network.cutOneWay(
      (machine) => machine === from,
      (machine) => machine === to,
    );
  }

  tell(machine: number, said: Said): void {
    const { simulation } = this.#cluster;
    if (simulation.node(machine) === undefined || this.#cluster.fate(machine) !== "alive") return;
    this.#machine(machine).said = said;
    this.#describe(machine);
  }

  members(machine: number): readonly Member[] {
    const node = this.#cluster.simulation.node(machine);
    return (node?.members() ?? []).map(({ name, state, isSelf, meta }) => {
      const other = machineOf(name);
      const place = { machine: other, nodeId: this.#nodeIds[meta[5] ?? -1] ?? this.#machine(other).nodeId };
      return memberOf(place, {
        state,
        isSelf,
        canWrite: meta[0] !== 0,
        keepsAlone: meta[2] === 1,
        isLeaving: meta[3] === 1,
        protocolMax: meta[4] === 0 ? undefined : meta[4],
        placedAmong: decodeUtf8(meta.subarray(6)) || undefined,
        phase: phaseOf(meta),
      });
    });
  }

  roster(machine: number): readonly RosterMember[] {
    return this.#machine(machine).rosterList;
  }

  former(machine: number): ReadonlyMap<string, number> {
    return this.#machine(machine).former;
  }

  hasExchanged(machine: number): boolean {
    return this.#machine(machine).first.isOver;
  }

  disturb(): void {}

  heal(): void {
    const { simulation } = this.#cluster;
    const { network } = simulation;
    network.conditions = { ...network.conditions, lossRate: 0, duplicateRate: 0, reorderRate: 0 };
    this.#isHealed = true;
    for (const machine of this.#machines.keys())
      if (simulation.node(machine) !== undefined) this.#noticed(machine);
  }

  /** Those that are part of the cluster as far as anybody can tell who starts another one. */
  #present(): number[] {
    return this.#machines.flatMap((_, machine) => (this.#cluster.fate(machine) === "left" ? [] : [machine]));
  }

  #describe(machine: number): void {
    const { nodeId, said, first } = this.#machine(machine);
    this.#cluster.simulation.input(machine, { kind: "meta", meta: this.#metaOf(nodeId, said, first.phase) });
  }

  #metaOf(nodeId: string, said: Said, phase: JoinPhase | undefined): Uint8Array {
    const { canWrite, keepsAlone, isLeaving, protocolMax = 0, placedAmong = "" } = said;
    return Uint8Array.of(
      Number(canWrite),
      phase === undefined ? joinPhases.length : joinPhases.indexOf(phase),
      Number(keepsAlone),
      Number(isLeaving),
      protocolMax,
      this.#nodeIds.indexOf(nodeId),
      ...encodeUtf8(placedAmong),
    );
  }

  #ask(machine: number, other: number): void {
    const { simulation } = this.#cluster;
    simulation.input(machine, { kind: "join", to: simulation.endpoint(other), request: ++this.#asked });
  }

  #exchanged(machine: number, { at, meta }: { at: Endpoint; meta: Uint8Array }): void {
    const self = this.#machine(machine);
    const { simulation } = this.#cluster;
    for (const seed of self.seeds) if (sameEndpoint(at, simulation.endpoint(seed))) self.answered.add(seed);
    self.first.exchanged(phaseOf(meta));
  }

  /** What the shell does on the way of a node into its cluster. */
  #enter(machine: number): void {
    const self = this.#machine(machine);
    if (self.first.isOver) return;
    const before = self.first.phase;
    const others = this.members(machine).filter(({ isSelf, state }) => !isSelf && state !== "left");
    const here = others.filter(({ state }) => state !== "dead");
    const names = new Set(here.map(({ name }) => name));
    self.first.look({
      hasReachedAll: [...self.seeds].every((seed) => self.answered.has(seed) || names.has(nameOf(seed))),
      others: others.map(({ tags }) => tags.phase),
      isMissingSomebody: [...self.roster.keys()].some((nodeId) => self.known.has(nodeId)),
    });
    if (self.first.phase !== before) this.#describe(machine);
    const able = here.find(({ tags }) => self.first.isToAsk(tags.phase));
    if (able !== undefined) this.#ask(machine, machineOf(able.name));
  }

  #enterLater(machine: number, first: FirstExchange): void {
    this.#time.after(enterMs, () => {
      const isRunning = this.#cluster.simulation.node(machine) !== undefined;
      if (first.isOver || first !== this.#machine(machine).first || !isRunning) return;
      this.#enter(machine);
      this.#enterLater(machine, first);
    });
  }

  #noticed(machine: number): void {
    const self = this.#machine(machine);
    if (self.first.phase === "joining" || self.first.phase === "reached") return;
    // Stories last less than the hour after which the time of a loss matters.
    const remove = (nodeId: string): void => {
      if (self.roster.delete(nodeId)) self.former.set(nodeId, 0);
    };
    for (const { nodeId, name } of self.roster.values()) if (self.forgotten.has(name)) remove(nodeId);
    self.forgotten.clear();
    for (const member of this.members(machine)) {
      const { nodeId } = member.tags;
      if (nodeId === undefined) continue;
      const namesake = self.roster.values().find(({ name }) => name === member.name);
      if (member.state === "left") remove(nodeId);
      else if (member.state !== "dead" || namesake === undefined) {
        if (namesake !== undefined && namesake.nodeId !== nodeId) remove(namesake.nodeId);
        self.former.delete(nodeId);
        const place = { machine: machineOf(member.name), nodeId };
        self.roster.set(nodeId, rosterMemberOf(place, member.tags.keepsAlone === true));
      }
    }
    // Whoever left unheard looks dead, until somebody has it forgotten.
    if (this.#isHealed) for (const left of this.#left) remove(this.#machine(left).nodeId);
    self.rosterList = [...self.roster.values()];
    // Whoever hears of it may begin something that waits.
    this.#time.after(0, () => self.changed());
  }

  #machine(machine: number): Machine {
    const found = this.#machines[machine];
    assert(found !== undefined, `there is ${nameOf(machine)}`);
    return found;
  }
}

function phaseOf(meta: Uint8Array): JoinPhase | undefined {
  return joinPhases[meta[1] ?? joinPhases.length];
}
