import dataclasses
import itertools
import re
import time

import pytest
from google.adk.memory.memory_entry import MemoryEntry
from google.adk.sessions import Session
from google.adk.sessions.base_session_service import GetSessionConfig
from google.genai import types

from adk_services.agent import IDS, USER, event, load
from converge_ledger import LedgerError, PendingNode
from converge_ledger.adk import LedgerMemoryService, LedgerSessionService


def session_of(*texts, user_id="user"):
    return Session(app_name="app", user_id=user_id, id="session", events=[event(text) for text in texts])


async def found(memory, query, user_id="user"):
    answer = await memory.search_memory(app_name="app", user_id=user_id, query=query)
    return [entry.content.parts[0].text for entry in answer.memories]


def rewind(invocation, target):
    made = event(invocation_id=invocation, content=None)
    made.actions.rewind_before_invocation_id = target
    return made


async def stored_bytes(memory, ledger):
    return b"".join([entry.payload async for entry in ledger.get(memory.context_of(**USER))])


async def test_a_session_that_is_added_again_follows_changes_and_removals(memory, async_ledger):
    session = session_of("a red kite", "a red fox", "a red deer")
    for _ in range(2):
        await memory.add_session_to_memory(session)
    assert (await async_ledger.describe(memory.context_of(**USER))).latest_sequence == 6
    session.events[1].content = types.UserContent("a red hare")
    session.events = [*session.events[1:], event("a red ant")]
    await memory.add_session_to_memory(session)
    assert sorted(await found(memory, "red")) == ["a red ant", "a red deer", "a red hare"]
    assert not re.search(b"kite|fox", await stored_bytes(memory, async_ledger))
    session.events[0].content = types.UserContent("a red fox")
    await memory.add_events_to_memory(**USER, session_id="session", events=session.events[:1])
    assert sorted(await found(memory, "red")) == ["a red ant", "a red deer", "a red fox"]


@pytest.mark.parametrize("cause", ["recent", "listed", "stale", "recreated"])
async def test_a_session_object_that_lacks_events_removes_no_memory(sessions, memory, cause):
    session = await sessions.create_session(**IDS)
    await sessions.append_event(session, event("a red kite"))
    other = await load(sessions)
    await sessions.append_event(session, event("a red fox"))
    await memory.add_session_to_memory(session)
    if cause == "recent":
        other = await load(sessions, config=GetSessionConfig(num_recent_events=1))
    elif cause == "listed":
        [other] = (await sessions.list_sessions(**USER)).sessions
    elif cause == "recreated":
        await sessions.delete_session(**IDS)
        other = await sessions.create_session(**IDS)
    if cause != "stale":
        await sessions.append_event(other, event("a blue jay"))
    await memory.add_session_to_memory(other)
    assert sorted(await found(memory, "red")) == ["a red fox", "a red kite"]


async def test_rewinding_a_rewind_brings_its_memories_back_unless_they_were_erased(memory, async_ledger):
    session = session_of()
    session.events += [event(text, invocation_id="turn") for text in ("a red kite", "a red fox")]
    await memory.add_session_to_memory(session)
    await async_ledger.erase(memory.context_of(**USER), range(3, 5))
    for invocation, target, kept in ("rewind", "turn", []), ("undo", "rewind", ["a red kite"]):
        session.events.append(rewind(invocation, target))
        await memory.add_session_to_memory(session)
        assert await found(memory, "red") == kept


@pytest.mark.parametrize("interrupted", range(4))
async def test_a_change_that_broke_off_is_finished_by_the_next_call(memory, async_ledger, monkeypatch, interrupted):
    session = session_of()
    session.events += [event(f"a red {bird}", invocation_id=bird) for bird in ("kite", "jay")]
    await memory.add_session_to_memory(session)
    session.events[0].content = types.UserContent("a red fox")
    calls = itertools.count()

    def failing(call):
        async def fail_once(*given, **options):
            if next(calls) == interrupted:
                raise ConnectionAbortedError
            return await call(*given, **options)

        return fail_once

    for name in "put_batch", "erase_value":
        monkeypatch.setattr(async_ledger, name, failing(getattr(async_ledger, name)))
    with pytest.raises(ConnectionAbortedError):
        await memory.add_session_to_memory(session)
    assert len(await found(memory, "red")) == 2
    await memory.add_session_to_memory(session)
    await memory.add_events_to_memory(**USER, session_id="session", events=[rewind("rewind", "jay")])
    assert await found(memory, "red") == ["a red fox"]
    assert b"kite" not in await stored_bytes(memory, async_ledger)


async def test_new_events_are_added_without_reading_the_earlier_ones(memory, async_ledger, monkeypatch):
    await memory.add_session_to_memory(session_of("a red kite"))
    with monkeypatch.context() as patch:
        patch.setattr(async_ledger, "scan", None)
        await memory.add_events_to_memory(**USER, session_id="session", events=[event("a red fox")])
    assert sorted(await found(memory, "red")) == ["a red fox", "a red kite"]


async def test_a_streamed_answer_is_remembered_whole(memory):
    pieces = [event("a red", id="answer", partial=True), event("kite", id="answer", partial=True)]
    await memory.add_events_to_memory(**USER, events=[*pieces, event("a red kite", id="answer")])
    await memory.add_events_to_memory(**USER, events=pieces)
    assert await found(memory, "red kite") == ["a red kite"]


async def test_custom_metadata_comes_back(memory):
    async def metadata_of(query):
        return [each.custom_metadata for each in (await memory.search_memory(**USER, query=query)).memories]

    session, given = session_of("a kite"), {"source": "mail", "id": 2**53 + 1}
    await memory.add_events_to_memory(**USER, session_id="session", events=session.events, custom_metadata=given)
    await memory.add_session_to_memory(session)
    assert await metadata_of("kite") == [given]
    fox = MemoryEntry(content=types.UserContent("a fox"), custom_metadata={"source": "chat"})
    await memory.add_memory(**USER, memories=[fox], custom_metadata=given)
    assert await metadata_of("fox") == [{**given, "source": "chat"}]
    for bad in {"n": float("nan")}, {"n": {1}}, {1: 2}, "text":
        with pytest.raises((TypeError, ValueError), match="custom_metadata"):
            await memory.add_events_to_memory(**USER, events=[event("an owl")], custom_metadata=bad)
    assert await metadata_of("owl") == []


async def test_a_search_waits_for_the_index_and_then_fails(async_ledger, prefix, monkeypatch):
    memory = LedgerMemoryService(async_ledger, prefix=prefix)
    await memory.add_session_to_memory(session_of("a kite"))
    search, lags = async_ledger.search, iter([True, False, True])

    async def lagging(*given, **options):
        page = await search(*given, **options)
        return dataclasses.replace(page, hits=[], gaps=["the index lags"]) if next(lags) else page

    monkeypatch.setattr(async_ledger, "search", lagging)
    assert await found(memory, "kites") == ["a kite"]
    with pytest.raises(LedgerError, match="the index lags") as raised:
        await found(LedgerMemoryService(async_ledger, prefix=prefix, index_wait=0), "kite")
    assert raised.value.reason == "SEARCH_INCOMPLETE"


async def test_common_words_also_find_memories_that_are_too_old_to_be_read(memory, monkeypatch):
    monkeypatch.setattr("converge_ledger.adk._memory_search._READ_ENTRIES_MAX", 1)
    for text in "my cat", "a kayak", "a dog":
        await memory.add_events_to_memory(**USER, events=[event(text)])
    assert await found(memory, "Where is my kayak?") == ["a kayak", "my cat"]


async def test_memories_are_found_only_for_their_user(memory):
    users = ["a", "ab", "a/", "a*", "a/memory", "", "*"]
    for user in users:
        await memory.add_session_to_memory(session_of(f"secret of {user}", user_id=user))
    for user in users:
        assert await found(memory, "secret", user) == [f"secret of {user}"]
    assert await found(memory, "secret", "b") == []
    assert not (await memory.search_memory(app_name="ap", user_id="a", query="secret")).memories


async def test_only_the_text_matches(memory):
    await memory.add_session_to_memory(session_of("I bought a kayak", "My role is captain"))
    assert await found(memory, "What is my role as a user, in plain text?") == [
        "My role is captain",
        "I bought a kayak",
    ]
    assert await found(memory, "user text parts") == []
    assert await found(memory, "What did I buy?") == ["I bought a kayak"]


async def test_any_message_is_a_query(memory):
    await memory.add_session_to_memory(session_of("a kayak", "a kayak with a paddle", "東京に住んでいます"))
    filler = " ".join(f"filler{n}" for n in range(900))
    assert await found(memory, f'paddle {filler} "not stored" kayak') == ["a kayak with a paddle", "a kayak"]
    assert await found(memory, "".join(map(chr, range(0x5000, 0x5200))) + "、東京") == ["東京に住んでいます"]
    assert await found(memory, '?! ""') == []


async def test_delete_erases_permanently(memory, async_ledger):
    session = session_of("my pin is 4711", "my cat is grey")
    await memory.add_session_to_memory(session)
    await memory.delete_memory(**USER, memory_id=session.events[0].id)
    await memory.delete_memory(**USER, memory_id="unknown")
    await memory.add_session_to_memory(session)
    assert await found(memory, "pin cat") == ["my cat is grey"]
    assert not [e async for e in async_ledger.get(memory.context_of(**USER)) if b"4711" in e.payload]


async def test_add_memory_replaces_by_id(memory):
    def fact(text, **fields):
        return MemoryEntry(content=types.Content(parts=[types.Part(text=text)]), **fields)

    await memory.add_memory(**USER, memories=[fact("lives in Oslo", id="home"), fact("likes tea")])
    newer = fact("lives in Bergen", id="home", author="agent", custom_metadata={"sure": True})
    await memory.add_memory(**USER, memories=[newer])
    assert (await memory.search_memory(**USER, query="lives")).memories == [newer]
    [tea] = (await memory.search_memory(**USER, query="tea")).memories
    await memory.delete_memory(**USER, memory_id=tea.id)
    assert await found(memory, "tea") == []
    with pytest.raises(ValueError, match=r"memories\[1\] has no text"):
        await memory.add_memory(**USER, memories=[fact("tea"), fact(" ")])


async def test_a_replaced_memory_is_not_found_though_its_erasure_broke_off(memory, async_ledger, monkeypatch):
    async def killed(*_arguments, **_options):
        raise ConnectionAbortedError

    await memory.add_memory(**USER, memories=[MemoryEntry(id="home", content=types.UserContent("lives in Oslo"))])
    monkeypatch.setattr(async_ledger, "erase_value", killed)
    with pytest.raises(ConnectionAbortedError):
        await memory.add_memory(**USER, memories=[MemoryEntry(id="home", content=types.UserContent("lives in Bergen"))])
    assert await found(memory, "lives Oslo") == ["lives in Bergen"]


async def test_a_memory_over_4_mib(memory, async_ledger):
    session = session_of("a photo of a heron")
    session.events[0].content.parts.append(types.Part.from_bytes(data=bytes(4 * 2**20), mime_type="image/png"))
    for _ in range(2):
        await memory.add_session_to_memory(session)
    [heron] = (await memory.search_memory(**USER, query="heron")).memories
    assert (heron.content.parts == session.events[0].content.parts) is True
    await memory.delete_memory(**USER, memory_id=heron.id)
    assert sum([len(entry.payload) async for entry in async_ledger.get(memory.context_of(**USER))]) < 2000


async def test_limit(async_ledger, prefix):
    memory = LedgerMemoryService(async_ledger, prefix=prefix, limit=2)
    await memory.add_session_to_memory(session_of("owl", "owl", "barn owl"))
    assert await found(memory, "barn owl") == ["barn owl", "owl"]
    # Names in the JSON of memories must not use up the limit.
    assert len(await found(memory, "owl role author parts content")) == 2
    with pytest.raises(ValueError, match="limit is 101: give a whole number from 1 to 100"):
        LedgerMemoryService(async_ledger, limit=101)


async def test_a_deletion_that_a_node_has_not_confirmed_is_a_transient_error(memory, async_ledger, monkeypatch):
    erase_value = async_ledger.erase_value

    async def unconfirmed(*given, **options):
        pending = [PendingNode("n-1", "no answer")]
        return [dataclasses.replace(each, pending=pending) for each in await erase_value(*given, **options)]

    monkeypatch.setattr(async_ledger, "erase_value", unconfirmed)
    await memory.add_memory(**USER, memories=[MemoryEntry(id="kite", content=types.UserContent("a red kite"))])
    with pytest.raises(LedgerError, match=r"not confirmed for .* on n-1 \(no answer\)") as raised:
        await memory.delete_memory(**USER, memory_id="kite")
    assert (raised.value.reason, raised.value.transient) == ("ERASURE_PENDING", True)
    assert await found(memory, "kite") == []

    session = session_of("a red fox", "a red deer")
    session.events[0].invocation_id = "first"
    await memory.add_session_to_memory(session)
    session.events += [rewind("rewind", "first"), event("a red ant")]
    with pytest.raises(LedgerError, match="not confirmed"):
        await memory.add_session_to_memory(session)
    assert await found(memory, "red") == ["a red ant"]


@pytest.mark.parametrize("session_id", ["session", 'é "😀/\x7f'])
async def test_the_command_erases_a_session_with_its_memories(sessions, memory, server, session_id):
    for each, text in (session_id, "a red kite"), ("neighbour", "a red fox"):
        session = await sessions.create_session(**USER, session_id=each)
        await sessions.append_event(session, event(text, {"user:bird": "kite"}))
        await memory.add_session_to_memory(session)
    plan = server.run("erase", "--conversation", sessions.context_of(**USER, session_id=session_id))
    assert "users/user/state (may hold data of the user" in plan
    assert await found(memory, "red") == ["a red fox"]
    assert [each.id for each in (await sessions.list_sessions(**USER)).sessions] == ["neighbour"]
    await sessions.append_event(await sessions.create_session(**USER, session_id=session_id), event())
    assert len((await sessions.get_session(**USER, session_id=session_id)).events) == 1


async def test_markers_match_no_search_and_go_with_their_user(memory, ledger, prefix):
    session = session_of("a red kite", "a red fox", "a red deer")
    await memory.add_session_to_memory(session)
    session.events[0].content = types.UserContent("a red ant")
    await memory.add_session_to_memory(session)
    await memory.delete_memory(**USER, memory_id=session.events[1].id)
    assert ledger.search("memory order deleted generations", prefix=prefix).hits == []
    assert ledger.erase_user("user", prefix=prefix, related=True).complete
    assert {entry.key for entry in ledger.get(memory.context_of(**USER))} <= {"", "converge-ledger/erasure"}


@pytest.mark.parametrize(("reason", "kept"), [("forgotten", []), ("delete_session", ["a red kite"])])
async def test_an_erased_session_leaves_no_memories_unless_it_was_only_deleted(
    memory, async_ledger, prefix, reason, kept
):
    sessions = LedgerSessionService(async_ledger, prefix=prefix)
    session = await sessions.create_session(**USER, session_id="session")
    await sessions.append_event(session, event("a red kite"))
    await async_ledger.erase(sessions.context_of(**USER, session_id="session"), "all", reason=reason)
    await memory.add_session_to_memory(session)
    assert await found(memory, "red") == kept
    again = await sessions.create_session(**USER, session_id="session")
    await sessions.append_event(again, event("a blue fox", timestamp=time.time()))
    await memory.add_session_to_memory(again)
    assert await found(memory, "blue") == ["a blue fox"]
