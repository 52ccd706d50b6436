"""Graphs with stand-in models. other_language.mjs has the same ones."""

import operator
from collections.abc import Sequence
from typing import Annotated, Any, TypedDict

from langchain_core.messages import AIMessage, BaseMessage, ToolMessage
from langchain_core.runnables import RunnableConfig
from langgraph.channels import DeltaChannel
from langgraph.checkpoint.base import BaseCheckpointSaver, Checkpoint, empty_checkpoint
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.types import Send, interrupt

from converge_ledger.langgraph import with_text_versions


def on(thread_id: object, **more: Any) -> RunnableConfig:
    return {"configurable": {"thread_id": thread_id, **more}}


def said(text: str) -> dict[str, Any]:
    return {"messages": [{"role": "user", "content": text}]}


def summary_of(message: BaseMessage) -> dict[str, Any]:
    calls = [[call["id"], call["name"], call["args"]] for call in getattr(message, "tool_calls", [])]
    names = ("type", "id", "content", "tool_call_id", "usage_metadata")
    return {"calls": calls, **{name: getattr(message, name, None) for name in names}}


def checkpoint_with(**values: Any) -> Checkpoint:
    return {**empty_checkpoint(), "v": 4, "channel_values": values, "channel_versions": dict.fromkeys(values, 1)}


def copy_history(source: BaseCheckpointSaver[Any], target: BaseCheckpointSaver[Any], thread_id: str) -> None:
    """Copies with the methods that every checkpointer has."""
    for old in reversed(list(source.list(on(thread_id)))):
        parent = old.parent_config or on(thread_id, checkpoint_ns=old.config["configurable"]["checkpoint_ns"])
        checkpoint = with_text_versions(old.checkpoint)
        new = target.put(parent, checkpoint, old.metadata, checkpoint["channel_versions"])
        writes = old.pending_writes or []
        for task in dict.fromkeys(write[0] for write in writes):
            target.put_writes(new, [write[1:] for write in writes if write[0] == task], task)


def chat(saver: BaseCheckpointSaver[Any]) -> Any:
    def answer(state: MessagesState) -> dict[str, Any]:
        return {"messages": [AIMessage(f"about {state['messages'][-1].content}")]}

    return StateGraph(MessagesState).add_node(answer).add_edge(START, "answer").compile(checkpointer=saver)


def agent(saver: BaseCheckpointSaver[Any] | None) -> Any:
    """Calls a tool once for each question."""

    def model(state: MessagesState) -> dict[str, Any]:
        last = state["messages"][-1]
        if last.type == "tool":
            return {"messages": [AIMessage(f"it is {last.content}")]}
        call = {"id": f"call-{len(state['messages'])}", "name": "weather", "args": {"city": last.content}}
        usage = {"input_tokens": 3, "output_tokens": 4, "total_tokens": 7}
        return {"messages": [AIMessage("", tool_calls=[call], usage_metadata=usage)]}

    def tools(state: MessagesState) -> dict[str, Any]:
        (call,) = state["messages"][-1].tool_calls
        return {"messages": [ToolMessage(f"sunny in {call['args']['city']}", tool_call_id=call["id"])]}

    graph = StateGraph(MessagesState).add_node(model).add_node(tools).add_edge(START, "model")
    graph.add_conditional_edges("model", lambda state: "tools" if state["messages"][-1].tool_calls else END)
    return graph.add_edge("tools", "model").compile(checkpointer=saver)


def delegating(saver: BaseCheckpointSaver[Any]) -> Any:
    """Sends all messages to a subgraph, and stops before it."""
    graph = StateGraph(MessagesState).add_node("agent", agent(None))
    graph.add_conditional_edges(START, lambda state: [Send("agent", state)])
    return graph.compile(checkpointer=saver, interrupt_before=["agent"])


class Log(TypedDict):
    log: Annotated[list[str], operator.add]


def _note(text: str) -> Any:
    return lambda _: {"log": [text]}


def _ask(_: Log) -> dict[str, Any]:
    return {"log": [f"answer {interrupt('sure?')}"]}


def asking(saver: BaseCheckpointSaver[Any] | None, who: str) -> Any:
    graph = StateGraph(Log).add_sequence([("first", _note(f"first by {who}")), ("ask", _ask)])
    return graph.add_edge(START, "first").compile(checkpointer=saver)


def nested(saver: BaseCheckpointSaver[Any], who: str) -> Any:
    return StateGraph(Log).add_node("inner", asking(None, who)).add_edge(START, "inner").compile(checkpointer=saver)


def parallel(saver: BaseCheckpointSaver[Any], who: str) -> Any:
    graph = StateGraph(Log).add_node("ask", _ask).add_node("beside", _note(f"beside by {who}"))
    return graph.add_edge(START, "ask").add_edge(START, "beside").compile(checkpointer=saver)


def sending(saver: BaseCheckpointSaver[Any], who: str) -> Any:
    """Stops with two packets under way."""
    graph = StateGraph(Log).add_node("work", lambda item: {"log": [f"{item['name']} by {who}"]})
    graph.add_conditional_edges(START, lambda _: [Send("work", {"name": name}) for name in "ab"])
    return graph.compile(checkpointer=saver, interrupt_before=["work"])


def joining(saver: BaseCheckpointSaver[Any], who: str) -> Any:
    """Stops when one of two branches has reached their join."""
    graph = StateGraph(Log)
    for name in ("short", "long", "longer", "joined"):
        graph.add_node(name, _note(f"{name} by {who}"))
    graph.add_edge(START, "short").add_edge(START, "long").add_edge("long", "longer")
    return graph.add_edge(["short", "longer"], "joined").compile(checkpointer=saver, interrupt_before=["longer"])


def deferring(saver: BaseCheckpointSaver[Any], who: str) -> Any:
    """Stops before a deferred node behind a join."""
    graph = StateGraph(Log).add_node("offer", _note(f"offer by {who}"), defer=True)
    for name in ("flights", "hotels"):
        graph.add_node(name, _note(f"{name} by {who}")).add_edge(START, name)
    return graph.add_edge(["flights", "hotels"], "offer").compile(checkpointer=saver, interrupt_before=["offer"])


def _extended(items: list[str], writes: Sequence[list[str]]) -> list[str]:
    return [*items, *(item for write in writes for item in write)]


class DeltaLog(TypedDict):
    log: Annotated[list[str], DeltaChannel(_extended, snapshot_frequency=5)]


def delta(saver: BaseCheckpointSaver[Any], who: str) -> Any:
    return StateGraph(DeltaLog).add_node("note", _note(who)).add_edge(START, "note").compile(checkpointer=saver)
