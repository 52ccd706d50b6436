/**
 * Pairs the steps of a stored conversation with their copies in its traces.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import type { ConversationSource } from "../conversation.ts";
import type { Step as WholeStep } from "../steps.ts";
import { completedSteps, type UsersStep } from "./copied-users.ts";
import { tellsMore } from "./counted-usage.ts";
import { isDistinctive, markAt, type StepMarks } from "./step-marks.ts";
import { alignedByTime } from "./time-alignment.ts";

export interface MarkedStep extends UsersStep, Pick<WholeStep, "kind" | "status" | "tool" | "tokens"> {
  readonly marks: StepMarks;
  readonly timeMs: number;
  /** The halves may have different names for one subagent. */
  readonly agent: string | undefined;
}

export interface HalfSteps<Step extends MarkedStep = MarkedStep> {
  readonly id: string;
  readonly source: ConversationSource | undefined;
  readonly users?: readonly string[];
  readonly steps: readonly Step[];
}

/** Some frameworks store a turn only at its end, and clocks differ. */
const simultaneousMsMax = 5 * 60_000;
const markPositions = Object.values(markAt);

/** Returns the traced copy of each stored step that has one. A traced step is the copy of one stored step at most. */
export function tracedCopies<Step extends MarkedStep>(
  stored: readonly Step[],
  traced: readonly Step[],
): Map<Step, Step> {
  const inOrder = copiesInOrder(stored, traced);
  if (inOrder !== undefined) return inOrder;
  const pairing = new Pairing(stored, traced);
  for (const at of markPositions) pairing.pairEqual(({ marks }) => marks[at]);
  pairing.pairEqual(usageOf, mayBeOneCall);
  pairing.pairQuestions();
  // A stopped call may be nearer in time to a failed attempt than to its own span.
  pairing.pairEqual((step) => (step.status === "error" ? undefined : sortOf(step)), isCopyWithoutMarks);
  pairing.pairEqual(sortOf, isCopyWithoutMarks);
  pairing.pairEqual(({ kind, agent }) => (kind === "tool" ? agent === undefined : undefined), isRenamedTool);
  return pairing.copies;
}

/**
 * Returns the steps of either half that do not count, each with the step that counts in its place. That is the traced one of a pair,
 * unless only the stored one has the tokens or the failure.
 */
export function standIns<Step extends MarkedStep>(
  stored: readonly Step[],
  traced: readonly Step[],
  copies: ReadonlyMap<Step, Step> = tracedCopies(stored, traced),
): Map<Step, Step> {
  const found = new Map<Step, Step>();
  for (const [step, copy] of copies)
    if (tellsMore(step, copy)) found.set(copy, step);
    else found.set(step, copy);
  if (copies.size === traced.length) return found;
  for (const [repeat, question] of repeatedQuestions(stored, traced, copies))
    found.set(repeat, found.get(question) ?? question);
  return found;
}

/** Returns the stored half, then the traced ones by id. The first gives a chat its id. */
export function orderedHalves<Half extends Pick<HalfSteps, "id" | "source">>(
  halves: readonly Half[],
): Half[] {
  const rankOf = ({ source }: Half): number => Number(source === "otel");
  return halves.toSorted((a, b) => rankOf(a) - rankOf(b) || (a.id < b.id ? -1 : 1));
}

/** Returns the steps of a chat as `count` has them, the stored ones first. */
export function joinedSteps<Step extends MarkedStep>(halves: readonly HalfSteps<Step>[]): Step[] {
  const ordered = orderedHalves(halves);
  const stored = ordered.flatMap(({ source, steps }) => (source === "otel" ? [] : steps));
  const traced = ordered.flatMap(({ source, steps }) => (source === "otel" ? steps : []));
  const uncounted = standIns(stored, traced);
  const completed = completedSteps(ordered, uncounted);
  return [...stored, ...traced]
    .filter((step) => !uncounted.has(step))
    .map((step) => completed.get(step) ?? step);
}

export function areSimultaneous(one: MarkedStep, other: MarkedStep): boolean {
  return Math.abs(one.timeMs - other.timeMs) <= simultaneousMsMax;
}

/** Returns undefined for a step without tokens. */
export function usageOf({ tokens }: MarkedStep): string | undefined {
  return tokens !== undefined && tokens.input > 0 ? `${tokens.input} ${tokens.output}` : undefined;
}

/** Tells if the provider has given the two steps different ids. */
export function haveOtherIds({ marks }: MarkedStep, { marks: others }: MarkedStep): boolean {
  return [markAt.responseId, markAt.callId].some((at) => {
    const [one = 0, other = 0] = [marks[at], others[at]];
    return one !== other && isDistinctive(one) && isDistinctive(other);
  });
}

/** The quick way for the usual chat: the traces have each stored step in order, and besides only the work of other agents. */
function copiesInOrder<Step extends MarkedStep>(
  stored: readonly Step[],
  traced: readonly Step[],
): Map<Step, Step> | undefined {
  const copies = new Map<Step, Step>();
  for (const copy of traced) {
    const step = stored[copies.size];
    const isOfSameLevel = (step?.agent === undefined) === (copy.agent === undefined);
    if (step !== undefined && isOfSameLevel && firstMarksAgree(step.marks, copy.marks))
      copies.set(step, copy);
    else if (copy.agent === undefined && copy.kind !== "retrieval") return undefined;
  }
  return copies.size === stored.length ? copies : undefined;
}

/** Compares the first mark that both have. */
function firstMarksAgree(one: StepMarks, other: StepMarks): boolean {
  for (const at of markPositions)
    if (one[at] !== undefined && other[at] !== undefined) return one[at] === other[at];
  return false;
}

class Pairing<Step extends MarkedStep> {
  readonly copies = new Map<Step, Step>();
  readonly #stored: readonly Step[];
  readonly #traced: readonly Step[];
  readonly #freeStored: Set<Step>;
  readonly #freeTraced: Set<Step>;

  constructor(stored: readonly Step[], traced: readonly Step[]) {
    this.#stored = stored;
    this.#traced = traced;
    this.#freeStored = new Set(stored);
    this.#freeTraced = new Set(traced);
  }

  /** Pairs free steps that have the same key. */
  pairEqual(keyOf: (step: Step) => unknown, accepts?: (step: Step, copy: Step) => boolean): void {
    if (this.#isDone) return;
    const candidates = Map.groupBy(this.#freeTraced, keyOf);
    candidates.delete(undefined);
    if (candidates.size === 0) return;
    for (const [key, steps] of Map.groupBy(this.#freeStored, keyOf))
      for (const [step, copy] of alignedByTime(steps, candidates.get(key) ?? []))
        if (accepts?.(step, copy) !== false) this.#pair(step, copy);
  }

  /** Two questions with the same answer are one, although a template or a redaction has changed the words. */
  pairQuestions(): void {
    if (this.#isDone) return;
    const tracedQuestions = questionsByAnswer(this.#traced);
    for (const [answer, question] of questionsByAnswer(this.#stored)) {
      const copy = tracedQuestions.get(this.copies.get(answer) ?? answer);
      if (copy !== undefined && this.#freeStored.has(question) && this.#freeTraced.has(copy))
        this.#pair(question, copy);
    }
  }

  get #isDone(): boolean {
    return this.#freeStored.size === 0 || this.#freeTraced.size === 0;
  }

  #pair(step: Step, copy: Step): void {
    this.copies.set(step, copy);
    this.#freeStored.delete(step);
    this.#freeTraced.delete(copy);
  }
}

function questionsByAnswer<Step extends MarkedStep>(steps: readonly Step[]): Map<Step, Step> {
  const questions = new Map<Step, Step>();
  let question: Step | undefined;
  for (const step of steps) {
    if (step.agent !== undefined || step.kind === "retrieval") continue;
    if (step.kind === "model" && question !== undefined) questions.set(step, question);
    question = step.kind === "user" ? step : undefined;
  }
  return questions;
}

function sortOf({ kind, agent, tool }: MarkedStep): string {
  return `${kind} ${agent === undefined} ${tool}`;
}

function mayBeOneCall(step: MarkedStep, copy: MarkedStep): boolean {
  return !haveOtherIds(step, copy) && (isBlank(step) || isBlank(copy) || areSimultaneous(step, copy));
}

/** A traced tool call without an id has one that the reader has made up. */
function isCopyWithoutMarks(step: MarkedStep, copy: MarkedStep): boolean {
  if (!areSimultaneous(step, copy) || haveOtherIds(step, copy)) return false;
  if (step.kind === "tool") return true;
  // A failure hides the words of its step, and the other half may have those words without the failure.
  const hidesText = step.tokens === undefined && (step.status === "error" || copy.status === "error");
  return !haveOtherUsage(step, copy) && (hidesText || lacksText(step) || lacksText(copy));
}

/** Sources disagree on whether cached tokens are a part of the input, so that decides only if the span lacks the output. */
function haveOtherUsage({ tokens: stored }: MarkedStep, { tokens: traced }: MarkedStep): boolean {
  if (stored === undefined || traced === undefined || stored.output === traced.output) return false;
  return traced.output > 0 || stored.input !== traced.input;
}

/** The span of a handoff is not named after its tool. */
function isRenamedTool(step: MarkedStep, copy: MarkedStep): boolean {
  return copy.tool?.startsWith("handoff") === true && isCopyWithoutMarks(step, copy);
}

function lacksText({ marks }: MarkedStep): boolean {
  return marks[markAt.text] === undefined;
}

function haveSameText(one: MarkedStep, other: MarkedStep): boolean {
  return !lacksText(one) && one.marks[markAt.text] === other.marks[markAt.text];
}

function isBlank(step: MarkedStep): boolean {
  return lacksText(step) && step.marks[markAt.callId] === undefined;
}

/** Returns the stored question for each traced one that only repeats it. */
export function repeatedQuestions<Step extends MarkedStep>(
  stored: readonly Step[],
  traced: readonly Step[],
  copies: ReadonlyMap<Step, Step>,
): Map<Step, Step> {
  const unpaired = new Set(traced.filter(({ kind }) => kind === "user")).difference(new Set(copies.values()));
  if (unpaired.size === 0) return new Map();
  return new Map([...repeatsByTime(stored, unpaired), ...repeatsByAnswer(stored, traced, copies, unpaired)]);
}

/**
 * In traces without text, each call of a model may seem to answer a question of its own. So may each repetition of a failed request,
 * which has no id or words to be paired by.
 */
function* repeatsByTime<Step extends MarkedStep>(
  stored: readonly Step[],
  unpaired: ReadonlySet<Step>,
): Generator<[Step, Step]> {
  const questions = stored.filter(({ kind }) => kind === "user");
  const endMs = stored.at(-1)?.timeMs ?? 0;
  const failed = new Set(
    [...questionsByCall(stored)].flatMap(([{ status }, question]) => (status === "error" ? [question] : [])),
  );
  for (const step of unpaired) {
    const next = firstIndexWhere(questions.length, (at) => (questions[at] as Step).timeMs > step.timeMs);
    const question = questions[next - 1];
    if (question === undefined || step.timeMs > endMs) continue;
    if (lacksText(step) || (failed.has(question) && haveSameText(step, question))) yield [step, question];
  }
}

/** Traces cannot always tell a regeneration from the same words said again. The stored answer's own question can. */
function* repeatsByAnswer<Step extends MarkedStep>(
  stored: readonly Step[],
  traced: readonly Step[],
  copies: ReadonlyMap<Step, Step>,
  unpaired: ReadonlySet<Step>,
): Generator<[Step, Step]> {
  const tracedQuestions = questionsByCall(traced);
  for (const [call, question] of questionsByCall(stored)) {
    const repeat = tracedQuestions.get(copies.get(call) ?? call);
    if (repeat !== undefined && unpaired.has(repeat) && haveSameText(repeat, question))
      yield [repeat, question];
  }
}

/** Has every call of a turn, because the first may be a failed attempt that only the traces have. */
function questionsByCall<Step extends MarkedStep>(steps: readonly Step[]): Map<Step, Step> {
  const questions = new Map<Step, Step>();
  let question: Step | undefined;
  for (const step of steps) {
    if (step.agent !== undefined) continue;
    if (step.kind === "user") question = step;
    else if ((step.kind === "model" || step.kind === "run") && question !== undefined)
      questions.set(step, question);
  }
  return questions;
}
