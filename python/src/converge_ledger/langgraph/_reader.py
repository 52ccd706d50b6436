"""Reads checkpoints with their values and writes."""

from collections.abc import AsyncGenerator, Mapping
from contextlib import aclosing
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple, PendingWrite

from converge_ledger import Entry, LedgerError

from ._channel_forms import live_form
from ._channel_values import ChannelValues
from ._checkpoints import all_checkpoints_of, checkpoints_of, find_checkpoint, id_of_entry, is_erased
from ._filter import matches_filter
from ._joins import joins_of
from ._layout import CHECKPOINT_KEY_PREFIX, Namespace, Stored, Thread, UnreadableThreadError, read_stored
from ._lost_history import check_subgraph_state
from ._piece_cache import ErasedPieceError
from ._shared_budget import ReadBudget
from ._stranded import is_stranded, newest_unstranded
from ._versions import live_checkpoint
from ._writer import Writer
from ._writes import read_writes


def config_of(stored: Stored, checkpoint_id: str) -> RunnableConfig:
    place = {"thread_id": stored["thread_id"], "checkpoint_ns": stored["checkpoint_ns"]}
    return {"configurable": {**place, "checkpoint_id": checkpoint_id}}


class Reader:
    def __init__(self, values: ChannelValues, writer: Writer) -> None:
        self._values = values
        self._writer = writer

    async def get(self, namespace: Namespace, checkpoint_id: str) -> tuple[CheckpointTuple | None, int]:
        """Returns a checkpoint and its sequence, or 0. An empty id means the newest checkpoint."""
        entry, writes = await self._find(namespace, checkpoint_id)
        while entry is not None:
            if found := await self._load(namespace, entry, {}, writes, offers_lists=True):
                return found, entry.sequence
            entry, writes = None if checkpoint_id else await newest_unstranded(namespace), None
        return None, 0

    async def matching(
        self,
        thread: Thread,
        checkpoint_ns: str | None,
        checkpoint_id: str,
        before: str,
        wanted: Mapping[str, Any],
        is_replay: bool,
    ) -> AsyncGenerator[CheckpointTuple]:
        later_parent_id = ""
        async with aclosing(_entries_of(thread, checkpoint_ns, checkpoint_id)) as entries:
            async for entry in entries:
                is_later = before and id_of_entry(entry) >= before
                if is_later and is_replay:
                    later_parent_id = entry.metadata.get("parent", "")
                if is_later or checkpoint_id not in ("", id_of_entry(entry)):
                    continue
                # The lists of old checkpoints would displace those that a running graph shares.
                if found := await self._load(thread, entry, wanted, None, offers_lists=False):
                    check_subgraph_state(thread, later_parent_id, id_of_entry(entry))
                    later_parent_id = ""
                    yield found
        check_subgraph_state(thread, later_parent_id, "")

    async def _find(self, namespace: Namespace, checkpoint_id: str) -> tuple[Entry | None, list[PendingWrite] | None]:
        """Returns the entry of a checkpoint, with its writes if they are known already."""
        if checkpoint_id:
            return await find_checkpoint(namespace, checkpoint_id), None
        if own := await self._writer.read_own_newest(namespace):
            return own, []
        return await self._writer.read_newest(namespace), None

    async def _load(
        self,
        thread: Thread,
        entry: Entry,
        wanted: Mapping[str, Any],
        writes: list[PendingWrite] | None,
        offers_lists: bool,
    ) -> CheckpointTuple | None:
        """Returns None if the metadata does not match, or the checkpoint is stranded or has been erased meanwhile."""
        try:
            stored = await read_stored(thread, entry)
            if not matches_filter(stored["metadata"], wanted):
                return None
            return await self._tuple_of(thread.namespace(stored["checkpoint_ns"]), entry, stored, writes, offers_lists)
        except (UnreadableThreadError, LedgerError) as error:
            if await is_erased(thread, entry):
                return None
            name = entry.key.removeprefix(CHECKPOINT_KEY_PREFIX)
            namespace = Namespace(thread.ledger, thread.serde, thread.context, name)
            if isinstance(error, ErasedPieceError) and await is_stranded(namespace, entry):
                return None
            raise

    async def _tuple_of(
        self, namespace: Namespace, entry: Entry, stored: Stored, writes: list[PendingWrite] | None, offers_lists: bool
    ) -> CheckpointTuple:
        checkpoint = stored["checkpoint"]
        if writes is None:
            writes = await read_writes(namespace, self._values.pieces, checkpoint["id"])
        values = checkpoint["channel_values"]
        budget = ReadBudget()
        for channel, keys in stored["values"].items():
            values[channel] = await self._values.read(namespace, keys, budget)
        checkpoint["channel_values"] = {channel: live_form(channel, value) for channel, value in values.items()}
        self._values.chains.note_channels(namespace, checkpoint, stored["metadata"])
        self._writer.remember(namespace, entry.sequence, stored, joins_of(checkpoint), offers_lists)
        parent_id = entry.metadata.get("parent")
        parent = config_of(stored, parent_id) if parent_id else None
        config = config_of(stored, checkpoint["id"])
        return CheckpointTuple(config, live_checkpoint(stored), stored["metadata"], parent, writes)


async def _entries_of(thread: Thread, checkpoint_ns: str | None, checkpoint_id: str) -> AsyncGenerator[Entry]:
    if checkpoint_ns is None:
        for each in await all_checkpoints_of(thread):
            yield each
    elif not checkpoint_id:
        async with aclosing(checkpoints_of(thread.namespace(checkpoint_ns))) as entries:
            async for each in entries:
                yield each
    elif entry := await find_checkpoint(thread.namespace(checkpoint_ns), checkpoint_id):
        yield entry
