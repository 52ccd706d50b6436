import type { KnownContext } from "./replicas.ts";
import { placementOrder } from "../rules/placement.ts";
import { limits } from "../../core/limits.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { copiesRequired } from "../../core/write-copies.ts";
import { type DigestKeeper, pairsWith } from "./anti-entropy.ts";
import { askHolding, type ReplicationParts, RetriedWork } from "./parts.ts";
import type { ReplicationInside } from "./replication-inside.ts";
import { pageMax, pagesOf } from "./pages.ts";
import { replicationTiming } from "./timing.ts";
import { isAbandoned } from "./rebalancer.ts";
import { hasBegun, isHeld, sameHolders } from "../rules/terms.ts";
import { othersAlive, rosterMark, stayingNodes } from "../rules/view.ts";

const notLookedThrough = "the placement of replicas could not be checked";
/** Of 256: more than these differ where nothing is at rest yet. */
const fewBuckets = 8;
/** So often everything is to be equal first. */
const fewWaits = 3;
/** So often that is waited for before everything is listed: where much is written all the time some things always differ. */
const waitsMax = 8;

type PlacedCopiesParts = Omit<ReplicationInside, "locations" | "counts"> & { readonly digests: DigestKeeper };

/** What is known of one roster. */
interface Round {
  readonly mark: string;
  /** Contexts up to this one are kept by those that are to keep them; undefined once all are. */
  placedThrough: string | undefined;
  /** Nodes that have heard of every context which they keep together with this one. */
  readonly knowing: Set<string>;
  /** How often too much was different to look into it. */
  waits: number;
}

/**
 * Whether all that this node keeps has found its place since the nodes of the cluster are those they are now: every context is kept by
 * those that are to keep it, and each of them has heard of it. The node tells the others once it is so. Then they know
 * of everything that it had, and may begin new contexts should it be dead: what it has begun since was promised by more than half of these nodes.
 */
export class PlacedCopies extends RetriedWork {
  readonly #parts: PlacedCopiesParts;
  #round: Round | undefined;

  constructor(parts: PlacedCopiesParts) {
    super(parts, { retryMsMin: 500, retryMsMax: 5000 }, notLookedThrough);
    this.#parts = parts;
    this.wake();
  }

  /** The mark of the roster that all of it has found its place in; undefined before, and while a node is about to leave. */
  get rosterMark(): string | undefined {
    const round = this.#round;
    return round !== undefined && this.#isOver(round) ? round.mark : undefined;
  }

  /**
   * How many nodes have said so of today's roster, as far as this one has heard; this one included once it says so. A node that still
   * announces contexts of its own does not count among others, because its death would stop every new context.
   */
  get nodesPlaced(): number {
    const { view, hasher } = this.#parts;
    const roster = view.roster();
    const mark = rosterMark(roster, hasher);
    const said = (nodeId: string): string | undefined =>
      nodeId === view.selfId ? this.rosterMark : view.placedAmong(nodeId);
    const isNeeded = (nodeId: string): boolean => roster.length > 1 && view.mayKeepAlone(nodeId);
    return roster.filter((nodeId) => said(nodeId) === mark && !isNeeded(nodeId)).length;
  }

  /** The cluster looks different. */
  changed(): void {
    this.#follow();
    if (this.#round !== undefined && !this.#isOver(this.#round)) this.wake();
  }

  /** Begins again if the roster is another one. */
  #follow(): void {
    const { view, hasher } = this.#parts;
    const roster = view.roster();
    const isAnyLeaving = roster.some((nodeId) => view.isLeaving(nodeId));
    const mark = view.hasExchanged && !isAnyLeaving ? rosterMark(roster, hasher) : undefined;
    if (mark === this.#round?.mark) return;
    this.#round = mark === undefined ? undefined : { mark, placedThrough: "", knowing: new Set(), waits: 0 };
  }

  #isOver({ placedThrough, knowing }: Round): boolean {
    return placedThrough === undefined && knowing.size >= this.#parts.view.roster().length - 1;
  }

  /** Returns true if there is nothing to do until the cluster changes. */
  protected async work(): Promise<boolean> {
    this.#follow();
    const round = this.#round;
    if (round === undefined) return true;
    const { view } = this.#parts;
    if (!(await this.#arePlaced(round))) return false;
    for (const nodeId of othersAlive(view)) {
      if (round.knowing.has(nodeId)) continue;
      // What it said of other nodes would count again, should these ever be the nodes again.
      const said = view.placedAmong(nodeId);
      if (said !== undefined && said !== round.mark) return false;
      if (!(await this.#knowsAll(nodeId, round))) return false;
      round.knowing.add(nodeId);
    }
    return true;
  }

  async #arePlaced(round: Round): Promise<boolean> {
    const { replicas, clock } = this.#parts;
    while (round.placedThrough !== undefined) {
      const page = await replicas.contexts(round.placedThrough, pageMax);
      if (!page.every((context) => this.#isPlaced(context))) return false;
      round.placedThrough = page.length < pageMax ? undefined : page.at(-1)?.contextId;
      await clock.yield();
    }
    return true;
  }

  /** True as well if others keep the context: they tell of it. */
  #isPlaced({ contextId, replica }: KnownContext): boolean {
    const { view, rules, hasher } = this.#parts;
    if (replica !== undefined && !isHeld(replica, view.selfId)) return true;
    const { holders } = replica ?? { holders: [view.selfId] };
    const placed = placementOrder(contextId, view.roster(), hasher).slice(0, rules.replicas);
    return sameHolders(holders, placed);
  }

  /** Tells if another node has heard of all contexts that it keeps with this one. Costs one message where both have the same. */
  async #knowsAll(nodeId: string, round: Round): Promise<boolean> {
    const { digests, contexts } = this.#parts;
    const { replicateMs: timeoutMs } = replicationTiming;
    // Those that are written to all the time are in no digest.
    const heard = await inLanes(digests.uncounted(), limits.peerSetCallsMax, async (contextId) => {
      const { terms, isHolder } = await contexts.open(contextId);
      const isShared = isHolder && terms?.holders.includes(nodeId) === true;
      return !isShared || (await this.#hasHeardOf(nodeId, contextId));
    });
    if (heard.includes(false)) return false;
    // What differs is about to be repaired where somebody has just come back.
    if (round.waits < fewWaits) {
      if (await digests.areEqual(nodeId, timeoutMs)) return true;
      round.waits += 1;
      return false;
    }
    const buckets = await digests.differing(nodeId, timeoutMs);
    if (buckets.length > fewBuckets && round.waits < waitsMax) {
      round.waits += 1;
      return false;
    }
    if (buckets.length > 0) {
      const range = { buckets, startAfter: "", limit: pageMax };
      for await (const { contextId, theirs } of pairsWith(this.#parts, nodeId, range, timeoutMs))
        if (theirs === undefined && !(await this.#hasHeardOf(nodeId, contextId))) return false;
    }
    return true;
  }

  /** It may have begun while the lists were made. */
  async #hasHeardOf(nodeId: string, contextId: string): Promise<boolean> {
    const holding = await askHolding(this.#parts, nodeId, contextId);
    return holding !== undefined && hasBegun(holding);
  }
}

/** What was begun while this node was alone is stored so long after others have come. */
const beginsMs = 5000;

/**
 * Whether this node may keep what no other node keeps: contexts that come about while it is alone, or all others are about to
 * leave, and others take their copies one context after the other once they have joined; and entries that only those had besides it
 * which are lost for good, until others have theirs. It tells them, because nobody may begin a context again that is here.
 */
export class SoleCopies extends RetriedWork {
  readonly #parts: ReplicationParts;
  readonly #unsubscribe: () => void;
  readonly #beginsMs: number;
  #mayBe = true;
  /** It could begin contexts while it was alone. */
  #hasBegunAlone = false;
  /** Since when there are others, by this node's clock. */
  #togetherMs: number | undefined;
  /** Contexts up to this one are not such, nor become such while those nodes are there that there are. */
  #seenThrough = "";
  #roster: readonly string[] = [];

  constructor(parts: ReplicationParts, options: { readonly beginsMs?: number } = {}) {
    super(parts, replicationTiming, notLookedThrough);
    this.#parts = parts;
    this.#beginsMs = options.beginsMs ?? beginsMs;
    this.#unsubscribe = parts.view.onChange(() => {
      this.#noteNodes();
      if (this.#mayBe) this.wake();
    });
    this.#noteNodes();
    this.wake();
  }

  /** False only if there are none, or if one copy of each is all that is wanted. */
  get mayBe(): boolean {
    return this.#parts.rules.replicas > 1 && (this.#mayBe || this.#beginsAlone);
  }

  override stop(): void {
    this.#unsubscribe();
    super.stop();
  }

  /** One that waits for its cluster has nobody on its roster, and begins nothing: it may have what it had before. */
  get #beginsAlone(): boolean {
    const { view } = this.#parts;
    const [one, other] = stayingNodes(view);
    return view.hasExchanged && one === view.selfId && other === undefined;
  }

  #noteNodes(): void {
    const before = this.#roster;
    const roster = this.#parts.view.roster();
    this.#roster = roster;
    if (before !== roster && before.some((nodeId) => !roster.includes(nodeId))) this.#beginAnew();
    if (!this.#beginsAlone) return;
    this.#beginAnew();
    this.#togetherMs = undefined;
    this.#hasBegunAlone = true;
  }

  #beginAnew(): void {
    this.#mayBe = true;
    this.#seenThrough = "";
  }

  /** Returns true if there is nothing to look for until the cluster changes. */
  protected async work(): Promise<boolean> {
    this.#noteNodes();
    if (this.#beginsAlone) return true;
    const nowMs = this.#parts.clock.monotonicMs();
    this.#togetherMs ??= nowMs;
    if (this.#hasBegunAlone && nowMs - this.#togetherMs < this.#beginsMs) return false;
    while (this.#mayBe) {
      const from = this.#seenThrough;
      const page = await this.#parts.replicas.contexts(from, pageMax);
      if (page.some((context) => this.#isSole(context))) return false;
      if (this.#beginsAlone) return true;
      // Somebody has gone meanwhile.
      if (this.#seenThrough !== from) continue;
      this.#seenThrough = page.at(-1)?.contextId ?? from;
      if (page.length < pageMax) this.#mayBe = false;
      await this.#parts.clock.yield();
    }
    return true;
  }

  #isSole({ replica, hasEntries }: KnownContext): boolean {
    if (replica === undefined) return true;
    const { view, rules } = this.#parts;
    const { holders } = replica;
    if (!hasBegun(replica)) return false;
    // What it gave up, or was to get, may be all that is left.
    if (!holders.includes(view.selfId)) return hasEntries && isAbandoned(view, replica);
    const gone = holders.filter((nodeId) => !this.#roster.includes(nodeId));
    // With one copy an entry may be here alone at any time, and nobody counts on the contrary.
    const required =
      rules.writeCopies === "1" ? holders.length : copiesRequired(rules.writeCopies, holders.length);
    return gone.length + 1 >= required;
  }
}

/**
 * Returns how many contexts need this node still: it is a holder, or has entries of them, be it only such as were superseded
 * and are not in the history again. Stops at `max`. Costs a look through everything that it has kept.
 */
export async function copiesLeft(
  { replicas, view, clock }: Pick<ReplicationParts, "replicas" | "view" | "clock">,
  max = Number.MAX_SAFE_INTEGER,
): Promise<number> {
  const found = new Set((await replicas.archives(undefined)).map(({ contextId }) => contextId));
  for await (const page of pagesOf({ clock }, (...range) => replicas.contexts(...range))) {
    for (const { contextId, hasEntries, replica } of page)
      if (hasEntries || isHeld(replica, view.selfId)) found.add(contextId);
    if (found.size >= max) break;
  }
  return Math.min(found.size, max);
}
