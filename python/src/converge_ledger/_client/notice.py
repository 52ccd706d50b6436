"""The events of a watch that are no entries."""

import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from .._errors import LedgerError, client_error
from .._runtime import resolved
from .._wire.retry import logger


@dataclass(frozen=True, slots=True)
class Notice:
    kind: Literal["caught-up", "reset", "gap", "failure", "replay", "erased"]
    message: str
    context: str | None = None
    sequence: int | None = None
    """Of a reset: the entries after it follow again, as they are now."""
    skipped: range = range(0)
    """The sequences that the watch leaves out."""
    error: LedgerError | None = None
    cursor: str = ""
    """Of `watch_all`: pass it as `after` to continue behind this notice."""
    erased: range = range(0)
    """Only for `on_erased`: the sequences of erased entries, which may have had the key."""


type OnNotice = Callable[[Notice], object]

CAUGHT_UP = "every entry that existed at the beginning was delivered"


def reset_notice(context: str, sequence: int, cursor: str = "") -> Notice:
    message = f"the history of {context!r} was replaced: the entries after {sequence} follow again"
    return Notice("reset", message, context, sequence, cursor=cursor)


def erasure_warnings() -> OnNotice:
    """An old history can have erased entries in every context, so warnings of them are rationed."""
    warn = rationed_warnings()
    return lambda notice: warn(f"{notice.message} (at most one warning a minute; on_erased gets all)")


def rationed_warnings() -> Callable[[str], None]:
    """Returns a function that logs a warning, and none for a minute after each."""
    next_at = time.monotonic()

    def warn(message: str) -> None:
        nonlocal next_at
        if time.monotonic() >= next_at:
            next_at = time.monotonic() + 60
            logger.warning("converge-ledger: %s", message)

    return warn


async def deliver(notice: Notice, on_notice: OnNotice | None) -> None:
    """Without a callback, entries that are left out end the watch, so that none is missed unnoticed."""
    if on_notice is not None:
        await resolved(on_notice(notice))
    elif notice.skipped:
        raise client_error("DATA_LOSS", notice.message, "repair them, or pass on_notice to continue without them")
    elif notice.kind != "caught-up":
        logger.warning("converge-ledger: %s", notice.message)
