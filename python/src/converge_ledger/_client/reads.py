"""Reads the entries of a context, one page at a time."""

import dataclasses
from collections.abc import AsyncGenerator
from dataclasses import dataclass

from .._errors import LedgerError
from .._wire.protobuf import Message
from .._wire.retry import logger
from .._wire.schemas import GET, READ_ANY, READ_HOME
from .._wire.transport import Transport
from .acknowledged import AcknowledgedSequences
from .arguments import checked_number, checked_text, optional_text
from .entry import Entry, read_entry

_PAGE_BYTES = 4 * 2**20
_LIMIT_MAX = 2**32 - 1


@dataclass(frozen=True, slots=True)
class Range:
    context: str
    key: str | None = None
    after: int = 0
    before: int | None = None
    limit: int | None = None
    newest_first: bool = False
    min_sequence: int | None = None
    any_replica: bool = False


def resume_token(sequence: int, content_hash: bytes) -> bytes:
    """Returns the cursor after an entry. The server refuses it if another history has taken the entry's place."""
    return sequence.to_bytes(8, "big") + content_hash[:8]


def is_behind(error: LedgerError) -> bool:
    """Tells if only the replica that answered lacks the cursor's entry."""
    return error.reason == "SEQUENCE_ABOVE_HEAD" and error.sequence is None


class Reader:
    def __init__(self, transport: Transport, acknowledged: AcknowledgedSequences) -> None:
        self._transport = transport
        self._acknowledged = acknowledged

    async def entries(self, wanted: Range) -> AsyncGenerator[Entry]:
        """Raises HISTORY_REPLACED if a restore replaces the entries between two pages."""
        if self._acknowledged.is_doubted(checked_text("context", wanted.context)):
            await self._settle_doubt(wanted.context)
        request = self._first_request(wanted)
        left = None if wanted.limit is None else checked_number("limit", wanted.limit)
        # To the server a bound of 0 means none.
        if wanted.before == 0:
            return
        last: Entry | None = None
        while left != 0:
            page = await self._page({**request, "limit": min(left or 0, _LIMIT_MAX)})
            entries = [read_entry(wanted.context, each, Entry) for each in page.get("entries", ())]
            if wanted.newest_first and last is not None:
                await self._check_history(request, last)
            for entry in entries:
                yield entry
            if not entries or not page.get("more"):
                return
            left = None if left is None else left - len(entries)
            last = entries[-1]
            if wanted.newest_first:
                request["beforeSequence"] = last.sequence
            else:
                request["resumeToken"] = page["resumeToken"]

    def _first_request(self, wanted: Range) -> Message:
        context = wanted.context
        min_sequence = self._acknowledged.of(context) if wanted.min_sequence is None else wanted.min_sequence
        return {
            "contextId": context,
            "key": optional_text("key", wanted.key),
            "afterSequence": checked_number("after", wanted.after),
            "beforeSequence": 0 if wanted.before is None else checked_number("before", wanted.before),
            "minSequence": checked_number("min_sequence", min_sequence),
            "maxBytes": _PAGE_BYTES,
            "newestFirst": bool(wanted.newest_first),
            "read": READ_ANY if wanted.any_replica else READ_HOME,
        }

    async def _page(self, request: Message) -> Message:
        try:
            return await self._transport.call(GET, request)
        except LedgerError as error:
            if is_behind(error) and request["read"] == READ_ANY:
                return await self._page({**request, "read": READ_HOME})
            awaited = request["minSequence"]
            if not awaited or awaited != self._acknowledged.of(request["contextId"]):
                raise
            if error.reason == "MIN_SEQUENCE_NOT_REACHED":
                # The caller is told once; later reads go on with the entries that exist.
                self._acknowledged.lost(request["contextId"], error.sequence or 0)
                remedy = "read again: if a restore has lost that entry, the next read does not wait for it"
                message = f"the read has waited in vain for entry {awaited}, this client's last append; {remedy}"
                raise dataclasses.replace(error, message=message, remedy=remedy) from error
            if error.code == "DEADLINE_EXCEEDED":
                self._acknowledged.set_doubted(request["contextId"], True)
            raise

    async def _settle_doubt(self, context: str) -> None:
        """A slow network and a lost entry end in the same timeout. A read that does not wait tells them apart."""
        awaited = self._acknowledged.of(context)
        request = {"contextId": context, "afterSequence": max(awaited - 1, 0), "limit": 1, "read": READ_HOME}
        page = await self._transport.call(GET, request)
        self._acknowledged.set_doubted(context, False)
        if not page.get("entries"):
            self._acknowledged.lost(context, 0)
            logger.warning("entry %d of %r, this client's last append, is gone, as after a restore", awaited, context)

    async def _check_history(self, request: Message, last: Entry) -> None:
        """A page belongs to the history of the page before if the cursor of that page is still good afterwards."""
        token = resume_token(last.sequence, last.content_hash)
        bounds = {"resumeToken": token, "beforeSequence": last.sequence + 1, "newestFirst": False, "limit": 1}
        await self._page({**request, **bounds})
