"""
The entries that reading some checkpoints needs: their own, their values and writes, and the ancestors from which a
`DeltaChannel` is rebuilt.
"""

from bisect import bisect_left
from contextlib import suppress
from itertools import chain

from langgraph.checkpoint.serde.types import TASKS

from converge_ledger import Entry, LedgerError
from converge_ledger._adapters.names import id_of
from converge_ledger._adapters.user import USER

from ._layout import (
    STEP_RECORD_KEY,
    Namespace,
    Stored,
    UnreadableThreadError,
    keeps_state,
    key_of,
    read_serialized,
    read_stored,
)
from ._outline import Outline, OutlineEntry
from ._shared_values import shared_keys


class IncompleteCheckpointError(UnreadableThreadError):
    """A checkpoint that is to be kept needs an erased entry."""


class NeededEntries:
    def __init__(self, outline: Outline) -> None:
        self._outline = outline
        # Of checkpoints, which share their key.
        self._sequences: set[int] = set()
        self._keys = {STEP_RECORD_KEY}
        # Sequences of checkpoints, each with a channel whose history up to that checkpoint is kept.
        self._histories: set[tuple[int, str]] = set()
        # The ids before which a run from a kept checkpoint looks for the states of subgraphs.
        self._replay_bounds: set[str] = set()
        self._stored: dict[int, Stored] = {}

    @property
    def size(self) -> int:
        """The number of checkpoints."""
        return len(self._sequences)

    def __contains__(self, entry: OutlineEntry) -> bool:
        return entry.sequence in self._sequences or entry.key in self._keys

    async def add(self, checkpoint: OutlineEntry) -> bool:
        """Returns False if the checkpoint has been erased since the outline was read, as by another prune."""
        try:
            await self._add_with_ancestors(checkpoint)
        except UnreadableThreadError, LedgerError:
            if await self._entry_of(checkpoint):
                raise
            return False
        return True

    async def add_if_complete(self, checkpoint: OutlineEntry) -> bool:
        """Returns False if the checkpoint, or anything that it needs, is erased."""
        with suppress(IncompleteCheckpointError):
            return await self.add(checkpoint)
        return False

    async def add_subgraph_states(self) -> None:
        """
        A run from a checkpoint gives a subgraph with `checkpointer=True` its last state before that checkpoint. Keeps
        that state for each kept checkpoint of the root graph, and the next one, whose parent shows that none between
        them is missing.
        """
        for name, namespace in self._outline.namespaces.items():
            if not keeps_state(id_of(name) or name):
                continue
            ids = sorted(namespace.checkpoints)
            for following in {bisect_left(ids, bound) for bound in self._replay_bounds}:
                for checkpoint_id in ids[max(following - 1, 0) : following + 1]:
                    await self.add_if_complete(namespace.checkpoints[checkpoint_id])

    def drop_step_records(self) -> None:
        """Call it once a newer record is stored."""
        self._keys.discard(STEP_RECORD_KEY)

    async def add_pieces_of(self, write: OutlineEntry) -> None:
        """Keeps the pieces of a write that is a shared value, unless the write has been erased meanwhile."""
        thread = self._outline.thread
        try:
            if found := await self._entry_of(write):
                _, payload = await read_serialized(thread, found)
                # A malformed write needs no pieces.
                with suppress(UnreadableThreadError):
                    self._keys.update(shared_keys(thread, write.key, payload))
        except LedgerError:
            if await self._entry_of(write):
                raise

    def add_users(self) -> None:
        """Keeps the last mark of each user, whose words may be in a checkpoint that names nobody or somebody else."""
        marks = (entry for entry in self._outline.entries if entry.kind == "id" and USER in entry.metadata)
        keys = {mark.metadata[USER]: mark.key for mark in marks}
        self._keys.update(keys.values())

    async def _add_with_ancestors(self, checkpoint: OutlineEntry) -> None:
        entry, stored = checkpoint, await self._add_one(checkpoint)
        # LangGraph counts the steps of every DeltaChannel that has no snapshot in the checkpoint.
        channels = list(stored["metadata"].get("counters_since_delta_snapshot") or ())
        while parent_id := entry.metadata.get("parent"):
            channels = [each for each in channels if self._needs_parent(entry, stored, each)]
            if not channels:
                return
            self._histories.update((entry.sequence, each) for each in channels)
            parent = self._outline.namespaces[entry.namespace].checkpoints.get(parent_id)
            if parent is None:
                if stored["checkpoint"]["channel_versions"].keys().isdisjoint(channels):
                    return
                raise self._incomplete(checkpoint, f"its ancestor {parent_id}")
            entry, stored = parent, await self._add_one(parent)

    def _needs_parent(self, entry: OutlineEntry, stored: Stored, channel: str) -> bool:
        checkpoint = stored["checkpoint"]
        has_value = channel in checkpoint["channel_values"] or channel in stored["values"]
        if has_value or (entry.sequence, channel) in self._histories:
            return False
        # Older versions of LangGraph can write to a channel without giving it a version.
        first_id = self._outline.namespaces[entry.namespace].first_write_ids.get(channel, entry.checkpoint_id)
        return channel in checkpoint["channel_versions"] or first_id < entry.checkpoint_id

    async def _add_one(self, entry: OutlineEntry) -> Stored:
        thread = self._outline.thread
        namespace = Namespace(thread.ledger, thread.serde, thread.context, entry.namespace)
        stored = self._stored[entry.sequence] = self._stored.get(entry.sequence) or await self._read(entry)
        self._sequences.add(entry.sequence)
        self._keys.add(key_of("id", namespace, entry.checkpoint_id))
        self._keys.add(key_of("write", namespace, entry.checkpoint_id))
        for key in chain.from_iterable(stored["values"].values()):
            if key not in self._outline.keys:
                raise self._incomplete(entry, f"the entry {key}")
            self._keys.add(key)
        if not entry.namespace:
            self._replay_bounds.add(entry.checkpoint_id)
            # LangGraph replays an update or a fork from its parent.
            if stored["metadata"].get("source") in ("update", "fork") and "parent" in entry.metadata:
                self._replay_bounds.add(entry.metadata["parent"])
        # Before format 4, what was sent to nodes was kept only among the writes of the parent.
        has_sends = TASKS in self._outline.namespaces[entry.namespace].first_write_ids
        if stored["checkpoint"]["v"] < 4 and "parent" in entry.metadata and has_sends:
            self._keys.add(key_of("write", namespace, entry.metadata["parent"]))
        return stored

    async def _read(self, checkpoint: OutlineEntry) -> Stored:
        if found := await self._entry_of(checkpoint):
            return await read_stored(self._outline.thread, found)
        raise self._incomplete(checkpoint, f"entry {checkpoint.sequence}")

    async def _entry_of(self, entry: OutlineEntry) -> Entry | None:
        thread, sequence = self._outline.thread, entry.sequence
        found = await thread.ledger.last(thread.context, key=entry.key, after=sequence - 1, before=sequence + 1)
        return found[0] if found else None

    def _incomplete(self, checkpoint: OutlineEntry, missing: str) -> IncompleteCheckpointError:
        return IncompleteCheckpointError(
            f"{self._outline.thread.context} cannot be pruned: checkpoint {checkpoint.checkpoint_id} needs {missing}, "
            "which is erased: run the graph from an earlier checkpoint_id, or call delete_thread"
        )
