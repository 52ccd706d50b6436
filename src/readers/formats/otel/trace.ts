/**
 * Reads the entries of a trace into its tree of spans, and finds the conversation of each span.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";

import { treeOf } from "./calls.ts";
import { encloseChildren, encloseInWholeTrace } from "./imported-traces.ts";
import { withLogs } from "./log-contents.ts";
import { detailsEvent } from "./logged-calls.ts";
import { assignConversations, SpanUsers } from "./ownership.ts";
import { undoRunningTotals } from "./running-totals.ts";
import type { SpanContents } from "./span-contents.ts";
import type { SpanFacts } from "./span-facts.ts";
import { settleTokens } from "./token-layers.ts";
import type { ParsedRecord } from "./trace-reader.ts";

export interface PlacedRecord extends ParsedRecord {
  readonly contextId: string;
  /** The conversation that the record itself names, and its service, as parts of a context id. An inner id is replaced by the outer. */
  named: string | undefined;
  readonly service: string;
}

export interface Span extends SpanFacts, PlacedRecord {
  /** Missing if the parent is not stored. Parents never form a cycle. */
  parent: Span | undefined;
  readonly service: string;
  user: string | undefined;
  /** The user of the nearest ancestor that names one. */
  outerUser?: string | undefined;
  /** True if its trace has no users but those of requests to providers. */
  hasOnlyRequestUsers: boolean;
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
  /** The contexts of the ids of inner agents, which are not among `conversations`, each with that of the outer conversation. */
  readonly innerIds: ReadonlyMap<string, string>;
}

/** A shared getter gives all spans one shape, which makes each access to them faster. */
const spanPrototype: object = Object.defineProperty({}, "contents", { get: contentsWithLogs });
const unlinked = { facts: undefined, parent: undefined, outerUser: undefined, hasOnlyRequestUsers: false };

export function traceOf(contextId: string, stored: readonly PlacedRecord[], apart?: string): Trace {
  const records = withLoggedCalls(withPreferredNames(stored));
  const logs = records.filter(({ facts }) => facts === undefined);
  const bySpan = Map.groupBy(logs, ({ spanId }) => spanId);
  const parsed = records.flatMap((record): Span[] => {
    const { facts } = record;
    if (facts === undefined) return [];
    const own = bySpan.get(facts.id) ?? [];
    bySpan.delete(facts.id);
    const conversation = record.named ?? own.find(({ named }) => named !== undefined)?.named;
    return [spanOf(record, facts, { conversation, logs: own })];
  });
  encloseInWholeTrace(parsed);
  const spans = Array.from(treeOf(parsed), ([span, parent]) => Object.assign(span, { parent }));
  encloseChildren(spans);
  dropCopiedModels(spans);
  dropUsersBelowOwn(spans);
  settleTokens(spans, logs);
  undoRunningTotals(spans);
  const prefix = tracePrefixOf(contextId);
  const listed = new Map<string, string>();
  for (const { service, named } of prefix === undefined ? [] : [...spans, ...logs])
    if (named !== undefined) listed.set(`${prefix}${service}/${named}`, named);
  const outerIds = assignConversations(spans, logs, apart);
  const outermost = new Map([...listed].toReversed().map(([context, name]) => [name, context]));
  const innerIds = new Map<string, string>();
  for (const [context, name] of listed) {
    const outer = outermost.get(outerIds.get(name) ?? "");
    if (outer !== undefined) innerIds.set(context, outer);
  }
  const conversations = [...listed.keys()].filter((context) => !innerIds.has(context));
  return { contextId, spans, logs, conversations, innerIds };
}

function withPreferredNames(records: readonly PlacedRecord[]): readonly PlacedRecord[] {
  const hasPreferred = records.some(
    ({ named, isNamedByFallback }) => named !== undefined && !isNamedByFallback,
  );
  if (!hasPreferred) return records;
  return records.map((record) =>
    record.isNamedByFallback
      ? { ...record, named: undefined, conversationName: undefined, isNamedByTracer: false }
      : record,
  );
}

/**
 * Gateways and applications copy the name of the model to other spans. Such a span is no call if it encloses a certain one, or if it
 * has no contents and the trace has any better call. Nor is a span that has only the kind of a call, around one that has more.
 */
function dropCopiedModels(spans: readonly Span[]): void {
  if (spans.every(({ impliedBy }) => impliedBy === undefined)) return;
  const hasLogs = ({ logs }: Span): boolean => logs.some(({ name }) => name.startsWith("gen_ai."));
  const isBare = (span: Span): boolean => span.impliedBy === "model" && !hasLogs(span);
  const hasBetter = spans.some((span) => span.kind === "llm" && !isBare(span));
  const [aroundCall, aroundFuller] = [new Set<Span | undefined>(), new Set<Span | undefined>()];
  for (const span of spans.toReversed()) {
    const { kind, impliedBy, parent } = span;
    const hasOnlyKind = impliedBy === "kind" && !hasLogs(span);
    const isCertain = impliedBy === undefined || impliedBy === "kind";
    if (aroundCall.has(span) || (kind === "llm" && isCertain)) aroundCall.add(parent);
    if (aroundFuller.has(span) || (kind === "llm" && isCertain && !hasOnlyKind)) aroundFuller.add(parent);
    const isWrapper = isCertain ? hasOnlyKind && aroundFuller.has(span) : aroundCall.has(span);
    if (isBare(span) ? hasBetter : isWrapper) Object.assign(span, { kind: "other" });
  }
}

/** Where the operator has named the attribute of a service's user, a built-in one further down is something else, such as an account. */
function dropUsersBelowOwn(spans: readonly Span[]): void {
  const services = new Map<Span | undefined, string | undefined>();
  for (const span of spans) {
    const service = span.hasOwnUser ? span.service : services.get(span.parent);
    if (service === undefined) continue;
    services.set(span, service);
    if (span.service === service && !span.hasOwnUser) span.user = undefined;
  }
}

/** In a trace without any span of a model, the log records of whole calls take their place. The events of coding agents always do. */
function withLoggedCalls(records: readonly PlacedRecord[]): readonly PlacedRecord[] {
  // A coding agent that was only started has no conversation to list for its user.
  if (records.every(({ facts, loggedCall }) => facts === undefined && isStartOrNothing(loggedCall)))
    return records;
  const hasCalls = records.some(({ facts }) => facts?.kind === "llm");
  // Events of another name may repeat the tokens of a call, or add up those of a run.
  const logged = records.filter(({ loggedCall }) => loggedCall && loggedCall.agentEvent === undefined);
  const hasUsage = records.some(({ facts }) => facts?.ownUsage !== undefined);
  const event = hasUsage || logged.some(({ name }) => name === detailsEvent) ? detailsEvent : logged[0]?.name;
  const standsIn = ({ loggedCall, name }: PlacedRecord): boolean =>
    loggedCall !== undefined && (loggedCall.agentEvent !== undefined || (!hasCalls && name === event));
  return records.map((record) => (standsIn(record) ? { ...record, facts: record.loggedCall } : record));
}

function isStartOrNothing(loggedCall: SpanFacts | undefined): boolean {
  return loggedCall === undefined || loggedCall.agentEvent?.kind === "start";
}

function spanOf(record: PlacedRecord, facts: SpanFacts, own: Pick<Span, "conversation" | "logs">): Span {
  return Object.assign(Object.create(spanPrototype) as Span, record, facts, own, unlinked);
}

function contentsWithLogs(this: Span): SpanContents {
  if (this.logs.length === 0) return this.readContents();
  return withLogs(
    this.readContents(),
    this.logs.map((log) => log.readContents()),
    this.isGuessed,
  );
}

/** True if servers up to 0.6.0 knew none of the trace's conversations. */
export function hasFallbackNames({ spans, logs }: Pick<Trace, "spans" | "logs">): boolean {
  return [...spans, ...logs].some(
    ({ isNamedByFallback, named }) => isNamedByFallback === true && named !== undefined,
  );
}

export function usersOfSpans(spans: readonly Span[]): string[] {
  return new SpanUsers().add(spans).all;
}
