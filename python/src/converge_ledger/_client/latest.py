"""The newest entry of each key."""

import math
from dataclasses import dataclass

from .._wire.protobuf import Message
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Transport
from .arguments import checked_number
from .entry import Entry, read_entry
from .scan import GapTeller

_PAGE_ENTRIES_MAX = 1000


@dataclass(frozen=True)
class LatestPage:
    entries: list[Entry]
    next_page_token: str
    """The `page_token` of the next call. Empty if no entries follow."""


async def latest(transport: Transport, request: Message, limit: int | None, gaps: GapTeller) -> LatestPage:
    """Joins the server's pages until the limit is reached."""
    if limit is not None and checked_number("limit", limit) < 1:
        raise ValueError(f"limit is {limit}: give 1 or more, or None for all entries")
    wanted = limit or math.inf
    # A key that is updated between two pages can come again.
    entries: dict[tuple[str, str], Entry] = {}
    while True:
        asked = {**request, "limit": min(wanted - len(entries), _PAGE_ENTRIES_MAX), "allowGaps": gaps.allows_gaps}
        page = await transport.call(LEDGER_SERVICE + "GetLatest", asked)
        await gaps.tell(page)
        for each in page.get("entries", ()):
            entry = read_entry(each["contextId"], each["entry"], Entry)
            entries[entry.context, entry.key] = entry
        token = page.get("nextPageToken", "")
        if not token or len(entries) >= wanted:
            return LatestPage(list(entries.values()), token)
        request = {**request, "offset": 0, "pageToken": token}
