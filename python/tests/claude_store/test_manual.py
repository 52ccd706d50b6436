import asyncio

from converge_ledger import Ledger
from converge_ledger.claude_agent import LedgerSessionStore
from support.waiting import until


def test_the_scopes_of_the_page_suffice_and_search_finds_the_words(start_server, monkeypatch):
    server = start_server("--auth", "always")
    token = server.create_token("agent", "read:claude/*", "append:claude/*", "erase:claude/*")
    monkeypatch.setenv("CONVERGE_LEDGER_TOKEN", token)
    store, key = LedgerSessionStore(server.url), {"project_key": "garden", "session_id": "first"}
    lines = [{"type": "user", "uuid": "1", "message": {"role": "user", "content": "Hello"}}]
    asyncio.run(store.append(key, lines))
    assert (asyncio.run(store.load(key)), store.context_of(key)) == (lines, "claude/garden/first")
    with Ledger(server.url) as ledger:
        until(lambda: ledger.search("hello", prefix="claude/").hits, "search finds the line")

    monkeypatch.delenv("CONVERGE_LEDGER_TOKEN")
    store = LedgerSessionStore(server.url, token=token)
    assert len(asyncio.run(store.list_session_summaries("garden"))) == 1
    asyncio.run(store.delete(key))
    assert asyncio.run(store.list_sessions("garden")) == []
