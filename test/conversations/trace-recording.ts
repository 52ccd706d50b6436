/**
 * The files that scripts/record-traces.ts writes. Each has one chat of three turns, in which the user says the same thing twice and
 * the second tool fails: the log of the stand-in model, and the entries that the ledger has stored.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import { create } from "@bufbuild/protobuf";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";

/** One item for each call of the model. An embedding has neither `id` nor `error`. */
export type ModelLog = {
  readonly id?: string;
  readonly input: number;
  readonly output: number;
  readonly cached: number;
  readonly text?: string | undefined;
  readonly tool?: string | undefined;
  readonly error?: string;
}[];

export interface TraceRecording {
  readonly log: ModelLog;
  /** The keys and payloads of each context. */
  readonly contexts: Record<string, { readonly key: string; readonly json: Record<string, unknown> }[]>;
}

export const traceRecordingsFolder = `${import.meta.dir}/traces`;
export const tracedConversation = "otel/shop/chat-7";

export function traceRecordingNames(): string[] {
  return readdirSync(traceRecordingsFolder)
    .map((file) => file.replace(".json.gz", ""))
    .toSorted();
}

export function readTraceRecording(name: string): TraceRecording {
  const bytes = Bun.gunzipSync(readFileSync(`${traceRecordingsFolder}/${name}.json.gz`));
  return JSON.parse(new TextDecoder().decode(bytes)) as TraceRecording;
}

export function entriesOfRecording({ contexts }: Pick<TraceRecording, "contexts">): Map<string, Entry[]> {
  const metadata = { "content-type": "application/json" };
  return new Map(
    Object.entries(contexts).map(([contextId, items]) => [
      contextId,
      items.map(({ key, json }, at) =>
        create(EntrySchema, {
          key,
          metadata,
          sequence: BigInt(at + 1),
          payload: new TextEncoder().encode(JSON.stringify(json)),
        }),
      ),
    ]),
  );
}

/** Returns the spans and log records, as `send` of test/console/recorded-traces.ts takes them. */
export function recordsOfRecording({ contexts }: TraceRecording): Record<string, unknown>[] {
  return Object.values(contexts).flatMap((items) =>
    items.flatMap(({ key, json }) => (key === "trace" ? [] : [json])),
  );
}
