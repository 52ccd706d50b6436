/**
 * Finds the counts of tokens, and the calls, that the sums of a conversation leave out.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import type { PlacedMessage } from "../../../conversation.ts";
import type { Part, Tokens } from "../../../message.ts";
import { modelNameOf } from "../../../model-names.ts";
import type { Span } from "../trace.ts";
import type { Count } from "../../vocabulary.ts";
import { type Arrival, sourcesOf } from "./arrival.ts";
import { figuresOf } from "./figures.ts";
import type { LooseCount } from "./loose-values.ts";

type Sum = Readonly<Record<"input" | "output" | "cached" | "cacheWritten" | "reasoning", number>>;

const nothing: Sum = { input: 0, output: 0, cached: 0, cacheWritten: 0, reasoning: 0 };

export function unusedCountsOf(arrival: Arrival, messages: readonly PlacedMessage[]): LooseCount[] {
  const holders = arrival.records.filter(([record]) => (record.readLoose?.()?.counts.length ?? 0) > 0);
  if (holders.length === 0) return [];
  const used = new UsedTokens(messages);
  const enclosing = spansAroundCalls(arrival.spans);
  const bareCalls = messages.filter(
    ({ role, tokens, hasNoCall, fromHistory, parts }) =>
      role === "assistant" && !(tokens ?? hasNoCall ?? fromHistory) && !parts.some(isFailure),
  );
  const isOfBareCall = sourcesOf(bareCalls);
  // An agent may report all that it has used since it was made.
  const lastValues = new Map<string, number>();
  return holders.flatMap(([record, span]) => {
    const isCall = span !== undefined && isModelCall(span);
    const isUsed = ({ name, count, value }: LooseCount): boolean => {
      if (isCall && isOfBareCall(record)) return false;
      const key = `${name} ${span?.name}`;
      const growth = value - (lastValues.get(key) ?? 0);
      lastValues.set(key, value);
      // Away from a call, an application also measures its documents and histories in tokens.
      const isMeasure = count === "unknown" && !isCall && span?.model === undefined && bareCalls.length === 0;
      if (isMeasure || used.has(value)) return true;
      if (span === undefined || !(enclosing.has(span) || span.ownUsage !== undefined)) return false;
      return (
        arrival.sharedTraces.has(span.contextId) || used.covers(span, count, growth < 0 ? value : growth)
      );
    };
    return (record.readLoose?.()?.counts ?? []).filter((each) => !isUsed(each));
  });
}

/**
 * True if a model has been called that the sums do not know: one for embeddings, speech or pictures, say. `lacks.ts` tells that
 * of a chat's model.
 */
export function hasUncountedCall({ spans }: Arrival, messages: readonly PlacedMessage[]): boolean {
  const bare = spans.filter(
    ({ kind, model, isError, tokens, cost }) =>
      (kind === "other" || kind === "embedding") && model !== undefined && !isError && !(tokens ?? cost),
  );
  if (bare.length === 0) return false;
  const enclosing = spansAroundCalls(spans);
  const isCounted = sourcesOf(messages.filter(({ tokens, cost }) => (tokens ?? cost) !== undefined));
  // An application may copy the name of its model to other spans, and a request may only count tokens.
  const chatModels = new Set(spans.filter(({ kind }) => kind === "llm").map(undatedModelOf));
  const isCall = (span: Span): boolean => span.kind === "embedding" || !chatModels.has(undatedModelOf(span));
  return bare.some((span) => isCall(span) && !enclosing.has(span) && !isCounted(span));
}

function undatedModelOf({ model = "" }: Span): string {
  return modelNameOf(model).base;
}

function isFailure(part: Part): boolean {
  return part.kind === "notice" && part.isError === true;
}

function isModelCall({ kind }: Span): boolean {
  return kind === "llm" || kind === "embedding";
}

function spansAroundCalls(spans: readonly Span[]): Set<Span | undefined> {
  const around = new Set<Span | undefined>();
  for (const span of spans.toReversed())
    if (isModelCall(span) || span.ownUsage !== undefined || around.has(span)) around.add(span.parent);
  return around;
}

/** The tokens in a reading, by call and added up in the ways in which senders add them. */
class UsedTokens {
  readonly #figures = new Set<number>();
  readonly #byTrace = new Map<string, Sum>();
  /** The sum up to the end of each call. */
  readonly #running: { readonly timeNs: bigint; readonly sum: Sum }[] = [];

  constructor(messages: readonly PlacedMessage[]) {
    const calls = messages
      .flatMap(({ tokens, contextId, timeNs = 0n }) => (tokens ? { tokens, contextId, timeNs } : []))
      .toSorted((one, other) => Number(one.timeNs - other.timeNs));
    for (const { tokens, contextId, timeNs } of calls) {
      const ofTrace = added(this.#byTrace.get(contextId), tokens);
      const sum = added(this.#running.at(-1)?.sum, tokens);
      this.#byTrace.set(contextId, ofTrace);
      this.#running.push({ timeNs, sum });
      for (const figure of [tokens, ofTrace, sum].flatMap(figuresOf)) this.#figures.add(figure);
    }
  }

  has(figure: number): boolean {
    return this.#figures.has(figure);
  }

  /** True if the calls in the span's trace, or during its time, have at least so many tokens. */
  covers({ contextId, startNs, endNs }: Span, count: Count, value: number): boolean {
    const during = partOf(this.#before(endNs + 1n), count) - partOf(this.#before(startNs), count);
    return value <= Math.max(during, partOf(this.#byTrace.get(contextId) ?? nothing, count));
  }

  #before(timeNs: bigint): Sum {
    const running = this.#running;
    const end = firstIndexWhere(running.length, (at) => (running[at]?.timeNs ?? 0n) >= timeNs);
    return running[end - 1]?.sum ?? nothing;
  }
}

function added(sum: Sum = nothing, tokens: Tokens): Sum {
  return {
    input: sum.input + tokens.input,
    output: sum.output + tokens.output,
    cached: sum.cached + (tokens.cached ?? 0),
    cacheWritten: sum.cacheWritten + (tokens.cacheWritten ?? 0),
    reasoning: sum.reasoning + (tokens.reasoning ?? 0),
  };
}

/** Reasoning has the price of other output, so the output covers it. */
function partOf(sum: Sum, count: Count): number {
  if (count === "input" || count === "cached" || count === "cacheWritten") return sum[count];
  return count === "output" || count === "reasoning" ? sum.output : sum.input + sum.output;
}
