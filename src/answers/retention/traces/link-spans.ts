/**
 * Records that stay may have their conversation and user only from spans that expire, and an erasure finds them by these. A link span
 * takes the place of such a span. It has its ids and times, its service, conversation and user, and no contents.
 *
 * @module
 */

import { typeName } from "../../../core/readable-payload.ts";
import { genAiConversationAttribute } from "../../../readers/formats/otel/span-conversation.ts";
import { linkScopeName } from "../../../core/trace-contexts.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { AppendInput } from "../../../core/validate.ts";
import type { PlacedRecord, Span, Trace } from "../../../readers/formats/otel/trace.ts";

export type LinkSpan = AppendInput;

export function isLink({ instrumentation }: PlacedRecord): boolean {
  return instrumentation.name === linkScopeName;
}

export function userOfSpan(span: Span): string | undefined {
  return span.user ?? span.logs.find(({ user }) => user !== undefined)?.user;
}

/**
 * Returns those of the `expired` spans whose ids the other records need. The conversations `withoutUser` have later traces that name no
 * user. A link that is stored comes in the place of its span.
 */
export function linkingSpans(
  { spans, logs }: Trace,
  expired: ReadonlySet<PlacedRecord>,
  withoutUser: ReadonlySet<string | undefined>,
): Span[] {
  const byId = new Map(
    spans.toSorted((a, b) => Number(isLink(a)) - Number(isLink(b))).map((span) => [span.id, span]),
  );
  const kept = spans.filter((span) => !expired.has(span));
  const keptLogs = logs.filter((log) => !expired.has(log));
  const owners = [...kept, ...keptLogs.flatMap(({ spanId }) => byId.get(spanId) ?? [])];
  const conversations = new Set([
    ...owners.map(({ conversation }) => conversation),
    ...keptLogs.map(({ named }) => named),
  ]);
  const linking = new Set(owners);
  // Among several, only the tree tells whose a span is.
  const isShared = [
    spans.map(({ conversation }) => conversation),
    spans.flatMap((span) => userOfSpan(span) ?? []),
  ].some((values) => new Set(values).size > 1);
  // The loop also visits the spans that it adds.
  for (const { parent } of isShared ? linking : [])
    if (parent !== undefined) linking.add(byId.get(parent.id) ?? parent);
  const names = new Set([...linking].flatMap(namesOf));
  for (const span of [...byId.values()].toSorted((a, b) => Number(isLink(b)) - Number(isLink(a)))) {
    const { conversation } = span;
    const isNeeded =
      conversations.has(conversation) || (withoutUser.has(conversation) && userOfSpan(span) !== undefined);
    if (!isNeeded || namesOf(span).every((name) => names.has(name))) continue;
    linking.add(span);
    for (const name of namesOf(span)) names.add(name);
  }
  return [...linking].filter((span) => expired.has(span));
}

function namesOf(span: Span): string[] {
  const user = userOfSpan(span);
  return [
    ...(namesConversation(span) ? [`conversation ${span.service}/${span.conversation}`] : []),
    ...(user === undefined ? [] : [`user ${span.conversation}/${user}`]),
  ];
}

/** Only then has its service a pointer to the trace. */
function namesConversation(span: Span): boolean {
  return [span, ...span.logs].some(({ named }) => named !== undefined);
}

/** `conversation` is the name as the exporter has sent it. */
export function linkOf(span: Span, conversation: string | undefined): LinkSpan {
  const record = {
    traceId: span.contextId.slice(-32),
    spanId: span.id,
    parentSpanId: span.parent?.id,
    name: "(expired)",
    startTimeUnixNano: String(span.startNs),
    endTimeUnixNano: String(span.endNs),
    attributes: {
      [genAiConversationAttribute]: namesConversation(span) ? conversation : undefined,
      "user.id": userOfSpan(span),
    },
    resource: { attributes: { "service.name": span.serviceName } },
    scope: { name: linkScopeName },
  };
  return {
    key: "span",
    payload: encodeUtf8(JSON.stringify(record)),
    metadata: [[typeName, "application/json"]],
    receivedLamport: 0n,
    // It lets a cluster send the append again.
    idempotencyKey: crypto.randomUUID(),
  };
}
