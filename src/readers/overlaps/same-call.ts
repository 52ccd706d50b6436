/**
 * Decides if two conversations have a record of the same call of a model, and which of them counts. Caches and mock models repeat
 * ids, so the time must agree too, and within one service the tokens and the model.
 *
 * @module
 */

import type { StepRow } from "../rows/step-rows.ts";
import { markAt } from "../twins/step-marks.ts";
import { haveOtherIds } from "../twins/step-pairs.ts";
import {
  apartMsMax,
  hasResponse,
  isUnfinished,
  roundingMs,
  type Telling,
  type ToldCall,
  usageNameOf,
} from "./telling.ts";

export interface CallPair {
  readonly own: ToldCall;
  readonly other: ToldCall;
  /** True if `own` counts. */
  readonly isOwnRicher: boolean;
}

export type CallRecord = readonly [Telling, ToldCall];

/** Tells if an outer call has further inner calls, and this one is not its own. */
export type AmbiguityTest = (outer: CallRecord, inner: CallRecord) => boolean;

/** Each call is in at most one pair, except a failure around several failed attempts. */
export function callPairsOf(own: Telling, other: Telling, isAmbiguous: AmbiguityTest): CallPair[] {
  const pairs: CallPair[] = [];
  if (!mayShareCalls(own, other)) return pairs;
  const paired = new Set<StepRow>();
  const isFree = (call: ToldCall): boolean =>
    !paired.has(call.step) || (call.layer === "outer" && !hasResponse(call));
  const isCertain = (call: ToldCall, copy: ToldCall): boolean => {
    if (call.layer === "outer") return !isAmbiguous([own, call], [other, copy]);
    return copy.layer !== "outer" || !isAmbiguous([other, copy], [own, call]);
  };
  for (const name of (own.calls.size <= other.calls.size ? own : other).calls.keys())
    for (const call of own.calls.get(name) ?? [])
      for (const copy of other.calls.get(name) ?? []) {
        if (!isFree(call)) break;
        if (!isFree(copy) || !isSameCall(own, call, other, copy) || !isCertain(call, copy)) continue;
        paired.add(call.step).add(copy.step);
        pairs.push({ own: call, other: copy, isOwnRicher: isRicher(own, call, other, copy) });
      }
  return pairs;
}

/** Returns the calls of `other` that fit a call by time and tokens. */
export function fittingCallsOf([own, call]: CallRecord, other: Telling): ToldCall[] {
  if (own.row.id === other.row.id || !mayShareCalls(own, other)) return [];
  const alike = other.calls.get(usageNameOf(call.step)) ?? [];
  return alike.filter((copy) => copy.layer !== call.layer && isSameCall(own, call, other, copy));
}

/** Returns the positions of the failed attempts that one trace has before a call, within the time of that call's other record. */
export function attemptsBefore([{ row }, { step, position }]: CallRecord, outer: CallRecord): number[] {
  return failuresBefore(row.steps, position).filter((at) => {
    const attempt = row.steps[at] ?? step;
    return (
      attempt.contextId === step.contextId && (isWithin(attempt, outer[1].step) || hasAttempt(outer, attempt))
    );
  });
}

/** A gateway may copy its spans into its client's trace. */
export function hasAttempt([{ row }, { position }]: CallRecord, { timeMs }: StepRow): boolean {
  return failuresBefore(row.steps, position).some((at) => row.steps[at]?.timeMs === timeMs);
}

/** Returns the positions of the failed calls just before a step, in order. */
export function failuresBefore(steps: readonly StepRow[], position: number): number[] {
  let start = position;
  while (steps[start - 1]?.kind === "model" && steps[start - 1]?.status === "error") start -= 1;
  return Array.from({ length: position - start }, (_, nth) => start + nth);
}

/** Tells if two inner calls cannot both belong to one outer call. */
export function areRivals([one, call]: CallRecord, [other, copy]: CallRecord): boolean {
  return call !== copy && hasResponse(copy) && !isSameCall(one, call, other, copy);
}

export function areStrangers({ row: { users } }: Telling, { row: { users: others } }: Telling): boolean {
  return users.length > 0 && others.length > 0 && !users.some((user) => others.includes(user));
}

/** One service tells a call in one of its conversations. */
function mayShareCalls(one: Telling, other: Telling): boolean {
  if (one.side === "stored" || other.side === "stored") return one.side === "lone" || other.side === "lone";
  if (one.tracePrefix !== other.tracePrefix) return false;
  return one.side === "lone" || other.side === "lone" || one.service !== other.service;
}

function isSameCall(one: Telling, call: ToldCall, other: Telling, copy: ToldCall): boolean {
  const [a, b] = [call.step, copy.step];
  // While a trace is joining its conversation, both have a row.
  if (a.contextId === b.contextId) return false;
  const hasOtherId = haveOtherIds(a, b);
  // Each gateway gives a failed request an id of its own.
  if (hasOtherId && (one.service === other.service || hasResponse(call) || hasResponse(copy))) return false;
  const records: [CallRecord, CallRecord] = [
    [one, call],
    [other, copy],
  ];
  if (call.id === undefined || copy.id === undefined || hasOtherId)
    return call.layer !== copy.layer && isLayerOf(...(call.layer === "inner" ? records : reversed(records)));
  const isStored = one.side === "stored" || other.side === "stored";
  if (isStored ? Math.abs(a.timeMs - b.timeMs) > apartMsMax : !runTogether(a, b)) return false;
  // A gateway's clients know a model by another name, and may only estimate the tokens.
  if (one.service !== other.service && agreeingCounts(a, b) === 2) return true;
  if (one.service !== other.service && !isStored && !differ(...records)) return true;
  return agreeingCounts(a, b) !== 0 && haveSameModel(a, b);
}

function reversed<Item>([one, other]: readonly [Item, Item]): [Item, Item] {
  return [other, one];
}

/** Takes two calls with equal tokens, or two failures, that no id joins. */
function isLayerOf(inner: CallRecord, outer: CallRecord): boolean {
  const [[within, { step, needsOtherService }], [around, outerCall]] = [inner, outer];
  const [outerStep, isBetweenGateways] = [outerCall.step, outerCall.needsOtherService === true];
  if (!isWithin(step, outerStep) || differ(inner, outer)) return false;
  if (!isUnfinished(step) || within.service === around.service)
    return needsOtherService !== true && !isBetweenGateways && haveSameModel(step, outerStep);
  // In an outage, the chats of two applications fail side by side.
  const question = questionOf(inner);
  const isOfOneUser = within.row.users.some((user) => around.row.users.includes(user));
  const isOfOneQuestion = Boolean(question) && question === questionOf(outer);
  return (within.side === "lone" && !isBetweenGateways) || isOfOneUser || isOfOneQuestion;
}

function differ(one: CallRecord, other: CallRecord): boolean {
  return haveOtherUsers(one, other) || haveOtherTexts(one, other);
}

/** In a conversation of several people, each step names its own. */
function haveOtherUsers([one, { step: a }]: CallRecord, [other, { step: b }]: CallRecord): boolean {
  return a.user && b.user ? a.user !== b.user : areStrangers(one, other);
}

/** Compares the questions and the answers, as far as both have them. */
function haveOtherTexts(one: CallRecord, other: CallRecord): boolean {
  const others = textsOf(other);
  return textsOf(one).some((mark, at) => Boolean(mark) && Boolean(others[at]) && mark !== others[at]);
}

/** Returns the marks of the question and the answer. */
function textsOf([{ row }, { step, position }]: CallRecord): (number | undefined)[] {
  const before = row.steps[position - 1];
  return [before?.kind === "user" ? before.marks[markAt.text] : undefined, step.marks[markAt.text]];
}

/** Returns the mark of the question, which all attempts after it share. */
function questionOf([telling, call]: CallRecord): number | undefined {
  const [position = call.position] = failuresBefore(telling.row.steps, call.position);
  return textsOf([telling, { ...call, position }])[0];
}

function runTogether(a: StepRow, b: StepRow): boolean {
  if (a.timeMs === b.timeMs) return true;
  return startOf(a) < b.timeMs && startOf(b) < a.timeMs && Math.abs(a.timeMs - b.timeMs) <= apartMsMax;
}

function isWithin(inner: StepRow, outer: StepRow): boolean {
  if (haveSameExactTimes(inner, outer)) return false;
  const lateMs = outer.timeMs - inner.timeMs;
  return startOf(inner) >= startOf(outer) - roundingMs && lateMs >= -roundingMs && lateMs <= apartMsMax;
}

/** A span around another takes longer, unless both are rounded to milliseconds. Equal times come from a replayed recording. */
function haveSameExactTimes(a: StepRow, b: StepRow): boolean {
  return a.restNs !== 0 && a.restNs === b.restNs && a.timeMs === b.timeMs && a.durationMs === b.durationMs;
}

/** The time of a call is that of its end. */
function startOf({ timeMs, restNs, durationMs = 0 }: StepRow): number {
  return Math.floor(timeMs + restNs / 1e6 - durationMs + 1e-3);
}

/** Tracers differ in whether they count cached and reasoning tokens. Returns undefined if one has no tokens. */
export function agreeingCounts({ tokens: a }: StepRow, { tokens: b }: StepRow): number | undefined {
  if (a === undefined || b === undefined || a.input + a.output === 0 || b.input + b.output === 0)
    return undefined;
  const hasSameInput = a.input === b.input;
  const hasSameOutput = a.output === b.output;
  if (hasSameInput && hasSameOutput) return 2;
  const hasOtherCache = [a, b].some(
    ({ input, cached, cacheWritten }) => input === 0 || cached || cacheWritten,
  );
  const hasOtherReasoning = [a, b].some(({ output, reasoning }) => output === 0 || reasoning);
  return Number((hasSameOutput && hasOtherCache) || (hasSameInput && hasOtherReasoning));
}

function haveSameModel({ model: a }: StepRow, { model: b }: StepRow): boolean {
  return a === undefined || b === undefined || plainNameOf(a) === plainNameOf(b);
}

/** Returns a model's name without its provider and its date. */
function plainNameOf(model: string): string {
  return model
    .toLowerCase()
    .replace(/^.*[/:](?=[a-z].*-)/, "")
    .replace(/[-@](?:\d{4}-?\d\d-?\d\d|\d{4}|latest)$/, "");
}

/** Among equals the outer span counts, which is the application's. */
function isRicher(one: Telling, call: ToldCall, other: Telling, copy: ToldCall): boolean {
  const rankOf = ({ side, hasText, row }: Telling, { step, position }: ToldCall): number[] => {
    // The trace of a stream's request may have only the question.
    const hasAnswer = Boolean(step.marks[markAt.text]) || row.steps[position + 1]?.kind === "tool";
    return [side !== "lone", hasText, row.users.length > 0, hasAnswer, step.durationMs ?? 0].map(Number);
  };
  const ofOther = rankOf(other, copy);
  const lead = rankOf(one, call)
    .map((value, at) => value - (ofOther[at] ?? 0))
    .find((difference) => difference !== 0);
  return lead === undefined ? one.row.id < other.row.id : lead > 0;
}
