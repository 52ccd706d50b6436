/**
 * The part of a conversation from which links are inferred.
 *
 * @module
 */

import { referenceText } from "../../core/causes.ts";
import type { Conversation, Member, PlacedMessage } from "../../readers/conversation.ts";
import { type Derivation, derivation } from "../../readers/derivation.ts";
import { bytesOfAll } from "../../readers/formats/history/timeline.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { contextsLike, spansNamed, strayLogsOf } from "../../readers/formats/otel/trace-parts.ts";
import type { PlacedRecord, Span, Trace } from "../../readers/formats/otel/trace.ts";

export interface LinkedSpan extends Pick<Span, "contextId" | "sequence" | "name" | "startNs"> {
  readonly parent: LinkedSpan | undefined;
}

export interface LinkedConversation extends Pick<Conversation, "messages"> {
  readonly members: readonly Pick<Member, "contextId" | "role">[];
  readonly spans?: readonly LinkedSpan[] | undefined;
  /** By the reference of a span or a log record in a shared trace: a context of the other conversation that it belongs to. */
  readonly otherChats?: ReadonlyMap<string, string> | undefined;
}

/** The memory of a message or a span, without its texts. */
const objectBytes = 512;

export const linksDerivation: Derivation<LinkedConversation> = derivation({
  name: "links",
  isLean: false,
  derive({ id, members, messages, spans: all }, { kept, traces = [] }) {
    const own = {
      members: members.map(({ contextId, role }) => ({ contextId, role })),
      messages: messages.map(withoutFileContents),
    };
    if (all === undefined) return [own, kept.bytes];
    const parts = traces.map((trace) => partOf(trace, id));
    const spans = linkedSpans(parts.flatMap((part) => part.spans));
    const otherChats = new Map(parts.flatMap((part) => otherChatsIn(part, id)));
    const ownBytes = (): number => bytesOfAll(messages) + objectBytes * (messages.length + spans.length);
    return [{ ...own, spans, otherChats }, spans.length < all.length ? ownBytes() : kept.bytes];
  },
});

/**
 * A walk enters a trace through its first conversation, which therefore has all of it. Any other has only its own spans, and those above
 * and below them.
 */
function partOf(trace: Trace, id: string): TracePart {
  const { contextId, conversations, spans } = trace;
  const [own] = contextsLike(conversations, id);
  if (contextId === id || own === undefined || own === conversations[0])
    return { trace, spans, strayLogs: strayLogsOf(trace) };
  const named = spansNamed(spans, conversationSegmentOf(id));
  const related = new Set(named);
  for (const span of spans) if (span.parent !== undefined && related.has(span.parent)) related.add(span);
  for (const span of named)
    for (let above = span.parent; above !== undefined && !related.has(above); above = above.parent)
      related.add(above);
  return { trace, spans: spans.filter((span) => related.has(span)), strayLogs: [] };
}

interface TracePart {
  readonly trace: Trace;
  readonly spans: readonly Span[];
  readonly strayLogs: readonly PlacedRecord[];
}

function otherChatsIn({ trace, spans, strayLogs }: TracePart, id: string): [string, string][] {
  if (trace.contextId === id) return [];
  const own = conversationSegmentOf(id);
  const pairsOf = (name: string | undefined, records: readonly PlacedRecord[]): [string, string][] => {
    const [chat] = name === undefined || name === own ? [] : contextsLike(trace.conversations, name);
    if (chat === undefined) return [];
    return records.map(({ contextId, sequence }) => [
      referenceText({ contextId, sequence: Number(sequence) }),
      chat,
    ]);
  };
  return [
    ...spans.flatMap((span) => pairsOf(span.conversation, [span, ...span.logs])),
    ...strayLogs.flatMap((log) => pairsOf(log.named, [log])),
  ];
}

/** A link only names a file. */
function withoutFileContents(message: PlacedMessage): PlacedMessage {
  const parts = message.parts.map((part) =>
    part.kind === "file" ? { ...part, base64: undefined, url: undefined } : part,
  );
  return { ...message, parts };
}

/** Parents come before their children. */
function linkedSpans(spans: readonly Span[]): LinkedSpan[] {
  const linked = new Map<Span | undefined, LinkedSpan>();
  for (const span of spans) {
    const { contextId, sequence, name, startNs } = span;
    linked.set(span, { contextId, sequence, name, startNs, parent: linked.get(span.parent) });
  }
  return [...linked.values()];
}
