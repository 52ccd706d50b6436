"""
What tasks have written since a checkpoint: one entry for each write. LangGraph takes a task with any write for done,
and a crash can come between the batches of a large call. So the metadata `call` names the call and its size.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any

from langgraph.checkpoint.base import WRITES_IDX_MAP, PendingWrite

from converge_ledger import Entry, NewEntry

from ._channel_forms import live_form, stored_form
from ._layout import Namespace, deserialize, entry_of, key_of, random_name, read_serialized, serialize


def write_entries(
    namespace: Namespace, checkpoint_id: str, task: str, path: str, writes: Sequence[tuple[str, Any]]
) -> list[NewEntry]:
    key = key_of("write", namespace, checkpoint_id)
    call = f"{random_name()}/{len(writes)}"
    return [
        entry_of(
            key,
            serialize(namespace.serde, f"the value of channel {channel!r}", stored_form(channel, value)),
            {"task": task, "idx": str(WRITES_IDX_MAP.get(channel, at)), "channel": channel, "path": path, "call": call},
        )
        for at, (channel, value) in enumerate(writes)
    ]


async def read_writes(
    namespace: Namespace, checkpoint_id: str, channels: Collection[str] | None = None
) -> list[PendingWrite]:
    entries = namespace.ledger.get(namespace.context, key=key_of("write", namespace, checkpoint_id))
    return await writes_in(namespace, [entry async for entry in entries], channels)


async def writes_in(
    namespace: Namespace, entries: Sequence[Entry], channels: Collection[str] | None
) -> list[PendingWrite]:
    """Of writes with one task and index the first counts; of errors and the like, with a negative index, the last."""
    counted: dict[tuple[str, int], Entry] = {}
    for entry in _of_whole_calls(entries):
        place = entry.metadata.get("task", ""), int(entry.metadata.get("idx", "0"))
        if place[1] < 0 or place not in counted:
            counted[place] = entry
    writes: list[PendingWrite] = []
    for (task, _), entry in sorted(counted.items(), key=lambda item: (item[1].metadata.get("path", ""), item[0])):
        channel = entry.metadata.get("channel", "")
        if channels is None or channel in channels:
            value = deserialize(namespace, entry.key, await read_serialized(namespace, entry))
            writes.append((task, channel, live_form(channel, value)))
    return writes


def _of_whole_calls(entries: Sequence[Entry]) -> Iterator[Entry]:
    calls: dict[str, list[Entry]] = {}
    for entry in entries:
        call = entry.metadata.get("call", "")
        found = calls.setdefault(call, [])
        found.append(entry)
        if call.endswith(f"/{len(found)}"):
            yield from found
