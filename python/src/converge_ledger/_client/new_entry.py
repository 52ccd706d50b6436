"""Entries before they are appended."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

from .._errors import LedgerError
from .._random import random_bytes
from .._wire.protobuf import Message
from .._wire.schemas import CAUSES_NAME
from .arguments import checked_number, checked_text, optional_text, utf8
from .cause import Cause, stored_size
from .json_values import json_bytes
from .named_causes import Causes, checked_causes

PAYLOAD_BYTES_MAX = 4 * 2**20
TYPE_NAME = "content-type"
# By this beginning the server knows that nobody can guess the key, so the entry needs no salt.
_RANDOM_KEY_PREFIX = "c17e5a17"
_RANDOM_KEY_BYTES = 12


@dataclass(slots=True)
class NewEntry:
    """An element of `append_batch` and `put_batch`. The fields are the arguments of `append`."""

    key: str
    value: object
    metadata: Mapping[str, str] | None = None
    idempotency_key: str | None = None
    received_lamport: int = 0
    causes: Causes | None = None


class EncodedEntry(NamedTuple):
    key: str
    payload: bytes
    metadata: dict[str, str]
    idempotency_key: str
    received_lamport: int = 0
    causes: tuple[Cause, ...] = ()

    def size(self) -> int:
        """Returns the bytes that count towards the limit of a batch."""
        texts = "".join([self.key, *self.metadata, *self.metadata.values()])
        return len(self.payload) + len(texts.encode()) + (stored_size(self.causes) if self.causes else 0)

    def message(self) -> Message:
        if len(self.payload) > PAYLOAD_BYTES_MAX:
            remedy = "store a larger value with put"
            raise too_large("PAYLOAD_TOO_LARGE", "payload", len(self.payload), PAYLOAD_BYTES_MAX, remedy)
        message: Message = {
            "key": self.key,
            "payload": self.payload,
            "metadata": self.metadata,
            "receivedLamport": self.received_lamport,
            "idempotencyKey": self.idempotency_key,
        }
        if self.causes:
            message["causes"] = [
                {"contextId": each.context, "sequence": each.sequence, "contentHash": each.content_hash}
                for each in self.causes
            ]
        return message


def encode_entry(entry: NewEntry) -> EncodedEntry:
    if not isinstance(entry, NewEntry):
        raise TypeError(f"an entry is of type {type(entry).__name__}: give NewEntry(key, value)")
    payload, metadata = payload_of(entry.value)
    if entry.metadata is not None:
        if not isinstance(entry.metadata, (dict, Mapping)):
            raise TypeError(f"metadata is of type {type(entry.metadata).__name__}: give a dict of texts")
        for name, text in entry.metadata.items():
            if not (type(name) is str and type(text) is str and name.isascii() and text.isascii()):
                checked_text(f"metadata {name!r}", text)
                checked_text("a name of metadata", name)
            metadata[name] = text
        # Programs pass on the metadata of entries that they have read.
        metadata.pop(CAUSES_NAME, None)
    key = optional_text("idempotency_key", entry.idempotency_key) or random_key()
    lamport = checked_number("received_lamport", entry.received_lamport)
    causes = () if entry.causes is None else checked_causes(entry.causes)
    return EncodedEntry(checked_text("key", entry.key), payload, metadata, key, lamport, causes)


def payload_of(value: object) -> tuple[bytes, dict[str, str]]:
    """Returns bytes as they are, text as UTF-8 and other values as JSON, and metadata that tells their type."""
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value), {}
    if isinstance(value, str):
        return utf8("the value", value), {}
    payload = json_bytes(value)
    return payload, {} if payload[:1] in b"[{" else {TYPE_NAME: "application/json"}


def random_key() -> str:
    """Returns the idempotency key for the retries of one call."""
    return _RANDOM_KEY_PREFIX + random_bytes(_RANDOM_KEY_BYTES).hex()


def random_keys(count: int) -> list[str]:
    """Like `random_key`, in one draw. No key tells anything about another."""
    words = random_bytes(count * _RANDOM_KEY_BYTES).hex(" ", _RANDOM_KEY_BYTES).split()
    return [_RANDOM_KEY_PREFIX + word for word in words]


def too_large(reason: str, field: str, size: int, limit: int, remedy: str) -> LedgerError:
    """Returns the server's refusal, for a request that is not worth sending."""
    message = f"{field} has {size} bytes, the limit is {limit}; {remedy}"
    code = "INVALID_ARGUMENT" if reason.endswith("_TOO_LONG") else "RESOURCE_EXHAUSTED"
    return LedgerError(message, code=code, reason=reason, remedy=remedy, field=field, value=str(size), limit=str(limit))
