"""Reads the current items below a prefix, without the index."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from converge_ledger import AsyncLedger, Entry, LedgerError
from converge_ledger._adapters.concurrently import concurrently

from ._expiry import past_deadline
from ._layout import ITEM_KINDS, STATE_KINDS, has_kind, namespace_of

_STATES = {"meta.kind": STATE_KINDS}
_PAGE_ENTRIES_MAX = 1000
_OFFSET_MAX = 2**32 - 1


@dataclass(frozen=True)
class ItemSelection:
    ledger: AsyncLedger
    store_prefix: str
    prefix: str
    where: Mapping[str, Any] | None
    """Filters of the server that every wanted item passes. None if only expired items are unwanted."""
    passes: Callable[[Entry], Awaitable[bool]]

    async def read(self, offset: int = 0, limit: int | None = None) -> list[Entry]:
        """Returns the newest first."""
        # The server can pass over items only if none of them may fail here.
        may_skip = offset > 0 and self.where is None
        skips = may_skip and not await self._latest(where=past_deadline(), limit=1, payloads=False)
        skipped = min(offset, _OFFSET_MAX) if skips else 0
        count = wanted = None if limit is None else offset - skipped + limit
        while True:
            items = read = await self._latest(offset=skipped, limit=count)
            if skipped == 0 and len(read) > _PAGE_ENTRIES_MAX:
                # An item that is updated between two pages of the server moves to the front.
                updated = await self._latest(since=read[0].appended_at_ns)
                items = _newest_first({(item.context, item.key): item for item in (*read, *updated)})
            found = await _first(items, wanted, lambda some: concurrently(some, self.if_wanted))
            if count is None or len(found) == wanted or len(read) < count:
                return found[offset - skipped :]
            count *= 16

    async def are_fewer(self, count: int) -> bool:
        """Tells if the server knows that fewer than `count` items are to be read."""
        with suppress(LedgerError):
            return not await self._latest(offset=count - 1, limit=1, payloads=False)
        return False

    async def if_wanted(self, item: Entry | None) -> Entry | None:
        if item is None or not has_kind(item, ITEM_KINDS) or not namespace_of(self.store_prefix, item.context):
            return None
        return item if await self.passes(item) else None

    async def _latest(self, **options: Any) -> list[Entry]:
        options.setdefault("where", {"meta.kind": ITEM_KINDS, **(self.where or {})})
        page = await self.ledger.latest(prefix=self.prefix, among=_STATES, newest_first=True, **options)
        return page.entries


def recency_of(entry: Entry) -> tuple[int, str, int]:
    """The server's `latest`, and every search without a query, has the greatest first."""
    return entry.appended_at_ns, entry.context, entry.sequence


def _newest_first(items: Mapping[tuple[str, str], Entry]) -> list[Entry]:
    return sorted(items.values(), key=recency_of, reverse=True)


async def _first(
    items: Sequence[Entry], wanted: int | None, check: Callable[[Sequence[Entry]], Awaitable[list[Entry | None]]]
) -> list[Entry]:
    """Checks no more items than it takes to find `wanted`."""
    found: list[Entry] = []
    checked = 0
    while following := items[checked : None if wanted is None else checked + wanted - len(found)]:
        found.extend(filter(None, await check(following)))
        checked += len(following)
    return found
