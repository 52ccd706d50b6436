/**
 * An instrumentation may end the span of a failed call without a mark, as Mistral's SDK does for an error in a form that it does not
 * know. The exception then marks only the span around it.
 *
 * @module
 */

import type { Call } from "../calls.ts";
import type { Span } from "../trace.ts";
import { latestEndOf } from "./span-ends.ts";

/** Returns, for each failed span, the child that has ended last, unless that has a failure of its own or outlasts it. */
export function lastStepsOfFailures(spans: readonly Span[]): Map<Span, Span> {
  const last = new Map<Span, Span | undefined>();
  for (const span of spans) {
    if (span.isError) last.set(span, undefined);
    const { parent } = span;
    if (parent === undefined || !last.has(parent)) continue;
    const other = last.get(parent);
    if (other === undefined || span.endNs > other.endNs) last.set(parent, span);
  }
  const steps = new Map<Span, Span>();
  for (const [failed, step] of last)
    if (step !== undefined && !step.isError && step.endNs <= latestEndOf(failed)) steps.set(failed, step);
  return steps;
}

/** Returns the span that has the error of a model's call, if the call has its request, no sign of a response, and ends that span. */
export function failedSpanAround(layers: Call<Span>, lastSteps: ReadonlyMap<Span, Span>): Span | undefined {
  const outermost = layers.find(
    (layer) => layer.parent !== undefined && lastSteps.get(layer.parent) === layer,
  );
  if (outermost === undefined || !layers.every(({ hasNoEnding }) => hasNoEnding)) return undefined;
  const contents = layers.map((layer) => layer.contents);
  const isUnanswered = contents.every(
    ({ output, finish, caveats }) =>
      output.messages.length === 0 && (output.value ?? finish) === undefined && caveats.length === 0,
  );
  return isUnanswered && contents.some(({ input }) => input.messages.length > 0)
    ? outermost.parent
    : undefined;
}
