"""Builds the graph of a plan from graph-plan.ts, as graph.ts does."""

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import reduce
from typing import Annotated, Any, TypedDict

from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage
from langgraph.channels import DeltaChannel
from langgraph.graph import START, StateGraph
from langgraph.graph.message import REMOVE_ALL_MESSAGES, add_messages
from langgraph.types import Command, RetryPolicy, Send, interrupt

Json = dict[str, Any]


class PlannedError(Exception):
    pass


@dataclass
class Run:
    fails: bool
    edits_in_place: bool
    wait_for_saver: Callable[[], None]
    retried: set[str] = field(default_factory=set)


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:8]


def text_of(name: str) -> str:
    """One or two such texts are worth sharing. They have JSON's delimiters, and characters of several bytes."""
    return f'{name} "],[" \\ é🌱 '.ljust(300 + int(digest(name), 16) % 900, ".")


def question(name: str) -> HumanMessage:
    return HumanMessage(text_of(name), id=name)


def build_graph(plan: Json, run: Run, checkpointer: Any) -> Any:
    builder = StateGraph(_schema(plan["snapshotFrequency"]))
    retry = RetryPolicy(initial_interval=0, jitter=False, retry_on=PlannedError)
    previous = [START]
    for stage in plan["stages"]:
        for node in stage["nodes"]:
            name = node["name"]
            builder.add_node(name, _node(node, run), retry_policy=retry if node.get("action") == "retry" else None)
            if not stage["sends"]:
                builder.add_edge(previous if len(previous) > 1 else previous[0], name)
        names = [node["name"] for node in stage["nodes"]]
        if stage["sends"]:
            builder.add_conditional_edges(previous[0], _sender(names, stage["sends"]), names)
        previous = names
    return builder.compile(checkpointer=checkpointer)


def _schema(snapshot_frequency: int) -> type:
    def add_writes(messages: Any, writes: Any) -> Any:
        return reduce(add_messages, writes, messages)

    channel = DeltaChannel(add_writes, snapshot_frequency=snapshot_frequency) if snapshot_frequency else add_messages

    class State(TypedDict):
        messages: Annotated[list, channel]
        notes: Annotated[list, lambda old, new: list(dict.fromkeys([*old, *new]))]
        archive: Annotated[list, lambda _, new: new]

    return State


def _sender(names: list[str], count: int) -> Callable[[Any], list[Send]]:
    return lambda state: [
        Send(name, {**state, "messages": [*state["messages"], question(f"{name}-packet{at}")]})
        for name in names
        for at in range(count)
    ]


def _node(plan: Json, run: Run) -> Any:
    if "action" in plan:
        return lambda state: _act(plan, state, run)
    subgraph = build_graph(plan["subgraph"], run, plan["subgraph"]["keepsState"] or None)
    if plan["isWrapped"]:
        return lambda state: {"messages": subgraph.invoke(state)["messages"][-1:]}
    return subgraph


def _act(plan: Json, state: Json, run: Run) -> Any:
    """The reply depends on every message, so a wrong input shows in all later states."""
    messages = state["messages"]
    seen = digest("".join(each.id + each.content for each in messages))
    name = f"{plan['name']}-{seen}"
    tokens = len(text_of(name))
    usage = {"input_tokens": tokens, "output_tokens": 1, "total_tokens": tokens + 1}
    reply = AIMessage(text_of(name), id=name, usage_metadata=usage)
    chosen = messages[int(seen, 16) % len(messages)]
    match plan["action"]:
        case "note":
            return {"notes": [text_of(name)]}
        case "archive":
            return {"archive": [each.model_copy() for each in messages]}
        case "ask":
            reply.content += interrupt(name)
        case "retry" if name not in run.retried:
            run.retried.add(name)
            raise PlannedError
        case "fail" if run.fails:
            raise PlannedError
        case "edit":
            run.wait_for_saver()
            edited = chosen if run.edits_in_place else chosen.model_copy()
            edited.content = edited.content[: -len(seen)] + seen
            return {"messages": [edited]}
        case "remove" if "packet" not in chosen.id:
            return {"messages": [RemoveMessage(chosen.id), reply]}
        case "trim":
            return {"messages": [RemoveMessage(REMOVE_ALL_MESSAGES), *messages[:-1], reply]}
        case "handOver":
            return Command(graph=Command.PARENT, update={"messages": [*messages, reply]})
    return {"messages": [reply]}
