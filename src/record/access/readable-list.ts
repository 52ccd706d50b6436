import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { compareRecent, positionOf } from "../../core/recent-position.ts";
import type { LedgerApi, RecentPage } from "../ledger/ledger-api.ts";
import { checkRecentRange, mergeRecent } from "../ledger/recent-lists.ts";
import type { ReadableContexts } from "../ledger/order/follow-port.ts";
import { checkListLimit } from "../ledger/request-checks.ts";
import type { LastChangedRange, ListRange } from "../ledger/store-port.ts";
import type { Pass } from "./pass.ts";
import { covers, onContext, type Scope, type Scopes } from "./scopes.ts";

interface Page<Item> {
  readonly contexts: readonly Item[];
  readonly more: boolean;
  readonly unanswered?: readonly string[];
}

/** Returns a page of the contexts that a caller may read. Asks `list` once for each scope at most, and for nothing outside of it. */
export async function listReadable<Item extends { readonly contextId?: string }>(
  pass: Pick<Pass, "caller" | "demand">,
  range: ListRange,
  list: (range: ListRange) => Promise<Page<Item>>,
): Promise<Page<Item>> {
  const parts = partsOf(pass, range.prefix);
  if (parts === undefined) return await list(range);
  checkListLimit(range.limit);
  const limit = range.limit || limits.listContextsDefault;
  const contexts: Item[] = [];
  const unanswered = new Set<string>();
  let more = false;
  for (const { id, isPrefix } of parts) {
    const { startAfter } = range;
    if (compareCodePoints(id, startAfter) <= 0 && !(isPrefix && startAfter.startsWith(id))) continue;
    const room = limit - contexts.length;
    // An id is the first of those that begin with it.
    const page = await list({ ...range, prefix: id, limit: isPrefix ? Math.max(1, room) : 1 });
    const found = isPrefix ? page.contexts : page.contexts.filter(({ contextId }) => contextId === id);
    for (const name of page.unanswered ?? []) unanswered.add(name);
    contexts.push(...found.slice(0, room));
    more = found.length > room || (isPrefix && page.more);
    if (more) break;
  }
  return { contexts, more, unanswered: [...unanswered].sort() };
}

/** Returns a page of the contexts that a caller may read, by their last change. Asks `ledger` once for each scope at most. */
export async function listRecentReadable(
  pass: Pick<Pass, "caller" | "demand">,
  range: LastChangedRange,
  ledger: Pick<LedgerApi, "list" | "listRecent">,
): Promise<RecentPage> {
  const parts = partsOf(pass, range.prefix);
  if (parts === undefined) return await ledger.listRecent(range);
  const limit = checkRecentRange(range);
  const { before } = range;
  const pageOfOne = async (id: string): Promise<RecentPage> => {
    const { contexts, unanswered = [] } = await ledger.list({ prefix: id, startAfter: "", limit: 1 });
    const found = contexts.filter(
      (context) =>
        context.contextId === id && (before === undefined || compareRecent(before, positionOf(context)) < 0),
    );
    return { contexts: found, next: undefined, unanswered };
  };
  const pages: RecentPage[] = [];
  for (const { id, isPrefix } of parts)
    pages.push(await (isPrefix ? ledger.listRecent({ ...range, prefix: id }) : pageOfOne(id)));
  return mergeRecent(pages, limit);
}

/** Returns the contexts below a prefix that a caller may read; undefined if those are all. Throws if it may read no context at all. */
export function readableContexts(
  pass: Pick<Pass, "caller" | "demand">,
  prefix: string,
): ReadableContexts | undefined {
  const parts = partsOf(pass, prefix);
  if (parts === undefined) return undefined;
  return {
    prefix: parts.length === 1 ? (parts[0]?.id ?? prefix) : prefix,
    includes: (contextId) => covers(parts, onContext("read", contextId)),
  };
}

/** Returns the parts of a context or a prefix that a caller may read, in the order of their ids. Throws for a context that it may not read. */
export function readableParts(
  pass: Pick<Pass, "caller" | "demand">,
  { id, isPrefix }: Omit<Scope, "verb">,
): readonly Omit<Scope, "verb">[] {
  const parts = partsOf(pass, id, isPrefix) ?? [{ id, isPrefix }];
  return parts.map((part) => ({ id: part.id, isPrefix: part.isPrefix }));
}

/** Returns the scopes within a prefix or context in the order of their ids, without overlaps; undefined if all is readable. */
function partsOf(pass: Pick<Pass, "caller" | "demand">, id: string, isPrefix = true): Scopes | undefined {
  const asked: Scope = { verb: "read", id, isPrefix };
  const { scopes } = pass.caller;
  pass.demand(isPrefix && scopes.some(({ verb }) => verb === "read") ? "caller" : asked);
  if (covers(scopes, asked)) return undefined;
  const sorted = scopes
    .filter((scope) => covers([asked], scope))
    .sort((a, b) => compareCodePoints(a.id, b.id) || Number(b.isPrefix) - Number(a.isPrefix));
  const parts: Scope[] = [];
  for (const scope of sorted) if (!covers(parts.slice(-1), scope)) parts.push(scope);
  return parts;
}
