"""The times of an item, and those in its value. A copy of an entry names the time of its original."""

import re
from contextlib import suppress
from datetime import UTC, datetime, timedelta

from converge_ledger import Entry

CREATED = "created"
UPDATED = "updated"
"""Set by a move. Like CREATED, it is metadata in nanoseconds."""

_EPOCH = datetime.fromtimestamp(0, UTC)
_ISO_TIME = re.compile(r"\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?)?", re.ASCII)


def created_ns_of(item: Entry) -> int:
    created = _nanoseconds_in(item, CREATED)
    return updated_ns_of(item) if created is None else created


def updated_ns_of(item: Entry) -> int:
    """An import by 0.7.0 or earlier has the original's time in the metadata `time`."""
    moved, imported = _nanoseconds_in(item, UPDATED), instant_of(item.metadata.get("time"))
    return next(each for each in (moved, imported, item.appended_at_ns) if each is not None)


def instant_of(time: object) -> int | None:
    """Returns the nanoseconds of a datetime, or of an ISO date or time. Without an offset, it is in UTC."""
    if isinstance(time, str) and _ISO_TIME.fullmatch(time):
        with suppress(ValueError):
            time = datetime.fromisoformat(time)
    if not isinstance(time, datetime):
        return None
    return (time.replace(tzinfo=time.tzinfo or UTC) - _EPOCH) // timedelta(microseconds=1) * 1000


def _nanoseconds_in(item: Entry, name: str) -> int | None:
    text = item.metadata.get(name, "")
    return int(text) if re.fullmatch(r"[0-9]{1,19}", text) else None
