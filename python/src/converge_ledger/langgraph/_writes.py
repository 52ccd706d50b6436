"""
What tasks have written since a checkpoint: one entry for each write. LangGraph takes a task with any write for done,
and a crash can come between the batches of a large call. So the metadata `call` names the call and its size.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from langgraph.checkpoint.base import WRITES_IDX_MAP, PendingWrite

from converge_ledger import Entry, NewEntry

from ._channel_forms import live_form, stored_form
from ._layout import Namespace, deserialize, entry_of, key_of, random_name, read_serialized, serialize


class Write(NamedTuple):
    task: str
    idx: int
    path: str
    channel: str
    value: Any


def write_entries(
    namespace: Namespace, checkpoint_id: str, task: str, path: str, writes: Sequence[tuple[str, Any]]
) -> list[NewEntry]:
    indexed = [
        Write(task, WRITES_IDX_MAP.get(channel, at), path, channel, value) for at, (channel, value) in enumerate(writes)
    ]
    return call_entries(namespace, checkpoint_id, indexed)


def call_entries(namespace: Namespace, checkpoint_id: str, writes: Sequence[Write]) -> list[NewEntry]:
    """The writes count only if all of them are stored."""
    key = key_of("write", namespace, checkpoint_id)
    call = f"{random_name()}/{len(writes)}"
    return [
        entry_of(
            key,
            serialize(namespace.serde, f"the value of channel {channel!r}", stored_form(channel, value)),
            {"task": task, "idx": str(idx), "channel": channel, "path": path, "call": call},
        )
        for task, idx, path, channel, value in writes
    ]


async def read_writes(
    namespace: Namespace, checkpoint_id: str, channels: Collection[str] | None = None
) -> list[PendingWrite]:
    entries = namespace.ledger.get(namespace.context, key=key_of("write", namespace, checkpoint_id))
    return await writes_in(namespace, [entry async for entry in entries], channels)


async def writes_in(
    namespace: Namespace, entries: Sequence[Entry], channels: Collection[str] | None
) -> list[PendingWrite]:
    writes: list[PendingWrite] = []
    for (task, _), entry in counted_writes(entries).items():
        channel = entry.metadata.get("channel", "")
        if channels is None or channel in channels:
            value = deserialize(namespace, entry.key, await read_serialized(namespace, entry))
            writes.append((task, channel, live_form(channel, value)))
    return writes


def counted_writes(entries: Sequence[Entry]) -> dict[tuple[str, int], Entry]:
    """
    Returns the writes in order, by task and index. Of writes with one task and index the first counts; of errors and
    the like, with a negative index, the last.
    """
    counted: dict[tuple[str, int], Entry] = {}
    for entry in _of_whole_calls(entries):
        place = entry.metadata.get("task", ""), int(entry.metadata.get("idx", "0"))
        if place[1] < 0 or place not in counted:
            counted[place] = entry
    return dict(sorted(counted.items(), key=lambda item: (item[1].metadata.get("path", ""), item[0])))


def _of_whole_calls(entries: Sequence[Entry]) -> Iterator[Entry]:
    calls: dict[str, list[Entry]] = {}
    for entry in entries:
        call = entry.metadata.get("call", "")
        found = calls.setdefault(call, [])
        found.append(entry)
        if call.endswith(f"/{len(found)}"):
            yield from found
