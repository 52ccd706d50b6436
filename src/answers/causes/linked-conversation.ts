/**
 * The part of a conversation from which links are inferred.
 *
 * @module
 */

import type { Conversation, PlacedMessage } from "../../readers/conversation.ts";
import { type Derivation, derivation } from "../../readers/derivation.ts";
import type { Span } from "../../readers/formats/otel/trace.ts";

export interface LinkedSpan extends Pick<Span, "contextId" | "sequence" | "name" | "startNs"> {
  readonly parent: LinkedSpan | undefined;
}

export interface LinkedConversation extends Pick<Conversation, "members" | "messages"> {
  readonly spans?: readonly LinkedSpan[] | undefined;
}

export const linksDerivation: Derivation<LinkedConversation> = derivation({
  name: "links",
  isLean: false,
  derive: ({ members, messages, spans }, { kept }) => [
    { members, messages: messages.map(withoutFileContents), spans: spans && linkedSpans(spans) },
    kept.bytes,
  ],
});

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
