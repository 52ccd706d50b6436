"""One search of a store: the items that match its query, the best first, then all others, the newest first."""

from collections.abc import Sequence
from dataclasses import dataclass

from langgraph.store.base import SearchItem

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.word_scores import word_scores

from ._expiry import is_expired, refresh
from ._filter import Filter
from ._index import ItemIndex, ItemName, Match, Ranking, name_of, rank_of
from ._items import item_of, value_of
from ._layout import field_filters, namespace_of
from ._scan import ItemSelection, recency_of


@dataclass(frozen=True)
class SearchScope:
    ledger: AsyncLedger
    store_prefix: str
    prefix: str
    """Of the contexts to search."""
    filter: Filter
    index_wait: float
    omit_expired: bool
    refresh_ttl: bool

    async def passes(self, item: Entry) -> bool:
        if self.omit_expired and await is_expired(self.ledger, item):
            return False
        return not self.filter.conditions or self.filter.matches(await value_of(self.ledger, item))


async def search_items(scope: SearchScope, ranking: Ranking | None, offset: int, limit: int) -> list[SearchItem]:
    if limit == 0:
        return []

    async def search_item(match: Match) -> SearchItem:
        item = await item_of(scope.ledger, namespace_of(scope.store_prefix, match.entry.context), match.entry)
        return SearchItem(item.namespace, item.key, item.value, item.created_at, item.updated_at, match.score)

    where = scope.filter.server_filters() if scope.filter.conditions else None
    selection = ItemSelection(scope.ledger, scope.store_prefix, scope.prefix, where, scope.passes)
    index = ItemIndex(selection, field_filters(scope.filter.required_strings()), scope.index_wait)
    matches = [] if ranking is None else await _best(index, ranking, offset + limit)
    page = matches[offset : offset + limit]
    if len(page) < limit:
        others = await _others(index, matches, max(0, offset - len(matches)), limit - len(page))
        page += [Match(item, None) for item in others]
    if scope.refresh_ttl:
        await refresh(scope.ledger, [match.entry for match in page])
    return await concurrently(page, search_item)


async def _best(index: ItemIndex, ranking: Ranking, count: int) -> list[Match]:
    """Returns fewer than `count` only if there are no more."""
    if ranking.text is None:
        return await index.best(ranking, count)
    items: dict[ItemName, Entry] = {}

    async def search(text: str, wanted: int) -> dict[ItemName, float]:
        matches = await index.best(Ranking(text), wanted)
        items.update((name_of(match.entry), match.entry) for match in matches)
        return {name_of(match.entry): match.score or 0 for match in matches}

    scores = await word_scores(ranking.text, count, search)
    return sorted((Match(items[name], score) for name, score in scores.items()), key=rank_of, reverse=True)


async def _others(index: ItemIndex, matches: Sequence[Match], offset: int, limit: int) -> list[Entry]:
    """Returns a page of the items that are no matches. Each match moves it by at most one place among all items."""
    items = await index.newest(offset, limit + len(matches))
    passed = sum(recency_of(match.entry) > recency_of(items[0]) for match in matches) if offset and items else 0
    names = {name_of(match.entry) for match in matches}
    return [item for item in items if name_of(item) not in names][passed : passed + limit]
