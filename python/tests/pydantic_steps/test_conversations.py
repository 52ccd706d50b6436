import asyncio

import pytest
from pydantic_ai import Agent, Conversation, DeferredToolRequests, Tool
from pydantic_ai.conversation_store import ConversationConflict
from pydantic_ai.models.test import TestModel

from converge_ledger import NewEntry
from converge_ledger.pydantic_ai import ErasedHistoryError, LedgerConversationStore
from pydantic_steps.agents import gardener, stored_bytes


@pytest.fixture
def store(async_ledger, prefix):
    return LedgerConversationStore(async_ledger, prefix=prefix)


@pytest.fixture
def other(url, prefix):
    """The store of another process."""
    return LedgerConversationStore(url, prefix=prefix)


async def answer(store, prompt, conversation_id="garden", **options):
    conversation = await store.load(conversation_id) or Conversation(conversation_id=conversation_id)
    return await gardener(**options).run(prompt, conversation=conversation)


def before_the_next_version(ledger, monkeypatch, action):
    """Runs `action` after a writer has checked the revision, and before it appends."""
    put_batch = ledger.put_batch

    async def delayed(context, entries):
        if entries[-1].key == "record":
            monkeypatch.undo()
            await action()
        return await put_batch(context, entries)

    monkeypatch.setattr(ledger, "put_batch", delayed)


@pytest.mark.parametrize("earlier_turns", [0, 1])
async def test_of_writers_that_loaded_one_revision_exactly_one_saves(store, other, earlier_turns):
    for _ in range(earlier_turns):
        await store.save(await answer(store, "fern"))
    results = [await answer(store, f"writer {number}") for number in range(6)]
    saves = [[store, other][number % 2].save(result) for number, result in enumerate(results)]
    outcomes = await asyncio.gather(*saves, return_exceptions=True)
    [winner] = [result for result, outcome in zip(results, outcomes, strict=True) if isinstance(outcome, list)]
    assert sum(isinstance(outcome, ConversationConflict) for outcome in outcomes) == 5
    assert (await store.load("garden")).messages == winner.all_messages()


async def test_a_new_title_during_a_save_is_kept_and_is_no_conflict(store, other, async_ledger, monkeypatch):
    await store.save(await answer(store, "fern"))
    result = await answer(store, "moss")
    before_the_next_version(async_ledger, monkeypatch, lambda: other.update("garden", title="Ferns"))
    await store.save(result)
    assert (await store.read_record("garden")).title == "Ferns"
    assert (await store.load("garden")).messages == result.all_messages()


async def test_a_deletion_during_a_save_is_a_conflict_and_leaves_nothing(
    store, other, async_ledger, prefix, monkeypatch
):
    await store.save(await answer(store, "fern"))
    result = await answer(store, "moss")
    before_the_next_version(async_ledger, monkeypatch, lambda: other.delete("garden"))
    with pytest.raises(ConversationConflict):
        await store.save(result)
    assert await store.load("garden") is None
    assert b"moss" not in await stored_bytes(async_ledger, prefix)


async def test_a_deletion_erases_large_messages_and_leaves_a_fork_whole(store, async_ledger, prefix):
    first = await answer(store, "fern")
    await store.save(first, scope="user")
    await store.save(await answer(store, "secret", result="secret " * 600_000))
    assert len((await store.load("garden")).messages[-2].parts[0].content) == 4_200_000
    await store.fork("garden", at=4, new_conversation_id="fork")
    await store.delete("garden")
    assert b"secret" not in await stored_bytes(async_ledger, prefix)
    assert (await store.load("fork")).messages == first.all_messages()
    assert [record.conversation_id for record in await store.list_conversations(scope="user")] == ["fork"]


@pytest.mark.parametrize("is_split", [False, True])
async def test_a_deletion_erases_what_an_interrupted_first_save_left(
    store, async_ledger, prefix, monkeypatch, is_split
):
    result = await answer(store, "secret")
    put_batch = async_ledger.put_batch

    async def interrupted(context, entries):
        if entries[-1].key != "record":
            return await put_batch(context, entries)
        await put_batch(context, [NewEntry("parts:1", "secret")] if is_split else entries[:1])
        raise ConnectionAbortedError

    with monkeypatch.context() as patch:
        patch.setattr(async_ledger, "put_batch", interrupted)
        with pytest.raises(ConnectionAbortedError):
            await store.save(result)
    assert b"secret" in await stored_bytes(async_ledger, prefix)
    await store.delete("garden")
    assert b"secret" not in await stored_bytes(async_ledger, prefix)
    await store.save(await answer(store, "fern"))
    assert await store.load("garden") is not None


async def test_a_second_deletion_finishes_an_erasure_that_failed(store, async_ledger, prefix, monkeypatch):
    await store.save(await answer(store, "secret"))
    with monkeypatch.context() as patch:
        patch.setattr(async_ledger, "erase", None)
        with pytest.raises(TypeError):
            await store.delete("garden")
    await store.delete("garden")
    assert b"secret" not in await stored_bytes(async_ledger, prefix)


async def test_a_conversation_begins_again_after_retention_has_erased_it(store, async_ledger):
    await store.save(await answer(store, "fern"))
    await async_ledger.append(store.context_of("garden"), "note", "by another program")
    await async_ledger.erase(store.context_of("garden"), 1)
    with pytest.raises(ErasedHistoryError):
        await store.load("garden")
    assert len((await store.load("garden", limit=3)).messages) == 3
    await async_ledger.erase(store.context_of("garden"), "all")
    assert await store.list_conversations() == []
    result = await answer(store, "moss")
    await store.save(result)
    assert (await store.load("garden")).messages == result.all_messages()


async def test_a_conversation_that_waits_for_approval_continues_in_another_process(store, other):
    def cut() -> str:
        return "cut"

    agent = Agent(TestModel(), tools=[Tool(cut, requires_approval=True)], output_type=[str, DeferredToolRequests])
    await store.save(await agent.run("prune", conversation_id="garden"))
    loaded = await other.load("garden")
    approved = loaded.deferred_tool_requests.build_results(approve_all=True)
    result = await agent.run(conversation=loaded, deferred_tool_results=approved)
    assert (result.output, result.conversation.usage.requests) == ('{"cut":"cut"}', 2)


async def test_a_short_list_reads_few_conversations(store, async_ledger, monkeypatch):
    for number in range(24):
        await store.save(Conversation(conversation_id=str(number)))
    last, read = async_ledger.last, []
    monkeypatch.setattr(async_ledger, "last", lambda context, **more: read.append(context) or last(context, **more))
    assert [record.conversation_id for record in await store.list_conversations(limit=2)] == ["23", "22"]
    assert len(read) <= 16


async def test_a_deletion_erases_although_the_id_is_used_again_at_once(store, other, async_ledger, prefix, monkeypatch):
    await store.save(await answer(store, "secret"))
    put_batch, result = async_ledger.put_batch, await gardener().run("moss", conversation_id="garden")

    async def put_then_save(*arguments):
        receipts = await put_batch(*arguments)
        await other.save(result)
        return receipts

    monkeypatch.setattr(async_ledger, "put_batch", put_then_save)
    await store.delete("garden")
    assert b"secret" not in await stored_bytes(async_ledger, prefix)
    assert (await store.load("garden")).messages == result.all_messages()


async def test_foreign_entries_in_the_index_are_skipped(store, async_ledger, prefix):
    result = await answer(store, "fern")
    entries = await store.save(result)
    for key in ["save", f"message:{entries[-1].id}"]:
        await async_ledger.append(f"{prefix}index", key, "by another program")
    assert len(await store.list_conversations()) == 1
    assert (await store.load("garden")).messages == result.all_messages()
