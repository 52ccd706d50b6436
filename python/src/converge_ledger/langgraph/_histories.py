"""
Keeps the histories of `DeltaChannel`s from turn to turn. The saver's own entries extend them, and each use begins with
one read of what others have appended, which shows erasures too.
"""

from collections.abc import Hashable, Sequence
from typing import Any, NamedTuple, cast

from langgraph.checkpoint.base import DeltaChannelHistory, PendingWrite

from converge_ledger import Entry, NewEntry, Receipt

from ._channel_forms import live_form
from ._channel_values import ChannelValues
from ._delta_history import Ancestor, erased_history, read_ancestors
from ._frozen import FrozenMessages, freeze
from ._layout import Namespace, read_stored
from ._recent import Recent
from ._serde.serializer import LedgerSerializer
from ._shared_budget import ReadBudget
from ._steps import Step, Steps, Writes
from ._writes import writes_in

_CACHED_BYTES_MAX = 64 * 1024 * 1024
_FOLLOWED_NAMESPACES_MAX = 8

_Decoded = dict[Hashable, list[tuple[str, str, FrozenMessages]]]
"""Writes with their tasks and channels, or one seed, by the entries that they come from."""


class _Cached(NamedTuple):
    steps: Steps
    decoded: _Decoded
    decoded_bytes: int


class Histories:
    def __init__(self, values: ChannelValues) -> None:
        self._values = values
        # For threads with erasures. The saver's own cache may have erased values; this one is emptied with the steps.
        self._reread_values = ChannelValues()
        # By context and namespace. Whoever uses an item takes it out, so none is shared, or kept after a failure.
        self._cached = Recent[_Cached](_CACHED_BYTES_MAX, lambda each: each.steps.size + each.decoded_bytes)
        # By context, the namespaces that own entries extend.
        self._followed = Recent[list[str]](10_000)

    async def read(
        self, namespace: Namespace, checkpoint_id: str, channels: Sequence[str]
    ) -> dict[str, DeltaChannelHistory]:
        """Raises if a part of the history may be erased. An empty id means the newest checkpoint."""
        cached = self._cached.pop((namespace.context, namespace.name))
        while True:
            if cached is None or not await cached.steps.catch_up():
                cached = await self._begin(namespace)
            target = await cached.steps.find(checkpoint_id) if cached else None
            if cached is None or target is None:
                if checkpoint_id and cached and await cached.steps.has_erasures():
                    raise erased_history(namespace, channels, f"the checkpoint {checkpoint_id}")
                return {channel: {"writes": []} for channel in channels}
            if target.checkpoint.sequence <= cached.steps.end:
                return await self._history_of(namespace, cached, target, channels)
            # The checkpoint has just been stored, maybe with writes of its ancestors.
            checkpoint_id = target.checkpoint.metadata["id"]

    def add_own(
        self,
        context: str,
        entries: Sequence[NewEntry],
        receipts: Sequence[Receipt],
        channels: Sequence[frozenset[str] | None],
    ) -> None:
        """
        Notes a call that has succeeded. Entries after a gap are left to the next read. `channels` tells for each entry
        which channels have a value in its checkpoint.
        """
        for name in self._followed.get((context,)) or ():
            cached = self._cached.pop((context, name))
            # A sequence that is given twice may mean a restore from a backup.
            if cached is None or receipts[0].sequence <= cached.steps.end:
                continue
            for entry, receipt, with_value in zip(entries, receipts, channels, strict=True):
                if receipt.sequence == cached.steps.end + 1:
                    cached.steps.append(_stored_entry(entry, receipt), with_value)
            self._cached.set((context, name), cached)

    def forget(self, context: str) -> None:
        self._cached.delete_context(context)
        self._reread_values.forget(context)

    async def _begin(self, namespace: Namespace) -> _Cached | None:
        """Returns None for a thread without entries."""
        last = await namespace.ledger.last(namespace.context, limit=1)
        self._reread_values.forget(namespace.context)
        return _Cached(Steps(namespace, last[0]), {}, 0) if last else None

    async def _history_of(
        self, namespace: Namespace, cached: _Cached, target: Step, channels: Sequence[str]
    ) -> dict[str, DeltaChannelHistory]:
        steps = cached.steps
        ancestors = await read_ancestors(namespace, steps, target, channels)
        values = self._reread_values if await steps.has_erasures() else self._values
        decoder = _Decoder(namespace, values, cached.decoded)
        history = await decoder.history(steps, ancestors, channels)
        if ancestors:
            steps.trim(ancestors[-1].step)
        self._keep(namespace, steps, decoder.decoded)
        return history

    def _keep(self, namespace: Namespace, steps: Steps, decoded: _Decoded) -> None:
        decoded_bytes = sum(len(frozen.fields) for writes in decoded.values() for _, _, frozen in writes)
        self._cached.set((namespace.context, namespace.name), _Cached(steps, decoded, decoded_bytes))
        others = [name for name in self._followed.get((namespace.context,)) or () if name != namespace.name]
        self._followed.set((namespace.context,), [namespace.name, *others][:_FOLLOWED_NAMESPACES_MAX])


class _Decoder:
    """Decodes one history, and copies the messages that the one before it had too."""

    def __init__(self, namespace: Namespace, values: ChannelValues, earlier: _Decoded) -> None:
        self._namespace = namespace
        self._values = values
        self._earlier = earlier
        self._budget = ReadBudget()
        self.decoded: _Decoded = {}

    async def history(
        self, steps: Steps, ancestors: Sequence[Ancestor], channels: Sequence[str]
    ) -> dict[str, DeltaChannelHistory]:
        history: dict[str, DeltaChannelHistory] = {channel: {"writes": []} for channel in channels}
        for step, open_channels, seeded in reversed(ancestors):
            for channel in seeded:
                history[channel]["seed"] = await self._seed(step.checkpoint, channel)
            writes = steps.writes_of(step)
            for channel in open_channels & writes.channels:
                history[channel]["writes"] += await self._writes(writes, channel)
        return history

    async def _seed(self, checkpoint: Entry, channel: str) -> Any:
        source = channel, checkpoint.sequence
        if copies := self._copies(source):
            return copies[0][2]
        stored = await read_stored(self._namespace, checkpoint)
        if channel in stored["values"]:
            value = await self._values.read(self._namespace, stored["values"][channel], self._budget)
        else:
            value = stored["checkpoint"]["channel_values"][channel]
        seed = live_form(channel, value)
        self._remember(source, [("", channel, seed)])
        return seed

    async def _writes(self, writes: Writes, channel: str) -> list[PendingWrite]:
        source = channel, *writes.by_sequence
        if copies := self._copies(source):
            return copies
        entries = [writes.by_sequence[sequence] for sequence in sorted(writes.by_sequence)]
        decoded = await writes_in(self._namespace, self._values.pieces, entries, [channel], self._budget)
        self._remember(source, decoded)
        return decoded

    def _copies(self, source: Hashable) -> list[PendingWrite] | None:
        writes = self._earlier.get(source)
        if writes is None:
            return None
        self.decoded[source] = writes
        return [(task, channel, frozen.thaw()) for task, channel, frozen in writes]

    def _remember(self, source: Hashable, writes: Sequence[PendingWrite]) -> None:
        if type(self._namespace.serde) is not LedgerSerializer:
            return
        kept = [(task, channel, frozen) for task, channel, value in writes if (frozen := freeze(value))]
        if len(kept) == len(writes):
            self.decoded[source] = kept


def _stored_entry(entry: NewEntry, receipt: Receipt) -> Entry:
    stamp = receipt.context, receipt.sequence, receipt.id, receipt.appended_at_ns, receipt.lamport, receipt.content_hash
    return Entry(*stamp, entry.key, cast(bytes, entry.value), dict(entry.metadata or {}), None)
