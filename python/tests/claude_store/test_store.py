import asyncio
import itertools
import uuid

import pytest
from claude_agent_sdk import (
    InMemorySessionStore,
    fork_session_via_store,
    get_session_messages_from_store,
    list_sessions_from_store,
    project_key_for_directory,
    rename_session_via_store,
    tag_session_via_store,
)
from claude_agent_sdk.testing import run_session_store_conformance

from converge_ledger import LedgerError
from converge_ledger.claude_agent import IncompleteTranscriptError, LedgerSessionStore

KEY = {"project_key": "garden", "session_id": "first"}


def line(text, **fields):
    return {"type": "user", "uuid": text, "message": {"role": "user", "content": text}, **fields}


def lines(count):
    return [line(f"line {number}") for number in range(count)]


def fail(error):
    raise error


@pytest.fixture
def store(async_ledger, prefix):
    return LedgerSessionStore(async_ledger, prefix=prefix, on_erased=fail)


@pytest.fixture
def other(url, prefix):
    """The store of another process."""
    return LedgerSessionStore(url, prefix=prefix, on_erased=fail)


async def test_the_contracts_of_the_sdk_hold_with_the_optional_ones(async_ledger, prefix):
    numbers = itertools.count()
    assert {"list_sessions", "list_session_summaries", "delete", "list_subkeys"} <= vars(LedgerSessionStore).keys()
    await run_session_store_conformance(lambda: LedgerSessionStore(async_ledger, prefix=f"{prefix}{next(numbers)}/"))


async def test_the_functions_of_the_sdk_answer_as_with_its_own_store(store, tmp_path):
    directory, session = str(tmp_path), str(uuid.uuid4())
    ids = [str(uuid.uuid4()) for _ in range(40)]
    chain = [line(f"turn {n}", uuid=ids[n], parentUuid=ids[n - 1] if n else None) for n in range(40)]

    async def answers(store):
        await store.append({"project_key": project_key_for_directory(directory), "session_id": session}, chain)
        await rename_session_via_store(store, session, "Ferns", directory)
        await tag_session_via_store(store, session, "plants", directory)
        fork = await fork_session_via_store(store, session, directory)
        listed = await list_sessions_from_store(store, directory)
        messages = await get_session_messages_from_store(store, fork.session_id, directory)
        return {(info.summary, info.tag, info.first_prompt) for info in listed}, [m.message for m in messages]

    listed, messages = await answers(store)
    assert (listed, messages) == await answers(InMemorySessionStore())
    assert (len(listed), len(messages)) == (2, 40)


async def test_a_uuid_is_stored_once_and_again_after_a_deletion(store, other):
    await asyncio.gather(store.append(KEY, lines(3)), other.append(KEY, lines(3)))
    await other.append(KEY, [line("new"), line("line 1", changed=True), line("new", changed=True), line("last")])
    assert await store.load(KEY) == [*lines(3), line("new"), line("last")]
    await other.delete(KEY)
    await store.append(KEY, lines(2))
    assert await store.load(KEY) == lines(2)


@pytest.mark.parametrize("error", [ConnectionError, asyncio.CancelledError])
async def test_a_line_without_a_uuid_is_added_each_time_except_by_a_retry(store, async_ledger, monkeypatch, error):
    put_batch = async_ledger.put_batch

    async def lose_the_answer(*arguments):
        await put_batch(*arguments)
        raise error

    batch = [{"type": "tag", "tag": "a"}, {"type": "tag", "tag": "a"}]
    with monkeypatch.context() as patch:
        patch.setattr(async_ledger, "put_batch", lose_the_answer)
        with pytest.raises(error):
            await store.append(KEY, batch)
    await store.append(KEY, batch)
    assert await store.load(KEY) == batch
    await store.append(KEY, batch)
    assert await store.load(KEY) == batch * 2


async def test_appends_of_any_size_keep_the_order_of_their_calls(store):
    batches = [[line("large", result="x" * 4_200_000)], lines(1100), [line("cut", result="\ud83d and \0")]]
    await asyncio.gather(*(store.append(KEY, batch) for batch in batches))
    assert await store.load(KEY) == [each for batch in batches for each in batch]


async def test_odd_and_long_ids_stay_apart_and_are_listed_as_given(store):
    ids = ["a/b", "a%2Fb", ".", "..", "~", "蕨 🌿", "\ud800", "x" * 2000, "x" * 2000 + "y"]
    for odd in ids:
        await store.append({"project_key": "p/q", "session_id": odd}, [line(odd)])
        await store.append({**KEY, "subpath": odd}, [line(odd)])
    for odd in ids:
        assert await store.load({"project_key": "p/q", "session_id": odd}) == [line(odd)]
    assert sorted(session["session_id"] for session in await store.list_session_summaries("p/q")) == sorted(ids)
    assert sorted(await store.list_subkeys(KEY)) == sorted(ids)


@pytest.mark.parametrize("field", ["project_key", "session_id", "subpath"])
async def test_an_empty_id_is_refused(store, field):
    with pytest.raises((TypeError, ValueError), match=f"{field} is empty"):
        await store.delete({**KEY, field: ""})


async def test_a_list_reads_only_the_end_of_a_transcript_and_forgets_what_is_erased(store, async_ledger, monkeypatch):
    await store.append(KEY, lines(100))
    await store.append(KEY, [{"type": "custom-title", "customTitle": "Ferns"}])
    read, keys = async_ledger.read, []
    monkeypatch.setattr(async_ledger, "read", lambda context, entry: keys.append(entry.key) or read(context, entry))
    [summary] = await store.list_session_summaries("garden")
    assert (summary["data"]["first_prompt"], summary["data"]["custom_title"]) == ("line 0", "Ferns")
    assert keys == ["summary:python", "line:custom-title"]
    await async_ledger.erase(store.context_of(KEY), 1)
    [summary] = await store.list_session_summaries("garden")
    assert summary["data"]["first_prompt"] == "line 1"


async def test_a_summary_that_arrives_after_a_deletion_is_erased(store, other, async_ledger, monkeypatch):
    put = async_ledger.put

    async def put_after_deletion(*arguments):
        await other.delete(KEY)
        return await put(*arguments)

    monkeypatch.setattr(async_ledger, "put", put_after_deletion)
    await store.append(KEY, lines(16))
    assert not [entry async for entry in async_ledger.get(store.context_of(KEY)) if b"line 0" in entry.payload]
    await other.append(KEY, lines(1))
    assert await store.load(KEY) == lines(1)


async def test_an_erased_line_is_reported_and_a_foreign_entry_is_not(store, async_ledger, prefix, caplog):
    await store.append(KEY, lines(3))
    await async_ledger.append(store.context_of(KEY), "note", "by another program")
    await async_ledger.append(store.context_of(KEY), "converge-ledger/erasure", "only the key")
    assert await store.load(KEY) == lines(3)
    await async_ledger.erase(store.context_of(KEY), 1)
    with pytest.raises(IncompleteTranscriptError, match="entry 1 is erased"):
        await store.load(KEY)
    assert await LedgerSessionStore(async_ledger, prefix=prefix).load(KEY) == lines(3)[1:]
    assert "entry 1 is erased" in caplog.text


async def test_an_erased_line_costs_the_sdk_no_other_message_also_in_a_copy(server, async_ledger, prefix, tmp_path):
    directory, session = str(tmp_path), str(uuid.uuid4())
    key = {"project_key": project_key_for_directory(directory), "session_id": session}
    store = LedgerSessionStore(async_ledger, prefix=prefix)
    await store.append(key, [line(str(n), parentUuid=str(n - 1) if n else None) for n in range(6)])
    await async_ledger.erase(store.context_of(key), range(3, 5))
    with pytest.raises(TypeError, match="did you mean subpath"):
        await store.delete({**key, "sub_path": "a"})
    for each in prefix, server.copy_by_dump(prefix):
        errors = []
        reader = LedgerSessionStore(async_ledger, prefix=each, on_erased=errors.append)
        messages = await get_session_messages_from_store(reader, session, directory)
        assert ([message.uuid for message in messages], len(errors)) == (["0", "1", "4", "5"], 1)


async def test_a_deletion_fails_if_a_node_may_have_other_subagents(store, async_ledger, monkeypatch):
    await store.append(KEY, lines(1))
    list_contexts = async_ledger.list
    monkeypatch.setattr(
        async_ledger, "list", lambda on_unanswered, **options: on_unanswered(["n-1"]) or list_contexts(**options)
    )
    with pytest.raises(LedgerError, match="n-1 did not answer"):
        await store.delete(KEY)
    assert await store.load(KEY) is None


@pytest.mark.parametrize(
    "summary", ["text", [], {"through": -1, "data": {}}, {"through": 99, "data": {}}, {"through": 0, "data": 1}]
)
async def test_a_list_ignores_a_summary_that_is_not_valid(store, async_ledger, summary):
    await store.append(KEY, lines(1))
    await async_ledger.append(store.context_of(KEY), "summary:python", summary)
    [listed] = await store.list_session_summaries("garden")
    assert listed["data"]["first_prompt"] == "line 0"


@pytest.mark.parametrize("broken", ["text", [1], "x" * 4_200_000], ids=["not JSON", "no object", "an erased part"])
async def test_a_line_that_cannot_be_read_is_reported_and_skipped(store, async_ledger, prefix, broken):
    context = store.context_of(KEY)
    if (await async_ledger.put(context, "line:user", broken)).sequence > 1:
        await async_ledger.erase(context, 1)
    await store.append(KEY, lines(1))
    [listed] = await store.list_session_summaries("garden")
    assert listed["data"]["first_prompt"] == "line 0"
    with pytest.raises(IncompleteTranscriptError, match="entry 1 is erased or unreadable"):
        await store.load(KEY)
    assert await LedgerSessionStore(async_ledger, prefix=prefix).load(KEY) == lines(1)


async def test_a_foreign_context_is_not_listed_under_the_id_in_its_metadata(store, async_ledger, prefix):
    for name in ["my notes", "notes~1"]:
        await async_ledger.append(f"{prefix}garden/{name}", "note", "text", metadata={"name": "first"})
    assert await store.list_sessions("garden") == []


async def test_an_agent_that_outlives_its_session_stores_nothing_and_the_id_can_be_used_again(store, other):
    subagent = {**KEY, "subpath": "subagents/agent-a1"}
    await store.append(KEY, [line("first", parentUuid=None)])
    await other.delete(KEY)
    await store.append(KEY, [line("boundary", parentUuid=None, logicalParentUuid="first")])
    await store.append(KEY, [{"type": "last-prompt", "lastPrompt": "first"}])
    await store.append(subagent, [line("task", parentUuid=None)])
    assert [await store.load(KEY), await store.load(subagent)] == [None, None]
    again = [line("hook", type="attachment", parentUuid=None), line("new", parentUuid="hook")]
    for each in again:
        await store.append(KEY, [each])
    assert await store.load(KEY) == again
