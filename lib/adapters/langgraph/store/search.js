import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { isExpired, refresh } from "./expiry.js";
import { matchesFilter, requiredStrings, serverFilters } from "./filter.js";
import { ItemIndex } from "./item-index.js";
import { itemOf, valueOf } from "./items.js";
import { bestFirst, fieldFilters, itemNameOf, namespaceOf, newestFirst } from "./layout.js";
import { wordScores } from "./word-scores.js";
export async function searchItems(scope, ranking, offset, limit) {
    if (limit === 0 || offset === Infinity)
        return [];
    const index = new ItemIndex(selectionOf(scope), fieldFilters(requiredStrings(scope.filter)), scope.indexWaitMs);
    const matches = ranking === undefined ? [] : await best(index, ranking, offset + limit);
    let page = matches.slice(offset, offset + limit);
    if (page.length < limit)
        page = page.concat(await others(index, matches, Math.max(0, offset - matches.length), limit - page.length));
    if (scope.refreshes)
        await refresh(scope.ledger, page);
    return await inLanes(page, callsMax, async (match) => ({
        ...(await itemOf(scope.ledger, namespaceOf(scope.storePrefix, match.context) ?? [], match)),
        ...(match.score !== undefined && { score: match.score }),
    }));
}
function selectionOf(scope) {
    const { ledger, filter, filterRules } = scope;
    const hasFilter = Object.keys(filter).length > 0;
    const passes = async (item) => !(await isExpired(ledger, item)) &&
        (!hasFilter || matchesFilter(await valueOf(ledger, item), filter, filterRules));
    return { ...scope, where: hasFilter ? serverFilters(filter) : undefined, passes };
}
async function best(index, ranking, count) {
    if (ranking.text === undefined)
        return await index.best(ranking, count);
    const items = new Map();
    const scores = await wordScores(ranking.text, count, async (text, wanted) => {
        const matches = await index.best({ text }, wanted);
        for (const match of matches)
            items.set(itemNameOf(match), match);
        return new Map(matches.map((match) => [itemNameOf(match), match.score ?? 0]));
    });
    return Array.from(items, ([name, item]) => ({ ...item, score: scores.get(name) ?? 0 })).sort(bestFirst);
}
async function others(index, matches, offset, limit) {
    const items = await index.newest(offset, limit + matches.length);
    const [first] = items;
    const passed = offset > 0 && first ? matches.filter((match) => newestFirst(match, first) < 0).length : 0;
    const names = new Set(matches.map(itemNameOf));
    return items.filter((item) => !names.has(itemNameOf(item))).slice(passed, passed + limit);
}
