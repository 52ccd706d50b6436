"""Threads of LangGraph for Python: in JSON, in msgpack, with a `DeltaChannel`, and imported as a chat."""

import json
import os
import subprocess
from collections.abc import Iterator
from datetime import date
from typing import Annotated, Any, TypedDict

from langchain_core.messages import (
    AIMessage,
    AnyMessage,
    HumanMessage,
    RemoveMessage,
    ToolMessage,
    convert_to_messages,
    convert_to_openai_messages,
)
from langchain_core.tools import tool
from langgraph.channels import DeltaChannel
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.graph import START, MessagesState, StateGraph, add_messages
from langgraph.prebuilt import ToolNode
from report import compact, report

from converge_ledger.langgraph import LedgerSaver


@tool
def water(plant: str) -> str:
    """Waters a plant."""
    if plant == "cactus":
        raise ValueError("too wet")
    return f"watered the {plant}"


def model(state: Any) -> dict[str, Any]:
    count = len(state["messages"])
    facts: dict[str, Any] = {
        "usage_metadata": {"input_tokens": 10 + count, "output_tokens": 5, "total_tokens": 15 + count},
        # JSON has no dates, so this field is stored as msgpack.
        "response_metadata": {"model_name": "stand-in", "day": date(2026, 1, 1)},
    }
    if state["messages"][-1].text != "Water the plants":
        return {"messages": [AIMessage(f"Answer {count}", **facts)]}
    calls = [{"id": plant, "name": "water", "args": {"plant": plant}} for plant in ("fern", "cactus")]
    return {"messages": [AIMessage([{"type": "reasoning", "reasoning": "Both are dry."}], tool_calls=calls, **facts)]}


def added(messages: list[AnyMessage], writes: Any) -> Any:
    for write in writes:
        messages = add_messages(messages, write)
    return messages


class DeltaState(TypedDict):
    messages: Annotated[list[AnyMessage], DeltaChannel(added, snapshot_frequency=5)]


def graph_of(saver: LedgerSaver, state: Any) -> Any:
    botanist = StateGraph(MessagesState).add_node("think", lambda _: {"messages": [AIMessage("Ferns like shade")]})
    graph = StateGraph(state).add_node("model", model).add_node("tools", ToolNode([water], handle_tool_errors=True))
    graph.add_node("botanist", botanist.add_edge(START, "think").compile()).add_edge("tools", "model")
    graph.add_conditional_edges(START, lambda now: "botanist" if "botanist" in now["messages"][-1].text else "model")
    graph.add_conditional_edges("model", lambda now: "tools" if now["messages"][-1].tool_calls else "__end__")
    return graph.compile(checkpointer=saver)


def lines_of(message: AnyMessage) -> Iterator[str]:
    if isinstance(message, ToolMessage):
        yield f"{'error' if message.status == 'error' else 'result'} {message.tool_call_id} {message.text}"
        return
    for block in message.content_blocks:
        if block["type"] == "text":
            yield f"{'user' if message.type == 'human' else 'assistant'}: {block['text']}"
        elif block["type"] == "reasoning":
            yield f"reasoning: {block['reasoning']}"
        elif block["type"] == "tool_call":
            yield f"call {block['id']} {block['name']} {compact(block['args'])}"
        elif block["type"] == "image":
            yield f"file {block['mime_type']}"
    if isinstance(message, AIMessage) and (usage := message.usage_metadata):
        yield f"tokens {usage['input_tokens']} {usage['output_tokens']} {message.response_metadata['model_name']}"


def record(name: str, saver: LedgerSaver, state: Any = MessagesState) -> None:
    graph = graph_of(saver, state)
    config = {"configurable": {"thread_id": name}}
    graph.invoke({"messages": [("user", "Water the plants")]}, config)
    image = {"type": "image", "base64": "R0lGODlh", "mime_type": "image/gif"}
    graph.invoke({"messages": [HumanMessage([{"type": "text", "text": "Ask the botanist"}, image])]}, config)
    graph.update_state(config, {"messages": [RemoveMessage(graph.get_state(config).values["messages"][0].id)]})
    graph.invoke({"messages": "Thanks"}, config)
    messages = graph.get_state(config).values["messages"]
    report(name, saver.context_of(name), (line for message in messages for line in lines_of(message)))


def record_import() -> None:
    """Imports a thread in the form of OpenAI's fine-tuning files, which has no errors and no tokens."""
    state = graph_of(LedgerSaver(), MessagesState).invoke({"messages": "Water the plants"}, {"thread_id": "imported"})
    chat = {"conversation_id": "imported", "messages": convert_to_openai_messages(state["messages"])}
    subprocess.run([os.environ["LEDGER"], "import"], input=json.dumps(chat).encode(), capture_output=True, check=True)
    lines = (line for message in convert_to_messages(chat["messages"]) for line in lines_of(message))
    report("plain-imported", "chats/imported", lines)


record_import()
record("langgraph-python", LedgerSaver())
record("langgraph-python-msgpack", LedgerSaver(serde=JsonPlusSerializer()))
record("langgraph-python-delta", LedgerSaver(), DeltaState)
