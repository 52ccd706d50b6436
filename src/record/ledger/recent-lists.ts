/**
 * Lists of contexts by their last change, the newest first.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { compareRecent, positionOf, type RecentPosition } from "../../core/recent-position.ts";
import { checkText } from "../../core/validate.ts";
import { endsWithWholeErasure, pendingRecords } from "../erasure/pending-records.ts";
import { afterErasures, tailsOf } from "./context-lists.ts";
import type { ContextInfo, RecentPage, UncommittedTail } from "./ledger-api.ts";
import type { LedgerCore } from "./ledger-core.ts";
import { checkListLimit } from "./request-checks.ts";
import { fromStoreError } from "./store-failure.ts";
import type { LastChangedRange, Store, StoredContext } from "./store-port.ts";

/** Lists the contexts of one store, each as far as its entries may be seen. Rejects with LedgerError. */
export async function listRecent(
  { store, clock, contexts: table }: Pick<LedgerCore, "store" | "clock" | "contexts">,
  range: LastChangedRange,
): Promise<RecentPage> {
  const limit = checkRecentRange(range);
  const contexts: ContextInfo[] = [];
  const tails: UncommittedTail[] = [];
  const withTails = (page: RecentPage): RecentPage => (tails.length > 0 ? { ...page, tails } : page);
  try {
    for (let { before } = range, size = limit + 1, searched = 0; ; size = limits.listContextsMax) {
      const stored = await store.lastChanged({ prefix: range.prefix, before, limit: size });
      const visible = await table.visible(stored);
      tails.push(...tailsOf(stored, visible));
      contexts.push(...(await withoutErased(store, visible)));
      const last = stored.at(size - 1);
      if (contexts.length > limit || last === undefined)
        return withTails(firstPage(contexts, limit, undefined));
      before = positionOf(last);
      searched += size;
      if (searched >= limits.listRecentSearchedMax) return withTails({ contexts, next: before });
      await clock.yield();
    }
  } catch (error) {
    throw fromStoreError(error);
  }
}

/** Returns the size of the page. Throws INVALID_ARGUMENT. */
export function checkRecentRange({ prefix, limit }: LastChangedRange): number {
  checkText("prefix", prefix);
  checkListLimit(limit);
  return limit || limits.listContextsDefault;
}

/** A context whose erasure is pending would otherwise be first, because of its record. */
async function withoutErased(store: Store, contexts: readonly StoredContext[]): Promise<ContextInfo[]> {
  // Before `afterErasures`: a record stops being pending only after it has hidden its context.
  const pending = await pendingRecords(store, contexts);
  const kept: ContextInfo[] = [];
  for (const context of await afterErasures(store, contexts, false)) {
    const { head } = context;
    if (pending.get(head.log) !== head.latest || !(await endsWithWholeErasure(store, head)))
      kept.push(context);
  }
  return kept;
}

/**
 * Returns one page from the pages of several nodes or prefixes: every context once, from the source with most of its entries. The
 * page ends where the first source ends that has more.
 */
export function mergeRecent(pages: readonly RecentPage[], limit: number): RecentPage {
  const [end] = pages.flatMap(({ next }) => next ?? []).sort(compareRecent);
  const sorted = longestCopies(pages)
    .filter((context) => end === undefined || compareRecent(positionOf(context), end) <= 0)
    .sort((a, b) => compareRecent(positionOf(a), positionOf(b)));
  const unanswered = new Set(pages.flatMap((page) => page.unanswered ?? []));
  return { ...firstPage(sorted, limit, end), unanswered: [...unanswered].sort() };
}

/** `end` is the position after all of the `contexts`. */
function firstPage(
  contexts: readonly ContextInfo[],
  limit: number,
  end: RecentPosition | undefined,
): RecentPage {
  const last = contexts.length > limit ? contexts[limit - 1] : undefined;
  return { contexts: contexts.slice(0, limit), next: last === undefined ? end : positionOf(last) };
}

/** Returns each context of several nodes' pages once, as the node with the most entries has it. */
export function longestCopies(pages: readonly Pick<RecentPage, "contexts">[]): ContextInfo[] {
  const byId = new Map<string, ContextInfo>();
  for (const context of pages.flatMap(({ contexts }) => contexts))
    if (context.head.latest > (byId.get(context.contextId)?.head.latest ?? -1))
      byId.set(context.contextId, context);
  return [...byId.values()];
}
