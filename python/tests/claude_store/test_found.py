from claude_agent_sdk import rename_session_via_store

from converge_ledger.claude_agent import LedgerSessionStore
from support.found import conversations_of, excerpts

SESSION = "7b0c5c0e-3f55-4c1e-9d0b-6a1f4f1c2a10"


async def test_a_summary_is_no_hit(ledger, prefix, tmp_path):
    store = LedgerSessionStore(ledger, prefix=prefix)
    for title in ["Moss"] * 15 + ["Ferns"]:
        await rename_session_via_store(store, SESSION, title, directory=str(tmp_path))
    [summary] = ledger.search(prefix=prefix, where={"key": "summary:python"}).hits
    assert b"Ferns" in summary.entry.payload
    assert excerpts(ledger, prefix, "ferns") == ["Ferns"]
    assert excerpts(ledger, prefix, "summary python") == []


async def test_the_user_is_recorded_and_a_line_is_still_stored_once(ledger, prefix):
    key = {"project_key": "garden", "session_id": SESSION}
    message = {"role": "user", "content": "Is it dry?"}
    lines = [{"type": "user", "uuid": uuid, "sessionId": SESSION, "message": message} for uuid in "ab"]
    await LedgerSessionStore(ledger, prefix=prefix).append(key, lines[:1])
    store = LedgerSessionStore(ledger, prefix=prefix, user_id=lambda key: f"{key['project_key']}-owner")
    await store.append(key, lines)
    assert await store.load(key) == lines
    assert conversations_of(ledger, prefix, "garden-owner") == [f"garden/{SESSION}"]
    assert excerpts(ledger, prefix, "owner") == []


async def test_the_release_of_a_store_replaces_the_version_of_claude_code(ledger, prefix):
    key = {"project_key": "garden", "session_id": SESSION}
    line = {"type": "user", "sessionId": SESSION, "version": "2.1.0", "message": {"role": "user", "content": "Dry?"}}
    await LedgerSessionStore(ledger, prefix=prefix).append(key, [{**line, "uuid": "a"}])
    store = LedgerSessionStore(ledger, prefix=prefix, labels={"release": "spring"})
    await store.append(key, [{**line, "uuid": "b"}])
    messages = ledger.conversation(store.context_of(key)).messages
    assert [message.labels for message in messages] == [["release=2.1.0"], ["release=spring"]]
    assert excerpts(ledger, prefix, "spring") == []
