"""
A branch that runs during a prune can append a checkpoint whose values or ancestors the prune erases. Its saver then
stores it again or takes it back, unless its process dies first. Such a *stranded* checkpoint was never acknowledged,
and counts as absent.
"""

from collections.abc import AsyncGenerator
from contextlib import aclosing
from itertools import chain

from converge_ledger import Entry
from converge_ledger._adapters.erase import ERASURE_KEY, erased_range_of, is_erasure_record
from converge_ledger._adapters.fence import PRUNE_REASON, is_late_write_record

from ._checkpoints import checkpoints_of, find_checkpoint
from ._layout import Namespace, Stored, Thread, read_stored


async def is_stranded(namespace: Namespace, entry: Entry) -> bool:
    records = [record async for record in erasures_of(namespace)]
    # What a person has erased must not pass unnoticed.
    if not records or records[-1].sequence > entry.sequence or not all(map(is_prune, records)):
        return False
    stored = await read_stored(namespace, entry)
    for key in chain.from_iterable(stored["values"].values()):
        if not await namespace.ledger.last(namespace.context, key=key, limit=1):
            return True
    parent_id = entry.metadata.get("parent")
    return parent_id is not None and needs_parent(stored) and not await find_checkpoint(namespace, parent_id)


async def newest_unstranded(namespace: Namespace) -> Entry | None:
    async with aclosing(checkpoints_of(namespace)) as entries:
        async for entry in entries:
            if not await is_stranded(namespace, entry):
                return entry
    return None


def needs_parent(stored: Stored) -> bool:
    """Tells if a `DeltaChannel` that has been written to has no snapshot in the checkpoint."""
    checkpoint = stored["checkpoint"]
    return any(
        each in checkpoint["channel_versions"]
        and not (each in checkpoint["channel_values"] or each in stored["values"])
        for each in stored["metadata"].get("counters_since_delta_snapshot") or ()
    )


async def erasures_of(thread: Thread, after: int = 0) -> AsyncGenerator[Entry]:
    """Yields the erasure records since the thread's id was last deleted, the newest first."""
    async with aclosing(thread.ledger.get(thread.context, key=ERASURE_KEY, after=after, newest_first=True)) as records:
        async for record in records:
            if not is_erasure_record(record) or is_late_write_record(record):
                continue
            if not is_prune(record) and erased_range_of(record) == range(1, record.sequence):
                return
            yield record


def is_prune(record: Entry) -> bool:
    return bool(record.json().get("reason") == PRUNE_REASON)
