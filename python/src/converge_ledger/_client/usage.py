"""Gets the report on the failures, cost and durations of a period. None stands for an unknown figure."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .entry import time_of
from .spend import Spend, read_spend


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


async def get_usage(
    transport: Transport, prefix: str, *, user: str | None, agent: str | None, during: str | None, time_zone: str | None
) -> UsageReport:
    request = {"prefix": checked_text("prefix", prefix), "timeZone": optional_text("time_zone", time_zone)}
    for name, value in {"user": user, "agent": agent, "during": during}.items():
        if value == "":
            raise ValueError(f"{name} is empty: give a value, or leave it out")
        request[name] = optional_text(name, value)
    while True:
        answer = await transport.call("/converge.ledger.v1.UsageService/GetUsageReport", request)
        if "report" in answer:
            return _read_report(answer["report"])
        request["pageToken"] = answer["nextPageToken"]


def _read_report(message: Message) -> UsageReport:
    return UsageReport(
        since=_time(message, "sinceNs"),
        until=_time(message, "untilNs"),
        totals=_read_totals(message["totals"]),
        previous=_read_totals(message["previous"]) if "previous" in message else None,
        days=[_read_day(each) for each in message.get("days", ())],
        failures=[_read_failure(each) for each in message.get("failures", ())],
        tools=[_read_call(each) for each in message.get("tools", ())],
        models=[_read_call(each) for each in message.get("models", ())],
        conversations=[_read_spender(each) for each in message.get("conversations", ())],
        users=[_read_spender(each) for each in message.get("users", ())],
        gaps=message.get("gaps", []),
        notices=message.get("notices", []),
    )


def _read_totals(message: Message) -> UsageTotals:
    return UsageTotals(
        since=_time(message, "sinceNs"),
        until=_time(message, "untilNs"),
        conversations=message.get("conversations", 0),
        failed_conversations=message.get("failedConversations", 0),
        spend=read_spend(message.get("spend", {})),
        input_tokens=_count(message, "inputTokens"),
        output_tokens=_count(message, "outputTokens"),
        time_to_answer=_read_durations(message.get("timeToAnswer")),
    )


def _read_day(message: Message) -> DayUsage:
    return DayUsage(
        day=message["day"],
        model=message.get("model", ""),
        spend=read_spend(message.get("spend", {})),
        tokens=_count(message, "tokens"),
    )


def _read_failure(message: Message) -> FailureGroup:
    return FailureGroup(
        kind=message["kind"],
        name=message.get("name", ""),
        error=message.get("error", ""),
        count=message["count"],
        first_seen=_time(message, "firstSeenNs"),
        last_seen=_time(message, "lastSeenNs"),
        routine=message.get("routine", False),
    )


def _read_call(message: Message) -> CallUsage:
    return CallUsage(
        name=message.get("name", ""),
        calls=message["calls"],
        failures=message.get("failures", 0),
        durations=_read_durations(message.get("durations")),
        spend=read_spend(message.get("spend", {})),
        tokens=_count(message, "tokens"),
    )


def _read_spender(message: Message) -> Spender:
    return Spender(
        id=message.get("id", ""),
        title=message.get("title", ""),
        user=message.get("user", ""),
        conversations=message.get("conversations", 0),
        spend=read_spend(message.get("spend", {})),
        tokens=_count(message, "tokens"),
    )


def _read_durations(message: Message | None) -> Durations | None:
    if message is None:
        return None
    return Durations(message["measured"], float(message.get("medianMs", 0)), float(message.get("p95Ms", 0)))


def _count(message: Message, name: str) -> int | None:
    return int(message[name]) if name in message else None


def _time(message: Message, name: str) -> datetime | None:
    return time_of(int(message[name])) if name in message else None
