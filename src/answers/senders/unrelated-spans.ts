/**
 * Tells a service whose spans are mostly those of web requests and queries that no chat needs.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type SenderLack, SenderLackSchema } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Span } from "../../readers/formats/otel/trace.ts";
import type { ListedContext } from "./folder.ts";
import { unrelatedKind } from "./lack-headings.ts";

/** Fewer are not worth a Collector. */
const unrelatedMin = 50;

/**
 * Takes a whole trace, parents first. A span is related if it names a conversation or a user, or has a call within it. Requests
 * that send data do not count, because the Collector's recipe keeps them.
 */
export function unrelatedSpansOf(spans: readonly Span[]): Set<Span> {
  const aroundCalls = new Set<Span | undefined>();
  for (const span of spans.toReversed())
    if (span.kind !== "other" || aroundCalls.has(span)) aroundCalls.add(span.parent);
  return new Set(
    spans.filter(
      (span) =>
        span.traffic?.sendsData === false &&
        (span.named ?? span.user) === undefined &&
        !aroundCalls.has(span),
    ),
  );
}

/** The counts of one service. */
export class UnrelatedSpans {
  #all = 0;
  #unrelated = 0;
  #traces = 0;
  #newest: ListedContext | undefined;

  /** Takes the numbers of the service's spans in one trace. */
  add(trace: ListedContext, all: number, unrelated: number): void {
    this.#all += all;
    if (unrelated === 0) return;
    this.#unrelated += unrelated;
    this.#traces += 1;
    if (this.#newest === undefined || trace.changedNs >= this.#newest.changedNs) this.#newest = trace;
  }

  /** Empty unless they prevail. */
  lacks(): SenderLack[] {
    if (this.#newest === undefined || this.#unrelated < unrelatedMin || 2 * this.#unrelated <= this.#all)
      return [];
    return [
      create(SenderLackSchema, {
        kind: unrelatedKind,
        count: this.#traces,
        cause: `${this.#unrelated} of ${this.#all} spans are web requests and database queries that no chat needs, and they cost CPU and disk`,
        remedy: "drop them in an OpenTelemetry Collector (see docs/operations/team.md#drop-unrelated-spans)",
        example: this.#newest.id,
        lastSeenNs: this.#newest.changedNs,
      }),
    ];
  }
}
