import { refused } from "../../core/reasons.ts";
import { hasReason } from "../rules/failures.ts";
import type { Admission } from "./admission.ts";
import { ClusterEntry, copyRefused, entryLog, rosterLog } from "./cluster-entry.ts";
import {
  type ClusterSettings,
  type JoinOutcome,
  type KeyReport,
  type KeyRequest,
  type Member,
  type MemberChange,
  type MemberTags,
  settingsConflict,
} from "./member.ts";
import { type Cluster, GossipCounts, type GossipStatus } from "./cluster.ts";
import type { GossipIncarnation, Roster, RosterUpdate } from "./roster.ts";
import { GossipNode, type GossipNodeOptions } from "./gossip-node.ts";
import { HandOver } from "./hand-over.ts";
import { isOwnPlace } from "./seeds.ts";
import type { RunFile } from "../peers/run-file.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { refusals } from "../swim/wire/messages.ts";
import type { LedgerError } from "../../core/errors.ts";
import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import { repeatedly } from "../../system/repeatedly.ts";
import type { RunningChild } from "../../system/supervisor/spec.ts";

export interface GossipClusterOptions extends Pick<
  GossipNodeOptions,
  "gossip" | "advertise" | "label" | "profile" | "keys" | "seeds" | "onPeerConnection" | "onKeysChanged"
> {
  readonly ledger: { readonly roster: Roster; readonly incarnation: GossipIncarnation };
  /** What this node is called and says about itself; asked when the listeners have their ports. */
  readonly self: () => LocalMember;
  /** Of the cluster; nodes with others are no members of it. */
  readonly settings: ClusterSettings;
  readonly clock: Clock;
  readonly log: Log;
  /** A member has changed. */
  readonly onChange: () => void;
  /** The cluster that this node was to join, or was in, has other settings. Not called once it has heard from one that has its own. */
  readonly onMisfit: (outcome: JoinOutcome) => void;
  /** Returns how many contexts need this node still, at most `max`. */
  readonly copiesLeft: (max?: number) => Promise<number>;
  /** Tells if the cursors of consumers still need this node, which is to leave. */
  readonly isNeededByConsumers?: () => boolean;
  /** Called when this node has left. `leave` waits for it. */
  readonly onLeft?: () => Promise<void>;
  /** What the data directory knows of processes; unless given, each of them counts as its node. */
  readonly runs?: RunFile;
  /** How long it waits, when it is to leave, for others to take over its contexts; 10 s if not given. */
  readonly copiesWaitMs?: number;
}

/** This node as it describes itself. */
export interface LocalMember {
  readonly name: string;
  /** The random id of its data directory, in hex. */
  readonly nodeId: string;
  /** What it says about itself if others reach it at `host`. */
  readonly tags: (host: string) => MemberTags;
}

/** How often the roster hears who is alive. */
const rosterIntervalMs = 60_000;
/** How often this node looks whether it has something else to say about itself. */
const describeIntervalMs = 500;

/** This node as a member of a cluster, through any number of lives: gossip that crashes comes back at the same address. */
export class GossipCluster implements Cluster {
  readonly #options: GossipClusterOptions;
  readonly #listeners = new Set<(change: MemberChange) => void>();
  readonly #exchangeListeners = new Set<() => void>();
  readonly #entry: ClusterEntry;
  readonly #entryLog: ReturnType<typeof entryLog>;
  readonly #handOver: HandOver;
  #life: GossipNode | undefined;
  #port: number;
  /** As they were when the last life ended. */
  #lastMembers: readonly Member[] = [];
  readonly #counts = new GossipCounts(refusals);
  #hasLeft = false;
  readonly #rosterLog: ReturnType<typeof rosterLog>;
  #crashed = Promise.withResolvers<Error>();
  /** Whether the part that gossips runs, be it that this node has left. */
  #isOn = false;
  /** The last of what begins and ends lives, one after the other: two at a time would want the same port. */
  readonly #turns = new SerialQueue();

  constructor(options: GossipClusterOptions) {
    this.#options = options;
    this.#port = options.gossip.port;
    this.#entry = new ClusterEntry(options, {
      life: () => this.#life,
      onPhase: () => this.#describe(),
      onKnown: () => {
        if (this.#life) this.#updateRoster({ members: this.members() }).catch(reportError);
      },
      onDecided: () => this.#decided(),
    });
    this.#rosterLog = rosterLog(options.log);
    this.#entryLog = entryLog(options.log, () => options.clock.monotonicMs());
    this.#handOver = new HandOver(options, () => this.members());
  }

  /** Begins a life. `isStopping` tells, when it ends, if the whole server does. Rejects with LedgerError. */
  async start(isStopping: () => boolean): Promise<RunningChild> {
    this.#crashed = Promise.withResolvers<Error>();
    await this.#turns.run(async () => {
      if (!this.#hasLeft && this.admission?.refusal === undefined) await this.#begin(this.#options.seeds);
      this.#isOn = true;
    });
    const { clock } = this.#options;
    const ends = [
      repeatedly(clock, rosterIntervalMs, () => {
        this.#updateRoster({ members: this.members() }).catch(reportError);
      }),
      repeatedly(clock, describeIntervalMs, () => {
        this.#entry.look();
        this.#describe();
        if (!this.#hasLeft) this.#entryLog(this.hasExchanged() ? undefined : this.waitsFor());
      }),
    ];
    return {
      crashed: this.#crashed.promise,
      stop: async () => {
        for (const end of ends) end();
        await this.#turns.run(async () => {
          this.#isOn = false;
          // A server that stops says so; one that only lost this part is back in a moment.
          await this.#end(isStopping() ? "stop" : undefined);
        });
      },
    };
  }

  /** This process as its node, which a copy of its data directory may want to be as well; undefined if that is not asked. */
  get admission(): Admission | undefined {
    return this.#entry.admission;
  }

  status(): GossipStatus | undefined {
    const { profile, keys, label } = this.#options;
    if (this.#life === undefined) return undefined;
    const { address, healthScore } = this.#life;
    return { address, profile, isEncrypted: !keys.isEmpty, label, healthScore };
  }

  counts(): GossipCounts {
    return this.#counts;
  }

  members(): readonly Member[] {
    return this.#life?.members() ?? this.#lastMembers;
  }

  /** Where gossip listens; undefined while it does not. */
  get bound(): GossipNode["driver"]["bound"] | undefined {
    return this.#life?.driver.bound;
  }

  get hasLeft(): boolean {
    return this.#hasLeft;
  }

  /** False as well once this node has left: what it began without the others might exist there. */
  hasExchanged(): boolean {
    return !this.#hasLeft && this.#entry.isOver;
  }

  /** Calls `listener` whenever {@link hasExchanged} becomes true, until the returned function is called. */
  onExchanged(listener: () => void): () => void {
    this.#exchangeListeners.add(listener);
    return () => this.#exchangeListeners.delete(listener);
  }

  waitsFor(): string {
    return this.#hasLeft
      ? "has left its cluster; let it join again, or start it again"
      : this.#entry.waitsFor();
  }

  onChange(listener: (change: MemberChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async join(addresses: readonly string[], signal: AbortSignal): Promise<readonly JoinOutcome[]> {
    this.#handOver.isWanted = false;
    this.#describe();
    await this.#turns.run(async () => {
      if (!this.#hasLeft) return;
      if (!this.#isOn) throw restarting();
      await this.#begin([]);
      this.#hasLeft = false;
    });
    return await this.#running.driver.join(addresses, signal);
  }

  async leave(signal: AbortSignal): Promise<void> {
    this.#handOver.isWanted = !this.#hasLeft;
    this.#describe();
    await this.#handOver.wait(signal);
    await this.#turns.run(() => this.#leave());
    await this.#options.onLeft?.();
  }

  async #leave(): Promise<void> {
    if (this.#hasLeft) return;
    void this.#running;
    await this.#handOver.check();
    if (!this.#handOver.isWanted)
      throw refused("LEAVE_CANCELLED", "this node was told to join while it was about to leave");
    this.#hasLeft = true;
    this.#handOver.isWanted = false;
    await this.#end("leave");
    const stateSinceMs = Number(this.#options.clock.nowNs() / 1_000_000n);
    this.#lastMembers = this.#lastMembers
      .filter(({ isSelf }) => isSelf)
      .map((self) => ({ ...self, state: "left" as const, stateSinceMs }));
    await this.#updateRoster({ members: this.#lastMembers });
    this.#entry.left();
    for (const member of this.#lastMembers) this.#tell({ kind: "left", member });
  }

  async forget(name: string): Promise<void> {
    const { roster } = this.#options.ledger;
    const kept = roster.members().find((member) => member.name === name);
    try {
      this.#running.driver.command({ kind: "forget", name });
    } catch (error) {
      // One whose address was never heard again is known to the roster alone.
      if (kept === undefined || !hasReason(error, "MEMBER_NOT_FOUND")) throw error;
    }
    if (kept === undefined) return;
    const error = await roster.update({ forgotten: [kept.nodeId] });
    if (error !== undefined) throw error;
    this.#entry.look();
    this.#options.onChange();
  }

  async keys(request: KeyRequest, signal: AbortSignal): Promise<KeyReport> {
    return await this.#running.keys.ask(request, signal);
  }

  /** The holder has read other keys from their file. */
  keysRenewed(): void {
    this.#life?.keys.renewed();
  }

  get #running(): GossipNode {
    if (this.#life !== undefined) return this.#life;
    if (this.admission?.refusal !== undefined) throw copyRefused(this.admission.refusal);
    throw this.#hasLeft ? refused("GOSSIP_LEFT", "this node has left its cluster") : restarting();
  }

  async #begin(seeds: readonly string[]): Promise<void> {
    const { ledger, self, log, gossip, keys, settings } = this.#options;
    const { roster, incarnation } = ledger;
    await roster.load();
    this.#entry.begin();
    const first = await incarnation.begin();
    const { name, nodeId, tags } = self();
    const life = await GossipNode.start({
      ...this.#options,
      name,
      seeds,
      incarnation: first,
      counters: this.#counts,
      gossip: { ...gossip, port: this.#port },
      tags: (host) => ({ ...tags(host), isLeaving: this.#handOver.isWanted, phase: this.#entry.phase }),
      remembered: roster.members().filter((member) => member.nodeId !== nodeId),
      refuses: (theirs) => settingsConflict(settings, theirs),
      onExchanged: (theirs, address) => this.#entry.exchanged(theirs, address),
      onNamesake: (address) => this.#entry.named(address),
      isAllNeeded: () => this.#entry.isAllNeeded,
      onSeedsTried: (outcomes) => this.#seedsTried(outcomes),
      onChange: (change) => this.#changed(change),
      onIncarnation: (next) => {
        incarnation.announced(next).catch(reportError);
      },
    });
    this.#life = life;
    this.#port = life.driver.bound.port;
    life.driver.crashed.then((error) => this.#crashed.resolve(error)).catch(reportError);
    log.info("gossip has started", { address: life.address, encrypted: !keys.isEmpty });
  }

  /** A process that does not count as its node is silent: what it says would be taken for the words of the one that does. */
  #decided(): void {
    if (this.admission?.refusal === undefined) this.#describe();
    else {
      this.#options.log.error("this node takes no part in its cluster", { why: this.waitsFor() });
      // Under a name of its own it can say good-bye.
      this.#turns.run(() => this.#end(this.#entry.hasOwnName ? "leave" : undefined)).catch(reportError);
    }
    this.#options.onChange();
    if (this.#entry.isOver) for (const listener of this.#exchangeListeners) listener();
  }

  #seedsTried(outcomes: readonly JoinOutcome[]): void {
    if (this.#entry.first.isOver || outcomes.some(({ error }) => error === undefined)) return;
    const misfit = outcomes.find(({ isRefused }) => isRefused === true);
    if (misfit !== undefined) return this.#options.onMisfit(misfit);
    // A list that names this node alone names nobody to wait for.
    if (this.#entry.isNew && outcomes.every(isOwnPlace)) this.#entry.first.over();
  }

  #describe(): void {
    if (this.#life?.describe() !== true) return;
    const [member] = this.members();
    if (member !== undefined) this.#tell({ kind: "updated", member });
  }

  async #end(goodBye: "leave" | "stop" | undefined): Promise<void> {
    const life = this.#life;
    if (life === undefined) return;
    if (goodBye !== undefined) await life.depart(goodBye);
    this.#lastMembers = life.members();
    this.#life = undefined;
    await life.driver.stop();
  }

  #changed(change: MemberChange): void {
    const { kind, member } = change;
    const { log } = this.#options;
    const { name, gossipAddress, incarnation, tags } = member;
    log[kind === "died" ? "warn" : "info"](`a member has ${words[kind]}`, {
      name,
      gossipAddress,
      incarnation,
    });
    // The roster does without members that are no ledger nodes.
    if (tags.nodeId !== undefined) {
      const isGone = kind === "left" || kind === "forgotten";
      const news = isGone ? { ...member, state: "left" as const } : member;
      // Many change at once: what is done for each must not grow with how many there are.
      const self = this.#life?.self ?? this.#lastMembers[0];
      this.#updateRoster({ members: self === undefined ? [news] : [self, news] }).catch(reportError);
    }
    this.#entry.changed(change);
    this.#tell(change);
  }

  #tell(change: MemberChange): void {
    for (const listener of this.#listeners) listener(change);
    this.#options.onChange();
  }

  async #updateRoster(update: RosterUpdate): Promise<void> {
    if (!this.#entry.isNew) this.#rosterLog(await this.#options.ledger.roster.update(update));
  }
}

const words: Readonly<Record<MemberChange["kind"], string>> = {
  joined: "joined",
  updated: "changed",
  suspected: "not answered",
  recovered: "answered again",
  died: "died",
  left: "left",
  forgotten: "been forgotten",
};

function restarting(): LedgerError {
  return refused("GOSSIP_STOPPED", "gossip restarts", { retryAfterMs: 1000 });
}
