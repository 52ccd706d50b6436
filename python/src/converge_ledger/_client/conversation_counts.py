"""Counts the conversations of a list."""

from dataclasses import dataclass, field

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .decode import decode
from .rows_behind import RowsBehind


@dataclass(frozen=True, slots=True)
class Tally:
    count: int
    at_least: bool
    """There may be more."""


@dataclass(frozen=True, slots=True)
class LabelValues:
    name: str
    values: list[str]
    """The most frequent first."""
    has_more: bool


@dataclass(frozen=True, slots=True)
class ConversationCounts:
    all: Tally
    failed: Tally
    waiting: Tally
    flagged: Tally
    other_entries: Tally | None
    """With `text`: the matching entries that belong to no conversation."""
    agents: list[str]
    """Values for the filter `agent`, the most frequent first."""
    gaps: list[str]
    behind: RowsBehind | None = None
    labels: list[LabelValues] = field(default_factory=list)
    """Names and values for the filter `label`."""


async def count_conversations(transport: Transport, filters: Message) -> ConversationCounts:
    answer = await transport.call("/converge.ledger.v1.ConversationService/CountConversations", {"list": filters})
    return decode(ConversationCounts, answer)
