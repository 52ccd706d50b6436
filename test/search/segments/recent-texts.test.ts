import { expect, spyOn, test } from "bun:test";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { buildSegment } from "../../../src/indexes/search/segments/write/build.ts";
import { Occurrences } from "../../../src/indexes/search/segments/write/occurrences.ts";
import { RecentTexts } from "../../../src/indexes/search/segments/write/recent-texts.ts";
import { encodeEntry } from "../../../src/core/entry-wire.ts";
import { RandomDocuments } from "./random-documents.ts";
import { seed, sourceEntry, StoredSegments } from "./stored-segments.ts";

const words = 500;
const history = Array.from({ length: words }, (_, word) => word).join(" ");

test("a later build does not split a text again, unless an erasure came between them", async () => {
  const engine = createEngine(new StoredSegments().readRows);
  const splitsHistory = async (buildSeed: number): Promise<boolean> => {
    using add = spyOn(Occurrences.prototype, "add");
    await engine.build(buildSeed, [sourceEntry("c", 1, 1, history)]);
    return add.mock.calls.length >= words;
  };
  expect([await splitsHistory(seed), await splitsHistory(seed), await splitsHistory(1)]).toEqual([
    true,
    false,
    true,
  ]);
  await engine.forgetTexts();
  expect(await splitsHistory(seed)).toBe(true);
});

test.each([2000, 20_000, 10_000_000])("%d bytes of recent texts change no segment", async (bytesMax) => {
  const documents = new RandomDocuments(1);
  const entries = Array.from({ length: 150 }, (_, at) => ({
    contextId: "c",
    wire: encodeEntry(documents.entry(at + 1)),
  }));
  entries.push(...[151, 152].map((sequence) => sourceEntry("c", sequence, 1, history)));
  const texts = new RecentTexts(seed, bytesMax);
  const build = () => buildSegment(seed, entries, false, texts);
  const built = [await build(), ...(await Promise.all([build(), build()]))];
  const plain = await buildSegment(seed, entries, false, new RecentTexts(seed, 0));
  expect(built).toEqual([plain, plain, plain]);
});
