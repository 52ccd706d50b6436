"""The versions of a conversation's record, in the context that also has its messages.

The idempotency key of a version names the version that it replaces. The ledger takes one entry for each idempotency
key, so of two writers that replace the same version exactly one succeeds.
"""

from collections.abc import Sequence
from contextlib import aclosing
from typing import NamedTuple

from pydantic import TypeAdapter
from pydantic_ai.conversation_store import ConversationRecord

from converge_ledger import AsyncLedger, LedgerError, NewEntry
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._adapters.surrogates import json_value
from converge_ledger._adapters.user import USER, user_metadata
from converge_ledger._client.split_value import PARTS_KEY_PREFIX

from ._entries import last_erased, newest, read_json
from ._histories import message_key

_RECORD_KEY = "record"
# A deletion is the version `null`.
_RECORD: TypeAdapter[ConversationRecord | None] = TypeAdapter(ConversationRecord | None)


class Version(NamedTuple):
    record: ConversationRecord | None
    # The sequence of the record, or a higher one that is erased. 0 for a conversation that was never stored.
    position: int
    user: str | None = None


async def read_stored_record(ledger: AsyncLedger, context: str) -> ConversationRecord | None:
    entry = await newest(ledger, context, _RECORD_KEY)
    return None if entry is None else _RECORD.validate_python(await read_json(ledger, entry))


async def read_version(ledger: AsyncLedger, context: str) -> Version:
    # In the other order, a record could get the position of its own deletion.
    erased = await last_erased(ledger, context)
    entry = await newest(ledger, context, _RECORD_KEY)
    if entry is None:
        return Version(None, erased)
    record = _RECORD.validate_python(await read_json(ledger, entry))
    return Version(record, max(entry.sequence, erased), entry.metadata.get(USER))


async def has_unsaved_messages(ledger: AsyncLedger, context: str, version: Version) -> bool:
    """Tells if messages, or parts of one, follow a version. A save of several appends leaves them if it breaks off."""
    async with aclosing(read_backwards(ledger, context, after=version.position, expected=2)) as entries:
        async for entry in entries:
            if entry.key.startswith((message_key(""), PARTS_KEY_PREFIX)):
                return True
    return False


async def replace_version(
    ledger: AsyncLedger,
    context: str,
    replaced: Version,
    record: ConversationRecord | None,
    messages: Sequence[NewEntry] = (),
    user: str | None = None,
) -> int | None:
    """Appends messages and a version, and returns its sequence, or None if another writer came first."""
    payload = json_value(_RECORD, record)
    # A fork takes its user from the newest version. After a deletion, the id may become another person's.
    metadata = {} if record is None else user_metadata(user or replaced.user)
    version = NewEntry(_RECORD_KEY, payload, metadata=metadata, idempotency_key=f"after:{replaced.position}")
    try:
        *appended, receipt = await ledger.put_batch(context, [*messages, version])
    except LedgerError as error:
        if error.reason != "IDEMPOTENCY_KEY_REUSED":
            raise
        return None
    # The ledger answers any retry of an erased entry as a duplicate, whatever its contents.
    if receipt.duplicate and any(
        entry.erased for entry in await ledger.last(context, before=receipt.sequence + 1, limit=1)
    ):
        for message in appended:
            await ledger.erase_value(context, message, reason="message of a deleted conversation")
        return None
    return receipt.sequence
