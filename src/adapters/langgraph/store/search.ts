/**
 * One search of a store: the items that match its query, the best first, then all others, the newest first.
 *
 * @module
 */

import type { SearchItem } from "@langchain/langgraph-checkpoint";
import { inLanes } from "../../../system/in-lanes.ts";
import { callsMax } from "../../concurrently.ts";
import { isExpired, refresh } from "./expiry.ts";
import { type Filter, type FilterRules, matchesFilter, requiredStrings, serverFilters } from "./filter.ts";
import { ItemIndex, type Ranking } from "./item-index.ts";
import { itemOf, valueOf } from "./items.ts";
import { bestFirst, fieldFilters, itemNameOf, type Located, namespaceOf, newestFirst } from "./layout.ts";
import type { ItemSelection } from "./scan.ts";
import { wordScores } from "./word-scores.ts";

export interface SearchScope extends Omit<ItemSelection, "where" | "passes"> {
  readonly filter: Filter;
  readonly filterRules: FilterRules;
  readonly indexWaitMs: number;
  readonly refreshes: boolean;
}

export async function searchItems(
  scope: SearchScope,
  ranking: Ranking | undefined,
  offset: number,
  limit: number,
): Promise<SearchItem[]> {
  if (limit === 0 || offset === Infinity) return [];
  const index = new ItemIndex(
    selectionOf(scope),
    fieldFilters(requiredStrings(scope.filter)),
    scope.indexWaitMs,
  );
  const matches = ranking === undefined ? [] : await best(index, ranking, offset + limit);
  let page = matches.slice(offset, offset + limit);
  if (page.length < limit)
    page = page.concat(
      await others(index, matches, Math.max(0, offset - matches.length), limit - page.length),
    );
  if (scope.refreshes) await refresh(scope.ledger, page);
  return await inLanes(page, callsMax, async (match) => ({
    ...(await itemOf(scope.ledger, namespaceOf(scope.storePrefix, match.context) ?? [], match)),
    ...(match.score !== undefined && { score: match.score }),
  }));
}

function selectionOf(scope: SearchScope): ItemSelection {
  const { ledger, filter, filterRules } = scope;
  const hasFilter = Object.keys(filter).length > 0;
  const passes = async (item: Located): Promise<boolean> =>
    !(await isExpired(ledger, item)) &&
    (!hasFilter || matchesFilter(await valueOf(ledger, item), filter, filterRules));
  return { ...scope, where: hasFilter ? serverFilters(filter) : undefined, passes };
}

/** Returns fewer than `count` only if there are no more. */
async function best(index: ItemIndex, ranking: Ranking, count: number): Promise<Located[]> {
  if (ranking.text === undefined) return await index.best(ranking, count);
  const items = new Map<string, Located>();
  const scores = await wordScores(ranking.text, count, async (text, wanted) => {
    const matches = await index.best({ text }, wanted);
    for (const match of matches) items.set(itemNameOf(match), match);
    return new Map(matches.map((match) => [itemNameOf(match), match.score ?? 0]));
  });
  return Array.from(items, ([name, item]) => ({ ...item, score: scores.get(name) ?? 0 })).sort(bestFirst);
}

/** Returns a page of the items that are no matches. Each match moves it by at most one place among all items. */
async function others(
  index: ItemIndex,
  matches: readonly Located[],
  offset: number,
  limit: number,
): Promise<Located[]> {
  const items = await index.newest(offset, limit + matches.length);
  const [first] = items;
  const passed = offset > 0 && first ? matches.filter((match) => newestFirst(match, first) < 0).length : 0;
  const names = new Set(matches.map(itemNameOf));
  return items.filter((item) => !names.has(itemNameOf(item))).slice(passed, passed + limit);
}
