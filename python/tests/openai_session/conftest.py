from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import pytest
from agents import set_tracing_disabled

from converge_ledger import AsyncLedger, Entry
from converge_ledger.openai_agents import LedgerSession

set_tracing_disabled(True)


class ObservedLedger(AsyncLedger):
    """Notes the sequences that it reads, and awaits `before_marker` once before it writes a marker."""

    def __init__(self, url: str) -> None:
        super().__init__(url)
        self.sequences_read: list[int] = []
        self.before_marker: Callable[[], Awaitable[object]] | None = None

    async def get(self, *args: Any, **options: Any) -> AsyncIterator[Entry]:
        entries = [entry async for entry in super().get(*args, **options)]
        self.sequences_read += [entry.sequence for entry in entries]
        for entry in entries:
            yield entry

    async def append(self, *args: Any, **options: Any) -> Any:
        action, self.before_marker = self.before_marker, None
        if action is not None:
            await action()
        return await super().append(*args, **options)


@pytest.fixture
async def observed(url: str) -> AsyncIterator[ObservedLedger]:
    async with ObservedLedger(url) as ledger:
        yield ledger


@pytest.fixture
def session(observed: ObservedLedger, prefix: str) -> LedgerSession:
    return LedgerSession("garden", observed, prefix=prefix)


@pytest.fixture
def other(async_ledger: AsyncLedger, prefix: str) -> LedgerSession:
    """The same session, through another client."""
    return LedgerSession("garden", async_ledger, prefix=prefix)
