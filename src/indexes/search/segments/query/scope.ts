import { decodeUtf8, encodeUtf8 } from "../../../../core/utf8.ts";
import type { ContextShare, IndexScope } from "../../index-port.ts";
import { sections } from "../format.ts";
import { ContextCursor } from "../format/context-pages.ts";
import type { Pace } from "../pace.ts";
import { inBatches, numbersBetween } from "../read/batches.ts";
import { contextRange, contextRanges, type OrdinalRange } from "../read/ordinals.ts";
import type { Segment } from "../read/segment.ts";
import { EntrySet } from "./entry-set.ts";

/** A page has up to about 2,000 ids, and as strings they take the memory of this many pages. */
const sharePageWeight = 16;

/** Returns the entries of the scope, in one set for each segment that has any. */
export async function entriesInScope(
  segments: readonly Segment[],
  scope: IndexScope,
  pace: Pace,
): Promise<EntrySet[]> {
  const { share } = scope;
  const prefixes = scope.contexts.filter(({ isPrefix }) => isPrefix).map(({ id }) => encodeUtf8(id));
  const ids = scope.contexts.filter(({ isPrefix }) => !isPrefix).map(({ id }) => encodeUtf8(id));
  ids.sort((a, b) => Buffer.compare(a, b));
  const sets = await inBatches(segments, pace, 2 * scope.contexts.length, async (segment) => {
    const ranges = [
      ...(await inBatches(prefixes, pace, 2, (prefix) => rangeOfPrefix(segment, prefix))),
      ...(await contextRanges(segment, ids, pace)),
    ];
    return unionOf(
      segment,
      ranges.filter(({ from, to }) => from < to),
    );
  });
  const found = sets.filter((set) => set !== undefined);
  if (share === undefined) return found;
  return (await withinShare(found, share, pace)).filter((set) => !set.isEmpty);
}

async function rangeOfPrefix(segment: Segment, prefix: Uint8Array): Promise<OrdinalRange> {
  if (prefix.length === 0) return { from: 0, to: segment.header.entries };
  // These bytes are above every id that has the prefix, and below all later ids.
  const end = Uint8Array.of(...prefix, 0xff);
  const [first, after] = await Promise.all([contextRange(segment, prefix), contextRange(segment, end)]);
  return { from: first.from, to: after.from };
}

function unionOf(segment: Segment, ranges: readonly OrdinalRange[]): EntrySet | undefined {
  if (ranges.length === 0) return undefined;
  const span = ranges.reduce((a, b) => ({ from: Math.min(a.from, b.from), to: Math.max(a.to, b.to) }));
  const holes = segment.header.holesBetween(span.from, span.to);
  if (ranges.length === 1 && holes.length === 0) return EntrySet.whole(segment, span);
  const set = EntrySet.empty(segment, span);
  for (const { from, to } of ranges) set.addRange(from, to);
  for (const hole of holes) set.remove(hole);
  return set.isEmpty ? undefined : set;
}

async function withinShare(sets: readonly EntrySet[], share: ContextShare, pace: Pace): Promise<EntrySet[]> {
  const pairs = sets.map((set) => ({ set, shared: EntrySet.empty(set.segment, set) }));
  const pieces = pairs.flatMap(({ set, shared }) => {
    const directory = set.segment.header.contextDirectory;
    const pages = numbersBetween(directory.pageOfOrdinal(set.from), directory.pageOfOrdinal(set.to - 1) + 1);
    return pages.map((page) => ({ set, shared, page }));
  });
  await inBatches(pieces, pace, sharePageWeight, async ({ set, shared, page }) => {
    const { firstOrdinals } = set.segment.header.contextDirectory;
    const from = Math.max(set.from, firstOrdinals[page] ?? 0);
    const to = Math.min(set.to, firstOrdinals[page + 1] ?? set.to);
    const bits = await set.segment.cached(`share ${from} ${to} ${share.version}`, async () => {
      const selected = await selectedBits(set.segment, page, { from, to }, share);
      return [selected, selected.length + share.version.length];
    });
    addSelected(bits, { from, to }, set, shared);
  });
  return pairs.map(({ shared }) => shared);
}

function addSelected(bits: Uint8Array, { from, to }: OrdinalRange, set: EntrySet, target: EntrySet): void {
  for (let i = 0; i < to - from; i += 1)
    if (((bits[i >> 3] ?? 0) & (1 << (i & 7))) !== 0 && set.has(from + i)) target.add(from + i);
}

/** Returns a bit for each entry of a range on one page of contexts, which is set if the share has the entry's context. */
async function selectedBits(
  segment: Segment,
  page: number,
  { from, to }: OrdinalRange,
  share: ContextShare,
): Promise<Uint8Array> {
  const { contextDirectory, entries } = segment.header;
  const firstOrdinal = contextDirectory.firstOrdinals[page] ?? 0;
  // The ids of a wide scope would push the selections themselves out of the cache.
  const isWholePage = from === firstOrdinal && to === (contextDirectory.firstOrdinals[page + 1] ?? entries);
  const cursor = new ContextCursor();
  cursor.open(
    await (isWholePage ? segment.readPage(sections.contexts, page) : segment.contextPage(page)),
    firstOrdinal,
  );
  cursor.seekOrdinal(from);
  const ids: string[] = [];
  const ends: number[] = [];
  do {
    ids.push(decodeUtf8(cursor.id.subarray(0, cursor.idLength)));
    ends.push(cursor.to - from);
  } while (cursor.to < to && cursor.next());
  const selected = await share.select(ids);
  const bits = new Uint8Array(Math.ceil((to - from) / 8));
  for (const [context, end] of ends.entries()) {
    if (selected[context] !== true) continue;
    for (let i = ends[context - 1] ?? 0; i < end; i += 1) bits[i >> 3] = (bits[i >> 3] ?? 0) | (1 << (i & 7));
  }
  return bits;
}
