"""Reads that both stores need."""

import json
from contextlib import aclosing
from typing import Any

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._adapters.erase import ERASURE_KEY, erased_range_of, is_erasure_record


async def read_json(ledger: AsyncLedger, entry: Entry) -> Any:
    return json.loads(await ledger.read(entry.context, entry))


async def newest(ledger: AsyncLedger, context: str, key: str, *, after: int = 0) -> Entry | None:
    entries = await ledger.last(context, key=key, after=after, limit=1)
    return entries[0] if entries else None


async def last_erased(ledger: AsyncLedger, context: str) -> int:
    """Returns the highest erased sequence of a context, or 0."""
    highest = 0
    async with aclosing(read_backwards(ledger, context, key=ERASURE_KEY)) as records:
        async for record in records:
            # A record erases only entries before itself.
            if record.sequence <= highest:
                break
            if is_erasure_record(record):
                highest = max(highest, erased_range_of(record)[-1])
    return highest
