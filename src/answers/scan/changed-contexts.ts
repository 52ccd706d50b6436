/**
 * Finds the contexts that have changed since a time, without listing the others.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { compareRecent, type RecentPosition } from "../../core/recent-position.ts";
import type { ContextInfo, LedgerApi, RecentPage } from "../../record/ledger/ledger-api.ts";
import type { ScanSlot } from "./scan-slot.ts";

const firstPageContexts = 64;
/** Leaves room for the contexts that a page gains before it is read again. */
const pageContexts = 900;
const pagesMax = 12;

/**
 * Returns the contexts whose newest entry is not before `fromNs`, in the byte order of their ids. Returns undefined if they are too
 * many, or a node gave no list: the caller must then list all contexts.
 */
export async function changedContexts(
  ledger: Pick<LedgerApi, "listRecent">,
  slot: ScanSlot,
  prefix: string,
  fromNs: bigint,
): Promise<ContextInfo[] | undefined> {
  const found = new Map<string, ContextInfo>();
  const read = async (before: RecentPosition | undefined, limit: number): Promise<RecentPage | undefined> => {
    if (slot.mustPause) await slot.pause();
    const page = await ledger.listRecent({ prefix, before, limit });
    for (const context of page.contexts) found.set(context.contextId, context);
    return page.unanswered?.length ? undefined : page;
  };
  /** Where each page but the last has ended, the oldest first. */
  const ends: RecentPosition[] = [];
  for (let limit = firstPageContexts; ; limit = pageContexts) {
    const page = ends.length < pagesMax ? await read(ends[0], limit) : undefined;
    if (page === undefined) return undefined;
    if (page.next === undefined || page.next.appendedAtNs < fromNs) break;
    ends.unshift(page.next);
  }
  // An append moves its context towards the front, by any clock. Only pages that are read in that direction miss none.
  for (const [at, end] of ends.entries()) {
    const page = await read(ends[at + 1], limits.listContextsMax);
    if (page === undefined || compareRecent(page.next ?? end, end) < 0) return undefined;
  }
  const changed = [...found.values()].filter(({ head }) => head.appendedAtNs >= fromNs);
  return changed.sort((a, b) => compareCodePoints(a.contextId, b.contextId));
}
