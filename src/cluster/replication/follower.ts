import type { PeerRequest } from "../peers/messages.ts";
import { compareEpochs, type Epoch, laterEpoch, sameEpoch } from "../rules/epoch.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { promisesRequired } from "../../core/write-copies.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import { adopt, cut } from "./adoption.ts";
import { Leader, type LeaderUses } from "./leader.ts";
import { LocalCopy } from "./local-copy.ts";
import type { ReplicationCounts } from "./counts.ts";
import { askHolding, type ReplicationParts } from "./parts.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import type {
  AdoptRequest,
  Holding,
  PrepareResult,
  ReplicateItem,
  ReplicateResult,
} from "../rules/peer-messages.ts";
import {
  hasBegun,
  judgeAdopt,
  judgeHolders,
  judgePrepare,
  judgeReplicate,
  promisedTo,
  sameHolders,
  type Terms,
  termsOf,
} from "../rules/terms.ts";

export interface ContextUses extends LeaderUses {
  /** Entries of this node were superseded. */
  readonly archived: () => void;
  /** Others keep the context from now on. */
  readonly holdersChanged: () => void;
  readonly counts: ReplicationCounts;
}

/** One context on this node as far as others decide about it: takes what they send, unless a later leader was promised. */
export class Follower extends LocalCopy {
  /** This node as the leader, while it is: until a later one is heard of. */
  readonly leader: Leader;
  /** Histories of other nodes that are taken, one after the other. */
  readonly adoptions = new SerialQueue();
  readonly uses: ContextUses;

  constructor(parts: ReplicationParts, state: ContextState, uses: ContextUses) {
    super(parts, state);
    this.uses = uses;
    this.leader = new Leader(this, uses);
  }

  /** Lets entries up to `committed` be seen. */
  commit(committed: number): void {
    this.shared?.commit(committed);
    if (this.hasUnsavedMark) this.uses.marks.unsaved.add(this);
  }

  replicate(item: ReplicateItem): Promise<ReplicateResult> {
    if (this.#isMarkOnly(item)) {
      this.commit(item.committed);
      return Promise.resolve({ kind: "stored", latest: this.latest });
    }
    return this.turns.run(async () => {
      const view = this.viewAt(this.tip ?? (await this.position()));
      const verdict = judgeReplicate(view, item);
      if (verdict.kind !== "extend") {
        if (verdict.kind === "stored") this.commit(item.committed);
        return verdict;
      }
      const { epoch, holders } = item;
      this.leader.yieldTo(epoch);
      // What this node took as the leader until now may have been on its way to the disk: it is not the sender's.
      await this.shared?.idle();
      if (this.latest !== view.latest) return { kind: "behind", latest: this.latest };
      const rows = item.rows.slice(verdict.skip);
      const latest = view.latest + rows.length;
      const terms = termsOf(view);
      const committed = Math.max(terms?.committed ?? 0, Math.min(item.committed, latest));
      const isNews =
        terms === undefined || !sameEpoch(terms.accepted, epoch) || !sameEpoch(terms.promised, epoch);
      const replica = this.accepted(holders, epoch, committed);
      if (rows.length > 0) await this.parts.replicas.extend(this.state, rows, replica);
      else if (isNews) await this.parts.replicas.save(this.state, replica);
      this.#noteHolders(terms);
      this.commit(committed);
      return { kind: "stored", latest };
    });
  }

  prepare(request: PeerRequest<"prepare">): Promise<PrepareResult> {
    return this.turns.run(async () => {
      const before = judgePrepare(await this.view(), request);
      if (before.kind !== "promise") return before;
      this.leader.yieldTo(request.epoch);
      // What is on its way to the disk is part of the answer.
      await this.shared?.idle();
      await this.save(promisedTo(await this.view(), request));
      return { kind: "promised", ...(await this.holding()) };
    });
  }

  async adopt(request: AdoptRequest, from: string): Promise<ReplicateResult> {
    const verdict = await this.turns.run(async () => judgeAdopt(await this.view(), request));
    if (verdict.kind !== "adopt") return verdict;
    this.leader.yieldTo(request.epoch);
    const before = this.terms;
    await this.takeHistory(from, request);
    const { shared, isHolder, latest } = this;
    const isFirstCopy = before === undefined || !hasBegun(before);
    if (shared !== undefined && isFirstCopy && !isHolder)
      shared.copiedThrough = Math.min(request.committed, latest);
    this.#noteHolders(before);
    this.commit(Math.min(request.committed, this.latest));
    return { kind: "stored", latest: this.latest };
  }

  /** Takes new holders from the leader. */
  acceptHolders(request: PeerRequest<"holders">): Promise<ReplicateResult> {
    return this.turns.run(async () => {
      const view = await this.view();
      const verdict = judgeHolders(view, request);
      const { holders, epoch, position } = request;
      const terms = termsOf(view);
      if (verdict.kind === "leave") {
        if (terms === undefined) return { kind: "stored", latest: 0 };
        this.leader.yieldTo(epoch);
        const promised = laterEpoch(terms.promised, epoch);
        await this.save({ ...terms, holders, promised, leaving: true });
        this.uses.holdersChanged();
        return { kind: "stored", latest: view.latest };
      }
      if (verdict.kind !== "accept") return verdict;
      this.leader.yieldTo(epoch);
      // What was on its way to the disk is not the leader's.
      await this.shared?.idle();
      const { latest } = this;
      if (latest !== position.latest) return { kind: "behind", latest };
      await this.parts.replicas.save(this.state, this.accepted(holders, epoch, terms?.committed ?? 0));
      this.uses.holdersChanged();
      return { kind: "stored", latest: position.latest };
    });
  }

  /** Takes the history of another node in place of its own, one at a time. */
  takeHistory(from: string, request: AdoptRequest): Promise<void> {
    return this.adoptions.run(() => adopt(this, from, request));
  }

  /**
   * Takes what another node, which has accepted more, says of who keeps the context: this node may be none of them any more, or
   * the leader. Returns if it is none, and has what is left of its copy to give up. What not enough of those holders have
   * accepted may never come to count: then this node goes on as it was.
   */
  async learn(newest: Pick<Holding, "accepted" | "holders">): Promise<boolean> {
    const { accepted, holders } = newest;
    if (!(await this.#isDecided(newest))) return false;
    return await this.turns.run(async () => {
      const now = this.terms;
      if (now === undefined) return false;
      const order = compareEpochs(accepted, now.accepted);
      const leaving = !holders.includes(this.parts.view.selfId);
      const isKnown = sameHolders(now.holders, holders);
      // An epoch begins with its holders: of one epoch, only a copy that never counted is given up.
      if (order < 0 || (order === 0 && this.isHolder)) return false;
      // Who is wanted again is told with the history.
      if (!leaving && (isKnown || !this.isHolder)) return false;
      if (now.leaving && isKnown) return true;
      this.leader.end();
      await this.save({ ...now, holders, leaving });
      this.uses.holdersChanged();
      return leaving;
    });
  }

  /** Archives what this node, which gives its copy up, has beyond the first `common` entries: the history of `winner` stands. */
  archiveBeyond(common: number, winner: Epoch): Promise<void> {
    return this.turns.run(async () => {
      if (this.terms?.leaving !== true) return;
      await this.shared?.idle();
      await cut(this, winner, common);
      this.uses.archived();
    });
  }

  /** Deletes this node's copy, if it is still to be given up; what was promised, and who keeps the context instead, is kept. */
  drop(): Promise<void> {
    return this.turns.run(async () => {
      if (this.terms?.leaving === true) await this.parts.replicas.drop(this.state);
      this.moved(undefined);
    });
  }

  /** Stored hashes have become others, because they were damaged: a leader that relied on them begins again. */
  treeChanged(): Promise<void> {
    return this.turns.run(async () => {
      const before = this.tip;
      this.moved(undefined);
      const { latest, root } = await this.position();
      if (before?.latest !== latest || !sameBytes(before.root, root)) this.leader.end();
    });
  }

  /** True if the item changes nothing but the mark, and nothing else is under way: it needs no turn. */
  #isMarkOnly(item: ReplicateItem): boolean {
    if (item.rows.length > 0 || !this.turns.isIdle || this.state.queuedUnits > 0) return false;
    const { tip, terms } = this;
    if (tip === undefined || terms === undefined || !sameEpoch(terms.accepted, item.epoch)) return false;
    return this.leader.lead === undefined && judgeReplicate(this.viewAt(tip), item).kind === "extend";
  }

  /** Tells if so many holders have accepted an epoch, or a later one, that no takeover begins without knowing of it. */
  async #isDecided({ accepted, holders }: Pick<Holding, "accepted" | "holders">): Promise<boolean> {
    const { rules, view } = this.parts;
    const has = (theirs: Pick<Holding, "accepted"> | undefined): boolean =>
      theirs !== undefined && compareEpochs(theirs.accepted, accepted) >= 0;
    if (has(this.terms)) return true;
    const answers = holders
      .filter((nodeId) => nodeId !== view.selfId)
      .map(async (nodeId) =>
        has(await askHolding(this.parts, nodeId, this.contextId).catch(() => undefined)),
      );
    const those = (await Promise.all(answers)).filter(Boolean).length;
    return those >= promisesRequired(rules.writeCopies, holders.length);
  }

  /** Who is a holder since now may have something to do about who else is. */
  #noteHolders(before: Terms | undefined): void {
    const { terms } = this;
    if (terms === undefined || (before !== undefined && sameHolders(before.holders, terms.holders))) return;
    this.uses.holdersChanged();
  }
}
