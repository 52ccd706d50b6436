/**
 * Reads the entries of a trace into its tree of spans, and finds the conversation of each span.
 *
 * @module
 */

import { conversationOf } from "../../../core/span-conversation.ts";
import { segmentOf, serviceSegmentOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import type { TelemetryRecord } from "../../../search/documents/telemetry-record.ts";
import { ConversationReader } from "../conversation-reader.ts";
import type { Outcome, Source, StoredValue } from "../format-reader.ts";
import { firstText } from "../values.ts";
import { treeOf } from "./calls.ts";
import { storedRecordOf } from "./records.ts";
import { factsOf, type SpanFacts, userOf } from "./span.ts";

export interface PlacedRecord extends TelemetryRecord, Source {
  readonly contextId: string;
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
  /** The contexts to which the server has written a pointer for a record's conversation. That of the outermost span is the first. */
  readonly conversations: readonly string[];
  readonly erased: number;
  readonly unreadable: readonly bigint[];
}

export function traceOf(contextId: string, entries: Iterable<Entry>): Trace {
  const reader = traceReader(contextId);
  for (const entry of entries) reader.add(entry);
  return reader.trace();
}

/** Parses each entry when it is added, so a caller can pause between entries. */
export function traceReader(contextId: string): { add(entry: Entry): void; trace(): Trace } {
  const records = { span: [] as PlacedRecord[], log: [] as PlacedRecord[] };
  const add = ({ key, payload, sequence, alsoIn, timeNs }: StoredValue): Outcome => {
    if (key !== "span" && key !== "log") return "foreign";
    const record = storedRecordOf(payload);
    if (record !== undefined) records[key].push({ ...record, contextId, sequence, alsoIn, timeNs });
    return record === undefined ? "unreadable" : "read";
  };
  const unlimited = { entries: Infinity, bytes: Infinity };
  const reader = new ConversationReader(() => ({ add, history: () => ({ messages: [] }) }), unlimited);
  const trace = (): Trace => {
    const { erased, unreadable } = reader.conversation();
    return { contextId, erased, unreadable, ...arranged(records) };
  };
  return { add: (entry) => reader.add(entry), trace };
}

function arranged(
  records: Record<"span" | "log", readonly PlacedRecord[]>,
): Pick<Trace, "spans" | "conversations"> {
  const logs = Map.groupBy(records.log, ({ record }) => firstText(record["spanId"]) ?? "");
  const parsed = records.span.map((record): Span => {
    const facts = factsOf(record, record.timeNs);
    const own = logs.get(facts.id) ?? [];
    logs.delete(facts.id);
    const conversation = [record, ...own].map(namedBy).find(Boolean);
    return { ...record, ...facts, parent: undefined, conversation, logs: own };
  });
  const spans = Array.from(treeOf(parsed), ([span, parent]) => Object.assign(span, { parent }));
  const conversations = [...new Set([...spans, ...records.log].flatMap((record) => listedIn(record) ?? []))];
  inheritConversations(spans, [...spans, ...records.log].map(namedBy));
  return { spans, conversations };
}

/** Returns the first user that a span names. */
export function userOfSpans(spans: readonly Span[]): string | undefined {
  return usersOfSpans(spans)[0];
}

export function usersOfSpans(spans: readonly Span[]): string[] {
  return [
    ...new Set(spans.flatMap((span) => [span, ...span.logs]).flatMap((record) => userOf(record) ?? [])),
  ];
}

function namedBy({ attributes, resourceAttributes }: TelemetryRecord): string | undefined {
  return segmentOf(conversationOf(attributes, resourceAttributes));
}

function listedIn(record: PlacedRecord): string | undefined {
  const [prefix, conversation] = [tracePrefixOf(record.contextId), namedBy(record)];
  if (prefix === undefined || conversation === undefined) return undefined;
  return `${prefix}${serviceSegmentOf(record.resourceAttributes["service.name"])}/${conversation}`;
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
