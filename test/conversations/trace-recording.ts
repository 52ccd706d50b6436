/**
 * The recordings of the scenario `orders`. Each has one chat of three turns, in which the user says the same thing twice and
 * the second tool fails: the log of the stand-in model, and the entries that the ledger has stored.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";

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

const scenario = "orders";
export const tracedConversation = "otel/shop/chat-7";

export function traceRecordingNames(): string[] {
  return recordingFiles(scenario).map(({ name }) => name);
}

export function readTraceRecording(name: string): TraceRecording {
  const { head, contexts } = loadRecording<Pick<TraceRecording, "log">>({ scenario, name });
  const itemOf = ({ key, payload }: Entry): TraceRecording["contexts"][string][number] => ({
    key,
    json: JSON.parse(new TextDecoder().decode(payload)) as Record<string, unknown>,
  });
  return {
    log: head.log,
    contexts: Object.fromEntries(Array.from(contexts, ([id, entries]) => [id, entries.map(itemOf)])),
  };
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
