import asyncio
import datetime
import json

import pytest
from google.adk.errors import StaleSessionError
from google.adk.errors.already_exists_error import AlreadyExistsError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.sessions import Session
from google.adk.sessions.base_session_service import GetSessionConfig

from adk_services.agent import IDS, USER, event, load, texts
from converge_ledger import NewEntry
from converge_ledger.adk import LedgerSessionService


async def live_payloads(ledger, context):
    entries = [entry async for entry in ledger.get(context)]
    return [entry.payload for entry in entries if not entry.erased and not entry.key.startswith("converge-ledger/")]


@pytest.fixture
def interrupt(async_ledger, monkeypatch):
    """Returns a function after which the next append to a context with this ending is cancelled."""
    append = async_ledger.append

    def arm(ending, *, is_stored=False):
        async def interrupted(context, *arguments, **options):
            if not context.endswith(ending):
                return await append(context, *arguments, **options)
            monkeypatch.setattr(async_ledger, "append", append)
            if is_stored:
                await append(context, *arguments, **options)
            raise asyncio.CancelledError

        monkeypatch.setattr(async_ledger, "append", interrupted)

    return arm


async def test_one_of_many_creators_wins(url, prefix):
    services = [LedgerSessionService(url, prefix=prefix) for _ in range(6)]
    for _ in range(2):
        calls = [service.create_session(**IDS, state={"user:by": n, "by": n}) for n, service in enumerate(services)]
        results = await asyncio.gather(*calls, return_exceptions=True)
        [winner] = [result for result in results if not isinstance(result, AlreadyExistsError)]
        assert (await load(services[0])).state == {"by": winner.state["by"], "user:by": winner.state["by"]}
        await services[0].delete_session(**IDS)


async def test_writers_that_reload_lose_no_update_and_stale_ones_store_nothing(url, prefix, async_ledger):
    services = [LedgerSessionService(url, prefix=prefix) for _ in range(3)]
    await services[0].create_session(**IDS, state={"count": 0})
    refusals = []

    async def count(service):
        for _ in range(4):
            while True:
                session = await load(service, config=GetSessionConfig(num_recent_events=0))
                try:
                    # Equal timestamps must not hide a stale session.
                    await service.append_event(session, event(state={"count": session.state["count"] + 1}, timestamp=1))
                    break
                except StaleSessionError as error:
                    refusals.append(error)

    await asyncio.gather(*map(count, services))
    assert refusals
    assert [e.actions.state_delta["count"] for e in (await load(services[0])).events] == list(range(1, 13))
    assert len([entry async for entry in async_ledger.get(services[0].context_of(**IDS), key="event")]) == 12


async def test_tasks_that_share_a_session_object_are_not_stale(sessions):
    session = await sessions.create_session(**IDS)
    await asyncio.gather(*(sessions.append_event(session, event(str(n), timestamp=100 - n)) for n in range(5)))
    assert texts(await load(sessions)) == texts(session) == list("01234")


async def test_a_session_rebuilt_from_json_is_checked(sessions):
    session = await sessions.create_session(**IDS)
    first, second = (Session.model_validate_json(session.model_dump_json()) for _ in range(2))
    await sessions.append_event(first, event("first", timestamp=session.last_update_time + 1))
    with pytest.raises(StaleSessionError):
        await sessions.append_event(second, event("second"))
    with pytest.raises(SessionNotFoundError):
        await sessions.append_event(first.model_copy(update={"id": "other"}), event())
    assert texts(await load(sessions)) == ["first"]


async def test_an_event_that_is_appended_again_is_stored_once(sessions, interrupt):
    session, once = await sessions.create_session(**IDS), event("once", {"user:a": 1, "temp:a": 1})
    interrupt("/session", is_stored=True)
    with pytest.raises(asyncio.CancelledError):
        await sessions.append_event(session, once)
    assert session.events == []
    for _ in range(2):
        await sessions.append_event(session, once)
    assert texts(await load(sessions)) == texts(session) == ["once"]
    assert await sessions.get_user_state(**USER) == {"a": 1}


async def test_a_load_from_an_imported_dump_brings_no_erased_state_back(sessions, async_ledger, server, prefix):
    session = await sessions.create_session(**IDS)
    await sessions.append_event(session, event(state={"user:allergy": "nuts", "app:theme": "dark"}))
    await async_ledger.erase(f"{prefix}app/users/user/state", "all")
    copy_prefix = server.copy_by_dump(prefix)
    dumped = server.run("dump", f"{copy_prefix}*")
    copy = LedgerSessionService(async_ledger, prefix=copy_prefix)
    assert (await load(copy)).state == (await load(sessions)).state == {"app:theme": "dark"}
    assert server.run("dump", f"{copy_prefix}*") == dumped


async def test_a_load_completes_shared_state_after_a_kill_and_keeps_newer_values(sessions, interrupt):
    session, other = await sessions.create_session(**IDS), await sessions.create_session(**USER)
    interrupt("/user/state")
    with pytest.raises(asyncio.CancelledError):
        await sessions.append_event(session, event(state={"user:a": "killed", "user:b": "killed"}))
    assert await sessions.get_user_state(**USER) == {}
    await sessions.append_event(other, event(state={"user:b": "newer"}))
    assert (await load(sessions)).state == {"user:a": "killed", "user:b": "newer"}
    await sessions.append_event(other, event(state={"user:a": "newest"}))
    assert (await load(sessions)).state == {"user:a": "newest", "user:b": "newer"}


async def test_a_load_does_not_restore_erased_user_state(sessions, async_ledger, prefix):
    await sessions.create_session(**IDS, state={"user:a": 1})
    await async_ledger.erase(f"{prefix}app/users/user/state", "all", reason="test")
    assert (await load(sessions)).state == {}


async def test_delete_erases_and_a_late_writer_leaves_nothing(sessions, async_ledger):
    session = await sessions.create_session(**IDS, state={"secret": 1, "user:kept": 1})
    early = session.model_copy(deep=True)
    await sessions.append_event(session, event("secret"))
    await sessions.delete_session(**IDS)
    for late in session, early:
        with pytest.raises(SessionNotFoundError):
            await sessions.append_event(late, event("late", {"user:kept": 2}))
    assert await live_payloads(async_ledger, sessions.context_of(**IDS)) == []
    assert await sessions.get_session(**IDS) is None
    assert (await sessions.list_sessions(**USER)).sessions == []

    again = await sessions.create_session(**IDS)
    with pytest.raises(StaleSessionError):
        await sessions.append_event(session, event("late"))
    await sessions.append_event(again, event("new"))
    assert (texts(loaded := await load(sessions)), loaded.state) == (["new"], {"user:kept": 1})


async def test_a_late_writer_that_is_killed_does_not_revive_the_session(sessions, interrupt):
    session = await sessions.create_session(**IDS)
    await sessions.delete_session(**IDS)
    interrupt("/session", is_stored=True)
    with pytest.raises(asyncio.CancelledError):
        await sessions.append_event(session, event("late"))
    assert await sessions.get_session(**IDS) is None
    assert (await sessions.create_session(**IDS)).events == (await load(sessions)).events == []


async def test_erased_and_foreign_entries_are_skipped(sessions, async_ledger, prefix):
    session, context = await sessions.create_session(**IDS), sessions.context_of(**IDS)
    for text in "abc":
        await sessions.append_event(session, event(text, {text: 1}))
    await async_ledger.erase(context, 1, reason="retention")
    await async_ledger.erase(context, 4, reason="request")
    for foreign in context, f"{prefix}app/state", f"{prefix}app/sessions/user/foreign":
        await async_ledger.append_batch(foreign, [NewEntry(key, "text") for key in ("event", "snapshot", "change:x")])
    await sessions.append_event(await load(sessions), event("d"))
    assert (texts(loaded := await load(sessions)), loaded.state) == (["a", "b", "d"], {"a": 1, "b": 1})
    assert [listed.id for listed in (await sessions.list_sessions(app_name="app")).sessions] == ["session"]

    await async_ledger.erase(
        context, range(1, (await async_ledger.describe(context)).latest_sequence + 1), reason="retention"
    )
    assert await sessions.get_session(**IDS) is None
    await sessions.append_event(await sessions.create_session(**IDS), event("e"))
    assert texts(await load(sessions)) == ["e"]


async def test_reads_do_not_replay_a_long_history(sessions, entries_read, async_ledger, prefix):
    session = await sessions.create_session(**IDS, state={"first": 0, "app:first": 0})
    for n in range(95):
        await sessions.append_event(session, event(str(n), {"n": n, "app:n": n}, timestamp=n % 40))
    state = {"first": 0, "app:first": 0, "n": 94, "app:n": 94}
    entries_read.clear()
    recent = await load(sessions, config=GetSessionConfig(num_recent_events=12))
    [listed] = (await sessions.list_sessions(**USER)).sessions
    assert (texts(recent), recent.state, listed.state) == ([str(n) for n in range(83, 95)], state, state)
    assert 0 < len(entries_read) < 40
    assert texts(await load(sessions)) == [str(n) for n in range(95)]
    assert texts(await load(sessions, config=GetSessionConfig(num_recent_events=70)))[0] == "25"
    for count, expected in (None, ["38", "39", "78", "79"]), (3, ["39", "78", "79"]):
        config = GetSessionConfig(num_recent_events=count, after_timestamp=38)
        assert texts(await load(sessions, config=config)) == expected


async def test_a_large_state_is_not_copied_again_and_again(sessions, async_ledger, prefix):
    session = await sessions.create_session(**IDS, state={"text": "x" * 50_000, "app:text": "x" * 50_000})
    for n in range(63):
        await sessions.append_event(session, event(state={"app:n": n}))
    for context in sessions.context_of(**IDS), f"{prefix}app/state":
        assert len([entry async for entry in async_ledger.get(context, key="snapshot")]) == 1


async def test_values_over_4_mib(sessions, async_ledger):
    session, large = await sessions.create_session(**IDS), "ü" * (2**21 + 1)
    stale = session.model_copy(deep=True)
    await sessions.append_event(session, event("large", {"user:text": large}))
    with pytest.raises(StaleSessionError):
        await sessions.append_event(stale, event(large))
    loaded = await load(sessions)
    assert (texts(loaded), loaded.state == {"user:text": large}) == (["large"], True)
    assert sum(map(len, await live_payloads(async_ledger, sessions.context_of(**IDS)))) < 5 * 2**20


async def test_a_session_continues_after_its_large_values_are_erased(sessions, async_ledger, prefix, monkeypatch):
    monkeypatch.setattr("converge_ledger.adk._state_log._PAYLOAD_BYTES_MAX", 1000)
    session = await sessions.create_session(**IDS, state={"a": 1, "user:a": 1})
    await sessions.append_event(session, event("large", {"user:text": "x" * 1000}))
    for context in sessions.context_of(**IDS), f"{prefix}app/users/user/state":
        [large] = await async_ledger.last(context, key="large")
        await async_ledger.erase_value(context, large)
    assert len((await sessions.list_sessions(app_name="app")).sessions) == 1
    await sessions.append_event(await load(sessions), event("next"))
    assert (texts(loaded := await load(sessions)), loaded.state) == (["next"], {"a": 1, "user:a": 1})


async def test_odd_ids_stay_apart(sessions):
    ids = ["", ".", "a", "a/sessions/a", "a*", "日本語", "é" * 400, "é" * 400 + "x"]
    for odd in ids:
        await sessions.create_session(app_name=odd, user_id=odd, session_id=f" {odd}. ", state={"user:id": odd})
    for odd in ids:
        [listed] = (await sessions.list_sessions(app_name=odd)).sessions
        assert (listed.user_id, listed.id, listed.state) == (odd, f"{odd}.", {"user:id": odd})
    with pytest.raises(TypeError, match="user_id is of type int"):
        await sessions.get_session(app_name="app", user_id=7, session_id="s")


async def test_entries_are_searchable_json_without_temp_state(sessions, async_ledger, prefix):
    session = await sessions.create_session(**IDS, state={"temp:a": "fleeting"})
    state = {"temp:b": "fleeting", "day": datetime.date(2026, 1, 2), "function": len}
    await sessions.append_event(session, event("a zebra in Tromsø", state))
    assert session.state["temp:b"] == "fleeting"
    assert (await load(sessions)).state == {"day": "2026-01-02", "function": "<built-in function len>"}
    [hit] = (await async_ledger.search("zebra", prefix=prefix, near=False)).hits
    assert json.loads(hit.entry.payload)["content"]["parts"] == [{"text": "a zebra in Tromsø"}]
    assert not (await async_ledger.search("fleeting", prefix=prefix)).hits
