"""Reads all items below a prefix, without the index."""

import logging
import re
from collections.abc import Awaitable, Callable, Sequence
from itertools import compress

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.erase import ERASURE_KEY
from converge_ledger._errors import client_error

from ._items import current_item
from ._layout import ITEM_KINDS, STATE_KINDS, has_kind, namespace_of

_logger = logging.getLogger("converge_ledger.langgraph")


class ItemScan:
    def __init__(self, ledger: AsyncLedger, store_prefix: str, passes: Callable[[Entry], Awaitable[bool]]) -> None:
        self._ledger = ledger
        self._store_prefix = store_prefix
        self._passes = passes
        self._last_sequences: dict[str, int] = {}

    async def read(self, prefix: str) -> list[Entry]:
        """Returns the newest version that the scan met of each item, if it passes the filter."""
        current: dict[tuple[str, str], Entry] = {}
        where = {"meta.kind": STATE_KINDS}
        async for entry in self._ledger.scan(prefix=prefix, where=where, keep_parts=True, on_gap=_on_gap):
            self._last_sequences[entry.context] = entry.sequence
            if has_kind(entry, ITEM_KINDS):
                current[entry.context, entry.key] = entry
            else:
                current.pop((entry.context, entry.key), None)
        items = [item for item in current.values() if namespace_of(self._store_prefix, item.context)]
        return list(compress(items, await concurrently(items, self._passes)))

    async def confirmed(self, items: Sequence[Entry], wanted: int) -> list[Entry]:
        """Returns the first `wanted` items that still exist.

        A deletion can erase a newer version after the scan has read an older one. Its erasure record then follows all
        that the scan read of the context.
        """
        has_erasure: dict[str, bool] = {}

        async def confirm(item: Entry) -> Entry | None:
            if not has_erasure[item.context]:
                return item
            now = await current_item(self._ledger, item.context, item.key)
            return now if now is not None and (now.sequence == item.sequence or await self._passes(now)) else None

        found: list[Entry] = []
        checked = 0
        while following := items[checked : checked + wanted - len(found)]:
            contexts = list({item.context for item in following} - has_erasure.keys())
            has_erasure.update(zip(contexts, await concurrently(contexts, self._has_later_erasure), strict=True))
            found.extend(item for item in await concurrently(following, confirm) if item is not None)
            checked += len(following)
        return found

    async def _has_later_erasure(self, context: str) -> bool:
        records = await self._ledger.last(context, key=ERASURE_KEY, limit=1)
        return any(record.sequence > self._last_sequences[context] for record in records)


def _on_gap(gap: str) -> None:
    """Other nodes have copies of a silent node's contexts. A damaged entry may be an item's update or deletion."""
    if not re.match("node .* did not answer", gap):
        raise client_error("DATA_LOSS", f"the search would miss items ({gap})", "tell the operator")
    _logger.warning("a search of the store may have missed items: %s", gap)
