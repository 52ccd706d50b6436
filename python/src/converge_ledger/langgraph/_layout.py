"""The keys of a thread's context, and how a value becomes an entry. See docs/reference/adapter-layouts.md."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Literal, TypedDict, TypeGuard

from langgraph.checkpoint.base import Checkpoint, CheckpointMetadata
from langgraph.checkpoint.serde.base import SerializerProtocol

from converge_ledger import AsyncLedger, Entry, NewEntry
from converge_ledger._adapters.names import name_of
from converge_ledger._random import random_bytes

from ._pieces import PIECES_MAX
from ._plain import is_plain, is_text
from ._serde.dict_kinds import is_dict

CHECKPOINT_KEY_PREFIX = "checkpoint:"
STEP_RECORD_KEY = "pruned-steps"
"""The key of the record in which a prune keeps the times and tokens of the steps that it erases."""
Serialized = tuple[str, bytes]
"""A type and a payload."""


class UnreadableThreadError(Exception):
    """A checkpoint is missing, or needs an entry that is erased or that the serializer refuses."""


@dataclass(slots=True)
class Thread:
    """A thread, and what reads and writes it."""

    ledger: AsyncLedger
    serde: SerializerProtocol
    context: str

    def namespace(self, checkpoint_ns: str) -> Namespace:
        return Namespace(self.ledger, self.serde, self.context, name_of(checkpoint_ns))


@dataclass(slots=True)
class Namespace(Thread):
    """The checkpoints of one graph in a thread: the root graph, or one run of a subgraph."""

    name: str
    """`checkpoint_ns` as a part of keys."""


class _StoredOptions(TypedDict, total=False):
    text_versions: bool
    """The numbers that the checkpoint has as versions stand for text."""


class Stored(_StoredOptions):
    """The payload of a checkpoint's entry."""

    thread_id: str
    checkpoint_ns: str
    checkpoint: Checkpoint
    """With the small values."""
    metadata: CheckpointMetadata
    values: dict[str, list[str]]
    """The keys of the other values, by channel."""


def checkpoint_key(namespace: Namespace) -> str:
    return CHECKPOINT_KEY_PREFIX + namespace.name


def keeps_state(checkpoint_ns: str) -> bool:
    """Tells if it is that of a subgraph with `checkpointer=True`. That of any other has the id of its task."""
    return checkpoint_ns != "" and ":" not in checkpoint_ns


def key_of(kind: Literal["id", "write", "value"], namespace: Namespace, identifier: str) -> str:
    """The key of what belongs to one checkpoint, or with `value` to one channel."""
    return f"{kind}:{namespace.name}:{name_of(identifier)}"


def entry_of(key: str, serialized: Serialized, metadata: Mapping[str, str] | None = None) -> NewEntry:
    kind, payload = serialized
    told = dict(metadata or {})
    if kind != "json":
        told["type"] = kind
    elif not payload.startswith((b"[", b"{")):
        # Lists and objects are recognised as JSON without this.
        told["content-type"] = "application/json"
    return NewEntry(key, payload, told)


def count_steps(record: bytes) -> int:
    """Of several records of a thread, the one with most steps has those of all others."""
    return record.rstrip().count(b"\n")


def step_record_entry(record: bytes, metadata: Mapping[str, str] | None = None) -> NewEntry:
    return NewEntry(STEP_RECORD_KEY, record, {**(metadata or {}), "steps": str(count_steps(record))})


def serialize(serde: SerializerProtocol, subject: str, value: Any) -> Serialized:
    try:
        kind, payload = serde.dumps_typed(value)
    except Exception as cause:
        raise TypeError(f"{subject} cannot be serialized: {cause}") from cause
    return kind, bytes(payload)


def deserialize(thread: Thread, key: str, serialized: Serialized) -> Any:
    try:
        return thread.serde.loads_typed(serialized)
    except Exception as cause:
        raise unreadable(thread, key, cause) from cause


def unreadable(thread: Thread, key: str, cause: Exception) -> UnreadableThreadError:
    return UnreadableThreadError(f"the entry {key} of {thread.context} cannot be loaded: {cause}")


async def read_serialized(thread: Thread, entry: Entry) -> Serialized:
    return entry.metadata.get("type", "json"), await thread.ledger.read(thread.context, entry)


async def read_stored(thread: Thread, entry: Entry) -> Stored:
    stored = deserialize(thread, entry.key, await read_serialized(thread, entry))
    if not _is_stored(stored):
        raise UnreadableThreadError(
            f"entry {entry.sequence} of {thread.context} is not a checkpoint: "
            "run the graph from an earlier checkpoint_id, or call delete_thread"
        )
    return stored


def _is_stored(stored: Any) -> TypeGuard[Stored]:
    if type(stored) is not dict or "thread_id" not in stored:
        return False
    checkpoint, metadata, values = (stored.get(name) for name in ("checkpoint", "metadata", "values"))
    if not (is_dict(checkpoint) and is_dict(metadata) and is_dict(values)):
        return False
    small, seen = checkpoint.get("channel_values"), checkpoint.get("versions_seen", {})
    if not (is_dict(small) and is_dict(seen)):
        return False
    bookkeeping = [
        *(stored.get(name) for name in ("thread_id", "text_versions")),
        *(checkpoint.get(name) for name in ("v", "channel_versions", "versions_seen", "updated_channels")),
        *(metadata.get(name) for name in ("step", "parents", "counters_since_delta_snapshot")),
    ]
    return (
        all(map(is_text, [stored.get("checkpoint_ns"), checkpoint.get("id"), *small, *values]))
        and all(map(is_dict, [checkpoint.get("channel_versions"), *seen.values()]))
        and is_plain(bookkeeping)
        and _are_keys_of_pieces(values.values())
    )


def _are_keys_of_pieces(lists: Collection[Any]) -> bool:
    if not all(type(keys) is list and 0 < len(keys) <= PIECES_MAX for keys in lists):
        return False
    # A key that is named again would multiply the memory that its entry takes.
    named = [key for keys in lists for key in keys]
    return len({key for key in named if type(key) is str}) == len(named)


def random_name() -> str:
    """Has 13 digits and lowercase letters, by which search knows the key of a value."""
    return random_bytes(13).translate(_DIGIT_OF_BYTE).decode()


_DIGIT_OF_BYTE = b"0123456789abcdefghijklmnopqrstuv" * 8
