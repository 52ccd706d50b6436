"""Finds the threads that a list without a thread id reads."""

import re
from collections.abc import AsyncGenerator, Mapping
from contextlib import aclosing, suppress
from typing import Any

from converge_ledger import AsyncLedger, LedgerError

# Checkpoints whose metadata the server cannot read, such as msgpack and split values.
_UNREADABLE: dict[str, Any] = {
    "meta.id": {">=": ""},
    "json.metadata.source": {"!=": ["input", "loop", "update", "fork"]},
}
# A list with a limit may end within so many threads, and then needs no count of all.
_LISTED_FIRST = 16


async def thread_contexts(ledger: AsyncLedger, prefix: str, wanted: Mapping[str, Any]) -> AsyncGenerator[str]:
    """Yields at least the contexts that have a checkpoint with this metadata, in the order of their ids."""
    count = 0
    async with aclosing(ledger.list(prefix=prefix)) as contexts:
        async for each in contexts:
            yield each.context
            count += 1
            if count == _LISTED_FIRST and (matching := await _matching(ledger, prefix, wanted)) is not None:
                for context in matching:
                    if context > each.context:
                        yield context
                return


async def _matching(ledger: AsyncLedger, prefix: str, wanted: Mapping[str, Any]) -> list[str] | None:
    """Returns None if the server cannot tell."""
    where = {
        f"json.metadata.{name}": value
        for name, value in wanted.items()
        if type(value) in (str, int) and re.fullmatch(r"\w+", str(name), re.ASCII)
    }
    if where:
        with suppress(LedgerError, ValueError):
            counts = [
                await ledger.count(prefix=prefix, where=each, group_by="context") for each in (_UNREADABLE, where)
            ]
            return sorted({group.group["context"] or "" for each in counts for group in each.groups})
    return None
