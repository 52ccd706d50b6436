/**
 * All recordings with ids that do not overlap, so that one ledger can hold them.
 *
 * @module
 */

import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { clientMetadata } from "../../src/core/entry.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording, recordingFiles, type RecordingName } from "./recordings.ts";

/** The contexts of one conversation, the main one first. */
export type Sample = ReadonlyMap<string, readonly Entry[]>;

/** By the id of the main context. */
export function allSamples(): Map<string, Sample> {
  return new Map(recordingFiles().map(sampleOf));
}

/** Returns each conversation of the recordings that have several, by its id. All share the contexts of their recording. */
export function handlerSamples(): { ids: string[]; sample: Sample }[] {
  return recordingFiles("handlers").map((file) => {
    const [, sample] = sampleOf(file);
    return { ids: [...sample.keys()].filter((id) => !id.includes("/traces/")), sample };
  });
}

/** Recordings of traces have the same ids, so each gets a prefix of its own. */
export function sampleOf(file: RecordingName): [id: string, Sample] {
  const { head, contexts } = loadRecording(file);
  const name = file.scenario === "orders" ? file.name : `${file.scenario}.${file.name}`;
  const prefixed = (text: string): string =>
    text.replace(/(?<=^|")otel\//, `traced/${name.replaceAll("+", ".")}/`);
  const moved = (entry: Entry): Entry =>
    entry.key === "trace"
      ? { ...entry, payload: new TextEncoder().encode(prefixed(new TextDecoder().decode(entry.payload))) }
      : entry;
  const ids = new Set([head.context, ...contexts.keys()]);
  return [
    prefixed(head.context),
    new Map(Array.from(ids, (id) => [prefixed(id), contexts.get(id)?.map(moved) ?? []])),
  ];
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
