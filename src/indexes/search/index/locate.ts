/**
 * Tells a scan which entries of one store it must read: the matches of the stored segments, and all entries that came after those.
 * A search may name a gap, but a count must miss nothing. So this gives no answer wherever the index is in doubt.
 *
 * @module
 */

import { hex } from "../../../core/hex.ts";
import { coversContext, overlapsPrefix } from "../../../core/index-patterns.ts";
import { limits } from "../../../core/limits.ts";
import { isRemoval } from "../../derived/change-ranges.ts";
import type { IndexSnapshot } from "../../derived/derived-index.ts";
import type { IndexParts, IndexSource } from "../../derived/index-parts.ts";
import type { Manifest } from "../../derived/manifest.ts";
import type { SequenceRange } from "../../derived/segments.ts";
import { timeSlices } from "../../derived/time-slices.ts";
import type { ApartQuery, FilterQuery, Located, LocatedApart } from "../index-port.ts";
import { type ContextPart, isInPart } from "../selection.ts";
import { wordsRevision } from "../text/words.ts";
import { commonPrefix, type FreshParts } from "./fresh-plan.ts";

/** With more entries behind, reading the commit order may take longer than the scan. */
const lagMax = 100_000;
const pageChanges = 512;

type LocateParts = FreshParts & Pick<IndexParts, "name" | "definition">;

/** Rejects with StoreError, with the errors of the engine, or with the reason of `signal`. */
export async function locateInStore(
  parts: LocateParts,
  snapshot: IndexSnapshot,
  query: FilterQuery,
  signal: AbortSignal,
): Promise<Located | undefined> {
  const { end } = snapshot.order;
  // A node without entries has no manifest.
  if (end === 0) return { ranges: [], patterns: parts.definition.patterns };
  const indexed = await locateInSegments(parts, snapshot, query);
  if (indexed === undefined) return undefined;
  const appended = await appendedBetween(parts, query.contexts, indexed.position, end, signal);
  return appended && { ranges: [...indexed.ranges, ...appended], patterns: indexed.patterns };
}

/** Like `locateInStore`, but it reads no part of the commit order that the caller knows. */
export async function locateApartInStore(
  parts: LocateParts,
  snapshot: IndexSnapshot,
  { followed, known, ...query }: ApartQuery,
  signal: AbortSignal,
): Promise<LocatedApart | undefined> {
  const indexed = await locateInSegments(parts, snapshot, query);
  if (indexed === undefined) return undefined;
  const { ranges, patterns, position } = indexed;
  const [order, end] = [hex(snapshot.order.id), snapshot.order.end];
  const continues =
    known?.order === order && known.start <= position && position < known.end && known.end <= end;
  const appended = await appendedBetween(parts, followed, continues ? known.end : position, end, signal);
  const span = { order, start: continues ? known.start : position, end };
  return appended && { ranges, patterns, span, continues, appended };
}

async function locateInSegments(
  parts: LocateParts,
  { usable: manifest, order }: IndexSnapshot,
  query: FilterQuery,
): Promise<(Located & { readonly position: number }) | undefined> {
  if (manifest === undefined || order.end - manifest.position > lagMax) return undefined;
  const { seed, segments, position, definition } = manifest;
  const { patterns } = definition;
  const isCovered = ({ id, isPrefix }: ContextPart): boolean =>
    isPrefix ? overlapsPrefix(patterns, id) : coversContext(patterns, id);
  if (!query.contexts.some(isCovered) || !hasAllTerms(manifest)) return undefined;
  // A scan reports a damaged entry, whether it would match or not.
  if ((await parts.store.damaged(1)).length > 0) return undefined;
  const set = { index: parts.name, seed, segments };
  const ranges = await parts.engine.ranges(set, { ...query, holder: undefined });
  return ranges && { ranges, patterns, position };
}

/** An earlier revision may have read other words or fields from the same entry. */
function hasAllTerms({ segments, lacksDamaged = false }: Manifest): boolean {
  return !lacksDamaged && segments.every(({ revision }) => revision === wordsRevision);
}

/** Returns a range for each context with entries between two positions of the commit order; undefined for too many. */
async function appendedBetween(
  { store, clock }: IndexSource,
  scope: readonly ContextPart[],
  position: number,
  end: number,
  signal: AbortSignal,
): Promise<SequenceRange[] | undefined> {
  const prefix = commonPrefix(scope);
  const pause = timeSlices(clock);
  const ranges = new Map<string, SequenceRange>();
  for (let after = position; after < end; await pause()) {
    signal.throwIfAborted();
    const page = await store.changes({ after, prefix, limit: pageChanges });
    for (const change of page.changes) {
      const { contextId } = change;
      if (isRemoval(change) || !scope.some((part) => isInPart(part, contextId))) continue;
      const known = ranges.get(contextId);
      const from = Math.min(known?.from ?? Infinity, change.after + 1);
      ranges.set(contextId, { contextId, from, through: Math.max(known?.through ?? 0, change.through) });
    }
    // The order ends early only if a database has lost commits.
    if (ranges.size > limits.scanCandidatesMax || page.searched <= after) return undefined;
    after = page.searched;
  }
  return [...ranges.values()];
}
