/**
 * The records that have arrived for one conversation.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import { recordsNamed, strayLogsOf } from "../trace-parts.ts";
import type { PlacedRecord, Span, Trace } from "../trace.ts";

export interface Arrival {
  /** Parents come first. */
  readonly spans: readonly Span[];
  /** Each span and log record, with the span that it is or belongs to. */
  readonly records: readonly (readonly [PlacedRecord, Span | undefined])[];
  /** The contexts of the traces that have spans of other conversations too. */
  readonly sharedTraces: ReadonlySet<string>;
}

/** `spans` are those of the conversation, and `name` is the last part of its id. */
export function arrivalOf(traces: readonly Trace[], spans: readonly Span[], name: string): Arrival {
  const own = Map.groupBy(spans, ({ contextId }) => contextId);
  const sharedTraces = new Set(
    traces.flatMap(({ contextId, spans: all }) =>
      all.length > (own.get(contextId)?.length ?? 0) ? contextId : [],
    ),
  );
  const strays = traces.flatMap((trace) =>
    sharedTraces.has(trace.contextId) ? recordsNamed(strayLogsOf(trace), name) : strayLogsOf(trace),
  );
  const records = [
    ...spans.flatMap((span) => [span, ...span.logs].map((record) => [record, span] as const)),
    ...strays.map((log) => [log, undefined] as const),
  ];
  return { spans, records, sharedTraces };
}

/** Returns a test for the records that the messages come from. */
export function sourcesOf(messages: readonly PlacedMessage[]): (record: PlacedRecord) => boolean {
  const entries = new Set(
    messages.flatMap(({ contextId, sequence, alsoIn = [] }) =>
      [sequence, ...alsoIn].map((each) => `${each} ${contextId}`),
    ),
  );
  return ({ contextId, sequence }) => entries.size > 0 && entries.has(`${sequence} ${contextId}`);
}
