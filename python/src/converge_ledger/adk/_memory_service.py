from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from math import inf

from google.adk.events import Event
from google.adk.memory import BaseMemoryService
from google.adk.memory.base_memory_service import SearchMemoryResponse
from google.adk.memory.memory_entry import MemoryEntry
from google.adk.platform.uuid import new_uuid
from google.adk.sessions import Session

from .. import Entry, LedgerError, Token
from .._adapters.concurrently import concurrently
from .._adapters.connect import Target, connect
from .._adapters.erase import Confirmations, erase_values
from .._adapters.fence import erase_late_writes
from .._adapters.generation import deletion_of, generation_of
from .._adapters.index_wait import check_index_wait
from .._client.json_values import json_bytes
from .._client.options import checked_call
from ._layout import DELETION_REASON, Layout
from ._memory_entries import digest, entries_of, text_of
from ._memory_search import MemorySearch
from ._revision import revision_of
from ._session_log import SessionLog
from ._session_memories import Addition, SessionMemories
from ._state_log import best_effort

_LIMIT_MAX = 100


class LedgerMemoryService(BaseMemoryService):
    """Stores the memories of each user in one context, and finds them with the ledger's search.

    Args:
        limit: The most memories that a search returns.
        index_wait: Seconds that a search waits for an incomplete index before it fails.
    """

    @checked_call
    def __init__(
        self,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "adk/",
        limit: int = 10,
        index_wait: float = 30,
    ) -> None:
        if not isinstance(limit, int) or not 1 <= limit <= _LIMIT_MAX:
            raise ValueError(f"limit is {limit!r}: give a whole number from 1 to {_LIMIT_MAX}")
        check_index_wait(index_wait)
        self._ledger = connect(url, token=token)
        self._layout = Layout(prefix)
        self._limit = limit
        self._index_wait = index_wait

    def context_of(self, *, app_name: str, user_id: str) -> str:
        """Returns the id of the context that stores a user's memories."""
        return self._layout.memory(app_name, user_id)

    async def add_session_to_memory(self, session: Session) -> None:
        """Makes the session's memories those of its events. An object that is known to lack events removes none."""
        async with self._writing(session.app_name, session.user_id, session.id) as (memories, erased_until):
            await memories.replace(Addition([*session.events], None, erased_until), lambda: self._lacks_events(session))

    async def add_events_to_memory(
        self,
        *,
        app_name: str,
        user_id: str,
        events: Sequence[Event],
        session_id: str | None = None,
        custom_metadata: Mapping[str, object] | None = None,
    ) -> None:
        """Adds the events that have text, each with `custom_metadata`. One that was added before is replaced."""
        _check_metadata("custom_metadata", custom_metadata)
        async with self._writing(app_name, user_id, session_id) as (memories, erased_until):
            await memories.add(Addition([*events], custom_metadata, erased_until))

    async def add_memory(
        self,
        *,
        app_name: str,
        user_id: str,
        memories: Sequence[MemoryEntry],
        custom_metadata: Mapping[str, object] | None = None,
    ) -> None:
        """Adds memories. One with the id of a stored memory replaces it. Its own `custom_metadata` has priority."""
        context = self.context_of(app_name=app_name, user_id=user_id)
        _check_metadata("custom_metadata", custom_metadata)
        for index, memory in enumerate(memories):
            _check_metadata(f"memories[{index}].custom_metadata", memory.custom_metadata)
            if not text_of(memory).strip():
                raise ValueError(f"memories[{index}] has no text, so no search could find it: add a part with text")
        by_id = {memory.id or new_uuid(): memory for memory in memories}
        confirmations = Confirmations()

        async def add(memory_id: str) -> None:
            given = by_id[memory_id]
            metadata = {**(custom_metadata or {}), **given.custom_metadata}
            memory = given.model_copy(update={"id": memory_id, "custom_metadata": metadata})
            first, _ = await self._ledger.put_batch(context, entries_of(memory, {}, None))
            if given.id:
                replaced = [entry.sequence for entry in await self._entries(context, memory_id, first.sequence)]
                confirmations.add(
                    context, *await erase_values(self._ledger, context, replaced, "replaced by add_memory")
                )

        await concurrently(list(by_id), add)
        confirmations.require_all()

    async def search_memory(self, *, app_name: str, user_id: str, query: str) -> SearchMemoryResponse:
        context = self.context_of(app_name=app_name, user_id=user_id)
        search = MemorySearch(self._ledger, context, self._limit, self._index_wait)
        return SearchMemoryResponse(memories=await search.memories(query))

    async def delete_memory(self, *, app_name: str, user_id: str, memory_id: str | None = None) -> None:
        """Erases a memory. Adding its session again does not bring it back."""
        if not memory_id:
            return
        context = self.context_of(app_name=app_name, user_id=user_id)
        entries = await self._entries(context, memory_id)
        hashes = {entry.metadata["session"] for entry in entries if "session" in entry.metadata}
        sessions = [SessionMemories(self._ledger, context, each) for each in hashes]
        orders = await concurrently(sessions, SessionMemories.order)
        confirmations = Confirmations()
        sequences = [entry.sequence for entry in entries]
        confirmations.add(context, *await erase_values(self._ledger, context, sequences, "delete_memory"))
        for session, order in zip(sessions, orders, strict=True):
            with best_effort(f"note a deletion in {context}"):
                await session.note_deletion(digest(memory_id), order)
        confirmations.require_all()

    async def _entries(self, context: str, memory_id: str, before: int | None = None) -> list[Entry]:
        return [entry async for entry in self._ledger.get(context, key=digest(memory_id), before=before)]

    @asynccontextmanager
    async def _writing(
        self, app_name: str, user_id: str, session_id: str | None
    ) -> AsyncIterator[tuple[SessionMemories, float]]:
        """Also yields the time up to which the session is erased. If it is erased meanwhile, so are the writes."""
        context = self.context_of(app_name=app_name, user_id=user_id)
        erased_until = await self._erased_until(app_name, user_id, session_id)
        memories = SessionMemories(self._ledger, context, digest(session_id or ""))
        yield memories, erased_until
        if memories.written and await self._erased_until(app_name, user_id, session_id) > erased_until:
            await erase_late_writes(self._ledger, context, memories.written)
        confirmations = Confirmations()
        confirmations.add(context, *memories.erasures)
        confirmations.require_all()

    async def _lacks_events(self, session: Session) -> bool:
        """Tells if the object was read with only some events, or the stored session has had others."""
        context = self._layout.session(session.app_name, session.user_id, session.id)
        revision = revision_of(session, context)
        if revision is None or not revision.has_all_events:
            return revision is not None
        try:
            return await SessionLog(self._ledger, context).has_had_more_than(revision.position)
        except LedgerError as error:
            if error.reason != "SCOPE_MISSING":
                raise
            return False

    async def _erased_until(self, app_name: str, user_id: str, session_id: str | None) -> float:
        """Returns the time up to which the events of a session are erased. `delete_session` leaves memories."""
        if not session_id:
            return -inf
        context = self._layout.session(app_name, user_id, session_id)
        try:
            generation = await generation_of(self._ledger, context)
            record = await deletion_of(self._ledger, context, generation)
        except LedgerError as error:
            # With a token for memories alone, the sessions are elsewhere.
            if error.reason != "SCOPE_MISSING":
                raise
            return -inf
        if record is None or record.json().get("reason") == DELETION_REASON:
            return -inf
        return inf if generation.latest == record.sequence else record.time.timestamp()


def _check_metadata(name: str, metadata: object) -> None:
    if metadata is None:
        return
    if not isinstance(metadata, Mapping) or not all(isinstance(key, str) for key in metadata):
        raise TypeError(f"{name} is {metadata!r:.80}: give a dict whose keys are texts")
    json_bytes(dict(metadata), name)
