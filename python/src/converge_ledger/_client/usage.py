"""Gets the report on the failures, cost and durations of a period. None stands for an unknown figure."""

from dataclasses import dataclass, field
from datetime import datetime

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_prefix, checked_text, optional_text
from .decode import decode
from .rows_behind import RowsBehind
from .spend import Spend


@dataclass(frozen=True, slots=True)
class Durations:
    measured: int
    median_ms: float
    p95_ms: float


@dataclass(frozen=True, slots=True)
class Outcomes:
    turns: int
    failed_turns: int
    thumbs_up: int
    thumbs_down: int
    cut_answers: int
    filtered_answers: int
    refused_answers: int
    empty_answers: int


@dataclass(frozen=True, slots=True)
class StopAllowance:
    """A generous guess at what stopped calls have used. It is a part of no sum."""

    stops: int
    calls_without_tokens: int
    """Those of the stops that `UsageTotals.calls_without_tokens` includes."""
    tokens: int
    cost: float
    """In US dollars. It lacks the stops of `unpriced_models`."""
    unpriced_models: tuple[str, ...]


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
    outcomes: Outcomes
    failed_calls_without_usage: int = 0
    """Of the calls without a price, those that have failed without reporting tokens or a cost."""
    calls_without_tokens: int = 0
    """The calls that have not failed, and report no tokens."""
    stop_allowance: StopAllowance | None = None
    """None without a stopped call."""


@dataclass(frozen=True, slots=True)
class UsageInterval:
    name: str
    """The beginning of its hour, day, week, month or year in the report's time zone."""
    since: datetime | None
    until: datetime | None
    outcomes: Outcomes
    spend: Spend
    tokens: int | None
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
class ModelNameUsage:
    """The calls of a model under one exact name. The fields are as in `CallUsage`."""

    name: str
    calls: int
    failures: int
    durations: Durations | None
    spend: Spend
    tokens: int | None
    needed_rates: tuple[str, ...] = field(default=(), repr=False)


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
    parts: tuple[ModelNameUsage, ...] = field(default=(), repr=False)
    """The figures of each exact name, if a model's calls have failed under one and were answered under others."""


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
class LabelValueUsage:
    value: str
    """Empty for the turns without the label."""
    first_seen: datetime | None
    last_seen: datetime | None
    seen_before: bool
    """True if the period before has the value too."""
    conversations: int
    failed_conversations: int
    outcomes: Outcomes
    spend: Spend
    tokens: int | None
    time_to_answer: Durations | None
    new_failure_count: int | None
    """The errors that no earlier value had, in the period or the one before; None without an earlier value."""
    new_failures: list[FailureGroup]
    """The five most frequent of them."""


@dataclass(frozen=True, slots=True)
class LabelComparison:
    label: str
    values: list[LabelValueUsage]
    """The newest first, and the turns without the label last."""
    notices: list[str]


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
    comparison: LabelComparison | None = None
    """By the label `compare_by`, or else by `release` if the period has two or more."""
    label_names: list[str] = field(default_factory=list)
    timeline: list[UsageInterval] = field(default_factory=list)
    timeline_unit: str = ""
    """`hour`, `day`, `week`, `month` or `year`."""


async def get_usage(
    transport: Transport,
    prefix: str,
    *,
    user: str | None,
    agent: str | None,
    during: str | None,
    time_zone: str | None,
    labels: list[str],
    compare_by: str | None,
    allow_stale: bool,
) -> UsageReport:
    request: Message = {
        "prefix": checked_prefix(prefix),
        "timeZone": optional_text("time_zone", time_zone),
        "allowStale": bool(allow_stale),
        "labels": labels,
    }
    for name, value in {"user": user, "agent": agent, "during": during}.items():
        if value == "":
            raise ValueError(f"{name} is empty: give a value, or leave it out")
        request[name] = optional_text(name, value)
    if compare_by == "":
        raise ValueError("compare_by is empty: give a label's name such as release, or leave it out")
    if compare_by is not None:
        request["compareBy"] = checked_text("compare_by", compare_by)
    while True:
        answer = await transport.call("/converge.ledger.v1.UsageService/GetUsageReport", request)
        if "report" in answer:
            return decode(UsageReport, answer["report"])
        request["pageToken"] = answer["nextPageToken"]
