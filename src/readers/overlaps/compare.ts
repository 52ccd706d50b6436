/**
 * Compares a conversation with another. The order of their arrival does not matter.
 *
 * @module
 */

import type { StepRow } from "../rows/step-rows.ts";
import { changed } from "../twins/counted-usage.ts";
import { markAt } from "../twins/step-marks.ts";
import { haveOtherIds } from "../twins/step-pairs.ts";
import type { Addition, Overlap } from "./overlap.ts";
import {
  agreeingCounts,
  type AmbiguityTest,
  areStrangers,
  attemptsBefore,
  type CallPair,
  callPairsOf,
  type CallRecord,
  failuresBefore,
  hasAttempt,
} from "./same-call.ts";
import type { Telling } from "./telling.ts";

interface Findings {
  readonly copies: number[];
  readonly additions: Addition[];
  readonly contexts: Set<string>;
  distanceMs: number;
}

/** A step of a conversation with its position. */
type Placed = readonly [number, StepRow];

/** A caller may be unable to read the first. */
const overlapsPerStepMax = 2;

/** Returns undefined if the other conversation does not change the sums of `own`. */
export function overlapOf(own: Telling, other: Telling, isAmbiguous: AmbiguityTest): Overlap | undefined {
  if (own.row.id === other.row.id || own.tenant !== other.tenant) return undefined;
  const found: Findings = { copies: [], additions: [], contexts: new Set(), distanceMs: 0 };
  const pairs = callPairsOf(own, other, isAmbiguous);
  for (const pair of pairs) addCall(found, own, other, pair);
  if (pairs.length === 0 && mayBeOneChat(own, other)) {
    addRepeatedHistory(found, own, other);
    addLaterResults(found, own, other);
  }
  if (found.copies.length + found.additions.length === 0) return undefined;
  const copies = [...new Set(found.copies)].sort((a, b) => a - b);
  return {
    id: other.row.id,
    contexts: [...found.contexts].sort(),
    copies,
    additions: found.additions,
    isSameCall: pairs.length > 0,
    isWhole: copies.length === own.row.steps.length,
    hasOwnUser: own.row.users.some((user) => !other.row.users.includes(user)),
    distanceMs: found.distanceMs,
  };
}

/** Keeps the best few for each step, because many chats have the same canned answer. Returns undefined for none. */
export function bestOverlaps(overlaps: readonly Overlap[]): Overlap[] | undefined {
  const counts = new Map<string, number>();
  const kept = overlaps.toSorted(byWorth).filter(({ copies, additions, isSameCall }) => {
    const places = [
      ...copies.map(String),
      ...additions.map(({ position, isAttempt }) => `${isAttempt ? "<" : "+"}${position}`),
    ];
    // Only the nearest history tells the result of this very call.
    const isFull = (place: string): boolean =>
      (counts.get(place) ?? 0) >= (isSameCall || !place.startsWith("+") ? overlapsPerStepMax : 1);
    if (places.every(isFull)) return false;
    for (const place of new Set(places)) counts.set(place, (counts.get(place) ?? 0) + 1);
    return true;
  });
  return kept.length === 0 ? undefined : kept;
}

function byWorth(a: Overlap, b: Overlap): number {
  return (
    Number(b.isSameCall) - Number(a.isSameCall) ||
    b.copies.length - a.copies.length ||
    a.distanceMs - b.distanceMs ||
    (a.id < b.id ? -1 : 1)
  );
}

/** The question, the history and the tool calls of an answer count where the answer does. */
function addCall(found: Findings, own: Telling, other: Telling, pair: CallPair): void {
  const [{ steps }, { step, position }, copy] = [own.row, pair.own, pair.other.step];
  const tools = pairedTools(toolsAfter(steps, position), toolsAfter(other.row.steps, pair.other.position));
  if (pair.isOwnRicher) {
    const facts = factsOfCall(step, copy, own.side !== "stored" && own.service !== other.service);
    if (facts !== undefined) addFacts(found, position, facts);
    addAttempts(found, [own, pair.own], [other, pair.other]);
    return addResults(found, tools);
  }
  found.contexts.add(copy.contextId);
  found.copies.push(position, ...tools.map(([[at]]) => at));
  found.copies.push(...attemptsBefore([own, pair.own], [other, pair.other]));
  // Failed attempts may lie between a question and its answer.
  let [start = position] = failuresBefore(steps, position);
  while (start > 0 && steps[start - 1]?.kind !== "model") start -= 1;
  for (const [nth, { kind, durationMs }] of steps.slice(start, position).entries())
    if (kind === "user" || (kind === "tool" && start === 0 && durationMs === undefined))
      found.copies.push(start + nth);
}

/** Each attempt of a gateway is a call, which counts in the conversation of its client. */
function addAttempts({ additions, contexts }: Findings, outer: CallRecord, inner: CallRecord): void {
  for (const at of attemptsBefore(inner, outer)) {
    const copy = inner[0].row.steps[at];
    if (copy === undefined || hasAttempt(outer, copy) || additions.some((each) => each.copy === copy))
      continue;
    additions.push({ position: outer[1].position, copy, isAttempt: true });
    contexts.add(copy.contextId);
  }
}

/** A gateway's bill and tokens win over those that its client has estimated. */
function factsOfCall(step: StepRow, copy: StepRow, isOtherService: boolean): StepRow | undefined {
  const isGateway = isOtherService && (copy.durationMs ?? 0) <= (step.durationMs ?? 0);
  const takesCost = step.isCostInTotal !== true && (step.cost === undefined || isGateway);
  const cost = takesCost && copy.cost !== step.cost ? copy.cost : undefined;
  const takesTokens = agreeingCounts(step, copy) === 0 ? isGateway : detailOf(copy) > detailOf(step);
  const tokens = takesTokens ? copy.tokens : undefined;
  const hasNews = (cost ?? tokens) !== undefined || (step.model === undefined && copy.model !== undefined);
  return hasNews ? changed(copy, { cost, tokens }) : undefined;
}

/** Counts the kinds of tokens that a call tells. */
function detailOf({ tokens }: StepRow): number {
  if (tokens === undefined) return 0;
  const details = [tokens.cached, tokens.cacheWritten, tokens.reasoning, tokens.extras].filter(Boolean);
  return 5 * [tokens.input, tokens.output].filter(Boolean).length + details.length;
}

function mayBeOneChat(one: Telling, other: Telling): boolean {
  return one.tracePrefix === other.tracePrefix && !areStrangers(one, other);
}

/** The history of `own` counts in the conversation that gave its answer, and in those before that. */
function addRepeatedHistory(found: Findings, own: Telling, earlier: Telling): void {
  const stepCount = repeatedStepCount(own, earlier);
  const answer = earlier.row.steps.findLast(({ kind }) => kind === "model");
  if (stepCount === 0 || answer === undefined) return;
  for (let position = 0; position < stepCount; position += 1) found.copies.push(position);
  found.contexts.add(answer.contextId);
  found.distanceMs = Math.abs(endOfHistory(own, stepCount) - answer.timeMs);
}

/** A tool that has no span tells its result in the next history. */
function addLaterResults(found: Findings, own: Telling, later: Telling): void {
  const stepCount = repeatedStepCount(later, own);
  const { steps } = own.row;
  const position = steps.findLastIndex(({ kind }) => kind === "model");
  const asked = stepCount === 0 ? [] : toolsAfter(steps, position);
  const distanceMs = endOfHistory(later, stepCount) - (steps[position]?.timeMs ?? 0);
  if (asked.length === 0 || distanceMs < 0) return;
  const told = [...later.row.steps.slice(0, stepCount).entries()].slice(-asked.length);
  addResults(found, pairedTools(asked, told));
  found.distanceMs = distanceMs;
}

function repeatedStepCount({ row }: Telling, { row: earlier }: Telling): number {
  const repeated = row.history?.repeated.find(({ mark }) => mark === earlier.history?.lastAnswer);
  // While a trace is joining its conversation, both have a row.
  const isOwn = (): boolean => earlier.members.includes(row.id) || row.members.includes(earlier.id);
  return repeated === undefined || isOwn() ? 0 : Math.min(repeated.stepCount, row.steps.length);
}

function endOfHistory({ row }: Telling, stepCount: number): number {
  return row.steps[stepCount - 1]?.timeMs ?? 0;
}

/** Returns the tool calls that the answer at a position has asked for. */
function toolsAfter(steps: readonly StepRow[], position: number): Placed[] {
  const tools: Placed[] = [];
  for (let at = position + 1, step = steps[at]; step?.kind === "tool"; step = steps[++at])
    tools.push([at, step]);
  return tools;
}

/** Takes two tellings of the tool calls of one answer. */
function pairedTools(tools: readonly Placed[], others: readonly Placed[]): [Placed, StepRow][] {
  const byName = Map.groupBy(
    others.map(([, step]) => step),
    ({ kind, tool }) => kind === "tool" && tool,
  );
  return tools.flatMap((placed): [Placed, StepRow][] => {
    const [, step] = placed;
    const open = byName.get(step.tool) ?? [];
    const sameId = open.findIndex(({ marks }) => marks[markAt.callId] === step.marks[markAt.callId]);
    const at = sameId >= 0 ? sameId : open.findIndex((each) => !haveOtherIds(step, each));
    return at < 0 ? [] : open.splice(at, 1).map((copy) => [placed, copy]);
  });
}

function addResults(found: Findings, tools: readonly [Placed, StepRow][]): void {
  for (const [[position, { status }], copy] of tools)
    if (status === "pending" && copy.status !== "pending") addFacts(found, position, copy);
}

function addFacts({ additions, contexts }: Findings, position: number, copy: StepRow): void {
  additions.push({ position, copy });
  contexts.add(copy.contextId);
}
