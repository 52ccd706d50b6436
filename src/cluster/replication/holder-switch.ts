import { compareEpochs } from "../rules/epoch.ts";
import type { LedgerError } from "../../core/errors.ts";
import { promisesRequired } from "../../core/write-copies.ts";
import type { Follower } from "./follower.ts";
import { fewEntries, replicationTiming } from "./timing.ts";
import { askForPromises } from "./promise-round.ts";
import { deposed, notHome, tooFewHolders } from "./refusals.ts";
import type { HolderChange } from "../rules/holder-change.ts";
import type { Lead } from "../rules/lead.ts";
import type { Position } from "../rules/peer-messages.ts";
import { nextEpoch } from "../rules/takeover.ts";
import { isOutOfReach } from "../rules/view.ts";
import { delay } from "../../system/tasks/delay.ts";

/** Copies that a newcomer makes of a context that grows. */
const copiesMax = 8;

/** How this node, as the leader of a context, lets holders come and go. */
export class HolderSwitch {
  readonly #copy: Follower;
  #changing: Promise<void> | undefined;

  constructor(copy: Follower) {
    this.#copy = copy;
  }

  /** Settles when appends need not wait for a change any more; undefined if there is none. */
  get changing(): Promise<void> | undefined {
    return this.#changing;
  }

  /**
   * Lets a holder come or go. Appends wait for as long as that is told. Rejects with UNAVAILABLE if it cannot be now; what was told
   * to some is settled by the next takeover.
   */
  async change(change: HolderChange): Promise<void> {
    const { leader, contextId } = this.#copy;
    const { lead } = leader;
    if (lead === undefined || this.#changing !== undefined) throw notHome(contextId);
    if (change.kind === "add") await this.#copyToNewcomer(lead, change);
    const attempt = { hasWritten: false };
    this.#changing = this.#transfer(lead, change, attempt).finally(() => {
      this.#changing = undefined;
      this.#copy.shared?.pausedBy.delete(this);
    });
    try {
      await this.#changing;
    } catch (error) {
      // Whoever leads next begins with what was written. If that is nothing, this node goes on: after a takeover every follower
      // would have to adopt the history again, and one that was too slow for this attempt would be too slow for each.
      if (leader.lead === lead && attempt.hasWritten) leader.end();
      throw error;
    }
  }

  /** Tells a node that still takes itself for a holder who keeps the context, if this node is the leader. */
  async tell(nodeId: string): Promise<void> {
    const { contextId, leader, parts } = this.#copy;
    const { rules, view, peers } = parts;
    const { lead } = leader;
    if (lead === undefined || lead.holders.includes(nodeId)) return;
    const accepted = lead.holders.filter((id) => id === view.selfId || lead.ackedBy(id) !== undefined).length;
    // Before, a takeover might still begin with other holders, and need its promise.
    if (accepted < promisesRequired(rules.writeCopies, lead.holders.length)) return;
    const { epoch, holders } = lead;
    const request = { contextId, epoch, holders, position: await this.#copy.position() };
    await peers.call(nodeId, "holders", request, { timeoutMs: replicationTiming.askMs });
  }

  /** Lets a newcomer copy the context while appends go on, until what is missing is little. Rejects with UNAVAILABLE. */
  async #copyToNewcomer(lead: Lead, change: HolderChange): Promise<void> {
    for (let copies = 0, copied = 0; copies < copiesMax; copies += 1) {
      const target = await this.#copy.position();
      if (copies > 0 && target.latest - copied < fewEntries) return;
      await this.#copyUpTo(lead, change, target, replicationTiming.adoptMs);
      copied = target.latest;
    }
  }

  /**
   * Entries wait, the holders promise a new epoch, and the new holders are stored under it. They
   * count once enough of the old ones and enough of the new ones know them: any of these that are enough have one in common
   * with any others, so that no writer begins without knowing. Who goes is told last, when enough others know already: it
   * promises nothing from then on, which must not happen for a change that nobody else may have heard of. Rejects with
   * UNAVAILABLE.
   */
  async #transfer(lead: Lead, change: HolderChange, attempt: { hasWritten: boolean }): Promise<void> {
    const copy = this.#copy;
    const { contextId, leader, parts, shared } = copy;
    const { peers, view, rules, epochStep } = parts;
    const { selfId } = view;
    const { holders } = change;
    const { askMs, stallMs } = replicationTiming;
    const isEnough = (of: readonly string[], those: (nodeId: string) => boolean): boolean =>
      of.filter(those).length >= promisesRequired(rules.writeCopies, of.length);

    if (shared === undefined || leader.lead !== lead) throw notHome(contextId);
    shared.pausedBy.add(this);
    await shared.idle();
    // What an earlier writer left must be there under this epoch, or two changes could pass each other by.
    await this.#untilHeld(lead, change, isEnough);
    const position = await copy.position();
    if (change.kind === "add") await this.#copyUpTo(lead, change, position, stallMs);
    if (leader.lead !== lead) throw deposed(contextId);

    const epoch = nextEpoch(selfId, [leader.heard, lead.epoch], epochStep);
    attempt.hasWritten = true;
    await copy.holdPromise(lead.epoch, (now) => copy.save({ ...now, promised: epoch }));
    const own = { nodeId: selfId, ...(await copy.holding()) };
    const { candidates } = await askForPromises(parts, {
      contextId,
      epoch,
      holders: lead.holders,
      own,
      seen: (other) => leader.hear(other),
    });
    if (candidates.some(({ accepted }) => compareEpochs(accepted, lead.epoch) > 0)) throw deposed(contextId);
    await copy.holdPromise(epoch, (now) =>
      copy.save({ ...now, holders, accepted: epoch, committed: lead.committed }),
    );

    const told = new Set([selfId]);
    const request = { contextId, epoch, holders, position };
    const asked = new Set<Promise<void>>();
    const tell = (nodeId: string): void => {
      if (isOutOfReach(view, nodeId)) return;
      const answered = peers
        .call(nodeId, "holders", request, { timeoutMs: askMs })
        .then(({ kind }) => {
          if (kind === "stored") told.add(nodeId);
        })
        .catch(() => {})
        .finally(() => {
          asked.delete(answered);
        });
      asked.add(answered);
    };
    /** Resolves once enough of each are told. */
    const untilTold = async (...each: readonly (readonly string[])[]): Promise<void> => {
      const isSo = (): boolean => each.every((of) => isEnough(of, (nodeId) => told.has(nodeId)));
      while (!isSo() && asked.size > 0) await Promise.race(asked);
      if (!isSo()) throw this.#notEnough(change);
    };
    for (const nodeId of holders) if (nodeId !== selfId) tell(nodeId);
    await untilTold(holders);
    if (change.kind === "remove") tell(change.nodeId);
    await untilTold(lead.holders, holders);
    await copy.holdPromise(epoch, async () => {
      leader.begin(epoch, holders, position, lead.committed, [...told]);
    });
  }

  /** Waits until enough old and new holders have everything. */
  async #untilHeld(
    lead: Lead,
    { kind, holders }: HolderChange,
    isEnough: (of: readonly string[], those: (nodeId: string) => boolean) => boolean,
  ): Promise<void> {
    const { clock, view, rules } = this.#copy.parts;
    const giveUpMs = clock.monotonicMs() + replicationTiming.stallMs;
    const hasAll = (nodeId: string): boolean =>
      nodeId === view.selfId || lead.ackedBy(nodeId) === lead.latest;
    const staying = holders.filter((nodeId) => lead.holders.includes(nodeId));
    const required = promisesRequired(rules.writeCopies, holders.length) - (kind === "add" ? 1 : 0);
    let waitMs = replicationTiming.markMs;
    while (!isEnough(lead.holders, hasAll) || staying.filter(hasAll).length < required) {
      if (this.#copy.leader.lead !== lead) throw deposed(this.#copy.contextId);
      if (clock.monotonicMs() >= giveUpMs) throw this.#notEnough({ holders });
      await delay(clock, waitMs);
      waitMs = Math.min(2 * waitMs, replicationTiming.retryMsMin);
    }
  }

  /** The copy of a newcomer does not count before it is told that it is a holder. */
  async #copyUpTo(lead: Lead, change: HolderChange, target: Position, timeoutMs: number): Promise<void> {
    const { contextId, leader, parts } = this.#copy;
    const { epoch, holders, committed } = lead;
    const request = { contextId, epoch, holders, target, committed };
    const answer = await parts.peers.call(change.nodeId, "adopt", request, { timeoutMs });
    if (answer.kind === "stored" && answer.latest >= target.latest) return;
    if (answer.kind === "refused") leader.hear(answer.promised);
    // The newcomer has made the context itself, with the same counter: only a takeover puts one history above the other.
    if (answer.kind === "refused" || (answer.kind === "not-holder" && epoch.counter === 1)) leader.end();
    throw this.#notEnough(change);
  }

  #notEnough({ holders }: Pick<HolderChange, "holders">): LedgerError {
    const { contextId, parts } = this.#copy;
    return tooFewHolders(contextId, holders, parts.rules, parts.view);
  }
}
