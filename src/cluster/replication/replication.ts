import { frontierRoot } from "../../core/merkle/frontier.ts";
import { answerSet, CallSets, type SetKind } from "../peers/call-sets.ts";
import type { PeerAnswer, PeerCallKind, PeerRequest } from "../peers/messages.ts";
import { acknowledgedAtMost, canHaveLeader, commitAgreed, isConfirmed } from "./acknowledged.ts";
import { AntiEntropy, DigestKeeper } from "./anti-entropy.ts";
import { ArchiveKeeper, type ArchiveKeeperParts } from "./archive-keeper.ts";
import { ContextReplica, learnFrom } from "./context-replica.ts";
import { ForkExchange } from "./fork-exchange.ts";
import {
  bestPlaced,
  canBeginWithout,
  claimOf,
  Locations,
  objectAfterLoss,
  placedHolders,
} from "./locations.ts";
import { MarkSweeps } from "./mark-sweeps.ts";
import { OpenContexts } from "./open-contexts.ts";
import { ReplicationCounts } from "./counts.ts";
import { askHolding, logFailure, type ReplicationParts } from "./parts.ts";
import { replicationTiming } from "./timing.ts";
import { PeerPipe } from "./peer-pipe.ts";
import { PlacedCopies } from "./placed-copies.ts";
import { Rebalancer } from "./rebalancer.ts";
import { nobodyHome, notExchanged } from "./refusals.ts";
import { RepairKeeper } from "./repair-keeper.ts";
import { CopyPace, servedRows } from "./served-history.ts";
import { sharedOf } from "./shared-context.ts";
import type { ReplicateItem, ReplicateResult } from "../rules/peer-messages.ts";
import { hasReason } from "../rules/failures.ts";
import { hasBegun } from "../rules/terms.ts";
import { homeOf } from "../rules/view.ts";
import { LedgerError } from "../../core/errors.ts";
import { promisesRequired } from "../../core/write-copies.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { delay } from "../../system/tasks/delay.ts";

/** Where the entries of a context get their place, as this node sees it. */
export type Route =
  | { readonly kind: "here" }
  | {
      readonly kind: "there";
      readonly nodeId: string;
      /** True if the context is not known to exist: another node may begin it, should this one be silent. */
      readonly isProvisional?: true;
    };

/** What this node's copy of a context is good for. */
export type CopyState =
  /** It shows every entry that was acknowledged before the question. */
  | "current"
  /** It may lack some; or nobody has the context. */
  | "unconfirmed"
  /** This node has nothing of the context, and others do. */
  | "missing";

/** How a node answers others, by what they ask. */
export type PeerAnswers<Kinds extends PeerCallKind = PeerCallKind> = {
  readonly [Kind in Kinds]: (
    request: PeerRequest<Kind>,
    from: string,
    signal: AbortSignal,
  ) => Promise<PeerAnswer<Kind>>;
};

/**
 * Keeps the contexts of this node equal to those of other nodes. It finds the leader of each, becomes it when that is this
 * node's part, and answers what other nodes ask.
 */
export class Replication {
  readonly #parts: ReplicationParts;
  readonly #contexts: OpenContexts;
  /** The way to each other node that something was ever sent to. */
  readonly #pipes = new Map<string, PeerPipe>();
  readonly #marks: MarkSweeps;
  readonly #locations: Locations;
  readonly #archives: ArchiveKeeper;
  readonly #forks: ForkExchange;
  readonly #digests: DigestKeeper;
  /** What this node tells the others of the places of its copies. */
  readonly placedCopies: PlacedCopies;
  readonly #antiEntropy: AntiEntropy;
  readonly #rebalancer: Rebalancer;
  readonly #repairs: RepairKeeper;
  readonly #counts = new ReplicationCounts();
  /** Of other nodes that copy from this one. */
  readonly #copyPace: CopyPace;
  readonly #unsubscribe: () => void;
  /** What this node answers others, by what they ask. */
  readonly answers = {
    replicate: async ({ items }) => ({
      results: await Promise.all(items.map((item) => this.#replicate(item))),
    }),
    prepare: async (request) => {
      const replica = await this.open(request.contextId);
      this.#parts.acted?.();
      return await replica.prepare(request);
    },
    adopt: async (request, from) => {
      const replica = await this.open(request.contextId);
      const result = await replica.adopt(request, from);
      if (result.kind === "stored") this.#forks.wake(request.contextId, from);
      return result;
    },
    holders: async (request) => {
      const replica = await this.open(request.contextId);
      return await replica.acceptHolders(request);
    },
    holding: async ({ contextId }, from) => {
      const replica = await this.open(contextId);
      if (replica.terms === undefined) objectAfterLoss(this.#parts, contextId, from);
      return { holding: replica.terms === undefined ? undefined : await replica.holding() };
    },
    nodes: async ({ contextId, size, runs }) => {
      const { state } = await this.open(contextId);
      return { hashes: await this.#parts.replicas.nodes(state, size, runs) };
    },
    rows: async ({ contextId, ...range }) => ({
      rows: await servedRows(await this.open(contextId), this.#copyPace, range),
    }),
    forks: (request, from) => this.#forks.answer(from, request),
    offer: async (request) => ({ settled: await this.#archives.offered(request) }),
    digest: (request, from) => this.#digests.compare(from, request),
    buckets: (request, from) => this.#digests.buckets(from, request),
    nudge: async ({ contextId }, from) => {
      await this.#nudge(from, contextId);
      return {};
    },
    set: (request, from, signal): Promise<PeerAnswer<"set">> => {
      const answers: PeerAnswers<SetKind> = this.answers;
      return answerSet(this.#parts.clock, request, (kind, one) => answers[kind](one, from, signal));
    },
  } satisfies Partial<PeerAnswers>;

  constructor(given: ReplicationParts & Pick<ArchiveKeeperParts, "appendMoved">) {
    const parts = { ...given, peers: new CallSets(given) };
    this.#parts = parts;
    this.#marks = new MarkSweeps(parts.clock);
    this.#contexts = new OpenContexts({
      replicas: parts.replicas,
      create: (contextId, state) => this.#create(contextId, state),
      // What is known of a context that this node led is stored now.
      forgets: (contextId, before) => this.#digests.changing(contextId, before),
    });
    this.#locations = new Locations(parts);
    const inside = { ...parts, contexts: this.#contexts, locations: this.#locations, counts: this.#counts };
    this.#copyPace = new CopyPace(parts.clock);
    this.#forks = new ForkExchange({
      ...parts,
      learned: (contextId, from) => this.#tellForks(contextId, from),
    });
    this.#archives = new ArchiveKeeper({ ...inside, routing: this, forks: this.#forks });
    this.#digests = new DigestKeeper(inside);
    this.placedCopies = new PlacedCopies({ ...inside, digests: this.#digests });
    const nudge = (contextId: string): Promise<void> => this.#nudgeLeader(contextId);
    this.#antiEntropy = new AntiEntropy({ ...parts, digests: this.#digests, nudge }, parts.antiEntropy);
    this.#rebalancer = new Rebalancer(inside, parts.rebalancer);
    this.#repairs = new RepairKeeper(inside, parts.repairs);
    parts.replicas.observe({
      stored: (state, rows) => this.#stored(state, rows),
      replacing: (contextId, before) => {
        this.#antiEntropy.changing(contextId);
        this.#digests.changing(contextId, before);
      },
    });
    this.#unsubscribe = parts.view.onChange(() => {
      for (const [nodeId, pipe] of this.#pipes) if (parts.view.isAlive(nodeId)) pipe.revive();
      this.#archives.wake();
      this.#forks.revive();
      this.placedCopies.changed();
      this.#antiEntropy.changed();
      this.#rebalancer.changed();
      this.#repairs.wake();
    });
    this.#archives.wake();
    this.#forks.begin().catch(reportError);
  }

  /** True if this node may give an entry of the context its place at once. Costs a look-up. */
  isWritable(contextId: string): boolean {
    return this.#contexts.get(contextId)?.isWritable === true;
  }

  /** True if everything of a context that was acknowledged is seen in the copy of this node, its leader. Costs a look-up. */
  isCurrent(contextId: string): boolean {
    return this.#contexts.get(contextId)?.isCurrent === true;
  }

  /** True if a context exists, and this node cannot say if there is something to be seen in it. Costs a look-up. */
  isUnsure(contextId: string): boolean {
    const replica = this.#contexts.get(contextId);
    if (replica === undefined || replica.lead?.isSettled === true || replica.committed > 0) return false;
    return replica.isHolder || this.#locations.known(contextId) !== undefined;
  }

  /** Returns where the entries of a context get their place. Rejects with UNAVAILABLE if nobody can. */
  async route(contextId: string): Promise<Route> {
    const route = await this.#routeAsKnown(contextId);
    if (route.kind === "here" || this.#isKnown(contextId)) return route;
    if (!canBeginWithout(this.#parts, [route.nodeId])) return route;
    // An append without an idempotency key cannot be taken back from a node that turns out to hang.
    await this.#parts.checkSilence?.(route.nodeId);
    if (this.#isKnown(contextId)) return await this.#routeAsKnown(contextId);
    const { view } = this.#parts;
    const creator = view.isSilent(route.nodeId)
      ? homeOf(placedHolders(this.#parts, contextId), view)
      : undefined;
    if (creator === view.selfId) return { kind: "here" };
    return { kind: "there", nodeId: creator ?? route.nodeId, isProvisional: true };
  }

  async #routeAsKnown(contextId: string): Promise<Route> {
    const { view } = this.#parts;
    if (!view.hasExchanged) throw notExchanged();
    const holders = await this.holdersOf(contextId);
    const replica = this.#contexts.get(contextId);
    // Whoever gives entries their place goes on until the one that is to has taken over.
    if (replica?.isHome === true) return { kind: "here" };
    const leader = homeOf(holders, view);
    if (leader === undefined) throw nobodyHome(contextId, holders, view);
    const nodeId = leader === view.selfId ? replica?.standIn : leader;
    return nodeId === undefined ? { kind: "here" } : { kind: "there", nodeId };
  }

  /** Like {@link holdersOf}, and asks the other nodes about a context that this one has not heard of. */
  async locate(contextId: string): Promise<readonly string[]> {
    const replica = await this.open(contextId);
    if (!replica.isHolder && this.#locations.known(contextId) === undefined)
      await this.#locations.find(contextId);
    return await this.holdersOf(contextId);
  }

  /** Like {@link locate}, for a reader: rejects with UNAVAILABLE if nobody who answers has the context, and others may. */
  async keepers(contextId: string): Promise<readonly string[]> {
    const { terms } = await this.open(contextId);
    const isKnown = terms !== undefined && hasBegun(terms);
    if (!isKnown && this.#locations.known(contextId) === undefined)
      await this.#locations.seek(contextId, terms?.holders ?? []);
    return await this.holdersOf(contextId);
  }

  /** Asks the other nodes again who keeps a context, because what this one knows has turned out to be wrong. */
  async relocate(contextId: string): Promise<void> {
    this.#locations.forget(contextId);
    await this.#locations.find(contextId);
  }

  /** Returns who keeps a context, or would if it began now. */
  async holdersOf(contextId: string): Promise<readonly string[]> {
    const { terms, isHolder } = await this.open(contextId);
    if (terms !== undefined && isHolder) return terms.holders;
    const known = this.#locations.known(contextId);
    if (known !== undefined) return known;
    return terms !== undefined && hasBegun(terms) ? terms.holders : bestPlaced(this.#parts, contextId);
  }

  /**
   * Resolves when this node gives entries of the context their place. Rejects with UNAVAILABLE; with NOT_HOME if another
   * node does, which `route` then names.
   */
  async lead(contextId: string): Promise<void> {
    if (!this.#parts.view.hasExchanged) throw notExchanged();
    const replica = await this.open(contextId);
    if (replica.isWritable) return;
    const { terms } = replica;
    if (terms !== undefined && replica.isHolder)
      return await replica.ensureLead({ holders: terms.holders, isNew: false });
    if (terms === undefined && (await this.#createUnasked(replica))) return;
    const found = await this.#locations.find(contextId);
    // It may have left meanwhile, and has nobody on its roster then.
    if (!this.#parts.view.hasExchanged) throw notExchanged();
    await replica.ensureLead(claimOf(this.#parts, contextId, terms, found));
  }

  /**
   * Prepares a read of this node's copy, so that what was acknowledged is seen. Where the replicas agree, that writes nothing.
   * Rejects with UNAVAILABLE if this node has nothing of the context, and nodes that do not answer may.
   */
  async readable(contextId: string): Promise<CopyState> {
    return await this.#contexts.use(contextId, async (replica) => {
      if (replica.lead === undefined && (await isConfirmed(replica))) return "current";
      if (!(await this.#leadForRead(replica))) return "missing";
      return replica.isCurrent ? "current" : "unconfirmed";
    });
  }

  /** For a read whose leader is silent. True if this node is sound, and other replicas confirm that its copy shows every acknowledged entry. */
  async isConfirmed(contextId: string): Promise<boolean> {
    const { view } = this.#parts;
    if (!view.canWrite(view.selfId)) return false;
    return await this.#contexts.use(contextId, async (replica) => {
      await commitAgreed(replica);
      return await isConfirmed(replica);
    });
  }

  /**
   * Tries for a short while to lead a context, and to have what its epoch begins with committed. Returns false if this node has
   * nothing of it, and others do.
   */
  async #leadForRead(replica: ContextReplica): Promise<boolean> {
    const { view, clock } = this.#parts;
    const { contextId } = replica;
    await replica.settled();
    if (replica.lead !== undefined) return true;
    const { terms } = replica;
    const isKnown = terms !== undefined && hasBegun(terms);
    // It may have begun while this node was away.
    const holders = isKnown ? terms.holders : await this.#locations.seek(contextId, terms?.holders ?? []);
    if (holders === undefined || !view.hasExchanged) return true;
    if (homeOf(holders, view) !== view.selfId) return isKnown;
    const tried = replica
      .ensureLead({ holders, isNew: false })
      .then(() => replica.settled())
      .catch(() => {});
    await Promise.race([tried, delay(clock, replicationTiming.askMs)]);
    return isKnown || replica.lead !== undefined;
  }

  /**
   * True if this node's copy may lack acknowledged entries, and the context can have a leader that shows them. Call it after
   * {@link readable} or {@link keepers}, which look for a context that this node has not heard of.
   */
  async mustAwaitLeader(contextId: string): Promise<boolean> {
    const replica = await this.open(contextId);
    if (replica.isCurrent) return false;
    if (!this.#isKnown(contextId, replica)) return false;
    const holders = await this.holdersOf(contextId);
    if (!canHaveLeader(this.#parts, holders)) return false;
    if (!replica.isHolder) return true;
    const acknowledged = await acknowledgedAtMost(replica, holders);
    return !replica.isCurrent && replica.committed < acknowledged;
  }

  /** Returns the context as this node keeps it, or would. */
  open(contextId: string): Promise<ContextReplica> {
    return this.#contexts.open(contextId);
  }

  /** Returns how many copies of an entry are known, and how many holders there are. */
  copiesOf(contextId: string, sequence: number): { readonly copies: number; readonly holders: number } {
    const shared = this.#contexts.get(contextId)?.shared;
    return { copies: shared?.copiesOf(sequence) ?? 1, holders: shared?.holders ?? 1 };
  }

  /**
   * Resolves when `minCopies` replicas are known to have a committed entry of a context that this node leads. Rejects with
   * UNAVAILABLE if that takes more than `waitMs`.
   */
  async copied(contextId: string, sequence: number, minCopies: number, waitMs: number): Promise<void> {
    const { leader } = await this.open(contextId);
    await leader.copied(sequence, minCopies, waitMs);
  }

  /** Returns the root of the first `size` entries of this node's copy. */
  async rootAt(contextId: string, size: number): Promise<Uint8Array> {
    const { replicas, hasher } = this.#parts;
    const { state } = await this.open(contextId);
    return frontierRoot(await replicas.frontier(state, size), "rfc6962", hasher);
  }

  /** What was done so far, and how it stands with the contexts in memory. Costs a look at each of them. */
  get reading() {
    const { takeovers, forks, repairs } = this.#counts;
    return {
      takeovers,
      forks,
      repairs,
      comparisons: this.#antiEntropy.counts,
      holderChanges: this.#rebalancer.counts,
      led: this.#contexts.led,
      /** Forks whose superseded entries may not all be re-appended yet. */
      archivesPending: this.#archives.pending,
      /**
       * Nodes that are known to have everything they keep where it belongs among the nodes of today, so that others know of it; this one
       * included.
       */
      nodesPlaced: this.placedCopies.nodesPlaced,
    };
  }

  /** Before a clean stop: tells followers how far entries are committed, and waits briefly for those that answer. */
  async tellMarks(): Promise<void> {
    const { clock } = this.#parts;
    const untilMs = clock.monotonicMs() + replicationTiming.lastMarksMs;
    while (clock.monotonicMs() < untilMs) {
      this.#marks.untold.run();
      if (!this.#pipes.values().some((pipe) => pipe.isSending)) return;
      await delay(clock, replicationTiming.markMs);
    }
  }

  /** Saves how far entries are committed. It goes on after {@link stop}, so none is missed if both are called in one turn. */
  async saveMarks(): Promise<void> {
    await Promise.all(this.#contexts.all().map((replica) => replica.saveMark()));
  }

  /** Ends everything that was begun. */
  stop(): void {
    this.#archives.stop();
    this.#forks.stop();
    this.placedCopies.stop();
    this.#antiEntropy.stop();
    this.#rebalancer.stop();
    this.#repairs.stop();
    this.#unsubscribe();
    for (const pipe of this.#pipes.values()) pipe.stop();
    this.#contexts.stop();
  }

  /** True if a context is known to exist. */
  #isKnown(contextId: string, replica = this.#contexts.get(contextId)): boolean {
    const terms = replica?.terms;
    return (terms !== undefined && hasBegun(terms)) || this.#locations.known(contextId) !== undefined;
  }

  /**
   * Creates a context without asking first who has it: the promises tell the same. Only the best placed node of a balanced cluster
   * does, which hardly ever lacks an existing context. Returns false if the others have to be asked after all.
   */
  async #createUnasked(replica: ContextReplica): Promise<boolean> {
    const { view, rules } = this.#parts;
    const { contextId } = replica;
    if (rules.writeCopies === "1" || !view.hasExchanged || this.#isKnown(contextId)) return false;
    if (this.placedCopies.nodesPlaced < view.roster().length) return false;
    const holders = placedHolders(this.#parts, contextId);
    if (holders[0] !== view.selfId) return false;
    // Where a minority of the nodes can be a majority of the replicas, none may be named before it has answered: see `claimOf`.
    if (2 * promisesRequired(rules.writeCopies, holders.length) < view.roster().length) return false;
    try {
      await replica.ensureLead({ holders, isNew: true, isUnasked: true });
      return true;
    } catch (error) {
      if (hasReason(error, "NOT_HOME", "DEPOSED", "NO_HOME")) return false;
      throw error;
    }
  }

  /** Brings the replicas of a context to one history, if this node leads it; whoever asks and is none is told so. */
  async #nudge(fromNodeId: string, contextId: string): Promise<void> {
    const isOther = fromNodeId !== this.#parts.view.selfId;
    if (isOther) await learnFrom(await this.open(contextId), fromNodeId);
    await this.lead(contextId);
    const replica = this.#contexts.get(contextId);
    replica?.leader.recheck();
    if (isOther) await replica?.tellHolders(fromNodeId);
  }

  async #nudgeLeader(contextId: string): Promise<void> {
    const { view, peers } = this.#parts;
    const route = await this.route(contextId);
    if (route.kind === "here") return await this.#nudge(view.selfId, contextId);
    // The holders may have changed without a word to this node.
    const holding = await askHolding(this.#parts, route.nodeId, contextId);
    const newest = holding?.leaving === false ? holding : (await this.#locations.find(contextId)).newest;
    const replica = await this.open(contextId);
    if (newest !== undefined && (await replica.learn(newest))) return;
    const leader = await this.route(contextId);
    if (leader.kind === "here") return await this.#nudge(view.selfId, contextId);
    await peers.call(leader.nodeId, "nudge", { contextId }, { timeoutMs: replicationTiming.replicateMs });
  }

  async #replicate(item: ReplicateItem): Promise<ReplicateResult> {
    const { contextId } = item;
    try {
      const replica = await this.open(contextId);
      return await replica.replicate(item);
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      logFailure(this.#parts.log, "rows of another node were not stored", error, { context: contextId });
      return { kind: "busy" };
    }
  }

  #stored(state: ContextState, rows: readonly StoredEntry[] | undefined): void {
    this.#copyPace.stored();
    this.#antiEntropy.changing(state.id);
    this.#parts.acted?.();
    const replica = this.#contexts.get(state.id);
    if (replica?.lead !== undefined) this.#digests.changing(state.id, sharedOf(state)?.replica);
    replica?.stored(rows);
  }

  #create(contextId: string, state: ContextState): ContextReplica {
    return new ContextReplica(this.#parts, state, {
      pipeTo: (nodeId) =>
        this.#pipes.getOrInsertComputed(
          nodeId,
          () => new PeerPipe(nodeId, this.#parts, () => this.#antiEntropy.returned(nodeId)),
        ),
      marks: this.#marks,
      archived: () => this.#archives.wake(),
      counts: this.#counts,
      begun: () => {
        this.#counts.takeovers += 1;
        this.#tellForks(contextId, undefined);
      },
      holdersChanged: () => this.#rebalancer.holdersChanged(contextId),
    });
  }

  /** Tells the other holders of the forks of a context, if this node leads it: it is the one that all of them hear. */
  #tellForks(contextId: string, except: string | undefined): void {
    const followers = this.#contexts.get(contextId)?.lead?.followers() ?? [];
    for (const nodeId of followers) if (nodeId !== except) this.#forks.wake(contextId, nodeId);
  }
}
