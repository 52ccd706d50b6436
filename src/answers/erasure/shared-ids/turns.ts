/**
 * Divides the records of a traced conversation among its users.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { attributeNamesOf, type ConversationPort } from "../../../readers/conversation.ts";
import { ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import { factsOf, userOf } from "../../../readers/formats/otel/span.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { sequencesOf } from "../../../readers/formats/otel/trace-reader.ts";
import type { PlacedRecord, Span, Trace } from "../../../readers/formats/otel/trace.ts";
import { valuesBelow } from "../../../readers/formats/otel/users/span-owners.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { readTrace } from "../../../readers/read-context.ts";
import { hasEntry, type Part } from "../model/parts.ts";
import type { StoredValue } from "../../../readers/formats/format-reader.ts";
import { valueReader } from "../../../readers/formats/value-reader.ts";

/** A trace of one user, a user's subtree in a batch's trace, or a log record without a span. */
export interface Turn {
  readonly contextId: string;
  readonly user: string | undefined;
  /** True if `user` is only that of a request to a provider. */
  readonly hasRequestUser?: boolean | undefined;
  /** True for a single span above the spans of other users, such as the root of a batch. */
  readonly isCommon?: boolean | undefined;
  /** In the order of their erasure: children before their parents, and the records that name the user last. */
  readonly sequences: readonly bigint[];
  readonly startNs: bigint;
  readonly endNs: bigint;
  /** The provider's ids of its answers. */
  readonly responseIds: readonly string[];
}

export type TurnsByPart = ReadonlyMap<Part, readonly Turn[]>;

/** Takes a trace, or a context with log records. A record that `erasedUsers` share with another user is theirs. */
export async function turnsOf(
  outlines: ConversationPort,
  part: Part,
  erasedUsers: ReadonlySet<string>,
): Promise<Turn[]> {
  if (tracePrefixOf(part.contextId) !== undefined)
    return turnsOfTrace(await readTrace(outlines, part.contextId), part, erasedUsers);
  const turns: Turn[] = [];
  const dialect = ownDialectOf(await attributeNamesOf(outlines, part.contextId), part.contextId);
  await visitRecords(outlines, part, ({ payload, sequence, alsoIn = [], timeNs }) => {
    const record = recordIn(parseJson(payload));
    if (record === undefined) return;
    const { startNs, endNs } = factsOf(record, timeNs);
    const [user, sequences] = [userOf(dialect(record)), [...alsoIn, sequence]];
    turns.push({ contextId: part.contextId, user, sequences, startNs, endNs, responseIds: [] });
  });
  return turns;
}

function turnsOfTrace(trace: Trace, part: Part, erasedUsers: ReadonlySet<string>): Turn[] {
  const isPlanned = ({ sequence }: PlacedRecord): boolean => hasEntry(part, sequence);
  const spans = trace.spans.filter(isPlanned);
  const ofSpans = new Set(spans.flatMap(({ logs }) => logs));
  const logs = trace.logs.filter((log) => isPlanned(log) && !ofSpans.has(log));
  const ownUserOf = (span: Span): string | undefined => {
    const users = [span, ...span.logs].flatMap(({ user }) => user ?? []);
    return users.find((user) => erasedUsers.has(user)) ?? users[0];
  };
  const named = new Set([
    ...spans.flatMap((span) => ownUserOf(span) ?? span.outerUser ?? []),
    ...logs.flatMap(({ user }) => user ?? []),
  ]);
  if (named.size <= 1)
    return spans.length + logs.length === 0 ? [] : [turnOf(trace, [...named][0], spans, logs)];

  const looseLogs = Map.groupBy(logs, ({ spanId, user }) => JSON.stringify([spanId, user]));
  return [
    ...looseLogs.values().map((group) => turnOf(trace, group[0]?.user, [], group)),
    ...subtreesOf(spans, ownUserOf, erasedUsers).map((subtree) => ({
      ...turnOf(trace, subtree.user, subtree.spans, []),
      isCommon: subtree.isCommon,
    })),
  ];
}

interface Subtree extends Pick<Turn, "user" | "isCommon"> {
  readonly spans: Span[];
}

/** A span without a user is its parent's, or else that of the only user below it. Takes parents first, and returns them last. */
function subtreesOf(
  spans: readonly Span[],
  ownUserOf: (span: Span) => string | undefined,
  erasedUsers: ReadonlySet<string>,
): Subtree[] {
  const usersBelow = valuesBelow(spans, ownUserOf);
  const subtrees = new Map<Span | undefined, Subtree>();
  for (const span of spans) {
    const [own, below, outer] = [ownUserOf(span), usersBelow.get(span), subtrees.get(span.parent)];
    const only = typeof below === "string" && (own ?? below) === below ? below : undefined;
    const isCommon = only !== below;
    const isAboveErased = only !== undefined && erasedUsers.has(only);
    const user = own ?? (isAboveErased ? only : (outer?.user ?? span.outerUser ?? only));
    const continues = outer !== undefined && outer.user === user && !outer.isCommon && !isCommon;
    const subtree = continues ? outer : { user, isCommon, spans: [] };
    subtree.spans.push(span);
    subtrees.set(span, subtree);
  }
  return [...new Set(subtrees.values())].toReversed();
}

function turnOf(
  { contextId }: Trace,
  user: string | undefined,
  spans: readonly Span[],
  logs: readonly PlacedRecord[],
): Turn {
  const records = [...logs, ...spans.toReversed().flatMap((span) => [...span.logs, span])];
  const ordered = records.toSorted((a, b) => Number(a.user !== undefined) - Number(b.user !== undefined));
  const times = [...spans.flatMap((span) => [span.startNs, span.endNs]), ...logs.map((log) => log.timeNs)];
  return {
    contextId,
    user,
    hasRequestUser: user !== undefined && spans.some(({ hasOnlyRequestUsers }) => hasOnlyRequestUsers),
    sequences: ordered.flatMap(sequencesOf),
    startNs: times.reduce((least, time) => (time < least ? time : least)),
    endNs: times.reduce((most, time) => (time > most ? time : most)),
    responseIds: spans.flatMap(({ kind, callId }) => (kind === "llm" ? (callId ?? []) : [])),
  };
}

/** Gives `visit` the spans and log records of a part in their stored order, split ones whole. It keeps none of them. */
export async function visitRecords(
  outlines: ConversationPort,
  { contextId, ranges }: Part,
  visit: (record: StoredValue) => void,
): Promise<void> {
  const reader = valueReader((value) => {
    if (value.key === "span" || value.key === "log") visit(value);
  });
  const ascending = ranges?.toSorted((a, b) => Number(a.from - b.from)) ?? [{ from: 1n, to: undefined }];
  for (const { from, to } of ascending)
    for await (const entry of outlines.entries(contextId, from - 1n)) {
      reader.add(entry);
      if (entry.sequence === to) break;
    }
}
