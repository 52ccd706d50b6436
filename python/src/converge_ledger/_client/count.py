"""Counts and sums. The server cuts long work into parts, which are added up here."""

import decimal
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from .._errors import client_error
from .._wire.protobuf import Message
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Transport
from .arguments import checked_number, checked_text, optional_text
from .scan import GapTeller

_GROUPS_MAX = 1_000_000
_GROUP_TEXT_MAX = 100 * _GROUPS_MAX
_TOP_MAX = 10_000
_EXACT = decimal.Context(prec=decimal.MAX_PREC)


@dataclass(slots=True)
class Totals:
    """The dicts are by field."""

    count: int = 0
    sums: dict[str, Decimal] = field(default_factory=dict)
    summed: dict[str, int] = field(default_factory=dict)
    """How many numbers were added."""
    skipped: dict[str, int] = field(default_factory=dict)
    """How many values are no numbers."""
    median: dict[str, float | None] = field(default_factory=dict, kw_only=True)
    """None for a field without any number, like `p95`."""
    p95: dict[str, float | None] = field(default_factory=dict, kw_only=True)
    percentile_error: float = field(default=0.0, kw_only=True)
    """The part of their size by which the numbers of the percentiles may have been rounded; 0 if none was."""


@dataclass(slots=True)
class CountGroup(Totals):
    group: dict[str, str | None] = field(default_factory=dict)
    """By the names of `group_by`; None where the entries have no value."""


@dataclass(slots=True)
class Counts(Totals):
    """The totals count each entry once, also one that is in several groups because its field is in a list."""

    groups: list[CountGroup] = field(default_factory=list)
    """In the order of their values, or that of `top` and `sort`."""
    notices: list[str] = field(default_factory=list)
    """Why the count may differ from what happened: each cause, with its remedy."""


def count_request(
    *,
    group_by: str | Sequence[str],
    summed: str | Sequence[str],
    median: str | Sequence[str],
    p95: str | Sequence[str],
    top: int | None,
    sort: str | None,
    time_zone: str | None,
) -> Message:
    """Leaves out the empty fields."""
    fields = {
        "groupBy": _names("group_by", group_by),
        "sums": _names("sum", summed),
        "medians": _names("median", median),
        "p95s": _names("p95", p95),
        "top": 0 if top is None else checked_number("top", top, 1, _TOP_MAX),
        "sort": optional_text("sort", sort),
        "timeZone": optional_text("time_zone", time_zone),
    }
    return {name: value for name, value in fields.items() if value}


def counted_fields(request: Message) -> list[str]:
    return [name for part in ("groupBy", "sums", "medians", "p95s") for name in request.get(part, ())]


async def count(transport: Transport, request: Message, gaps: GapTeller) -> Counts:
    request = {**request, "allowGaps": gaps.allows_gaps}
    names = request.get("groupBy", [])
    is_added_up = any(name in request for name in ("medians", "p95s", "top", "sort"))
    counts = Counts()
    groups: dict[tuple[str | None, ...], CountGroup] = {}
    text_length = 0
    while True:
        page = await transport.call(LEDGER_SERVICE + "CountEntries", request)
        await gaps.tell(page)
        counts.notices += [notice for notice in page.get("notices", ()) if notice not in counts.notices]
        _add(counts, page.get("totals", {}), request)
        for group in page.get("groups", ()):
            values = tuple(value.get("text") for value in group.get("values", ()))
            if values not in groups:
                groups[values] = CountGroup(group=dict(zip(names, values, strict=True)))
                text_length += sum(len(value or "") for value in values)
            _add(groups[values], group.get("totals", {}), request)
        if len(groups) > _GROUPS_MAX or text_length > _GROUP_TEXT_MAX:
            cause = f"there are over {_GROUPS_MAX} groups, or 100 MB of their values"
            raise client_error(
                "RESOURCE_EXHAUSTED", cause, "group by fields with fewer values, or select fewer entries"
            )
        if not page.get("nextPageToken"):
            counts.groups = [groups[values] for values in (groups if is_added_up else sorted(groups, key=_order))]
            return counts
        request["pageToken"] = page["nextPageToken"]


def _names(argument: str, given: str | Sequence[str]) -> list[str]:
    return [checked_text(argument, name) for name in dict.fromkeys([given] if isinstance(given, str) else given)]


def _add(totals: Totals, message: Message, request: Message) -> None:
    fields: list[str] = request.get("sums", [])
    totals.count += int(message.get("count", 0))
    parts: list[Message] = message.get("sums") or [{}] * len(fields)
    for name, part in zip(fields, parts, strict=True):
        totals.sums[name] = _EXACT.add(totals.sums.get(name, Decimal(0)), Decimal(part.get("sum", 0)))
        totals.summed[name] = totals.summed.get(name, 0) + int(part.get("values", 0))
        totals.skipped[name] = totals.skipped.get(name, 0) + int(part.get("skipped", 0))
    totals.median = _percentiles(request, message, "medians")
    totals.p95 = _percentiles(request, message, "p95s")
    totals.percentile_error = float(message.get("percentileError", 0))


def _percentiles(request: Message, message: Message, name: str) -> dict[str, float | None]:
    """Only the last answer has them."""
    values = [float(each["value"]) if "value" in each else None for each in message.get(name, ())]
    return dict(zip(request.get(name, ()), values, strict=False))


def _order(values: tuple[str | None, ...]) -> list[tuple[bool, str]]:
    return [(value is None, value or "") for value in values]
