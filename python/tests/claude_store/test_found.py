from claude_agent_sdk import rename_session_via_store

from converge_ledger.claude_agent import LedgerSessionStore
from support.found import excerpts

SESSION = "7b0c5c0e-3f55-4c1e-9d0b-6a1f4f1c2a10"


async def test_a_summary_is_no_hit(ledger, prefix, tmp_path):
    store = LedgerSessionStore(ledger, prefix=prefix)
    for title in ["Moss"] * 15 + ["Ferns"]:
        await rename_session_via_store(store, SESSION, title, directory=str(tmp_path))
    [summary] = ledger.search(prefix=prefix, where={"key": "summary:python"}).hits
    assert b"Ferns" in summary.entry.payload
    assert excerpts(ledger, prefix, "ferns") == ["Ferns"]
    assert excerpts(ledger, prefix, "summary python") == []
