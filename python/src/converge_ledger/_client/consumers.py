"""The named positions that the ledger keeps for workers."""

from collections.abc import AsyncGenerator
from dataclasses import dataclass
from datetime import datetime

from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .decode import decode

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
    answer = await transport.call(_SERVICE + "GetConsumer", {"name": checked_text("name", name)})
    return decode(Consumer, answer["consumer"])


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


async def list_consumers(transport: Transport) -> AsyncGenerator[Consumer]:
    start_after = ""
    while True:
        page = await transport.call(_SERVICE + "ListConsumers", {"startAfter": start_after})
        for each in page.get("consumers", ()):
            start_after = each["name"]
            yield decode(Consumer, each)
        if not page.get("more"):
            return
