"""An OpenAI Agents session in the ledger, as a copy reads and writes it."""

import re
from dataclasses import dataclass, field
from typing import Any

from ... import AsyncLedger, Entry, NewEntry
from ..._adapters.erase import is_erasure_record
from ..._adapters.moved import MOVED
from ...openai_agents._history import Head, History
from ...openai_agents._layout import OWN_SDK, EncodedItem, is_item, is_staged, marker_of
from ...openai_agents._writer import Change, Writer
from .._job import MoveError
from .marks import Marks, mark_of

SESSION_ID = "session-id"
"""The metadata of a copied item whose session id is too long for a context id."""


@dataclass
class LoggedSession:
    entries: list[Entry] = field(default_factory=list)
    items: list[Any] = field(default_factory=list)
    mark: str = ""
    """Names the newest entry."""
    # The sequences of the newest entry of each kind, or 0.
    latest: int = 0
    marker: int = 0
    erasure: int = 0
    shared: int = 0
    moved: int = 0


class OpenAiLog:
    def __init__(self, ledger: AsyncLedger, context: str, marks: Marks) -> None:
        self._ledger = ledger
        self.context = context
        self._marks = marks
        self._history = History(ledger, context)

    async def read(self, noted: str = "", *, with_items: bool = True) -> LoggedSession:
        session = LoggedSession()
        async for entry in self._ledger.get(self.context):
            session.latest, session.mark = entry.sequence, mark_of(entry)
            if self._marks.is_shared(entry, noted):
                session.shared = entry.sequence
            if MOVED in entry.metadata:
                session.moved = entry.sequence
            if is_erasure_record(entry):
                session.erasure = entry.sequence
            elif marker_of(entry) is not None:
                session.marker = entry.sequence
            elif not session.marker and is_item(entry) and not is_staged(entry):
                session.entries.append(entry)
        if session.marker:
            session.entries = await self._entries_through(session.latest)
        if with_items:
            session.items = await self._history.items(session.entries)
        return session

    async def items_through(self, session: LoggedSession, sequence: int) -> list[Any]:
        """Returns the history as it was after an entry."""
        if session.marker <= sequence:
            return [item for item, at in zip(session.items, session.entries, strict=True) if at.sequence <= sequence]
        return await self._history.items(await self._entries_through(sequence))

    async def replace_end(
        self, session: LoggedSession, kept: int, added: list[EncodedItem], times: list[Any], metadata: dict[str, str]
    ) -> None:
        """Every entry leaves a beginning of the source's history, so a killed copy can go on from there."""
        generation = max(session.marker, session.erasure)
        if kept < len(session.entries):

            async def plan(head: Head) -> Change:
                tail = await self._history.tail(Head(0, 0), 0)
                if tail.through != session.latest:
                    raise MoveError("the session was written during its copy: run the move again")
                return Change("replace", session.latest, tail.newest, session.entries[kept:] if kept else "all")

            await Writer(self._ledger, self.context, self._history, {MOVED: self._marks.origin}).change(plan)
            generation = (await self._history.head()).sequence
        metadata = {**metadata, "sdk": OWN_SDK, MOVED: self._marks.origin}
        # With a key for each place in the history, the last request of a killed copy doubles nothing.
        entries = [
            NewEntry(item.key, item.payload, _with_time(metadata, time), f"moved:{generation}:{place}")
            for place, (item, time) in enumerate(zip(added, times, strict=True), kept)
        ]
        await self._ledger.put_batch(self.context, entries)

    async def _entries_through(self, sequence: int) -> list[Entry]:
        return (await self._history.tail(Head(0, 0), None, before=sequence + 1)).entries


def seconds_of(entry: Entry) -> float:
    """Returns the time of the row that an item came from, or else that of its entry."""
    stated = entry.metadata.get("time", "")
    return float(stated) if re.fullmatch(r"[0-9]{1,11}(\.[0-9]+)?", stated) else entry.time.timestamp()


def _with_time(metadata: dict[str, str], seconds: Any) -> dict[str, str]:
    """An item has no time of its own, so readers take that of its row."""
    return metadata if seconds is None else {**metadata, "time": str(seconds)}
