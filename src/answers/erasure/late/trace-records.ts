/**
 * Reads what the judge needs of stored and arriving records.
 *
 * @module
 */

import { noNames } from "../../../core/attribute-names.ts";
import type { Item } from "../../../core/telemetry-destination.ts";
import { serviceSegmentOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import { type ParsedRecord, sequencesOf, TraceReader } from "../../../readers/formats/otel/trace-reader.ts";
import { outlinePort, readTrace, segmentOf } from "../../../readers/read-context.ts";
import { idMarkOf } from "../../../readers/twins/step-marks.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";
import { uniqueIdLengthMin } from "../copies/outside-evaluations.ts";
import { digestOf } from "../model/chat-link.ts";
import { type RecordLinks, responseKeyOf } from "./marker.ts";
import { entriesOf, type Reading } from "./pages.ts";

export interface TraceRecord {
  links: RecordLinks;
  /** As the record names them. */
  readonly userId: string | undefined;
  readonly responseId: string | undefined;
  /** Those of its entries, or the positions among the arriving records from 0. */
  readonly sequences: readonly bigint[];
  /** The earlier of its start and its arrival. */
  readonly beganMs: number;
}

export type Records = readonly TraceRecord[];

export interface StoredTrace {
  readonly contextId: string;
  readonly records: Records;
  readonly beganMs: number;
  readonly size: number;
  /** True if it may also have entries that are not among the records. */
  readonly hasOtherEntries: boolean;
}

interface StoredSource extends Pick<LateRecordParts, "attributeNames"> {
  readonly ledger: Reading;
}

const recordsPerTurn = 64;

/** Returns a port that reads outlines, without the first `skipped` entries of a context. */
export function storedPort(parts: StoredSource, skipped = 0n): ConversationPort {
  return outlinePort({
    entries: (id: string, after: bigint) => entriesOf(parts.ledger, id, after > skipped ? after : skipped),
    async *contexts() {},
    attributeNames: async () => (await parts.attributeNames?.load()) ?? noNames,
  });
}

/** Takes a trace, or a context with log records. It leaves out the first `skipped` entries. */
export async function readStored(parts: StoredSource, contextId: string, skipped = 0n): Promise<StoredTrace> {
  const { spans, logs, size, foreign, unreadable } = await readTrace(storedPort(parts, skipped), contextId);
  const read = [...spans.map((span) => ({ ...span, facts: span })), ...logs];
  const records = await Array.fromAsync(read, (record) => recordOf(contextId, record));
  const beganMs = records.reduce((least, record) => Math.min(least, record.beganMs), Infinity);
  const hasOtherEntries = foreign.length + unreadable.length > 0;
  return { contextId, records, beganMs, size: Number(size), hasOtherEntries };
}

export async function readArriving(
  parts: LateRecordParts,
  contextId: string,
  items: readonly Item[],
): Promise<Records> {
  const arriving = ownDialectOf((await parts.attributeNames?.load()) ?? noNames, contextId);
  const reader = new TraceReader(undefined, { isOutline: true, dialect: (record) => arriving(record) });
  for (const [at, { key, payload }] of items.entries()) {
    if (at % recordsPerTurn === recordsPerTurn - 1) await nextTurn();
    reader.add({ key, payload, metadata: {}, sequence: BigInt(at), timeNs: 0n });
  }
  return await Array.fromAsync(reader.records, (record) => recordOf(contextId, record));
}

async function recordOf(contextId: string, record: ParsedRecord): Promise<TraceRecord> {
  const { user, spanId, timeNs, facts } = record;
  const { kind, callId = "", startNs = 0n } = facts ?? {};
  const segment = serviceSegmentOf(await segmentOf(record.serviceName));
  const named = await segmentOf(record.conversationName);
  // A log record without a trace lies in the context of its service or its conversation.
  const ending = contextId.endsWith(`${segment}/${named}`) ? `${segment}/${named}` : segment;
  const prefix = tracePrefixOf(contextId) ?? contextId.slice(0, -ending.length);
  const responseId = kind === "llm" && callId.length >= uniqueIdLengthMin ? callId : undefined;
  const links = {
    id: facts?.id,
    parentId: facts?.parentId ?? spanId,
    kind,
    service: prefix + segment,
    list: named && `${prefix}${segment}/${named}`,
    user: user && digestOf(user),
    mark: idMarkOf(kind === "tool" ? "tool" : "model", callId),
    response: responseId && responseKeyOf(prefix, responseId),
  };
  const timesMs = [startNs, timeNs].filter((ns) => ns > 0n).map((ns) => Number(ns / 1000n) / 1e3);
  return { links, userId: user, responseId, sequences: sequencesOf(record), beganMs: Math.min(...timesMs) };
}
