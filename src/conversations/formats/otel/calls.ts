/**
 * Finds the spans that describe the same call of a model or tool, as two layers of instrumentation write them.
 *
 * @module
 */

import type { SpanFacts } from "./span.ts";

/** The spans of one call. The first is the one that counts. */
export type Call<Span> = [Span, ...Span[]];

const callKinds: ReadonlySet<string> = new Set(["llm", "embedding", "tool"]);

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

export function byTime(one: SpanFacts, other: SpanFacts): number {
  return Number(one.startNs - other.startNs || one.endNs - other.endNs);
}

/** Returns the spans whose call and usage another of `spans` already counts. `spans` may be of one trace or of several. */
export function repeatingSpans<Span extends SpanFacts>(spans: readonly Span[]): Set<Span> {
  return new Set(callsOf(spans).flatMap((call) => call.slice(1)));
}

/** Returns each call of a model or tool once, in the order of time. */
export function callsOf<Span extends SpanFacts>(spans: readonly Span[]): Call<Span>[] {
  const calls: Call<Span>[] = [];
  const latest = new Map<string, { call: Call<Span>; modelCalls: number }>();
  let modelCalls = 0;
  for (const call of nestedCalls(spans).toSorted(([one], [other]) => byTime(one, other))) {
    const [span] = call;
    const id = call.find(({ callId }) => callId !== undefined)?.callId;
    const key = `${span.kind} ${id}`;
    const earlier = id === undefined ? undefined : latest.get(key);
    if (earlier && isTracedTwice(earlier.call, span, earlier.modelCalls === modelCalls))
      earlier.call.push(...call);
    else {
      if (span.kind === "llm") modelCalls += 1;
      latest.set(key, { call, modelCalls });
      calls.push(call);
    }
  }
  // A layer may lack the usage, or may not have seen the failure.
  const weight = ({ tokens, isError }: Span): number => Number(tokens !== undefined || isError);
  return calls.map((call) => call.sort((one, other) => weight(other) - weight(one)));
}

/** Some providers use an id again, and a retry of a tool keeps its id. */
function isTracedTwice(call: Call<SpanFacts>, span: SpanFacts, isSameTurn: boolean): boolean {
  const [first] = call;
  if (call.length >= layersMax || !agree(first, span)) return false;
  if (span.kind === "tool" && !isSameTurn && span.startNs > first.endNs) return false;
  return call.every(({ scope, traceId }) => scope !== span.scope || traceId !== span.traceId);
}

const layersMax = 8;

/** Layers differ in whether input tokens include cached ones, and in the names of tools. */
function agree(one: SpanFacts, other: SpanFacts): boolean {
  if (one.kind === "tool")
    return one.callId && other.callId ? one.callId === other.callId : one.tool === other.tool;
  if (one.tokens === undefined || other.tokens === undefined) return true;
  return (
    one.tokens.output === other.tokens.output &&
    (one.tokens.output > 0 || one.tokens.input === other.tokens.input)
  );
}

/** A span joins the last call within it if it repeats that call, or the sum of all. Retries within it stay calls of their own. */
function nestedCalls<Span extends SpanFacts>(spans: readonly Span[]): Call<Span>[] {
  const enclosing = new Map<Span | undefined, Span | undefined>();
  const outer = new Map<Span, Span | undefined>();
  for (const [span, parent] of treeOf(spans)) {
    if (callKinds.has(span.kind)) outer.set(span, enclosing.get(parent));
    enclosing.set(span, callKinds.has(span.kind) ? span : enclosing.get(parent));
  }
  const calls: Call<Span>[] = [];
  const within = new Map<Span, Call<Span>[]>();
  for (const [span, above] of [...outer].toReversed()) {
    const inner = (within.get(span) ?? []).toSorted(([one], [other]) => byTime(one, other));
    const sum = (side: "input" | "output"): number =>
      inner.reduce((total, [{ tokens }]) => total + (tokens?.[side] ?? 0), 0);
    const isSum = span.tokens?.input === sum("input") && span.tokens.output === sum("output");
    const repeated = inner.findLast(([first]) => isSum || agree(first, span));
    const call = repeated ?? [span];
    if (repeated === undefined) calls.push(call);
    else repeated.push(span);
    if (above?.kind !== span.kind) continue;
    if (!within.has(above)) within.set(above, []);
    within.get(above)?.push(call);
  }
  return calls;
}
