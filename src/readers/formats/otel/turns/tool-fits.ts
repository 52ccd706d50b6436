/**
 * Decides which request of a model the span of a tool has run: by its place after the request, by its arguments, and among equals
 * by its name. A span with another name is a call of its own, unless the model has got its result.
 *
 * @module
 */

import type { ToolCall, ToolResult } from "../../../message.ts";
import { areRelatedNames, beginAlike, plainNameOf, Values } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";
import { neighboursMax } from "./model-calls.ts";
import { type CallKeys, callKeysOf, type Request, requestOf } from "./open-calls.ts";
import type { Operation, SpanTree } from "./operations.ts";
import { type ToolRun, toolRunOf } from "./outcomes.ts";

export interface TracedRun extends ToolRun {
  readonly operation: Operation;
  readonly keys: CallKeys;
  /** Missing if the arguments are not recorded. */
  readonly values: Values | undefined;
  /** The next call of a model in its trace. */
  readonly nextCall: Span | undefined;
}

export interface Candidate {
  readonly request: Request;
  /** True if an earlier span has run it without a result, as an interrupted tool does. */
  readonly isBegun?: boolean;
}

interface Fit<Chosen> {
  readonly candidate: Chosen;
  readonly rank: number;
}

/** What a span and a request have in common, from the least to the most. Finer signs add less than the next step. */
const ranks = { none: 0, relatedName: 2, values: 4, name: 8, both: 16, id: Infinity } as const;

export class ToolFits {
  /** By the span of a model or a tool, the next tool at the same place, unless a model is called before it. */
  readonly #next = new Map<Span, Operation>();
  readonly #nextCalls = new Map<Operation, Span>();
  /** Those that were compared before their turn. */
  readonly #ahead = new Map<Operation, TracedRun>();

  constructor(tree: SpanTree) {
    const latest = new Map<Operation | undefined, Span>();
    const waiting = new Map<Operation | undefined, Operation[]>();
    for (const operation of tree.operations) {
      const { span } = operation;
      if (span.kind !== "tool" && span.kind !== "llm") continue;
      const { tool, helper } = tree.aroundOperation(operation);
      if (span.kind === "llm" && helper !== undefined) continue;
      const before = latest.get(tool);
      if (before !== undefined && span.kind === "tool") this.#next.set(before, operation);
      latest.set(tool, span);
      if (span.kind === "tool") waiting.getOrInsert(tool, []).push(operation);
      else
        for (const run of waiting.get(tool)?.splice(0) ?? [])
          if (run.span.contextId === span.contextId) this.#nextCalls.set(run, span);
    }
  }

  runOf(operation: Operation): TracedRun {
    const run = this.#ahead.get(operation) ?? tracedRunOf(operation, this.#nextCalls.get(operation));
    this.#ahead.delete(operation);
    return run;
  }

  /** A span leaves a request to a later one that fits it better, as an audit with the arguments of a refund does. */
  choose<Chosen extends Candidate>(
    run: TracedRun,
    candidatesFor: (run: TracedRun) => readonly Chosen[],
  ): Chosen | undefined {
    const own = candidatesFor(run);
    const first = bestFitOf(run, own);
    if (first === undefined || first.rank === ranks.id) return first?.candidate;
    const claimed = new Set<Request>();
    const isFree = ({ request }: Candidate): boolean => !claimed.has(request);
    for (const rival of this.#runsAfter(run.operation)) {
      const fit = bestFitOf(rival, candidatesFor(rival).filter(isFree));
      if (fit !== undefined && fit.rank > rankOf(run, fit.candidate.request))
        claimed.add(fit.candidate.request);
    }
    return bestFitOf(run, own.filter(isFree))?.candidate;
  }

  /** True if a span after a model's call fits one of the tool calls in its answer. */
  runsAny(model: Operation, calls: readonly ToolCall[]): boolean {
    const candidates = calls.slice(0, neighboursMax).map((call) => ({ request: requestOf(call, "", 0) }));
    return this.#runsAfter(model).some((run) => (bestFitOf(run, candidates)?.rank ?? 0) > ranks.none);
  }

  /** Yields the tools that may take a request from the operation, or run one of its own. */
  *toolsAfter({ span }: Operation): Generator<Operation> {
    let next = this.#next.get(span);
    for (let count = 0; next !== undefined && count < neighboursMax; count += 1) {
      yield next;
      next = this.#next.get(next.span);
    }
  }

  *#runsAfter(operation: Operation): Generator<TracedRun> {
    for (const tool of this.toolsAfter(operation))
      yield this.#ahead.getOrInsertComputed(tool, () => tracedRunOf(tool, this.#nextCalls.get(tool)));
  }
}

function tracedRunOf(operation: Operation, nextCall: Span | undefined): TracedRun {
  const run = toolRunOf(operation);
  const isRecorded = operation.layers.some(({ contents }) => contents.input.value !== undefined);
  const values = isRecorded ? new Values(run.call.arguments) : undefined;
  return { ...run, operation, keys: callKeysOf(run.call), values, nextCall };
}

/** Of equal fits it returns the first. */
function bestFitOf<Chosen extends Candidate>(
  run: TracedRun,
  candidates: readonly Chosen[],
): Fit<Chosen> | undefined {
  let best: Fit<Chosen> | undefined;
  for (const candidate of candidates) {
    const rank = rankOf(run, candidate.request);
    if (rank >= leastRankFor(candidate) && rank > (best?.rank ?? ranks.none)) best = { candidate, rank };
  }
  return best;
}

/** A span that is not between the request and its result needs the name. */
function leastRankFor({ request, isBegun }: Candidate): number {
  if (isBegun === true) return ranks.both;
  return request.isPassed === true || request.resultAt !== undefined ? ranks.name : ranks.relatedName;
}

function rankOf(run: TracedRun, request: Request): number {
  if (run.keys.id !== undefined && run.keys.id === request.keys.id) return ranks.id;
  const [name, values] = [nameLikenessOf(run, request), valueLikenessOf(run, request)];
  if (name > 0 && values > 0) return ranks.both + (name === 1 ? ranks.values : name) + values;
  if (name === 1) return ranks.name;
  if (name === 0) return values > 0 && gotResultOf(request, run) ? ranks.values + values : ranks.none;
  return ranks.relatedName + name;
}

/** True if the model's next input has the span's result for the request. */
function gotResultOf({ call }: Request, { result, hasValue, nextCall }: TracedRun): boolean {
  if (result === undefined || !hasValue) return false;
  const input = nextCall?.contents.input.messages ?? [];
  const results = input
    .slice(input.findLastIndex(({ role }) => role === "assistant") + 1)
    .flatMap(({ parts }) => parts.filter((part) => part.kind === "result"));
  const mayBeOwn = ({ callId, name = "" }: ToolResult): boolean =>
    callId === "" ? name === "" || name === call.name : callId === call.id;
  return results.filter(mayBeOwn).some(({ value }) => beginAlike(value, result.value));
}

/** Returns 1 for the same name, the share of the shorter in a related one, and otherwise 0. */
function nameLikenessOf({ operation: { layers, calledAs } }: TracedRun, { call }: Request): number {
  const asked = plainNameOf(call.name);
  const likenessOf = (name = ""): number => {
    const plain = plainNameOf(name);
    if (plain === asked) return 1;
    const share = Math.min(plain.length, asked.length) / (1 + Math.max(plain.length, asked.length));
    return areRelatedNames(name, call.name) ? share : 0;
  };
  return Math.max(...layers.slice(0, neighboursMax).map(({ tool }) => likenessOf(calledAs ?? tool)));
}

/** Returns 3 for the same JSON, 2 for the same values, 1 if the span has further ones, and otherwise 0. */
function valueLikenessOf({ keys, values }: TracedRun, request: Request): number {
  if (values === undefined) return 0;
  if (keys.arguments === request.keys.arguments) return 3;
  return values.digest === request.values.digest ? 2 : Number(values.includes(request.values));
}
