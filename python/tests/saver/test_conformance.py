from collections.abc import AsyncGenerator

from langgraph.checkpoint.conformance import checkpointer_test, validate

from converge_ledger.langgraph import LedgerSaver

CLAIMED = {"put", "put_writes", "get_tuple", "list", "delete_thread", "copy_thread", "prune"}


async def test_the_conformance_suite_passes(url: str, prefix: str) -> None:
    @checkpointer_test(name="LedgerSaver")
    async def saver() -> AsyncGenerator[LedgerSaver]:
        yield LedgerSaver(url, prefix=prefix)

    report = await validate(saver)
    assert [failure for result in report.results.values() for failure in result.failures] == []
    assert {name for name, result in report.results.items() if result.passed} >= CLAIMED
