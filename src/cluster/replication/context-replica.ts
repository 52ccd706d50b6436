import { type ContextUses, Follower } from "./follower.ts";
import { HolderSwitch } from "./holder-switch.ts";
import { askHolding, logFailure, type ReplicationParts } from "./parts.ts";
import { replicationTiming } from "./timing.ts";
import { beingCopied, notHome, tooFewHolders } from "./refusals.ts";
import { CatchUp, type NewContext, takeOver } from "./takeover.ts";
import { compareEpochs } from "../rules/epoch.ts";
import { digestItem } from "../rules/digest.ts";
import type { HolderChange } from "../rules/holder-change.ts";
import type { Lead } from "../rules/lead.ts";
import { isHeld, sameHolders } from "../rules/terms.ts";
import { homeOf } from "../rules/view.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";

/** What the sums of anti-entropy have of a context. */
export interface Digested {
  readonly holders: readonly string[];
  readonly item: Uint8Array;
  /** True if it is stored beside the context. */
  readonly isSaved: boolean;
}

/**
 * One context on this node, as follower and, if it comes to that, as leader. What is decided about epochs and rows is in
 * `cluster/rules/`; here it is carried out, one step at a time.
 */
export class ContextReplica extends Follower {
  readonly #switch: HolderSwitch;
  readonly #catchUp: CatchUp;
  #leading: Promise<void> | undefined;

  constructor(parts: ReplicationParts, state: ContextState, uses: ContextUses) {
    super(parts, state, uses);
    this.#switch = new HolderSwitch(this);
    this.#catchUp = new CatchUp(this, (holders) => {
      this.ensureLead({ holders, isNew: false }).catch(() => {});
    });
  }

  /** Undefined if this node is not the leader. */
  get lead(): Lead | undefined {
    return this.leader.lead;
  }

  /** True if an append may go on at once. */
  get isWritable(): boolean {
    return this.#switch.changing === undefined && this.leader.isWritable;
  }

  /** True if this node goes on as the leader, also while appends have to wait until others have copied a long history. */
  get isHome(): boolean {
    return this.#switch.changing === undefined && this.leader.isActive;
  }

  /** True if this node is the leader, and everything acknowledged can be seen in its copy. */
  get isCurrent(): boolean {
    return this.leader.isActive && this.lead?.isSettled === true;
  }

  /** Who goes on as the leader while this node, whose part it is, copies what it lacks; undefined if that is nobody. */
  get standIn(): string | undefined {
    return this.#catchUp.standIn;
  }

  /** True if this node is the leader, and fewer replicas are alive than an entry needs. */
  get isShort(): boolean {
    return this.lead !== undefined && !this.leader.seesEnough(this.lead.holders);
  }

  /**
   * True while this object is needed: somebody waits, or followers are not up to date. Those that are dead are compared with
   * when they are back.
   */
  get isBusy(): boolean {
    if (this.#isAwaited) return true;
    return this.lead?.isAwaitedBy((nodeId) => this.parts.view.isAlive(nodeId)) === true;
  }

  /** True while this must stay the only object of its context: it is needed, or something is under way. */
  get isInUse(): boolean {
    if (this.#isAwaited || !this.turns.isIdle || !this.adoptions.isIdle) return true;
    return this.leader.isSending || this.uses.marks.unsaved.has(this);
  }

  get #isAwaited(): boolean {
    return this.#leading !== undefined || this.shared?.isAwaited === true;
  }

  /**
   * Resolves when this node gives entries of the context their place. `claim` says who keeps it, if this node does not
   * know that it does, and if nobody has it. Rejects with UNAVAILABLE if it is not the leader, or not enough replicas take part.
   */
  async ensureLead(claim: NewContext): Promise<void> {
    await this.#switch.changing?.catch(() => {});
    if (this.isWritable) return;
    this.leader.endWithLost();
    if (this.lead === undefined) await this.#ensureEpoch(claim);
    const { view, rules } = this.parts;
    const { holders } = this.lead ?? claim;
    const isNext = homeOf(holders, view) === view.selfId;
    if (this.lead === undefined || !(isNext || this.leader.isCopying)) throw notHome(this.contextId);
    // A leader that has had no answers goes on once everything is committed.
    if (this.isWritable) return;
    const copying = this.leader.seesEnough(holders) ? beingCopied(this.contextId, this.lead) : undefined;
    throw copying ?? tooFewHolders(this.contextId, holders, rules, view);
  }

  /** Waits for a short while until all that the epoch of this node began with is committed, if it leads. Never rejects. */
  async settled(): Promise<void> {
    const { lead } = this;
    if (lead === undefined || lead.isSettled) return;
    await this.leader.copied(lead.startLatest, lead.required, replicationTiming.askMs).catch(() => {});
  }

  /** The local head has moved. */
  stored(rows: readonly StoredEntry[] | undefined): void {
    this.moved(rows);
    this.leader.stored(rows);
  }

  /**
   * As the leader, which this node becomes if it is not: see {@link HolderSwitch.change}. Returns false if it found other holders on
   * the way than the change is for.
   */
  async changeHolders(change: HolderChange): Promise<boolean> {
    const { holders = [] } = this.terms ?? {};
    this.leader.endWithLost();
    if (this.lead === undefined) await this.#ensureEpoch({ holders, isNew: false });
    if (!sameHolders(holders, this.terms?.holders ?? [])) return false;
    await this.#switch.change(change);
    return true;
  }

  /** As the leader: see {@link HolderSwitch.tell}. */
  tellHolders(nodeId: string): Promise<void> {
    return this.#switch.tell(nodeId);
  }

  /**
   * Returns what anti-entropy has of the context, and writes it unless this node leads it and may add entries at any time; undefined if
   * this node does not keep the context with others.
   */
  digested(): Promise<Digested | undefined> {
    return this.turns.run(async () => {
      const { contextId, lead } = this;
      const { hasher, replicas, view } = this.parts;
      const replica = this.shared?.replica;
      if (!isHeld(replica, view.selfId)) return undefined;
      const { committed } = this;
      const { accepted, holders } = replica;
      const item = digestItem(contextId, { ...(await this.position()), committed, accepted }, hasher);
      // What waits to be committed is looked at again after a restart, however equal all copies are.
      const isSaved = lead === undefined && !this.isUnsettled;
      const written = { ...replica, committed: Math.max(replica.committed, committed), digestItem: item };
      if (isSaved) await replicas.save(this.state, written);
      return { holders, item, isSaved };
    });
  }

  /** Does something to this node's copy while nothing else changes it; if it `replaces` all, not while it takes another history either. */
  alone<T>(work: () => Promise<T>, replaces = false): Promise<T> {
    const inTurn = (): Promise<T> => this.turns.run(work);
    return replaces ? this.adoptions.run(inTurn) : inTurn();
  }

  /** Ends everything that this object has begun. It takes nothing more: whoever still has it asks for the next one. */
  close(): void {
    for (const turns of [this.turns, this.adoptions]) turns.close(() => notHome(this.contextId));
    this.leader.end();
    this.uses.marks.unsaved.delete(this);
  }

  /** Resolves when this node has an epoch of its own, whether or not it may append with it. */
  async #ensureEpoch(claim: NewContext): Promise<void> {
    this.#leading ??= this.#takeOver(claim).finally(() => (this.#leading = undefined));
    await this.#leading;
  }

  /** Rejects with NOT_HOME while this node copies what it lacks, and another goes on. */
  async #takeOver(claim: NewContext): Promise<void> {
    if (!claim.isNew && this.terms?.leaving !== true && (await this.#catchUp.isBehind(claim.holders)))
      throw notHome(this.contextId);
    await takeOver(this, claim);
  }
}

/**
 * Takes what another node has of who keeps a context, if it has accepted more; and becomes the leader if by that this node is to,
 * though as far as it knew another was that has gone. Where one copy is enough two nodes may have led the context, each with
 * holders of its own: the later epoch stands, whoever notices. Never rejects: a node that does not answer is compared again.
 */
export async function learnFrom(replica: ContextReplica, nodeId: string): Promise<void> {
  const { contextId, parts } = replica;
  const { view, log } = parts;
  try {
    const holding = await askHolding(parts, nodeId, contextId);
    if (holding === undefined || holding.leaving) return;
    await replica.learn(holding);
    const { terms, isHolder } = replica;
    if (terms === undefined || !isHolder || compareEpochs(holding.accepted, terms.accepted) <= 0) return;
    const { holders, accepted: since } = holding;
    if (homeOf(holders, view) === view.selfId) await replica.ensureLead({ holders, isNew: false, since });
  } catch (error) {
    logFailure(log, "another node's list of a context's replicas was not applied", error);
  }
}
