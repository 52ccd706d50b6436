import { expect, spyOn, test } from "bun:test";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import {
  lowestHash,
  Postings,
  RunCursor,
  TermDirectory,
  TermPagesWriter,
} from "../../../src/indexes/search/segments/format/term-pages.ts";
import { scanPage } from "../../../src/indexes/search/segments/format/term-scan.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { seed, setOf, sourceEntry, StoredSegments } from "./stored-segments.ts";

const wordsPerEntry = 100;

/** Returns the work of taking one entry of two words out of the middle of a segment. */
async function patchAmong(entries: number): Promise<{ encoded: number; copiedPages: number; rows: number }> {
  const stored = new StoredSegments();
  const engine = createEngine(stored.readRows);
  const others = Array.from({ length: entries }, (_, entry) => {
    const words = Array.from({ length: wordsPerEntry }, (__, word) => wordsPerEntry * entry + word);
    return sourceEntry(entry % 2 === 0 ? "a" : "c", 1 + (entry >> 1), 1, words.join(" "));
  });
  const segments = stored.store(await engine.build(seed, [...others, sourceEntry("b", 1, 1, "secret 7")]));
  using add = spyOn(TermPagesWriter.prototype, "add");
  using copy = spyOn(TermPagesWriter.prototype, "copyRuns");
  const patch = await engine.patch?.(setOf(segments), [{ contextId: "b", from: 1, through: 1 }]);
  const copiedPages = new Set(copy.mock.calls.map(([, , page]) => page)).size;
  return { encoded: add.mock.calls.length, copiedPages, rows: patch?.rows.length ?? 0 };
}

test("a patch encodes only the terms of the erased entries, however large the segment is", async () => {
  const [small, large] = [await patchAmong(200), await patchAmong(2000)];
  expect(large.encoded).toBe(small.encoded);
  expect(large.encoded).toBeWithin(2, 6);
  for (const { encoded, copiedPages, rows } of [small, large]) {
    expect(copiedPages).toBeLessThanOrEqual(encoded);
    expect(rows).toBe(copiedPages + 1);
  }
});

test("a scan finds the same terms on a page as decoding all of it", () => {
  const random = new SeededRandom(1);
  const entries = 40_000;
  const writer = new TermPagesWriter();
  const postings = new Postings();
  postings.reserve(entries);
  for (let term = 0; term < 400; term += 1) {
    const gapMax = 2 ** (3 + random.below(14));
    postings.count = 0;
    for (let ordinal = random.below(gapMax); ordinal < entries; ordinal += 1 + random.below(gapMax)) {
      postings.ordinals[postings.count] = ordinal;
      postings.frequencies[postings.count++] = random.chance(0.7) ? 1 : 1 + random.below(400);
    }
    writer.add(lowestHash + term * 10_000_000, postings);
  }
  const { pages, directory } = writer.finish();
  const { firstHashes } = new TermDirectory(directory);
  let found = 0;
  for (const [at, page] of pages.entries()) {
    const firstHash = firstHashes[at] ?? 0;
    const decoded: { hash: number; ordinal: number }[] = [];
    for (const run = new RunCursor(page, firstHash); run.next();) {
      postings.count = 0;
      run.read(postings, 0, entries);
      for (const ordinal of postings.ordinals.subarray(0, postings.count))
        decoded.push({ hash: run.hash, ordinal });
    }
    // The first and the last postings of runs are among these.
    for (let round = 0; round < 40; round += 1) {
      const from =
        decoded[round % 2 === 0 ? 32 * round - random.below(2) : random.below(decoded.length)]?.ordinal ?? 0;
      const to = Math.min(entries, from + 1 + (round % 4 === 3 ? random.below(5000) : 0));
      const ordinals = new Int32Array(entries).fill(-1, from, from + 1).fill(-1, to - 1, to);
      const hashes = [
        ...new Set(decoded.filter(({ ordinal }) => ordinals[ordinal] === -1).map(({ hash }) => hash)),
      ];
      const outline = { first: decoded[0]?.ordinal ?? 0, lastHash: decoded.at(-1)?.hash ?? 0 };
      expect(scanPage(page, firstHash, { ordinals, from, to })).toEqual({ hashes, ...outline });
      found += hashes.length;
    }
  }
  expect(found).toBeGreaterThan(20 * pages.length);
});
