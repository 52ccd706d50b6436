"""Keeps the memories of one session equal to its events.

An event's idempotency keys stay used after an erasure, so an erased memory does not return when its session is added
again. Only a memory that has left with its event may return: a marker first gives it a new generation of keys.
Markers also keep the order of the events where that of the entries differs, because a later rewind depends on it.
"""

import json
from collections import defaultdict
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import accumulate, chain, starmap
from typing import Any

from google.adk.events import Event
from google.adk.memory.memory_entry import MemoryEntry

from .. import AsyncLedger, Entry, Erasure, LedgerError, NewEntry
from .._adapters.concurrently import concurrently
from .._adapters.erase import erase_values
from ._memory_entries import digest, entries_of, is_text, json_of, memory_in, memory_of
from ._memory_order import Order, Place, rewind_target_of, without_rewound
from ._state_log import is_key_reused

_ORDER = "memory-order"
_DELETED = "memory-deleted"
_REASON = "its event was changed, removed or rewound"


@dataclass
class _Stored:
    order: Order = field(default_factory=dict)
    entries: dict[str, list[Entry]] = field(default_factory=lambda: defaultdict(list))
    """Of the memories, by their key, the oldest first."""
    generations: dict[str, int] = field(default_factory=lambda: defaultdict(int))


@dataclass(frozen=True)
class Addition:
    events: Sequence[Event]
    custom_metadata: Mapping[str, Any] | None
    erased_until: float
    """Events up to this time are erased, and leave nothing."""


class SessionMemories:
    def __init__(self, ledger: AsyncLedger, context: str, session: str) -> None:
        """`session` is the hash of the session's id."""
        self._ledger, self._context, self._session = ledger, context, session
        self.written: list[int] = []
        """The sequences of the entries that this object has stored."""
        self.erasures: list[Erasure] = []

    async def add(self, addition: Addition) -> None:
        # The new events of a turn need nothing of the earlier ones.
        if not await self._are_new(addition) or not await self._add_to(_Stored(), addition, is_whole=False):
            await self._add_to(await self._read(), addition, is_whole=False)

    async def replace(self, addition: Addition, lacks_events: Callable[[], Awaitable[bool]]) -> None:
        """Asks `lacks_events` after the read, so that it covers the events of all memories that could be removed."""
        stored = await self._read()
        await self._add_to(stored, addition, is_whole=not await lacks_events())

    async def order(self) -> Order:
        return (await self._read()).order

    async def note_deletion(self, key: str, order: Order) -> None:
        """`order` is that from before the erasure: the memory may have begun an invocation."""
        await self._put([[self._marker(_DELETED, {"key": key}), self._marker(_ORDER, {"all": order})]])

    async def _are_new(self, addition: Addition) -> bool:
        if any(map(rewind_target_of, addition.events)):
            return False
        keys = [digest(event.id) for event in addition.events]
        return not any(await concurrently(keys, lambda key: self._ledger.last(self._context, key=key, limit=1)))

    async def _read(self) -> _Stored:
        stored = _Stored()
        async for entry in self._ledger.scan(context=self._context, where={"meta.session": self._session}):
            if entry.key == _ORDER:
                marker = json.loads(await self._ledger.read(self._context, entry))
                stored.order = marker.get("all", stored.order)
                for key, invocation in marker.get("next", {}).items():
                    stored.order.setdefault(key, invocation)
                for key, generation in marker.get("generations", {}).items():
                    stored.generations[key] = max(stored.generations[key], generation)
            elif entry.key != _DELETED:
                stored.order.setdefault(entry.key, entry.metadata.get("invocation", ""))
                stored.entries[entry.key].append(entry)
        # The writer of an order may not have seen another writer's memories.
        for key, entries in stored.entries.items():
            stored.order.setdefault(key, entries[0].metadata.get("invocation", ""))
        return stored

    async def _add_to(self, stored: _Stored, addition: Addition, *, is_whole: bool) -> bool:
        """Returns False if the keys of a new memory were used. Each step can be repeated after an interruption."""
        order, memories = await self._wanted({} if is_whole else stored.order, addition)
        kept = memories if is_whole else order
        leaving = {key for key in stored.entries if key not in kept}
        missing: dict[str, MemoryEntry] = {}
        for key, given in memories.items():
            entries = stored.entries.get(key, [])
            memory, is_changed = await self._compared(given, _newest_version(entries), addition.custom_metadata)
            if is_changed:
                leaving.add(key)
            if is_changed or len(_newest_version(entries)) < 2:
                missing[key] = memory
        if generations := {key: stored.generations[key] + 1 for key in sorted(leaving)}:
            await self._put([[self._marker(_ORDER, {"generations": generations})]])
            stored.generations.update(generations)

        groups = {
            key: self._entries_of(missing[key], invocation, stored.generations[key])
            if key in missing
            else [self._marker(_ORDER, {"next": {key: invocation}})]
            for key, invocation in order.items()
            if key in missing or key not in stored.order
        }
        added = [key for key, is_new in zip(groups, await self._put([*groups.values()]), strict=True) if is_new]
        logged = stored.order | {key: order[key] for key in added if key not in stored.order}
        order = {key: invocation for key, invocation in order.items() if key in logged}
        outdated = [
            entry.sequence
            for key, entries in stored.entries.items()
            for entry in (entries if key in leaving else entries[: len(entries) - len(_newest_version(entries))])
        ]
        # An erased entry tells no place.
        if outdated or [*order.items()] != [*logged.items()]:
            await self._put([[self._marker(_ORDER, {"all": order})]])
        self.erasures += await erase_values(self._ledger, self._context, outdated, _REASON)
        return len(added) == len(groups)

    async def _wanted(self, earlier: Order, addition: Addition) -> tuple[Order, dict[str, MemoryEntry]]:
        """Returns the order after the addition, and the memories of the given events that are left."""
        deleted = {entry.json()["key"] async for entry in self._ledger.get(self._context, key=_DELETED)}
        places = [*starmap(Place, earlier.items()), *map(Place.of, addition.events)]
        finished = {digest(event.id) for event in addition.events if not event.partial}
        order: Order = {}
        memories: dict[str, MemoryEntry] = {}
        begun: set[str] = set()
        for key, invocation, event in without_rewound(places):
            if event is not None and (event.timestamp <= addition.erased_until or key in memories):
                continue
            # The pieces of a streamed answer can have its id.
            if event is not None and event.partial and (key in finished or key in order):
                continue
            if event is not None and key not in deleted and (memory := memory_of(event)) is not None:
                memories[key] = memory
            if event is None or key in memories or (event.invocation_id and invocation not in begun):
                order[key] = invocation
                begun.add(invocation)
        return order, memories

    async def _compared(
        self, memory: MemoryEntry, version: Sequence[Entry], custom_metadata: Mapping[str, Any] | None
    ) -> tuple[MemoryEntry, bool]:
        """Returns the memory with the given or else the stored metadata, and whether the stored version differs."""
        before = memory_in(await self._ledger.read(self._context, version[0])) if version else None
        metadata = before.custom_metadata if before and custom_metadata is None else custom_metadata
        memory = memory.model_copy(update={"custom_metadata": dict(metadata or {})})
        return memory, before is not None and before != memory_in(json_of(memory).encode())

    def _entries_of(self, memory: MemoryEntry, invocation: str, generation: int) -> list[NewEntry]:
        identity = digest(self._session, memory.id or "") + (f":{generation}" if generation else "")
        return entries_of(memory, {"session": self._session, "invocation": invocation}, identity)

    def _marker(self, key: str, value: Mapping[str, Any]) -> NewEntry:
        return NewEntry(key, value, metadata={"session": self._session})

    async def _put(self, groups: Sequence[Sequence[NewEntry]]) -> list[bool]:
        """Tells for each group whether it is stored. One whose keys were used is not."""
        if not groups:
            return []
        try:
            receipts = await self._ledger.put_batch(self._context, list(chain(*groups)))
        except LedgerError as error:
            if not is_key_reused(error):
                raise
            middle = len(groups) // 2
            return [*await self._put(groups[:middle]), *await self._put(groups[middle:])] if middle else [False]
        self.written += [receipt.sequence for receipt in receipts if not receipt.duplicate]
        return [not receipts[end - 1].duplicate for end in accumulate(map(len, groups))]


def _newest_version(entries: Sequence[Entry]) -> Sequence[Entry]:
    """Returns the newest JSON and its text. An interrupted write or erasure leaves only one of them."""
    starts = [at for at, entry in enumerate(entries) if not is_text(entry)]
    return entries[starts[-1] :] if starts else []
