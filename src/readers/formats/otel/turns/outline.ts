/**
 * Decides what each call of a conversation is for, before any message is written.
 *
 * @module
 */

import { areRelatedNames } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";
import { askedToolsOf, completeFromTools } from "./asked-tools.ts";
import { type Turn, turnsOf } from "./chat.ts";
import { crashesOf } from "./crashes.ts";
import { openEnvelopes } from "./envelopes.ts";
import { type Exchange, Exchanges, isNamed, usesTools } from "./exchanges.ts";
import { type MainLine, mainLinesOf } from "./main-line.ts";
import {
  type CallsBelow,
  callsBelowSpans,
  chooseAnswer,
  completeFromAncestors,
  completeFromHistory,
  type ModelCall,
  modelCallOf,
  neighboursMax,
} from "./model-calls.ts";
import { byStart, firstOf, type Operation, operationOf, SpanTree } from "./operations.ts";
import { queryOf } from "./outcomes.ts";
import { plainToolsOf } from "./plain-tools.ts";
import { runsBySpan, runsOf, wholeRunCalls } from "./runs.ts";
import { sideRunsOf } from "./side-runs.ts";
import { titleCallsOf } from "./title-calls.ts";
import type { Speaker } from "./transcript.ts";
import { hasSameWords } from "./wording.ts";

export interface Purpose {
  readonly call: ModelCall;
  readonly exchange: Exchange;
  readonly speaker: Speaker;
  /** Only of the chat's own calls. */
  readonly turn: Turn | undefined;
}

export interface Outline {
  readonly tree: SpanTree;
  readonly turns: readonly Turn[];
  /** Of each model call, in the order of their starts. */
  readonly purposes: readonly Purpose[];
  /** The runs of subagents and plain functions that a model has called as tools, and that have no span of a tool. */
  readonly delegations: readonly Operation[];
  readonly crashes: readonly Span[];
  /** The members in which senders have wrapped the words of models. */
  readonly envelopeMembers: ReadonlySet<string>;
  /** True if the spans do not show which calls are the chat. */
  readonly isGuess: boolean;
  /** True if the spans do not show which words of a prompt are the user's. */
  readonly hasGuessedQuestion: boolean;
  /** True if the choice of a question or an answer rests on how its function was called in other turns. */
  readonly weighsPeers: boolean;
}

/** Yields after each piece of work that grows with the history. */
export function* outlineOf(spans: readonly Span[]): Generator<void, Outline> {
  const tree = new SpanTree(spans);
  const traced: ModelCall[] = [];
  for (const operation of tree.operations) {
    if (operation.span.kind === "llm") traced.push(modelCallOf(operation, tree));
    yield;
  }
  const envelopeMembers = openEnvelopes(traced);
  const below = callsBelowSpans(tree, traced);
  completeFromAncestors(tree, below);
  const queries = queriesOf(tree.operations);
  const { runs, guessedTraces, weighsPeers } = runsBySpan(tree, below, queries);
  const exchanges = yield* exchangesOf(
    [...traced, ...wholeRunCalls(tree, runs, traced)].toSorted(byStart),
    askedToolsOf(tree, traced),
  );

  const candidates = exchanges.filter(
    ({ first, delegatedBy }) => (first.tool ?? first.helper ?? delegatedBy) === undefined,
  );
  const titles = titleCallsOf(candidates, runs);
  const lines = mainLinesOf(
    runsOf(
      candidates.filter((exchange) => !titles.has(exchange)),
      runs,
    ),
  );
  const side = sideRunsOf(lines);
  const crashes = crashesOf(tree, runs, lines);
  const crashedTraces = new Set(crashes.map(({ traceId }) => traceId));
  const hasCrashed = ({ run, closing: { last } }: MainLine): boolean =>
    last.error !== undefined || run.span?.isError === true || crashedTraces.has(last.span.traceId);
  const turns = turnsOf(
    lines.filter((line) => !side.lines.has(line)),
    queries,
    hasCrashed,
  );

  const turnOf = new Map(turns.flatMap((turn) => turn.exchanges.map((exchange) => [exchange, turn])));
  const purposes = exchanges.flatMap((exchange) => {
    const turn = turnOf.get(exchange);
    const speaker = turn === undefined ? speakerOf(exchange, below) : {};
    return exchange.calls.map((call) => ({ call, exchange, speaker, turn }));
  });
  const subagents = delegationsOf(exchanges, tree);
  return {
    tree,
    turns,
    purposes: purposes.toSorted((a, b) => byStart(a.call, b.call)),
    delegations: [...subagents, ...plainToolsOf(exchanges, tree, subagents)],
    crashes,
    envelopeMembers,
    isGuess: side.isGuess,
    weighsPeers,
    hasGuessedQuestion: turns.some(
      ({ question, run, opening }) =>
        question?.isGuess === true ||
        (guessedTraces.has(opening.first.span.traceId) &&
          (run.question !== undefined || question?.message === opening.first.request) &&
          !hasSameWords(question?.message, opening.keptRequest)),
    ),
  };
}

/** Each run of a tool or a helper has a history of its own. */
function* exchangesOf(
  calls: readonly ModelCall[],
  askedTools: ReadonlyMap<ModelCall, readonly Operation[]>,
): Generator<void, Exchange[]> {
  const all: Exchange[][] = [];
  for (const own of Map.groupBy(calls, ({ tool, helper }) => helper ?? tool).values()) {
    const exchanges = new Exchanges();
    for (const [at, call] of own.entries()) {
      const later = own.slice(at + 1, at + 1 + neighboursMax);
      chooseAnswer(call, later);
      completeFromHistory(call, later);
      completeFromTools(call, askedTools.get(call));
      yield exchanges.add(call);
    }
    all.push(exchanges.all);
  }
  return all.flat();
}

function delegationsOf(exchanges: readonly Exchange[], tree: SpanTree): Operation[] {
  const toolSpans = tree.operations.flatMap(({ span }) => (span.kind === "tool" ? span : []));
  const tracedTools = new Set(toolSpans.map(({ tool }) => tool));
  const byParent = Map.groupBy(toolSpans, ({ parent }) => parent);
  const tools = new Map(exchanges.map(({ first, delegatedBy }) => [first.agent, delegatedBy]));
  return [...tools].flatMap(([agent, tool]) => {
    if (agent === undefined || tool === undefined || tracedTools.has(tool) || !isNamed(agent, tool))
      return [];
    const beside = byParent.get(agent.parent)?.slice(0, neighboursMax) ?? [];
    if (beside.some((span) => areRelatedNames(span.tool, tool))) return [];
    // Its result comes after the subagent's messages.
    return { ...operationOf([agent]), calledAs: tool, startNs: agent.endNs };
  });
}

/** Returns the first query of each trace. */
function queriesOf(operations: readonly Operation[]): Map<string, string> {
  const queries = new Map<string, string>();
  for (const operation of operations.toReversed()) {
    const query = operation.span.kind === "retriever" ? queryOf(operation) : undefined;
    if (typeof query === "string") queries.set(operation.span.traceId, query);
  }
  return queries;
}

/** Outside the chat, a subagent is what a tool runs, or what runs tools itself. Anything else is a side call. */
function speakerOf(exchange: Exchange, below: ReadonlyMap<Span, CallsBelow>): Speaker {
  const { helper, tool } = exchange.first;
  if (helper !== undefined) return { agent: labelOf(helper) || helper.kind, isSideCall: true };
  const caller = tool?.span.tool ?? exchange.delegatedBy;
  if (caller !== undefined) return { agent: caller };
  const agent = nameOf(exchange, below) || "model";
  return usesTools(exchange) ? { agent } : { agent, isSideCall: true };
}

/** Returns the name of the agent, or else of the outermost span below the root, that has no other calls. */
function nameOf({ first, calls }: Exchange, below: ReadonlyMap<Span, CallsBelow>): string {
  const own: Span[] = [];
  let span = (first.layers.findLast(({ parent }) => parent !== undefined) ?? first.span).parent;
  for (
    ;
    span !== undefined &&
    (span.parent !== undefined || span.kind === "agent") &&
    (below.get(span)?.count ?? 0) <= calls.length &&
    own.length < neighboursMax;
    span = span.parent
  )
    own.push(span);
  // The layer that counts may be that of a gateway.
  const outermost = first.layers.find(({ parent }) => !first.layers.some((layer) => layer === parent));
  const named =
    own.at(-1) ?? first.layers.find(({ service }) => service === outermost?.service) ?? first.span;
  return firstOf(own, ({ kind, agentName }) => (kind === "agent" ? agentName : undefined)) ?? labelOf(named);
}

/** Logfire names a span by the template of its message. */
function labelOf({ name }: Span): string {
  return name.replace(/(?::| with| from)? \{.*/s, "");
}
