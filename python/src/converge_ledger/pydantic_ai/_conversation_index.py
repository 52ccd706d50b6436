"""Indexes of conversations: the order of their saves, and the context of each message. They hold only ids."""

from collections.abc import Callable, Coroutine, Iterable
from contextlib import aclosing
from typing import Any

from pydantic_ai.conversation_store import ConversationRecord

from converge_ledger import AsyncLedger, NewEntry
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.names import name_of
from converge_ledger._runtime import gather

from ._histories import message_key

_SAVE_KEY = "save"
_SAVES_AT_ONCE = 16


class ConversationIndex:
    """A save is indexed before it is made. So an entry counts only if the conversation confirms it."""

    def __init__(self, ledger: AsyncLedger, prefix: str) -> None:
        self._ledger = ledger
        self._prefix = prefix

    async def add(self, record: ConversationRecord, message_ids: Iterable[str]) -> None:
        metadata = {"conversation": name_of(record.conversation_id)}
        save = NewEntry(_SAVE_KEY, b"", metadata={**metadata, "revision": name_of(record.revision)})
        messages = [NewEntry(message_key(message_id), b"", metadata=metadata) for message_id in message_ids]
        writes = [self._ledger.put_batch(self._context_of(None), [*messages, save])]
        if record.scope is not None:
            writes.append(self._ledger.put_batch(self._context_of(record.scope), [save]))
        await gather(*writes)

    async def names_with(self, message_id: str) -> list[str]:
        """Returns the names of the conversations that may have a message: the first one, then its forks."""
        entries = self._ledger.get(self._context_of(None), key=message_key(message_id))
        names = [entry.metadata["conversation"] async for entry in entries if "conversation" in entry.metadata]
        return list(dict.fromkeys(names))

    async def recent(
        self,
        scope: str | None,
        limit: int | None,
        read: Callable[[str], Coroutine[Any, Any, ConversationRecord | None]],
    ) -> list[ConversationRecord]:
        """Returns at least the `limit` records that were saved last. `read` gives the record for a name."""
        records: dict[str, ConversationRecord | None] = {}
        found: dict[str, ConversationRecord] = {}
        saves: list[tuple[str, str]] = []

        async def confirm() -> None:
            unread = list({name for name, _ in saves} - records.keys())
            records.update(zip(unread, await concurrently(unread, read), strict=True))
            for name, revision in saves:
                record = records[name]
                if record is not None and name_of(record.revision) == revision and scope in (None, record.scope):
                    found[name] = record
            saves.clear()

        async with aclosing(read_backwards(self._ledger, self._context_of(scope), key=_SAVE_KEY)) as entries:
            async for entry in entries:
                if entry.metadata.keys() >= {"conversation", "revision"}:
                    saves.append((entry.metadata["conversation"], entry.metadata["revision"]))
                if len(saves) == _SAVES_AT_ONCE:
                    await confirm()
                    if limit is not None and len(found) >= limit:
                        break
        await confirm()
        # A conversation that was saved again since the index was read has a revision that no entry named.
        return list(found.values()) + [
            record
            for name, record in records.items()
            if record is not None and name not in found and scope in (None, record.scope)
        ]

    def _context_of(self, scope: str | None) -> str:
        return f"{self._prefix}index" if scope is None else f"{self._prefix}scopes/{name_of(scope)}"
