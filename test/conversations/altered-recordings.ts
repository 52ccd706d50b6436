/**
 * The records of a recording of the scenario `refunds`, to leave some out or to change them before they are read.
 *
 * @module
 */

import { layOut, listingsOf } from "../../src/api/otel/layout.ts";
import { Outcome } from "../../src/api/otel/outcome.ts";
import { traces } from "../../src/api/otel/schema.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording } from "../recordings/recordings.ts";
import type { Truth } from "../recordings/truth.ts";
import { entriesOfRecording } from "./trace-recording.ts";

export interface RecordedSpan {
  readonly [member: string]: unknown;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string | undefined;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: Readonly<Record<string, unknown>>;
  readonly resource: { readonly attributes: Readonly<Record<string, unknown>> };
  readonly scope: { readonly name: string };
}

/** The spans are in the order of their starts. */
export function recordedSpans(name: string): { spans: RecordedSpan[]; truth: Truth } {
  const { head, contexts } = loadRecording<{ truth: Truth }>({ scenario: "refunds", name });
  const spans = [...contexts.values()]
    .flat()
    .filter(({ key }) => key === "span")
    .map(({ payload }) => JSON.parse(new TextDecoder().decode(payload)) as RecordedSpan)
    .toSorted((one, other) => Number(BigInt(one.startTimeUnixNano) - BigInt(other.startTimeUnixNano)));
  return { spans, truth: head.truth };
}

/** Lays the spans out as the server does. */
export function contextsOf(spans: readonly RecordedSpan[]): Map<string, Entry[]> {
  const resourceSpans = spans.map(({ resource, scope, ...span }) => ({
    resource,
    scopeSpans: [{ scope, spans: [span] }],
  }));
  const steps = layOut({ resourceSpans }, traces, "otel/", new Outcome(), Infinity);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const decoder = new TextDecoder();
  const contexts = [...step.value, ...listingsOf(step.value)].map(
    ({ contextId, items }) =>
      [
        contextId,
        items.map(({ key, payload }) => ({
          key,
          json: JSON.parse(decoder.decode(payload)) as Record<string, unknown>,
        })),
      ] as const,
  );
  return entriesOfRecording({ contexts: Object.fromEntries(contexts) });
}

export function withAttributes(span: RecordedSpan, attributes: Record<string, unknown>): RecordedSpan {
  return { ...span, attributes: { ...span.attributes, ...attributes } };
}
