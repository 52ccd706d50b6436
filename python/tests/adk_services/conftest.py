import pytest

from converge_ledger.adk import LedgerMemoryService, LedgerSessionService


@pytest.fixture
def sessions(async_ledger, prefix) -> LedgerSessionService:
    return LedgerSessionService(async_ledger, prefix=prefix)


@pytest.fixture
def memory(async_ledger, prefix) -> LedgerMemoryService:
    return LedgerMemoryService(async_ledger, prefix=prefix)


@pytest.fixture
def entries_read(async_ledger, monkeypatch) -> list[str]:
    """The context of every entry that `get` returns."""
    contexts: list[str] = []
    get = async_ledger.get

    async def counting_get(context, **options):
        async for entry in get(context, **options):
            contexts.append(context)
            yield entry

    monkeypatch.setattr(async_ledger, "get", counting_get)
    return contexts
