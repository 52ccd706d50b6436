/**
 * Reads the current items below a prefix, without the index. The server finds them.
 *
 * @module
 */

import type { LatestOptions, LedgerClient } from "../../../client/index.ts";
import { firstDefined } from "../../concurrently.ts";
import { pastDeadline } from "./expiry.ts";
import {
  hasKind,
  itemKinds,
  itemNameOf,
  type Located,
  namespaceOf,
  newestFirst,
  stateKinds,
} from "./layout.ts";

export interface ItemSelection {
  readonly ledger: LedgerClient;
  readonly storePrefix: string;
  /** Of the contexts to read. */
  readonly prefix: string;
  /** Filters of the server that every wanted item passes. Undefined if only expired items are unwanted. */
  readonly where: LatestOptions["where"];
  readonly passes: (item: Located) => Promise<boolean>;
}

const states = { "meta.kind": stateKinds };
const pageEntriesMax = 1000;

/** Tells if the server knows that fewer than `count` items are to be read. */
export async function areFewer(selection: ItemSelection, count: number): Promise<boolean> {
  const last = await latest(selection, { offset: count - 1, limit: 1, payloads: false }).catch(
    () => undefined,
  );
  return last?.length === 0;
}

/** Returns the newest first. */
export async function currentItems(
  selection: ItemSelection,
  offset = 0,
  limit = Infinity,
): Promise<Located[]> {
  // The server can pass over items only if none of them may fail here.
  const expired = { where: pastDeadline(), limit: 1, payloads: false };
  const skips =
    offset > 0 && selection.where === undefined && (await latest(selection, expired)).length === 0;
  const skipped = skips ? Math.min(offset, 2 ** 32 - 1) : 0;
  const wanted = offset - skipped + limit;
  for (let count = wanted; ; count *= 16) {
    const read = await latest(selection, { offset: skipped, limit: count });
    // An item that is updated between two pages of the server moves to the front.
    const since = skipped === 0 && read.length > pageEntriesMax && read[0]?.entry.appendedAtNs;
    const items = since ? distinctItems([...read, ...(await latest(selection, { since }))]) : read;
    const found = await firstDefined(items, wanted, (item) => ifWanted(selection, item));
    if (found.length === wanted || read.length < count) return found.slice(offset - skipped);
  }
}

async function latest({ ledger, prefix, where }: ItemSelection, options: LatestOptions): Promise<Located[]> {
  const items = { prefix, among: states, where: { "meta.kind": itemKinds, ...where } };
  const { entries } = await ledger.latest({ ...items, newestFirst: true, ...options });
  return entries.map(({ contextId, entry }) => ({ context: contextId, entry }));
}

export async function ifWanted(
  { storePrefix, passes }: ItemSelection,
  item: Located,
): Promise<Located | undefined> {
  const isItem = hasKind(item.entry, itemKinds) && namespaceOf(storePrefix, item.context) !== undefined;
  return isItem && (await passes(item)) ? item : undefined;
}

/** Returns the newest first. Of two versions of an item, the later one in the list counts. */
function distinctItems(items: readonly Located[]): Located[] {
  return [...new Map(items.map((item) => [itemNameOf(item), item])).values()].sort(newestFirst);
}
