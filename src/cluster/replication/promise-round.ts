import { compareEpochs, type Epoch, laterEpoch, noEpoch } from "../rules/epoch.ts";
import type { LedgerError } from "../../core/errors.ts";
import { promisesRequired } from "../../core/write-copies.ts";
import { isWorthAsking, Locations, mustWaitFor } from "./locations.ts";
import type { ReplicationParts } from "./parts.ts";
import { replicationTiming } from "./timing.ts";
import { deposed, notHome, tooFewHolders, unheard } from "./refusals.ts";
import type { PrepareResult } from "../rules/peer-messages.ts";
import { bestCandidate, type Candidate, PromiseCount } from "../rules/takeover.ts";
import { hasBegun, sameHolders, type Terms } from "../rules/terms.ts";
import { homeOf, isOutOfReach } from "../rules/view.ts";
import { within } from "../../system/tasks/within.ts";

/** Changes of holders that one round follows. */
const changesMax = 4;

export interface PromiseRound {
  readonly contextId: string;
  readonly epoch: Epoch;
  /** As far as this node knows. */
  readonly holders: readonly string[];
  /** What this node has, which has promised itself. */
  readonly own: Candidate;
  /** Told of later epochs that others have promised. */
  readonly seen: (epoch: Epoch) => void;
}

/** With whom a context goes on, and what everybody has who promised that. */
export interface Promises {
  readonly holders: readonly string[];
  readonly candidates: readonly Candidate[];
}

/**
 * Asks holders to promise an epoch. Resolves with what those have that did, once they are enough of the holders that the
 * latest of them knows of. With one copy it waits for everybody who answers in time. Rejects with UNAVAILABLE.
 */
export async function askForPromises(
  { peers, view, rules, clock }: ReplicationParts,
  { contextId, epoch, holders, own, seen }: PromiseRound,
): Promise<Promises> {
  const count = new PromiseCount(holders, own, { ...rules, roster: view.roster() });
  const isEnough = (): boolean => rules.writeCopies !== "1" && count.isEnough;
  for (let change = 0; change < changesMax; change += 1) {
    const claim = { contextId, epoch, holders: count.holders };
    const next = count.toAsk().filter((nodeId) => !isOutOfReach(view, nodeId));
    const enough = Promise.withResolvers<void>();
    const asked = next.map(async (nodeId) => {
      try {
        const answer = await peers.call(nodeId, "prepare", claim, { timeoutMs: replicationTiming.askMs });
        count.answered(nodeId, answer);
        if (answer.kind === "refused") seen(answer.promised);
        if (isEnough()) enough.resolve();
      } catch {
        // Whoever does not answer has promised nothing.
      }
    });
    if (!isEnough() && next.length > 0)
      await within(
        clock,
        replicationTiming.askMs,
        Promise.race([enough.promise, Promise.all(asked)]),
        () => {},
      );
    if (compareEpochs(count.refusedBy, epoch) > 0) throw deposed(contextId);
    if (count.isEnough) {
      // The latest of them may know of holders that were not asked.
      const isSettled = rules.writeCopies !== "1" || count.holders === claim.holders;
      if (isSettled) return { holders: count.holders, candidates: count.candidates };
    } else if (count.holders === claim.holders && !count.hasMoreToAsk && !count.followHint()) break;
  }
  throw tooFewHolders(contextId, count.holders, rules, view);
}

/** What everybody says who is alive and answers. */
export interface Answers {
  /** Those that promised, this node included. */
  readonly candidates: readonly Candidate[];
  /** Who has given the context up, with those that keep it since. */
  readonly former: readonly { readonly holders: readonly string[] }[];
  /** Who has not promised, dead or alive. */
  readonly silent: readonly string[];
}

/** A round that lacks answers looks so often whether it can do without them. */
const stragglersMs = 100;

/**
 * Asks everybody to promise an epoch, those as well that are not to keep the context. Waits for all, or only briefly once the answers
 * so far `suffice`. Rejects with DEPOSED if somebody has promised a later epoch.
 */
export async function askAll(
  parts: ReplicationParts,
  round: PromiseRound,
  suffice: (answers: Answers) => boolean = () => false,
): Promise<Answers> {
  const { peers, view, clock } = parts;
  const { contextId, epoch, holders } = round;
  const claim = { contextId, epoch, holders };
  const others = view.roster().filter((nodeId) => nodeId !== view.selfId);
  const results = new Map<string, PrepareResult | undefined>(others.map((nodeId) => [nodeId, undefined]));
  const asked = others.filter((nodeId) => isWorthAsking(parts, nodeId));
  const all = Promise.allSettled(
    asked.map(async (nodeId) => {
      results.set(nodeId, await peers.call(nodeId, "prepare", claim, { timeoutMs: replicationTiming.askMs }));
    }),
  );
  for (;;) {
    const isOver = (await within(clock, stragglersMs, all, () => undefined)) !== undefined;
    const answers = answersOf(round, results);
    if (isOver || suffice(answers)) return answers;
  }
}

/** Throws DEPOSED if somebody has refused. */
function answersOf(
  { contextId, own, seen }: PromiseRound,
  results: ReadonlyMap<string, PrepareResult | undefined>,
): Answers {
  const candidates = [own];
  const former: { readonly holders: readonly string[] }[] = [];
  const silent: string[] = [];
  for (const [nodeId, answer] of results) {
    if (answer?.kind === "refused") {
      seen(answer.promised);
      throw deposed(contextId);
    }
    if (answer?.kind === "promised") candidates.push({ nodeId, ...answer });
    else if (answer === undefined) silent.push(nodeId);
    else former.push(answer);
  }
  return { candidates, former, silent };
}

/**
 * Asks everybody to promise the first epoch of a context. Then nobody else can begin it, or
 * have begun it, without enough of them knowing, whoever was to keep it with whom. Resolves with what those have that promised.
 * Rejects with UNAVAILABLE if somebody has the context, or too many do not answer.
 */
export async function askEverybody(parts: ReplicationParts, round: PromiseRound): Promise<Promises> {
  const answers = await askAll(parts, round, (soFar) => whyNotBegin(parts, round, soFar) === undefined);
  const refusal = whyNotBegin(parts, round, answers);
  if (refusal !== undefined) throw refusal;
  return { holders: round.holders, candidates: answers.candidates };
}

/** Returns why a context cannot begin with these answers; undefined if it can. */
function whyNotBegin(
  parts: ReplicationParts,
  { contextId, holders }: PromiseRound,
  { candidates, former, silent }: Answers,
): LedgerError | undefined {
  const { view, rules } = parts;
  if (former.length > 0 || candidates.some(hasBegun)) return notHome(contextId);
  if (mustWaitFor(parts, contextId, silent)) return unheard(contextId, silent, view);
  const enough = promisesRequired(rules.writeCopies, holders.length);
  const have = new Set(candidates.map(({ nodeId }) => nodeId));
  // Whoever was promised it before may have begun it with others that do not answer either, or that this node has not heard of.
  const named = new Set(candidates.flatMap((one) => one.holders));
  const missing = [...named].filter((nodeId) => !have.has(nodeId));
  const unknown = missing.filter((nodeId) => !view.isGone(nodeId));
  // A member that is away can have committed entries with nodes that are gone.
  const isMemberAway = silent.some((nodeId) => named.has(nodeId));
  if ((isMemberAway ? missing : unknown).length >= enough) return unheard(contextId, unknown, view);
  if (holders.filter((nodeId) => have.has(nodeId)).length < enough)
    return tooFewHolders(contextId, holders, rules, view);
  return undefined;
}

/**
 * Returns the holders of a context that are left if so many have gone for good that the others can never be enough for a promise;
 * undefined if they can. Nobody is taken for gone of whom this node may only not have heard yet, see `ClusterView.isGone`.
 */
export function holdersLeft(
  { view, rules }: Pick<ReplicationParts, "view" | "rules">,
  holders: readonly string[],
): readonly string[] | undefined {
  const roster = view.roster();
  const left = holders.filter((nodeId) => roster.includes(nodeId));
  if (left.length >= promisesRequired(rules.writeCopies, holders.length)) return undefined;
  // Each is asked about: of some it is only known from then on how long nobody tells of them.
  const others = holders.filter((nodeId) => !left.includes(nodeId) && !view.isGone(nodeId));
  return others.length === 0 ? left : undefined;
}

/**
 * Asks everybody what they have of a context most of whose holders are gone for good, before anybody promises anything. Rejects with UNAVAILABLE
 * if another node is its leader, or somebody does not answer who may know of one: a dead node has to come back first, or to be forgotten.
 */
export async function checkLost(
  parts: ReplicationParts,
  contextId: string,
  { accepted }: Pick<Terms, "accepted">,
): Promise<void> {
  const { view } = parts;
  const { newest, silent } = await new Locations(parts).find(contextId);
  if (newest !== undefined && compareEpochs(newest.accepted, accepted) > 0) {
    if (homeOf(newest.holders, view) !== view.selfId) throw notHome(contextId);
  } else if (silent.length > 0) throw unheard(contextId, silent, view);
}

/**
 * Asks everybody to promise an epoch of a context of which only `round.holders` are left of `former`, so that it goes on with what they
 * have: what only the others had is lost with them. If some know of later holders, those count. Rejects with UNAVAILABLE if too few of these
 * promise, or anybody does not answer who may know of such. `since` is the epoch of `former`, if this node has not accepted it.
 */
export async function askWithoutLost(
  parts: ReplicationParts,
  round: PromiseRound,
  former: readonly string[],
  since: Epoch = noEpoch,
): Promise<Promises> {
  const { view, rules } = parts;
  const { contextId, holders, own } = round;
  const { candidates, silent } = await askAll(parts, round);
  const known = laterEpoch(own.accepted, since);
  const changed = candidates.filter(
    (one) => compareEpochs(one.accepted, known) > 0 && !sameHolders(one.holders, former),
  );
  const latest = bestCandidate(changed, own.nodeId);
  if (latest !== undefined) {
    const promised = candidates.filter(({ nodeId }) => latest.holders.includes(nodeId));
    if (promised.length < promisesRequired(rules.writeCopies, latest.holders.length))
      throw notHome(contextId);
    return { holders: latest.holders, candidates };
  }
  if (silent.length > 0) throw unheard(contextId, silent, view);
  return { holders, candidates };
}
