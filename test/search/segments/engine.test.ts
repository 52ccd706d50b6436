import { describe, expect, test } from "bun:test";
import { encodeEntry, encodeErased } from "../../../src/core/entry-wire.ts";
import { erasureKey } from "../../../src/core/erasure.ts";
import { SegmentError, type SegmentInfo } from "../../../src/indexes/derived/segments.ts";
import type { SourceEntry } from "../../../src/indexes/search/index/engine-port.ts";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { rowNumber, sections } from "../../../src/indexes/search/segments/format.ts";
import { PlainScan } from "../plain-scan.ts";
import { queryOf, seed, setOf, sourceEntry, StoredSegments } from "./stored-segments.ts";

const stored = new StoredSegments();
const builder = createEngine(stored.readRows);

async function segmentsOf(...parts: readonly (readonly SourceEntry[])[]): Promise<SegmentInfo[]> {
  const segments: SegmentInfo[] = [];
  for (const entries of parts) segments.push(...stored.store(await builder.build(seed, entries)));
  return segments;
}

/** 3,000 entries in 1,000 contexts, with the word 7 and six words of their own. Contexts with later ids are newer. */
const many = Array.from({ length: 3000 }, (_, i) => {
  const own = Array.from({ length: 6 }, (_, word) => 10_000 + 6 * i + word);
  return sourceEntry(`c/${1000 + Math.floor(i / 3)}`, 1 + (i % 3), 5000 + i, `7 ${own.join(" ")}`);
});
const large = await segmentsOf(many);
const largeRows = stored.rows.get(large[0]?.id ?? 0) ?? new Map<number, Uint8Array>();

describe("building", () => {
  test("leaves out tombstones, erasure records, damaged entries and repeats", async () => {
    const empty = new Uint8Array(0);
    const place = { sequence: 1, appendedAtNs: 1n, lamport: 1n };
    const mark = {
      erasedAtNs: 2n,
      by: "",
      reason: "",
      recordSequence: 2n,
      retryHash: empty,
      checksum: empty,
    };
    const record = encodeEntry({ ...place, id: "id", key: erasureKey, payload: empty, metadata: [] });
    const others = [encodeErased(place, mark), record, Uint8Array.of(0xff, 0xff), empty].map((wire) => ({
      contextId: "a",
      wire,
    }));
    const entry = sourceEntry("b", 1, 1, "plum");
    expect(await builder.build(seed, others)).toBeUndefined();
    const alone = (await builder.build(seed, [entry])) ?? expect.unreachable();
    expect(await builder.build(seed, [...others, entry, entry])).toEqual(alone);
  });

  test("makes one row of a small segment, and small rows of a large one", async () => {
    expect((await builder.build(seed, many.slice(0, 300)))?.rows).toHaveLength(1);
    expect(largeRows.size).toBeGreaterThan(10);
    expect(Math.max(...[...largeRows.values()].map(({ length }) => length))).toBeLessThan(16_384);
  });

  test("keeps an unstored segment until its release, and for searches that began before", async () => {
    const info = await builder.buildUnstored(seed, [sourceEntry("a", 1, 1, "plum")]);
    const set = setOf(info === undefined ? [] : [info]);
    const searches = Array.from({ length: 8 }, () => builder.find(set, queryOf(["plum"])));
    await builder.release(set.segments.map(({ id }) => id));
    expect((await Promise.all(searches)).map(({ length }) => length)).toEqual([1, 1, 1, 1, 1, 1, 1, 1]);
    await expect(builder.find(set, queryOf(["plum"]))).rejects.toBeInstanceOf(SegmentError);
  });
});

describe("scores", () => {
  test("take 0.7 of a word from the entry before, and 0.5 from the others up to two away, in any segment", async () => {
    const texts = ["plum", "plum", "plum", "fig", "plum", "plum", "plum"];
    const set = setOf(await segmentsOf(...texts.map((text, i) => [sourceEntry("a", i + 1, 1, text)])));
    const [fig] = await builder.find(set, queryOf(["fig"]));
    const [plum] = await builder.find(set, queryOf(["plum"]));
    const hits = await builder.find(set, queryOf(["fig", "plum"], { required: [["plum"]] }));
    expect(fig?.score).toBeCloseTo(Math.log(1 + 6.5 / 1.5), 12);
    const shares = hits.map(({ sequence, score }) => [
      sequence,
      ((score - (plum?.score ?? 0)) / (fig?.score ?? 0)).toFixed(3),
    ]);
    expect(shares).toEqual([
      [5, "0.700"],
      [6, "0.500"],
      [3, "0.500"],
      [2, "0.500"],
      [7, "0.000"],
      [1, "0.000"],
    ]);
  });

  test("do not change with another tenant's entries", async () => {
    const own = [
      sourceEntry("b/1", 1, 1, "7 plum"),
      sourceEntry("b/1", 2, 2, "fig"),
      sourceEntry("b/2", 1, 3, "7 7 fig"),
    ];
    const query = queryOf(["7", "fig"], { contexts: [{ id: "b/", isPrefix: true }] });
    const alone = await builder.find(setOf(await segmentsOf(own)), query);
    const mixed = await segmentsOf([...own, sourceEntry("b", 3, 1, "fig"), sourceEntry("b0", 1, 1, "7")]);
    expect(alone).toHaveLength(3);
    expect(await builder.find(setOf([...mixed, ...large]), query)).toEqual(alone);
  });

  test("count two neighbours' words that are four entries apart, once other entries have raised the bar", async () => {
    const texts = ["fig", "x", "plum", "x", "pear"];
    const entries = Array.from({ length: 60 }, (_, context) =>
      [...texts, ...new Array<string>(12).fill("plum pear")].map((text, i) =>
        sourceEntry(`a/${context}`, i + 1 + (i > 4 ? 20 * i : 0), (context * 7) % 60, text),
      ),
    ).flat();
    const engine = createEngine(stored.readRows, { cacheBytes: 1e6, windowPostings: 128 });
    const query = queryOf(["fig", "plum", "pear"], { required: [["plum"]], limit: 15 });
    expect(await engine.find(setOf(await segmentsOf(entries)), query)).toEqual(
      await new PlainScan(entries).find(query),
    );
  });
});

describe("a search reads", () => {
  const oneContext = queryOf(["7", "10000"], { contexts: [{ id: "c/1000", isPrefix: false }] });

  test("a few rows for one context, in one call for each step, and none the second time", async () => {
    const engine = createEngine(stored.readRows);
    stored.calls.length = 0;
    expect(await engine.find(setOf(large), oneContext)).toHaveLength(3);
    expect(stored.calls.map(({ length }) => length)).toEqual([1, 1, 3]);
    await engine.find(setOf(large), oneContext);
    expect(stored.calls).toHaveLength(3);
  });

  test("rows again that did not fit into the cache", async () => {
    const engine = createEngine(stored.readRows, { cacheBytes: 4096, windowPostings: 1024 });
    await engine.find(setOf(large), oneContext);
    stored.calls.length = 0;
    await engine.find(setOf(large), oneContext);
    expect(stored.calls).not.toEqual([]);
  });

  test("no postings of a segment without the context", async () => {
    stored.calls.length = 0;
    await createEngine(stored.readRows).find(
      setOf(large),
      queryOf(["7"], { contexts: [{ id: "c/1000x", isPrefix: false }] }),
    );
    expect(stored.calls.flat().map(({ number }) => number)).toEqual([0, rowNumber(sections.contexts, 0)]);
  });

  test("for the newest entries no pages whose times rule them out", async () => {
    const set = setOf([...large, ...(await segmentsOf([sourceEntry("d", 1, 9000, "plum")]))]);
    const entryPages = async (timeMs: number): Promise<number[]> => {
      stored.calls.length = 0;
      const before = { timeMs, contextId: "", sequence: 0 };
      await createEngine(stored.readRows).find(
        set,
        queryOf([], { ranking: { kind: "newest", before }, limit: 1 }),
      );
      return stored.calls
        .flat()
        .map(({ number }) => number - rowNumber(sections.entries, 0))
        .filter((page) => page >= 0);
    };
    expect(await entryPages(9001)).toEqual([]);
    expect(await entryPages(5500)).toEqual([0]);
  });
});

describe("a merge rejects with SegmentError if a row", () => {
  const changes: Record<string, (row: Uint8Array, other: Uint8Array | undefined) => Uint8Array | undefined> =
    {
      "is missing": () => undefined,
      "is empty": () => new Uint8Array(0),
      "is cut short": (row) => row.subarray(0, -1),
      "has a changed byte": (row) => row.map((byte, i) => (i === 5 ? byte ^ 0x80 : byte)),
      "is that of another place": (_, other) => other,
    };
  for (const [name, change] of Object.entries(changes)) {
    test(name, async () => {
      for (const damaged of [0, ...Object.values(sections).map((kind) => rowNumber(kind, 0))].filter(
        (number) => largeRows.has(number),
      )) {
        const other = largeRows.get(rowNumber(sections.terms, 1));
        const engine = createEngine(async (_, addresses) =>
          addresses.map(({ number }) => {
            const row = largeRows.get(number) ?? new Uint8Array(0);
            return number === damaged ? change(row, other) : row;
          }),
        );
        await expect(engine.merge(setOf(large), [])).rejects.toMatchObject({
          name: "SegmentError",
          segment: large[0]?.id,
        });
      }
    });
  }
});

test("searches reject with the error of the store, and work again after it", async () => {
  const failure = new Error("the store is closed");
  let isFailing = true;
  const engine = createEngine((index, addresses) =>
    isFailing && addresses[0]?.number !== 0 ? Promise.reject(failure) : stored.readRows(index, addresses),
  );
  const outcomes = await Promise.allSettled(
    Array.from({ length: 6 }, () => engine.find(setOf(large), queryOf(["7"]))),
  );
  expect(outcomes).toEqual(Array.from({ length: 6 }, () => ({ status: "rejected", reason: failure })));
  isFailing = false;
  expect(await engine.find(setOf(large), queryOf(["7"]))).toHaveLength(10);
});
