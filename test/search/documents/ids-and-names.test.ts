import { expect, test } from "bun:test";
import { decodeEntry } from "../../../src/core/entry-wire.ts";
import { excerptOf } from "../../../src/indexes/search/documents/excerpt.ts";
import { findingsOf } from "../../../src/indexes/search/documents/findings.ts";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { parseQueryText } from "../../../src/indexes/search/text/query-text.ts";
import { queryOf } from "../../derived/index-world.ts";
import { seed, setOf, sourceEntry, StoredSegments } from "../segments/stored-segments.ts";

const texts = [
  "commit 3F2A9C1be07d44aa91c05e6f7788d0123456789a",
  "commit 3f2a9c1ffffd44aa91c05e6f7788d0123456789a",
  "run_0193a1b2-c3d4-7e5f-8a6b-0123456789ab",
  "order 1234567890123",
  "we write C++17",
  "we write C#.",
  "we write C",
  "id 8187117c-2f78-de12-767b-58aa24256081",
  "row 2 of c100, e 567, 78 f, 1234",
  "ticket ABC-1234 for INV-4711 in get_user_by_id",
  "passport 7654321",
];
const sources = texts.map((text, at) => sourceEntry("c", at + 1, 0, `${"filler ".repeat(99)}${text}`));

test.each([
  ["3f2a9c1", [1, 2]],
  ["3f2a9c1be0", [1]],
  ["3f2a9c1be07d44aa91c05e6f7788d0123456789a", [1]],
  ["0193A1B2", [3]],
  ["0193a1b2-c3d4-7e", [3]],
  ["0193a1b2-c3d4-7e5f-8a6b-0123456789ac", []],
  ["1234567", []],
  ["c++", [5]],
  ['"write C#"', [6]],
  ["C", [7, 9]],
  ["8187117c", [8]],
  ["id_8187117C", [8, 10]],
  ["8187117c-2f78-de", [8]],
  ["8187117c c", [7, 8, 9]],
  ["747985a2", []],
  ["1234e567", []],
  ["ABC1234", [10]],
  ["A7654321", [11]],
  ["INV4711", [10]],
  ["getUserById", [8, 10]],
])("%s finds %j, in the index and in the excerpt", async (text, sequences) => {
  const stored = new StoredSegments();
  const engine = createEngine(stored.readRows);
  const set = setOf(stored.store(await engine.build(seed, sources)));
  const query = parseQueryText(text);
  const ranking = { kind: "words", words: query.words, near: false } as const;
  const candidates = await engine.find(set, { ...queryOf(""), ranking });
  const matches = sources
    .map(({ wire }) => decodeEntry(wire))
    .filter((entry) => findingsOf(entry, query).isMatch());
  expect(matches.map(({ sequence }) => sequence)).toEqual(sequences);
  expect(candidates.map(({ sequence }) => sequence)).toEqual(expect.arrayContaining(sequences));
  for (const entry of matches)
    expect(excerptOf(entry, query, 120)).toContain(texts[entry.sequence - 1] ?? "");
});
