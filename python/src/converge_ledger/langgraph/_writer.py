"""Stores checkpoints, each as what differs from its parent."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from langgraph.checkpoint.base import ChannelVersions

from converge_ledger import AsyncLedger, Entry, NewEntry
from converge_ledger._adapters.erase import ERASURE_KEY

from ._channel_forms import stored_form
from ._channel_values import ChannelValues, Inline
from ._checkpoints import id_entry, id_of_entry, newest_checkpoint
from ._layout import Namespace, Stored, checkpoint_key, entry_of, serialize
from ._outbox import Outbox
from ._own_entries import OwnEntries, Subject
from ._recent import Recent


class Parent(NamedTuple):
    """What a child is built on."""

    sequence: int
    versions: ChannelVersions
    value_keys: dict[str, list[str]]


class Writer:
    def __init__(self, ledger: AsyncLedger, values: ChannelValues) -> None:
        self._values = values
        self._own = OwnEntries()
        self._outbox = Outbox(ledger, self._own)
        # Checkpoints that were read or stored lately. A child of any other stores all its values again.
        self._parents = Recent[Parent](10_000)

    async def put(
        self, namespace: Namespace, whole: Stored, parent_id: str, new_versions: ChannelVersions, user: str | None
    ) -> None:
        """`whole` has all values in its checkpoint."""
        parent = self._parents.get((namespace.context, namespace.name, parent_id))
        first_own = await self._append(namespace, whole, parent_id, new_versions, parent, user)
        if parent is None or not parent.value_keys or first_own <= parent.sequence + 1:
            return
        # Another writer has appended since the parent. If that was an erasure, the values built on may be gone.
        if await namespace.ledger.last(namespace.context, key=ERASURE_KEY, after=parent.sequence, limit=1):
            self.forget(namespace.context)
            await self._append(namespace, whole, parent_id, new_versions, None, user)

    async def put_writes(self, namespace: Namespace, checkpoint_id: str, entries: Sequence[NewEntry]) -> None:
        await self._outbox.send(namespace.context, entries, Subject(checkpoint_id))

    def remember(self, namespace: Namespace, sequence: int, stored: Stored) -> None:
        """Notes a checkpoint that children may be built on."""
        checkpoint = stored["checkpoint"]
        parent = Parent(sequence, dict(checkpoint["channel_versions"]), stored["values"])
        self._parents.set((namespace.context, namespace.name, checkpoint["id"]), parent)

    def forget(self, context: str) -> None:
        self._values.forget(context)
        self._parents.delete_context(context)
        self._outbox.newest_ids.delete_context(context)

    def newest_id(self, namespace: Namespace) -> str | None:
        """The greatest id when the namespace was last read or written; empty if it had none."""
        return self._outbox.newest_ids.get((namespace.context, checkpoint_key(namespace)))

    async def read_newest(self, namespace: Namespace) -> Entry | None:
        known = self.newest_id(namespace)
        entry = await newest_checkpoint(namespace)
        found = id_of_entry(entry) if entry else ""
        if (current := self.newest_id(namespace)) != known:
            # This saver has stored a checkpoint meanwhile.
            found = max(found, current or "")
        self._outbox.newest_ids.set((namespace.context, checkpoint_key(namespace)), found)
        return entry

    async def read_own_newest(self, namespace: Namespace) -> Entry | None:
        """Returns the newest checkpoint, which has no writes, if this saver has stored the thread up to it."""
        own = self._own.ending_with_newest(namespace.context, checkpoint_key(namespace))
        if own is None:
            return None
        for last in await namespace.ledger.last(namespace.context, limit=1):
            if last.sequence == own.last and id_of_entry(last) == own.greatest_id:
                return last
        self._own.forget(namespace.context)
        return None

    async def _append(
        self,
        namespace: Namespace,
        whole: Stored,
        parent_id: str,
        new_versions: ChannelVersions,
        parent: Parent | None,
        user: str | None,
    ) -> int:
        """Returns the sequence from which all entries up to the checkpoint are this saver's own."""
        stored, entries = plan_checkpoint(self._values, namespace, whole, new_versions, parent)
        checkpoint_id, key = stored["checkpoint"]["id"], checkpoint_key(namespace)
        entry = checkpoint_entry(namespace, stored, parent_id)
        if self.newest_id(namespace) is None:
            await self.read_newest(namespace)
        entries += [id_entry(namespace, checkpoint_id, user), entry]
        own = await self._outbox.send(namespace.context, entries, Subject(checkpoint_id, key))
        self.remember(namespace, own.last, stored)
        return own.first


def plan_checkpoint(
    values: ChannelValues, namespace: Namespace, whole: Stored, new_versions: ChannelVersions, parent: Parent | None
) -> tuple[Stored, list[NewEntry]]:
    """Returns the payload of the checkpoint's entry, and the entries of the values that its parent lacks."""
    checkpoint = whole["checkpoint"].copy()
    _, versions, value_keys = parent or Parent(0, {}, {})
    entries: list[NewEntry] = []
    small: dict[str, Any] = {}
    large: dict[str, list[str]] = {}
    for channel, value in checkpoint["channel_values"].items():
        version = checkpoint["channel_versions"].get(channel)
        has_same_version = channel not in new_versions and versions.get(channel) == version
        earlier = value_keys.get(channel, [])
        plan = values.plan(namespace, channel, stored_form(channel, value), earlier, has_same_version)
        if isinstance(plan, Inline):
            small[channel] = plan.copy
            continue
        large[channel] = plan.keys
        if plan.entry is not None:
            entries.append(plan.entry)
    checkpoint["channel_values"] = small
    return {**whole, "checkpoint": checkpoint, "values": large}, entries


def checkpoint_entry(namespace: Namespace, stored: Stored, parent_id: str) -> NewEntry:
    checkpoint_id = stored["checkpoint"]["id"]
    facts = {"id": checkpoint_id, "parent": parent_id} if parent_id else {"id": checkpoint_id}
    serialized = serialize(namespace.serde, "the metadata of the checkpoint", stored)
    return entry_of(checkpoint_key(namespace), serialized, facts)
