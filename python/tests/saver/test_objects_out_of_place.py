"""With LANGGRAPH_STRICT_MSGPACK, no method is called of an unlisted object in the place of a plain value."""

import base64
import dataclasses
import enum
import json
import operator
from collections.abc import Mapping
from contextlib import suppress
from typing import Annotated, Any, TypedDict

import ormsgpack
import pytest
from langgraph.checkpoint.serde.types import INTERRUPT, TASKS
from langgraph.graph import START, StateGraph
from langgraph.types import Send
from pydantic import BaseModel

from converge_ledger import Ledger
from converge_ledger.langgraph import LedgerSaver, LedgerSerializer, UnreadableThreadError
from saver.graphs import on

pytestmark = pytest.mark.usefixtures("strict_msgpack")
calls: list[str] = []


@dataclasses.dataclass(eq=False, repr=False)
class Spy:
    def noted(self, *_: Any) -> Any:
        calls.append("a method")

    __iter__ = __len__ = __bool__ = __eq__ = __ne__ = __lt__ = __hash__ = __repr__ = __format__ = __getitem__ = noted
    get = keys = items = values = setdefault = startswith = noted
    # `isinstance` asks for it.
    __class__ = property(noted)


Mapping.register(Spy)


class Model(BaseModel):
    count: int = 0


def extension(code: int, *content: Any) -> ormsgpack.Ext:
    return ormsgpack.Ext(code, ormsgpack.packb(content))


def record(*path: str, **arguments: Any) -> dict[str, Any]:
    return {"lc": 1, "type": "constructor", "id": path, "kwargs": arguments}


def packed(value: Any) -> dict[str, Any]:
    return record("converge_ledger", "msgpack", base64=base64.b64encode(ormsgpack.packb(value)).decode())


SPY = extension(2, __name__, "Spy", {})
SPY_JSON = packed(SPY)
ITEM = {"value": {}, "key": "k", "namespace": [], "created_at": None, "updated_at": None}


@pytest.mark.parametrize(
    "stored",
    [
        record("langchain_core", "messages", "AIMessage", content="", tool_calls=SPY_JSON),
        record("langchain_core", "messages", "AIMessage", content="", invalid_tool_calls=[SPY_JSON]),
        record("langchain_core", "messages", "AIMessageChunk", content="", tool_call_chunks=[SPY_JSON]),
        record("converge_ledger", "Document", page_content=[SPY_JSON]),
        record("converge_ledger", "Document", page_content="", metadata=SPY_JSON),
        record("converge_ledger", "Document", page_content="", id={"a": SPY_JSON}),
        record("converge_ledger", "msgpack", base64=SPY_JSON),
        packed(extension(5, __name__, "Model", {}, [SPY])),
        packed(extension(5, "langchain_core.documents.base", "Document", {}, [SPY])),
        packed(extension(4, "langgraph.store.base", "Item", {**ITEM, "created_at": SPY})),
        packed(extension(2, "langgraph.types", "Interrupt", {"value": 1, "id": SPY, "ns": []})),
        packed(extension(0, "ipaddress", "IPv4Address", extension(2, "langgraph.types", "Overwrite", {"value": SPY}))),
    ],
)
def test_the_serializer_refuses_it(stored: Any) -> None:
    calls.clear()
    with pytest.raises(ValueError, match="in place of"):
        LedgerSerializer().loads_typed(("json", json.dumps(stored).encode()))
    assert calls == []


CHECKPOINT = {
    "thread_id": "t",
    "checkpoint_ns": "",
    "text_versions": True,
    "checkpoint": {
        "v": 4,
        "id": "2",
        "channel_versions": {"a": 1},
        "versions_seen": {"node": {"a": 1}},
        "channel_values": {
            "a": {"lg_name": "DeltaSnapshot", "value": 1},
            "join:a+b:c": [["a"], False],
            TASKS: [{"node": "a", "args": 1}],
            INTERRUPT: [{"id": "a", "value": 1}],
        },
    },
    "metadata": {"step": 1, "tags": ["a"], "user": {"name": "a"}, "counters_since_delta_snapshot": {"a": [1, 1]}},
    "values": {},
}


def with_spy(tree: Any) -> list[Any]:
    """Returns a copy of the JSON data for each place in it, with the object at that place."""
    if isinstance(tree, dict):
        return [SPY_JSON, *({**tree, name: each} for name in tree for each in with_spy(tree[name]))]
    if isinstance(tree, list):
        return [
            SPY_JSON,
            *([*tree[:at], each, *tree[at + 1 :]] for at, old in enumerate(tree) for each in with_spy(old)),
        ]
    return [SPY_JSON]


def test_no_place_in_a_checkpoint_makes_the_saver_call_it(ledger: Ledger, url: str, prefix: str) -> None:
    saver = LedgerSaver(url, prefix=prefix)
    read = []
    calls.clear()
    for number, stored in enumerate([CHECKPOINT, *with_spy(CHECKPOINT)]):
        ledger.put(f"{prefix}{number}", "checkpoint:", json.dumps(stored).encode(), metadata={"id": "2"})
        with suppress(UnreadableThreadError):
            read.append(saver.get_tuple(on(str(number))))
            for wanted in ({"tags": ["a"]}, {"user": {"name": "a"}}, {"user": "a"}):
                list(saver.list(on(str(number)), filter=wanted))
            saver.prune([str(number)])
        assert calls == [], stored
    assert read[0].checkpoint["channel_values"][TASKS] == [Send("a", 1)]


class Node(str, enum.Enum):  # noqa: UP042
    LEFT = "left"
    RIGHT = "right"
    BOTH = "both"


class Steps(TypedDict):
    steps: Annotated[list[str], operator.add]


def test_members_of_an_enum_can_name_nodes(url: str, prefix: str) -> None:
    builder = StateGraph(Steps)
    for node in Node:
        builder.add_node(node, lambda _, node=node: {"steps": [node.value]})
    builder.add_edge(START, Node.LEFT).add_conditional_edges(Node.LEFT, lambda state: Send(Node.RIGHT, state))
    builder.add_edge([Node.LEFT, Node.RIGHT], Node.BOTH)
    for given in ({"steps": []}, None):
        graph = builder.compile(checkpointer=LedgerSaver(url, prefix=prefix), interrupt_after=[Node.LEFT])
        state = graph.invoke(given, on("t"))
    assert state == {"steps": ["left", "right", "both"]}


@dataclasses.dataclass
class Tag:
    name: str

    def __hash__(self) -> int:
        return hash(self.name)


def test_a_class_with_its_own_hash_needs_no_types_in_a_set_or_as_a_key() -> None:
    value = [{Tag("a")}, {Tag("b"): 1}]
    assert LedgerSerializer().loads_typed(LedgerSerializer().dumps_typed(value)) == value
