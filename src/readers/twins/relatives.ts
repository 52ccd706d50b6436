/**
 * Decides which stored and traced conversations of one name are the same chat. A chat has one stored half, and a traced one for
 * each service that traces it apart from the others.
 *
 * @module
 */

import type { Relatives } from "../rows/row.ts";
import { chatNameOf } from "./chat-name.ts";
import { type Likeness, likenessOf } from "./likeness.ts";
import { areApart, nearnessOf, ownerOf, type PrefixWords, prefixWordsOf } from "./prefixes.ts";
import { isDistinctive, looksRandom } from "./step-marks.ts";
import { type HalfSteps, orderedHalves } from "./step-pairs.ts";

export interface Namesake extends HalfSteps {
  readonly users: readonly string[];
}

interface Side extends Namesake {
  readonly words: PrefixWords;
}

/** Two conversations that may be one chat. */
interface Match extends Pick<Likeness, "copies" | "weight" | "isInterleaved"> {
  readonly stored: Side;
  readonly traced: Side;
  readonly strength: (typeof strengths)[keyof typeof strengths];
  readonly nearness: number;
}

const strengths = { doubtful: 0, alike: 1, certain: 2 } as const;

/** Thousands of tenants may each have a `chat-1`. A traced conversation is compared with at most so many stored ones. */
const comparedMax = 16;

/** Takes the conversations of one name. The result does not depend on their order. */
export function relativesAmong(namesakes: readonly Namesake[]): Map<string, Relatives> {
  const matches = withoutOutranked(matchesAmong(namesakes));
  const joined = joinedMatches(matches.filter(({ strength }) => strength > strengths.doubtful));
  const relatives = new Map(
    namesakes.map(({ id }) => [id, { twins: [] as string[], doubtful: [] as string[] }]),
  );
  for (const [stored, own] of Map.groupBy(joined, (match) => match.stored)) {
    const ids = [stored.id, ...own.map(({ traced }) => traced.id)];
    for (const id of ids) relatives.get(id)?.twins.push(...ids.filter((other) => other !== id));
  }
  const twinMatches = new Map(
    joined.flatMap((match) => [match.stored, match.traced].map((side) => [side, match])),
  );
  for (const match of matches) {
    const { stored, traced } = match;
    if (!staysInDoubt(match, twinMatches.get(stored), twinMatches.get(traced))) continue;
    relatives.get(stored.id)?.doubtful.push(traced.id);
    relatives.get(traced.id)?.doubtful.push(stored.id);
  }
  return relatives;
}

/** Returns the matches in the order of their traced ids, and then of their stored ids. */
function matchesAmong(namesakes: readonly Namesake[]): Match[] {
  const sides = orderedHalves(namesakes)
    .filter(({ steps }) => steps.length > 0)
    .map(({ id, source, users, steps }) => ({
      id,
      source,
      users,
      steps,
      words: prefixWordsOf({ id, source, users }),
    }));
  const allTraced = sides.filter(({ source }) => source === "otel");
  if (allTraced.length === 0) return [];
  const candidatesOf = candidateFinder(sides.filter(({ source }) => source !== "otel"));
  return allTraced.flatMap((traced) => {
    const candidates = candidatesOf(traced);
    const compare = candidates.length > comparedMax ? doubtfulMatchOf : matchOf;
    return candidates.flatMap((stored) => compare(stored, traced) ?? []);
  });
}

/** Among many stored conversations, the candidates are those that share a rare word of the prefix, user or mark. */
function candidateFinder(stored: readonly Side[]): (traced: Side) => readonly Side[] {
  if (stored.length <= comparedMax) return () => stored;
  const holders = new Map<unknown, Side[]>();
  for (const side of stored)
    for (const trait of traitsOf(side)) {
      const known = holders.get(trait);
      if (known === undefined) holders.set(trait, [side]);
      else known.push(side);
    }
  return (traced) => {
    const lists = Array.from(traitsOf(traced), (trait) => holders.get(trait) ?? []);
    const found = orderedHalves([...new Set(lists.filter(({ length }) => length <= comparedMax).flat())]);
    return found.length <= comparedMax ? found : found.filter(({ words }) => !areApart(words, traced.words));
  };
}

function traitsOf({ words, users, steps }: Side): Set<unknown> {
  const marks = steps.flatMap((step) => step.marks.filter((mark = 0) => isDistinctive(mark)));
  return new Set([[...words.chosen].sort().join("/"), ...words.all, ...users, ...marks]);
}

/** Returns undefined for two chats. */
function matchOf(stored: Side, traced: Side): Match | undefined {
  const sharesUser = !new Set(stored.users).isDisjointFrom(new Set(traced.users));
  const { verdict, copies, weight, isSimultaneous, isInterleaved } = likenessOf(
    stored.steps,
    traced.steps,
    sharesUser && (ownerOf(stored) !== undefined || looksRandom(chatNameOf(stored.id))),
  );
  const match = { ...doubtfulMatchOf(stored, traced), copies, weight, isInterleaved };
  const namesOtherUsers = !sharesUser && stored.users.length > 0 && traced.users.length > 0;
  // A user may choose the id of another's chat, and must not see the other's turns.
  if (sharesUser && traced.users.length > 1 && ownerOf(stored) !== undefined) return match;
  // The same calls must not count twice, whoever they are said to belong to.
  if (verdict === "certain") return namesOtherUsers ? match : { ...match, strength: strengths.certain };
  if (verdict === "different") return undefined;
  const isApart = areApart(stored.words, traced.words);
  if (namesOtherUsers) return verdict === "alike" && isInterleaved && !isApart ? match : undefined;
  if (verdict === "unknown") return isApart ? undefined : match;
  // Two tenants may have the same canned words.
  const hasMoreThanWords = weight > 0 && (isInterleaved || (sharesUser && isSimultaneous));
  return isApart && !hasMoreThanWords ? undefined : { ...match, strength: strengths.alike };
}

function doubtfulMatchOf(stored: Side, traced: Side): Match {
  const nearness = nearnessOf(stored.words, traced.words);
  return {
    stored,
    traced,
    nearness,
    strength: strengths.doubtful,
    copies: new Map(),
    weight: 0,
    isInterleaved: false,
  };
}

/** Drops a match if its stored steps have their copies in traces that stand higher. */
function withoutOutranked(matches: readonly Match[]): Match[] {
  const bestMatches = new Map<Side, Match>();
  for (const match of matches.toSorted(byRank).reverse()) bestMatches.set(match.stored, match);
  return matches.filter((match) => {
    const best = bestMatches.get(match.stored) ?? match;
    return (
      best.strength === strengths.doubtful || byStanding(best, match) === 0 || !shareStoredSteps(best, match)
    );
  });
}

/** Returns the match of each traced conversation that clearly belongs to one stored conversation. */
function joinedMatches(matches: readonly Match[]): Match[] {
  const chosen = [...Map.groupBy(matches, ({ traced }) => traced).values()].flatMap((own) => {
    const [best, ...rivals] = own.toSorted(byRank) as [Match, ...Match[]];
    return rivals.some((rival) => byRank(best, rival) === 0 || isMixture(best, rival)) ? [] : [best];
  });
  // Words do not tell which of two tenants' traces belong to a conversation that names neither tenant.
  const byStored = Map.groupBy(chosen, ({ stored }) => stored);
  const isContested = (match: Match): boolean =>
    (byStored.get(match.stored) ?? []).some(
      (other) => areApart(match.traced.words, other.traced.words) && byRank(other, match) <= 0,
    );
  return chosen.filter((match) => match.strength === strengths.certain || !isContested(match));
}

/** Takes the matches that have given either side a twin. */
function staysInDoubt(match: Match, ofStored: Match | undefined, ofTraced: Match | undefined): boolean {
  if (ofStored !== undefined && ofTraced !== undefined) return false;
  const twin = ofStored ?? ofTraced;
  if (twin === undefined) return true;
  // A chat that is stored twice has one stored half. The steps of the other must still not count twice.
  const isSecondCopy = match.strength > strengths.doubtful;
  return match.nearness >= twin.nearness && (isSecondCopy || twin === ofStored);
}

/** The better match comes first. */
function byRank(a: Match, b: Match): number {
  return byStanding(a, b) || b.weight - a.weight;
}

/** Ignores how much of the chat is traced. */
function byStanding(a: Match, b: Match): number {
  return (
    b.strength - a.strength || b.nearness - a.nearness || Number(b.isInterleaved) - Number(a.isInterleaved)
  );
}

function shareStoredSteps(one: Match, other: Match): boolean {
  return [...other.copies.keys()].some((step) => one.copies.has(step));
}

/** Tells if the traces have the turns of two chats, as when two users of one service have sessions of the same id. */
function isMixture(best: Match, rival: Match): boolean {
  const covered = new Set(best.copies.values());
  const own = [...rival.copies.values()].filter((copy) => !covered.has(copy));
  return 2 * own.length >= rival.copies.size;
}
