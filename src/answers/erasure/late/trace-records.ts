/**
 * Reads what the judge needs of stored and arriving records.
 *
 * @module
 */

import { type NameTable, noNames } from "../../../core/attribute-names.ts";
import { entryOf } from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { hashMark, segmentStartOf, serviceSegmentOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { sha256Hex } from "../../../system/sha256.ts";
import type { SpanFacts } from "../../../readers/formats/otel/span-facts.ts";
import { type ParsedRecord, sequencesOf, TraceReader } from "../../../readers/formats/otel/trace-reader.ts";
import { entryMessageOf } from "../../../readers/ledger-port.ts";
import { outlinePort, readTrace } from "../../../readers/read-context.ts";
import { idMarkOf } from "../../../readers/twins/step-marks.ts";
import { digestOf } from "../model/chat-link.ts";
import type { MarkerParts } from "./marker-store.ts";
import type { RecordLinks } from "./marker.ts";
import { namedBy } from "./record-tree.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";

export interface TraceRecord {
  links: RecordLinks;
  /** As the record names it. */
  readonly userId: string | undefined;
  /** Those of its entries, or the positions among the arriving records from 0. */
  readonly sequences: readonly bigint[];
}

export interface StoredTrace {
  readonly records: readonly TraceRecord[];
  readonly size: number;
  /** True if it also has entries that are no spans or log records. */
  readonly hasOtherEntries: boolean;
  /** The earliest start or arrival. */
  readonly beganMs: number;
}

export interface ArrivingRecord {
  readonly key: string;
  readonly payload: Uint8Array;
}

type Reading = Pick<LedgerApi, "get">;

const recordsPerTurn = 64;

export async function readStored(parts: MarkerParts, contextId: string): Promise<StoredTrace> {
  const port = {
    entries: (id: string, after: bigint) => entriesOf(parts.ledger, id, after),
    async *contexts() {},
    attributeNames: () => namesOf(parts),
  };
  const { spans, logs, size, foreign, unreadable } = await readTrace(outlinePort(port), contextId);
  const timesNs = [
    ...spans.map(({ startNs }) => startNs),
    ...[...spans, ...logs].map(({ timeNs }) => timeNs),
  ];
  return {
    records: [
      ...spans.map((span) => recordOf(contextId, span, span)),
      ...logs.map((log) => recordOf(contextId, log, undefined)),
    ],
    size: Number(size),
    hasOtherEntries: foreign.length + unreadable.length > 0,
    beganMs: timesNs.reduce(
      (least, ns) => (ns > 0n ? Math.min(least, Number(ns / 1000n) / 1e3) : least),
      Infinity,
    ),
  };
}

export async function readArriving(
  parts: MarkerParts,
  contextId: string,
  records: readonly ArrivingRecord[],
): Promise<TraceRecord[]> {
  const arriving = ownDialectOf(await namesOf(parts), contextId);
  const reader = new TraceReader(undefined, { isOutline: true, dialect: (record) => arriving(record) });
  for (const [at, { key, payload }] of records.entries()) {
    if (at % recordsPerTurn === recordsPerTurn - 1) await nextTurn();
    reader.add({ key, payload, metadata: {}, sequence: BigInt(at), timeNs: 0n });
  }
  return reader.records.map((record) => recordOf(contextId, record, record.facts));
}

/** Mastra runs a subagent for the user `USER-AGENT`, in the thread `THREAD-UUID`. Its parent may be known only by hashes. */
export function dropDerivedUsers(records: readonly TraceRecord[], gone: readonly RecordLinks[]): void {
  const all = [...gone, ...records.map(({ links }) => links)];
  const tools = new Map(all.filter(({ kind }) => kind === "tool").map((tool) => [tool.id, tool]));
  const pairOf = ({ links }: TraceRecord): string => `${links.user} ${namedBy(links)}`;
  const isDerived = ({ links, userId = "" }: TraceRecord): boolean => {
    const tool = tools.get(links.parentId);
    if (tool === undefined || namedBy(links)?.startsWith(`${namedBy(tool)}-`) !== true) return false;
    return userId.matchAll(/-/g).some(({ index }) => digestOf(userId.slice(0, index)) === tool.user);
  };
  const derived = new Set(records.filter(isDerived).map(pairOf));
  for (const record of records)
    if (derived.has(pairOf(record))) record.links = { ...record.links, user: undefined };
}

/** It leaves out damaged entries, which must not cost a trace its new records. */
export async function* entriesOf(
  ledger: Reading,
  contextId: string,
  after: bigint,
): AsyncGenerator<Entry, void> {
  let request: GetRequest = { ...getDefaults, contextId, maxBytes: limits.readPageBytes, isCheck: true };
  for (let afterSequence = after; ; await nextTurn()) {
    request = { ...request, afterSequence };
    try {
      const { entries, more } = await ledger.get(request);
      for (const row of entries) {
        const entry = entryOf(row);
        if (entry !== undefined) yield entryMessageOf(entry, row.contentHash);
        afterSequence = BigInt(row.sequence);
      }
      if (!more || entries.length === 0) return;
    } catch (error) {
      if (!(error instanceof LedgerError) || error.code !== "DATA_LOSS") throw error;
      const damaged = BigInt(error.facts.sequence ?? 0);
      if (damaged <= afterSequence) return;
      afterSequence = damaged;
    }
  }
}

async function namesOf({ attributeNames }: MarkerParts): Promise<NameTable> {
  return (await attributeNames?.load()) ?? noNames;
}

function recordOf(contextId: string, record: ParsedRecord, facts: SpanFacts | undefined): TraceRecord {
  const { user, spanId } = record;
  const service = `${tracePrefixOf(contextId)}${serviceSegmentOf(segmentOf(record.serviceName))}`;
  const named = segmentOf(record.conversationName);
  const links = {
    id: facts?.id,
    parentId: facts?.parentId ?? spanId,
    kind: facts?.kind,
    service,
    list: named && `${service}/${named}`,
    user: user && digestOf(user),
    mark: facts && idMarkOf(facts.kind === "tool" ? "tool" : "model", facts.callId),
  };
  return { links, userId: user, sequences: sequencesOf(record) };
}

function segmentOf(name: unknown): string | undefined {
  const start = segmentStartOf(name);
  return start?.endsWith(hashMark) ? start + sha256Hex(String(name)) : start;
}
