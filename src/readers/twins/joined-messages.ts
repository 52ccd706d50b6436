/**
 * The messages of a chat that is stored and traced, each once. A message that both halves have keeps its stored words and entry, and
 * gets the traced facts. So each text stays a quotation of the entry that its message names.
 *
 * @module
 */

import type { Conversation, PlacedMessage } from "../conversation.ts";
import { isMissingAnswer } from "../endings.ts";
import { isStandIn } from "../formats/otel/turns/wording.ts";
import { type Message, noticeOf, type Part } from "../message.ts";
import { messagesOfStep, type Step, stepsOf } from "../steps.ts";
import { isStoppedCall, tellsStop } from "../stops.ts";
import { isFailure } from "../turns.ts";
import { type CostedStep, withCopiedUsage } from "./counted-usage.ts";
import { labelsOfBothHalves } from "./joined-labels.ts";
import { type Ending, joinedEnding } from "./joined-ending.ts";
import { marksOf } from "./step-marks.ts";
import { type MarkedStep, repeatedQuestions, standIns, tracedCopies } from "./step-pairs.ts";

type Told = Pick<Conversation, "source" | "messages">;
export type PairedStep = Step & MarkedStep;

export function markedStepsOf(conversation: Told): PairedStep[] {
  return stepsOf(conversation).map(marked);
}

function marked(step: Step): PairedStep {
  return {
    ...step,
    marks: marksOf(step),
    timeMs: Number((step.message.timeNs ?? 0n) / 1_000_000n),
    agent: (step.request ?? step.message).agent,
  };
}

export function joinedMessages(stored: Told, traced: Told): PlacedMessage[] {
  const [storedSteps, tracedSteps] = [markedStepsOf(stored), markedStepsOf(traced)];
  const copies = tracedCopies(storedSteps, tracedSteps);
  const uncounted = standIns(storedSteps, tracedSteps, copies);
  const completed = withCopiedUsage(uncounted, tracedSteps);
  const countedFor = (step: PairedStep): CostedStep => {
    const counted = uncounted.get(step) ?? step;
    return completed.get(counted) ?? counted;
  };
  const join = new MessageJoin(stored.messages, traced.messages);
  for (const [step, copy] of copies)
    if (step.kind === "tool") join.pairTools(step, copy);
    else join.pairMessages(step, copy, countedFor(step));
  const paired = new Set(copies.values());
  const stoppedCalls = tracedSteps.filter((step) => isStoppedCall(step) && !paired.has(step));
  if (stoppedCalls.length > 0)
    for (const [stop, call] of tracedCopies(bareStopsOf(stored, storedSteps), stoppedCalls))
      join.pairMessages(stop, call, call);
  const beforeFailures = callsBeforeFailures(tracedSteps);
  for (const [step, copy] of copies) if (beforeFailures.has(copy)) join.omitFailure(step);
  for (const [repeat, question] of repeatedQuestions(storedSteps, tracedSteps, copies))
    join.pairMessages(question, repeat, countedFor(question));
  join.omitRepeats(
    new Set(tracedSteps.flatMap((step) => (step.kind === "tool" ? [] : messagesOfStep(step)))),
  );
  return join.messages();
}

/** A store has no step for an answer that was stopped before its first word. Returns the steps that such answers would have. */
function bareStopsOf({ messages }: Told, steps: readonly Step[]): PairedStep[] {
  const ofSteps = new Set(steps.flatMap(messagesOfStep));
  return messages
    .filter((message) => hasOnlyNotices(message) && tellsStop(message) && !ofSteps.has(message))
    .map((message) => marked({ kind: "model", status: "ok", message }));
}

/** Returns the calls of models that succeeded, in turns whose next call failed. A store may tell that failure as theirs. */
function callsBeforeFailures(traced: readonly PairedStep[]): Set<PairedStep> {
  const main = traced.filter(
    ({ kind, agent }) => agent === undefined && (kind === "user" || kind === "model"),
  );
  return new Set(
    main.filter(
      ({ kind, status }, at) => kind === "model" && status === "ok" && main[at + 1]?.status === "error",
    ),
  );
}

class MessageJoin {
  readonly #stored: readonly PlacedMessage[];
  readonly #traced: readonly PlacedMessage[];
  readonly #positions: ReadonlyMap<PlacedMessage, number>;
  /** The position of the stored message that a traced one repeats. */
  readonly #anchors = new Map<PlacedMessage, number>();
  /** By the stored message. */
  readonly #tracedCopies = new Map<PlacedMessage, PlacedMessage[]>();
  readonly #changedFacts = new Map<PlacedMessage, Partial<PlacedMessage>>();
  /** By message, because traced messages share equal parts. An omitted part has undefined. */
  readonly #changedParts = new Map<PlacedMessage, Map<Part, Part | undefined>>();
  /** The stored name of each traced subagent. */
  readonly #agents = new Map<string | undefined, string>();

  constructor(stored: readonly PlacedMessage[], traced: readonly PlacedMessage[]) {
    this.#stored = stored;
    this.#traced = traced;
    this.#positions = new Map(stored.map((message, at) => [message, at]));
  }

  /** The third argument is the step that the sums count for the two. */
  pairMessages(step: PairedStep, copy: PairedStep, { tokens, cost }: CostedStep): void {
    const pieces = messagesOfStep(step);
    const withTokens = pieces.find((piece) => piece.tokens !== undefined) ?? step.message;
    const withCost = pieces.find((piece) => piece.cost !== undefined) ?? withTokens;
    const [model, durationMs] = [copy.model ?? step.model, copy.durationMs ?? step.durationMs];
    this.#changedFacts.set(withTokens, { model, tokens, durationMs });
    this.#changedFacts.set(withCost, { ...this.#changedFacts.get(withCost), cost });
    if (step.agent !== undefined && copy.agent !== undefined) this.#agents.set(copy.agent, step.agent);
    const ending = joinedEnding(step, copy) ?? step;
    this.#setEnding(step, ending);
    const hasReasoning = pieces.some(({ parts }) => parts.some(({ kind }) => kind === "reasoning"));
    const isNew = (part: Part): boolean =>
      part.kind === "notice"
        ? part.isError === true &&
          step.status !== "error" &&
          ending.error === step.error &&
          !isMissingAnswer(copy)
        : part.kind === "reasoning" && !hasReasoning;
    for (const message of messagesOfStep(copy)) {
      this.#anchor(message, step.message);
      this.#omit(message, isNew);
    }
  }

  /** The stored answer gets the reason, and the failure by that reason, that the pair has. */
  #setEnding(step: PairedStep, { finish, error }: Ending): void {
    const last = step.continuation?.at(-1) ?? step.message;
    if (finish === step.finish && error === step.error) return;
    const isKept = (part: Part): boolean => error === step.error || !isFailure(part);
    const failure = error === undefined || error === step.error ? [] : noticeOf(error, true).parts;
    const parts = [...last.parts.filter(isKept), ...failure];
    this.#changedFacts.set(last, { ...this.#changedFacts.get(last), finish, parts });
  }

  omitFailure({ message, continuation }: PairedStep): void {
    const last = continuation?.at(-1) ?? message;
    for (const part of last.parts)
      if (part.kind === "notice" && part.isError === true) this.#changePart(last, part, undefined);
  }

  pairTools(step: PairedStep, copy: PairedStep): void {
    const { call, result, request } = step;
    if (call && request && copy.call && copy.request) {
      this.#anchor(copy.request, request);
      this.#changePart(copy.request, copy.call, undefined);
    }
    if (copy.result === undefined) return;
    if (result === undefined) {
      this.#changePart(copy.message, copy.result, {
        ...copy.result,
        callId: call?.id ?? "",
        name: call?.name,
      });
      return;
    }
    const isOnlyTracedFailure = copy.status === "error" && step.status === "ok";
    const joined = {
      ...result,
      ...(isOnlyTracedFailure && { isError: true, isRoutine: copy.isRoutine }),
      ...(copy.durationMs !== undefined && { durationMs: copy.durationMs }),
    };
    this.#anchor(copy.message, step.message);
    this.#changePart(copy.message, copy.result, undefined);
    this.#changePart(step.message, result, joined);
  }

  /** Leaves a traced message out, except for its tool calls and results, which are steps of their own. */
  #omit(message: PlacedMessage, stays: (part: Part) => boolean = () => false): void {
    const facts = {
      tokens: undefined,
      cost: undefined,
      durationMs: undefined,
      finish: undefined,
      earlier: undefined,
    };
    this.#changedFacts.set(message, { ...facts, hasNoCall: true });
    for (const part of message.parts)
      if (part.kind !== "call" && part.kind !== "result" && !stays(part))
        this.#changePart(message, part, undefined);
  }

  /** Omits the instructions, tasks, summaries and earlier answers that the stored half has too. They are no steps. */
  omitRepeats(ofSteps: ReadonlySet<PlacedMessage>): void {
    const wordings = this.#stored.flatMap((message) => [message, ...(message.earlier ?? [])]);
    const known = Map.groupBy(wordings, textOf);
    for (const message of this.#traced) {
      const text = ofSteps.has(message) || message.isSideCall === true ? "" : textOf(message);
      const isStoredTask = isStandIn(text) && this.#agents.has(message.agent);
      const copies = text === "" ? undefined : known.get(text);
      // Instructions that come back are shown again, also if the store has them only once.
      const isRepeat = message.role === "system" ? copies?.pop() !== undefined : copies !== undefined;
      if (isStoredTask || isRepeat) this.#omit(message);
    }
  }

  /** A message that is only traced stands between the copies of its neighbours, and there by its time. */
  messages(): PlacedMessage[] {
    const joined: PlacedMessage[] = [];
    const ends = this.#nextAnchors();
    const joinedLabels = this.#joinedLabels();
    const labelsOf = (message: PlacedMessage): Message["labels"] =>
      joinedLabels.get(message) ?? message.labels;
    let next = 0;
    for (const [at, message] of this.#traced.entries()) {
      const anchor = this.#anchors.get(message) ?? -1;
      for (let stored; (stored = this.#stored[next]) !== undefined; next += 1) {
        // The span of a failed or stopped call may lack its question, which then is traced only later.
        const mayPrecede = next < (ends[at] ?? 0) || (stored.role === "user" && hasOnlyNotices(message));
        const isEarlier = mayPrecede && (stored.timeNs ?? 0n) <= (message.timeNs ?? 0n);
        if (next > anchor && !isEarlier) break;
        joined.push(...this.#storedForms(stored, labelsOf(stored)));
      }
      const rest = this.#changed(message);
      if (rest === message || rest.parts.length > 0 || rest.tokens !== undefined)
        joined.push({
          ...rest,
          labels: labelsOf(message),
          agent: this.#agents.get(rest.agent) ?? rest.agent,
        });
    }
    return joined.concat(
      this.#stored.slice(next).flatMap((stored) => this.#storedForms(stored, labelsOf(stored))),
    );
  }

  #joinedLabels(): Map<PlacedMessage, Message["labels"]> {
    const halves = [
      { isTraced: false, items: this.#stored },
      { isTraced: true, items: this.#traced },
    ];
    const pairs = [...this.#tracedCopies].flatMap(([stored, copies]) =>
      copies.map((copy) => [stored, copy] as const),
    );
    return labelsOfBothHalves(halves, pairs, ({ role }) => role === "user");
  }

  /** Returns for each traced message the first stored position that it or a later one repeats. */
  #nextAnchors(): number[] {
    let first = this.#stored.length;
    return this.#traced
      .toReversed()
      .map((message) => (first = Math.min(first, this.#anchors.get(message) ?? first)))
      .reverse();
  }

  /** A message has one duration, so one with several timed results is divided. */
  #storedForms(stored: PlacedMessage, labels: Message["labels"]): PlacedMessage[] {
    const message = { ...this.#changed(stored), labels, tracedCopies: this.#tracedCopies.get(stored) ?? [] };
    const { role, parts, earlier } = message;
    if (role !== "tool" || parts.every((part) => durationOf(part) === undefined)) return [message];
    return parts.map((part, at) => ({
      ...message,
      parts: [part],
      durationMs: durationOf(part),
      earlier: at === 0 ? earlier : undefined,
    }));
  }

  #changed(message: PlacedMessage): PlacedMessage {
    const [facts, changes] = [this.#changedFacts.get(message), this.#changedParts.get(message)];
    if (facts === undefined && changes === undefined) return message;
    const parts = (facts?.parts ?? message.parts).flatMap((part) =>
      changes?.has(part) ? (changes.get(part) ?? []) : part,
    );
    return { ...message, ...facts, parts };
  }

  #anchor(traced: PlacedMessage, stored: PlacedMessage): void {
    this.#tracedCopies.set(stored, [...(this.#tracedCopies.get(stored) ?? []), traced]);
    this.#anchors.set(traced, Math.max(this.#anchors.get(traced) ?? 0, this.#positions.get(stored) ?? 0));
  }

  #changePart(message: PlacedMessage, part: Part, replacement: Part | undefined): void {
    const changes = this.#changedParts.get(message) ?? new Map<Part, Part | undefined>();
    this.#changedParts.set(message, changes.set(part, replacement));
  }
}

function durationOf(part: Part): number | undefined {
  return part.kind === "result" ? part.durationMs : undefined;
}

function hasOnlyNotices({ role, parts }: Message): boolean {
  return role === "assistant" && parts.every(({ kind }) => kind === "notice");
}

function textOf({ parts }: Message): string {
  const texts = parts.map((part) => (part.kind === "text" || part.kind === "notice" ? part.text : ""));
  return texts.join("").trim();
}
