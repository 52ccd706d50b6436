import { orAborted } from "../../system/tasks/or-aborted.ts";
import { within } from "../../system/tasks/within.ts";
import { groupItem, groupOpen } from "../peers/group-news.ts";
import { askHome, type GroupHomes, type GroupTiming, groupTiming } from "./group-answers.ts";
import { GroupHost } from "./group-host.ts";
import { GroupLink } from "./group-link.ts";
import type { Cluster } from "../membership/cluster.ts";
import { memberOf } from "../membership/member.ts";
import type { PeerAnswer, PeerRequest } from "../peers/messages.ts";
import type { CallOptions, Peers } from "../peers/peers.ts";
import { decode, encode } from "../peers/wire.ts";
import { notExchanged } from "../replication/refusals.ts";
import type { PeerAnswers, Replication } from "../replication/replication.ts";
import { groupHomeless, groupHomeUnreachable, sessionOver } from "../rules/group-home.ts";
import { GroupSeats } from "../rules/group-seats.ts";
import type { GroupNews } from "../rules/peer-messages.ts";
import type { ClusterView } from "../rules/view.ts";
import type { RosterMember } from "../store/tables.ts";
import { backoffMs } from "../../core/backoff.ts";
import { asError, type LedgerError } from "../../core/errors.ts";
import type { Clock } from "../../core/ports.ts";
import type {
  GroupJoin,
  Groups,
  GroupSeat,
  GroupServer,
  GroupView,
} from "../../record/groups/groups-port.ts";
import type { GroupMember, GroupMessage, GroupSink } from "../../record/groups/groups.ts";
import { throwReason } from "../../api/rpc/shutdown.ts";

type GroupCall = "announce" | "broadcast" | "group" | "watchers";

interface ClusterGroupsParts extends NodeNames {
  /** Who keeps contexts, and thereby their groups. */
  readonly routing: Pick<Replication, "locate" | "relocate" | "holdersOf">;
  readonly peers: Peers;
  readonly view: ClusterView;
  readonly clock: Clock;
  /** From 0 to below 1. */
  readonly random: () => number;
  /** How many clients of this node watch a context. */
  readonly watchersOf: (contextId: string) => number;
  readonly timing?: GroupTiming;
}

/** Groups that are looked for at the same time. */
const placedAtOnceMax = 16;
/** As often a home may say that it is none before the others are asked who is: some nodes know sooner than others who is alive. */
const refusalsMax = 2;

/**
 * Groups over all nodes. A group is kept by the first of its context's holders that is alive, whether or not it can write; the
 * nodes that members are connected to announce them there, and anew wherever it is next.
 */
export class ClusterGroups implements Groups {
  /** How this node answers others. */
  readonly answers: PeerAnswers<GroupCall> = {
    announce: async (request, from) => await this.#host.announce(from, request),
    broadcast: async ({ contextId, message }, _from, signal) => ({
      members: await this.#host.broadcast(contextId, message, signal),
    }),
    group: async ({ contextId }) => ({ members: await this.#host.members(contextId) }),
    watchers: async ({ contextId }) => ({ watchers: this.#parts.watchersOf(contextId) }),
  };
  readonly #parts: ClusterGroupsParts;
  readonly #timing: GroupTiming;
  readonly #host: GroupHost;
  readonly #seats: GroupSeats;
  readonly #homes: GroupHomes;
  readonly #links = new Map<string, GroupLink>();
  readonly #places: ContextQueue;
  readonly #ignoreView: () => void;
  #cancelAudit = (): void => {};
  #isStopped = false;

  constructor(parts: ClusterGroupsParts) {
    const { view, clock, random, routing } = parts;
    this.#parts = parts;
    const timing = parts.timing ?? groupTiming;
    this.#timing = timing;
    const homeOf = (contextId: string, asks = false): Promise<string | undefined> =>
      this.#home(contextId, asks);
    const relocate = (contextId: string): Promise<void> => routing.relocate(contextId);
    this.#homes = { view, homeOf, relocate, clock, random, timing };
    this.#host = new GroupHost(this.#homes);
    this.#seats = new GroupSeats({
      onWork: (home, contextId) => this.#link(home).work(contextId),
      onFormer: (home, contextId) => {
        clock.after(timing.settleMsMax, () => {
          if (!this.#isStopped) this.#link(home).work(contextId);
        });
      },
      onMoved: (contextId, refusals) => this.#seek(contextId, refusals),
    });
    this.#places = new ContextQueue((contextId) => this.#place(contextId), clock);
    this.#ignoreView = view.onChange(() => {
      this.#host.viewChanged();
      this.#placeAll();
    });
    this.#audit();
  }

  async join(request: GroupJoin, sink: GroupSink, signal: AbortSignal): Promise<GroupSeat> {
    const { view, clock } = this.#parts;
    const { contextId, ...rest } = request;
    if (this.#isStopped) throw sessionOver("this node stops");
    if (!view.hasExchanged) throw notExchanged();
    const member: GroupMember = { ...rest, nodeId: view.selfId, joinedAtNs: clock.nowNs() };
    const entered = Promise.withResolvers<void>();
    let isIn = false;
    const entering: GroupSink = {
      event(event) {
        isIn = true;
        sink.event(event);
        entered.resolve();
      },
      ended: (error) => (isIn ? sink.ended(error) : entered.reject(error)),
    };
    const seat = this.#seats.add(contextId, member, entering, clock.monotonicMs());
    if (this.#seats.homeOf(contextId) === undefined) this.#places.add(contextId);
    const late = (): Promise<never> => Promise.reject(this.#unreached(contextId));
    try {
      await within(clock, this.#timing.joinMs, orAborted(entered.promise, signal), late);
    } catch (error) {
      this.#seats.remove(seat);
      throwReason(signal);
      throw error;
    }
    return { leave: () => this.#seats.remove(seat) };
  }

  async view(contextId: string, signal: AbortSignal): Promise<GroupView> {
    const { view, routing } = this.#parts;
    const [{ members }, watchers] = await Promise.all([
      askHome(this.#homes, {
        contextId,
        signal,
        writes: false,
        ask: (home) => this.#ask(home, "group", { contextId }, signal),
      }),
      this.#watchers(contextId, signal),
    ]);
    const holders = await routing.locate(contextId);
    return { members, servers: groupServers(holders, firstAlive(holders, view), this.#parts), watchers };
  }

  async broadcast(contextId: string, message: GroupMessage, signal: AbortSignal): Promise<number> {
    const { members } = await askHome(this.#homes, {
      contextId,
      signal,
      writes: true,
      ask: (home) =>
        this.#ask(home, "broadcast", { contextId, message }, signal, { timeoutMs: this.#timing.callMs }),
    });
    return members;
  }

  /** Asks a node, this one or another. */
  async #ask<Kind extends GroupCall>(
    nodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    signal: AbortSignal,
    options: CallOptions = { timeoutMs: this.#timing.callMs, signal },
  ): Promise<PeerAnswer<Kind>> {
    const { peers, view } = this.#parts;
    if (nodeId === view.selfId) return await this.answers[kind](request, nodeId, signal);
    return await peers.call(nodeId, kind, request, options);
  }

  /** Returns what the members that are announced to a node in a session are to hear. The first item is empty: the node listens. */
  async *#open(
    home: string,
    session: number,
    signal: AbortSignal,
  ): AsyncGenerator<readonly GroupNews[], void> {
    const { peers, view } = this.#parts;
    if (home === view.selfId) return yield* this.#host.open(home, session, signal);
    for await (const bytes of peers.open(home, "group", encode(groupOpen, { session }), signal))
      yield decode(groupItem, bytes);
  }

  /** Serves a stream of kind `group` of another node. */
  async *handleOpen(nodeId: string, body: Uint8Array, signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
    const { session } = decode(groupOpen, body);
    for await (const news of this.#host.open(nodeId, session, signal)) yield encode(groupItem, news);
  }

  /** Ends all streams of members. */
  stop(error: LedgerError): void {
    this.#isStopped = true;
    this.#ignoreView();
    this.#cancelAudit();
    this.#places.clear();
    this.#seats.endAll(error);
    for (const link of this.#links.values()) link.stop();
    this.#links.clear();
    this.#host.stop();
  }

  async #home(contextId: string, asks: boolean): Promise<string | undefined> {
    const { routing, view } = this.#parts;
    return firstAlive(await (asks ? routing.locate(contextId) : routing.holdersOf(contextId)), view);
  }

  #link(home: string): GroupLink {
    const known = this.#links.get(home);
    if (known !== undefined) return known;
    const { clock, random } = this.#parts;
    const link: GroupLink = new GroupLink({
      home,
      clock,
      random,
      seats: this.#seats,
      timing: this.#timing,
      open: (session, signal) => this.#open(home, session, signal),
      announce: (request, signal) => this.#ask(home, "announce", request, signal),
      onIdle: () => {
        if (this.#links.get(home) === link) this.#links.delete(home);
      },
    });
    if (this.#isStopped) link.stop();
    else this.#links.set(home, link);
    return link;
  }

  /** Finds out where a group of members here is at home. Never rejects. */
  async #place(contextId: string): Promise<void> {
    try {
      const home = await this.#home(contextId, false);
      if (!this.#isStopped) this.#seats.place(contextId, home, this.#parts.clock.monotonicMs());
    } catch {
      // The next audit tries again.
    }
  }

  #placeAll(): void {
    for (const contextId of this.#seats.contextIds()) this.#places.add(contextId);
  }

  /** A node has said that it is not the home of a group: looks again a little later. */
  #seek(contextId: string, refusals: number): void {
    const { clock, random, routing } = this.#parts;
    const backoff = { firstMs: this.#timing.retryMsMin, maxMs: this.#timing.retryMsMax };
    clock.after(backoffMs(backoff, refusals + 1, random), () => {
      if (this.#isStopped) return;
      const known = refusals > refusalsMax ? routing.relocate(contextId).catch(() => {}) : Promise.resolve();
      known.then(() => this.#places.add(contextId)).catch(reportError);
    });
  }

  /** Looks every now and then where groups are, and whether somebody waits for too long. */
  #audit(): void {
    const { clock, random, view } = this.#parts;
    const { auditMs, homelessMs } = this.#timing;
    this.#cancelAudit = clock.after(auditMs * (0.75 + random() / 2), () => {
      this.#host.viewChanged();
      this.#host.check();
      this.#placeAll();
      this.#seats.endWaiting(clock.monotonicMs() - homelessMs, (contextId, home) =>
        home === undefined ? groupHomeless(contextId) : groupHomeUnreachable(contextId, view.nameOf(home)),
      );
      this.#audit();
    });
  }

  #unreached(contextId: string): LedgerError {
    const home = this.#seats.homeOf(contextId);
    if (home === undefined) return groupHomeless(contextId);
    return groupHomeUnreachable(contextId, this.#parts.view.nameOf(home), this.#links.get(home)?.failure);
  }

  /** Asks every node that is alive, at the same time. */
  async #watchers(contextId: string, signal: AbortSignal): Promise<GroupView["watchers"]> {
    const { view } = this.#parts;
    const options = { timeoutMs: this.#timing.watchersMs, signal };
    const nodeIds = view.roster().filter((nodeId) => view.isAlive(nodeId));
    const answers = await Promise.all(
      nodeIds.map(async (nodeId): Promise<GroupView["watchers"][number]> => {
        const node = { nodeId, name: view.nameOf(nodeId), error: undefined };
        return await Promise.try(() => this.#ask(nodeId, "watchers", { contextId }, signal, options)).then(
          (answer) => ({ ...node, ...answer }),
          (error: unknown) => ({ ...node, watchers: 0, error: asError(error).message }),
        );
      }),
    );
    return answers.filter(({ watchers, error }) => watchers > 0 || error !== undefined);
  }
}

function firstAlive(holders: readonly string[], view: ClusterView): string | undefined {
  return holders.find((nodeId) => view.isAlive(nodeId));
}

/** Where it is known who is called what. */
interface NodeNames {
  readonly cluster: Pick<Cluster, "members">;
  readonly roster: () => readonly RosterMember[];
}

/** Returns the nodes that serve a context, as clients are told of them. */
function groupServers(
  holders: readonly string[],
  home: string | undefined,
  { cluster, roster }: NodeNames,
): readonly GroupServer[] {
  const members = cluster.members();
  return holders.map((nodeId) => {
    const member = memberOf(nodeId, members);
    const known = roster().find((one) => one.nodeId === nodeId);
    return {
      nodeId,
      name: member?.name ?? known?.name ?? "",
      rpcAddress: member?.tags.rpcAddress ?? known?.rpcAddress,
      httpAddress: member?.tags.httpAddress,
      state: member?.isSelf === true ? "alive" : member?.state,
      isHome: nodeId === home,
    };
  });
}

/** What is done between two turns of the event loop, if nothing else makes it wait. */
const turnContexts = 256;

/** Does something for contexts, a few at a time, each once however often it was asked for meanwhile. */
class ContextQueue {
  readonly #place: (contextId: string) => Promise<void>;
  readonly #clock: Pick<Clock, "yield">;
  readonly #waiting = new Set<string>();
  readonly #running = new Set<string>();
  #done = 0;

  /** `place` must not reject. */
  constructor(place: (contextId: string) => Promise<void>, clock: Pick<Clock, "yield">) {
    this.#place = place;
    this.#clock = clock;
  }

  add(contextId: string): void {
    this.#waiting.add(contextId);
    this.#pump();
  }

  clear(): void {
    this.#waiting.clear();
  }

  #pump(): void {
    for (const contextId of this.#waiting) {
      if (this.#running.size >= placedAtOnceMax) return;
      if (this.#running.has(contextId)) continue;
      this.#waiting.delete(contextId);
      this.#running.add(contextId);
      this.#work(contextId).catch(reportError);
    }
  }

  async #work(contextId: string): Promise<void> {
    await this.#place(contextId);
    this.#done += 1;
    if (this.#done % turnContexts === 0) await this.#clock.yield();
    this.#running.delete(contextId);
    this.#pump();
  }
}
