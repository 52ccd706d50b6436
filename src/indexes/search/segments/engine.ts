/**
 * Builds, merges and searches segments. Its memory is three caches, a table for each running search, and the segment being written.
 *
 * @module
 */

import { shares } from "../../../core/memory-shares.ts";
import { randomInt } from "node:crypto";
import { lastResult } from "../../../core/last-result.ts";
import { limits } from "../../../core/limits.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { editionOf, type SegmentSet } from "../../derived/segments.ts";
import type { IndexEngine, ReadRows } from "../index/engine-port.ts";
import { isComparable } from "../vectors/vector.ts";
import { termHash } from "./format/hashes.ts";
import { GarbageMeter } from "./garbage-meter.ts";
import { Pace } from "./pace.ts";
import { BestEntries } from "./query/best-entries.ts";
import { Filters } from "./query/filters.ts";
import { countPeriods } from "./query/histogram.ts";
import { rankNewest } from "./query/newest.ts";
import { PostingTable } from "./query/posting-table.ts";
import { defaultPreselection, type Preselection } from "./query/preselection.ts";
import { passingRanges } from "./query/ranges.ts";
import { entriesInScope } from "./query/scope.ts";
import { countScope } from "./query/statistics.ts";
import { VectorKernel } from "./query/vector-kernel.ts";
import { rankVectors } from "./query/vectors.ts";
import { rankWords } from "./query/words.ts";
import { inBatches } from "./read/batches.ts";
import { heldRanges } from "./read/held-ranges.ts";
import { contentsOf, contextRange, sequenceAt } from "./read/ordinals.ts";
import { rowLoader } from "./read/row-loader.ts";
import { SegmentCache } from "./read/segment-cache.ts";
import { type ReadRow, Segment } from "./read/segment.ts";
import { buildSegment } from "./write/build.ts";
import { mergeInput } from "./write/merge-input.ts";
import { mergeSegments } from "./write/merge.ts";
import { patchSegment } from "./write/patch.ts";
import { RecentTexts } from "./write/recent-texts.ts";

/** Results do not depend on these sizes. */
export interface EngineSizes {
  readonly cacheBytes: number;
  readonly vectorCacheBytes?: number;
  /** The postings that a search scores at a time. Each takes about 64 bytes. */
  readonly windowPostings: number;
}

/** The garbage that building leaves for each byte of an entry, at least. */
const garbagePerEntryByte = 4;
/** Then the terms of recent texts are dropped, so that an idle server has none. Each running chat is split once more. */
const recentTextsMs = 300_000;

export function createEngine(
  readRows: ReadRows,
  sizes: EngineSizes = { cacheBytes: shares.segmentCacheBytes, windowPostings: 65_536 },
  preselection: Preselection = defaultPreselection,
): IndexEngine {
  const garbage = new GarbageMeter();
  const cache = new SegmentCache(sizes.cacheBytes);
  const vectorCache = new SegmentCache(sizes.vectorCacheBytes ?? shares.vectorCacheBytes);
  /** Takes no memory until the first search by a vector. */
  let kernel: VectorKernel | undefined;
  /** The tables that no search uses now. `StoreIndex` bounds the searches that run at a time. */
  const tables: PostingTable[] = [];
  /** The rows of segments that are in no store, by segment and row number. */
  const unstored = new Map<number, ReadonlyMap<number, Uint8Array>>();
  /** By the seed of their index. Builds that are running keep theirs when this is cleared. */
  const recentTexts = new Map<number, RecentTexts>();

  function recentTextsOf(seed: number): RecentTexts {
    return recentTexts.getOrInsertComputed(seed, () => {
      setTimeout(() => recentTexts.delete(seed), recentTextsMs).unref();
      return new RecentTexts(seed, shares.recentTextsBytes);
    });
  }

  /** It takes hold of unstored rows at once, so a `release` cannot fail a search that has begun. */
  function open({ index, seed, segments }: SegmentSet, pace: Pace): Promise<Segment[]> {
    const load = rowLoader(async (addresses) => {
      const rows = await readRows(index, addresses);
      garbage.add(rows.reduce((sum, row) => sum + (row?.length ?? 0), 0));
      return rows;
    });
    const sources = segments.map((info) => {
      const rows = unstored.get(info.id);
      const readRow: ReadRow = (number) =>
        rows === undefined ? load(info.id, number) : Promise.resolve(rows.get(number));
      const formerHashes = (info.revision ?? 0) === 0 ? languageHashes(seed) : undefined;
      return { info: { ...info, id: editionOf(info), formerHashes }, readRow };
    });
    return inBatches(sources, pace, 2, ({ info, readRow }) => Segment.open(info, readRow, cache));
  }

  const build: typeof buildSegment = (seed, entries, allowsDeltas, texts) => {
    garbage.add(garbagePerEntryByte * entries.reduce((sum, { wire }) => sum + wire.length, 0));
    return buildSegment(seed, entries, allowsDeltas, texts);
  };

  const engine: IndexEngine = {
    build: (seed, entries, allowsDeltas) => build(seed, entries, allowsDeltas, recentTextsOf(seed)),

    async buildUnstored(seed, entries) {
      const built = await build(seed, entries);
      if (built === undefined) return undefined;
      const { rows, ...summary } = built;
      const id = randomInt(1, 2 ** 48);
      unstored.set(id, new Map(rows.map(({ number, bytes }) => [number, bytes])));
      return { id, ...summary };
    },

    async merge(set, without, allowsDeltas = false) {
      const pace = new Pace();
      return mergeSegments(set.seed, await open(set, pace), without, allowsDeltas, pace);
    },

    async patch(set, without) {
      const pace = new Pace();
      const [segment] = await open(set, pace);
      return segment && patchSegment(await mergeInput(segment, without, pace), pace);
    },

    async contents(set) {
      const pace = new Pace();
      const segments = await open(set, pace);
      return (await Promise.all(segments.map((segment) => contentsOf(segment, pace)))).flat();
    },

    /** A segment whose patch was stored but never published counts too, so that the manifest learns of its holes. */
    async holders(set, ranges) {
      const pace = new Pace();
      const holds = async (segment: Segment): Promise<boolean> =>
        segment.header.holes.length !== (segment.info.holes ?? 0) ||
        (await heldRanges(segment, ranges, pace)).length > 0;
      const held = await inBatches(await open(set, pace), pace, ranges.length, holds);
      return set.segments.filter((_, i) => held[i]).map(({ id }) => id);
    },

    async lastSequence(set, contextId) {
      const pace = new Pace();
      const id = encodeUtf8(contextId);
      const sequences = await inBatches(await open(set, pace), pace, 1, async (segment) => {
        const { from, to } = await contextRange(segment, id);
        return from === to ? 0 : sequenceAt(segment, to - 1);
      });
      return Math.max(0, ...sequences);
    },

    async statistics(set, scope, words) {
      const pace = new Pace(limits.searchIndexMsMax);
      const entries = await entriesInScope(await open(set, pace), scope, pace);
      const hashes = words.map((word) => termHash(set.seed, word));
      return (await countScope(entries, hashes, pace)).statistics;
    },

    async find(set, query) {
      if (query.limit < 1) return [];
      const { ranking } = query;
      const filters = new Filters(set.seed, query);
      const pace = new Pace(limits.searchIndexMsMax);
      // Words are scored by the statistics of all times.
      const segments = set.segments.filter(
        ({ firstMs, lastMs }) => ranking.kind === "words" || filters.overlaps(firstMs, lastMs),
      );
      const scope = await entriesInScope(await open({ ...set, segments }, pace), query, pace);
      const best = new BestEntries(query.limit);
      if (ranking.kind === "words") {
        const scratch = { table: tables.pop() ?? new PostingTable(), postingsMax: sizes.windowPostings };
        await rankWords(set.seed, scope, filters, ranking, best, scratch, pace);
        tables.push(scratch.table);
      } else if (ranking.kind === "newest") await rankNewest(scope, filters, ranking.before, best, pace);
      else if (isComparable(ranking.vector)) {
        const parts = { kernel: (kernel ??= new VectorKernel()), cache: vectorCache, preselection };
        await rankVectors(set.seed, scope, filters, ranking.vector, best, parts, pace);
      }
      return best.candidates(pace);
    },

    async ranges(set, query) {
      const filters = new Filters(set.seed, query);
      const pace = new Pace(limits.searchIndexMsMax);
      const segments = set.segments.filter(({ firstMs, lastMs }) => filters.overlaps(firstMs, lastMs));
      const scope = await entriesInScope(await open({ ...set, segments }, pace), query, pace);
      return passingRanges(scope, filters, pace);
    },

    async histogram(set, query, pagesMax) {
      const { fromMs, stepMs, steps } = query;
      const segments = set.segments.filter(
        ({ firstMs, lastMs }) => lastMs >= fromMs && firstMs < fromMs + steps * stepMs,
      );
      const pace = new Pace();
      return countPeriods(await open({ ...set, segments }, pace), query, pagesMax, pace);
    },

    async forgetTexts() {
      recentTexts.clear();
    },

    async release(segments) {
      for (const id of segments) {
        unstored.delete(id);
        cache.release(id);
        vectorCache.release(id);
      }
    },
  };
  return engine;
}

/** Version 0.3.0 has `C++` and `C#` only under `c`. */
const languageHashes = lastResult((seed: number) => {
  const names = "abcdefghijklmnopqrstuvwxyz".split("").flatMap((letter) => [`${letter}++`, `${letter}#`]);
  return new Map(names.map((name) => [termHash(seed, name), termHash(seed, name.charAt(0))]));
});
