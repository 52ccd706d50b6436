"""Reads a context from its end, for a reader that may need only a few entries."""

from collections.abc import AsyncGenerator
from contextlib import aclosing

from .. import AsyncLedger, Entry

# Requests grow up to this size; from then on the client's pages take over.
_WINDOW_ENTRIES_MAX = 10_000


async def read_backwards(
    ledger: AsyncLedger,
    context: str,
    *,
    key: str | None = None,
    after: int = 0,
    before: int | None = None,
    expected: int | None = 64,
) -> AsyncGenerator[Entry]:
    """Yields entries, the newest first. Asks for `expected` (None: all) at first, then for twice as many each time."""
    while True:
        limit = expected if expected is not None and expected <= _WINDOW_ENTRIES_MAX else None
        count = 0
        window = ledger.get(context, key=key, after=after, before=before, limit=limit, newest_first=True)
        async with aclosing(window):
            async for entry in window:
                count, before = count + 1, entry.sequence
                yield entry
        if count != limit:
            return
        expected = 2 * count
