"""Counts and sums. The server cuts long work into parts, which are added up here."""

from __future__ import annotations

import decimal
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from .._errors import client_error
from .._wire.protobuf import Message
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .scan import GapTeller

_GROUPS_MAX = 1_000_000
_GROUP_TEXT_MAX = 100 * _GROUPS_MAX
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


@dataclass(slots=True)
class CountGroup(Totals):
    group: dict[str, str | None] = field(default_factory=dict)
    """By the names of `group_by`; None where the entries have no value."""


@dataclass(slots=True)
class Counts(Totals):
    """The totals count each entry once, also one that is in several groups because its field is in a list."""

    groups: list[CountGroup] = field(default_factory=list)
    """In the order of their values."""
    notices: list[str] = field(default_factory=list)
    """Why a count of steps may differ from what happened: each cause, with its remedy."""


async def count(
    transport: Transport,
    selection: Message,
    group_by: str | Sequence[str],
    summed: str | Sequence[str],
    time_zone: str | None,
    gaps: GapTeller,
) -> Counts:
    names, fields = _names("group_by", group_by), _names("sum", summed)
    request = {"selection": selection, "groupBy": names, "sums": fields, "allowGaps": gaps.allows_gaps}
    request["timeZone"] = optional_text("time_zone", time_zone)
    counts = Counts()
    groups: dict[tuple[str | None, ...], CountGroup] = {}
    text_length = 0
    while True:
        page = await transport.call(LEDGER_SERVICE + "CountEntries", request)
        await gaps.tell(page)
        counts.notices += [notice for notice in page.get("notices", ()) if notice not in counts.notices]
        _add(counts, page.get("totals", {}), fields)
        for group in page.get("groups", ()):
            values = tuple(value.get("text") for value in group.get("values", ()))
            if values not in groups:
                groups[values] = CountGroup(group=dict(zip(names, values, strict=True)))
                text_length += sum(len(value or "") for value in values)
            _add(groups[values], group.get("totals", {}), fields)
        if len(groups) > _GROUPS_MAX or text_length > _GROUP_TEXT_MAX:
            cause = f"there are over {_GROUPS_MAX} groups, or 100 MB of their values"
            raise client_error(
                "RESOURCE_EXHAUSTED", cause, "group by fields with fewer values, or select fewer entries"
            )
        if not page.get("nextPageToken"):
            counts.groups = [groups[values] for values in sorted(groups, key=_order)]
            return counts
        request["pageToken"] = page["nextPageToken"]


def _names(argument: str, given: str | Sequence[str]) -> list[str]:
    return [checked_text(argument, name) for name in dict.fromkeys([given] if isinstance(given, str) else given)]


def _add(totals: Totals, message: Message, fields: list[str]) -> None:
    totals.count += int(message.get("count", 0))
    parts: list[Message] = message.get("sums") or [{}] * len(fields)
    for name, part in zip(fields, parts, strict=True):
        totals.sums[name] = _EXACT.add(totals.sums.get(name, Decimal(0)), Decimal(part.get("sum", 0)))
        totals.summed[name] = totals.summed.get(name, 0) + int(part.get("values", 0))
        totals.skipped[name] = totals.skipped.get(name, 0) + int(part.get("skipped", 0))


def _order(values: tuple[str | None, ...]) -> list[tuple[bool, str]]:
    return [(value is None, value or "") for value in values]
