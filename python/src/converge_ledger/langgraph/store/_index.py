"""Finds the items of one search with the server's index.

The index names candidates, and each is checked against the current version of its item. If it does not lead to the
answer, or reading the items is quicker, they are read. So an answer is never short.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import batched, chain
from typing import NamedTuple

from converge_ledger import Entry, SearchHit, SearchResult
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.index_wait import complete_page

from ._items import current_item
from ._layout import INDEXED_ITEM, STATE_KINDS, TEXT, namespace_of
from ._scan import ItemSelection, recency_of

_NEWEST_HITS_MAX = 1000
"""For more of the newest items, reading them is quicker than pages of the index."""
_ITEMS_PER_HIT = 4
"""Checking a hit takes about as long as reading and scoring so many items."""
_PAGE_HITS_MAX = 100
_FILTER_VALUES_MAX = 64
_RANKED_KINDS = (INDEXED_ITEM, TEXT)

_Where = Mapping[str, Sequence[str]]
ItemName = tuple[str, str]


@dataclass(frozen=True)
class Ranking:
    """Words or a vector."""

    text: str | None = None
    vector: Sequence[float] | None = None
    vector_model: str | None = None


class Match(NamedTuple):
    entry: Entry
    score: float | None


class ItemIndex:
    def __init__(self, selection: ItemSelection, fields: _Where, index_wait: float) -> None:
        """`fields` are filters of the index that every entry of a wanted item passes."""
        self._selection = selection
        self._fields = fields
        self._index_wait = index_wait
        self._states: dict[ItemName, Entry | None] = {}
        self._all_items: list[Entry] | None = None

    async def best(self, ranking: Ranking, count: int) -> list[Match]:
        """Returns the best first."""
        matches = await self._from_index(ranking, count) if self._all_items is None else None
        if matches is None:
            if self._all_items is None:
                self._all_items = await self._selection.read()
            matches = await self._scored(ranking, self._all_items, count)
        return sorted(matches, key=rank_of, reverse=True)[:count]

    async def newest(self, offset: int, limit: int) -> list[Entry]:
        wanted = offset + limit
        items = self._all_items
        if items is None and self._fields and wanted < _NEWEST_HITS_MAX:
            items = await self._newest_from_index(wanted)
        return await self._selection.read(offset, limit) if items is None else items[offset:wanted]

    async def _newest_from_index(self, wanted: int) -> list[Entry] | None:
        """Returns None if the page may end within a millisecond: there the index is not in the order of time."""
        matches = await self._from_index(None, wanted + 1)
        if matches is None:
            return None
        items = sorted((match.entry for match in matches), key=recency_of, reverse=True)
        may_be_cut = len(items) > wanted and _millisecond_of(items[wanted - 1]) == _millisecond_of(items[-1])
        return None if may_be_cut else items

    async def _from_index(self, ranking: Ranking | None, wanted: int) -> list[Match] | None:
        """Returns None if the items are to be read."""
        where = {"meta.kind": _RANKED_KINDS if ranking else STATE_KINDS, **self._fields}
        matches: dict[ItemName, Match] = {}
        updated: dict[ItemName, Match] = {}
        checked, first_limit = 0, min(wanted, _PAGE_HITS_MAX)
        page = await self._page(ranking, where, first_limit)
        if ranking and not page.complete:
            # Scores need the index in any case. A search without hits has a gap only while the index lags.
            await self._complete_page(ranking, ["none"], 1)
            page = await self._page(ranking, where, first_limit)
        while page.complete:
            hits = [hit for hit in page.hits if namespace_of(self._selection.store_prefix, hit.entry.context)]
            await self._read_states(hits)
            for match in filter(None, await concurrently(hits, self._check)):
                kept = updated if ranking and match.score is None else matches
                kept.setdefault(name_of(match.entry), match)
            if len(matches) >= wanted or not page.next_page_token:
                # An update during the search must not hide an item of which both versions match.
                unscored = [match.entry for name, match in updated.items() if name not in matches]
                return [*matches.values(), *(await self._scored(ranking, unscored, wanted) if ranking else ())]
            checked += len(page.hits)
            if await self._selection.are_fewer(max(_FILTER_VALUES_MAX, _ITEMS_PER_HIT * checked)):
                break
            page = await self._page(ranking, where, _PAGE_HITS_MAX, page.next_page_token)
        return None

    async def _read_states(self, hits: Sequence[SearchHit]) -> None:
        unknown = list({name_of(hit.entry) for hit in hits} - self._states.keys())
        states = await concurrently(unknown, lambda name: current_item(self._selection.ledger, *name))
        self._states.update(zip(unknown, states, strict=True))

    async def _check(self, hit: SearchHit) -> Match | None:
        """Returns the current item of a hit if it passes the filter, with the score if the hit is of that version."""
        item = await self._selection.if_wanted(self._states[name_of(hit.entry)])
        if item is None:
            return None
        is_current = hit.entry.sequence == item.sequence or await self._version_of(hit) == item.metadata.get("version")
        return Match(item, hit.score if is_current else None)

    async def _version_of(self, hit: SearchHit) -> str | None:
        entry = hit.entry
        if hit.shortened:
            [entry] = await self._selection.ledger.last(entry.context, before=entry.sequence + 1, limit=1)
        return entry.metadata.get("version")

    async def _scored(self, ranking: Ranking, items: Sequence[Entry], wanted: int) -> list[Match]:
        """Asks the index for exactly these versions. A filter changes no score, so all answers can be compared."""
        groups = list(batched(items, _FILTER_VALUES_MAX, strict=False))
        return list(chain(*await concurrently(groups, lambda group: self._scored_group(ranking, group, wanted))))

    async def _scored_group(self, ranking: Ranking, items: Sequence[Entry], wanted: int) -> list[Match]:
        waiting = {name_of(item): item for item in items}
        versions = [item.metadata.get("version", "") for item in items]
        matches: list[Match] = []
        page = await self._complete_page(ranking, versions, min(wanted, _PAGE_HITS_MAX))
        while True:
            for hit in page.hits:
                if (item := waiting.pop(name_of(hit.entry), None)) is not None:
                    matches.append(Match(item, hit.score))
            if not waiting or len(matches) >= wanted or not page.next_page_token:
                return matches
            page = await self._complete_page(ranking, versions, _PAGE_HITS_MAX, page.next_page_token)

    async def _complete_page(
        self, ranking: Ranking, versions: Sequence[str], limit: int, page_token: str | None = None
    ) -> SearchResult:
        where = {"meta.kind": _RANKED_KINDS, "meta.version": versions}
        prefix = self._selection.prefix
        return await complete_page(lambda: self._page(ranking, where, limit, page_token), prefix, self._index_wait)

    async def _page(
        self, ranking: Ranking | None, where: _Where, limit: int, page_token: str | None = None
    ) -> SearchResult:
        ranking = ranking or Ranking()
        return await self._selection.ledger.search(
            ranking.text or "",
            prefix=self._selection.prefix,
            where=where,
            near=False,
            meaning=ranking.vector is not None,
            vector=ranking.vector,
            vector_model=ranking.vector_model,
            limit=limit,
            page_token=page_token,
        )


def name_of(entry: Entry) -> ItemName:
    return entry.context, entry.key


def rank_of(match: Match) -> tuple[float, int, str, int]:
    """The server's search has the greatest first."""
    return match.score or 0, _millisecond_of(match.entry), match.entry.context, match.entry.sequence


def _millisecond_of(entry: Entry) -> int:
    return entry.appended_at_ns // 1_000_000
