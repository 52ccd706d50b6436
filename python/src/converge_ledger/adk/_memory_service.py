import hashlib
import json
from collections.abc import Mapping, Sequence
from contextlib import aclosing
from datetime import datetime
from math import inf

from google.adk.events import Event
from google.adk.memory import BaseMemoryService
from google.adk.memory.base_memory_service import SearchMemoryResponse
from google.adk.memory.memory_entry import MemoryEntry
from google.adk.platform.uuid import new_uuid
from google.adk.sessions import Session
from pydantic import TypeAdapter

from .. import Entry, Erasure, LedgerError, NewEntry, Receipt, Token
from .._adapters.concurrently import concurrently
from .._adapters.connect import Target, connect
from .._adapters.erase import Confirmations
from .._adapters.fence import erase_late_writes
from .._adapters.generation import deletion_of, generation_of
from .._adapters.surrogates import model_json, parse_json, without_surrogates
from .._client.options import checked_call
from ._layout import DELETION_REASON, Layout
from ._memory_search import TEXT_MARK, search_texts
from ._state_log import is_key_reused

_LIMIT_MAX = 100
# The ledger searches about as many characters of an entry, and their UTF-8 always fits in one.
_TEXT_CHARACTERS_MAX = 1_000_000

_memory = TypeAdapter(MemoryEntry)


class LedgerMemoryService(BaseMemoryService):
    """Stores the memories of each user in one context, and finds them with the ledger's search.

    A memory is two entries with one key: its JSON, then its plain text. Only the text is searched, because names in
    JSON such as "role" would match every memory. Keys and metadata are hashes, which match no word.
    """

    @checked_call
    def __init__(
        self, url: Target = None, *, token: Token | None = None, prefix: str = "adk/", limit: int = 10
    ) -> None:
        if not isinstance(limit, int) or not 1 <= limit <= _LIMIT_MAX:
            raise ValueError(f"limit is {limit!r}: give a whole number from 1 to {_LIMIT_MAX}")
        self._ledger = connect(url, token=token)
        self._layout = Layout(prefix)
        self._limit = limit

    def context_of(self, *, app_name: str, user_id: str) -> str:
        """Returns the id of the context that stores a user's memories."""
        return self._layout.memory(app_name, user_id)

    async def add_session_to_memory(self, session: Session) -> None:
        await self.add_events_to_memory(
            app_name=session.app_name, user_id=session.user_id, events=session.events, session_id=session.id
        )

    async def add_events_to_memory(
        self,
        *,
        app_name: str,
        user_id: str,
        events: Sequence[Event],
        session_id: str | None = None,
        custom_metadata: Mapping[str, object] | None = None,
    ) -> None:
        """Adds the events that have text and were not added before. `custom_metadata` is ignored."""
        context = self.context_of(app_name=app_name, user_id=user_id)
        session = _digest(session_id or "")
        active = _without_rewound(events)
        confirmations = Confirmations()
        confirmations.add(context, *await self._erase_rewound(context, session, events, active))
        erased_until = await self._erased_until(app_name, user_id, session_id)
        entries: list[NewEntry] = []
        for event in active:
            if event.timestamp > erased_until and (memory := _memory_of(event)) is not None:
                metadata = {"session": session, "invocation": _digest(event.invocation_id)}
                entries += _entries_of(memory, metadata, _digest(session, event.id))
        added = [receipt.sequence for receipt in await self._store_new(context, entries) if not receipt.duplicate]
        if added and await self._erased_until(app_name, user_id, session_id) > erased_until:
            await erase_late_writes(self._ledger, context, added)
        confirmations.require_all()

    async def add_memory(
        self,
        *,
        app_name: str,
        user_id: str,
        memories: Sequence[MemoryEntry],
        custom_metadata: Mapping[str, object] | None = None,
    ) -> None:
        """Adds memories. One with the id of a stored memory replaces it. `custom_metadata` is ignored."""
        context = self.context_of(app_name=app_name, user_id=user_id)
        for index, memory in enumerate(memories):
            if not _text_of(memory).strip():
                raise ValueError(f"memories[{index}] has no text, so no search could find it: add a part with text")
        by_id = {memory.id or new_uuid(): memory for memory in memories}
        confirmations = Confirmations()

        async def add(memory_id: str) -> None:
            memory = by_id[memory_id].model_copy(update={"id": memory_id})
            first, _ = await self._ledger.put_batch(context, _entries_of(memory, {}, None))
            if by_id[memory_id].id:
                erasures = await self._erase(
                    context, _digest(memory_id), "replaced by add_memory", before=first.sequence
                )
                confirmations.add(context, *erasures)

        await concurrently(list(by_id), add)
        confirmations.require_all()

    async def search_memory(self, *, app_name: str, user_id: str, query: str) -> SearchMemoryResponse:
        context = self.context_of(app_name=app_name, user_id=user_id)

        async def read(hit: tuple[str, int]) -> MemoryEntry | None:
            key, sequence = hit
            async with aclosing(self._ledger.get(context, key=key, newest_first=True)) as entries:
                async for entry in entries:
                    if entry.sequence > sequence and _is_text(entry) and "session" not in entry.metadata:
                        break  # add_memory has replaced the memory, and has not erased it yet.
                    if entry.sequence < sequence and not _is_text(entry):
                        return parse_json(_memory, await self._ledger.read(context, entry))
            return None

        memories = await concurrently(await search_texts(self._ledger, context, query, self._limit), read)
        return SearchMemoryResponse(memories=[memory for memory in memories if memory is not None])

    async def delete_memory(self, *, app_name: str, user_id: str, memory_id: str | None = None) -> None:
        """Erases a memory. Adding its session again does not bring it back."""
        if memory_id:
            context = self.context_of(app_name=app_name, user_id=user_id)
            confirmations = Confirmations()
            confirmations.add(context, *await self._erase(context, _digest(memory_id), "delete_memory"))
            confirmations.require_all()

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

    async def _store_new(self, context: str, entries: Sequence[NewEntry]) -> Sequence[Receipt]:
        """Stores pairs of entries. An event that was added before with other contents keeps the earlier contents."""
        if not entries:
            return []
        try:
            return await self._ledger.put_batch(context, entries)
        except LedgerError as error:
            if not is_key_reused(error):
                raise
        if len(entries) == 2:
            return []
        middle = len(entries) // 4 * 2
        return [*await self._store_new(context, entries[:middle]), *await self._store_new(context, entries[middle:])]

    async def _erase_rewound(
        self, context: str, session: str, events: Sequence[Event], active: list[Event]
    ) -> list[Erasure]:
        """Erases the session's memories from the first one of each invocation that an event rewinds to."""
        targets = {_digest(target) for event in events if (target := event.actions.rewind_before_invocation_id)}
        if not targets:
            return []
        kept = {_digest(event.id) for event in active}
        dropped = {_digest(event.id) for event in events} - kept
        is_rewound = False
        rewound: dict[str, None] = {}
        async for entry in self._ledger.scan(context=context, where={"meta.session": session}):
            is_rewound = is_rewound or entry.metadata.get("invocation") in targets
            if entry.key in dropped or (is_rewound and entry.key not in kept):
                rewound[entry.key] = None
        # Newest first: after an interruption, the next call still finds the invocation.
        return [
            each for key in reversed(rewound) for each in await self._erase(context, key, "rewind", session=session)
        ]

    async def _erase(
        self, context: str, key: str, reason: str, *, before: int | None = None, session: str | None = None
    ) -> list[Erasure]:
        erasures: list[Erasure] = []
        for entry in [entry async for entry in self._ledger.get(context, key=key, before=before, newest_first=True)]:
            if session is None or entry.metadata.get("session") == session:
                erasures += await self._ledger.erase_value(context, entry, reason=reason)
        return erasures


def _without_rewound(events: Sequence[Event]) -> list[Event]:
    """Leaves out every rewind, and the events from the beginning of its invocation up to it."""
    beginnings = {event.invocation_id: index for index, event in reversed(list(enumerate(events)))}
    active: list[Event] = []
    end = len(events)
    for index, event in reversed(list(enumerate(events))):
        if index >= end:
            continue
        if target := event.actions.rewind_before_invocation_id:
            end = min(index, beginnings.get(target, index))
        else:
            active.append(event)
    return active[::-1]


def _memory_of(event: Event) -> MemoryEntry | None:
    if event.content is None or event.partial:
        return None
    parts = [part for part in event.content.parts or [] if not part.thought]
    memory = MemoryEntry(
        id=event.id,
        content=event.content.model_copy(update={"parts": parts}),
        author=event.author,
        timestamp=datetime.fromtimestamp(event.timestamp).isoformat(),
    )
    return memory if _text_of(memory).strip() else None


def _text_of(memory: MemoryEntry) -> str:
    return "\n".join(part.text for part in memory.content.parts or [] if part.text and not part.thought)


def _entries_of(memory: MemoryEntry, metadata: dict[str, str], identity: str | None) -> list[NewEntry]:
    key = _digest(memory.id or "")
    whole, text = model_json(memory, exclude_none=True), without_surrogates(_text_of(memory)[:_TEXT_CHARACTERS_MAX])
    return [
        NewEntry(key, whole, metadata=metadata, idempotency_key=identity and f"memory:{identity}"),
        NewEntry(key, text, metadata=metadata | TEXT_MARK, idempotency_key=identity and f"text:{identity}"),
    ]


def _is_text(entry: Entry) -> bool:
    return TEXT_MARK.items() <= entry.metadata.items()


def _digest(*ids: str) -> str:
    return hashlib.sha256(json.dumps(ids).encode()).hexdigest()[:32]
