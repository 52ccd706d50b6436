import type { WordStatistics } from "../../index-port.ts";
import { type EntryPage, pageEntries } from "../format/entry-pages.ts";
import { countPostings, Postings } from "../format/term-pages.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import type { EntrySet } from "./entry-set.ts";
import { TermLookup } from "./term-lookup.ts";

interface Totals {
  entries: number;
  length: number;
}

/** Returns for each set and each term the number of members that have the term. */
export async function termCounts(
  sets: readonly EntrySet[],
  hashes: readonly number[],
  pace: Pace,
): Promise<number[][]> {
  const postings = new Postings();
  const lookups = sets.flatMap((set) => hashes.map((hash) => new TermLookup(set, hash)));
  const counts = await inBatches(
    lookups,
    pace,
    ({ pageCount }) => pageCount,
    async (lookup) => {
      const { isWhole, from, to, segment } = lookup.set;
      const isWholeSegment = isWhole && to - from === segment.header.entries;
      let count = 0;
      for (const runs of await lookup.load()) {
        postings.count = 0;
        if (!isWholeSegment) lookup.read(runs, postings);
        count += isWholeSegment ? countPostings(runs) : postings.count;
      }
      return count;
    },
  );
  return sets.map((_, i) => counts.slice(i * hashes.length, (i + 1) * hashes.length));
}

/** Returns the statistics of the members of `sets`, and the result of `termCounts`. */
export async function countScope(
  sets: readonly EntrySet[],
  hashes: readonly number[],
  pace: Pace,
): Promise<{ statistics: WordStatistics; counts: number[][] }> {
  const [{ entries, length }, counts] = await Promise.all([
    totalsOf(sets, pace),
    termCounts(sets, hashes, pace),
  ]);
  const frequencies = hashes.map((_, term) => counts.reduce((sum, ofSet) => sum + (ofSet[term] ?? 0), 0));
  return { statistics: { entries, length, frequencies }, counts };
}

async function totalsOf(sets: readonly EntrySet[], pace: Pace): Promise<Totals> {
  const totals: Totals = { entries: 0, length: 0 };
  const partPages: { set: EntrySet; page: number }[] = [];
  for (const set of sets) {
    const { entries, entryDirectory } = set.segment.header;
    for (const page of set.pages()) {
      const { from, to } = set.rangeOnPage(page);
      if (set.isWhole && to - from === Math.min(pageEntries, entries - page * pageEntries)) {
        totals.entries += to - from;
        totals.length += entryDirectory.lengths[page] ?? 0;
      } else partPages.push({ set, page });
    }
  }
  await inBatches(partPages, pace, 1, async ({ set, page }) => {
    addMembers(totals, set, page, await set.segment.entryPage(page));
  });
  return totals;
}

function addMembers(totals: Totals, set: EntrySet, pageNumber: number, page: EntryPage): void {
  const { from, to } = set.rangeOnPage(pageNumber);
  for (let ordinal = from; ordinal < to; ordinal += 1) {
    if (!set.has(ordinal)) continue;
    totals.entries += 1;
    totals.length += page.length(ordinal);
  }
}
