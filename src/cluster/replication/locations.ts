import { askHolding, type ReplicationParts } from "./parts.ts";
import { notExchanged, notHome, unheard } from "./refusals.ts";
import type { NewContext } from "./takeover.ts";
import { compareEpochs, noEpoch } from "../rules/epoch.ts";
import type { Holding } from "../rules/peer-messages.ts";
import { placementOrder } from "../rules/placement.ts";
import { mayHaveShrunk } from "../rules/roster-history.ts";
import { compareHistories } from "../rules/takeover.ts";
import { hasBegun, type Terms } from "../rules/terms.ts";
import { rosterMark, stayingNodes } from "../rules/view.ts";
import { limits } from "../../core/limits.ts";
import { copiesRequired, promisesRequired } from "../../core/write-copies.ts";

export interface Found {
  /** Undefined if nobody who answered has anything of the context. */
  readonly newest: Holding | undefined;
  readonly silent: readonly string[];
  /** Why another node does not take the context for new, see {@link objectAfterLoss}. */
  readonly objection?: Error | undefined;
}

/** Remembers who keeps contexts that this node does not keep, and asks the others about those it has not heard of. */
export class Locations {
  readonly #parts: ReplicationParts;
  /** Least recently used first. */
  readonly #known = new Map<string, readonly string[]>();

  constructor(parts: ReplicationParts) {
    this.#parts = parts;
  }

  /** Those that are gone are not remembered. */
  known(contextId: string): readonly string[] | undefined {
    const holders = this.#known.get(contextId);
    if (holders === undefined) return undefined;
    this.#known.delete(contextId);
    const roster = this.#parts.view.roster();
    if (!holders.some((nodeId) => roster.includes(nodeId))) return undefined;
    this.#known.set(contextId, holders);
    return holders;
  }

  /** What was known is not so any more. */
  forget(contextId: string): void {
    this.#known.delete(contextId);
  }

  /**
   * Asks every other node who keeps a context. Resolves with what the newest history is, and who did not answer; those that
   * are not worth asking are among them. Tells `answered` what each says.
   */
  async find(
    contextId: string,
    answered: (nodeId: string, holding: Holding | undefined, hasObjection?: boolean) => void = () => {},
  ): Promise<Found> {
    const { view } = this.#parts;
    const silent: string[] = [];
    let newest: Holding | undefined;
    let objection: Error | undefined;
    await Promise.all(
      view.roster().map(async (nodeId) => {
        if (nodeId === view.selfId) return;
        if (!isWorthAsking(this.#parts, nodeId)) {
          silent.push(nodeId);
          return;
        }
        try {
          const holding = await askHolding(this.#parts, nodeId, contextId, (error) => (objection = error));
          const isKept = holding !== undefined && !holding.leaving && hasBegun(holding);
          if (isKept && (newest === undefined || compareHistories(holding, newest) > 0)) newest = holding;
          answered(nodeId, holding, objection !== undefined);
        } catch {
          silent.push(nodeId);
        }
      }),
    );
    if (newest !== undefined) this.#remember(contextId, newest.holders);
    else if (silent.length === 0) this.#known.delete(contextId);
    return { newest, silent, objection };
  }

  /**
   * Returns who keeps a context, for somebody who reads it; undefined as soon as it is certain that nothing of it was committed.
   * `promised` are those that were to keep it when this node promised it to one of them. Rejects with UNAVAILABLE if nodes that do not
   * answer may have it, and nobody else has.
   */
  async seek(contextId: string, promised: readonly string[]): Promise<readonly string[] | undefined> {
    const { view, hasher } = this.#parts;
    if (!view.hasExchanged) throw notExchanged();
    const roster = view.roster();
    const mark = rosterMark(roster, hasher);
    const missing = new Set(roster.filter((nodeId) => nodeId !== view.selfId));
    const named = new Set(promised);
    // Whoever gave it up knows that there is something.
    let isSomewhere = false;
    // What others do not know of that one has which is there, it tells.
    const isToAnswer = (nodeId: string): boolean => view.isAlive(nodeId) && view.placedAmong(nodeId) !== mark;
    // A promise may name nodes that joined while this one was cut off.
    const isStranger = (nodeId: string): boolean => !roster.includes(nodeId) && !view.isGone(nodeId);
    const unheardOf = (): string[] => [...missing, ...named.values().filter(isStranger)];
    const mayBe = (): boolean =>
      isSomewhere ||
      [...missing].some(isToAnswer) ||
      mayHave(this.#parts, contextId, [...missing], named) ||
      (unheardOf().some((nodeId) => named.has(nodeId)) &&
        couldHaveCommitted(
          this.#parts,
          [...named].filter((nodeId) => missing.has(nodeId) || !roster.includes(nodeId)),
        ));
    const nobody = Promise.withResolvers<undefined>();
    const found = this.find(contextId, (nodeId, holding, hasObjection = false) => {
      missing.delete(nodeId);
      for (const holder of holding?.holders ?? []) named.add(holder);
      isSomewhere ||= holding !== undefined && hasBegun(holding);
      if (!hasObjection && !mayBe()) nobody.resolve(undefined);
    });
    const keepers = found.then(({ newest, objection }) => {
      if (newest === undefined && mayBe()) throw unheard(contextId, unheardOf(), view);
      if (newest === undefined && objection !== undefined) throw objection;
      return newest?.holders;
    });
    return await Promise.race([keepers, nobody.promise]);
  }

  #remember(contextId: string, holders: readonly string[]): void {
    this.#known.delete(contextId);
    this.#known.set(contextId, holders);
    if (this.#known.size <= limits.locationsCachedMax) return;
    // Many at once: finding the oldest key steps over all that were deleted before it.
    for (const oldest of this.#known.keys().take(256)) this.#known.delete(oldest);
  }
}

type PlacementParts = Pick<ReplicationParts, "view" | "rules" | "hasher">;

/** With more copies as well, two that are silent may be enough: the cluster was smaller once. */
const fewestReplicas = 3;

/**
 * Returns with which holders a node may begin an epoch of a context that it is no holder of, as far as it knows: somebody may have made
 * it while the roster was another, or this node is a holder and was not told. `terms` is what it knows, `found` what others do.
 * Throws UNAVAILABLE: NOT_HOME if holders came after those that are found, or else as {@link checkNobodyHas}.
 */
export function claimOf(
  parts: PlacementParts,
  contextId: string,
  terms: Terms | undefined,
  { newest, silent, objection }: Found,
): NewContext {
  const known = terms?.accepted ?? noEpoch;
  if (newest !== undefined && compareEpochs(newest.accepted, known) >= 0)
    return { holders: newest.holders, isNew: false };
  if (terms !== undefined && hasBegun(terms)) throw notHome(contextId);
  checkNobodyHas(parts, contextId, silent);
  if (objection !== undefined) throw objection;
  const holders = placedHolders(parts, contextId);
  // Promises that name too many silent replicas would block the context until these are back, also once others could stand in.
  const silentHolders = holders.filter((nodeId) => silent.includes(nodeId));
  const { view, rules } = parts;
  const isShort = holders.length - silentHolders.length < copiesRequired(rules.writeCopies, holders.length);
  if (
    rules.writeCopies !== "1" &&
    isShort &&
    silentHolders.some((nodeId) => view.isAlive(nodeId) && view.canWrite(nodeId))
  )
    throw unheard(contextId, silentHolders, view);
  return { holders, isNew: true };
}

/** Returns who would keep a context that began now: the {@link bestPlaced}, with silent nodes last, so that another one leads. */
export function placedHolders(parts: PlacementParts, contextId: string): readonly string[] {
  const holders = bestPlaced(parts, contextId);
  const silent = holders.filter((nodeId) => parts.view.isSilent(nodeId));
  if (silent.length === 0 || !canBeginWithout(parts, absentNodes(parts))) return holders;
  const answering = holders.filter((nodeId) => !silent.includes(nodeId));
  const isEnough = answering.length >= copiesRequired(parts.rules.writeCopies, holders.length);
  return isEnough ? [...answering, ...silent] : holders;
}

/**
 * Returns the best placed nodes for a context, or, if too many of these are dead for anything to be committed, the best placed that are
 * alive. Those move to where they belong once the others are back. Follows from gossip alone, so that nodes agree on it.
 */
export function bestPlaced({ view, rules, hasher }: PlacementParts, contextId: string): readonly string[] {
  const placed = placementOrder(contextId, stayingNodes(view), hasher);
  const best = placed.slice(0, rules.replicas);
  const alive = placed.filter((nodeId) => view.isAlive(nodeId) && view.canWrite(nodeId));
  const required = copiesRequired(rules.writeCopies, best.length);
  if (best.filter((nodeId) => alive.includes(nodeId)).length >= required) return best;
  return [...new Set([...alive, ...placed])].slice(0, rules.replicas);
}

/**
 * Tells if a new context may treat live nodes like dead ones when they do not answer: they are a minority, and each has reported
 * being balanced among today's nodes, so that others know of every context that it has. Where one copy is enough, nobody promises a
 * new context, and a second creator would fork it. Where all copies are needed, a silent replica would stop its appends.
 */
export function canBeginWithout({ view, rules, hasher }: PlacementParts, silent: readonly string[]): boolean {
  const roster = view.roster();
  if (rules.writeCopies !== "majority" || silent.length * 2 >= roster.length) return false;
  const mark = rosterMark(roster, hasher);
  return silent.every((nodeId) => view.placedAmong(nodeId) === mark && !view.mayKeepAlone(nodeId));
}

/** False for a dead node, and for a silent one whose answer a new context does not need. */
export function isWorthAsking(parts: PlacementParts, nodeId: string): boolean {
  const { view } = parts;
  return view.isSilent(nodeId) ? !canBeginWithout(parts, absentNodes(parts)) : view.isAlive(nodeId);
}

function absentNodes({ view }: PlacementParts): string[] {
  return view.roster().filter((nodeId) => !view.isAlive(nodeId) || view.isSilent(nodeId));
}

/** Tells if a context must wait for nodes that have not promised it: they are alive and needed, or {@link mayHave} it. */
export function mustWaitFor(parts: PlacementParts, contextId: string, silent: readonly string[]): boolean {
  const { view } = parts;
  // One whose disk is full can promise nothing; it is as if it were dead.
  const isAmongAlive = silent.some((nodeId) => view.isAlive(nodeId) && view.canWrite(nodeId));
  return (isAmongAlive && !canBeginWithout(parts, silent)) || mayHave(parts, contextId, silent);
}

/** Throws UNAVAILABLE if a context {@link mustWaitFor} nodes. Where one copy is enough it need not. */
export function checkNobodyHas(parts: PlacementParts, contextId: string, silent: readonly string[]): void {
  const { view, rules } = parts;
  if (rules.writeCopies === "1") return;
  if (mustWaitFor(parts, contextId, silent)) throw unheard(contextId, silent, view);
}

/**
 * Tells if nodes that did not say what they have of a context may be enough to have committed entries of it, together with those that left
 * meanwhile, or one of them alone, and nobody else would know. `named` are those that were to keep it, as others know that promised it.
 */
export function mayHave(
  parts: PlacementParts,
  contextId: string,
  silent: readonly string[],
  named: ReadonlySet<string> = new Set(),
): boolean {
  const { view, rules } = parts;
  if (silent.length === 0) return false;
  // Then the dead are not waited for.
  if (rules.writeCopies === "1") return silent.some((nodeId) => view.isAlive(nodeId));
  const most = Math.min(rules.replicas, fewestReplicas, view.roster().length);
  const enough = promisesRequired(rules.writeCopies, most);
  if (silent.some((nodeId) => view.mayKeepAlone(nodeId))) return true;
  if (silent.filter((nodeId) => named.has(nodeId)).length >= enough) return true;
  return missingWith(parts, silent) >= enough && !wouldBeKnown(parts, contextId, silent);
}

function couldHaveCommitted(
  { rules: { writeCopies, replicas } }: PlacementParts,
  holders: readonly string[],
): boolean {
  return (
    writeCopies !== "1" && holders.length >= promisesRequired(writeCopies, Math.min(replicas, fewestReplicas))
  );
}

/**
 * For a node that is asked about a context it has never heard of. Throws NO_HOME if absent nodes {@link mayHave} it together with one that
 * has gone: the asker may be that node's replacement, and know nothing of it.
 */
export function objectAfterLoss(parts: PlacementParts, contextId: string, asker: string): void {
  const { view, rules } = parts;
  if (rules.writeCopies === "1" || !view.hasExchanged) return;
  const absent = absentNodes(parts).filter((nodeId) => nodeId !== asker);
  if (absent.length === 0 || missingWith(parts, absent) === absent.length) return;
  if (mayHave(parts, contextId, absent)) throw unheard(contextId, absent, view);
}

/** Counts silent nodes and those that went from the roster around that time, also one that only their marks tell of. */
function missingWith({ view, hasher }: PlacementParts, silent: readonly string[]): number {
  const known = new Set([...silent, ...view.leftWith(silent)]).size;
  const marks = silent.flatMap((nodeId) => view.placedAmong(nodeId) ?? []);
  const isOneGone = marks.some((mark) => mayHaveShrunk(view.roster(), mark, hasher));
  return Math.max(known, silent.length + (isOneGone ? 1 : 0));
}

/**
 * Tells if some node that answers would know of a context that `silent` have, which are dead. What they had when they said that all
 * of it has found its place is known to everybody who is to keep it. What began later, among the same nodes, was promised by more than half of them.
 */
function wouldBeKnown(
  { view, rules, hasher }: PlacementParts,
  contextId: string,
  silent: readonly string[],
): boolean {
  const roster = view.roster();
  const isMost = silent.length * 2 < roster.length;
  const mark = rosterMark(roster, hasher);
  if (!isMost || !silent.every((nodeId) => view.placedAmong(nodeId) === mark)) return false;
  if (roster.some((nodeId) => view.isLeaving(nodeId))) return false;
  const placed = placementOrder(contextId, roster, hasher).slice(0, rules.replicas);
  return placed.some((nodeId) => !silent.includes(nodeId));
}
