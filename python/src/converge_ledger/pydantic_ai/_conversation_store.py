"""The `ConversationStore` of Pydantic AI."""

import dataclasses
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from typing import Any

from pydantic_ai import AgentRunResult, Conversation
from pydantic_ai.conversation_store import (
    ConversationConflict,
    ConversationDetails,
    ConversationEntry,
    ConversationRecord,
    ConversationStore,
)

from converge_ledger import Token
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._adapters.erase import Confirmations
from converge_ledger._adapters.names import name_of
from converge_ledger._adapters.user import UserId, UserOption, user_id_in
from converge_ledger._client.options import checked_call

from ._conversation_index import ConversationIndex
from ._conversation_log import Version, has_unsaved_messages, read_stored_record, read_version, replace_version
from ._entries import newest
from ._histories import ErasedHistoryError, Link, dump_messages, history_of, load_messages, message_key, read_links
from ._user import user_of_current_run

_user_of_result: ContextVar[str | None] = ContextVar("user_of_result", default=None)
"""Carries the user from `save` through the base class to `write_record`."""


class LedgerConversationStore(ConversationStore):
    """Keeps each conversation in a context. A fork gets a copy of its messages, so `delete` erases all of them."""

    @checked_call
    def __init__(
        self,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "pydantic/",
        user_id: UserId | Callable[[ConversationRecord], UserId] = None,
    ) -> None:
        """`user_id` is that of the run's `metadata` unless given."""
        self._ledger = connect(url, token=token)
        self._prefix = prefix
        self._user = UserOption(user_id)
        self._index = ConversationIndex(self._ledger, prefix)

    def context_of(self, conversation_id: str) -> str:
        """Returns the id of the context of a conversation, to watch, search or prove it."""
        return self._context_named(name_of(conversation_id))

    async def save(
        self, conversation: Conversation | AgentRunResult[Any], *, scope: str | None = None, **options: Any
    ) -> list[ConversationEntry]:
        """Saves as every store does, and records the user in the `metadata` of a run's result."""
        metadata = conversation.metadata if isinstance(conversation, AgentRunResult) else None
        token = _user_of_result.set(user_id_in(metadata))
        try:
            return await super().save(conversation, scope=scope, **options)
        finally:
            _user_of_result.reset(token)

    async def read_record(self, conversation_id: str) -> ConversationRecord | None:
        return await self._record_named(name_of(conversation_id))

    async def read_records(self, *, scope: str | None = None, limit: int | None = None) -> Sequence[ConversationRecord]:
        records = await self._index.recent(scope, limit, self._record_named)
        return sorted(records, key=lambda record: record.updated_at, reverse=True)[:limit]

    async def write_record(
        self,
        record: ConversationRecord,
        *,
        new_entries: Sequence[ConversationEntry] = (),
        expected_revision: str | None,
    ) -> None:
        context = self.context_of(record.conversation_id)
        version = await self._expect(record.conversation_id, expected_revision)
        messages = dump_messages([entry.message for entry in new_entries])
        links = [Link(entry.id, entry.parent_id, message) for entry, message in zip(new_entries, messages, strict=True)]
        base = new_entries[0].parent_id if new_entries else record.head_id
        if base is not None and not await self._has_message(context, version, base):
            try:
                links = await self._read_links(base) + links
            except LookupError as error:
                raise ConversationConflict(record.conversation_id) from error
        entries = [link.as_entry() for link in links]
        user = self._user.of(record) or _user_of_result.get() or user_of_current_run(record.conversation_id)
        if user is None and version.record is None:
            user = await self._user_of_original(record)
        await self._index.add(record, [link.id for link in links])
        while True:
            if version.record is not None:
                record = dataclasses.replace(record, title=version.record.title, metadata=version.record.metadata)
            if await replace_version(self._ledger, context, version, record, entries, user):
                return
            # A new title or new metadata leaves the revision as it is.
            version = await self._expect(record.conversation_id, expected_revision, newer_than=version)

    async def write_details(
        self,
        conversation_id: str,
        details: ConversationDetails,
        *,
        expected_revision: str,
        expected: ConversationDetails | None = None,
    ) -> ConversationRecord:
        version = await self._expect(conversation_id, expected_revision)
        stored = version.record
        if stored is not None and all(getattr(stored, field) == value for field, value in (expected or {}).items()):
            record = dataclasses.replace(stored, **details)
            if await replace_version(self._ledger, self.context_of(conversation_id), version, record):
                return record
        raise ConversationConflict(conversation_id)

    async def delete(self, conversation_id: str, *, scope: str | None = None) -> None:
        """Erases a conversation with its branches. A second call finishes an erasure that failed."""
        context = self.context_of(conversation_id)
        version = await read_version(self._ledger, context)
        if version.record is not None:
            await super().delete(conversation_id, scope=scope)
        elif await has_unsaved_messages(self._ledger, context, version):
            await self._delete_version(conversation_id, version)
        elif version.position > 0:
            await self._erase_through(conversation_id, version.position)

    async def delete_record(self, conversation_id: str, *, expected_revision: str) -> None:
        await self._delete_version(conversation_id, await self._expect(conversation_id, expected_revision))

    async def read_entry(self, entry_id: str) -> ConversationEntry:
        return (await self.read_history(entry_id, limit=1))[0]

    async def read_history(self, head_id: str | None, *, limit: int | None = None) -> list[ConversationEntry]:
        if head_id is None or limit == 0:
            return []
        links = await self._read_links(head_id, limit)
        return [
            ConversationEntry(id=link.id, parent_id=link.parent, message=message)
            for link, message in zip(links, load_messages(links), strict=True)
        ]

    async def _user_of_original(self, fork: ConversationRecord) -> str | None:
        """A fork into another scope may be another person's."""
        if fork.forked_from is None:
            return None
        original = await read_version(self._ledger, self.context_of(fork.forked_from))
        return original.user if original.record is not None and original.record.scope == fork.scope else None

    async def _read_links(self, head_id: str, limit: int | None = None) -> list[Link]:
        contexts = [self._context_named(name) for name in await self._index.names_with(head_id)]
        for context in contexts:
            if (head := await newest(self._ledger, context, message_key(head_id))) is not None:
                links = await read_links(self._ledger, context, [head_id], before=head.sequence + 1, limit=limit)
                if (history := history_of(links, head_id, limit=limit)) is not None:
                    return history
        raise ErasedHistoryError(contexts[0]) if contexts else LookupError(f"no conversation has the entry {head_id!r}")

    async def _has_message(self, context: str, version: Version, message_id: str) -> bool:
        if version.record is None:
            return False
        if version.record.head_id == message_id:
            return True
        return await newest(self._ledger, context, message_key(message_id)) is not None

    async def _expect(self, conversation_id: str, revision: str | None, newer_than: Version | None = None) -> Version:
        version = await read_version(self._ledger, self.context_of(conversation_id))
        is_expected = (None if version.record is None else version.record.revision) == revision
        if not is_expected or (newer_than is not None and version.position <= newer_than.position):
            raise ConversationConflict(conversation_id)
        return version

    async def _delete_version(self, conversation_id: str, version: Version) -> None:
        """Stores the deletion first, so that a save which is still under way fails instead of losing messages."""
        deletion = await replace_version(self._ledger, self.context_of(conversation_id), version, None)
        if deletion is None:
            raise ConversationConflict(conversation_id)
        await self._erase_through(conversation_id, deletion)

    async def _erase_through(self, conversation_id: str, deletion: int) -> None:
        """Erases only up to the deletion, because another process may be storing the conversation again."""
        context = self.context_of(conversation_id)
        erasure = await self._ledger.erase(context, range(1, deletion + 1), reason="conversation deleted")
        confirmations = Confirmations()
        confirmations.add(context, erasure)
        confirmations.require_all()

    async def _record_named(self, name: str) -> ConversationRecord | None:
        return await read_stored_record(self._ledger, self._context_named(name))

    def _context_named(self, name: str) -> str:
        return f"{self._prefix}conversations/{name}"
