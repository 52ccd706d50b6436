import { decodeEntry } from "../../../../core/entry-wire.ts";
import { compareCodePoints, type Entry } from "../../../../core/entry.ts";
import { unlessThrown } from "../../../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../../../core/utf8.ts";
import type { BuiltSegment } from "../../../derived/segments.ts";
import { EmbeddedValues } from "../../documents/entry-json.ts";
import { readEntryText } from "../../documents/passages.ts";
import { isSearchable } from "../../documents/searchable.ts";
import { lengthMin } from "../../documents/terms.ts";
import type { SourceEntry } from "../../index/engine-port.ts";
import { wordsRevision } from "../../text/words.ts";
import type { Vector } from "../../../../core/vector.ts";
import { isComparable, vectorOf } from "../../vectors/vector.ts";
import { spaceOf } from "../format/vector-records.ts";
import { Pace } from "../pace.ts";
import { addEntryWords } from "./entry-words.ts";
import { addFields } from "./field-hashes.ts";
import { Occurrences } from "./occurrences.ts";
import { RecentTexts } from "./recent-texts.ts";
import { type PlacedVector, SegmentWriter } from "./segment-writer.ts";

interface DecodedEntry {
  readonly entry: Entry;
  readonly embeddings: readonly Vector[] | undefined;
}

/** For a build that remembers no text beyond its end. */
const ownTextsBytes = 1024 * 1024;

/** Makes a segment of entries in any order. Tombstones, erasure records and damaged entries are left out. */
export async function buildSegment(
  seed: number,
  sources: readonly SourceEntry[],
  allowsDeltas: boolean = false,
  texts: RecentTexts = new RecentTexts(seed, ownTextsBytes),
): Promise<BuiltSegment | undefined> {
  const pace = new Pace();
  const contexts = await decodedByContext(sources, pace);
  const writer = new SegmentWriter(seed, allowsDeltas);
  const occurrences = new Occurrences();
  const vectors: PlacedVector[] = [];
  for (const contextId of [...contexts.keys()].sort(compareCodePoints)) {
    let lastSequence: number | undefined;
    const entries = contexts.get(contextId)?.sort((a, b) => a.entry.sequence - b.entry.sequence) ?? [];
    for (const { entry, embeddings } of entries) {
      if (entry.sequence === lastSequence || !isSearchable(entry)) continue;
      if (lastSequence === undefined) {
        const id = encodeUtf8(contextId);
        writer.beginContext(id, id.length);
      }
      lastSequence = entry.sequence;
      const embeddedValues = new EmbeddedValues();
      const length =
        embeddings === undefined
          ? addEntryWords(occurrences, texts, readEntryText(entry, embeddedValues))
          : 0;
      for (const vector of embeddings ?? [vectorOf(entry)])
        if (vector !== undefined && isComparable(vector))
          vectors.push({ space: spaceOf(seed, vector), ordinal: writer.entries, values: vector.values });
      writer.addEntry(entry.sequence, Number(entry.appendedAtNs / 1_000_000n), Math.max(length, lengthMin));
      addFields(occurrences, seed, entry, embeddedValues);
      occurrences.endEntry();
      if (pace.isDue) await pace.pause();
    }
  }
  await occurrences.writeTo(writer.terms, pace);
  await writer.addVectors(vectors, pace);
  return writer.finish(wordsRevision);
}

async function decodedByContext(
  sources: readonly SourceEntry[],
  pace: Pace,
): Promise<Map<string, DecodedEntry[]>> {
  const contexts = new Map<string, DecodedEntry[]>();
  for (const { contextId, wire, vector, laterVectors = [] } of sources) {
    const entry = decoded(wire);
    if (entry === undefined) continue;
    const embeddings = vector && [vector, ...laterVectors];
    contexts.getOrInsert(contextId, []).push({ entry, embeddings });
    if (pace.isDue) await pace.pause();
  }
  return contexts;
}

function decoded(wire: Uint8Array): Entry | undefined {
  const entry = unlessThrown(() => decodeEntry(wire));
  return entry && entry.sequence >= 1 && Number.isSafeInteger(entry.sequence) ? entry : undefined;
}
