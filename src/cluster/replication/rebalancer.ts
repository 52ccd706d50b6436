import type { ContextReplica } from "./context-replica.ts";
import { commonPrefix } from "./difference.ts";
import type { Locations } from "./locations.ts";
import { askHolding, logFailure } from "./parts.ts";
import type { ReplicationInside } from "./replication-inside.ts";
import { pagesOf } from "./pages.ts";
import type { KnownContext } from "./replicas.ts";
import { compareEpochs, noEpoch } from "../rules/epoch.ts";
import { type HolderChange, nextHolderChange } from "../rules/holder-change.ts";
import type { Holding } from "../rules/peer-messages.ts";
import { placementOrder } from "../rules/placement.ts";
import { compareHistories } from "../rules/takeover.ts";
import { hasBegun, isHeld, type Terms } from "../rules/terms.ts";
import { type ClusterView, homeOf, stayingNodes } from "../rules/view.ts";
import { limits } from "../../core/limits.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { delay } from "../../system/tasks/delay.ts";
import { rebalancerTiming, type RebalancerTiming } from "./timing.ts";

/** Contexts whose holders change at the same time: what they write to disk goes there together. */
const contextsAtOnce = 32;
/** Likewise for small contexts, where every node takes their calls in sets. */
const smallContextsAtOnce = limits.peerSetCallsMax;
const smallContextBytes = 32 * 1024;
const nudgeMs = 5000;
/** Contexts to look at that are remembered; if more change, all are looked through. */
const dueMax = 4096;
/** While a node stays dead or this node leaves, a walk over all contexts is repeated after so long for each of them. */
const restPerContextMs = 10;

/**
 * Moves copies to where they belong: looks through what this node has after the cluster has changed, and lets one holder at a
 * time come or go. A copy that is not needed any more is deleted once every holder has all of it.
 */
export class Rebalancer {
  readonly #parts: ReplicationInside;
  readonly #timing: RebalancerTiming;
  /** Since when nodes are seen dead, by this node's clock. */
  readonly #deadSinceMs = new Map<string, number>();
  /** Since when there are copies of contexts here that this node is no holder of, and was not told to give up. */
  readonly #newcomersSinceMs = new Map<string, number>();
  #cancel: (() => void) | undefined;
  #isRunning = false;
  /** All contexts are to be looked through. */
  #isStale = true;
  /** When that was done last. */
  #walkedMs = 0;
  /** How many contexts that walk saw, and how many nodes were given up at its start. */
  #walked = { contexts: 0, givenUp: 0 };
  /** The last look changed less than it was to. */
  #hasFailed = false;
  /** Contexts to look at, if not all. */
  readonly #due = new Set<string>();
  #isStopped = false;
  readonly counts = { added: 0, removed: 0, dropped: 0 };

  constructor(parts: ReplicationInside, timing = rebalancerTiming) {
    this.#parts = parts;
    this.#timing = timing;
    this.#arm(timing.settleMs);
  }

  /** The cluster looks different. */
  changed(): void {
    this.#noteDead();
    this.#isStale = true;
    if (!this.#isRunning) this.#arm(this.#timing.settleMs);
  }

  /** The holders of one context are others. */
  holdersChanged(contextId: string): void {
    this.#keepDue(contextId);
    if (!this.#isRunning && this.#cancel === undefined) this.#arm(this.#timing.settleMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  #noteDead(): void {
    const { view, clock } = this.#parts;
    const nowMs = clock.monotonicMs();
    for (const nodeId of view.roster()) {
      if (view.isAlive(nodeId)) this.#deadSinceMs.delete(nodeId);
      else if (!this.#deadSinceMs.has(nodeId)) this.#deadSinceMs.set(nodeId, nowMs);
    }
    for (const nodeId of this.#deadSinceMs.keys())
      if (!view.roster().includes(nodeId)) this.#deadSinceMs.delete(nodeId);
  }

  #arm(afterMs: number): void {
    this.#cancel?.();
    if (this.#isStopped) return;
    // A change that fails may have held up appends.
    const leavingMs = this.#timing.leavingMs * (this.#hasFailed ? 4 : 1);
    const atMostMs = this.#isAnyLeaving ? leavingMs : afterMs;
    const waitMs = Math.min(afterMs, atMostMs) * (0.75 + this.#parts.random() / 2);
    this.#cancel = this.#parts.clock.after(waitMs, () => {
      this.#cancel = undefined;
      this.#walk().catch(reportError);
    });
  }

  async #walk(): Promise<void> {
    this.#isRunning = true;
    this.#hasFailed = false;
    try {
      this.#noteDead();
      const { view, clock } = this.#parts;
      // Somebody who is dead now will have been for too long some time. Who leaves may have missed what was decided.
      const isWaiting = this.#isDueForDead || view.isLeaving(view.selfId);
      const isTime = !this.#isAnyLeaving || clock.monotonicMs() - this.#walkedMs >= this.#leavingRestMs;
      if (view.hasExchanged && (this.#isStale || (isWaiting && isTime))) await this.#walkAll();
      else if (view.hasExchanged) await this.#seeAll([...this.#due]);
    } catch (error) {
      this.#isStale = true;
      logFailure(this.#parts.log, "replicas could not be moved", error);
    } finally {
      this.#isRunning = false;
      const isWaiting = this.#deadSinceMs.size > 0 || this.#isAnyLeaving;
      if (this.#isStale || this.#due.size > 0 || isWaiting) this.#arm(this.#timing.retryMs);
    }
  }

  async #walkAll(): Promise<void> {
    this.#isStale = false;
    this.#walkedMs = this.#parts.clock.monotonicMs();
    this.#due.clear();
    const { replicas } = this.#parts;
    this.#walked = { contexts: 0, givenUp: this.#givenUpCount };
    for await (const page of pagesOf(this.#parts, (...range) => replicas.contexts(...range))) {
      this.#walked.contexts += page.length;
      if (this.#isStopped) return;
      await this.#seeAll(page.filter((known) => this.#mayNeedWork(known)).map(({ contextId }) => contextId));
    }
  }

  /** True if a dead node has been given up since the last walk, or if that walk's rest is over. */
  get #isDueForDead(): boolean {
    if (this.#deadSinceMs.size === 0) return false;
    const { contexts, givenUp } = this.#walked;
    const restedMs = this.#parts.clock.monotonicMs() - this.#walkedMs;
    return this.#givenUpCount !== givenUp || restedMs >= contexts * restPerContextMs;
  }

  /**
   * The rest between two walks while a node leaves. A change of holders that fails halfway is completed by a takeover, which tells
   * the removed holder nothing: the leaving node finds out in its next walk, so it rests no longer than its contexts require.
   */
  get #leavingRestMs(): number {
    const { view } = this.#parts;
    const { retryMs } = this.#timing;
    if (!view.isLeaving(view.selfId)) return retryMs;
    return Math.min(retryMs, this.#walked.contexts * restPerContextMs);
  }

  get #givenUpCount(): number {
    return [...this.#deadSinceMs.keys()].filter((nodeId) => this.#isGivenUp(nodeId)).length;
  }

  /** Judges a context by its stored row, so that those which are in their place are not opened. */
  #mayNeedWork({ contextId, hasEntries, replica }: KnownContext): boolean {
    const { view } = this.#parts;
    if (replica === undefined || this.#newcomersSinceMs.has(contextId)) return true;
    const { holders, leaving } = replica;
    const isLeftover = hasEntries || (!leaving && hasBegun(replica)) || isAbandoned(view, replica);
    if (!isHeld(replica, view.selfId)) return isLeftover;
    if (holders.length === 1 || view.isLeaving(view.selfId)) return true;
    return homeOf(holders, view) === view.selfId && this.#nextChange(contextId, holders) !== undefined;
  }

  #nextChange(contextId: string, holders: readonly string[]): HolderChange | undefined {
    const { view, rules, hasher } = this.#parts;
    const placed = placementOrder(contextId, stayingNodes(view), hasher);
    return nextHolderChange({ holders, placed, rules, view, isGivenUp: (nodeId) => this.#isGivenUp(nodeId) });
  }

  /** Looks at contexts, the small ones many at a time; those that need something more stay due. */
  async #seeAll(contextIds: readonly string[]): Promise<void> {
    const rest = await this.#seeUpTo(smallContextBytes, contextIds, smallContextsAtOnce);
    await this.#seeUpTo(Number.POSITIVE_INFINITY, rest, contextsAtOnce);
  }

  /** Looks at the contexts that have at most `bytesMax`, and returns the others. */
  async #seeUpTo(bytesMax: number, contextIds: readonly string[], atOnce: number): Promise<string[]> {
    const larger: string[] = [];
    const see = async (replica: ContextReplica, contextId: string): Promise<void> => {
      if ((replica.state.local?.bytes ?? 0) > bytesMax) larger.push(contextId);
      else if (!(await this.#seeTo(replica))) this.#keepDue(contextId);
    };
    await inLanes(contextIds, atOnce, async (contextId) => {
      if (this.#isStopped) return;
      this.#due.delete(contextId);
      await this.#parts.contexts.use(contextId, (replica) => see(replica, contextId));
    });
    return larger;
  }

  #keepDue(contextId: string): void {
    if (this.#due.size < dueMax) this.#due.add(contextId);
    else this.#isStale = true;
  }

  /** Returns if the context needs nothing more from this node. */
  async #seeTo(replica: ContextReplica): Promise<boolean> {
    const { view, clock, log } = this.#parts;
    const { contextId, terms } = replica;
    if (terms === undefined) return true;
    try {
      if (!replica.isHolder && isAbandoned(view, terms)) return await takeUp(replica, this.#parts.locations);
      // Nothing is here but a promise, and who keeps the context.
      if ((terms.leaving || !hasBegun(terms)) && replica.state.local === undefined) return true;
      if (!replica.isHolder) return await this.#giveUp(replica, terms.leaving);
      this.#newcomersSinceMs.delete(contextId);
      const leader = homeOf(terms.holders, view);
      if (leader !== view.selfId) return leader === undefined || (await this.#hearFrom(leader, replica));
      for (;;) {
        const { holders = terms.holders } = replica.terms ?? {};
        const change = this.#nextChange(contextId, holders);
        if (change === undefined) {
          // Nobody compares copies with the only holder: it has to see by itself that all it has is committed.
          if (holders.length === 1 && replica.isUnsettled)
            await replica.ensureLead({ holders, isNew: false });
          return true;
        }
        if (!(await replica.changeHolders(change))) continue;
        this.counts[change.kind === "add" ? "added" : "removed"] += 1;
        await delay(clock, this.#timing.pauseMs);
        // Whoever is placed better goes on, once it has taken over. Until then this node saves it the takeover.
        if (replica.lead === undefined && homeOf(change.holders, view) !== view.selfId) return true;
      }
    } catch (error) {
      this.#hasFailed = true;
      logFailure(log, "the replicas of a context could not be changed yet", error, { context: contextId });
      if (replica.isHolder) await this.#hearFromAny(replica);
      return false;
    }
  }

  /** Others may keep the context by now, and those that knew this node as a holder have left without a word. Never rejects. */
  async #hearFromAny(replica: ContextReplica): Promise<void> {
    const { contextId } = replica;
    try {
      const { newest } = await this.#parts.locations.find(contextId);
      if (newest !== undefined) await replica.learn(newest);
    } catch (error) {
      logFailure(this.#parts.log, "the replicas of a context could not be looked up", error, {
        context: contextId,
      });
    }
  }

  /** Who leaves asks the leader if it is a holder still: it may not have been told. Returns true unless it has a copy to give up. */
  async #hearFrom(leader: string, replica: ContextReplica): Promise<boolean> {
    const { view, peers } = this.#parts;
    const { contextId } = replica;
    if (!view.isLeaving(view.selfId)) return true;
    const holding = await askHolding(this.#parts, leader, contextId);
    if (holding === undefined || holding.holders.includes(view.selfId)) return true;
    if (await replica.learn(holding)) return false;
    // Too few holders have accepted the change. Without appends, nothing else makes the leader complete it.
    await peers.call(leader, "nudge", { contextId }, { timeoutMs: nudgeMs });
    return true;
  }

  /** Deletes a copy that does not count. One that was made to become a holder is left alone for as long as that may take. */
  async #giveUp(replica: ContextReplica, isLeaving: boolean): Promise<boolean> {
    const { contextId } = replica;
    const { view } = this.#parts;
    if (!isLeaving && !view.isLeaving(view.selfId)) {
      const nowMs = this.#parts.clock.monotonicMs();
      const sinceMs = this.#newcomersSinceMs.getOrInsert(contextId, nowMs);
      if (nowMs - sinceMs < this.#timing.giveUpMs) return false;
    }
    const { newest } = await this.#parts.locations.find(contextId);
    if (newest === undefined && !isLeaving) await this.#askToBegin(replica);
    if (!(await dropIfHeld(replica, newest))) return false;
    this.#newcomersSinceMs.delete(contextId);
    this.counts.dropped += 1;
    return true;
  }

  /**
   * Whoever made this copy is gone, and those who were to keep the context with it have nothing of it: the next of them begins it,
   * and then tells this node that it is no holder, so that what is here comes to the context.
   */
  async #askToBegin({ contextId, terms }: ContextReplica): Promise<void> {
    const { view, peers } = this.#parts;
    const leader = terms && homeOf(terms.holders, view);
    if (leader === undefined || leader === view.selfId) return;
    await peers.call(leader, "nudge", { contextId }, { timeoutMs: nudgeMs });
  }

  get #isAnyLeaving(): boolean {
    const { view } = this.#parts;
    return view.roster().some((nodeId) => view.isLeaving(nodeId));
  }

  #isGivenUp(nodeId: string): boolean {
    const sinceMs = this.#deadSinceMs.get(nodeId);
    if (sinceMs === undefined) return !this.#parts.view.roster().includes(nodeId);
    return this.#parts.clock.monotonicMs() - sinceMs >= this.#timing.giveUpMs;
  }
}

/**
 * Deletes this node's copy of a context, which it has given up, if every holder has all of it, knows that this node is none,
 * and nothing of it is archived here. `newest` is what another node says who has the newest history. Returns if that was so.
 */
export async function dropIfHeld(replica: ContextReplica, newest: Holding | undefined): Promise<boolean> {
  const { contextId, parts } = replica;
  const { replicas, rules, view } = parts;
  if (newest !== undefined) await replica.learn(newest);
  const { terms } = replica;
  if (terms?.leaving !== true || (await replicas.archives(contextId)).length > 0) return false;
  const own = await replica.position();
  const { committed } = replica;
  for (const nodeId of terms.holders) {
    const holding = await askHolding(parts, nodeId, contextId);
    if (holding === undefined || holding.leaving || holding.holders.includes(view.selfId)) return false;
    const order = compareEpochs(holding.accepted, terms.accepted);
    if (order < 0) return false;
    const common = await commonPrefix(replica, nodeId, holding, own);
    // Where one copy is enough, everything here was final: what a later epoch began without is superseded.
    const isLost = rules.writeCopies === "1" && order > 0;
    if (common < (isLost ? own.latest : Math.min(holding.latest, own.latest))) {
      // This node offers what only it has.
      await replica.archiveBeyond(common, holding.accepted);
      return false;
    }
    if (Math.min(common, holding.committed) < committed) return false;
  }
  await replica.drop();
  return true;
}

/** Tells if nobody is on the roster who keeps a context that this node gave up, or has a copy of that never counted. */
export function isAbandoned(
  view: Pick<ClusterView, "roster">,
  { holders, accepted }: Pick<Terms, "holders" | "accepted">,
): boolean {
  return hasBegun({ accepted }) && !view.roster().some((nodeId) => holders.includes(nodeId));
}

/**
 * Sees to a context that {@link isAbandoned}. If all who kept it are gone for good, and nobody else keeps it, whoever has most of it still
 * becomes its only holder; where nothing is left it is forgotten, and may begin again. Returns false if it has to be looked at again.
 */
export async function takeUp(replica: ContextReplica, locations: Pick<Locations, "find">): Promise<boolean> {
  const { contextId, terms, parts } = replica;
  const { view, replicas } = parts;
  // Each is asked about: of some it is only known from then on how long nobody tells of them.
  const others = (terms?.holders ?? []).filter((nodeId) => !view.isGone(nodeId));
  if (terms === undefined || others.length > 0) return false;
  const own = await replica.holding();
  let isMost = true;
  const { newest, silent } = await locations.find(contextId, (nodeId, theirs) => {
    if (theirs !== undefined && hasMore({ nodeId, ...theirs }, { nodeId: view.selfId, ...own }))
      isMost = false;
  });
  if (newest !== undefined) {
    await replica.learn(newest);
    return replica.state.local === undefined;
  }
  if (silent.length > 0 || !isMost) return false;
  await replica.alone(async () => {
    const { terms: now, isHolder } = replica;
    if (now === undefined || isHolder || !isAbandoned(view, now)) return;
    const left =
      replica.state.local === undefined
        ? { ...now, holders: [], accepted: noEpoch, committed: 0 }
        : { ...now, holders: [view.selfId] };
    await replicas.save(replica.state, { ...left, contextId, leaving: false, digestItem: undefined });
  });
  return replica.state.local === undefined;
}

interface Leftover extends Pick<Holding, "accepted" | "latest"> {
  readonly nodeId: string;
}

/** Of equal copies one is taken up. */
function hasMore(theirs: Leftover, own: Leftover): boolean {
  if (theirs.latest === 0) return false;
  return (compareHistories(theirs, own) || (theirs.nodeId < own.nodeId ? 1 : -1)) > 0;
}
