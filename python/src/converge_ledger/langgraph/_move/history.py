"""A thread as both sides of a move show it."""

from abc import ABC, abstractmethod
from collections.abc import Collection, Sequence
from typing import Any, NamedTuple
from uuid import UUID

from langgraph.checkpoint.base import Checkpoint, CheckpointMetadata
from langgraph.checkpoint.serde.types import TASKS

from .._writes import Write

BATCH_BYTES = 1024 * 1024
"""A side stores what was added once it has this size."""
Slot = tuple[str, int]
"""The task and the index of a write."""
_SECONDS_FROM_1582_TO_1970 = 12_219_292_800


class Place(NamedTuple):
    """Places sort by time, so a parent comes before its children."""

    checkpoint_id: str
    namespace: str
    """`checkpoint_ns` as a part of keys."""

    def is_after(self, time: float) -> bool | None:
        """Returns None for an id that LangGraph has not made. Its own are UUIDs of version 6, which have a time."""
        try:
            parsed = UUID(self.checkpoint_id)
        except ValueError:
            return None
        ticks = int(parsed.hex[:12] + parsed.hex[13:16], 16)
        return ticks / 10**7 - _SECONDS_FROM_1582_TO_1970 > time if parsed.version == 6 else None


class Saved(NamedTuple):
    checkpoint_ns: str
    parent_id: str
    checkpoint: Checkpoint
    metadata: CheckpointMetadata


class History(ABC):
    """One thread on one side. It loads one checkpoint at a time, since each can have all messages before it."""

    parents: dict[Place, str]
    """Each checkpoint with the id of its parent, or an empty text."""

    @abstractmethod
    async def saved(self, place: Place) -> Saved: ...

    @abstractmethod
    def slots(self, place: Place) -> Collection[Slot]: ...

    @abstractmethod
    async def write(self, place: Place, slot: Slot) -> Write: ...

    @abstractmethod
    def has_lost(self, place: Place) -> bool:
        """Tells if a checkpoint that only the other side has was deleted or pruned here."""

    @abstractmethod
    def has_lost_writes(self, place: Place) -> bool:
        """Likewise for the writes of a checkpoint that both sides have."""

    @abstractmethod
    async def add(self, place: Place, saved: Saved | None, writes: Sequence[Write]) -> None:
        """Adds a checkpoint with its writes, or only writes. A write with a negative index replaces the stored one."""

    @abstractmethod
    async def step_record(self) -> bytes:
        """Returns the record that a prune in the ledger has kept of the steps, or no bytes."""

    @abstractmethod
    def add_step_record(self, record: bytes) -> None: ...

    @abstractmethod
    async def finish(self) -> None:
        """Stores the rest of what was added."""


def with_pending_sends(checkpoint: Any, sends: Sequence[Any] = ()) -> Checkpoint:
    """Before version 4, packets were kept outside the channels. Moves them as LangGraph does when it reads them."""
    if checkpoint.get("v", 4) < 4 and (sends := checkpoint.pop("pending_sends", None) or sends):
        checkpoint["channel_values"][TASKS] = list(sends)
        checkpoint["channel_versions"][TASKS] = max(checkpoint["channel_versions"].values(), default=1)
    migrated: Checkpoint = checkpoint
    return migrated
