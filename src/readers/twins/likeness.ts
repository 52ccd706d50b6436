/**
 * Tells from their steps alone whether a stored and a traced conversation are one chat.
 *
 * @module
 */

import { failureMark, hasText, isDistinctive, markAt } from "./step-marks.ts";
import { areSimultaneous, haveOtherIds, type MarkedStep, tracedCopies, usageOf } from "./step-pairs.ts";

type Pair = readonly [step: MarkedStep, copy: MarkedStep];

export interface Likeness {
  /** `certain`: they share an id that a provider has drawn. `alike`: their words, tokens or times agree. */
  readonly verdict: "certain" | "alike" | "unknown" | "different";
  readonly copies: ReadonlyMap<MarkedStep, MarkedStep>;
  /** The sum of `weightOf` over the pairs. */
  readonly weight: number;
  readonly isSimultaneous: boolean;
  /** True if a step was traced while its own turn or chat was being stored. */
  readonly isInterleaved: boolean;
}

/** Outweighs the words of any one turn. */
const uniqueIdWeight = 100;

/** `isNamedAlike` tells that the application has given both halves the same user, and an id that is random or that user's own. */
export function likenessOf(
  stored: readonly MarkedStep[],
  traced: readonly MarkedStep[],
  isNamedAlike = false,
): Likeness {
  const copies = tracedCopies(stored, traced);
  const pairs = [...copies];
  const facts = {
    copies,
    weight: pairs.reduce((sum, pair) => sum + weightOf(pair), 0),
    isSimultaneous: pairs.some((pair) => areSimultaneous(...pair)),
    isInterleaved: areInterleaved(pairs),
  };
  return {
    ...facts,
    verdict: pairs.some(sharesUniqueId) ? "certain" : verdictOn(stored, traced, facts, isNamedAlike),
  };
}

/** Returns how much a pair says about the chat: 0 for a greeting or a counter. */
export function weightOf(pair: Pair): number {
  if (sharesUniqueId(pair)) return uniqueIdWeight;
  const usage = usageOf(pair[0]);
  const sharesUsage = usage !== undefined && usage === usageOf(pair[1]) && !hasOtherText(pair);
  return Number(sharesUsage) + Number(isDistinctive(sharedMark(pair, markAt.text) ?? 0));
}

function verdictOn(
  stored: readonly MarkedStep[],
  traced: readonly MarkedStep[],
  { copies, weight, isSimultaneous, isInterleaved }: Omit<Likeness, "verdict">,
  isNamedAlike: boolean,
): Likeness["verdict"] {
  const pairs = [...copies];
  const conflicts =
    textConflicts(stored, traced, pairs, isNamedAlike) + pairs.filter((pair) => haveOtherIds(...pair)).length;
  if (weight >= 2 && weight > 2 * conflicts) return "alike";
  if (conflicts > 0) return weight >= Math.max(2, conflicts) ? "unknown" : "different";
  const agreeing = pairs.filter(agreesInAnyMark).length;
  if (weight + agreeing + Number(isSimultaneous) >= 3 || (weight > 0 && isSimultaneous)) return "alike";
  const hasAnswer = pairs.some(([{ kind }]) => kind === "model");
  return (isInterleaved && hasAnswer) || (isNamedAlike && isSimultaneous) ? "alike" : "unknown";
}

/**
 * Counts the places at which the halves say different things. Texts that only one half has at a place do not count: tracing may
 * begin late or sample, and either half may be ahead. In halves that are named alike, a repeated question is a regeneration.
 */
function textConflicts(
  stored: readonly MarkedStep[],
  traced: readonly MarkedStep[],
  pairs: readonly Pair[],
  isNamedAlike: boolean,
): number {
  const equal = pairs.filter((pair) => hasText(pair[0]) && sharedMark(pair, markAt.text) !== undefined);
  const anchors = new Map(equal.flatMap((pair) => pair.map((step) => [step, pair] as const)));
  const lonelyTextsOf = (steps: readonly MarkedStep[]): Map<Pair | undefined, number> => {
    const counts = new Map<Pair | undefined, number>();
    let anchor: Pair | undefined;
    const isRepeated = ({ kind, marks }: MarkedStep): boolean =>
      isNamedAlike && kind === "user" && marks[markAt.text] === anchor?.[0].marks[markAt.text];
    for (const step of steps)
      if (anchors.has(step)) anchor = anchors.get(step);
      else if (hasText(step) && step.agent === undefined && !isRepeated(step))
        counts.set(anchor, (counts.get(anchor) ?? 0) + 1);
    return counts;
  };
  const tracedCounts = lonelyTextsOf(traced);
  let conflicts = 0;
  for (const [anchor, count] of lonelyTextsOf(stored))
    conflicts += Math.min(count, tracedCounts.get(anchor) ?? 0);
  return conflicts;
}

function areInterleaved(pairs: readonly Pair[]): boolean {
  const firstMs = pairs.reduce((least, [{ timeMs }]) => Math.min(least, timeMs), Infinity);
  const lastMs = pairs.reduce((most, [{ timeMs }]) => Math.max(most, timeMs), 0);
  return pairs.some(
    ([step, copy]) => firstMs < copy.timeMs && copy.timeMs < lastMs && areSimultaneous(step, copy),
  );
}

function sharesUniqueId(pair: Pair): boolean {
  return [markAt.responseId, markAt.callId].some((at) => isDistinctive(sharedMark(pair, at) ?? 0));
}

/** The id of a tool call counts at the tool's step alone. */
function agreesInAnyMark(pair: Pair): boolean {
  const [step, copy] = pair;
  if (step.kind === "tool") return step.tool === copy.tool && sharedMark(pair, markAt.callId) !== undefined;
  return (
    (sharedMark(pair, markAt.responseId) ?? sharedMark(pair, markAt.text) ?? failureMark) !== failureMark
  );
}

function hasOtherText(pair: Pair): boolean {
  return pair.every(hasText) && sharedMark(pair, markAt.text) === undefined;
}

function sharedMark([step, copy]: Pair, at: number): number | undefined {
  const mark = step.marks[at];
  return mark === copy.marks[at] ? mark : undefined;
}
