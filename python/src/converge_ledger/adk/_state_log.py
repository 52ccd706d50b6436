"""A context whose entries change a state. Snapshots spare readers the older entries."""

import json
import logging
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from .. import AsyncLedger, ContextInfo, Entry, LedgerError, Receipt
from .._client.json_values import json_bytes

SNAPSHOT = "snapshot"
# A prime, so that no regular pattern of other entries takes every sequence at which a snapshot is due.
SNAPSHOT_INTERVAL = 31
# A session also gets a snapshot after this many bytes of events, so that a list of sessions reads no large events.
SNAPSHOT_BYTES = 16 * 1024
_PAYLOAD_BYTES_MAX = 4 * 2**20

_logger = logging.getLogger("converge_ledger.adk")


@dataclass(frozen=True)
class Extent:
    """The entries that count: those after the record `floor` of the last whole erasure, up to `latest`."""

    floor: int = 0
    latest: int = 0
    size: int = 0

    @classmethod
    def of(cls, info: ContextInfo) -> Extent:
        return cls(info.whole_erasure_sequence or 0, info.latest_sequence, info.bytes)


@dataclass(frozen=True)
class Snapshot:
    """The result of all entries up to the sequence `through`. `value` is empty if no snapshot is stored."""

    through: int
    value: dict[str, Any]
    size: int = 0


class StateLog:
    """The operations that sessions and shared state have in common."""

    def __init__(self, ledger: AsyncLedger, context: str) -> None:
        self.ledger = ledger
        self.context = context

    async def extent(self) -> Extent:
        try:
            return Extent.of(await self.ledger.describe(self.context))
        except LedgerError as error:
            if error.reason != "CONTEXT_NOT_FOUND":
                raise
            return Extent()

    async def append(
        self, key: str, payload: bytes, metadata: Mapping[str, str], idempotency_key: str | None = None
    ) -> Receipt:
        """Appends one entry with a payload of any size.

        A large payload is stored first, and the entry points to it. With `put` alone, the parts that a killed writer
        left would use up the idempotency key.
        """
        if len(payload) <= _PAYLOAD_BYTES_MAX:
            return await self.ledger.append(
                self.context, key, payload, metadata=metadata, idempotency_key=idempotency_key
            )
        large = await self.ledger.put(self.context, "large", payload)
        pointer = {**metadata, "large": str(large.sequence)}
        is_used = True
        try:
            receipt = await self.ledger.append(
                self.context, key, b"null", metadata=pointer, idempotency_key=idempotency_key
            )
            is_used = not receipt.duplicate or not (await self.entry(receipt.sequence)).erased
            return receipt
        except LedgerError as error:
            is_used = not is_key_reused(error)
            raise
        finally:
            if not is_used:
                await self._discard_large(large.sequence)

    async def entry(self, sequence: int) -> Entry:
        [entry] = [entry async for entry in self.ledger.get(self.context, after=sequence - 1, limit=1)]
        return entry

    async def payload(self, entry: Entry) -> bytes | None:
        """Returns None if the entry points to a large payload that is erased."""
        large = entry.metadata.get("large")
        try:
            return entry.payload if large is None else await self.ledger.read(self.context, int(large))
        except LedgerError as error:
            if error.reason != "ENTRY_ERASED":
                raise
            return None

    async def discard(self, sequence: int) -> None:
        """Erases an entry that arrived after the erasure of its context. Readers ignore it even if this fails."""
        with best_effort(f"erase entry {sequence} of {self.context}"):
            large = (await self.entry(sequence)).metadata.get("large")
            await self.ledger.erase(self.context, sequence, reason="written after deletion")
            if large is not None:
                await self._discard_large(int(large))

    async def _discard_large(self, sequence: int) -> None:
        with best_effort(f"erase the unused value {sequence} of {self.context}"):
            await self.ledger.erase_value(self.context, sequence, reason="refused write")

    async def snapshot(self, extent: Extent) -> Snapshot:
        if extent.latest - extent.floor > 1 and (extent.latest > SNAPSHOT_INTERVAL or extent.size > SNAPSHOT_BYTES):
            async for entry in self.ledger.get(
                self.context, key=SNAPSHOT, after=extent.floor, before=extent.latest + 1, newest_first=True, limit=1
            ):
                through = sequence_in(entry, "through")
                if through is not None and through > extent.floor and (payload := await self.payload(entry)):
                    return Snapshot(through, json.loads(payload), len(payload))
        return Snapshot(extent.floor, {})

    async def store_snapshot(self, through: int, value: dict[str, Any]) -> int:
        """Returns the size of the snapshot."""
        payload = json_bytes(value)
        receipt = await self.append(SNAPSHOT, payload, {"through": str(through)})
        if receipt.sequence != through + 1 and (await self.extent()).floor > through:
            await self.discard(receipt.sequence)
        return len(payload)


def sequence_in(entry: Entry, name: str) -> int | None:
    """Returns the earlier sequence that the entry's metadata names, or None if the entry is foreign or erased."""
    text = entry.metadata.get(name, "")
    is_number = text.isascii() and text.isdigit() and len(text) <= 20
    return int(text) if is_number and int(text) < entry.sequence else None


def is_key_reused(error: LedgerError) -> bool:
    return error.reason == "IDEMPOTENCY_KEY_REUSED"


@contextmanager
def best_effort(action: str) -> Iterator[None]:
    """Logs the failure of a step that the result of the call does not depend on."""
    try:
        yield
    except LedgerError as error:
        _logger.warning("could not %s: %s", action, error)
