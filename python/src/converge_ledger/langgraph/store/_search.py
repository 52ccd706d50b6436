"""One search of a store.

For a query or a filter on strings, the index names candidates, and each is checked against the current version of its
item. Otherwise, or if the index is incomplete, most candidates fail or their order is in doubt, the items are read. So
an answer is never short.
"""

import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import batched
from typing import NamedTuple

from langgraph.store.base import SearchItem

from converge_ledger import AsyncLedger, Entry, LedgerError, SearchHit, SearchResult
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._errors import client_error
from converge_ledger._runtime import sleep

from ._expiry import is_expired, refresh
from ._filter import Filter
from ._items import current_item, item_of, value_of
from ._layout import INDEXED_ITEM, STATE_KINDS, TEXT, field_filters, namespace_of
from ._scan import ItemSelection, recency_of

_REJECTED_MAX = 300
"""After so many failed candidates, reading the items is quicker than further pages."""
_INDEX_HITS_MAX = 1000
"""For more hits, reading the items is quicker than pages of the index."""
_PAGE_HITS_MAX = 100
_REPEATS_MAX = 4
_INDEX_POLL_SECONDS = 0.5
_FILTER_VALUES_MAX = 64
_QUERY_WORDS_MAX = 64
_RANKED_KINDS = (INDEXED_ITEM, TEXT)

_Where = Mapping[str, Sequence[str]]
_ItemName = tuple[str, str]


@dataclass(frozen=True)
class Ranking:
    """Words, a vector, or neither for the newest first."""

    text: str | None = None
    vector: Sequence[float] | None = None
    vector_model: str | None = None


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


class _Match(NamedTuple):
    entry: Entry
    score: float | None


def ranking_by_words(query: str) -> Ranking:
    """Ranks by the first 64 different words, without the quotation marks that would make a phrase required.

    `*` is like no query.
    """
    words = dict.fromkeys(re.findall('[^\\s"\u201c-\u201f\uff02«»「」\ud800-\udfff]+', query))
    text = " ".join(list(words)[:_QUERY_WORDS_MAX])
    return Ranking() if re.fullmatch("[* ]+", text) else Ranking(text=text)


async def search_items(scope: SearchScope, ranking: Ranking, offset: int, limit: int) -> list[SearchItem]:
    if limit == 0 or ranking.text == "":
        return []

    async def search_item(match: _Match) -> SearchItem:
        item = await item_of(scope.ledger, namespace_of(scope.store_prefix, match.entry.context), match.entry)
        return SearchItem(item.namespace, item.key, item.value, item.created_at, item.updated_at, match.score)

    page = await _Search(scope, ranking).page(offset, limit)
    if scope.refresh_ttl:
        await refresh(scope.ledger, [match.entry for match in page])
    return await concurrently(page, search_item)


class _Search:
    def __init__(self, scope: SearchScope, ranking: Ranking) -> None:
        self._scope = scope
        self._ranking = ranking
        self._is_ranked = ranking.text is not None or ranking.vector is not None
        self._fields = field_filters(scope.filter.required_strings())
        self._states: dict[_ItemName, Entry | None] = {}
        where = scope.filter.server_filters() if scope.filter.conditions else None
        self._selection = ItemSelection(scope.ledger, scope.store_prefix, scope.prefix, where, self._passes)

    async def page(self, offset: int, limit: int) -> list[_Match]:
        wanted = offset + limit
        if not self._is_ranked:
            items = await self._newest_from_index(wanted) if self._fields else None
            items = await self._selection.read(offset, limit) if items is None else items[offset:wanted]
            return [_Match(item, None) for item in items]
        matches = await self._from_index(wanted)
        if matches is None:
            matches = await self._scored(await self._selection.read(), wanted)
        matches.sort(key=_rank_of, reverse=True)
        if self._ranking.vector is not None and len(matches) < wanted:
            # As in InMemoryStore, items without a vector follow.
            scored = {_name_of(match.entry) for match in matches}
            newest = await _Search(self._scope, Ranking()).page(0, wanted)
            matches += [match for match in newest if _name_of(match.entry) not in scored]
        return matches[offset:wanted]

    async def _newest_from_index(self, wanted: int) -> list[Entry] | None:
        """Returns None if the page may end within a millisecond: there the index is not in the order of time."""
        matches = await self._from_index(wanted + 1)
        if matches is None:
            return None
        items = sorted((match.entry for match in matches), key=recency_of, reverse=True)
        may_be_cut = len(items) > wanted and _millisecond_of(items[wanted - 1]) == _millisecond_of(items[-1])
        return None if may_be_cut else items

    async def _from_index(self, wanted: int) -> list[_Match] | None:
        """Returns None if the index does not lead to the answer."""
        if wanted > _INDEX_HITS_MAX:
            return None
        where = {"meta.kind": _RANKED_KINDS if self._is_ranked else STATE_KINDS, **self._fields}
        matches: dict[_ItemName, _Match] = {}
        updated: dict[_ItemName, _Match] = {}
        checked, may_be_few = 0, True
        page = await self._page(where, min(wanted, _PAGE_HITS_MAX), None)
        while page.complete:
            hits = [hit for hit in page.hits if namespace_of(self._scope.store_prefix, hit.entry.context)]
            await self._read_states(hits)
            for match in filter(None, await concurrently(hits, self._check)):
                kept = updated if self._is_ranked and match.score is None else matches
                kept.setdefault(_name_of(match.entry), match)
            if len(matches) >= wanted or not page.next_page_token:
                # An update during the search must not hide an item of which both versions match.
                unscored = [match.entry for name, match in updated.items() if name not in matches]
                return [*matches.values(), *await self._scored(unscored, wanted)]
            checked += len(page.hits)
            if checked - len(matches) > _REJECTED_MAX + len(matches):
                break
            if may_be_few and checked >= 2 * len(self._states) + _REPEATS_MAX:
                # The hits are mostly versions of the same items, which may be all that there are.
                may_be_few = False
                if await self._selection.are_fewer(_FILTER_VALUES_MAX):
                    break
            page = await self._page(where, _PAGE_HITS_MAX, page.next_page_token)
        return None

    async def _read_states(self, hits: Sequence[SearchHit]) -> None:
        unknown = list({_name_of(hit.entry) for hit in hits} - self._states.keys())
        states = await concurrently(unknown, lambda name: current_item(self._scope.ledger, *name))
        self._states.update(zip(unknown, states, strict=True))

    async def _check(self, hit: SearchHit) -> _Match | None:
        """Returns the current item of a hit if it passes the filter, with the score if the hit is of that version."""
        item = await self._selection.if_wanted(self._states[_name_of(hit.entry)])
        if item is None:
            return None
        is_scored = self._is_ranked and (
            hit.entry.sequence == item.sequence or await self._version_of(hit) == item.metadata.get("version")
        )
        return _Match(item, hit.score if is_scored else None)

    async def _version_of(self, hit: SearchHit) -> str | None:
        entry = hit.entry
        if hit.shortened:
            [entry] = await self._scope.ledger.last(entry.context, before=entry.sequence + 1, limit=1)
        return entry.metadata.get("version")

    async def _passes(self, item: Entry) -> bool:
        scope = self._scope
        if scope.omit_expired and await is_expired(scope.ledger, item):
            return False
        return not scope.filter.conditions or scope.filter.matches(await value_of(scope.ledger, item))

    async def _scored(self, items: Sequence[Entry], wanted: int) -> list[_Match]:
        """Asks the index for exactly these versions. A filter changes no score, so all answers can be compared."""
        matches: list[_Match] = []
        for group in batched(items, _FILTER_VALUES_MAX, strict=False):
            matches += await self._scored_group(group, wanted)
        return matches

    async def _scored_group(self, items: Sequence[Entry], wanted: int) -> list[_Match]:
        waiting = {_name_of(item): item for item in items}
        where = {"meta.kind": _RANKED_KINDS, "meta.version": [item.metadata.get("version", "") for item in items]}
        matches: list[_Match] = []
        page = await self._complete_page(where, min(wanted, _PAGE_HITS_MAX), None)
        while True:
            for hit in page.hits:
                if (item := waiting.pop(_name_of(hit.entry), None)) is not None:
                    matches.append(_Match(item, hit.score))
            if not waiting or len(matches) >= wanted or not page.next_page_token:
                return matches
            page = await self._complete_page(where, _PAGE_HITS_MAX, page.next_page_token)

    async def _complete_page(self, where: _Where, limit: int, page_token: str | None) -> SearchResult:
        """Waits for an index that lags, as it does after many puts."""
        end = time.monotonic() + self._scope.index_wait
        while not (page := await self._page(where, limit, page_token)).complete:
            if time.monotonic() >= end:
                cause = f"the search below {self._scope.prefix!r} would miss items ({'; '.join(page.gaps)})"
                remedy = "try again later, or check the server's --index"
                raise client_error("UNAVAILABLE", cause, remedy, reason="SEARCH_INCOMPLETE", transient=True)
            await sleep(_INDEX_POLL_SECONDS)
        return page

    async def _page(self, where: _Where, limit: int, page_token: str | None) -> SearchResult:
        """A query is often a whole message. One that the server finds too long is halved."""
        text, vector = self._ranking.text or "", self._ranking.vector
        try:
            return await self._scope.ledger.search(
                text,
                prefix=self._scope.prefix,
                where=where,
                near=False,
                meaning=vector is not None,
                vector=vector,
                vector_model=self._ranking.vector_model,
                limit=limit,
                page_token=page_token,
            )
        except LedgerError as error:
            if (error.reason, error.field) != ("PARAMETER_INVALID", "text") or len(text) < 2:
                raise
        self._ranking = Ranking(text=text[: len(text) // 2])
        return await self._page(where, limit, page_token)


def _name_of(entry: Entry) -> _ItemName:
    return entry.context, entry.key


def _rank_of(match: _Match) -> tuple[float, int, str, int]:
    """The server's search has the greatest first."""
    return match.score or 0, _millisecond_of(match.entry), match.entry.context, match.entry.sequence


def _millisecond_of(entry: Entry) -> int:
    return entry.appended_at_ns // 1_000_000
