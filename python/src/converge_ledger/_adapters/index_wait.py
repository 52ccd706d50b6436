"""Frameworks cannot be told that a search is incomplete, so adapters wait for the index, and then raise."""

import time
from collections.abc import Awaitable, Callable

from .. import SearchResult
from .._errors import client_error
from .._runtime import sleep

_INDEX_POLL_SECONDS = 0.5


def check_index_wait(seconds: float) -> None:
    if not seconds >= 0:
        raise ValueError(f"index_wait is {seconds!r}: give seconds from 0 on")


async def complete_page(search: Callable[[], Awaitable[SearchResult]], place: str, index_wait: float) -> SearchResult:
    """Waits for an index that lags, as it does after many appends."""
    end = time.monotonic() + index_wait
    while not (page := await search()).complete:
        if time.monotonic() >= end:
            cause = f"the search in {place!r} would miss items ({'; '.join(page.gaps)})"
            remedy = "try again later, or check the server's --index"
            raise client_error("UNAVAILABLE", cause, remedy, reason="SEARCH_INCOMPLETE", transient=True)
        await sleep(_INDEX_POLL_SECONDS)
    return page
