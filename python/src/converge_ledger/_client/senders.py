"""Lists the sources of data, with what their conversations lack."""

from dataclasses import dataclass, field
from datetime import datetime

from .._wire.transport import Transport
from .arguments import checked_prefix
from .attributes import AttributeProposal
from .decode import decode
from .selection import PointInTime, bound_of


@dataclass(frozen=True, slots=True)
class Instrumentation:
    name: str
    version: str


@dataclass(frozen=True, slots=True)
class SenderLack:
    kind: str
    """`text`, `user`, `conversation-id`, `tokens`, `model`, `format`, `messages`, `access`, `cut`, `encrypted`,
    `missing` or `shared`."""
    count: int
    cause: str
    remedy: str
    example: str
    """The newest context with this lack."""
    last_seen: datetime


@dataclass(frozen=True, slots=True)
class Sender:
    """A traced service, or a format below a prefix."""

    source: str
    """Empty for contexts of no known format."""
    prefix: str
    service: str
    instrumentations: list[Instrumentation]
    last_seen: datetime
    conversations: int
    others: int
    """Its contexts and traces that belong to no conversation."""
    sampled: bool
    """True if the counts are of its newest contexts only."""
    lacks: list[SenderLack]
    attributes: list[str] = field(default_factory=list)
    """Of a traced service with lacks: the first attributes that no dialect and no own name explains."""
    proposal: AttributeProposal | None = None


@dataclass(frozen=True, slots=True)
class SenderList:
    senders: list[Sender]
    sampled: bool
    """True if some contexts were not read."""
    contexts: int
    """The number of contexts from which the sample was drawn."""
    gaps: list[str]


async def list_senders(transport: Transport, prefix: str, since: PointInTime | None) -> SenderList:
    request = {"prefix": checked_prefix(prefix), "sinceNs": str(bound_of("since", since))}
    answer = await transport.call("/converge.ledger.v1.ConversationService/ListSenders", request)
    return decode(SenderList, answer)
