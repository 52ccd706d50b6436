"""Reads times as the command line does. A time without a zone is in UTC."""

import re
from datetime import date

TIME_ADVICE = (
    "write 30m, 1h or 2d for how long ago, today, yesterday, or a date like 2026-12-24 or 2026-12-24T18:30, "
    "which is in UTC unless it ends with an offset like +01:00"
)

_MINUTE_MS, DAY_MS, NS_PER_MS = 60_000, 86_400_000, 1_000_000
_UNITS_MS = {"ms": 1, "s": 1000, "m": _MINUTE_MS, "min": _MINUTE_MS, "h": 60 * _MINUTE_MS, "d": DAY_MS}
_NAMED_DAYS = {"yesterday": -1, "today": 0, "tomorrow": 1}
# RFC 5322, section 4.3.
_ZONE_HOURS = {"EDT": -4, "EST": -5, "CDT": -5, "CST": -6, "MDT": -6, "MST": -7, "PDT": -7, "PST": -8}

_FLAGS = re.ASCII | re.IGNORECASE
_DURATION = re.compile(r"(\d{1,15})([a-z]+)", re.ASCII)
_DATE = re.compile(r"(\d{4}-\d\d-\d\d|yesterday|today|tomorrow)(?:(?:t| +)(?=\d)|(?![\d:]))", _FLAGS)
_CLOCK = re.compile(r"(\d\d?):([0-5]\d)(?::([0-5]\d)(?:[.,](\d+))?)?(?: ?([ap])m)?", _FLAGS)
_ZONE = re.compile(r"(?:Z|UTC?|GMT)?(?:([+-])([01]?\d|2[0-3])(?::?([0-5]\d))?(?: UTC| \([a-z ]+\))?)?", _FLAGS)


def parse_duration(text: str) -> int | None:
    """Returns the milliseconds of a whole number with a unit, such as `90s`; None for other text."""
    duration = _DURATION.fullmatch(text)
    return int(duration[1]) * _UNITS_MS[duration[2]] if duration and duration[2] in _UNITS_MS else None


def parse_time(text: str, now_ms: int) -> int | None:
    """Returns nanoseconds since 1970 for a duration before now, a date, or a time of day; None for other text."""
    if text.lower() == "now":
        return now_ms * NS_PER_MS
    if (ago_ms := parse_duration(text)) is not None:
        return (now_ms - ago_ms) * NS_PER_MS
    day = _DATE.match(text)
    clock = _CLOCK.match(text, day.end() if day else 0)
    last = clock or day
    offset_ms = None if last is None else _offset_ms(text[last.end() :].strip())
    if offset_ms is None:
        return None
    name = day[1].lower() if day else "today"
    today_ms = (now_ms + offset_ms) // DAY_MS * DAY_MS
    midnight_ms = today_ms + _NAMED_DAYS[name] * DAY_MS if name in _NAMED_DAYS else _midnight_ms(name)
    clock_ns = _since_midnight_ns(clock) if clock else 0
    if midnight_ms is None or clock_ns is None:
        return None
    return (midnight_ms - offset_ms) * NS_PER_MS + clock_ns


def _midnight_ms(day: str) -> int | None:
    try:
        return (date.fromisoformat(day) - date(1970, 1, 1)).days * DAY_MS
    except ValueError:
        return None


def _since_midnight_ns(clock: re.Match[str]) -> int | None:
    hours, minutes, seconds, fraction, half = clock.groups("")
    if half and int(hours) > 12:
        return None
    hour = int(hours) % 12 + (12 if half.lower() == "p" else 0) if half else int(hours)
    whole_ms = (hour * 60 + int(minutes)) * _MINUTE_MS + int(seconds or 0) * 1000
    nanoseconds = whole_ms * NS_PER_MS + int(fraction[:9].ljust(9, "0"))
    # 24:00 is the end of the day.
    return nanoseconds if nanoseconds <= DAY_MS * NS_PER_MS else None


def _offset_ms(zone: str) -> int | None:
    if zone.upper() in _ZONE_HOURS:
        return _ZONE_HOURS[zone.upper()] * 60 * _MINUTE_MS
    offset = _ZONE.fullmatch(zone)
    if offset is None:
        return None
    sign, hours, minutes = offset.groups("0")
    return (-1 if sign == "-" else 1) * (int(hours) * 60 + int(minutes)) * _MINUTE_MS
