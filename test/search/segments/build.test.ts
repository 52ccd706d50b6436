import { expect, spyOn, test } from "bun:test";
import { encodeEntry } from "../../../src/core/entry-wire.ts";
import type { Entry } from "../../../src/core/entry.ts";
import type { BuiltSegment } from "../../../src/indexes/derived/segments.ts";
import { termHash } from "../../../src/indexes/search/segments/format/hashes.ts";
import { Postings } from "../../../src/indexes/search/segments/format/term-pages.ts";
import { buildSegment } from "../../../src/indexes/search/segments/write/build.ts";
import { SegmentWriter } from "../../../src/indexes/search/segments/write/segment-writer.ts";
import { wordsRevision } from "../../../src/indexes/search/text/words.ts";
import { entryWith } from "../documents/entries.ts";
import { documentOf, termsOf } from "../documents/terms-of.ts";
import { largeEntries, RandomDocuments } from "./random-documents.ts";

function built(seed: number, entries: readonly Entry[]): Promise<BuiltSegment | undefined> {
  const sources = entries.map((entry) => ({ contextId: "c", wire: encodeEntry(entry) }));
  return buildSegment(seed, sources);
}

/** Builds the segment from terms as strings, and reuses nothing. */
function plainlyBuilt(seed: number, entries: readonly Entry[]): BuiltSegment | undefined {
  const writer = new SegmentWriter(seed);
  const terms = new Map<number, Map<number, number>>();
  writer.beginContext(Buffer.from("c"), 1);
  for (const [ordinal, entry] of entries.entries()) {
    const { words, fieldTerms, length } = termsOf(documentOf(entry) ?? { passages: [], fields: [] });
    writer.addEntry(entry.sequence, 0, length);
    for (const term of [...words, ...fieldTerms]) {
      const frequencies = terms.getOrInsertComputed(termHash(seed, term), () => new Map());
      frequencies.set(ordinal, (frequencies.get(ordinal) ?? 0) + 1);
    }
  }
  const postings = new Postings();
  for (const [hash, frequencies] of [...terms].sort(([a], [b]) => a - b)) {
    postings.ordinals = Int32Array.from(frequencies.keys());
    postings.frequencies = Int32Array.from(frequencies.values());
    postings.count = frequencies.size;
    writer.terms.add(hash, postings);
  }
  return writer.finish(wordsRevision);
}

test("segments that are built at the same time have the bytes of a plain build", async () => {
  const comparisons = [1, 2, 3].map(async (seed) => {
    const documents = new RandomDocuments(seed);
    const entries = Array.from({ length: 150 }, (_, index) => documents.entry(index + 1));
    expect(await built(seed, entries)).toEqual(plainlyBuilt(seed, entries));
  });
  await Promise.all(comparisons);
});

test("limits and full caches leave the bytes of a plain build", async () => {
  const entries = largeEntries();
  expect(await built(1, entries)).toEqual(plainlyBuilt(1, entries));
});

test("a payload and the JSON in its strings are parsed once", async () => {
  const call = '{"order":"late parcel","weight":0.1000000000000000055511}';
  const payload = JSON.stringify({ call });
  using parse = spyOn(JSON, "parse");
  await built(1, [entryWith(payload)]);
  expect(parse.mock.calls.map(([text]) => text).filter((text) => text.includes("parcel"))).toEqual([
    payload,
    call,
  ]);
});
