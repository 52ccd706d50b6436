from google.adk.runners import Runner

from adk_services.agent import IDS, event, load, noting_agent, say
from support.found import excerpts

BOOKKEEPING = "event created snapshot attempt role model author noter actions delta function png signature timestamp"


async def test_search_shows_messages_tools_and_state_without_bookkeeping(sessions, memory, ledger, prefix):
    await sessions.create_session(**IDS, state={"role": "captain"})
    await say(Runner(app_name="app", agent=noting_agent(), session_service=sessions), "a kayak")
    session = await load(sessions)
    for _ in range(30):
        await sessions.append_event(session, event())
    await memory.add_session_to_memory(session)

    of_sessions = f"{prefix}app/sessions/"
    assert ledger.search(prefix=of_sessions, where={"key": "snapshot"}).hits
    assert excerpts(ledger, of_sessions, "kayak captain pondering") == [
        "a kayak",
        "captain",
        "note · a kayak",
        "note · length: 7 · last: a kayak · user:last: a kayak · app:notes: 1",
        "pondering · noted",
    ]
    assert excerpts(ledger, f"{prefix}app/users/user/memory", "kayak") == ["a kayak"]
    assert excerpts(ledger, prefix, BOOKKEEPING) == []
