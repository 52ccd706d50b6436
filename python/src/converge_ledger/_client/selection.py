"""The arguments with which `search`, `scan` and `count` select entries."""

import json
import math
import time
from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from typing import TypedDict

from .._wire.protobuf import Message
from .arguments import checked_number, checked_prefix, checked_text, filter_text, optional_text
from .entry import time_of
from .named_causes import EntryLike, cause_of
from .period import parse_period
from .time_text import TIME_ADVICE, parse_time

type FieldValue = str | int | float | bool | date | EntryLike | None
type FieldValues = FieldValue | Sequence[FieldValue]

_OPERATORS = ("=", "<", "<=", ">", ">=", "!=", "!<", "!<=", "!>", "!>=")

type PointInTime = datetime | timedelta | int | str
"""A time with a zone, how long ago, nanoseconds since 1970, or a text such as `30m` or `2026-12-24T18:30`."""


class Selection(TypedDict, total=False):
    context: str | None
    """One context. Without this and `prefix`: all contexts that the caller may read."""
    prefix: str | None
    key: str | Sequence[str] | None
    """Of a list, any value matches."""
    by: str | Sequence[str] | None
    """The author."""
    where: Mapping[str, FieldValues | Mapping[str, FieldValues]] | None
    """By field: `meta.NAME`, `json.PATH`, `span.NAME`, `step.NAME` or `cause`. All must match.

    A mapping compares: `{">=": 5, "<": 10}`, `{"!=": ["ok", "skipped"]}`. A date or a datetime stands for its ISO text.
    """
    label: str | Sequence[str] | None
    """Only the steps of turns that have all these labels, such as `release=1.5`."""
    since: PointInTime | None
    """Inclusive."""
    until: PointInTime | None
    """Exclusive."""
    during: str | None
    """For steps or a `time_field`: `7d`, `yesterday`, `2026-03`, or `A..B`, which ends before B."""
    time_zone: str | None
    """Of `during` and of a count's groups by time, such as `Europe/Berlin`; UTC unless given."""
    time_field: str | None
    """The field that has an entry's time, such as `meta.time`, in place of the time of the append."""


def selection_message(text: str | None, selection: Selection, counted: Sequence[str] = ()) -> Message:
    """`counted` has the fields of a count's groups, sums and percentiles."""
    own = [(name, given) for name in ("key", "by") if (given := selection.get(name)) is not None]
    for name, given in own:
        if not given:
            raise ValueError(f"{name} is empty: give a value, or leave it out")
    if (where := selection.get("where")) is None:
        where = {}
    if not hasattr(where, "items"):
        raise TypeError(f"where is of type {type(where).__name__}: give a dict, such as {{'json.total': {{'>': 5}}}}")
    labels = [(f"step.label.{name}", value) for name, value in _split_labels(selection.get("label"))]
    fields = [*own, *where.items(), *labels]
    filters = [each for name, given in fields for each in _filters(checked_text("a field", name), given)]
    since_ns, until_ns = _bounds_of(selection, [*where, *dict(labels), *counted])
    return {
        "contextId": filter_text("context", selection.get("context")),
        "prefix": checked_prefix(optional_text("prefix", selection.get("prefix"))),
        "text": optional_text("text", text),
        "filters": filters,
        "sinceNs": str(since_ns),
        "untilNs": str(until_ns),
        "timeField": optional_text("time_field", selection.get("time_field")),
    }


def labels_of(label: str | Sequence[str] | None) -> list[str]:
    """Returns the field of a request for the filter `label`."""
    return [f"{name}={value}" for name, value in _split_labels(label)]


def _split_labels(label: str | Sequence[str] | None) -> Iterator[tuple[str, str]]:
    if isinstance(label, Mapping):
        raise TypeError("label is a dict: give a text such as 'release=1.5', or a list of them")
    for each in [label] if isinstance(label, str) else label or ():
        name, sign, value = checked_text("label", each).partition("=")
        if not (name and sign):
            raise ValueError(f"the label {each!r} is not NAME=VALUE: write it like release=1.5")
        yield name, value


def _bounds_of(selection: Selection, fields: Sequence[str]) -> tuple[int, int]:
    during, since, until = selection.get("during"), selection.get("since"), selection.get("until")
    if during is None:
        return bound_of("since", since), bound_of("until", until)
    time_zone = optional_text("time_zone", selection.get("time_zone"))
    period = parse_period(checked_text("during", during), time.time_ns() // 1_000_000, time_zone)
    if since is not None or until is not None:
        raise ValueError("during is given with since or until: give only one period")
    if not selection.get("time_field") and not any(field.startswith("step.") for field in fields):
        raise ValueError(
            "during selects by own times, which only steps and time fields have: for the steps of conversations, "
            "add time_field='step.time'; for the times of appends, use since and until"
        )
    return _sent_bound(period.since_ns), _sent_bound(period.until_ns)


def _filters(name: str, given: object) -> Iterator[Message]:
    for operator, operand in given.items() if isinstance(given, Mapping) and given else [("=", given)]:
        if operator not in _OPERATORS:
            advice = f"use one of {' '.join(_OPERATORS)}"
            raise TypeError(f"the value of {name!r} is of type dict, and {operator!r} is no operator: {advice}")
        operands = operand if isinstance(operand, (list, tuple, set, frozenset)) else [operand]
        if operator not in ("=", "!=") and any(
            isinstance(each, float) and not math.isfinite(each) for each in operands
        ):
            raise ValueError(f"where has no finite bound for {name!r}: give one, or leave {operator} out")
        values = [_field_text(name, each) for each in operands]
        if operator == "=":
            yield {"field": name, "values": values}
        else:
            yield {"field": name, "comparison": {"operator": operator, "values": values}}


def _field_text(name: str, value: object) -> str:
    """Numbers and times are written as JavaScript writes them."""
    if name == "cause":
        return str(cause_of("the value of 'cause'", value))
    if isinstance(value, datetime):
        if value.utcoffset() is None:
            raise ValueError(f"the value of {name!r} is {value}, without a zone: give tzinfo, or its isoformat()")
        return value.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, float) and (value == 0 or 1e-6 <= abs(value) < 1e21):
        return format(Decimal(repr(value + 0.0)).normalize(), "f")
    if value is None or isinstance(value, (int, float)):
        return json.dumps(value).replace("e-0", "e-")
    return checked_text(f"the value of {name!r}", value)


def bound_of(name: str, given: PointInTime | None) -> int:
    if given is None:
        return 0
    microsecond = timedelta(microseconds=1)
    if isinstance(given, datetime):
        if given.utcoffset() is None:
            raise ValueError(f"{name} is {given}, without a zone: use .astimezone() for local time, or give tzinfo")
        nanoseconds: int | None = (given - time_of(0)) // microsecond * 1000
    elif isinstance(given, timedelta):
        nanoseconds = time.time_ns() - given // microsecond * 1000
    elif isinstance(given, str):
        nanoseconds = parse_time(given, time.time_ns() // 1_000_000)
    elif isinstance(given, int):
        nanoseconds = checked_number(name, given)
    else:
        nanoseconds = None
    if nanoseconds is None:
        raise ValueError(f"{name} is {given!r}: give a datetime or a timedelta, or {TIME_ADVICE}")
    return _sent_bound(nanoseconds)


def _sent_bound(nanoseconds: int | None) -> int:
    """0 means no bound."""
    return 0 if nanoseconds is None else min(max(nanoseconds, 1), 2**63 - 1)
