import type { PeerRequest } from "../peers/messages.ts";
import { compareEpochs, type Epoch, noEpoch, sameEpoch } from "../rules/epoch.ts";
import { LedgerError } from "../../core/errors.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { promisesRequired } from "../../core/write-copies.ts";
import { hasReason } from "../rules/failures.ts";
import { commonPrefix } from "./difference.ts";
import type { Follower } from "./follower.ts";
import { askHolding, logFailure } from "./parts.ts";
import { fewEntries, replicationTiming } from "./timing.ts";
import {
  askEverybody,
  askForPromises,
  askWithoutLost,
  checkLost,
  holdersLeft,
  type Promises,
} from "./promise-round.ts";
import { copyDamaged, deposed, notHome, tooFewHolders } from "./refusals.ts";
import type { Holding } from "../rules/peer-messages.ts";
import { bestCandidate, type Candidate, nextEpoch } from "../rules/takeover.ts";
import { promisedTo, sameHolders, termsOf } from "../rules/terms.ts";
import { homeOf, othersAlive } from "../rules/view.ts";
import { delay } from "../../system/tasks/delay.ts";

const attemptsMax = 4;

type Claim = PeerRequest<"prepare">;

/** A context that this node does not keep, as far as it knows. */
export interface NewContext {
  /** Who keeps it, or is to. */
  readonly holders: readonly string[];
  /** True if nobody who was asked has it. */
  readonly isNew: boolean;
  /** True if nobody was asked. Then only the first epoch is tried, which deposes no leader if the context exists. */
  readonly isUnasked?: boolean;
  /** The epoch under which another node has accepted `holders`, if this node has them from there. */
  readonly since?: Epoch;
}

/** Makes this node the leader of a context. Rejects with UNAVAILABLE if it is not to be, or not enough replicas promise. */
export async function takeOver(copy: Follower, claim: NewContext): Promise<void> {
  const { clock, random } = copy.parts;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await tryTakeover(copy, claim);
    } catch (error) {
      if (!hasReason(error, "DEPOSED") || attempt >= attemptsMax || claim.isUnasked === true) throw error;
    }
    await delay(clock, replicationTiming.retryMsMin * attempt * (0.5 + random()));
  }
}

/** With the history and the holders that stand among those of enough holders. */
async function tryTakeover(
  copy: Follower,
  { holders: newHolders, isNew, isUnasked = false, since = noEpoch }: NewContext,
): Promise<void> {
  const { contextId, terms, isHolder, leader, parts } = copy;
  const { view, rules } = parts;
  const { selfId } = view;
  const former = terms !== undefined && isHolder ? terms.holders : newHolders;
  const { promised = noEpoch, accepted = noEpoch } = terms ?? {};
  // A change that this node has missed may have lost its majority, whether or not the former holders have one.
  const isChangeLost = compareEpochs(since, accepted) > 0 && holdersLeft(parts, newHolders) !== undefined;
  const last = isChangeLost ? { holders: newHolders, since } : { holders: former, since: noEpoch };
  const left = isNew ? undefined : holdersLeft(parts, last.holders);
  const known = left ?? former;
  // Others may have accepted later holders: those that promise tell, and then count.
  const isLeader = [known, newHolders].some((of) => homeOf(of, view) === selfId);
  if (!known.includes(selfId) || !isLeader) throw notHome(contextId);
  if (!leader.seesPromises(known)) throw tooFewHolders(contextId, known, rules, view);
  if (left !== undefined && terms !== undefined) await checkLost(parts, contextId, terms);
  // A silent node may have begun under the first epoch, and follows only a later one.
  const standsIn = rules.writeCopies !== "1" && known.some((nodeId) => view.isSilent(nodeId));
  const isCreation = isNew && terms === undefined && known[0] === selfId && !standsIn;
  if (isUnasked && !isCreation) throw notHome(contextId);
  const epoch = isCreation
    ? { counter: 1, nodeId: selfId }
    : nextEpoch(selfId, [leader.heard, promised, accepted], parts.epochStep);
  const claim = { contextId, epoch, holders: known };
  const own = await promiseMyself(copy, { ...claim, holders: former }, isCreation);
  const ask = async (): Promise<Promises> => {
    const round = { ...claim, own, seen: (other: Epoch) => leader.hear(other) };
    if (left !== undefined) return await askWithoutLost(parts, round, last.holders, last.since);
    if (isNew && rules.writeCopies !== "1") return await askEverybody(parts, round);
    if (isCreation) return { holders: known, candidates: [own] };
    return await askForPromises(parts, round);
  };
  const { holders, candidates } = await ask();
  if (!holders.includes(selfId)) {
    await copy.holdPromise(epoch, (now) => copy.save({ ...now, holders, leaving: true }));
    copy.uses.holdersChanged();
    throw notHome(contextId);
  }
  // Another creator won, and put itself first. If both led, each would answer reads without the other's entries.
  const isOutranked = homeOf(known, view) === selfId && homeOf(holders, view) !== selfId;
  if (isOutranked && isHolder && sameHolders(holders, former)) {
    await copy.holdPromise(epoch, (now) => copy.save({ ...now, holders }));
    throw notHome(contextId);
  }
  await findDamage(copy, candidates, own);
  const best = bestCandidate(candidates, selfId);
  if (best !== undefined && best.nodeId !== selfId) await adoptFrom(copy, best, { ...claim, holders });
  await copy.holdPromise(epoch, async (now) => {
    const position = await copy.position();
    const committed = Math.min(position.latest, Math.max(...candidates.map((one) => one.committed)));
    if (!sameEpoch(now.accepted, epoch) || !sameHolders(now.holders, holders))
      await copy.save({ ...now, holders, accepted: epoch, committed, leaving: false });
    leader.begin(epoch, holders, position, committed);
  });
  // Nobody else changes who the holders are now. A new context may have been placed on a dead node.
  if (!isCreation || holders.some((nodeId) => !parts.view.isAlive(nodeId))) copy.uses.holdersChanged();
}

/** Of copies of one writer that are equally long, and not equal, one is damaged. Rejects with UNAVAILABLE if it is this node's. */
async function findDamage(copy: Follower, candidates: readonly Candidate[], own: Candidate): Promise<void> {
  for (const candidate of candidates) {
    const { nodeId, accepted, latest, root } = candidate;
    if (nodeId === own.nodeId || !sameEpoch(accepted, own.accepted)) continue;
    if (latest !== own.latest || sameBytes(root, own.root)) continue;
    try {
      await commonPrefix(copy, nodeId, candidate, own);
    } catch (error) {
      // Whoever has the damaged copy finds out when it is to adopt this one.
      if (hasReason(error, "OWN_COPY_DAMAGED")) throw copyDamaged(copy.contextId);
    }
  }
}

async function adoptFrom(copy: Follower, best: Candidate, claim: Claim): Promise<void> {
  try {
    await copy.takeHistory(best.nodeId, { ...claim, target: best, committed: best.committed });
  } catch (error) {
    const isDamage = error instanceof LedgerError && error.code === "DATA_LOSS";
    throw isDamage ? copyDamaged(claim.contextId) : error;
  }
}

/** Rejects with DEPOSED if another node was promised something in the meantime, or who keeps the context has changed. */
async function promiseMyself(copy: Follower, claim: Claim, isCreation: boolean): Promise<Candidate> {
  return await copy.turns.run(async () => {
    const view = await copy.view();
    const before = termsOf(view);
    if (before !== undefined && (isCreation || compareEpochs(claim.epoch, before.promised) <= 0))
      throw deposed(claim.contextId);
    const { terms, isHolder } = copy;
    if (terms !== undefined && isHolder && !sameHolders(terms.holders, claim.holders))
      throw deposed(claim.contextId);
    const promised = promisedTo(view, claim);
    // Where one copy is enough nobody else is asked.
    const isBegun = isCreation && copy.parts.rules.writeCopies === "1";
    await copy.save({ ...promised, accepted: isBegun ? claim.epoch : promised.accepted });
    return { nodeId: view.selfId, ...(await copy.holding()) };
  });
}

/** Copies that are made of a context that grows faster than it is copied. */
const copiesMax = 8;

interface Ahead {
  /** The writer, which has at least what `holding` tells of. */
  readonly nodeId: string;
  readonly holding: Holding;
}

/**
 * Lets a node that was away fetch what it lacks of a context before it becomes its leader again: until then whoever stood in for
 * it goes on, and takes what comes here.
 */
export class CatchUp {
  readonly #copy: Follower;
  readonly #caughtUp: (holders: readonly string[]) => void;
  #standIn: string | undefined;
  /** Copies since this node was up to date; those that failed count for all. */
  #copies = 0;

  /** `caughtUp` is called when this node has what the other had when it was asked, or could not copy it. */
  constructor(copy: Follower, caughtUp: (holders: readonly string[]) => void) {
    this.#copy = copy;
    this.#caughtUp = caughtUp;
  }

  /** Who goes on as the leader while this node copies; undefined if it does not, or that one is gone. */
  get standIn(): string | undefined {
    const nodeId = this.#standIn;
    return nodeId !== undefined && this.#copy.parts.view.isAlive(nodeId) ? nodeId : undefined;
  }

  /** Tells if this node lacks so much that it is not to take over yet. It copies that from then on. */
  async isBehind(holders: readonly string[]): Promise<boolean> {
    if (this.standIn !== undefined) return true;
    const ahead = this.#copies < copiesMax ? await this.#findAhead(holders) : undefined;
    if (ahead === undefined) {
      this.#copies = 0;
      return false;
    }
    if (this.#standIn === undefined) this.#copyFrom(ahead).catch(reportError);
    return true;
  }

  /** Resolves with the writer of a later epoch that has much more; with undefined once enough have answered that know of none. */
  async #findAhead(holders: readonly string[]): Promise<Ahead | undefined> {
    const { contextId, parts } = this.#copy;
    const { view, rules } = parts;
    const own = await this.#copy.holding();
    const others = [...othersAlive(view, holders)];
    const found = Promise.withResolvers<Ahead | undefined>();
    // Where one copy is enough, it may be the last that answers.
    const enough = promisesRequired(rules.writeCopies, holders.length) - 1;
    let left = rules.writeCopies === "1" ? others.length : Math.min(others.length, enough);
    const asked = others.map(async (nodeId) => {
      let holding: Holding | undefined;
      try {
        holding = await askHolding(parts, nodeId, contextId);
      } catch {
        // It knows of nothing only if it says so.
        return;
      }
      const writer = holding?.accepted.nodeId ?? nodeId;
      if (holding !== undefined && this.#isAhead(holding, own) && view.isAlive(writer))
        return found.resolve({ nodeId: writer, holding });
      left -= 1;
      if (left <= 0) found.resolve(undefined);
    });
    Promise.all(asked)
      .then(() => found.resolve(undefined))
      .catch(reportError);
    return await found.promise;
  }

  /** A history can be taken only under an epoch that is not below what was promised. */
  #isAhead({ accepted, latest, holders, leaving }: Holding, own: Holding): boolean {
    if (leaving || !holders.includes(this.#copy.parts.view.selfId)) return false;
    const isLater = compareEpochs(accepted, own.accepted) > 0 && compareEpochs(accepted, own.promised) >= 0;
    return isLater && latest - own.latest > fewEntries;
  }

  /** Never rejects. */
  async #copyFrom({ nodeId, holding }: Ahead): Promise<void> {
    const { contextId, parts } = this.#copy;
    const { accepted: epoch, holders, committed } = holding;
    this.#standIn = nodeId;
    this.#copies += 1;
    try {
      await this.#copy.takeHistory(nodeId, { contextId, epoch, holders, target: holding, committed });
    } catch (error) {
      this.#copies = copiesMax;
      const facts = { context: contextId };
      logFailure(parts.log, "a context is taken over before its entries are here", error, facts);
    }
    this.#standIn = undefined;
    this.#caughtUp(holders);
  }
}
