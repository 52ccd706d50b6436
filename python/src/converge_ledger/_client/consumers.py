"""The named positions that the ledger keeps for workers."""

from __future__ import annotations

from collections.abc import AsyncGenerator
from dataclasses import dataclass
from datetime import datetime

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .entry import time_of

_SERVICE = "/converge.ledger.v1.ConsumerService/"


@dataclass(frozen=True, slots=True)
class ConsumerLag:
    entries: int
    """Entries below the prefix that follow the saved position, whatever their keys."""
    lower_bound: bool
    """True if there may be more."""
    seconds: float
    """The age of the first of them."""


@dataclass(frozen=True, slots=True)
class Consumer:
    name: str
    prefix: str
    key: str
    cursor: str
    saved_at: datetime
    lag: ConsumerLag | None


async def get_consumer(transport: Transport, name: str) -> Consumer:
    return _read((await transport.call(_SERVICE + "GetConsumer", {"name": checked_text("name", name)}))["consumer"])


async def save_consumer(transport: Transport, name: str, prefix: str, key: str | None, cursor: str) -> None:
    request = {
        "name": checked_text("name", name),
        "prefix": checked_text("prefix", prefix),
        "key": optional_text("key", key),
        "cursor": checked_text("cursor", cursor),
    }
    await transport.call(_SERVICE + "SaveConsumer", request)


async def delete_consumer(transport: Transport, name: str) -> bool:
    answer = await transport.call(_SERVICE + "DeleteConsumer", {"name": checked_text("name", name)})
    return bool(answer.get("deleted"))


async def list_consumers(transport: Transport) -> AsyncGenerator[Consumer, None]:
    start_after = ""
    while True:
        page = await transport.call(_SERVICE + "ListConsumers", {"startAfter": start_after})
        for each in page.get("consumers", ()):
            start_after = each["name"]
            yield _read(each)
        if not page.get("more"):
            return


def _read(message: Message) -> Consumer:
    lag = message.get("lag")
    return Consumer(
        name=message["name"],
        prefix=message.get("prefix", ""),
        key=message.get("key", ""),
        cursor=message.get("cursor", ""),
        saved_at=time_of(message.get("savedAtNs", 0)),
        lag=None
        if lag is None
        else ConsumerLag(int(lag.get("entries", 0)), lag.get("lowerBound", False), float(lag.get("seconds", 0))),
    )
