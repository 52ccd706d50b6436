/**
 * OpenTelemetry for JavaScript cuts the start of a span to whole milliseconds, and adds the exact duration. So a span may seem to end
 * after the next one has begun, or before what it contains.
 *
 * @module
 */

import type { Span } from "../trace.ts";

type Times = Pick<Span, "startNs" | "endNs">;

const millisecondNs = 1_000_000n;

/** A finer clock gives such times too, but rarely. */
function isCut({ startNs, endNs }: Times): boolean {
  return startNs % millisecondNs === 0n && endNs % millisecondNs !== 0n;
}

/** Returns the earliest start that a span may show which has begun after this one ended. */
export function earliestEndOf(span: Times): bigint {
  return isCut(span) ? span.endNs - (span.endNs % millisecondNs) : span.endNs;
}

/** Returns the latest time that a span may show which lies within this one. */
export function latestEndOf(span: Times): bigint {
  return isCut(span) ? span.endNs + millisecondNs - 1n : span.endNs;
}

/** Returns the spans that seem to end before something within them, each with the time of that. In `spans`, parents come first. */
export function laterEndsOf(spans: readonly Span[]): Map<Span, bigint> {
  const ends = new Map<Span, bigint>();
  for (const span of spans.toReversed()) {
    const { parent } = span;
    if (parent === undefined || !isCut(parent)) continue;
    // A child that outlasts its parent counts only with its start.
    for (const inner of [span.startNs, ends.get(span) ?? span.endNs])
      if (inner > (ends.get(parent) ?? parent.endNs) && inner <= latestEndOf(parent)) ends.set(parent, inner);
  }
  return ends;
}
