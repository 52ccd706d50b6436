/**
 * Turns the spans of a conversation into its messages. `turns/outline.ts` decides what each call is for, `turns/timeline.ts` orders
 * the events, and `turns/narrator.ts` writes their messages.
 *
 * @module
 */

import { type Caveat, distinctCaveats } from "../../caveat.ts";
import type { Conversation } from "../../conversation.ts";
import type { HistoryOptions } from "../format-reader.ts";
import { untracedModel } from "./lack-caveats.ts";
import { lacksOfChat } from "./lacks.ts";
import { withSilentTraces } from "./leftovers/silent-traces.ts";
import { conversationSegmentOf } from "./pointers.ts";
import { caveatsOfProjects } from "./projects.ts";
import { droppedAttributes } from "./span-caveats.ts";
import type { Side, SpanContents } from "./span-contents.ts";
import { spansNamed } from "./trace-parts.ts";
import type { Span, Trace } from "./trace.ts";
import { type KeptNarrations, narrate } from "./turns/kept-narrations.ts";
import { claimsOfChat, isLinearChat, lessonsOfChat } from "./turns/linear-chat.ts";
import { type Outline, outlineOf } from "./turns/outline.ts";
import { settingOf } from "./turns/setting.ts";
import { timelineOf } from "./turns/timeline.ts";
import { TracedTurns, type TurnSpans } from "./turns/turn-labels.ts";

const guessedChat: Caveat = {
  kind: "missing",
  text: "the spans do not say which model call answered the user: record the question and the answer on a span around each turn",
  affectsSums: false,
};

const guessedTurns: Caveat = {
  kind: "missing",
  text: "the spans do not say whether the user or the program made a further request within one span, so it is shown as a turn: record a span around each turn",
  affectsSums: false,
};

const guessedQuestion: Caveat = {
  kind: "missing",
  text: "the spans do not say which words of a prompt are the user's, so the question is a guess: record it alone as the input of a span around each turn",
  affectsSums: false,
};

const untracedSummary: Caveat = {
  kind: "missing",
  text: "the history has a summary whose model call is not traced: trace the model's SDK too",
  affectsSums: true,
};

const droppedSummary: Caveat = {
  kind: "cut",
  text: "the history has a summary whose span may have lost its answer with the dropped attributes: raise OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT in the application",
  affectsSums: true,
};

const unrecordedResult: Caveat = {
  kind: "missing",
  text: "a model went on after a tool call whose result is not recorded, so that call counts as pending: trace the tools too",
  affectsSums: true,
};

const unrecordedResultOfTracedTools: Caveat = {
  ...unrecordedResult,
  text: "a model went on after a tool call whose result is not recorded, so that call counts as pending",
};

/** `id` is the conversation's context, or that of a trace which names no conversation. Parents come first. */
export function spansOfConversation(id: string, traces: readonly Trace[]): Span[] {
  const own = conversationSegmentOf(id);
  return traces.flatMap(({ contextId, spans }) => (contextId === id ? spans : spansNamed(spans, own)));
}

export type ToldSpans = Pick<Conversation, "messages" | "caveats" | "isLinear" | "lessons" | "claims">;

export interface Telling extends Pick<HistoryOptions, "isResumed"> {
  readonly kept?: KeptNarrations | undefined;
}

/** Takes the spans of one chat. With `userOf`, each message has a `user`. Yields after each call, so that the caller can pause. */
export function* tellSpans(
  spans: readonly Span[],
  userOf?: (span: Span) => string,
  { kept, isResumed = false }: Telling = {},
): Generator<void, ToldSpans> {
  const outline = yield* outlineOf(spans);
  const [setting, events] = [settingOf(outline, isResumed), [...timelineOf(outline)]];
  const narration = yield* kept?.narrate(spans[0], setting, events) ?? narrate(setting, events);
  // The entry of a message does not tell its user: an answer may be known only from the history of another's turn.
  const users: string[] = [];
  const turns = spans.some(({ labels }) => labels !== undefined) ? new TracedTurns(outline) : undefined;
  const turnsOfMessages: (TurnSpans | undefined)[] = [];
  for (const [at, event] of events.entries()) {
    const end = narration.ends[at] ?? 0;
    const turn = turns?.add(event);
    for (const { fromHistory } of narration.messages.slice(turnsOfMessages.length, end))
      turnsOfMessages.push(event.kind === "turn start" && fromHistory !== undefined ? undefined : turn);
    const user = userOf?.(event.kind === "turn start" ? event.turn.opening.first.span : event.span);
    if (user !== undefined) while (users.length < end) users.push(user);
  }
  const caveats = [...caveatsOfSpans(outline), ...caveatsOfProjects(spans)];
  if (lacksModelCalls(outline) && !endsAtFailedRetrieval(outline)) caveats.push(untracedModel);
  caveats.push(...lacksOfChat(outline, narration.messages, caveats));
  if (narration.lacksResults)
    caveats.push(
      spans.some(({ kind }) => kind === "tool") ? unrecordedResultOfTracedTools : unrecordedResult,
    );
  if (outline.turns.some(({ run }) => run.mayBeOneTurn)) caveats.push(guessedTurns);
  if (outline.isGuess) caveats.push(guessedChat);
  else if (outline.hasGuessedQuestion) caveats.push(guessedQuestion);
  if (narration.inputs.hasUntracedSummary)
    caveats.push(hasDroppedAnswer(outline) ? droppedSummary : untracedSummary);
  const messages = narration.messages.map((message, at) => {
    const turn = turnsOfMessages[at];
    const labels = turn && turns?.labelsOf(turn);
    return labels === undefined ? message : { ...message, labels };
  });
  const owned = userOf ? messages.map((each, at) => ({ ...each, user: users[at] })) : messages;
  const isLinear = isLinearChat(outline);
  return {
    messages: withSilentTraces(owned, outline.tree, userOf),
    caveats,
    isLinear,
    ...(isLinear && { lessons: lessonsOfChat(outline), claims: claimsOfChat(outline) }),
  };
}

function hasDroppedAnswer({ purposes }: Outline): boolean {
  return purposes.some(
    ({ call: { span, answer, error } }) =>
      (answer ?? error) === undefined &&
      span.contents.caveats.some(({ text }) => text === droppedAttributes.text),
  );
}

function lacksModelCalls({ purposes }: Outline): boolean {
  return purposes.length > 0 && purposes.every(({ call }) => call.isWholeRun && call.tokens === undefined);
}

/** Such runs have not reached their model. An answer or a tool call is a sign of a model. */
function endsAtFailedRetrieval({ tree: { operations }, purposes }: Outline): boolean {
  if (operations.some(({ span }) => span.kind === "tool")) return false;
  const failures = operations.filter(({ span, error }) => span.kind !== "llm" && error !== undefined);
  const failedTraces = new Set(failures.map(({ span }) => span.traceId));
  return purposes.every(
    ({ call: { span, answer } }) => span.isError && answer === undefined && failedTraces.has(span.traceId),
  );
}

/** Only the spans that messages come from count. What one layer of a call lacks is no loss if another is whole. */
function caveatsOfSpans({ tree, turns, purposes }: Outline): Caveat[] {
  const sources = [
    ...tree.operations.map(({ layers }) => layers),
    ...purposes.flatMap(({ call }) => (call.isWholeRun ? [call.layers] : [])),
    ...turns.flatMap(({ question }) => (question === undefined ? [] : [question.layers])),
  ];
  return distinctCaveats(
    sources.flatMap((layers) => {
      const all = layers.map(({ contents }) => contents);
      const isSound = all.every(({ caveats }) => caveats.length === 0) || all.some(isWhole);
      return isSound ? [] : all.flatMap(({ caveats }) => caveats);
    }),
  );
}

function isWhole({ input, output, failures, caveats }: SpanContents): boolean {
  const isRecorded = ({ messages, value }: Side): boolean =>
    value !== undefined || messages.some(({ parts }) => parts.length > 0);
  return caveats.length === 0 && isRecorded(input) && (isRecorded(output) || failures.length > 0);
}
