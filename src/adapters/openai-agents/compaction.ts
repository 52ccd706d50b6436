/**
 * Puts a summary in the place of the items that it covers. What other writers have added follows it.
 *
 * @module
 */

import { type EncodedItem, itemMetadataOf } from "./layout.ts";
import type { ItemIds } from "./read-items.ts";
import type { Plan } from "./writer.ts";

/**
 * `covered` is undefined for all items. The plan has no change if another writer has removed a covered item, which the summary would
 * bring back.
 */
export function planCompaction(summary: readonly EncodedItem[], covered: ItemIds | undefined): Plan {
  let basis = covered;
  return async (history, head) => {
    const { entries, newest } = await history.tail(head, Infinity);
    const ids = (basis ??= new Set(entries.map(({ id }) => id)));
    const [replaced, kept] = [
      entries.filter(({ id }) => ids.has(id)),
      entries.filter(({ id }) => !ids.has(id)),
    ];
    if (replaced.length < ids.size) return undefined;
    const through = replaced.reduce((last, { sequence }) => Math.max(last, Number(sequence)), head.sequence);
    // A marker cannot put items before an earlier marker, or among the removed ones.
    const copies: EncodedItem[] = [];
    for (const entry of kept.filter(({ sequence }) => sequence <= through)) {
      const payload = await history.ledger.read(history.contextId, entry).text();
      copies.push({ key: entry.key, payload, metadata: itemMetadataOf(entry) });
    }
    return { kind: "replace", through, newest, removes: "all", adds: [...summary, ...copies] };
  };
}
