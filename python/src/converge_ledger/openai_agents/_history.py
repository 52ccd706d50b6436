"""Reads the history of a session from its end."""

import json
from contextlib import aclosing
from dataclasses import dataclass
from typing import Any

from converge_ledger import AsyncLedger, Entry, Receipt
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger.openai_agents._layout import (
    MARKER_KEY,
    OWN_SDK,
    EncodedItem,
    Marker,
    former_sequence_of,
    is_item,
    is_staged,
    item_metadata_of,
    marker_of,
    renumbered,
)


@dataclass(frozen=True)
class Head:
    """The newest marker's sequence and `start`; both 0 if the session has no marker."""

    sequence: int
    start: int


@dataclass(frozen=True)
class Tail:
    newest: Entry | None
    """The newest entry that was read."""
    entries: list[Entry]
    """The last items of the history, oldest first."""

    @property
    def through(self) -> int:
        return self.newest.sequence if self.newest else 0


class History:
    def __init__(self, ledger: AsyncLedger, context: str) -> None:
        self._ledger = ledger
        self._context = context

    async def head(self) -> Head:
        async with aclosing(read_backwards(self._ledger, self._context, key=MARKER_KEY, expected=1)) as entries:
            async for entry in entries:
                if (marker := await self._marker_of(entry)) is not None:
                    return Head(entry.sequence, marker.start)
        return Head(0, 0)

    async def tail(self, head: Head, limit: int | None, before: int | None = None) -> Tail:
        """Returns up to `limit` items from the end. Markers that are newer than `head` count too."""
        found: list[Entry] = []
        removed: set[int] = set()
        expected = None if limit is None else limit + 1

        def collect(entry: Entry) -> None:
            if is_item(entry) and entry.sequence not in removed:
                found.append(entry)

        async def collect_added(marker: Marker) -> None:
            for first, last in reversed(marker.adds):
                if len(found) == limit:
                    return
                added = read_backwards(self._ledger, self._context, after=first - 1, before=last + 1, expected=expected)
                async with aclosing(added):
                    async for entry in added:
                        collect(entry)
                        if len(found) == limit:
                            return

        start = head.start
        newest: Entry | None = None
        # A marker whose items come before those that other writers appended between its read and its write.
        waiting: Marker | None = None
        backwards = read_backwards(self._ledger, self._context, after=start, before=before, expected=expected)
        async with aclosing(backwards) as entries:
            async for entry in entries:
                newest = newest or entry
                marker = await self._marker_of(entry)
                if waiting is not None and (entry.sequence <= waiting.through or marker is not None):
                    await collect_added(waiting)
                    waiting = None
                if entry.sequence <= start or len(found) == limit:
                    break
                if marker is not None:
                    waiting = marker
                    start = max(start, marker.start)
                    removed.update(marker.removes)
                elif not is_staged(entry):
                    collect(entry)
                if len(found) == limit:
                    break
        if waiting is not None:
            await collect_added(waiting)
        return Tail(newest, found[::-1])

    async def items(self, entries: list[Entry]) -> list[Any]:
        """Raises ValueError if the SDK of another language wrote one of the items."""
        for entry in entries:
            if (sdk := entry.metadata["sdk"]) != OWN_SDK:
                raise ValueError(
                    f"entry {entry.sequence} of {self._context} is an item of the {sdk} SDK, whose format the "
                    f"{OWN_SDK} SDK cannot use: continue the session in that language, or use another session id"
                )
        return [json.loads(await self._ledger.read(self._context, entry)) for entry in entries]

    async def copy_of(self, entry: Entry) -> EncodedItem:
        return EncodedItem(entry.key, await self._ledger.read(self._context, entry), item_metadata_of(entry))

    async def has(self, place: Entry | Receipt) -> bool:
        """Tells if a sequence still has its entry, erased or not."""
        entries = await self._ledger.last(self._context, before=place.sequence + 1, limit=1)
        return any(entry.sequence == place.sequence and (entry.id == place.id or entry.erased) for entry in entries)

    async def _marker_of(self, entry: Entry) -> Marker | None:
        marker = marker_of(entry)
        if marker is None or (lowest := former_sequence_of(entry)) is None:
            return marker
        moved = {lowest: entry.sequence}
        async with aclosing(read_backwards(self._ledger, self._context, before=entry.sequence, expected=16)) as entries:
            async for earlier in entries:
                if earlier.sequence < lowest:
                    break
                if (former := former_sequence_of(earlier)) is not None and former < lowest:
                    lowest, moved[former] = former, earlier.sequence
        return renumbered(marker, moved)
