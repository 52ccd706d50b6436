"""Copies a thread entry by entry, so that the copy has the same pieces and takes the same space."""

from converge_ledger import Entry, NewEntry
from converge_ledger._adapters.labels import LABELS
from converge_ledger._adapters.moved import MOVED
from converge_ledger._adapters.user import USER

from ._channel_values import ChannelValues
from ._checkpoints import all_checkpoints_of, id_of_entry
from ._histories import Histories
from ._layout import (
    CHECKPOINT_KEY_PREFIX,
    STEP_RECORD_KEY,
    Thread,
    entry_of,
    read_serialized,
    read_stored,
    serialize,
    step_record_entry,
)

_TIME = "time"
"""The name of the metadata with the time of the original entry."""
_KEY_PREFIXES = (CHECKPOINT_KEY_PREFIX, "id:", "value:", "write:", STEP_RECORD_KEY)
_METADATA_NAMES = ("id", "parent", "newest", "task", "idx", "channel", "path", "call", _TIME, MOVED, USER, LABELS)
_BATCH_BYTES_MAX = 4 * 1024 * 1024


async def copy_thread(source: Thread, target: Thread, target_id: str, values: ChannelValues) -> None:
    if await all_checkpoints_of(target):
        raise ValueError(f"the thread {target_id!r:.200} has checkpoints: copy to another id, or call delete_thread")
    await check_histories(source, values)
    batch: list[NewEntry] = []
    size = 0
    async for entry in source.ledger.get(source.context):
        if not entry.key.startswith(_KEY_PREFIXES):
            continue
        if _is_checkpoint(entry):
            stored = {**await read_stored(source, entry), "thread_id": target_id}
            serialized = serialize(source.serde, "the metadata of the checkpoint", stored)
        else:
            serialized = await read_serialized(source, entry)
        metadata = {name: entry.metadata[name] for name in _METADATA_NAMES if name in entry.metadata}
        metadata.setdefault(_TIME, entry.time.isoformat())
        if MOVED in metadata:
            # The copy is in no database.
            metadata[MOVED] = "copy"
        if entry.key == STEP_RECORD_KEY:
            batch.append(step_record_entry(serialized[1], metadata))
        else:
            batch.append(entry_of(entry.key, serialized, metadata))
        size += len(serialized[1])
        if size >= _BATCH_BYTES_MAX:
            await target.ledger.put_batch(target.context, batch)
            batch, size = [], 0
    if batch:
        await target.ledger.put_batch(target.context, batch)


def _is_checkpoint(entry: Entry) -> bool:
    return entry.key.startswith(CHECKPOINT_KEY_PREFIX) and id_of_entry(entry) != ""


async def check_histories(source: Thread, values: ChannelValues) -> None:
    """The copy has no erasure records, so its readers could not tell that writes of a `DeltaChannel` are missing."""
    for entry in {each.key: each for each in reversed(await all_checkpoints_of(source))}.values():
        stored = await read_stored(source, entry)
        if channels := list(stored["metadata"].get("counters_since_delta_snapshot", ())):
            await Histories(values).read(source.namespace(stored["checkpoint_ns"]), id_of_entry(entry), channels)
