"""Graphs whose subgraphs get all messages of their thread."""

import operator
from typing import Annotated, Any, TypedDict

from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Send


class PlainChat(TypedDict):
    messages: Annotated[list[dict[str, Any]], operator.add]


def history(count: int, length: int = 500) -> list[dict[str, Any]]:
    return [{"role": "user", "content": f"old {at} ".ljust(length, "."), "id": f"old-{at}"} for at in range(count)]


def _worker(schema: Any, name: str) -> Any:
    def answer(state: Any) -> dict[str, Any]:
        return {"messages": [{"role": "assistant", "content": name, "id": f"{name}-{len(state['messages'])}"}]}

    return StateGraph(schema).add_node(answer).add_edge(START, "answer").compile()


def nested(saver: BaseCheckpointSaver[Any]) -> Any:
    team = StateGraph(MessagesState).add_node("worker", _worker(MessagesState, "inner")).add_edge(START, "worker")
    return StateGraph(MessagesState).add_node("team", team.compile()).add_edge(START, "team").compile(saver)


def parallel(saver: BaseCheckpointSaver[Any]) -> Any:
    graph = StateGraph(MessagesState)
    for name in "ab":
        graph.add_node(name, _worker(MessagesState, name))
    return graph.add_conditional_edges(START, lambda state: [Send(name, state) for name in "ab"]).compile(saver)


def plain(saver: BaseCheckpointSaver[Any]) -> Any:
    """Its messages are dicts."""
    worker = _worker(PlainChat, "plain")
    graph = StateGraph(PlainChat).add_node("call", lambda state: {"messages": worker.invoke(state)["messages"][-1:]})
    return graph.add_edge(START, "call").compile(saver)
