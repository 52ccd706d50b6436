/**
 * Finds the runs of a conversation. A run answers one request: it is the outermost span that has a question or is an agent's, or
 * else an exchange without such a span.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import { voltAgentScope } from "../scoped-names.ts";
import type { Span } from "../trace.ts";
import { foundAnswerOf } from "./answers.ts";
import type { Exchange } from "./exchanges.ts";
import { type CallsBelow, type ModelCall, modelCallOf } from "./model-calls.ts";
import { firstOf, type SpanTree } from "./operations.ts";
import { Peers } from "./peers.ts";
import { Questions } from "./questions.ts";
import { withoutSessions } from "./sessions.ts";
import { hasSameWords, wordsOf } from "./wording.ts";

/** A message with the span that has it. */
export interface Stated {
  readonly message: Message;
  readonly span: Span;
}

export interface Run {
  readonly span?: Span;
  question?: Stated | undefined;
  answer?: Stated | undefined;
  /** Those that begin within it, outside its tools and helpers. */
  readonly exchanges: Exchange[];
  /** True for a part of a span that names only its first request, so that the program may have made the others. */
  readonly mayBeOneTurn?: boolean;
}

const runKinds: ReadonlySet<string> = new Set(["agent", "chain", "other"]);

/** Returns the run of each span that is within one, and the traces in which the arguments leave the question open. */
export function runsBySpan(
  tree: SpanTree,
  below: ReadonlyMap<Span, CallsBelow>,
  queries: ReadonlyMap<string, string>,
): { runs: Map<Span, Run>; guessedTraces: Set<string>; weighsPeers: boolean } {
  const runs = new Map<Span, Run>();
  const guessedTraces = new Set<string>();
  const peers = new Peers(tree.spans);
  const questions = new Questions(below, queries, peers);
  const questionOf = (span: Span): Stated | undefined => {
    const { message, isGuess } = questions.of(span);
    if (isGuess) guessedTraces.add(span.traceId);
    else if (message !== undefined) guessedTraces.delete(span.traceId);
    return message && { message, span };
  };
  for (const span of tree.spans) {
    const outer = span.parent && runs.get(span.parent);
    if (outer !== undefined) runs.set(span, outer);
    const { tool, helper } = tree.around(span);
    if (!runKinds.has(span.kind) || tool !== undefined || helper !== undefined) continue;
    const calls = below.get(span);
    // Of nested spans around the same calls, often only one has the messages.
    if (outer?.span !== undefined && (calls === undefined || calls.count !== below.get(outer.span)?.count))
      continue;
    const question = outer?.question ?? questionOf(span) ?? guardedQuestionOf(calls?.sample ?? []);
    if (outer === undefined && question === undefined && span.kind !== "agent") continue;
    const run = outer ?? { span, exchanges: [] };
    const answer = run.answer ? undefined : foundAnswerOf(span, question?.message, below, peers);
    run.question = question;
    if (answer !== undefined && wordsOf(answer) !== "") run.answer = { message: answer, span };
    runs.set(span, run);
  }
  return { runs, guessedTraces, weighsPeers: peers.haveWeight };
}

/** If a run ends before its model has recorded any input, only the guardrail has seen the question. */
function guardedQuestionOf(calls: readonly ModelCall[]): Stated | undefined {
  const [first] = calls;
  const isAlone = calls.every(({ helper, lastInput }) => helper !== undefined || lastInput === undefined);
  if (!isAlone || first?.helper?.kind !== "guardrail" || first.request === undefined) return undefined;
  return { message: first.request, span: first.span };
}

/** Returns a call for each span that stands for a model which is not traced: a run with messages, or an agent with usage. */
export function wholeRunCalls(
  tree: SpanTree,
  runs: ReadonlyMap<Span, Run>,
  traced: readonly ModelCall[],
): ModelCall[] {
  const layers = traced.flatMap((call) => call.layers);
  const tracesWithModel = new Set(layers.map(({ traceId }) => traceId));
  const namesOfTurns = new Set(layers.map((layer) => runs.get(layer)?.span?.name));
  const isTurn = (span: Span): boolean => {
    const run = runs.get(span);
    if (run?.span !== span) return false;
    if (run.answer === undefined && !span.isError && isPassedOn(span, run.question, traced)) return false;
    // Beside traced models, other functions from text to text are parsers, templates and the like.
    if (namesOfTurns.has(span.name))
      return run.question !== undefined && (tree.isRoot(span) || !tracesWithModel.has(span.traceId));
    if (tracesWithModel.has(span.traceId)) return tree.isRoot(span) && run.question !== undefined;
    if (span.kind === "agent") return (run.question ?? run.answer) !== undefined;
    return span.isError || (run.answer !== undefined && traced.length === 0);
  };
  const chatting = traced.filter(({ tool, helper }) => tool === undefined && helper === undefined);
  const withUsage = new Set<Span | undefined>();
  const withAnswer = new Set<Span | undefined>();
  const calls: ModelCall[] = [];
  for (const span of tree.spans.toReversed()) {
    // The usage of an agent of VoltAgent leaves out that of its subagents.
    const isCountedBelow = withUsage.has(span) && span.instrumentation.name !== voltAgentScope;
    const hasUsage = span.ownUsage !== undefined && !isCountedBelow && !startsDuring(traced, span);
    const isCall = hasUsage || (isTurn(span) && !withAnswer.has(span) && !startsDuring(chatting, span));
    if (hasUsage || span.kind === "llm" || span.tokens || withUsage.has(span)) withUsage.add(span.parent);
    const isAnswered = isCall || span.kind === "llm" || withAnswer.has(span);
    if (isAnswered && (span.kind === "llm" || runKinds.has(span.kind))) withAnswer.add(span.parent);
    if (!isCall) continue;
    // Its answer comes after the tools that it has run.
    const call = modelCallOf({ layers: [span], span, startNs: span.endNs, error: undefined }, tree);
    calls.push({ ...call, tokens: hasUsage ? call.tokens : undefined });
  }
  return calls;
}

/** A span may only note a question, which a call beside it then gets. */
function isPassedOn(
  { traceId, endNs }: Span,
  question: Stated | undefined,
  calls: readonly ModelCall[],
): boolean {
  const next = firstFrom(calls, endNs);
  return next?.span.traceId === traceId && hasSameWords(next.request, question?.message);
}

/** A tracer that loses the context puts a call beside its run. */
function startsDuring(calls: readonly ModelCall[], { startNs, endNs }: Span): boolean {
  return (firstFrom(calls, startNs)?.startNs ?? endNs) < endNs;
}

/** `calls` are in the order of their starts. */
function firstFrom(calls: readonly ModelCall[], startNs: bigint): ModelCall | undefined {
  let [low, high] = [0, calls.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((calls[middle]?.startNs ?? startNs) < startNs) low = middle + 1;
    else high = middle;
  }
  return calls[low];
}

/** Puts each exchange into its run. Returns the runs that have one, in order. */
export function runsOf(exchanges: readonly Exchange[], bySpan: ReadonlyMap<Span, Run>): Run[] {
  const runs = new Set<Run>();
  for (const exchange of exchanges) {
    const run = firstOf(exchange.first.layers, (layer) => bySpan.get(layer)) ?? { exchanges: [] };
    run.exchanges.push(exchange);
    runs.add(run);
  }
  return withoutSessions([...runs]);
}
