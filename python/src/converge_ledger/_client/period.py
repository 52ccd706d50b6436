"""Reads the periods of `during` as the server does."""

import calendar
import re
from datetime import UTC, datetime, timedelta, timezone, tzinfo
from typing import NamedTuple
from zoneinfo import ZoneInfo

from .time_text import DAY_MS, NS_PER_MS, parse_duration, parse_time

_FORMS = "7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end"
# `7d` ends this long after now, because the clock of a sender may be ahead.
_CLOCK_LEAD_MS = 3_600_000
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
# The ledger's times end in the year 2262, well within the range of datetime.
_TIME_MS_MAX = 2**63 // NS_PER_MS

_WEEKS = re.compile(r"(\d{1,9})w", re.ASCII)
_MONTH = re.compile(r"(\d{4})-(\d\d)", re.ASCII)
_DAY = re.compile(r"\d{4}-\d\d-\d\d|yesterday|today|tomorrow", re.ASCII | re.IGNORECASE)
_OFFSET = re.compile(r"([+-])([01]\d|2[0-3])(?::?([0-5]\d))?", re.ASCII)


class Period(NamedTuple):
    """From inclusive to exclusive. An open end is None."""

    since_ns: int | None
    until_ns: int | None


def parse_period(text: str, now_ms: int, time_zone: str = "") -> Period:
    """Days, months, and times without an offset are those of the zone. Raises ValueError."""
    period = _Calendar(now_ms, _zone_of(time_zone)).period(text)
    if period is None:
        raise ValueError(f"during {text[:64]!r} is no period: write {_FORMS}")
    if period.since_ns is not None and period.until_ns is not None and period.since_ns >= period.until_ns:
        raise ValueError(f"during {text[:64]!r} is empty: A..B ends before B, so give the earlier time first")
    return period


def _zone_of(name: str) -> tzinfo:
    if name.upper() in ("", "UTC"):
        return UTC
    if offset := _OFFSET.fullmatch(name):
        sign, hours, minutes = offset.groups("0")
        return timezone((-1 if sign == "-" else 1) * timedelta(hours=int(hours), minutes=int(minutes)))
    try:
        return ZoneInfo(name)
    except KeyError, ValueError, OSError:
        raise ValueError(
            f"there is no time zone {name[:64]!r}: give a name such as Europe/Berlin, or an offset such as +05:30; "
            "on a system without time zones, names need the package tzdata"
        ) from None


class _Calendar:
    """Its methods return None for a text that they cannot read."""

    def __init__(self, now_ms: int, zone: tzinfo) -> None:
        self._now_ms = now_ms
        self._zone = zone

    def period(self, text: str) -> Period | None:
        ends = [end.strip() for end in text.split("..")]
        if len(ends) == 1:
            return self._recent(ends[0]) or self._day_or_month(ends[0])
        if len(ends) > 2 or not any(ends):
            return None
        period = Period(self._beginning(ends[0]), self._beginning(ends[1]))
        is_read = all(end == "" or bound is not None for end, bound in zip(ends, period, strict=True))
        return period if is_read else None

    def _recent(self, text: str) -> Period | None:
        weeks = _WEEKS.fullmatch(text)
        length_ms = int(weeks[1]) * 7 * DAY_MS if weeks else parse_duration(text)
        if length_ms is None:
            return None
        return Period((self._now_ms - length_ms) * NS_PER_MS, (self._now_ms + _CLOCK_LEAD_MS) * NS_PER_MS)

    def _day_or_month(self, text: str) -> Period | None:
        month = _MONTH.fullmatch(text)
        if not month and not _DAY.fullmatch(text):
            return None
        start_ns = self._wall_time(f"{text}-01" if month else text)
        if start_ns is None:
            return None
        days = calendar.monthrange(int(month[1]), int(month[2]))[1] if month else 1
        return Period(self._instant(start_ns), self._instant(start_ns + days * DAY_MS * NS_PER_MS))

    def _beginning(self, text: str) -> int | None:
        if whole := self._recent(text) or self._day_or_month(text):
            return whole.since_ns
        wall_ns = self._wall_time(text)
        return parse_time(text, self._now_ms) if wall_ns is None else self._instant(wall_ns)

    def _wall_time(self, text: str) -> int | None:
        """Reads a time without an offset as if the zone's clocks showed UTC."""
        now = _datetime_of(self._now_ms).astimezone(self._zone)
        return parse_time(f"{text}Z", self._now_ms + _offset_ms(now))

    def _instant(self, wall_ns: int) -> int:
        """A time that the clocks show twice is the earlier one. One that they skip has the offset before the change."""
        shown = _datetime_of(wall_ns // NS_PER_MS).replace(tzinfo=self._zone)
        return wall_ns - _offset_ms(shown) * NS_PER_MS


def _datetime_of(time_ms: int) -> datetime:
    return _EPOCH + timedelta(milliseconds=min(max(time_ms, 0), _TIME_MS_MAX))


def _offset_ms(time: datetime) -> int:
    return (time.utcoffset() or timedelta()) // timedelta(milliseconds=1)
