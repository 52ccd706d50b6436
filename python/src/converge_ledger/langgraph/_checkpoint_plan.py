"""Decides which entries a checkpoint needs, beside those that its thread has."""

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from langgraph.checkpoint.base import ChannelVersions

from converge_ledger import NewEntry

from ._chains import Chain
from ._channel_forms import stored_form
from ._channel_values import ChannelValues, Inline, Separate, is_small_scalar
from ._layout import Namespace, Stored, checkpoint_key, entry_of, serialize
from ._serde.serializer import LedgerSerializer
from ._shared_values import SHARED_CHANNELS


class Parent(NamedTuple):
    """What a child is built on."""

    sequence: int
    versions: ChannelVersions
    value_keys: dict[str, list[str]]
    joins: dict[str, Any] | None = None


class CheckpointPlan(NamedTuple):
    stored: Stored
    entries: list[NewEntry]
    """Of the values that the thread lacks."""
    sequences: list[int]
    """Of the checkpoints whose pieces it may name."""


def plan_checkpoint(
    values: ChannelValues,
    namespace: Namespace,
    whole: Stored,
    new_versions: ChannelVersions,
    parent: Parent | None,
    chains: Sequence[Chain],
) -> CheckpointPlan:
    checkpoint = whole["checkpoint"].copy()
    parent_sequence, versions, value_keys, _ = parent or Parent(0, {}, {})
    entries: list[NewEntry] = []
    sequences = [parent_sequence] if value_keys else []
    small: dict[str, Any] = {}
    large: dict[str, list[str]] = {}
    # A checkpoint names no key twice, so a chain belongs to one channel, at first to the one that has it in the parent.
    owners = {keys[0]: channel for channel, keys in value_keys.items() if channel not in SHARED_CHANNELS}

    def plan_value(channel: str, value: Any) -> Inline | Separate:
        version = checkpoint["channel_versions"].get(channel)
        has_same_version = channel not in new_versions and versions.get(channel) == version
        earlier = value_keys.get(channel, [])
        if channel not in SHARED_CHANNELS:
            free = [chain for chain in chains if owners.get(chain.keys[0], channel) == channel]
            return values.plan(namespace, channel, value, earlier, has_same_version, free)
        named = {key for keys in large.values() for key in keys}
        if values.chains.allows_shared_values(namespace):
            known = [*values.chains_in(namespace, large, None), *chains]
            if shared := values.plan_shared(namespace, channel, value, known, named):
                return shared
        if earlier and not (values.is_chain(namespace, earlier) and named.isdisjoint(earlier)):
            earlier = []
        return values.plan(namespace, channel, value, earlier, has_same_version, ())

    channels = list(checkpoint["channel_values"])
    if values.shares_lists:
        # A shared value may name the new pieces of the other channels.
        channels.sort(key=SHARED_CHANNELS.__contains__)
    for channel in channels:
        value = checkpoint["channel_values"][channel]
        if is_small_scalar(value):
            small[channel] = value
            continue
        if type(value) in (list, dict) and not value and type(namespace.serde) is LedgerSerializer:
            small[channel] = type(value)()
            continue
        plan = plan_value(channel, stored_form(channel, value))
        if isinstance(plan, Inline):
            small[channel] = plan.copy
            continue
        large[channel] = plan.keys
        owners[plan.keys[0]] = channel
        sequences += plan.sequences
        if plan.entry is not None:
            entries.append(plan.entry)
    checkpoint["channel_values"] = small
    return CheckpointPlan({**whole, "checkpoint": checkpoint, "values": large}, entries, sequences)


def checkpoint_entry(
    namespace: Namespace, stored: Stored, parent_id: str, labels: Mapping[str, str] | None = None
) -> NewEntry:
    checkpoint_id = stored["checkpoint"]["id"]
    facts = {"id": checkpoint_id, "parent": parent_id} if parent_id else {"id": checkpoint_id}
    serialized = serialize(namespace.serde, "the metadata of the checkpoint", stored)
    return entry_of(checkpoint_key(namespace), serialized, {**facts, **(labels or {})})
