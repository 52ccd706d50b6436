/**
 * A gateway may try several models within one call of its client. The last attempt is that call, and the others are failures before it.
 *
 * @module
 */

import type { Call } from "../calls.ts";
import type { Span } from "../trace.ts";

/** Bounds the spans between a client's call and a gateway's attempt. */
const depthMax = 8;

/** Returns the call within which the span is a failed attempt. */
export function clientOf(attempt: Span): Span | undefined {
  if (attempt.kind !== "llm" || !attempt.isError) return undefined;
  let above = attempt.parent;
  for (let depth = 0; above !== undefined && above.kind !== "llm" && depth < depthMax; depth += 1)
    above = above.parent;
  return above?.kind === "llm" ? above : undefined;
}

/** Returns the start of the last attempt of each call that has earlier ones. */
export function lastAttemptStarts(calls: readonly Call<Span>[]): Map<Call<Span>, bigint> {
  const retried = new Set(
    calls.flatMap((layers) => {
      const client = clientOf(layers[0]);
      return client === undefined || layers.includes(client) ? [] : client;
    }),
  );
  return new Map(
    calls
      .filter((layers) => layers.some((layer) => retried.has(layer)))
      .map((layers) => [layers, layers.reduce((last, { startNs }) => (startNs > last ? startNs : last), 0n)]),
  );
}
