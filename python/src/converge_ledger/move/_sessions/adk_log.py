"""An ADK session in the ledger, as a copy reads and writes it. Neither touches app or user state."""

import json
import uuid
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ... import NewEntry
from ..._adapters.erase import is_erasure_record
from ..._adapters.moved import MOVED
from ..._client.appends import BATCH_ENTRIES_MAX
from ..._client.json_values import json_bytes
from ..._client.new_entry import PAYLOAD_BYTES_MAX
from ...adk._events import CREATED, EVENT, change_in, events_in
from ...adk._session_log import Position, SessionLog, is_link
from ...adk._state_log import SNAPSHOT_BYTES, SNAPSHOT_INTERVAL, Extent, best_effort
from .._job import MoveError
from .adk_session import SessionCopy, change_by, differing_names
from .marks import Marks, mark_of
from .session_job import Ids

_ID_NAMES = ("app_name", "user_id", "id")
OVERWRITTEN = "overwritten by a move"
"""The reason of an erasure that a copy follows. After a kill between the two, the session does not count as deleted."""


@dataclass
class LoggedSession:
    copy: SessionCopy | None = None
    position: Position = field(default_factory=lambda: Position(0))
    mark: str = ""
    """Names the newest entry."""
    # The sequences of the newest entry of each kind, or 0.
    latest: int = 0
    floor: int = 0
    erasure: int = 0
    shared: int = 0
    shared_events: int = 0
    """The number of events that an earlier copy has left on both sides."""

    @property
    def is_as_copied(self) -> bool:
        return self.copy is not None and self.shared >= self.position.sequence


class AdkLog(SessionLog):
    async def load(self, marks: Marks, noted: str = "") -> LoggedSession:
        session = LoggedSession()
        entries = [entry async for entry in self.ledger.get(self.context)]
        records = [entry for entry in entries if is_erasure_record(entry)]
        extent = await self.extent() if records else Extent()
        if records and records[-1].json().get("reason") != OVERWRITTEN:
            session.erasure = records[-1].sequence
        session.floor, session.position = extent.floor, Position(extent.floor)
        for entry in entries:
            session.latest, session.mark = entry.sequence, mark_of(entry)
            if is_link(entry, extent):
                session.position = Position(entry.sequence, entry.content_hash.hex())
                if payload := await self.payload(entry):
                    session.copy = _followed_by(session.copy, entry.key, payload)
            if session.copy is not None and marks.is_shared(entry, noted):
                session.shared, session.shared_events = entry.sequence, len(session.copy.events)
        return session

    async def extend(
        self, stored: LoggedSession, ids: Ids, source: SessionCopy, events: list[dict[str, Any]], origin: str
    ) -> None:
        """Adds events, and gives the session the state of the source."""
        payloads = [_checked_payload(event) for event in events]
        links: list[tuple[str, bytes]] = []
        if stored.copy is None:
            # ADK's databases keep no initial state. Its values that no event has set are still in the state.
            set_later = change_by(events).session
            state = {name: value for name, value in source.state.items() if name not in set_later}
            time = source.create_time if events else source.update_time
            links.append((CREATED, _created(ids, time, state)))
        else:
            state = dict(stored.copy.state)
        position, size, done = stored.position, sum(map(len, payloads)), 0
        for count in _batch_sizes(payloads):
            batch = events[done : done + count]
            links += [(EVENT, payload) for payload in payloads[done : done + count]]
            done += count
            change, last = change_by(batch), change_by(batch[-1:])
            state.update(change.session)
            is_end = done == len(events)
            wrong = differing_names(source.state, state) if is_end else set()
            mended = {name: value for name, value in source.state.items() if name in wrong}
            time = source.update_time if is_end else change.time
            # A second `created` sets the state and the time without an event. It also keeps readers from taking the
            # app and user values of the last event for those of a killed writer, and storing them again.
            if mended or last.app or last.user or (batch and abs(time - change.time) > 1e-5):
                links.append((CREATED, _created(ids, time, mended)))
            position = await self._link_all(position, links, origin) if links else position
            links = []
        if position.sequence > SNAPSHOT_INTERVAL or size > SNAPSHOT_BYTES:
            with best_effort(f"store a snapshot of {self.context}"):
                await self.compact(position)

    async def _link_all(self, follows: Position, links: list[tuple[str, bytes]], origin: str) -> Position:
        """Appends all links or none. The key of the first is the one that any other writer would use."""
        entries = []
        for at, (key, payload) in enumerate(links):
            metadata = {"follows": str(follows.sequence), MOVED: origin}
            if len(payload) > PAYLOAD_BYTES_MAX:
                metadata["large"] = str((await self.ledger.put(self.context, "large", payload)).sequence)
            name = f"follows:{follows.sequence}:{follows.content_hash}" + (f":{at}" if at else "")
            entries.append(NewEntry(key, b"null" if "large" in metadata else payload, metadata, name))
        receipts = await self.ledger.append_batch(self.context, entries)
        first, last = receipts[0], receipts[-1]
        if first.sequence != follows.sequence + 1 and (floor := (await self.extent()).floor) > follows.sequence:
            for receipt in receipts:
                if receipt.sequence > floor:
                    await self.discard(receipt.sequence)
            raise MoveError("the session was deleted during its copy")
        return Position(last.sequence, last.content_hash.hex())


async def ids_in(log: AdkLog) -> Ids | None:
    """Returns the ids of the app, the user and the session, unless they are erased."""
    for entry in await log.ledger.last(log.context, key=CREATED, limit=1):
        if payload := await log.payload(entry):
            return tuple(json.loads(payload)[name] for name in _ID_NAMES)
    return None


def _followed_by(session: SessionCopy | None, key: str, payload: bytes) -> SessionCopy:
    change = change_in(key, payload)
    session = session or SessionCopy({}, [], change.time, change.time)
    session.state.update(change.session)
    session.update_time = change.time
    if key != CREATED:
        session.events += [json.loads(payload)] if key == EVENT else json.loads(payload)
    return session


def _checked_payload(event: dict[str, Any]) -> bytes:
    payload = json_bytes(event)
    try:
        events_in(EVENT, payload)
    except ValueError:
        raise MoveError(f"ADK cannot read the event {event['id']!r}: mend or delete its row") from None
    return payload


def _created(ids: Ids, timestamp: float, state: dict[str, Any]) -> bytes:
    names = dict(zip(_ID_NAMES, ids, strict=True))
    return json_bytes({**names, "timestamp": timestamp, "state": state, "attempt": uuid.uuid4().hex})


def _batch_sizes(payloads: list[bytes]) -> Iterator[int]:
    """Yields at least one count. Each batch leaves room for a `created` at both ends."""
    count = size = 0
    for payload in payloads:
        if count and (count == BATCH_ENTRIES_MAX - 2 or size + len(payload) > PAYLOAD_BYTES_MAX // 2):
            yield count
            count = size = 0
        count, size = count + 1, size + len(payload)
    yield count
