/**
 * Reads the entries of a trace into its tree of spans, and finds the conversation of each span.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { firstText } from "../../../core/json-values.ts";
import { treeOf } from "./calls.ts";
import { withLogs } from "./log-contents.ts";
import type { SpanContents } from "./span-contents.ts";
import type { SpanFacts } from "./span.ts";
import type { ParsedRecord } from "./trace-reader.ts";

export interface PlacedRecord extends ParsedRecord {
  readonly contextId: string;
  /** The conversation that the record itself names, and its service, as parts of a context id. */
  readonly named: string | undefined;
  readonly service: string;
}

export interface Span extends SpanFacts, PlacedRecord {
  /** Missing if the parent is not stored. Parents never form a cycle. */
  parent: Span | undefined;
  /** The last part of the id of its conversation's context: its own, or inherited. */
  conversation: string | undefined;
  readonly logs: readonly PlacedRecord[];
  /** With those of its log records. Built at each use: the lists of all spans together would be too large to keep. */
  readonly contents: SpanContents;
}

export interface Trace {
  readonly contextId: string;
  /** Parents come before their children. */
  readonly spans: readonly Span[];
  readonly logs: readonly PlacedRecord[];
  /** The contexts to which the server has written a pointer for a record's conversation. That of the outermost span is the first. */
  readonly conversations: readonly string[];
}

export function traceOf(contextId: string, records: readonly PlacedRecord[]): Trace {
  const logs = records.filter(({ facts }) => facts === undefined);
  const bySpan = Map.groupBy(logs, ({ spanId }) => spanId);
  const parsed = records.flatMap(({ facts, ...record }): Span[] => {
    if (facts === undefined) return [];
    const own = bySpan.get(facts.id) ?? [];
    bySpan.delete(facts.id);
    const conversation = record.named ?? own.find(({ named }) => named !== undefined)?.named;
    return [withContents({ ...record, ...facts, parent: undefined, conversation, logs: own })];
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

function withContents(span: Omit<Span, "contents">): Span {
  return Object.defineProperty(span, "contents", { get: contentsWithLogs }) as Span;
}

function contentsWithLogs(this: Span): SpanContents {
  return withLogs(
    this.readContents(),
    this.logs.map((log) => log.readContents()),
  );
}

export function usersOfSpans(spans: readonly Span[]): string[] {
  return [...new Set(spans.flatMap((span) => [span, ...span.logs]).flatMap(({ user }) => user ?? []))];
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
