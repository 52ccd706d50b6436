/**
 * Finds what the messages of a traced conversation lack.
 *
 * @module
 */

import type { Caveat } from "../../caveat.ts";
import type { Message } from "../../message.ts";
import {
  bareCall,
  estimatedTokens,
  guessedTokens,
  noAnswer,
  noConversationId,
  noQuestion,
  noResult,
  noText,
  noTokens,
  noToolCall,
  streamWithoutUsage,
} from "./lack-caveats.ts";
import { hasStandIn } from "./leftovers/stand-ins.ts";
import { redactedValue, unknownDialect } from "./span-caveats.ts";
import { idOf } from "./calls.ts";
import type { Span } from "./trace.ts";
import { type ModelCall, neighboursMax } from "./turns/model-calls.ts";
import type { Outline } from "./turns/outline.ts";
import { isStoppedTool } from "./turns/stopped-runs.ts";
import { notRecorded, textOf, wordsOf } from "./turns/wording.ts";

/** `known` are the caveats of the spans, which may explain a lack already. */
export function lacksOfChat(
  outline: Outline,
  messages: readonly Message[],
  known: readonly Caveat[],
): Caveat[] {
  // An answer alone may be a greeting.
  const isAlone =
    messages.some(({ role, fromHistory }) => fromHistory === "turn" && role !== "assistant") &&
    outline.tree.spans.every(({ conversation }) => conversation === undefined);
  const hasUntoldGuess =
    outline.purposes.some(({ call }) => hasGuessedTokens(call)) &&
    !known.some(({ text }) => text === unknownDialect.text);
  const bare = bareCallsOf(outline);
  const rest = {
    ...outline,
    purposes: outline.purposes.filter(({ call }) => !bare.has(call)),
    turns: outline.turns.filter(({ opening }) => !bare.has(opening.first)),
  };
  return [
    ...(known.some(explainsText) ? [] : lacksOfText(rest, messages)),
    ...(known.some(({ affectsSums }) => affectsSums) ? [] : lacksOfTokens(rest)),
    ...(lacksToolCall(messages) ? [noToolCall] : []),
    ...(bare.size > 0 ? [bareCall] : []),
    ...(outline.purposes.some(({ call }) => mayBeEstimated(call)) ? [estimatedTokens] : []),
    ...(hasUntoldGuess ? [guessedTokens] : []),
    ...(isAlone ? [noConversationId] : []),
  ];
}

/** Only a history that was trimmed before the first traced question explains a result without its call. */
function lacksToolCall(messages: readonly Message[]): boolean {
  const firstAt = messages.findIndex(({ role, fromHistory }) => role === "user" && fromHistory === undefined);
  return messages.some(
    ({ parts: [part], fromHistory }, at) =>
      at > firstAt && fromHistory === "turn" && part?.kind === "result" && part.name === undefined,
  );
}

/** Returns the calls without any contents that overlap a complete call of their trace. They may be steps of that call. */
function bareCallsOf({ purposes }: Outline): Set<ModelCall> {
  const calls = purposes.map(({ call }) => call).filter(isAnswered);
  const isBare = (call: ModelCall, at: number): boolean =>
    (call.lastInput ?? call.answer ?? call.tokens ?? idOf(call.layers)) === undefined &&
    calls
      .slice(Math.max(0, at - neighboursMax), at + neighboursMax)
      .some(
        ({ span, answer, tokens }) =>
          span.traceId === call.span.traceId &&
          (answer && tokens) !== undefined &&
          span.startNs <= call.span.endNs &&
          call.span.startNs <= span.endNs,
      );
  return new Set(calls.filter(isBare));
}

/** Only a text is estimated. */
function mayBeEstimated(call: ModelCall): boolean {
  const isOnlyCall = call.answer !== undefined && wordsOf(call.answer) === "";
  return call.span.mayEstimateTokens === true && hasTokens(call) && !isOnlyCall;
}

function explainsText({ kind, text }: Caveat): boolean {
  return kind === "cut" || kind === "unknown" || text === redactedValue.text;
}

function lacksOfText({ tree, turns, purposes }: Outline, messages: readonly Message[]): Caveat[] {
  const calls = purposes.map(({ call }) => call).filter(isAnswered);
  const unanswered = calls.filter(({ answer, isBlank }) => answer === undefined && !isBlank);
  const unasked = turns
    .filter(({ question, opening: { first } }) =>
      question === undefined ? first.lastInput === undefined : question.message.parts.length === 0,
    )
    .map(({ opening }) => opening.first)
    .filter(isAnswered);
  // A call that was stopped may have nothing, although recording is on.
  const blank = [...unanswered, ...unasked].filter((call) => hasNoWords(call) && !tree.recordsAnswers(call));
  if (blank.length > 0) return [noText];
  const unrecorded = messages.flatMap(({ parts }) =>
    parts.flatMap((part) => (part.kind === "result" && hasStandIn(part, notRecorded) ? part.callId : [])),
  );
  const lacksResult = unrecorded.length > 0 && !new Set(unrecorded).isSubsetOf(stoppedToolIdsOf(tree));
  const lacksRequest = unasked.length > 0 || messages.some((message) => textOf(message) === notRecorded);
  return [
    ...(lacksRequest ? [noQuestion] : []),
    ...(unanswered.length > 0 ? [noAnswer] : []),
    ...(lacksResult ? [noResult] : []),
  ];
}

function stoppedToolIdsOf({ operations }: Outline["tree"]): Set<string | undefined> {
  const stopped = operations.filter(
    (operation) => operation.span.kind === "tool" && isStoppedTool(operation),
  );
  return new Set(stopped.map(({ layers }) => idOf(layers)));
}

function isAnswered({ error, isAborted, isWholeRun, tokens }: ModelCall): boolean {
  return error === undefined && !isAborted && (!isWholeRun || tokens !== undefined);
}

/** If either side has words, recording is on. */
function hasNoWords({ answer, readInput }: ModelCall): boolean {
  return wordsOf(answer) === "" && readInput().every((message) => wordsOf(message) === "");
}

/** The usage of a run covers its calls. */
function lacksOfTokens({ tree, purposes }: Outline): Caveat[] {
  const covered = new Set<Span | undefined>();
  for (const span of tree.spans)
    if (span.ownUsage !== undefined || covered.has(span.parent)) covered.add(span);
  const calls = purposes.map(({ call }) => call);
  const lacking = calls.filter(
    (call) => isAnswered(call) && !call.isWholeRun && !hasTokens(call) && !covered.has(call.span),
  );
  // If no call has tokens and all are understood, there is no sum that could look complete.
  const affectsSums =
    calls.some(hasTokens) ||
    lacking.some(({ span }) => span.contents.caveats.some(({ kind }) => kind !== "missing"));
  // A span that does not even name its model is no record of a provider's bill.
  const billed = affectsSums
    ? lacking
    : lacking.filter(({ layers }) => layers.some(({ model }) => model !== undefined));
  return [...new Set(billed.map(causeOfNoTokens))].map((caveat) => ({ ...caveat, affectsSums }));
}

function hasTokens({ tokens }: ModelCall): boolean {
  return tokens !== undefined && tokens.input + tokens.output > 0;
}

function hasGuessedTokens({ layers }: ModelCall): boolean {
  const counted = layers.filter(({ tokens }) => tokens !== undefined && tokens.input + tokens.output > 0);
  return counted.length > 0 && counted.every((span) => span.hasGuessedTokens === true);
}

function causeOfNoTokens({ layers }: ModelCall): Caveat {
  return layers.some(({ contents }) => contents.absentUsage === "not asked for")
    ? streamWithoutUsage
    : noTokens;
}
