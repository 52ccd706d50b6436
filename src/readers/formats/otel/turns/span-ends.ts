/**
 * OpenTelemetry for JavaScript cuts the start of a span to whole milliseconds, and adds the exact duration. So a span may seem to end
 * after the next one has begun, or before what it contains. The ends of other spans are taken as they are.
 *
 * @module
 */

import type { Span } from "../trace.ts";

type Times = Pick<Span, "startNs" | "endNs">;

const millisecondNs = 1_000_000n;

function isCut({ startNs, endNs }: Times): boolean {
  return startNs % millisecondNs === 0n && endNs % millisecondNs !== 0n;
}

/** What has begun after the span has this start, or a later one. */
export function earliestEndOf(span: Times): bigint {
  return isCut(span) ? span.endNs - (span.endNs % millisecondNs) : span.endNs;
}

/** What has ended within the span has this end, or an earlier one. */
export function latestEndOf(span: Times): bigint {
  return isCut(span) ? span.endNs + millisecondNs - 1n : span.endNs;
}

/**
 * Returns where each span with a cut start ends among the starts of others: as early as it can, but after what it contains. Takes
 * parents before their children.
 */
export function placedEndsOf(spans: readonly Span[]): Map<Span, bigint> {
  const ends = new Map(spans.filter(isCut).map((span) => [span, earliestEndOf(span)]));
  for (const span of spans.toReversed()) {
    const { parent } = span;
    if (parent === undefined || !ends.has(parent)) continue;
    // A child that outlasts its parent counts only with its start.
    for (const inner of [span.startNs + 1n, ends.get(span) ?? span.endNs])
      if (inner > (ends.get(parent) ?? inner) && inner <= latestEndOf(parent)) ends.set(parent, inner);
  }
  return ends;
}
