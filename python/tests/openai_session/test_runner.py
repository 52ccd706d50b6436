import runpy
from contextlib import closing

import pytest
from agents import (
    Agent,
    OpenAIResponsesCompactionSession,
    RunContextWrapper,
    Runner,
    RunState,
    SQLiteSession,
    function_tool,
    trace,
)
from agents.extensions.memory.encrypt_session import EncryptedSession
from agents.memory import SessionABC
from agents.testing import ScriptedModel, assistant_message, function_call

from converge_ledger.openai_agents import LedgerSession, _session
from openai_session.items import SUMMARY, compacting, entries_of, messages


@function_tool
def water() -> str:
    return "watered"


@function_tool(needs_approval=True)
def cut() -> str:
    return "cut"


def answer(text):
    return [assistant_message(text, item_id=text)]


async def converse(open_session):
    """Each turn opens the session again, as a new process does. Returns the inputs of the model and the history."""
    model = ScriptedModel(
        [
            [function_call("water", {}, call_id="1")],
            [function_call("transfer_to_expert", {}, call_id="2")],
            answer("The fern has water"),
            [function_call("cut", {}, call_id="3")],
            answer("It is cut"),
            [function_call("water", {}, call_id="4")],
            answer("Streamed"),
            answer("Last"),
        ]
    )
    agent = Agent(name="gardener", model=model, tools=[water, cut], handoffs=[Agent(name="expert", model=model)])
    await Runner.run(agent, "Water the fern", session=open_session())

    interrupted = await Runner.run(agent, "Cut it", session=open_session())
    state = await RunState.from_string(agent, interrupted.to_state().to_string())
    [approval] = state.get_interruptions()
    state.approve(approval)
    await Runner.run(agent, state, session=open_session())

    async for _ in Runner.run_streamed(agent, "Stream", session=open_session()).stream_events():
        pass
    await Runner.run(agent, "Go on", session=open_session())
    model.assert_complete()
    return [call.input for call in model.calls], await open_session().get_items(1000)


async def answer_once(session):
    await Runner.run(Agent(name="gardener", model=ScriptedModel([answer("Hello")])), "Hi", session=session)


async def compact_once(session, automatic):
    wrapper = compacting(session, automatic=automatic)
    await answer_once(wrapper)
    if not automatic:
        await wrapper.run_compaction({"force": True})


@pytest.mark.parametrize("settings", [None, {"limit": 2}], ids=["all", "a limit that cuts off a tool call"])
@pytest.mark.parametrize("wrap", [lambda own: own, lambda own: compacting(own, automatic=False)], ids=["", "wrapped"])
async def test_tools_handoffs_approvals_and_streams_run_as_with_sqlite(async_ledger, prefix, settings, wrap):
    ours = await converse(lambda: wrap(LedgerSession("s", async_ledger, prefix=prefix, session_settings=settings)))
    with closing(SQLiteSession("s", session_settings=settings)) as theirs:
        assert ours == await converse(lambda: wrap(theirs))
    assert len((await async_ledger.search("fern", prefix=prefix)).hits) == 2


@pytest.mark.parametrize("automatic", [True, False])
async def test_compaction_erases_nothing_and_later_turns_read_nothing_before_it(session, observed, automatic):
    await compact_once(session, automatic)
    keys = [entry.key for entry in await entries_of(observed, session)]
    assert keys == ["item:message", "item:message", "item:compaction", "marker"]
    assert await session.get_items() == [SUMMARY]
    observed.sequences_read.clear()
    await answer_once(session)
    assert set(observed.sequences_read) == {3, 4}


@pytest.mark.parametrize("automatic", [True, False])
async def test_until_its_last_write_a_compaction_leaves_the_old_history(session, other, observed, automatic):
    seen = []

    async def read_and_add():
        seen.extend(await other.get_items())
        await other.add_items(messages("meanwhile"))

    observed.before_marker = read_and_add
    await compact_once(session, automatic)
    assert [item["role"] for item in seen] == ["user", "assistant"]
    assert await session.get_items() == [SUMMARY, *messages("meanwhile")]


async def test_an_item_added_while_the_api_compacts_keeps_the_history(session, other):
    await answer_once(compacting(session, during_request=lambda: other.add_items(messages("meanwhile"))))
    assert [item["role"] for item in await session.get_items()] == ["user", "assistant", "user"]


class Indexed(LedgerSession):
    async def add_items(self, items):
        await super().add_items(items)


def encrypted(ledger, prefix):
    return EncryptedSession("garden", LedgerSession("garden", ledger, prefix=prefix), "key")


OPENERS = {
    "plain": lambda ledger, prefix: LedgerSession("garden", ledger, prefix=prefix),
    "subclass": lambda ledger, prefix: Indexed("garden", ledger, prefix=prefix),
    "encrypted": encrypted,
}


@pytest.mark.parametrize("opened", OPENERS.values(), ids=OPENERS)
async def test_a_manual_compaction_that_fails_at_its_last_write_leaves_the_history(opened, observed, prefix):
    async def fail():
        raise ConnectionError

    session = opened(observed, prefix)
    await session.add_items(messages("a", "b"))
    observed.before_marker = fail
    with pytest.raises(ConnectionError):
        await compacting(session).run_compaction({"force": True})
    assert await session.get_items() == messages("a", "b")
    assert await observed.last(prefix + "garden", key="marker") == []


@pytest.mark.parametrize("opened", OPENERS.values(), ids=OPENERS)
async def test_a_manual_compaction_keeps_a_turn_that_repeats_the_last(opened, async_ledger, prefix):
    session, other = opened(async_ledger, prefix), opened(async_ledger, prefix)
    await session.add_items(messages("again"))
    wrapper = compacting(session, during_request=lambda: other.add_items(messages("again")))
    await wrapper.run_compaction({"force": True})
    assert await other.get_items() == [SUMMARY, *messages("again")]


@pytest.mark.parametrize("opened", OPENERS.values(), ids=OPENERS)
@pytest.mark.parametrize("writer", ["another", "the same"])
async def test_a_manual_compaction_does_not_cover_what_the_program_reads_meanwhile(
    opened, writer, async_ledger, prefix
):
    session, other = opened(async_ledger, prefix), opened(async_ledger, prefix)

    async def add_and_read():
        await (other if writer == "another" else session).add_items(messages("again"))
        await session.get_items()

    await session.add_items(messages("again"))
    await compacting(session, during_request=add_and_read).run_compaction({"force": True})
    assert await other.get_items() == [SUMMARY, *messages("again")]


async def test_a_manual_compaction_with_a_limit_of_0_keeps_what_is_added_meanwhile(async_ledger, prefix):
    session, other = (LedgerSession("s", async_ledger, prefix=prefix, session_settings={"limit": 0}) for _ in "ab")
    await other.add_items(messages("a", "b"))
    await compacting(session, during_request=lambda: other.add_items(messages("c"))).run_compaction({"force": True})
    assert await other.get_items(9) == [SUMMARY, *messages("c")]


async def test_a_manual_compaction_keeps_what_was_added_since_the_sdk_emptied_the_history(session, other):
    wrapper = compacting(session)
    await wrapper.add_items(messages("a"))
    await wrapper.clear_session()
    await other.add_items(messages("b"))
    await session.get_items()
    await wrapper.run_compaction({"force": True})
    assert await other.get_items() == [SUMMARY, *messages("b")]


async def test_a_manual_compaction_keeps_what_is_added_after_its_last_read(session, other, observed):
    async def add_and_pop():
        await other.add_items(messages("kept", "popped"))
        await other.pop_item()
        await other.add_items(messages("last"))

    await session.add_items(messages("a"))
    observed.before_marker = add_and_pop
    await compacting(session).run_compaction({"force": True})
    assert await other.get_items() == [SUMMARY, *messages("kept", "last")]


async def test_a_summary_does_not_bring_back_a_history_that_was_cleared_meanwhile(session, other, observed):
    await session.add_items(messages("a"))
    observed.before_marker = other.clear_session
    await compacting(session).run_compaction({"force": True})
    assert await other.get_items() == []


@pytest.mark.parametrize("automatic", [True, False])
async def test_compaction_calls_the_methods_of_a_subclass(async_ledger, prefix, automatic):
    added = []

    class Noting(LedgerSession):
        async def add_items(self, items):
            added.extend(items)
            await super().add_items(items)

    session = Noting("s", async_ledger, prefix=prefix)
    await compact_once(session, automatic)
    assert await session.get_items() == added[-1:] == [SUMMARY]


async def test_an_sdk_without_the_private_members_still_runs_and_compacts(async_ledger, prefix, monkeypatch):
    monkeypatch.delattr("agents.memory.session._CompactionSnapshot")
    # The wrapper of the installed SDK still needs the method.
    monkeypatch.setattr(OpenAIResponsesCompactionSession, "_take_history_window", SessionABC._take_history_window)
    monkeypatch.delattr(SessionABC, "_take_history_window")
    session = runpy.run_path(_session.__file__)["LedgerSession"]("s", async_ledger, prefix=prefix)
    await compact_once(session, automatic=True)
    assert await session.get_items() == [SUMMARY]


@pytest.mark.parametrize("wrap", [lambda own: own, lambda own: compacting(own, automatic=False)], ids=["", "wrapped"])
async def test_a_run_whose_session_is_erased_stores_nothing_and_the_next_one_begins_again(session, other, wrap):
    @function_tool
    async def wait() -> str:
        await other.erase()
        return "done"

    model = ScriptedModel([[function_call("wait", {}, call_id="1")], answer("As you said")])
    await Runner.run(Agent(name="gardener", model=model, tools=[wait]), "And then?", session=wrap(session))
    assert await other.get_items() == []
    await answer_once(wrap(session))
    assert len(await other.get_items()) == 2


async def test_a_run_with_a_limit_of_0_stores_nothing_once_its_session_is_erased(async_ledger, prefix):
    session, other = (LedgerSession("s", async_ledger, prefix=prefix, session_settings={"limit": 0}) for _ in "ab")

    @function_tool
    async def wait() -> str:
        await other.erase()
        return "done"

    model = ScriptedModel([[function_call("wait", {}, call_id="1")], answer("As you said")])
    await Runner.run(Agent(name="gardener", model=model, tools=[wait]), "And then?", session=session)
    assert await other.get_items(9) == []


@pytest.mark.parametrize("automatic", [True, False])
async def test_a_compaction_stores_no_summary_of_a_history_that_was_erased_meanwhile(session, other, automatic):
    wrapper = compacting(session, automatic=automatic, during_request=other.erase)
    await answer_once(wrapper)
    if not automatic:
        await wrapper.run_compaction({"force": True})
    assert await other.get_items() == []


async def test_a_new_chat_with_the_context_of_an_erased_one_is_stored(session):
    context = RunContextWrapper(None)
    agent = Agent(name="gardener", model=ScriptedModel([answer("Noted"), answer("Hello")]))
    await Runner.run(agent, "ferret", session=session, context=context)
    await session.erase()
    await Runner.run(agent, "parrot", session=session, context=context)
    assert len(await session.get_items()) == 2


async def test_an_erased_run_that_reads_again_stores_nothing_and_the_next_run_is_stored(session):
    context = RunContextWrapper(None)

    @function_tool
    async def wait() -> str:
        await session.erase()
        await session.get_items(wrapper=context)
        return "done"

    model = ScriptedModel([[function_call("wait", {}, call_id="1")], answer("A ferret"), answer("Hello")])
    agent = Agent(name="gardener", model=model, tools=[wait])
    await Runner.run(agent, "Which pet?", session=session, context=context)
    assert await session.get_items() == []
    await Runner.run(agent, "parrot", session=session, context=context)
    assert len(await session.get_items()) == 2


async def test_a_program_adds_items_within_its_own_trace_after_an_erasure(session):
    with trace("visit"):
        await answer_once(session)
        await session.erase()
        await session.add_items(messages("parrot"))
    assert await session.get_items() == messages("parrot")


async def test_a_read_before_an_erasure_keeps_out_one_summary_at_most(session):
    await session.add_items(messages("ferret"))
    await session.get_items()
    await session.erase()
    for name in ("late", "new"):
        await session.add_items([{**SUMMARY, "id": name}])
    assert await session.get_items() == [{**SUMMARY, "id": "new"}]
