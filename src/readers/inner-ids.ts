/**
 * The server lists a trace under every conversation id in it, also under those that a framework has made for inner agents. The
 * context of such an id is a part of the outer conversation if all its traces are.
 *
 * @module
 */

import type { ConversationPort } from "./conversation.ts";
import { conversationSegmentOf, pointedTrace } from "./formats/otel/pointers.ts";
import { readTrace } from "./read-context.ts";

/** Returns a context of the conversation that has all traces of an inner id. */
export async function outerContextOf(port: ConversationPort, contextId: string): Promise<string | undefined> {
  let found: string | undefined;
  for (const traceId of await tracesIn(port, contextId)) {
    const outer = (await readTrace(port, traceId)).innerIds.get(contextId);
    if (outer === undefined || conversationSegmentOf(outer) !== conversationSegmentOf(found ?? outer))
      return undefined;
    found ??= outer;
  }
  return found;
}

/** True if the context lists some of these traces, and no other. */
export async function listsOnly(
  port: ConversationPort,
  contextId: string,
  traces: ReadonlySet<string>,
): Promise<boolean> {
  const listed = await tracesIn(port, contextId);
  return listed.length > 0 && listed.every((traceId) => traces.has(traceId));
}

async function tracesIn(port: ConversationPort, contextId: string): Promise<string[]> {
  const traces: string[] = [];
  for await (const entry of port.entries(contextId, 0n, true)) {
    const trace = pointedTrace(contextId, entry);
    if (trace !== undefined) traces.push(trace);
  }
  return traces;
}
