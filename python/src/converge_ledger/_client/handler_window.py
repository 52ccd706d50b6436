"""The entries that a worker has read and its position has not passed, and the order in which their handlers may run."""

import heapq
import math
from collections import deque
from dataclasses import dataclass, field

from .entry import FollowedEntry

_PAYLOAD_BYTES_MAX = 64 * 1024 * 1024


@dataclass(slots=True, eq=False)
class Slot:
    order: int
    cursor: str
    entry: FollowedEntry | None
    """None once it is handled."""
    earlier: Slot | None
    """The unhandled entry before it in its context."""
    blockers: int = 0
    blocked: list[Slot] = field(default_factory=list)


class HandlerWindow:
    """One handler runs for each context, after those of an entry's causes, the oldest first. Not thread-safe."""

    def __init__(self, concurrency: int, cursor: str) -> None:
        self.cursor = cursor
        """Everything up to here is handled."""
        self.added = 0
        self.running = 0
        self.failure: BaseException | None = None
        """That of the oldest entry that has failed. Earlier entries still run, so the cursor ends just before it."""
        self._concurrency = concurrency
        self._slots: deque[Slot] = deque()
        self._last_of: dict[str, Slot] = {}
        self._ready: list[tuple[int, Slot]] = []
        self._payload_bytes = 0
        self._failed_at = self._starts_before = math.inf

    @property
    def passed(self) -> int:
        """The number of items up to `cursor`."""
        return self.added - len(self._slots)

    @property
    def wants_entry(self) -> bool:
        return self.running < self._concurrency and self._payload_bytes < _PAYLOAD_BYTES_MAX

    @property
    def obstacle(self) -> FollowedEntry | None:
        """The entry that holds the position back, while a handler is free."""
        return self._slots[0].entry if self._slots and self.running < self._concurrency else None

    def add(self, entry: FollowedEntry) -> None:
        earlier = self._last_of.get(entry.context)
        slot = Slot(self.added, entry.cursor, entry, earlier)
        blockers = [earlier]
        if self.running and entry.metadata:
            blockers += (self._unhandled(cause.context, cause.sequence) for cause in entry.causes)
        for blocker in filter(None, blockers):
            slot.blockers += 1
            blocker.blocked.append(slot)
        self.added += 1
        self._slots.append(slot)
        self._last_of[entry.context] = slot
        self._payload_bytes += len(entry.payload)
        if not slot.blockers:
            heapq.heappush(self._ready, (slot.order, slot))

    def move(self, cursor: str, items: int = 0) -> None:
        """Notes a cursor that follows all entries that were added. Items are counted only while there are none."""
        if self._slots:
            self._slots[-1].cursor = cursor
        else:
            self.cursor = cursor
            self.added += items

    def start_next(self) -> tuple[Slot, FollowedEntry] | None:
        """Returns an entry whose handler is to run now."""
        if not self._ready or self.running >= self._concurrency or self._ready[0][0] >= self._starts_before:
            return None
        _, slot = heapq.heappop(self._ready)
        self.running += 1
        assert slot.entry is not None
        return slot, slot.entry

    def finish(self, slot: Slot, entry: FollowedEntry) -> None:
        self.running -= 1
        self._payload_bytes -= len(entry.payload)
        slot.entry = slot.earlier = None
        if self._last_of.get(entry.context) is slot:
            del self._last_of[entry.context]
        for waiting in slot.blocked:
            waiting.blockers -= 1
            if not waiting.blockers:
                heapq.heappush(self._ready, (waiting.order, waiting))
        while self._slots and self._slots[0].entry is None:
            self.cursor = self._slots.popleft().cursor

    def fail(self, slot: Slot, error: BaseException) -> None:
        self.running -= 1
        self._starts_before = min(self._starts_before, slot.order)
        if slot.order < self._failed_at:
            self._failed_at, self.failure = slot.order, error

    def stop(self) -> None:
        """Starts no more handlers."""
        self._starts_before = 0

    def _unhandled(self, context: str, sequence: int) -> Slot | None:
        """Returns the newest unhandled entry of a context up to a sequence."""
        slot = self._last_of.get(context)
        while slot is not None and slot.entry is not None and slot.entry.sequence > sequence:
            slot = slot.earlier
        return slot if slot is not None and slot.entry is not None else None
