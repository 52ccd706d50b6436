/**
 * Spans for what no recording has, laid out in contexts by the server's own code.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { splitValue } from "../../src/client/split-value.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { valueKeyOf } from "../../src/readers/formats/values.ts";
import type { Message } from "../../src/readers/message.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { layOut, listingsOf } from "../../src/api/otel/layout.ts";
import { Outcome } from "../../src/api/otel/outcome.ts";
import { traces } from "../../src/api/otel/schema.ts";
import { portOf } from "./contexts-port.ts";

export interface WrittenSpan {
  readonly trace?: number;
  /** Also its start, in milliseconds. */
  readonly id: number;
  readonly end?: number;
  /** Is added to `end`. Below a million. */
  readonly restNs?: number;
  readonly name?: string;
  readonly kind?: number;
  readonly parent?: number;
  readonly service?: string;
  readonly resource?: Record<string, unknown>;
  readonly scope?: string;
  readonly error?: string;
  readonly events?: readonly object[];
  readonly attributes?: Record<string, unknown>;
  readonly droppedAttributesCount?: number;
}

const hex = (number: number, digits: number): string => number.toString(16).padStart(digits, "0");
export const traceContext = (trace: number, prefix = "otel/"): string => `${prefix}traces/${hex(trace, 32)}`;

export async function storedSpans(
  spans: readonly WrittenSpan[],
  prefix = "otel/",
): Promise<Map<string, Entry[]>> {
  const resourceSpans = spans.map(
    ({
      trace = 1,
      id,
      end = id,
      restNs = 500_000,
      name = "span",
      kind,
      parent,
      service = "shop",
      scope = "app",
      error,
      events,
      attributes,
      droppedAttributesCount,
      resource,
    }) => {
      const span = {
        traceId: hex(trace, 32),
        spanId: hex(id, 16),
        parentSpanId: parent && hex(parent, 16),
        name,
        kind,
        startTimeUnixNano: `${id}000000`,
        endTimeUnixNano: `${end}${String(restNs).padStart(6, "0")}`,
        status: error === undefined ? undefined : { code: 2, message: error },
        events,
        attributes,
        droppedAttributesCount,
      };
      return {
        resource: { attributes: { "service.name": service, ...resource } },
        scopeSpans: [{ scope: { name: scope }, spans: [span] }],
      };
    },
  );
  const steps = layOut({ resourceSpans }, traces, prefix, new Outcome(), Infinity);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const contexts = new Map<string, Entry[]>();
  for (const { contextId, items } of [...step.value, ...listingsOf(step.value)]) {
    const entries: Entry[] = [];
    for (const item of items)
      for await (const { key, payload, metadata } of splitValue({ key: item.key, payload: item.payload }))
        entries.push(create(EntrySchema, { key, payload, metadata, sequence: BigInt(entries.length + 1) }));
    contexts.set(contextId, entries);
  }
  return contexts;
}

export async function conversationIn(
  contexts: ReadonlyMap<string, readonly Entry[]>,
  id: string,
): Promise<Conversation> {
  const conversation = await readConversation(portOf(contexts), id);
  if (conversation === undefined) throw new Error(`${id} is no conversation`);
  return conversation;
}

/** Returns a line for each part. */
export function linesOf(messages: readonly Message[]): string[] {
  return messages.flatMap(({ role, parts }) =>
    parts.map((part) => {
      if (part.kind === "call") return `call ${part.name} ${valueKeyOf(part.arguments)}`;
      if (part.kind === "result") return `${part.isError ? "error" : "result"} ${valueKeyOf(part.value)}`;
      return `${part.kind === "text" ? role : part.kind}: ${"text" in part ? part.text : ""}`;
    }),
  );
}
