/**
 * Finds the changes that need no mark: the catalog knows nothing of their context, and their entries cannot alter that.
 *
 * @module
 */

import { decodeEntry } from "../../core/entry-wire.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { sampleEntries } from "../../readers/conversation.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import { isInert } from "../../readers/inert-entries.ts";
import type { CatalogStore } from "../../record/store/catalog-store.ts";
import { type LedgerEntry, readEntries } from "../derived/entry-reader.ts";
import type { IndexSource } from "../derived/index-parts.ts";
import type { SequenceRange } from "../derived/segments.ts";
import { timeSlices } from "../derived/time-slices.ts";
import type { FeedPage } from "./catalog-parts.ts";
import type { Keys } from "./keys.ts";
import { isStoreContext } from "./labels.ts";
import { findStored } from "./stored-rows.ts";

/** Entries of a page beyond these bytes do not count as inert. */
const readBytesMax = 8 * 2 ** 20;

/** Returns those of the page's contexts that must be marked. */
export async function withoutInert(
  store: CatalogStore,
  keys: Keys,
  { inertAmong }: FeedPage,
  ids: readonly string[],
): Promise<readonly string[]> {
  if (inertAmong === undefined) return ids;
  const inert = new Set(await inertAmong(await unknownAmong(store, keys, ids.filter(mayBeInert))));
  return ids.filter((id) => !inert.has(id));
}

/** Returns the contexts without a mark, a row, or a row that depends on them. Marks come first, because a reading turns one into a row. */
async function unknownAmong(store: CatalogStore, keys: Keys, ids: readonly string[]): Promise<string[]> {
  const unknown = new Set(ids);
  if (unknown.size > 0) for (const { id } of await store.marksOf(ids)) unknown.delete(id);
  for (const { id } of await findStored(store, { ids: [...unknown], withLines: false })) unknown.delete(id);
  if (unknown.size === 0) return [];
  const used = new Set(await store.usedKeys(Array.from(unknown, (id) => keys.context(id))));
  return [...unknown].filter((id) => !used.has(keys.context(id)));
}

/**
 * Returns the contexts whose ranges begin with inert entries only, up to a full sample. Later entries can tell a format only after an
 * erasure, which marks the context itself. Rejects with StoreError.
 */
export async function inertContexts(
  source: IndexSource,
  ranges: readonly SequenceRange[],
  sliceMs?: number,
): Promise<string[]> {
  const candidates = ranges.filter(
    ({ contextId, from, through }) => from <= through && mayBeInert(contextId),
  );
  // One entry gives most conversations away.
  const begun = await inertIn(source, candidates, [0, 1], sliceMs);
  return (await inertIn(source, begun, [1, sampleEntries], sliceMs)).map(({ contextId }) => contextId);
}

/** Returns the ranges whose entries from the offset `start` to before `end` are all inert. An erased or damaged entry is not. */
async function inertIn(
  source: IndexSource,
  ranges: readonly SequenceRange[],
  [start, end]: readonly [number, number],
  sliceMs: number | undefined,
): Promise<SequenceRange[]> {
  const parts = ranges
    .map(({ contextId, from, through }) => ({
      contextId,
      from: from + start,
      through: Math.min(through, from + end - 1),
    }))
    .filter(({ from, through }) => from <= through);
  const unproven = new Map(parts.map(({ contextId, from, through }) => [contextId, through - from + 1]));
  const pause = timeSlices(source.clock, sliceMs);
  for (const entry of (await readEntries(source, parts, readBytesMax, { sliceMs })).entries) {
    await pause();
    if (isInertEntry(entry)) unproven.set(entry.contextId, (unproven.get(entry.contextId) ?? 0) - 1);
  }
  return ranges.filter(({ contextId }) => (unproven.get(contextId) ?? 0) === 0);
}

function isInertEntry({ contextId, wire }: LedgerEntry): boolean {
  const judge = (): boolean => {
    const { key, payload, metadata } = decodeEntry(wire);
    return isInert(contextId, { key, payload, metadata: Object.fromEntries(metadata) });
  };
  return unlessThrown(judge) === true;
}

/** Stores and feedback have a part in rows by their ids alone. A trace nearly always has one, and its entries are large. */
function mayBeInert(id: string): boolean {
  return !(
    isStoreContext(id) ||
    isFeedbackContext(id) ||
    isOwnContext(id) ||
    tracePrefixOf(id) !== undefined
  );
}
