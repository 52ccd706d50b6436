/**
 * Reads many small changes of the commit order in one snapshot: where contexts take turns, a read for each would cost several times
 * as much as its entry. It stops before anything unusual, which `order-pages.ts` then reads change by change.
 *
 * @module
 */

import { isTombstone, tombstoneKey } from "../../../core/erasure.ts";
import type { DamageList } from "../../damage/damage-list.ts";
import { isWellFormed, isWholeRange } from "../../damage/verification-rows.ts";
import type { ContextState, ContextTable } from "../context-state.ts";
import { mayBeLarge } from "../reader.ts";
import {
  isLastOfKey,
  type OrderedChange,
  type ReadRange,
  type Store,
  type StoredEntry,
  StoreError,
} from "../store-port.ts";
import type { PageSize } from "./untaken-pages.ts";

export interface SmallChangeParts {
  readonly store: Pick<Store, "readRanges" | "readTogether">;
  readonly contexts: Pick<ContextTable, "cached" | "peek" | "hasOtherWriters">;
  readonly damage: Pick<DamageList, "isLoaded" | "load" | "first">;
}

export interface WholeChange {
  readonly change: OrderedChange;
  /** With a key, those that have it or are erased. */
  readonly entries: readonly StoredEntry[];
}

interface PlannedRead {
  readonly change: OrderedChange;
  readonly state: ContextState;
  /** {@link ContextState.cuts} before the read. */
  readonly cuts: number;
  readonly range: ReadRange;
}

/** Returns the first of the changes with about `size` of entries, or none. */
export async function readSmallChanges(
  parts: SmallChangeParts,
  changes: readonly OrderedChange[],
  key: string,
  size: PageSize,
): Promise<WholeChange[]> {
  const { store, contexts, damage } = parts;
  if (changes.length < 2 || contexts.hasOtherWriters || store.readRanges === undefined) return [];
  try {
    if (!damage.isLoaded) await damage.load();
    const unknown = changes.filter(({ contextId }) => contexts.peek(contextId) === undefined);
    if (unknown.length > 0)
      await store.readTogether(unknown.map((change) => () => contexts.cached(change.contextId)));
    const reads = planReads(parts, changes, key, size);
    if (reads.length === 0) return [];
    const ranges = reads.flatMap(({ range }) =>
      key === "" ? range : [range, { ...range, key: tombstoneKey }],
    );
    return wholeChanges(parts, reads, await store.readRanges(ranges, size.bytes));
  } catch (error) {
    // The read of a single change tells which entries are affected.
    if (error instanceof StoreError) return [];
    throw error;
  }
}

/** Ends before a change that is a removal, may be large, cannot be seen yet, or has an entry that is known to be damaged. */
function planReads(
  { contexts, damage }: SmallChangeParts,
  changes: readonly OrderedChange[],
  key: string,
  size: PageSize,
): PlannedRead[] {
  const reads: PlannedRead[] = [];
  let entries = 0;
  for (const change of changes) {
    const { contextId, after, through } = change;
    const state = contexts.peek(contextId);
    if (state?.head === undefined || through < after || through > state.head.latest) break;
    const { log } = state.head;
    const range = {
      log,
      after,
      through,
      key: key === "" ? undefined : key,
      entriesMax: size.items,
      bytesMax: size.bytes,
    };
    entries += through - after;
    if (entries > size.items || mayBeLarge(state, range)) break;
    if (damage.first(log, after, through) !== undefined) break;
    reads.push({ change, state, cuts: state.cuts, range });
  }
  return reads;
}

/** Ends before a change that was not read whole, or whose context has lost entries or its log meanwhile. */
function wholeChanges(
  { contexts }: SmallChangeParts,
  reads: readonly PlannedRead[],
  pages: readonly (readonly StoredEntry[])[],
): WholeChange[] {
  const whole: WholeChange[] = [];
  for (const [index, { change, state, cuts, range }] of reads.entries()) {
    if (contexts.peek(state.id) !== state || state.cuts !== cuts || state.head?.log !== range.log) break;
    const entries =
      range.key === undefined
        ? allEntries(pages[index], range)
        : keyedOrErased(pages[2 * index], pages[2 * index + 1], range);
    if (entries === undefined) break;
    whole.push({ change, entries });
  }
  return whole;
}

function allEntries(
  page: readonly StoredEntry[] | undefined,
  { after, through }: ReadRange,
): readonly StoredEntry[] | undefined {
  return page !== undefined && isWholeRange(page, after, through) ? page : undefined;
}

function keyedOrErased(
  keyed: readonly StoredEntry[] | undefined,
  keyless: readonly StoredEntry[] | undefined,
  range: ReadRange,
): readonly StoredEntry[] | undefined {
  if (keyed === undefined || keyless === undefined) return undefined;
  if (![keyed, keyless].every((page) => page.every(isWellFormed) && isLastOfKey(page, range)))
    return undefined;
  return [...keyed, ...keyless.filter(isTombstone)].sort((a, b) => a.sequence - b.sequence);
}
