"""The context of one session: a chain of links, which are the entry `created` and the entries of events.

The idempotency key of a link is made from the link that it follows. The ledger stores one entry for each key, so the
chain cannot fork, and the link of a stale writer is refused.
"""

import json
from contextlib import aclosing
from dataclasses import dataclass, field, replace
from typing import Any

from google.adk.events import Event

from .. import Entry, LedgerError
from .._adapters.backwards import read_backwards
from ._events import CREATED, LINK_KEYS, Change, change_in, events_in
from ._state_log import SNAPSHOT_BYTES, Extent, Snapshot, StateLog, is_key_reused, sequence_in


class ConflictError(Exception):
    """Another link follows the given position."""


class ErasedError(Exception):
    """The given position is no longer part of the session."""


@dataclass(frozen=True)
class Position:
    """A link, or with an empty hash the place before `created`."""

    sequence: int
    content_hash: str = ""


@dataclass
class Head:
    """The newest link of a session and the session's own state there."""

    position: Position
    update_time: float
    state: dict[str, Any]
    # The newest link, unless a snapshot covers it.
    newest: tuple[Entry, Change] | None = None
    # The keys and payloads of the links after the snapshot, oldest first.
    tail: list[tuple[str, bytes]] = field(default_factory=list)


@dataclass(frozen=True)
class StoredSession:
    extent: Extent
    snapshot: Snapshot
    head: Head | None

    @property
    def tail_size(self) -> int:
        return sum(len(payload) for _, payload in self.head.tail) if self.head else 0

    @property
    def allowance(self) -> int:
        """The bytes of further links after which a snapshot is due."""
        return max(SNAPSHOT_BYTES, self.snapshot.size) - self.tail_size


class SessionLog(StateLog):
    async def read(self, extent: Extent | None = None) -> StoredSession:
        """Reads the newest snapshot and the links after it. `head` is None if the session does not exist."""
        extent = extent or await self.extent()
        snapshot = await self.snapshot(extent)
        head = None
        if value := snapshot.value:
            head = Head(Position(snapshot.through, value["hash"]), value["timestamp"], value["state"])
        if extent.latest > snapshot.through:
            async for entry in self.ledger.get(self.context, after=snapshot.through, before=extent.latest + 1):
                if not is_link(entry, extent):
                    continue
                state, tail = (head.state, head.tail) if head else ({}, [])
                # A link whose payload is erased changes nothing, but the next link must follow it.
                change = Change(head.update_time if head else entry.time.timestamp())
                if payload := await self.payload(entry):
                    change = change_in(entry.key, payload)
                    state.update(change.session)
                    tail.append((entry.key, payload))
                head = Head(
                    Position(entry.sequence, entry.content_hash.hex()), change.time, state, (entry, change), tail
                )
        return StoredSession(extent, snapshot, head)

    async def events(self, stored: StoredSession, count: int | None = None, since: float | None = None) -> list[Event]:
        """Returns the newest `count` events whose timestamp is at least `since`, in the order of their appends."""
        found: list[Event] = []

        def is_complete_with(key: str, payload: bytes) -> bool:
            found.extend(e for e in reversed(events_in(key, payload)) if since is None or e.timestamp >= since)
            return count is not None and len(found) >= count

        if stored.head is None or count == 0:
            return []
        if any(is_complete_with(key, payload) for key, payload in reversed(stored.head.tail)):
            return found[:count][::-1]
        before, floor = stored.snapshot.through + 1, stored.extent.floor
        if before > floor + 1:
            older = read_backwards(self.ledger, self.context, after=floor, before=before, expected=count)
            async with aclosing(older) as entries:
                async for entry in entries:
                    payload = await self.payload(entry) if is_link(entry, stored.extent) else None
                    if payload and is_complete_with(entry.key, payload):
                        return found[:count][::-1]
        return found[::-1]

    async def ids(self, extent: Extent) -> tuple[str, str] | None:
        """Returns the ids of the user and the session from the entry `created`, unless that is erased."""
        async for entry in self.ledger.get(self.context, key=CREATED, after=extent.floor):
            if is_link(entry, extent) and (payload := await self.payload(entry)):
                created = json.loads(payload)
                return created["user_id"], created["id"]
        return None

    async def has_had_more_than(self, position: Position) -> bool:
        """Tells if a link follows, or a deleted session had the same id."""
        if (await self.extent()).floor:
            return True
        async with aclosing(self.ledger.get(self.context, after=position.sequence)) as entries:
            async for entry in entries:
                if is_link(entry, Extent()):
                    return True
        return False

    async def link(self, follows: Position, key: str, payload: bytes) -> Position:
        """Appends a link, or finds it stored by an earlier attempt."""
        while True:
            idempotency_key = f"follows:{follows.sequence}:{follows.content_hash}"
            try:
                receipt = await self.append(key, payload, {"follows": str(follows.sequence)}, idempotency_key)
            except LedgerError as error:
                if is_key_reused(error):
                    raise ConflictError from error
                raise
            position = Position(receipt.sequence, receipt.content_hash.hex())
            if receipt.sequence == follows.sequence + 1 and not receipt.duplicate:
                return position
            floor = (await self.extent()).floor
            # A lower sequence means that the ledger was restored from a backup without the link `follows`.
            if follows.sequence < floor or receipt.sequence <= follows.sequence:
                if receipt.sequence > floor:
                    await self.discard(receipt.sequence)
                raise ErasedError
            if not receipt.duplicate or not (await self.entry(receipt.sequence)).erased:
                return position
            # An erased link has used the key, and the chain continues after it.
            follows = position

    async def compact(self, through: Position) -> int:
        """Stores a snapshot if that is worth its size. Returns the new allowance."""
        stored = await self.read(replace(await self.extent(), latest=through.sequence))
        head = stored.head
        # Snapshots of a large state are rarer, so that they take about as many bytes as the events.
        if head is None or head.position != through or stored.tail_size <= stored.snapshot.size:
            return stored.allowance
        value = {"hash": through.content_hash, "timestamp": head.update_time, "state": head.state}
        return max(SNAPSHOT_BYTES, await self.store_snapshot(through.sequence, value))


def is_link(entry: Entry, extent: Extent) -> bool:
    follows = sequence_in(entry, "follows")
    return entry.key in LINK_KEYS and follows is not None and follows >= extent.floor
