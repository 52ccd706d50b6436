"""
The entries that reading some checkpoints needs: their own, their values and writes, and the ancestors from which a
`DeltaChannel` is rebuilt.
"""

from contextlib import suppress
from itertools import chain

from langgraph.checkpoint.serde.types import TASKS

from converge_ledger import Entry, LedgerError
from converge_ledger._adapters.user import USER

from ._layout import Namespace, Stored, UnreadableThreadError, key_of, read_serialized, read_stored
from ._outline import Outline, OutlineEntry
from ._shared_values import shared_keys


class IncompleteCheckpointError(UnreadableThreadError):
    """A checkpoint that is to be kept needs an erased entry."""


class NeededEntries:
    def __init__(self, outline: Outline) -> None:
        self._outline = outline
        # Of checkpoints, which share their key.
        self._sequences: set[int] = set()
        self._keys: set[str] = set()
        # Sequences of checkpoints, each with a channel whose history up to that checkpoint is kept.
        self._histories: set[tuple[int, str]] = set()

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
        found = await self._entry_of(entry)
        if found is None:
            raise self._incomplete(entry, f"entry {entry.sequence}")
        stored = await read_stored(thread, found)
        self._sequences.add(entry.sequence)
        self._keys.add(key_of("id", namespace, entry.checkpoint_id))
        self._keys.add(key_of("write", namespace, entry.checkpoint_id))
        for key in chain.from_iterable(stored["values"].values()):
            if key not in self._outline.keys:
                raise self._incomplete(entry, f"the entry {key}")
            self._keys.add(key)
        # Before format 4, what was sent to nodes was kept only among the writes of the parent.
        has_sends = TASKS in self._outline.namespaces[entry.namespace].first_write_ids
        if stored["checkpoint"]["v"] < 4 and "parent" in entry.metadata and has_sends:
            self._keys.add(key_of("write", namespace, entry.metadata["parent"]))
        return stored

    async def _entry_of(self, entry: OutlineEntry) -> Entry | None:
        thread, sequence = self._outline.thread, entry.sequence
        found = await thread.ledger.last(thread.context, key=entry.key, after=sequence - 1, before=sequence + 1)
        return found[0] if found else None

    def _incomplete(self, checkpoint: OutlineEntry, missing: str) -> IncompleteCheckpointError:
        return IncompleteCheckpointError(
            f"{self._outline.thread.context} cannot be pruned: checkpoint {checkpoint.checkpoint_id} needs {missing}, "
            "which is erased: run the graph from an earlier checkpoint_id, or call delete_thread"
        )
