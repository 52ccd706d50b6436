/**
 * Langfuse exports a trace apart from its observations, and either may be imported alone. So the span that stands for the trace
 * is named as a parent by no other. It may lack its end, as may any observation.
 *
 * @module
 */

import type { SpanFacts } from "./span-facts.ts";

type Placed = SpanFacts & { readonly parent: SpanFacts | undefined };

/** The scope of that span. */
export const wholeTraceScope = "converge-ledger.langfuse-trace";

export function isWholeTrace({ scope }: SpanFacts): boolean {
  return scope.startsWith(wholeTraceScope);
}

/** Makes such a span enclose all others of its trace. Alone it is an agent's run, so that a question without an answer is shown. */
export function encloseInWholeTrace(spans: readonly SpanFacts[]): void {
  const whole = spans.find(isWholeTrace);
  if (whole === undefined) return;
  const ids = new Set(spans.map(({ id }) => id));
  let { startNs, endNs } = whole;
  for (const span of spans) {
    if (span !== whole && !ids.has(span.parentId)) Object.assign(span, { parentId: whole.id });
    if (span.startNs < startNs) startNs = span.startNs;
    if (span.endNs > endNs) endNs = span.endNs;
  }
  Object.assign(whole, { startNs, endNs, kind: spans.length === 1 ? "agent" : whole.kind });
}

/** Lets each span without a duration end with its last child. Parents come first. */
export function encloseChildren(spans: readonly Placed[]): void {
  const withoutEnd = new Set<SpanFacts>(spans.filter(({ startNs, endNs }) => startNs === endNs));
  if (withoutEnd.size === 0) return;
  for (const { parent, endNs } of spans.toReversed())
    if (parent !== undefined && withoutEnd.has(parent) && endNs > parent.endNs)
      Object.assign(parent, { endNs });
}
