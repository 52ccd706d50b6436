import { isWholeTrace } from "../../../readers/formats/otel/imported-traces.ts";
import { TraceReader } from "../../../readers/formats/otel/trace-reader.ts";
import { type Span, traceOf } from "../../../readers/formats/otel/trace.ts";
import { serviceSegmentOf } from "../../../core/trace-contexts.ts";
import { segmentOf } from "../../../api/otel/layout.ts";
import type { Destination } from "../../../core/telemetry-destination.ts";

interface Tallied extends Pick<Destination, "contextId" | "traceId"> {
  readonly items: readonly { readonly key: string; readonly payload: Uint8Array }[];
}

/** Counts the conversations and users of traces, whose spans may be spread over requests and files. */
export class TraceTally {
  readonly users = new Set<string>();
  /** By trace, the conversations that it names. */
  readonly #named = new Map<string, Set<string>>();
  /** The ids that frameworks give to inner agents. */
  readonly #inner = new Set<string>();
  readonly #tracesWithChat = new Set<string>();

  /** A trace that names no conversation is one itself. */
  get conversations(): number {
    const ids = this.#tracesWithChat.values().flatMap((trace) => {
      const named = this.#named.get(trace);
      return named?.size ? named : [trace];
    });
    return new Set(ids).difference(this.#inner).size;
  }

  get tracesWithoutChat(): number {
    return this.#named.size - this.#tracesWithChat.size;
  }

  add({ contextId, traceId, items }: Tallied): void {
    const reader = new TraceReader();
    for (const [at, { key, payload }] of items.entries())
      reader.add({ key, payload, metadata: {}, sequence: BigInt(at + 1), timeNs: 0n });
    // The server keeps the projects of a service apart.
    const project = reader.records.find(({ facts }) => facts?.project !== undefined)?.facts?.project;
    const ending = project === undefined ? "" : `@${segmentOf(project)}`;
    const records = reader.records.map((record) => ({
      ...record,
      contextId,
      named: segmentOf(record.conversationName),
      service: serviceSegmentOf(segmentOf(record.serviceName)) + ending,
    }));
    const { spans, conversations, innerIds } = traceOf(contextId, records);
    for (const { user } of records) if (user !== undefined) this.users.add(user);
    for (const id of innerIds.keys()) this.#inner.add(id);
    const hasChat = spans.some(isOfChat);
    if (traceId === "" && !hasChat) return;
    // A part of a string would keep its whole request in memory.
    const trace = Buffer.from(contextId).toString();
    this.#named.set(trace, new Set([...(this.#named.get(trace) ?? []), ...conversations]));
    if (hasChat) this.#tracesWithChat.add(trace);
  }
}

function isOfChat(span: Span): boolean {
  if (span.kind === "llm" || (span.kind === "agent" && !isWholeTrace(span))) return true;
  const { input, output } = span.contents;
  return output.messages.length > 0 || (isWholeTrace(span) && input.messages.length > 0);
}
