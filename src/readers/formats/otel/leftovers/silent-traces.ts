/**
 * Gives a line to each trace of a conversation that has given no message, so that a reader finds its tree.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import { type Message, noticeOf } from "../../../message.ts";
import type { Span } from "../trace.ts";
import { byStart, type SpanTree } from "../turns/operations.ts";
import { silentTraceText } from "../turns/wording.ts";

export function isSilentTrace({ parts: [first] }: Message): boolean {
  return first?.kind === "notice" && first.text === silentTraceText;
}

/** The lines stand between the turns. Without any message there is no conversation, and so no line. */
export function withSilentTraces(
  messages: readonly PlacedMessage[],
  { spans, operations }: SpanTree,
  userOf?: (span: Span) => string,
): readonly PlacedMessage[] {
  // A second tracer may repeat a call in a trace of its own.
  const layers = operations.flatMap((operation) => operation.layers);
  const told = new Set([...messages, ...layers].map(({ contextId }) => contextId));
  const roots = new Map<string, Span>();
  for (const span of spans)
    if (!told.has(span.contextId) && !createsAgent(span)) roots.getOrInsert(span.contextId, span);
  if (messages.length === 0 || roots.size === 0) return messages;
  const waiting = [...roots.values()].toSorted(byStart).toReversed();
  const lineOf = (root: Span): PlacedMessage => ({
    ...noticeOf(silentTraceText),
    contextId: root.contextId,
    sequence: root.sequence,
    timeNs: root.startNs,
    ...(userOf && { user: userOf(root) }),
  });
  const all: PlacedMessage[] = [];
  for (const message of messages) {
    const { role, agent, fromHistory, timeNs = 0n } = message;
    if (role === "user" && (agent ?? fromHistory) === undefined)
      for (let root = waiting.at(-1); root !== undefined && root.startNs < timeNs; root = waiting.at(-1)) {
        all.push(lineOf(root));
        waiting.pop();
      }
    all.push(message);
  }
  return [...all, ...waiting.toReversed().map(lineOf)];
}

/** The GenAI conventions give this a span, which is known to have no messages. */
function createsAgent({ kind, name }: Span): boolean {
  return kind === "agent" && name.startsWith("create_agent");
}
