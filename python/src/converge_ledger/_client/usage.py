"""Gets the report on the failures, cost and durations of a period. None stands for an unknown figure."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .decode import decode
from .rows_behind import RowsBehind
from .spend import Spend


@dataclass(frozen=True, slots=True)
class Durations:
    measured: int
    median_ms: float
    p95_ms: float


@dataclass(frozen=True, slots=True)
class UsageTotals:
    since: datetime | None
    until: datetime | None
    conversations: int
    failed_conversations: int
    spend: Spend
    input_tokens: int | None
    output_tokens: int | None
    time_to_answer: Durations | None


@dataclass(frozen=True, slots=True)
class DayUsage:
    day: str
    model: str
    spend: Spend
    tokens: int | None


@dataclass(frozen=True, slots=True)
class FailureGroup:
    kind: str
    """`tool`, `model`, `retrieval` or `run`."""
    name: str
    error: str
    """The error's beginning, without the ids in which its occurrences differ."""
    count: int
    first_seen: datetime | None
    last_seen: datetime | None
    routine: bool
    """True if all are a part of a coding agent's usual work, such as a failing test."""


@dataclass(frozen=True, slots=True)
class CallUsage:
    """A tool or a model."""

    name: str
    calls: int
    failures: int
    durations: Durations | None
    spend: Spend
    tokens: int | None
    needed_rates: tuple[str, ...] = field(default=(), repr=False)
    """The further fields of `Price` that calls without a reported cost need, and the tiers of unpriced calls."""


@dataclass(frozen=True, slots=True)
class Spender:
    """A conversation, which has `title` and `user`, or a user, who has `conversations`."""

    id: str
    title: str
    user: str
    conversations: int
    spend: Spend
    tokens: int | None


@dataclass(frozen=True, slots=True)
class UsageReport:
    since: datetime | None
    until: datetime | None
    totals: UsageTotals
    previous: UsageTotals | None
    """Of the period before; None if the period has no beginning."""
    days: list[DayUsage]
    failures: list[FailureGroup]
    tools: list[CallUsage]
    models: list[CallUsage]
    conversations: list[Spender]
    users: list[Spender]
    gaps: list[str]
    notices: list[str]
    behind: RowsBehind | None = None


async def get_usage(
    transport: Transport,
    prefix: str,
    *,
    user: str | None,
    agent: str | None,
    during: str | None,
    time_zone: str | None,
    allow_stale: bool,
) -> UsageReport:
    request: Message = {
        "prefix": checked_text("prefix", prefix),
        "timeZone": optional_text("time_zone", time_zone),
        "allowStale": bool(allow_stale),
    }
    for name, value in {"user": user, "agent": agent, "during": during}.items():
        if value == "":
            raise ValueError(f"{name} is empty: give a value, or leave it out")
        request[name] = optional_text(name, value)
    while True:
        answer = await transport.call("/converge.ledger.v1.UsageService/GetUsageReport", request)
        if "report" in answer:
            return decode(UsageReport, answer["report"])
        request["pageToken"] = answer["nextPageToken"]
