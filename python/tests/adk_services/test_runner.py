"""The services under ADK's own Runner."""

import pytest
from google.adk import sessions as adk_sessions
from google.adk.agents import LlmAgent, ParallelAgent
from google.adk.agents.run_config import RunConfig, StreamingMode
from google.adk.apps import App
from google.adk.apps.app import EventsCompactionConfig
from google.adk.runners import Runner
from google.adk.tools import preload_memory

from adk_services.agent import EVERY_BYTE, USER, StandInModel, load, noting_agent, say


def runner_of(sessions, agent, memory=None, **options):
    app = App(name="app", root_agent=agent, **options)
    return Runner(app=app, session_service=sessions, memory_service=memory, auto_create_session=True)


def prompt_of(agent):
    return agent.model.requests[-1].model_dump_json(include={"contents": True, "config": {"system_instruction"}})


async def test_a_streamed_turn_comes_back_as_the_runner_wrote_it(sessions):
    streaming = RunConfig(streaming_mode=StreamingMode.SSE)
    written = await say(runner_of(sessions, noting_agent()), "hello", run_config=streaming)
    loaded = await load(sessions)
    assert [e.partial for e in written].count(True) == 1
    assert [e.model_dump() for e in loaded.events[1:]] == [e.model_dump() for e in written if not e.partial]
    assert loaded.events[1].content.parts[0].thought_signature == EVERY_BYTE
    assert loaded.state == {"last": "hello", "user:last": "hello", "app:notes": 1}


async def test_rewind(sessions, memory):
    runner = runner_of(sessions, agent := noting_agent())
    await say(runner, "kept")
    mistake = await say(runner, "mistake")
    await memory.add_session_to_memory(await load(sessions))
    await runner.rewind_async(
        user_id="user", session_id="session", rewind_before_invocation_id=mistake[0].invocation_id
    )
    assert (await load(sessions)).state["last"] == "kept"
    await say(runner, "next")
    assert ("kept" in prompt_of(agent), "mistake" in prompt_of(agent)) == (True, False)
    await memory.add_session_to_memory(await load(sessions))
    found = await memory.search_memory(**USER, query="kept mistake next pondering")
    assert sorted(entry.content.parts[0].text for entry in found.memories) == ["kept", "next"]


async def test_compaction_shortens_the_prompt_and_keeps_the_events(sessions):
    compaction = EventsCompactionConfig(compaction_interval=2, overlap_size=0)
    runner = runner_of(sessions, agent := noting_agent(), events_compaction_config=compaction)
    for text in "earliest", "second", "third":
        await say(runner, text)
    events = (await load(sessions)).events
    [summary] = [e.actions.compaction for e in events if e.actions.compaction]
    assert summary.start_timestamp == events[0].timestamp
    assert (events[0].content.parts[0].text, "earliest" in prompt_of(agent)) == ("earliest", False)


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
async def test_parallel_agents(sessions):
    agent = ParallelAgent(name="all", sub_agents=[noting_agent(f"noter{n}") for n in range(3)])
    written = await say(runner_of(sessions, agent), "hello")
    assert len(written) == 9
    assert [e.id for e in (await load(sessions)).events[1:]] == [e.id for e in written]


async def test_a_memory_reaches_the_model_in_another_session(sessions, memory):
    agent = LlmAgent(name="agent", model=StandInModel(), tools=[preload_memory])
    runner = runner_of(sessions, agent, memory)
    await say(runner, "I adopted a tortoise")
    await memory.add_session_to_memory(await load(sessions))
    await say(runner, "What did I adopt?", "another")
    assert "tortoise" in prompt_of(agent)


async def test_behind_adks_buffer(sessions):
    async with adk_sessions.BufferedSessionService(sessions) as buffered:
        runner = runner_of(buffered, noting_agent())
        for text in "one", "two":
            await say(runner, text)
    loaded = await load(sessions)
    assert (len(loaded.events), loaded.state["app:notes"]) == (8, 2)
