/**
 * The request and the answer of each call of a model. What its own spans lack may be on a span around it, or in a later history.
 *
 * @module
 */

import type { Finish, Message, Tokens } from "../../../message.ts";
import type { Call } from "../calls.ts";
import type { Span } from "../trace.ts";
import { provesBlank } from "./blank-answers.ts";
import { clientOf } from "./gateway-attempts.ts";
import {
  byStart,
  finishOf,
  firstOf,
  type Operation,
  type SpanTree,
  type Surroundings,
  tokensOf,
} from "./operations.ts";
import { isStoppedCall } from "./stopped-runs.ts";
import { hasPart, isRequest, keysOf, openRequestOf, openRequestsOf, wordsOf } from "./wording.ts";

export interface ModelCall extends Operation, Surroundings {
  /** The histories of all calls together may be too large to keep. */
  readonly readInput: () => readonly Message[];
  readonly instructions: Message | undefined;
  /** Missing if the input ends with the result of a tool, or is not recorded. */
  request: Message | undefined;
  /** The messages in the user's role just before it. */
  readonly otherRequests: readonly Message[];
  /** The sender has cut the input, so its last message may not be the newest. */
  readonly isCut: boolean;
  readonly lastInput: Message | undefined;
  /** True if the span is that of a run in which no model is traced. */
  readonly isWholeRun: boolean;
  answer: Message | undefined;
  /** The further answers of a call that was asked for several. */
  otherChoices: readonly Message[];
  /** The application's id of the answer. */
  messageId: string | undefined;
  finish: Finish | undefined;
  /** True if its spans prove that the model has given nothing. */
  isBlank: boolean;
  /** True if its spans prove that it was stopped, although they have no error. */
  readonly isAborted: boolean;
  /** The spans that have the answer and its usage. */
  answerIn: Call<Span>;
  tokens: Tokens | undefined;
}

/** The model calls below a span, without those within its tools. */
export interface CallsBelow {
  readonly count: number;
  /** The first few. */
  readonly sample: readonly ModelCall[];
  readonly last: ModelCall;
}

/** Bounds the comparisons for one call or span. */
export const neighboursMax = 8;

export function modelCallOf(operation: Operation, tree: SpanTree): ModelCall {
  const { span, layers } = operation;
  const isWholeRun = span.kind !== "llm";
  const surroundings = tree.aroundOperation(operation);
  const { agent } = surroundings;
  const client = clientOf(span);
  const source = fullestLayer(client === undefined ? layers : [...layers, client], "input");
  const parts = isWholeRun
    ? (answerOf(span)?.parts ?? [])
    : partsOf(fullestLayer(layers, "output").contents.output.messages);
  const answer: Message | undefined = parts.length === 0 ? undefined : { role: "assistant", parts };
  const readInput = (): readonly Message[] => {
    const messages = withOwnRequest(tree.roles.messagesOf(source.contents.input));
    if (messages.length > 0) return endsWithAnswer(messages, answer) ? messages.slice(0, -1) : messages;
    // Pydantic AI records no input of a failed call, but the run that it ends has the history.
    return operation.error !== undefined && agent?.isError === true ? historyOf(agent) : messages;
  };
  const input = readInput();
  const finish = finishOf(operation);
  return {
    ...operation,
    ...surroundings,
    readInput,
    instructions: input[0]?.role === "system" ? input[0] : undefined,
    request: requestOf(input),
    otherRequests: openRequestsOf(input).slice(-neighboursMax, -1),
    isCut: source.contents.input.isCut === true,
    lastInput: input.at(-1),
    isWholeRun,
    answer,
    otherChoices:
      layers.find(({ contents }) => contents.otherChoices.length > 0)?.contents.otherChoices ?? [],
    messageId: firstOf(layers, (layer) => answerOf(layer)?.messageId),
    finish,
    isBlank: !isWholeRun && parts.length === 0 && provesBlank(operation, finish, input, tree),
    isAborted: isStoppedCall(operation),
    answerIn: layers,
    tokens: isWholeRun ? span.ownUsage : tokensOf(operation),
  };
}

/** The parts of a single message stay the same list, with which its words and keys are kept. */
function partsOf(messages: readonly Message[]): Message["parts"] {
  const only = messages.length === 1 ? messages[0] : undefined;
  return only?.parts ?? messages.flatMap(({ parts }) => parts);
}

/** A framework puts its summary before the newest messages. So a last one that only begins like a summary is the person's. */
function withOwnRequest(input: readonly Message[]): readonly Message[] {
  const last = input.at(-1);
  return last?.role === "summary" ? [...input.slice(0, -1), { ...last, role: "user" }] : input;
}

/** An application may record its list of messages when it has added the answer already. */
function endsWithAnswer(input: readonly Message[], answer: Message | undefined): boolean {
  const last = input.at(-1);
  if (answer === undefined || last?.role !== "assistant" || input.at(-2)?.role === "assistant") return false;
  return input.length > 1 && sharesKey(last, answer);
}

/** The instructions of a run may stand apart from its messages. */
function historyOf({ contents: { input, history } }: Span): readonly Message[] {
  const [instructions] = input.messages;
  const areApart = instructions?.role === "system" && history.length > 0 && history[0]?.role !== "system";
  return areApart ? [instructions, ...history] : history;
}

/** An application streams what a person waits for. */
export function isStreamed({ layers }: ModelCall): boolean {
  return layers.some((layer) => layer.isStreamed === true);
}

/** An application may begin the answer for the model. */
function requestOf(input: readonly Message[]): Message | undefined {
  const last = input.at(-1);
  const isPrefill = last?.role === "assistant" && last.parts.every(({ kind }) => kind === "text");
  return openRequestOf(isPrefill ? input.slice(0, -1) : input);
}

/** A layer that records no contents may still have the roles and the names of tools. A guess counts only if no other has contents. */
function fullestLayer(layers: Call<Span>, side: "input" | "output"): Span {
  if (layers.length === 1) return layers[0];
  const isKnown = ({ isGuessed, contents }: Span): boolean =>
    !isGuessed && contents[side].messages.some(({ role, parts }) => role !== "system" && parts.length > 0);
  const hasGuess = layers.some(({ isGuessed }) => isGuessed);
  const candidates = hasGuess && layers.some(isKnown) ? layers.filter(isKnown) : layers;
  const weighed = candidates.map((layer) => ({
    layer,
    weight: layer.contents[side].messages.reduce((sum, { parts }) => sum + 1 + parts.length, 0),
  }));
  return weighed.reduce((best, next) => (next.weight > best.weight ? next : best)).layer;
}

/** The output of a span around calls may be the whole history. */
export function answerOf({ contents }: Span): Message | undefined {
  const last = contents.output.messages.at(-1);
  return last?.role === "assistant" && last.parts.length > 0 ? last : undefined;
}

export function callsBelowSpans({ spans }: SpanTree, calls: readonly ModelCall[]): Map<Span, CallsBelow> {
  const below = new Map<Span, CallsBelow>();
  const add = (span: Span, more: CallsBelow): void => {
    const known = below.get(span);
    below.set(span, known === undefined ? more : joined(known, more));
  };
  for (const call of calls) {
    const oneOfEachTrace = new Map(call.layers.map((layer) => [layer.traceId, layer]));
    for (const layer of oneOfEachTrace.values()) add(layer, { count: 1, sample: [call], last: call });
  }
  for (const span of spans.toReversed()) {
    const own = below.get(span);
    if (own !== undefined && span.parent !== undefined && span.kind !== "tool") add(span.parent, own);
  }
  return below;
}

function joined(one: CallsBelow, other: CallsBelow): CallsBelow {
  return {
    count: one.count + other.count,
    sample: [...one.sample, ...other.sample].toSorted(byStart).slice(0, neighboursMax),
    last: byStart(one.last, other.last) < 0 ? other.last : one.last,
  };
}

/** Gives the last call below a span that span's answer, its id and the usage, if no span within it has them. */
export function completeFromAncestors({ spans }: SpanTree, below: ReadonlyMap<Span, CallsBelow>): void {
  const withUsage = new Set<Span | undefined>();
  for (const span of spans.toReversed()) {
    if ((span.kind === "llm" && span.tokens) || span.ownUsage || withUsage.has(span))
      withUsage.add(span.parent);
    const call = below.get(span)?.last;
    if (call === undefined || call.error !== undefined || span.kind === "tool") continue;
    call.messageId ??= idOfSameAnswer(call, answerOf(span));
    const answer = call.answer === undefined && !wasStopped(call) ? answerOf(span) : undefined;
    const tokens = call.tokens === undefined && !withUsage.has(span) ? span.ownUsage : undefined;
    if (answer === undefined && tokens === undefined) continue;
    call.answer ??= answer;
    call.tokens ??= tokens;
    call.answerIn = [...call.answerIn, span];
  }
}

function idOfSameAnswer({ answer }: ModelCall, outer: Message | undefined): string | undefined {
  if (outer?.messageId === undefined) return undefined;
  return answer === undefined || sharesKey(answer, outer) ? outer.messageId : undefined;
}

/** A text that stands for the answer of such a call is the application's. */
function wasStopped({ isBlank, finish }: ModelCall): boolean {
  return isBlank && (finish === "length" || finish === "filtered");
}

/** Of several choices, the answer is the one that a later history has, or else the first that says anything. */
export function chooseAnswer(call: ModelCall, later: readonly ModelCall[]): void {
  if (call.otherChoices.length === 0) return;
  const first: Message = { role: "assistant", parts: call.answer?.parts ?? [], finish: call.finish };
  const choices = [first, ...call.otherChoices];
  const kept = later.map(({ readInput }) => readInput().findLast(({ role }) => role === "assistant"));
  const chosen =
    choices.find((choice) => kept.some((message) => sharesKey(message, choice))) ??
    choices.find((choice) => wordsOf(choice) !== "" || hasPart(choice, "call"));
  if (chosen === undefined || chosen === first) return;
  call.answer = { role: "assistant", parts: chosen.parts };
  call.finish = chosen.finish;
  call.isBlank = false;
  call.otherChoices = choices.filter((choice) => choice !== chosen);
}

/** Takes an answer that was not recorded from the next history that goes on after the call's input. */
export function completeFromHistory(call: ModelCall, later: readonly ModelCall[]): void {
  if (call.error !== undefined || call.lastInput === undefined || call.isCut) return;
  if (call.answer !== undefined) return completeHalfAnswer(call, call.answer, later);
  const [key] = keysOf(call.lastInput);
  if (key === undefined || wasStopped(call)) return;
  let hasGoneOn = false;
  for (const next of later) {
    const history = next.readInput();
    const end = history.findLastIndex(({ role }) => role === "assistant");
    const asked = history.findLastIndex(({ role }, at) => at < end && role !== "assistant");
    const before = history[asked];
    if (before === undefined || keysOf(before)[0] !== key) {
      // Later histories have the answer of the retry or the regeneration.
      const hasSameRequest = next.lastInput !== undefined && keysOf(next.lastInput)[0] === key;
      if (hasSameRequest && (call.isBlank || mayRepeat(next, call))) return;
      hasGoneOn ||= next.lastInput?.role === "tool" && sharesKey(history.findLast(isRequest), call.lastInput);
      continue;
    }
    const parts = history.slice(asked + 1, end + 1).flatMap((message) => message.parts);
    // A history without the tool calls of a turn has only the answer of its last call.
    if (parts.length === 0 || (hasGoneOn && parts.every(({ kind }) => kind !== "call"))) return;
    call.answer = { role: "assistant", parts };
    call.answerIn =
      next.span.contextId === call.span.contextId ? [...call.answerIn, ...next.layers] : next.layers;
    return;
  }
}

/** Of an answer with a text and tool calls, a span may have only one half. The request that brings the results has both. */
function completeHalfAnswer(call: ModelCall, half: Message, later: readonly ModelCall[]): void {
  const hasCalls = hasPart(half, "call");
  if (hasCalls === (wordsOf(half) !== "")) return;
  const next = later.find(
    ({ span, lastInput }) => span.contextId === call.span.contextId && hasPart(lastInput, "result"),
  );
  if (next === undefined) return;
  const history = next.readInput();
  const at = history.findLastIndex(({ role }) => role === "assistant");
  const whole = history[at];
  if (whole === undefined || wordsOf(whole) === "" || !hasPart(whole, "call")) return;
  if (!sharesKey(whole, half) || !sharesKey(history[at - 1], call.lastInput)) return;
  const lacking = whole.parts.filter(({ kind }) => kind === (hasCalls ? "text" : "call"));
  const end = hasCalls ? half.parts.findIndex(({ kind }) => kind === "call") : half.parts.length;
  call.answer = { ...half, parts: [...half.parts.slice(0, end), ...lacking, ...half.parts.slice(end)] };
  call.answerIn = [...call.answerIn, ...next.layers];
}

function sharesKey(one: Message | undefined, other: Message | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  return !new Set(keysOf(one)).isDisjointFrom(new Set(keysOf(other)));
}

/** A side call, such as a guardrail, may get the same request too, but with other instructions or without the history. */
function mayRepeat(later: ModelCall, call: ModelCall): boolean {
  return (
    wordsOf(later.instructions) === wordsOf(call.instructions) &&
    later.readInput().length === call.readInput().length
  );
}
