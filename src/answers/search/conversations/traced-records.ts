/**
 * What only a whole trace tells about its spans and log records.
 *
 * @module
 */

import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { sequencesOf } from "../../../readers/formats/otel/trace-reader.ts";
import type { PlacedRecord } from "../../../readers/formats/otel/trace.ts";
import { LedgerPort, type ReadingCall } from "../../../readers/ledger-port.ts";

export interface TracedRecord {
  /** The context that lists the trace for the record's conversation, or the trace if it is a conversation of its own. */
  readonly owner: string | undefined;
  /** True for a logged message of an earlier turn. */
  readonly isHistory: boolean;
}

/** Returns the records by sequence. */
export async function readTracedRecords(
  call: ReadingCall,
  contextId: string,
): Promise<Map<number, TracedRecord>> {
  using port = new LedgerPort(call);
  const { spans, logs, conversations } = await port.reads(contextId).trace(contextId);
  const listed = Map.groupBy(conversations, conversationSegmentOf);
  const isLone = conversations.length === 0 && spans.some(({ kind }) => kind !== "other");
  const records = new Map<number, TracedRecord>();
  const add = (record: PlacedRecord, name: string | undefined, isHistory: boolean): void => {
    const owner = isLone ? contextId : listed.get(name ?? "")?.[0];
    for (const sequence of sequencesOf(record)) records.set(Number(sequence), { owner, isHistory });
  };
  // The span of a log record may be missing.
  const [onlyName] = listed.size === 1 ? listed.keys() : [];
  for (const log of logs) add(log, log.named ?? onlyName, false);
  for (const span of spans) {
    const turn = span.logs.findLastIndex(({ name }) => name === "gen_ai.user.message");
    for (const [at, record] of [...span.logs, span].entries()) add(record, span.conversation, at < turn);
  }
  return records;
}
