"""Entries as they are read, and receipts of appends."""

from binascii import a2b_base64
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any

from .._wire.protobuf import Message
from .._wire.schemas import CAUSES_NAME
from .cause import Cause, parse_causes
from .json_values import parse_json

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def time_of(nanoseconds: int | str) -> datetime:
    return _EPOCH + timedelta(microseconds=int(nanoseconds) // 1000)


@dataclass(slots=True)
class Stamp:
    """The place and the hash that the ledger has given an entry."""

    context: str
    sequence: int
    id: str = field(repr=False)
    appended_at_ns: int = field(repr=False)
    lamport: int = field(repr=False)
    content_hash: bytes = field(repr=False)

    @property
    def time(self) -> datetime:
        """The time of the append, in UTC."""
        return time_of(self.appended_at_ns)


@dataclass(slots=True)
class Receipt(Stamp):
    """The answer to an append. The entry is on disk."""

    duplicate: bool
    """True if the idempotency key named an entry that existed already."""
    copies: int
    """The number of nodes that have stored the entry."""


@dataclass(frozen=True, slots=True)
class Erased:
    """The mark that an erased entry has in place of its contents."""

    time: datetime
    by: str
    reason: str
    record_sequence: int


@dataclass(slots=True)
class Entry(Stamp):
    key: str
    payload: bytes
    metadata: dict[str, str]
    erased: Erased | None
    """Set if the entry was erased. Then id, key, payload and metadata are empty."""

    @property
    def causes(self) -> list[Cause]:
        """The entries that its author has named as its causes."""
        return parse_causes(self.metadata.get(CAUSES_NAME, ""))

    def text(self) -> str:
        """Raises ValueError if the payload is not UTF-8."""
        try:
            return self.payload.decode()
        except UnicodeDecodeError as error:
            raise ValueError(f"entry {self.sequence} is not text in UTF-8: use its payload") from error

    def json(self) -> Any:
        """Raises ValueError if the payload is not JSON, or was erased. Numbers too long for a float are Decimals."""
        if self.erased is not None:
            raise ValueError(f"entry {self.sequence} was erased: skip entries whose field erased is set")
        try:
            return parse_json(self.payload.decode("utf-8-sig"))
        except (ValueError, RecursionError) as error:
            raise ValueError(f"entry {self.sequence} is not JSON: use text() or its payload") from error


@dataclass(slots=True)
class FollowedEntry(Entry):
    """An entry of `watch_all`."""

    cursor: str = field(default="", repr=False)
    """Pass it as `after` to continue behind this entry."""


def read_entry[AnyEntry: Entry](context: str, message: Message, kind: type[AnyEntry]) -> AnyEntry:
    erased = message.get("erased")
    return kind(
        *_stamp(context, message),
        message.get("key", ""),
        _bytes(message.get("payload", b"")),
        message.get("metadata", {}),
        None if erased is None else read_erased(erased),
    )


def read_receipt(context: str, message: Message, duplicate: bool, durability: Message) -> Receipt:
    return Receipt(*_stamp(context, message), duplicate, durability.get("copies", 0))


def _stamp(context: str, message: Message) -> tuple[str, int, str, int, int, bytes]:
    return (
        context,
        int(message["sequence"]),
        message.get("id", ""),
        int(message.get("appendedAtNs", 0)),
        int(message.get("lamport", 0)),
        _bytes(message.get("contentHash", b"")),
    )


def _bytes(given: bytes | str) -> bytes:
    return given if isinstance(given, bytes) else a2b_base64(given)


def read_erased(message: Message) -> Erased:
    time = time_of(message.get("erasedAtNs", 0))
    return Erased(time, message.get("by", ""), message.get("reason", ""), int(message.get("recordSequence", 0)))
