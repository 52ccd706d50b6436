"""The named positions that the ledger keeps for workers."""

from collections.abc import AsyncGenerator
from dataclasses import dataclass
from datetime import datetime

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_prefix, checked_text, optional_text
from .decode import decode

_SERVICE = "/converge.ledger.v1.ConsumerService/"


@dataclass(frozen=True, slots=True)
class ConsumerLag:
    entries: int
    """The entries that the next run of the worker gets."""
    lower_bound: bool
    """True if there may be more."""
    seconds: float
    """The age of the first of them."""
    first: str
    """The first of them as `context@sequence`; empty without any."""


@dataclass(frozen=True, slots=True)
class Consumer:
    name: str
    prefix: str
    key: str
    cursor: str
    saved_at: datetime
    lag: ConsumerLag | None


async def get_consumer(transport: Transport, name: str) -> Consumer:
    answer = await transport.call(_SERVICE + "GetConsumer", {"name": checked_text("name", name)})
    return decode(Consumer, answer["consumer"])


async def save_consumer(transport: Transport, name: str, prefix: str, key: str | None, cursor: str) -> None:
    position = _position(name, checked_prefix(prefix), key, cursor)
    await transport.call(_SERVICE + "SaveConsumer", {**position, "reset": True})


async def save_progress(
    transport: Transport, name: str, prefix: str, key: str | None, cursor: str, previous: str
) -> Message:
    """Saves how far a worker has come since `previous`. Returns the SaveConsumerResponse."""
    position = _position(name, prefix, key, cursor)
    return await transport.call(_SERVICE + "SaveConsumer", {**position, "previous": previous})


def _position(name: str, prefix: str, key: str | None, cursor: str) -> Message:
    return {
        "name": checked_text("name", name),
        "prefix": prefix,
        "key": optional_text("key", key),
        "cursor": checked_text("cursor", cursor),
    }


async def delete_consumer(transport: Transport, name: str) -> bool:
    answer = await transport.call(_SERVICE + "DeleteConsumer", {"name": checked_text("name", name)})
    return bool(answer.get("deleted"))


async def list_consumers(transport: Transport) -> AsyncGenerator[Consumer]:
    start_after = ""
    while True:
        page = await transport.call(_SERVICE + "ListConsumers", {"startAfter": start_after})
        for each in page.get("consumers", ()):
            start_after = each["name"]
            yield decode(Consumer, each)
        if not page.get("more"):
            return
