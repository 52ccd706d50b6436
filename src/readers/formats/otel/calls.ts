/**
 * Finds the spans that describe the same call of a model or tool, as two layers of instrumentation write them.
 *
 * @module
 */

import type { SpanFacts } from "./span-facts.ts";
import { OpenStreams } from "./stream-halves.ts";

/** The spans of one call. The first is the one that counts. */
export type Call<Span> = [Span, ...Span[]];

/** Tells whether two spans without ids, one within or during the other, are one run of a tool. */
export type IsSameRun<Span> = (one: Span, other: Span) => boolean;

const callKinds: ReadonlySet<string> = new Set(["llm", "embedding", "tool", "retriever", "reranker"]);
/** Bounds the comparisons for one span. */
const candidatesMax = 32;

/** Returns the parent of each span, parents first. A cycle is cut. */
export function treeOf<Span extends SpanFacts>(spans: readonly Span[]): Map<Span, Span | undefined> {
  const byId = new Map(spans.map((span) => [span.traceId + span.id, span]));
  const parents = new Map<Span, Span | undefined>();
  for (const span of spans.toSorted(byTime)) {
    const path = new Set<Span>();
    let above: Span | undefined = span;
    for (; above && !parents.has(above) && !path.has(above); above = byId.get(above.traceId + above.parentId))
      path.add(above);
    if (above !== undefined && path.has(above)) above = undefined;
    for (const next of [...path].toReversed()) {
      parents.set(next, above);
      above = next;
    }
  }
  return parents;
}

function byTime(one: SpanFacts, other: SpanFacts): number {
  return Number(one.startNs - other.startNs || one.endNs - other.endNs);
}

/** Returns the spans whose call and usage another of `spans` already counts. `spans` may be of one trace or of several. */
export function repeatingSpans<Span extends SpanFacts>(spans: readonly Span[]): Set<Span> {
  return new Set(callsOf(spans).flatMap((call) => call.slice(1)));
}

/** Returns each call of a model or tool once, in the order of time. */
export function callsOf<Span extends SpanFacts>(
  spans: readonly Span[],
  isSameRun: IsSameRun<Span> = (one, other) => one.tool === other.tool,
): Call<Span>[] {
  const calls: Call<Span>[] = [];
  const byKey = new Map<string, Call<Span>[]>();
  const streams = new OpenStreams<Call<Span>>();
  let modelCallNs = 0n;
  for (const call of nestedCalls(spans, isSameRun).toSorted(([one], [other]) => byTime(one, other))) {
    const [span] = call;
    const stream = streams.close(call);
    // The outcome counts even if it has no tokens.
    stream?.unshift(...call);
    if (stream !== undefined) continue;
    const keys = [
      `${span.kind} id ${idOf(call) ?? span.id}`,
      `${span.kind} ${span.tool ?? span.tokens?.output}`,
      ...(span.kind === "tool" ? [span.kind] : []),
    ];
    const isSameCall = (other: Call<Span>): boolean =>
      isTracedTwice(other, call, modelCallNs) &&
      (agree(other[0], span, isSameRun) ||
        (other[0].scope !== span.scope && haveOneResponse(other[0], span)));
    let earlier: Call<Span> | undefined;
    for (const key of keys) earlier ??= byKey.get(key)?.find(isSameCall);
    // If the counts differ, those of the inner layer are the provider's.
    if (earlier !== undefined && !agree(earlier[0], span, isSameRun)) earlier.unshift(...call);
    else for (const layer of call) earlier?.push(layer);
    streams.open(earlier ?? call, call);
    if (earlier !== undefined) continue;
    if (span.kind === "llm") modelCallNs = span.startNs;
    for (const key of keys) {
      const candidates = byKey.getOrInsert(key, []);
      if (candidates.push(call) > candidatesMax) candidates.shift();
    }
    calls.push(call);
  }
  addFetches(calls, spans);
  // A layer may lack the usage or a part of it, may estimate it, or may not have seen the failure.
  const weight = ({ tokens, isError, mayEstimateTokens }: Span): number =>
    tokens === undefined
      ? Number(isError)
      : 2 + (tokens.input > 0 && tokens.output > 0 ? (mayEstimateTokens ? 1 : 2) : 0);
  return calls.map((call) => call.sort((one, other) => weight(other) - weight(one)));
}

/** A fetch asks no model. It may bring the answer of a call that has run in the background, so the last one joins that call. */
function addFetches<Span extends SpanFacts>(calls: readonly Call<Span>[], spans: readonly Span[]): void {
  const fetches = spans.filter(({ isFetch, isError }) => isFetch && !isError).toSorted(byTime);
  if (fetches.length === 0) return;
  const lastById = new Map(fetches.map((span) => [span.callId, span]));
  for (const call of calls) {
    const last = lastById.get(idOf(call) ?? "");
    if (last !== undefined) call.push(last);
  }
}

/** Returns the response id, or the id of the tool call. */
export function idOf(call: Call<SpanFacts>): string | undefined {
  for (let at = 0; at < call.length && at < candidatesMax; at += 1) {
    const id = call[at]?.callId;
    if (id !== undefined) return id;
  }
  return undefined;
}

/** Without ids, two instrumentations must have seen the same at the same time. A retry of a tool keeps its id. */
function isTracedTwice(earlier: Call<SpanFacts>, later: Call<SpanFacts>, modelCallNs: bigint): boolean {
  const id = idOf(earlier);
  const otherId = idOf(later);
  if (earlier.length >= candidatesMax || (id !== undefined && otherId !== undefined && id !== otherId))
    return false;
  const [[first], [span]] = [earlier, later];
  const layers = earlier.filter(({ scope }) => scope === span.scope);
  const overlaps = span.startNs <= first.endNs;
  if (id === undefined || otherId === undefined)
    return (
      layers.length === 0 &&
      (overlaps || repeatsUsage(first, span, modelCallNs)) &&
      first.tokens?.input === span.tokens?.input &&
      ((span.tool ?? span.tokens) !== undefined || isSameAttempt(first, span))
    );
  // Some providers give a tool call of a later answer the same id.
  if (span.kind === "tool" && !overlaps && modelCallNs > first.startNs) return false;
  // One instrumentation sees an id again when a cache answers.
  return layers.every(({ traceId }) => traceId !== span.traceId && overlaps);
}

/** AG2 adds a span with the usage after each call. */
function repeatsUsage(call: SpanFacts, span: SpanFacts, modelCallNs: bigint): boolean {
  const isNext = span.kind === "llm" && call.startNs === modelCallNs;
  const isBeside = span.traceId === call.traceId && span.parentId === call.parentId;
  return isNext && isBeside && span.callId === undefined && span.tokens?.output === call.tokens?.output;
}

/** A failed call, a stopped call and a retrieval have no usage to compare. */
function isSameAttempt(first: SpanFacts, second: SpanFacts): boolean {
  const hasSameModel = first.model !== undefined && first.model === second.model;
  const isAlike =
    first.kind === "retriever" || (first.isError ? second.isError : hasSameModel && !second.isError);
  return isAlike && second.startNs < first.endNs;
}

/** Layers differ in whether they count cached and reasoning tokens, and in the names of tools. */
function agree<Span extends SpanFacts>(one: Span, other: Span, isSameRun: IsSameRun<Span>): boolean {
  if (one.kind === "tool")
    return one.callId && other.callId ? one.callId === other.callId : isSameRun(one, other);
  if (one.tokens === undefined || other.tokens === undefined) return true;
  return (
    one.tokens.input === other.tokens.input ||
    (one.tokens.output === other.tokens.output && one.tokens.output > 0)
  );
}

/** A client may only estimate the tokens of a stream. */
function haveOneResponse(one: SpanFacts, other: SpanFacts): boolean {
  const overlap = one.startNs < other.endNs && other.startNs < one.endNs;
  return one.kind === "llm" && one.callId !== undefined && one.callId === other.callId && overlap;
}

/** Some instrumentations make each call a child of the one before. The span of a stream may also end before its inner layer begins. */
function isSuccessor(inner: SpanFacts, outer: SpanFacts): boolean {
  if (inner.startNs < outer.endNs) return false;
  if (inner.callId !== undefined && outer.callId !== undefined) return inner.callId !== outer.callId;
  return (
    inner.scope === outer.scope &&
    inner.tokens !== undefined &&
    outer.tokens !== undefined &&
    inner.tokens.input !== outer.tokens.input
  );
}

/** A span joins the last call within it if it repeats that call, or the sum of all. Retries within it stay calls of their own. */
function nestedCalls<Span extends SpanFacts>(
  spans: readonly Span[],
  isSameRun: IsSameRun<Span>,
): Call<Span>[] {
  const enclosing = new Map<Span | undefined, Span | undefined>();
  const outer = new Map<Span, Span | undefined>();
  for (const [span, parent] of treeOf(spans)) {
    const isCall = callKinds.has(span.kind) && span.isFetch !== true;
    if (isCall) outer.set(span, enclosing.get(parent));
    enclosing.set(span, isCall ? span : enclosing.get(parent));
  }
  const calls: Call<Span>[] = [];
  const within = new Map<Span, Call<Span>[]>();
  for (const [span, above] of [...outer].toReversed()) {
    const inner = (within.get(span) ?? []).toSorted(([one], [other]) => byTime(one, other));
    const sum = (side: "input" | "output"): number =>
      inner.reduce((total, [{ tokens }]) => total + (tokens?.[side] ?? 0), 0);
    const isSum = span.tokens?.input === sum("input") && span.tokens.output === sum("output");
    const mayRepeat = ({ kind, isError }: Span): boolean => kind === "tool" || !isError || span.isError;
    const repeated = inner.findLast(
      ([first]) =>
        mayRepeat(first) &&
        ((isSum && inner.length > 1) ||
          haveOneResponse(first, span) ||
          (agree(first, span, isSameRun) && !isSuccessor(first, span))),
    );
    const call = repeated ?? [span];
    if (repeated === undefined) calls.push(call);
    // The chat is the client's, so its span goes before that of a gateway with the same counts.
    else if (repeated[0].service !== span.service && agree(repeated[0], span, isSameRun))
      repeated.unshift(span);
    else repeated.push(span);
    if (above?.kind !== span.kind) continue;
    if (!within.has(above)) within.set(above, []);
    within.get(above)?.push(call);
  }
  return calls;
}
