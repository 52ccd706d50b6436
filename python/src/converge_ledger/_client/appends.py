"""Appends of single entries and of batches."""

from collections.abc import Sequence
from operator import attrgetter

from .._wire.append_queue import AppendQueue
from .._wire.protobuf import Message
from .._wire.schemas import APPEND_BATCH
from .._wire.transport import Transport
from .acknowledged import AcknowledgedSequences
from .arguments import checked_number, checked_text
from .cause import Cause
from .entry import Receipt, read_receipt
from .new_entry import EncodedEntry, too_large
from .why import confirm_causes

BATCH_ENTRIES_MAX = 1000
BATCH_BYTES_MAX = 8 * 2**20
BATCH_CAUSES_MAX = 4096
_sequence_of = attrgetter("sequence")


class Appender:
    def __init__(self, transport: Transport, acknowledged: AcknowledgedSequences) -> None:
        self._transport = transport
        self._acknowledged = acknowledged
        self._queue = AppendQueue(transport)

    async def append(self, context: str, entry: EncodedEntry, min_copies: int) -> Receipt:
        answer = await self._queue.append(_addressed(entry.message(), context, min_copies))
        receipt = read_receipt(context, answer["entry"], answer.get("duplicate", False), answer.get("durability", {}))
        self._acknowledged.note(context, receipt.sequence)
        return receipt

    async def append_batch(self, context: str, entries: Sequence[EncodedEntry], min_copies: int) -> list[Receipt]:
        if not entries:
            return []
        if (size := sum(entry.size() for entry in entries)) > BATCH_BYTES_MAX:
            raise too_large("BATCH_TOO_LARGE", "entries", size, BATCH_BYTES_MAX, "send fewer, or use put_batch")
        request = _addressed({"entries": [entry.message() for entry in entries]}, context, min_copies)
        answer = await self._transport.call(APPEND_BATCH, request)
        durability = answer.get("durability", {})
        receipts = [
            read_receipt(context, each, each.get("duplicate", False), durability) for each in answer["receipts"]
        ]
        self._acknowledged.note(context, max(map(_sequence_of, receipts)))
        return receipts

    async def confirm_causes(self, causes: Sequence[Cause]) -> None:
        await confirm_causes(self._transport, causes)


def _addressed(request: Message, context: str, min_copies: int) -> Message:
    request["contextId"] = checked_text("context", context)
    if min_copies:
        request["minCopies"] = checked_number("min_copies", min_copies, most=2**32 - 1)
    return request
