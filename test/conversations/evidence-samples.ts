/**
 * Every recorded conversation as a sample for evidence, and the files that a version of the ledger has made of them.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { clientMetadata } from "../../src/core/entry.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { agentNames } from "../coding-agents/programs.ts";
import { recordedContexts } from "../coding-agents/recordings.ts";
import { allRecordings, type EntryLine, entryOf } from "../console/recording.ts";
import { chatNames, readChat } from "./recorded-chats.ts";
import { entriesOfRecording, readTraceRecording, traceRecordingNames } from "./trace-recording.ts";

/** The contexts of one conversation, the main one first. */
export type Sample = ReadonlyMap<string, readonly Entry[]>;

/** The contents of a `.json.zst` file of scripts/record-evidence.ts. */
export interface PinnedFiles {
  readonly key: string;
  /** By the id of the conversation. */
  readonly complete: Readonly<Record<string, string>>;
  readonly extracts?: Readonly<Record<string, string>>;
}

/** By the id of the main context. The ids of different samples do not overlap. */
export async function allSamples(): Promise<Map<string, Sample>> {
  const approvals = `${import.meta.dir}/approvals`;
  const samples: Sample[] = [
    ...allRecordings().map(({ name, entries }) => new Map([[`stores/${name}`, entries]])),
    ...chatNames.map(readChat).map(({ context, contexts }) => mainFirst(context, contexts)),
    ...readdirSync(approvals).map((file) => {
      const lines = Bun.JSONL.parse(readFileSync(`${approvals}/${file}`, "utf8")) as EntryLine[];
      return new Map([[`approvals/${file.replace(".jsonl", "")}`, lines.map(entryOf)]]);
    }),
    ...traceRecordingNames().map(tracedSample),
  ];
  for (const name of agentNames) {
    const contexts = [...mainFirst("chat", await recordedContexts(name))];
    samples.push(new Map(contexts.map(([id, entries]) => [`${name}/${id}`, entries])));
  }
  return new Map(samples.map((sample) => [sample.keys().next().value ?? "", sample]));
}

export async function storeSample(url: string, sample: Sample): Promise<void> {
  const client = createLedgerClient({ url });
  for (const [contextId, entries] of sample) {
    const newEntries = entries.map(({ key, payload, metadata, erased }) => ({
      key: erased ? "erased" : key,
      payload,
      metadata: Object.fromEntries(clientMetadata(Object.entries(metadata))),
    }));
    await client.appendBatch(contextId, newEntries);
    for (const { sequence, erased } of entries) if (erased) await client.erase(contextId, sequence);
  }
}

export function readPinnedFiles(path: string): PinnedFiles {
  return JSON.parse(new TextDecoder().decode(Bun.zstdDecompressSync(readFileSync(path)))) as PinnedFiles;
}

/** All recordings of traces have the same ids, so each gets a prefix of its own. */
function tracedSample(name: string): Sample {
  const text = JSON.stringify(readTraceRecording(name).contexts);
  const prefix = `traced/${name.replaceAll("+", ".")}/`;
  const contexts = JSON.parse(text.replaceAll(/"otel\/(?=traces\/|shop\/)/g, `"${prefix}`)) as never;
  return mainFirst(`${prefix}shop/chat-7`, entriesOfRecording({ contexts }));
}

function mainFirst(id: string, contexts: Sample): Sample {
  return new Map([[id, contexts.get(id) ?? []], ...contexts]);
}
