import datetime
from dataclasses import dataclass
from typing import Any

import pytest
from langchain_core.messages import HumanMessage, ToolMessage
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.graph import START, StateGraph

from converge_ledger import Ledger
from converge_ledger.langgraph import LedgerSaver
from saver import graphs
from saver.graphs import on, said
from support.found import excerpts

BOOKKEEPING = "langchain kwargs constructor lc msgpack base64 builtins datetime success human"


@dataclass
class Order:
    article: str
    numbers: list[Any]
    photo: bytes


def store(saver: LedgerSaver, value: Any) -> None:
    graph = StateGraph(dict).add_node("keep", lambda _: {"kept": value}).add_edge(START, "keep")
    graph.compile(checkpointer=saver).invoke({}, on("t"))


DAY = datetime.datetime(2026, 1, 2)


@pytest.mark.parametrize(
    ("value", "shown"),
    [
        (
            Order("kayak", [-3, 300, -70000, 2**63 + 1, 0.5, True], b"photo"),
            "kept: article: kayak · numbers: -3 · 300 · -70000 · 9223372036854775809 · 0.5 · true",
        ),
        ([DAY, HumanMessage("a kayak", id="1")], "a kayak"),
        (ToolMessage("", tool_call_id="1", artifact={"kayak": DAY}), "artifact: kayak: 2026-01-02T00:00:00"),
        ({"kayak"}, "kept: kayak"),
    ],
)
def test_search_reads_values_that_are_no_json(ledger: Ledger, prefix: str, value: Any, shown: str) -> None:
    store(LedgerSaver(ledger, prefix=prefix, types=[Order]), value)
    assert excerpts(ledger, prefix, "kayak") == [shown]
    assert excerpts(ledger, prefix, BOOKKEEPING) == []


def test_search_reads_the_messages_of_langgraphs_own_serializer(ledger: Ledger, prefix: str) -> None:
    graphs.agent(LedgerSaver(ledger, prefix=prefix, serde=JsonPlusSerializer())).invoke(said("Quito"), on("t"))
    assert excerpts(ledger, prefix, "sunny") == ["it is sunny in Quito", "sunny in Quito"]
    assert excerpts(ledger, prefix, f"{BOOKKEEPING} checkpoint versions") == []
