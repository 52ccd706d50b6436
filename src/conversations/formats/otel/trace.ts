/**
 * Reads the entries of a trace into its tree of spans, and finds the conversation of each span.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { recordIn, type TelemetryRecord } from "./telemetry-record.ts";
import type { Source } from "../../message.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import { firstText } from "../../../core/json-values.ts";
import { parseJson } from "../values.ts";
import { treeOf } from "./calls.ts";
import { factsOf, type SpanFacts, userOf } from "./span.ts";

interface ParsedRecord extends TelemetryRecord, Source {
  /** Missing for a log record. */
  readonly facts?: SpanFacts | undefined;
}

export interface PlacedRecord extends ParsedRecord {
  readonly contextId: string;
  /** The conversation that the record itself names, and its service, as parts of a context id. */
  readonly named: string | undefined;
  readonly service: string;
  /** Only LangSmith or Langfuse names the conversation. Servers up to 0.3.0 wrote no pointer for such a name. */
  readonly isNamedByTracer: boolean;
}

export interface Span extends SpanFacts, PlacedRecord {
  /** Missing if the parent is not stored. Parents never form a cycle. */
  parent: Span | undefined;
  /** The last part of the id of its conversation's context: its own, or inherited. */
  conversation: string | undefined;
  readonly logs: readonly PlacedRecord[];
}

export interface Trace {
  readonly contextId: string;
  /** Parents come before their children. */
  readonly spans: readonly Span[];
  readonly logs: readonly PlacedRecord[];
  /** The contexts to which the server has written a pointer for a record's conversation. That of the outermost span is the first. */
  readonly conversations: readonly string[];
}

/** Parses each entry when it is added, so a caller can pause between entries. Only all traces together tell the messages. */
export class TraceReader implements FormatReader {
  readonly records: ParsedRecord[] = [];

  add({ key, payload, sequence, alsoIn, timeNs }: StoredValue): Outcome {
    if (key !== "span" && key !== "log") return "foreign";
    const record = recordIn(parseJson(payload));
    if (record === undefined) return "unreadable";
    const facts = key === "span" ? factsOf(record, timeNs) : undefined;
    this.records.push({ ...record, facts, sequence, alsoIn, timeNs });
    return "read";
  }

  history(): History {
    return { messages: [] };
  }
}

export function traceOf(contextId: string, records: readonly PlacedRecord[]): Trace {
  const logs = records.filter(({ facts }) => facts === undefined);
  const bySpan = Map.groupBy(logs, ({ record }) => firstText(record["spanId"]) ?? "");
  const parsed = records.flatMap(({ facts, ...record }): Span[] => {
    if (facts === undefined) return [];
    const own = bySpan.get(facts.id) ?? [];
    bySpan.delete(facts.id);
    const conversation = record.named ?? own.find(({ named }) => named !== undefined)?.named;
    return [{ ...record, ...facts, parent: undefined, conversation, logs: own }];
  });
  const spans = Array.from(treeOf(parsed), ([span, parent]) => Object.assign(span, { parent }));
  preferOuterNames(spans);
  inheritConversations(
    spans,
    records.map(({ named }) => named),
  );
  const prefix = tracePrefixOf(contextId);
  const listed = [...spans, ...logs].flatMap(({ service, named }) =>
    prefix === undefined || named === undefined ? [] : `${prefix}${service}/${named}`,
  );
  return { contextId, spans, logs, conversations: [...new Set(listed)] };
}

export function usersOfSpans(spans: readonly Span[]): string[] {
  return [
    ...new Set(spans.flatMap((span) => [span, ...span.logs]).flatMap((record) => userOf(record) ?? [])),
  ];
}

/** The conversation that an application names around a graph comes before the graph's thread. */
function preferOuterNames(spans: readonly Span[]): void {
  const named = new Set<Span | undefined>();
  for (const span of spans) {
    if (span.isNamedByTracer && named.has(span.parent)) span.conversation = undefined;
    if (named.has(span.parent) || (span.conversation !== undefined && !span.isNamedByTracer)) named.add(span);
  }
}

/** A span takes the conversation of its parent, or else the only one among its descendants, or else the only one of its trace. */
function inheritConversations(spans: readonly Span[], named: readonly (string | undefined)[]): void {
  const several = "";
  const joined = (one?: string, other?: string): string | undefined =>
    one === undefined || other === undefined || one === other ? (one ?? other) : several;
  const below = new Map<Span | undefined, string | undefined>();
  for (const span of spans.toReversed())
    below.set(span.parent, joined(below.get(span.parent), joined(span.conversation, below.get(span))));
  const ofTrace = named.reduce(joined, undefined);
  for (const span of spans)
    span.conversation ??= firstText(span.parent?.conversation, below.get(span), ofTrace);
}
