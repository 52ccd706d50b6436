"""
The values of a checkpoint's channels. Small ones are in its entry. Others have entries of their own, whose keys it
names, and which later checkpoints name again for as long as the value begins with them.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from converge_ledger import NewEntry
from converge_ledger._runtime import gather

from ._layout import (
    Namespace,
    Serialized,
    Thread,
    UnreadableThreadError,
    deserialize,
    entry_of,
    key_of,
    random_name,
    read_serialized,
    serialize,
    unreadable,
)
from ._pieces import growth_of, join_pieces, kept_before
from ._recent import Recent
from ._serde.message_lists import Template, are_equal, items_of, templates_of
from ._serde.serializer import LedgerSerializer

_CACHED_BYTES_MAX = 32 * 1024 * 1024
_DIGESTS_MAX = 50_000
_INLINE_BYTES_MAX = 256


@dataclass(frozen=True)
class _Piece:
    text: bytes
    templates: list[Template] | None = None
    """Set for a list of messages."""


class Inline(NamedTuple):
    """A value that is small enough for the entry of its checkpoint."""

    copy: Any


class Separate(NamedTuple):
    """A value with entries of its own."""

    keys: list[str]
    entry: NewEntry | None = None
    """To be appended before the checkpoint."""


class ChannelValues:
    def __init__(self) -> None:
        # By context and key. No key is used twice, so a piece is never out of date.
        self._pieces = Recent[_Piece](_CACHED_BYTES_MAX, lambda piece: len(piece.text))
        # Of whole values, by context and last key. They show that a value is unchanged when it is not in memory.
        self._digests = Recent[bytes](_DIGESTS_MAX)

    def plan(
        self, namespace: Namespace, channel: str, value: Any, earlier: list[str], has_same_version: bool
    ) -> Inline | Separate:
        """`earlier` are the keys that the channel has in the parent checkpoint, as is the version to compare with."""
        if _is_small_scalar(value):
            return Inline(value)
        subject = f"the value of channel {channel!r}"
        pieces = [self._pieces.get((namespace.context, key)) for key in earlier]
        if equal := _equal_messages(namespace, pieces, value):
            rest = value[sum(len(piece.templates or ()) for piece in equal) :]
            if not rest:
                return Separate(earlier[: len(equal)])
            kind, text = serialize(namespace.serde, subject, rest)
            if kind == "json" and (last := _piece_of(namespace, text)).templates:
                kept = kept_before([piece.text for piece in equal], text)
                return self._replace(namespace, channel, earlier, kept, _joined([*equal[kept:], last]))

        kind, payload = serialized = serialize(namespace.serde, subject, value)
        if kind == "json" and len(payload) <= _INLINE_BYTES_MAX:
            return Inline(deserialize(namespace, channel, serialized))
        digest = _digest_of(serialized)
        if earlier:
            # The version does not show a change in place.
            if digest == self._digests.get((namespace.context, earlier[-1])):
                return Separate(earlier)
            # A serializer that encrypts gives other bytes each time. Then only versions can be compared.
            if has_same_version and _is_randomized(namespace, value):
                return Separate(earlier)
        plan = self._plan_changed(namespace, channel, serialized, earlier, pieces)
        self._digests.set((namespace.context, plan.keys[-1]), digest)
        return plan

    def _plan_changed(
        self, namespace: Namespace, channel: str, value: Serialized, earlier: list[str], pieces: Sequence[_Piece | None]
    ) -> Separate:
        kind, payload = value
        if kind != "json":
            key = _new_key(namespace, channel)
            return Separate([key], entry_of(key, value))
        kept, added = growth_of(payload, [piece.text if piece else None for piece in pieces])
        if added is None:
            return Separate(earlier[:kept])
        return self._replace(namespace, channel, earlier, kept, _piece_of(namespace, added))

    def _replace(self, namespace: Namespace, channel: str, earlier: list[str], kept: int, added: _Piece) -> Separate:
        for replaced in earlier[kept:]:
            self._pieces.delete((namespace.context, replaced))
        key = _new_key(namespace, channel)
        self._pieces.set((namespace.context, key), added)
        return Separate([*earlier[:kept], key], entry_of(key, ("json", added.text)))

    async def read(self, thread: Thread, keys: Sequence[str]) -> Any:
        cached = {key: self._pieces.get((thread.context, key)) for key in keys}
        missing = [key for key, piece in cached.items() if piece is None]
        fetched = await gather(*(_fetch(thread, key) for key in missing)) if missing else []
        for key, serialized in zip(missing, fetched, strict=True):
            if serialized[0] != "json":
                return self._load(thread, keys, serialized)
            try:
                cached[key] = piece = _piece_of(thread, serialized[1])
            except Exception as cause:
                raise unreadable(thread, key, cause) from cause
            self._pieces.set((thread.context, key), piece)
        pieces = [each for key in keys if (each := cached[key])]
        if not (isinstance(thread.serde, LedgerSerializer) and all(piece.templates for piece in pieces)):
            return self._load(thread, keys, ("json", join_pieces([piece.text for piece in pieces])))
        try:
            return [item for piece in pieces for item in items_of(piece.templates or (), thread.serde.allowed)]
        except Exception as cause:
            raise unreadable(thread, keys[-1], cause) from cause

    def _load(self, thread: Thread, keys: Sequence[str], serialized: Serialized) -> Any:
        # A piece always follows the same pieces, so the last key identifies a value.
        if self._digests.get((thread.context, keys[-1])) is None:
            self._digests.set((thread.context, keys[-1]), _digest_of(serialized))
        return deserialize(thread, keys[-1], serialized)

    def forget(self, context: str) -> None:
        self._pieces.delete_context(context)
        self._digests.delete_context(context)


async def _fetch(thread: Thread, key: str) -> Serialized:
    for entry in await thread.ledger.last(thread.context, key=key, limit=1):
        return await read_serialized(thread, entry)
    raise UnreadableThreadError(
        f"the checkpoint needs the entry {key} of {thread.context}, which is erased: "
        "call delete_thread to begin the thread again"
    )


def _is_small_scalar(value: Any) -> bool:
    """Such a value cannot change in place, and is serialized with its checkpoint."""
    cls = type(value)
    if cls is str:
        return len(value) <= _INLINE_BYTES_MAX - 2 and bool(value.isascii())
    return value is None or cls is bool or (cls is int and abs(value) < 2**63)


def _new_key(namespace: Namespace, channel: str) -> str:
    return f"{key_of('value', namespace, channel)}:{random_name()}"


def _piece_of(thread: Thread, text: bytes) -> _Piece:
    serde = thread.serde
    return _Piece(text, templates_of(text, serde.allowed) if isinstance(serde, LedgerSerializer) else None)


def _joined(pieces: Sequence[_Piece]) -> _Piece:
    templates = [template for piece in pieces for template in piece.templates or ()]
    return _Piece(join_pieces([piece.text for piece in pieces]), templates)


def _equal_messages(thread: Thread, pieces: Sequence[_Piece | None], value: Any) -> list[_Piece]:
    """Returns the pieces with whose messages a list begins."""
    equal: list[_Piece] = []
    if type(value) is list and isinstance(thread.serde, LedgerSerializer):
        start = 0
        for piece in pieces:
            if piece is None or not piece.templates:
                break
            end = start + len(piece.templates)
            if not are_equal(piece.templates, value[start:end], thread.serde.allowed):
                break
            equal.append(piece)
            start = end
    return equal


def _digest_of(serialized: Serialized) -> bytes:
    return serialized[0].encode() + hashlib.sha256(serialized[1]).digest()


def _is_randomized(thread: Thread, value: Any) -> bool:
    serde = thread.serde
    return not isinstance(serde, LedgerSerializer) and serde.dumps_typed(value) != serde.dumps_typed(value)
