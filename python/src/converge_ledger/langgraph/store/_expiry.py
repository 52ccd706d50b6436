"""When items expire.

An item with a TTL has its deadline in its metadata. A read extends it with a refresh entry. That entry's key names the
version, not the item, so it never affects a later put, and nothing of a deleted item remains in it.
"""

import logging
import re
import time
from collections.abc import Sequence

from converge_ledger import AsyncLedger, Entry, LedgerError
from converge_ledger._adapters.concurrently import concurrently

from ._layout import REFRESH

_REFRESHES_PER_TTL_MAX = 100
_logger = logging.getLogger("converge_ledger.langgraph")


def now_ms() -> int:
    return time.time_ns() // 1_000_000


def ttl_metadata(minutes: float | None) -> dict[str, str]:
    if minutes is None:
        return {}
    ttl = max(0, round(minutes * 60_000))
    # The server finds metadata by its words. With the unit, a query for a round number does not find the item.
    return {"ttl": f"{ttl}ms", "expires": f"{now_ms() + ttl}ms"}


def past_deadline() -> dict[str, dict[str, str]]:
    """Returns a filter of the server that every expired item passes."""
    return {"meta.expires": {"<=": f"{now_ms()}ms"}}


async def is_expired(ledger: AsyncLedger, item: Entry) -> bool:
    return await _ends_by(ledger, item, now_ms())


async def refresh(ledger: AsyncLedger, items: Sequence[Entry]) -> None:
    """Lets items live for their TTL from now on. A failure is logged, because the read has its answer."""
    failures: list[LedgerError] = []

    async def extend(item: Entry) -> None:
        ttl = _milliseconds_in(item, "ttl")
        if ttl is None or not await _ends_by(ledger, item, now_ms() + ttl - 1):
            return
        # The surplus spares the next reads an entry of their own.
        try:
            await append_refresh(ledger, item, now_ms() + ttl + ttl // _REFRESHES_PER_TTL_MAX)
        except LedgerError as error:
            # A scope or a limit may concern this namespace alone. An outage would delay the read for every item.
            if error.transient or error.code not in ("PERMISSION_DENIED", "RESOURCE_EXHAUSTED"):
                raise
            failures.append(error)

    try:
        await concurrently(items, extend)
    except LedgerError as error:
        failures.append(error)
    if failures:
        remedy = "give refresh_ttl=False if this reader may not append"
        _logger.warning("could not refresh a TTL (%s): %s", failures[0], remedy)


async def append_refresh(ledger: AsyncLedger, item: Entry, deadline_ms: int) -> None:
    metadata = {"kind": REFRESH, "expires": f"{deadline_ms}ms"}
    await ledger.append(item.context, _refresh_key_of(item), {}, metadata=metadata)


def ttl_minutes_of(item: Entry) -> float | None:
    ttl = _milliseconds_in(item, "ttl")
    return None if ttl is None else ttl / 60_000


async def deadline_of(ledger: AsyncLedger, item: Entry) -> int | None:
    """Returns when the item expires, after all its refreshes."""
    if _milliseconds_in(item, "expires") is None:
        return None
    refreshes = await ledger.last(item.context, key=_refresh_key_of(item), limit=1)
    return max(_milliseconds_in(entry, "expires") or 0 for entry in (item, *refreshes))


async def _ends_by(ledger: AsyncLedger, item: Entry, time_ms: int) -> bool:
    deadline = _milliseconds_in(item, "expires")
    if deadline is None or deadline > time_ms:
        return False
    return (await deadline_of(ledger, item) or 0) <= time_ms


def _refresh_key_of(item: Entry) -> str:
    """No item's key has this first character."""
    return "@" + item.metadata.get("version", "")


def _milliseconds_in(entry: Entry, name: str) -> int | None:
    match = name in entry.metadata and re.fullmatch("([0-9]{1,15})ms", entry.metadata[name])
    return int(match[1]) if match else None
