/**
 * Reads one context of a conversation.
 *
 * @module
 */

import { sha256Of } from "../adapters/text.ts";
import { hashMark, segmentStartOf, serviceSegmentOf } from "../core/trace-contexts.ts";
import type { ConversationPort } from "./conversation.ts";
import { type Conversation as Contents, ConversationReader } from "./formats/conversation-reader.ts";
import type { FormatReader } from "./formats/format-reader.ts";
import { TraceReader } from "./formats/otel/trace-reader.ts";
import { type PlacedRecord, type Trace, traceOf } from "./formats/otel/trace.ts";

export type ReadTrace = Trace & Contents;

/** Reads again without the entries that an erasure has recorded but not yet removed. */
export async function readContext<Format extends FormatReader>(
  port: ConversationPort,
  contextId: string,
  reader: ConversationReader<Format>,
): Promise<ConversationReader<Format>> {
  for await (const entry of port.entries(contextId, 0n)) reader.add(entry);
  return reader.conversation().isStale ? await readContext(port, contextId, reader.restarted()) : reader;
}

export async function readTrace(port: ConversationPort, contextId: string): Promise<ReadTrace> {
  const reader = await readContext(port, contextId, new ConversationReader(TraceReader));
  const records: PlacedRecord[] = [];
  for (const record of reader.format.records) {
    const named = await segmentOf(record.conversationName);
    const service = serviceSegmentOf(await segmentOf(record.serviceName));
    records.push({ ...record, contextId, named, service });
  }
  return { ...reader.conversation(), ...traceOf(contextId, records) };
}

async function segmentOf(name: unknown): Promise<string | undefined> {
  const start = segmentStartOf(name);
  return start?.endsWith(hashMark) ? start + (await sha256Of(String(name))) : start;
}
