/**
 * Shows how a change of attribute names would read the newest traces of a service.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type AttributeNames,
  namedIn,
  type NameTable,
  serviceKeyOf,
  spelledFact,
} from "../../core/attribute-names.ts";
import { scalarText } from "../../core/json-values.ts";
import {
  type AttributePreview,
  AttributePreviewSchema,
  type SampleReading,
  SampleReadingSchema,
} from "../../gen/converge/ledger/v1/attributes_pb.ts";
import type { NamedService } from "../../readers/attribute-names/name-changes.ts";
import { valueOfFact } from "../../readers/formats/otel/own-dialect.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { isStandIn } from "../../readers/formats/otel/turns/wording.ts";
import { unlessDenied } from "../../readers/members.ts";
import type { Message } from "../../readers/message.ts";
import { ContextReads, type ReadTrace } from "../../readers/read-context.ts";
import { toldByTraces } from "../../readers/read-conversation.ts";
import { stepsOf } from "../../readers/steps.ts";
import { isSaid } from "../../readers/summary.ts";
import type { ScanReader } from "../scan-reader.ts";
import { serviceListsAfter } from "./service-lists.ts";
import { TraceSample } from "./trace-sample.ts";

export interface PreviewRequest extends NamedService {
  /** Those that the change sets. */
  readonly names: AttributeNames;
  readonly before: NameTable;
  readonly after: NameTable;
}

const usualPrefix = "otel/";
const listPagesMax = 256;
const exampleLengthMax = 60;

/** Rejects with LedgerError. */
export async function previewOf(reader: ScanReader, request: PreviewRequest): Promise<AttributePreview> {
  const sample = new TraceSample(reader);
  await sample.addNewest((request.prefix || usualPrefix) + serviceKeyOf(request.service));
  if (sample.traces.size === 0 && request.prefix === "")
    await unlessDenied(addOtherPrefixes(reader, sample, request));
  const records = await sample.recordsOf(request.service);
  const matches = namedIn(request.names).map(([fact, attribute]) => {
    const values = records.flatMap(({ record }) =>
      [valueOfFact(record, fact, attribute)].filter((value) => value !== undefined),
    );
    const example = values.length === 0 ? "" : (scalarText(values[0]) ?? JSON.stringify(values[0]));
    return {
      fact: spelledFact(fact, "_"),
      attribute,
      records: values.length,
      example: example.slice(0, exampleLengthMax).toWellFormed(),
    };
  });
  return create(AttributePreviewSchema, {
    traces: sample.traces.size,
    matches,
    before: await readingOf(reader, sample, request.before),
    after: await readingOf(reader, sample, request.after),
  });
}

async function addOtherPrefixes(
  { reading }: ScanReader,
  sample: TraceSample,
  service: NamedService,
): Promise<void> {
  let startAfter: string | undefined = "";
  for (
    let pages = 0;
    startAfter !== undefined && pages < listPagesMax && sample.traces.size === 0;
    pages += 1
  ) {
    await reading.pause();
    const { candidates, next } = await serviceListsAfter(reading.ledger, service, startAfter);
    for (const listId of candidates) await sample.addNewest(listId);
    startAfter = next;
  }
}

async function readingOf(reader: ScanReader, sample: TraceSample, names: NameTable): Promise<SampleReading> {
  const { pause } = reader.options;
  const reads = new ContextReads(sample.portWith(names), "", { pause });
  const byConversation = new Map<string, ReadTrace[]>();
  for (const contextId of [...sample.traces.keys()].toReversed()) {
    const trace = await reads.trace(contextId);
    // Each service has a context of its own for one conversation.
    const ids = Map.groupBy(trace.conversations, conversationSegmentOf)
      .values()
      .map(([id]) => id ?? "");
    for (const id of trace.conversations.length === 0 ? [contextId] : ids)
      byConversation.getOrInsert(id, []).push(trace);
  }
  const reading = create(SampleReadingSchema);
  const users = new Set<string>();
  for (const [id, traces] of byConversation) {
    const told = await toldByTraces(id, traces, { pause });
    if (!told.messages.some(isSaid)) continue;
    reading.conversations += 1;
    for (const user of told.users) users.add(user);
    reading.questions += told.messages.filter((message) => hasWords(message, "user")).length;
    reading.answers += told.messages.filter((message) => hasWords(message, "assistant")).length;
    for (const { kind, tokens } of stepsOf({ source: "otel", messages: told.messages })) {
      if (kind === "model") reading.modelCalls += 1;
      if (kind === "tool") reading.toolCalls += 1;
      reading.tokens += BigInt((tokens?.input ?? 0) + (tokens?.output ?? 0));
    }
  }
  reading.users = users.size;
  return reading;
}

function hasWords({ role, agent, parts }: Message, wanted: string): boolean {
  return (
    role === wanted &&
    agent === undefined &&
    parts.some((part) => part.kind === "text" && !isStandIn(part.text))
  );
}
