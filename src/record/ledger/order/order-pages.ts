/**
 * Reads this node's commit order in pages, with the entries.
 *
 * @module
 */

import type { ContextShare } from "../../../core/context-share.ts";
import { isTombstone, tombstoneKey } from "../../../core/erasure.ts";
import type { LedgerError } from "../../../core/errors.ts";
import type { Holder } from "../../../core/shared-pool.ts";
import type { ContextState, ContextTable } from "../context-state.ts";
import type { Reader } from "../reader.ts";
import { fromStoreError, isHistoryReplaced } from "../store-failure.ts";
import {
  isBadPage,
  type OrderedChange,
  type ReadRange,
  type Store,
  type StoredEntry,
} from "../store-port.ts";
import type { EntryRange } from "./follow-port.ts";
import { isInShare } from "./followed-contexts.ts";
import { readSmallChanges, type SmallChangeParts } from "./small-changes.ts";
import type { PageSize } from "./untaken-pages.ts";

export interface PageRequest {
  /** A position, exclusive. */
  readonly after: number;
  readonly prefix: string;
  /** Empty means all. Tombstones come with any key. */
  readonly key: string;
  readonly share?: ContextShare | undefined;
  readonly wantedFrom?: ReadonlyMap<string, number> | undefined;
  /** The caller whose turn it takes. */
  readonly holder?: Holder | undefined;
}

/** `position` is that of the item's last entry. */
export type OrderItem = { readonly position: number } & (
  | { readonly kind: "entry"; readonly contextId: string; readonly entry: StoredEntry }
  /** This node's copy was cut from `after` entries to `through`: in a fork, or because they were not committed or have moved. */
  | ({ readonly kind: "removal"; readonly isFork: boolean } & EntryRange)
  | ({ readonly kind: "unreadable"; readonly error: LedgerError } & EntryRange)
  /**
   * Entries that readers of this node do not see. `coming`: only the end of a local commit is missing; such an item ends its page.
   * `uncommitted`: they are not known to have enough copies. `gone`: a later removal has taken them.
   */
  | ({ readonly kind: "unseen"; readonly state: "coming" | "uncommitted" | "gone" } & EntryRange)
);

export interface ItemPage {
  readonly items: readonly OrderItem[];
  /** The next page begins after this position. */
  readonly searched: number;
  /** The newest position. */
  readonly end: number;
}

export interface PageParts extends SmallChangeParts {
  readonly store: SmallChangeParts["store"] & Pick<Store, "changes" | "head">;
  readonly contexts: SmallChangeParts["contexts"] & Pick<ContextTable, "refresh" | "sharing">;
  readonly reader: Pick<Reader, "page">;
}

const changesPerPage = 256;
/** Changes that are read at once from a database elsewhere. Reads of the file gain nothing from that. */
const remoteReadsMax = 16;

/** Returns about `size` of the entries after a position. Rejects with StoreError. */
export async function readItemPage(
  parts: PageParts,
  request: PageRequest,
  size: PageSize,
): Promise<ItemPage> {
  const { after, prefix, key } = request;
  const { changes, searched, end } = await parts.store.changes({
    after,
    prefix,
    limit: Math.min(changesPerPage, size.items),
  });
  const wanted = changes.flatMap((change) => wantedPart(change, request) ?? []);
  const small = await readSmallChanges(parts, wanted, key, size);
  const last = small.at(-1)?.change;
  if (last !== undefined) {
    const items = small.flatMap(({ change, entries }) => itemsOf(change, entries));
    return { items, searched: last === wanted.at(-1) ? searched : last.position, end };
  }
  const width = parts.contexts.hasOtherWriters ? remoteReadsMax : 1;
  const items: OrderItem[] = [];
  let bytes = 0;
  for (let first = 0; first < wanted.length; first += width) {
    const reading = wanted.slice(first, first + width).map((change) => readChange(parts, change, key, size));
    for (const read of await Promise.all(reading)) {
      for (const item of read.items) {
        items.push(item);
        if (item.kind === "entry") bytes += item.entry.wire.length;
      }
      const isFull = bytes >= size.bytes || items.length >= size.items;
      if (isFull || !read.isWhole) return { items, searched: read.searched, end };
    }
  }
  return { items, searched, end };
}

/** Returns the part of a change that follows the request's position. */
function wantedPart(change: OrderedChange, request: PageRequest): OrderedChange | undefined {
  const { position, contextId, through } = change;
  if (!isInShare(request.share, contextId)) return undefined;
  if (through < change.after) return change;
  const unwanted = (request.wantedFrom?.get(contextId) ?? 1) - 1;
  const after = Math.max(change.after, through - (position - request.after), unwanted);
  return after < through ? { position, contextId, after, through } : undefined;
}

interface ReadChange {
  readonly items: readonly OrderItem[];
  readonly searched: number;
  /** False if the page cannot continue with the next change. */
  readonly isWhole: boolean;
}

async function readChange(
  parts: PageParts,
  change: OrderedChange,
  key: string,
  size: PageSize,
): Promise<ReadChange> {
  const { position, contextId, after, through } = change;
  if (through < after) {
    const isFork = (await parts.contexts.sharing?.hasForkAfter(contextId, through)) ?? false;
    return { items: [{ kind: "removal", isFork, ...change }], searched: position, isWhole: true };
  }
  const upTo = (sequence: number, items: readonly OrderItem[]): ReadChange => ({
    items,
    searched: position - (through - sequence),
    isWhole: sequence === through,
  });
  let visible = through;
  try {
    const state = await parts.contexts.cached(contextId);
    using _ = state.pin();
    if (latestOf(state) < through) await parts.contexts.refresh(state);
    visible = Math.max(after, Math.min(through, latestOf(state)));
    const unseen = visible === through ? undefined : await unseenState(parts, state, through);
    const allVisible = (items: readonly OrderItem[]): ReadChange => {
      if (unseen === undefined) return upTo(through, items);
      const item = { ...change, kind: "unseen", after: visible, state: unseen } as const;
      return upTo(unseen === "coming" ? visible : through, [...items, item]);
    };
    if (visible === after) return allVisible([]);
    const range = { after, through: visible, entriesMax: size.items, bytesMax: size.bytes };
    const { entries, last } = await readEntries(parts.reader, state, range, key);
    const items = itemsOf(change, entries);
    return last === visible ? allVisible(items) : upTo(last, items);
  } catch (cause) {
    if (isHistoryReplaced(cause)) return upTo(after, []);
    const firstPart = async (last: number): Promise<ReadChange> => {
      const first = { position: position - (through - last), contextId, after, through: last };
      return { ...(await readChange(parts, first, key, size)), isWhole: false };
    };
    // The store does not say which entry is on the damaged page, and those before it are intact.
    if (isBadPage(cause) && visible > after + 1) return await firstPart(Math.floor((after + visible) / 2));
    const error = fromStoreError(cause);
    const lost = lostRange(cause, error, { contextId, after, through: visible });
    if (lost === undefined) throw cause;
    // One of the two reads for a key may have entries before the damage.
    if (lost.after > after) return await firstPart(lost.after);
    const item = {
      kind: "unreadable",
      position: position - (through - lost.through),
      error,
      ...lost,
    } as const;
    return upTo(lost.through, [item]);
  }
}

function itemsOf(
  { position, contextId, through }: OrderedChange,
  entries: readonly StoredEntry[],
): OrderItem[] {
  return entries.map((entry) => {
    return { kind: "entry", position: position - (through - entry.sequence), contextId, entry };
  });
}

/** Returns the first entries of a range that have the key or are erased, and the sequence up to which those are all. */
async function readEntries(
  reader: PageParts["reader"],
  state: ContextState,
  range: Omit<ReadRange, "log" | "key">,
  key: string,
): Promise<{ readonly entries: readonly StoredEntry[]; readonly last: number }> {
  const found = await reader.page(state, { ...range, key: key === "" ? undefined : key });
  const through = found.at(-1)?.sequence ?? range.through;
  if (key === "" || found.length === through - range.after) return { entries: found, last: through };
  // In this order, an entry that is erased between the two reads is in both, and not in neither.
  const keyless = await reader.page(state, { ...range, through, key: tombstoneKey });
  const end = keyless.at(-1)?.sequence ?? through;
  const last = found.filter(({ sequence }) => sequence > end).length === through - end ? through : end;
  const bySequence = new Map([...found, ...keyless.filter(isTombstone)].map((row) => [row.sequence, row]));
  const entries = [...bySequence.values()].filter(({ sequence }) => sequence <= last);
  return { entries: entries.sort((a, b) => a.sequence - b.sequence), last };
}

async function unseenState(
  { store }: PageParts,
  state: ContextState,
  through: number,
): Promise<"coming" | "uncommitted" | "gone"> {
  // A copy that was given away is not shared any more.
  if (state.shared === undefined)
    return through <= ((await store.head(state.id))?.latest ?? 0) ? "coming" : "gone";
  if (through <= (state.local?.latest ?? 0)) return "uncommitted";
  return state.queuedUnits > 0 ? "coming" : "gone";
}

function latestOf(state: ContextState): number {
  return state.head?.latest ?? 0;
}

/** Returns the entries that a failed read has lost; undefined if the store has failed as a whole. */
function lostRange(cause: unknown, error: LedgerError, range: EntryRange): EntryRange | undefined {
  if (error.code === "DATA_LOSS" && error.facts.sequence !== undefined) {
    const through = Math.min(range.through, Math.max(range.after + 1, error.facts.sequence));
    return { contextId: range.contextId, after: through - 1, through };
  }
  return isBadPage(cause)
    ? { contextId: range.contextId, after: range.after, through: range.after + 1 }
    : undefined;
}
