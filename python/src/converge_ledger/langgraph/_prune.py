"""
Erases the entries of a thread that its newest checkpoints do not need. The other entries stay where they are: without
conditional writes, a copy could hide a checkpoint that is appended at the same time, or restore a deleted thread.

A graph that continues the newest checkpoint needs only kept entries and later ones. A graph that continues an older
checkpoint is protected by the first erasure, the fence: checkpoints from before its record are read and kept, and a
saver that appends after the record stores all values again, or is refused (see `Writer.put`). The same holds for a
subgraph or a write that names the pieces of another checkpoint.

Before it erases, a prune appends the record of the thread's steps, which replaces the records that it has read.
"""

from collections.abc import Awaitable, Callable, Iterable
from datetime import UTC, datetime, timedelta
from itertools import groupby

from converge_ledger._adapters.erase import Confirmations
from converge_ledger._adapters.fence import PRUNE_REASON, Fence

from ._checkpoints import find_checkpoint
from ._layout import Namespace, Thread, count_steps, step_record_entry
from ._needed import IncompleteCheckpointError, NeededEntries
from ._outline import Outline, OutlineEntry
from ._shared_values import SHARED_TYPE
from ._stranded import is_stranded

ABANDONED_AFTER = timedelta(hours=1)
"""Values and parts that nothing names after this time belong to a call that broke off."""
_ATTEMPTS_MAX = 3


async def prune_threads(threads: Iterable[Thread]) -> None:
    """Raises, after all erasures are recorded, if a node has not confirmed one."""
    confirmations = Confirmations()
    for thread in threads:
        for attempt in range(1, _ATTEMPTS_MAX + 1):
            try:
                await _prune(thread, confirmations)
                break
            except IncompleteCheckpointError:
                # Another prune may be about to erase the checkpoint, or its writer to store it again.
                if attempt == _ATTEMPTS_MAX:
                    raise
    confirmations.require_all()


async def _prune(thread: Thread, confirmations: Confirmations) -> None:
    async def erase(first: int, last: int) -> None:
        erasure = await thread.ledger.erase(thread.context, range(first, last + 1), reason=PRUNE_REASON)
        confirmations.add(thread.context, erasure)

    outline, needed = await _read_newest(thread, erase)
    end = outline.end
    await _add_dependencies(outline, needed, end)
    if not any(_is_obsolete(outline, needed, entry) for entry in outline.entries):
        return
    if await _record_steps(outline):
        needed.drop_step_records()

    fence = _fence_of(outline, needed)
    for sequence in sorted(fence):
        await erase(sequence, sequence)
    await outline.read_on()
    for namespace in outline.namespaces.values():
        for checkpoint in namespace.checkpoints.values():
            if checkpoint.sequence > end:
                await needed.add(checkpoint)
    await _add_dependencies(outline, needed, end)

    entries = [entry for entry in outline.entries if entry.sequence <= end and entry.sequence not in fence]
    # From the end, so that a checkpoint is erased before its values and before the writes of its ancestors.
    for is_obsolete, run in groupby(reversed(entries), lambda entry: _is_obsolete(outline, needed, entry)):
        if is_obsolete:
            sequences = [entry.sequence for entry in run]
            await erase(sequences[-1], sequences[0])


async def _read_newest(thread: Thread, erase: Callable[[int, int], Awaitable[None]]) -> tuple[Outline, NeededEntries]:
    """Begins again if one of the newest checkpoints is stranded, or another prune erases it meanwhile."""
    while True:
        outline = Outline(thread)
        await outline.read_on()
        needed = NeededEntries(outline)
        for namespace in outline.namespaces.values():
            newest = namespace.checkpoints.get(namespace.newest_id)
            if newest is None or await needed.add_if_complete(newest):
                continue
            if await _is_stranded(thread, newest):
                await erase(newest.sequence, newest.sequence)
            else:
                # Raises, unless another prune has erased it.
                await NeededEntries(outline).add(newest)
            break
        else:
            return outline, needed


async def _is_stranded(thread: Thread, checkpoint: OutlineEntry) -> bool:
    namespace = Namespace(thread.ledger, thread.serde, thread.context, checkpoint.namespace)
    entry = await find_checkpoint(namespace, checkpoint.checkpoint_id)
    return entry is not None and entry.sequence == checkpoint.sequence and await is_stranded(namespace, entry)


async def _add_dependencies(outline: Outline, needed: NeededEntries, end: int) -> None:
    """Adds what the kept checkpoints, and the entries after `end`, need elsewhere in the thread."""
    await needed.add_subgraph_states()
    needed.add_users()
    for entry in outline.entries:
        is_shared_write = entry.kind == "write" and entry.metadata.get("type") == SHARED_TYPE
        if is_shared_write and (entry.sequence > end or not _is_obsolete(outline, needed, entry)):
            await needed.add_pieces_of(entry)


async def _record_steps(outline: Outline) -> bool:
    """Returns False if no record is stored: the server cannot read the steps, or the thread is deleted by now."""
    ledger, context = outline.thread.ledger, outline.thread.context
    fence = Fence(ledger, context, outline.entries[-1].sequence)
    record = (await ledger.step_record(context)).encode()
    earlier = [entry.metadata.get("steps", "") for entry in outline.entries if entry.kind == "steps"]
    if not record or any(each.isdecimal() and int(each) > count_steps(record) for each in earlier):
        return False
    return await fence.keeps(await ledger.put_batch(context, [step_record_entry(record)]))


def _fence_of(outline: Outline, needed: NeededEntries) -> set[int]:
    """
    Returns the sequences of the checkpoints to erase first: the oldest one, and those that a writer with a slow clock
    has overtaken. One of these would become the newest if a prune broke off after erasing later entries.
    """
    obsolete = [entry for entry in outline.entries if entry.kind == "checkpoint" and entry not in needed]
    overtaken = [entry for entry in obsolete if entry.checkpoint_id > outline.namespaces[entry.namespace].newest_id]
    return {entry.sequence for entry in obsolete[:1] + overtaken}


def _is_obsolete(outline: Outline, needed: NeededEntries, entry: OutlineEntry) -> bool:
    """Entries can be stored before their checkpoint, so an entry that is not needed yet may have to stay."""
    if entry in needed:
        return False
    namespace = outline.namespaces[entry.namespace]
    match entry.kind:
        case "checkpoint" | "steps":
            return True
        case "write":
            return entry.checkpoint_id in namespace.checkpoints or entry.checkpoint_id < namespace.newest_id
        case "id" | "value":
            return entry.sequence < namespace.last_sequence or _is_abandoned(entry)
        case "parts":
            owner = outline.part_owners.get(entry.key)
            if owner is None:
                return _is_abandoned(entry)
            return owner.kind != "parts" and _is_obsolete(outline, needed, owner)
        case "foreign":
            return False


def _is_abandoned(entry: OutlineEntry) -> bool:
    return datetime.now(UTC) - entry.time > ABANDONED_AFTER
