"""Splits a value that is too large for one entry: its parts under a key of their own, then an entry that lists them."""

import contextlib
import dataclasses
import io
import os
import re
from collections.abc import AsyncGenerator, AsyncIterable, Awaitable, Callable, Iterator, Sequence
from typing import NamedTuple
from urllib.parse import quote

from .._runtime import is_blocking
from .arguments import utf8
from .cause import Cause
from .entry import Entry
from .json_values import json_bytes
from .new_entry import PAYLOAD_BYTES_MAX, TYPE_NAME, EncodedEntry, NewEntry, encode_entry, too_large

PART_LIST_TYPE = "application/vnd.converge-ledger.parts+json"
PARTS_KEY_PREFIX = "parts:"
_PART_BYTES = 2**20
# Leaves room for "#" and the number of a part.
_IDEMPOTENCY_KEY_BYTES_MAX = 120
_KEY_BYTES_MAX, _METADATA_BYTES_MAX, _METADATA_PAIRS_MAX = 1024, 16 * 1024, 64

type ConfirmCauses = Callable[[Sequence[Cause]], Awaitable[None]]


class PartList(NamedTuple):
    bytes: int
    parts: int
    parts_key: str
    type: str | None
    """The content-type of the value, if it had one."""


def part_list_of(entry: Entry) -> PartList | None:
    """Returns the list of the parts of an entry's value, or None if its payload is the value."""
    if entry.metadata.get(TYPE_NAME) != PART_LIST_TYPE:
        return None
    listed = entry.json()
    if isinstance(listed, dict):
        size, parts, key = (listed.get(name) for name in ("bytes", "parts", "partsKey"))
        # With any other key, erase_value would erase entries that are no parts.
        if isinstance(key, str) and key.startswith(PARTS_KEY_PREFIX) and type(size) is int and type(parts) is int:
            return PartList(size, parts, key, listed.get("type"))
    raise ValueError(f"entry {entry.sequence} has the type {PART_LIST_TYPE}, but names no parts")


def entries_of_value(value: NewEntry, confirm_causes: ConfirmCauses) -> EncodedEntry | AsyncGenerator[EncodedEntry]:
    """Returns the entry of a value that is in memory and fits, and otherwise the entries to append in order.

    The same bytes are cut at the same places however they arrive, so a second attempt with the same idempotency key
    adds nothing. The causes go on the last entry; `confirm_causes` gets them before the first part.
    """
    if isinstance(value, NewEntry) and _is_stream(value.value):
        empty = encode_entry(dataclasses.replace(value, value=b""))
        return _split(empty, value.value, bool(value.idempotency_key), confirm_causes)
    entry = encode_entry(value)
    if len(entry.payload) <= PAYLOAD_BYTES_MAX:
        return entry
    return _split(entry, io.BytesIO(entry.payload), bool(value.idempotency_key), confirm_causes)


def _is_stream(value: object) -> bool:
    if isinstance(value, (bytes, str, dict, list)):
        return False
    return isinstance(value, (Iterator, AsyncIterable)) or hasattr(value, "read")


async def _split(
    entry: EncodedEntry, source: object, has_key: bool, confirm_causes: ConfirmCauses
) -> AsyncGenerator[EncodedEntry]:
    name = quote(entry.idempotency_key, safe="!*'()") if has_key else os.urandom(16).hex()
    parts_key = PARTS_KEY_PREFIX + name
    listing = entry._replace(payload=b"", metadata={**entry.metadata, TYPE_NAME: PART_LIST_TYPE})
    held: list[bytes] = []
    size = parts = 0
    async with contextlib.aclosing(_in_parts(source)) as pieces:
        async for piece in pieces:
            held.append(piece)
            size += len(piece)
            if size <= PAYLOAD_BYTES_MAX:
                continue
            if parts == 0:
                _check_before_parts(listing)
                await confirm_causes(listing.causes)
            while held:
                parts += 1
                yield EncodedEntry(parts_key, held.pop(0), {"part": str(parts)}, f"{entry.idempotency_key}#{parts}")
    if parts == 0:
        yield entry._replace(payload=b"".join(held))
        return
    kind = {"type": entry.metadata[TYPE_NAME]} if TYPE_NAME in entry.metadata else {}
    yield listing._replace(payload=json_bytes({"bytes": size, "parts": parts, "partsKey": parts_key, **kind}))


def _check_before_parts(listing: EncodedEntry) -> None:
    """The server would refuse the last entry only after all parts are stored."""
    key_bytes = len(listing.key.encode())
    for field, size, limit in (
        ("key", key_bytes, _KEY_BYTES_MAX),
        ("metadata", listing._replace(causes=()).size() - key_bytes, _METADATA_BYTES_MAX),
        ("idempotency_key", len(listing.idempotency_key.encode()), _IDEMPOTENCY_KEY_BYTES_MAX),
    ):
        if size > limit:
            raise too_large(f"{field.upper()}_TOO_LONG", field, size, limit, "shorten it for a value that is split")
    if not re.fullmatch(r"[^\x00-\x1f\x7f-\x9f]+", listing.key):
        raise ValueError(f"key is {listing.key!r}: give text without control characters")
    # The server drops the salt of an entry whose metadata is passed on.
    names = listing.metadata.keys() - {"converge-ledger/salt"}
    if len(names) > _METADATA_PAIRS_MAX or any(name.startswith("converge-ledger/") for name in names):
        remedy = f"give at most {_METADATA_PAIRS_MAX - 1} names, none beginning with converge-ledger/"
        raise ValueError(f"the metadata of a value that is split cannot be stored: {remedy}")


async def _in_parts(source: object) -> AsyncGenerator[bytes]:
    """Cuts between the characters of UTF-8, so that each part of a text is readable."""
    buffer = bytearray()
    async with contextlib.aclosing(_chunks(source)) as chunks:
        async for chunk in chunks:
            if not isinstance(chunk, (str, bytes, bytearray, memoryview)):
                raise TypeError(f"the stream has a chunk of type {type(chunk).__name__}: give text or bytes")
            buffer += utf8("the stream", chunk) if isinstance(chunk, str) else chunk
            while len(buffer) > _PART_BYTES:
                end = _PART_BYTES
                while end > _PART_BYTES - 3 and buffer[end] & 0xC0 == 0x80:
                    end -= 1
                yield bytes(buffer[:end])
                del buffer[:end]
    if buffer:
        yield bytes(buffer)


async def _chunks(source: object) -> AsyncGenerator[object]:
    if callable(read := getattr(source, "read", None)) and not isinstance(source, AsyncIterable):
        while chunk := read(_PART_BYTES):
            yield chunk
    elif isinstance(source, Iterator):
        for chunk in source:
            yield chunk
    elif isinstance(source, AsyncIterable) and not is_blocking():
        async for chunk in source:
            yield chunk
    else:
        raise TypeError("a blocking call got an async stream: give a file or an iterator, or use AsyncLedger")
