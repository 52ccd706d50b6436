"""LangGraph's prebuilt agent, its functional API and its streams."""

import asyncio
import uuid
from typing import Any

import pytest
from langchain_core.language_models import GenericFakeChatModel
from langchain_core.messages import AIMessage
from langchain_core.runnables import RunnableLambda
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.func import entrypoint, task
from langgraph.graph import START, StateGraph
from langgraph.prebuilt import create_react_agent
from langgraph.types import Command, interrupt
from pydantic import BaseModel

from converge_ledger.langgraph import LedgerSaver
from saver.graphs import Log, on, said


class Forecast(BaseModel):
    sky: str


class Model(GenericFakeChatModel):
    def bind_tools(self, *_: Any, **__: Any) -> Any:
        return self

    def with_structured_output(self, *_: Any, **__: Any) -> Any:
        return RunnableLambda(lambda _: Forecast(sky="clear"))


def weather(city: str) -> str:
    """Asks before it answers."""
    return f"{interrupt(city)} in {city}"


@pytest.mark.filterwarnings("ignore:create_react_agent")
def test_the_prebuilt_agent_has_the_history_of_the_in_memory_saver(url: str, prefix: str) -> None:
    def history_with(saver: Any) -> list[Any]:
        call = {"id": "1", "name": "weather", "args": {"city": "Oslo"}}
        model = Model(messages=iter([AIMessage("", tool_calls=[call]), "first", "again"]))
        agent = create_react_agent(model, [weather], response_format=Forecast, checkpointer=saver)
        thread = on(uuid.UUID(int=1))
        agent.invoke(said("weather?"), thread)
        agent.invoke(Command(resume="sun"), thread)
        after_tool = next(each for each in agent.get_state_history(thread) if each.next == ("agent",))
        agent.invoke(None, agent.update_state(after_tool.config, said("edited"), "tools"))
        return [
            ([each.content for each in values["messages"]], values.get("structured_response"), following)
            for values, following, *_ in agent.get_state_history(thread)
        ]

    history = history_with(LedgerSaver(url, prefix=prefix))
    assert history[0] == (["weather?", "", "sun in Oslo", "edited", "again"], Forecast(sky="clear"), ())
    assert history == history_with(InMemorySaver())


def test_a_finished_task_of_an_entrypoint_does_not_run_again(url: str, prefix: str) -> None:
    runs = []

    @task
    def look(sky: str) -> Forecast:
        runs.append(sky)
        return Forecast(sky=sky)

    def report(sky: str, *, previous: Any = None) -> list[Any]:
        return [*(previous or []), look(sky).result(), interrupt("sure?")]

    for each in ("clear", Command(resume=1), "grey", Command(resume=2)):
        result = entrypoint(LedgerSaver(url, prefix=prefix))(report).invoke(each, on(7))
    assert result == [Forecast(sky="clear"), 1, Forecast(sky="grey"), 2]
    assert runs == ["clear", "grey"]


async def test_a_cancelled_stream_continues(url: str, prefix: str) -> None:
    begun = asyncio.Event()

    async def slow(_: Log) -> dict[str, Any]:
        if not begun.is_set():
            begun.set()
            await asyncio.Event().wait()
        return {"log": ["slow"]}

    async def stream() -> None:
        async for _ in graph.astream({"log": []}, on("t")):
            pass

    builder = StateGraph(Log).add_sequence([("quick", lambda _: {"log": ["quick"]}), slow]).add_edge(START, "quick")
    graph = builder.compile(checkpointer=LedgerSaver(url, prefix=prefix))
    streaming = asyncio.create_task(stream())
    await begun.wait()
    streaming.cancel()
    with pytest.raises(asyncio.CancelledError):
        await streaming
    assert await graph.ainvoke(None, on("t")) == {"log": ["quick", "slow"]}
