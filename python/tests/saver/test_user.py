import pickle
from contextvars import ContextVar
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any
from uuid import UUID

import pytest
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.func import entrypoint
from langgraph.graph import START, MessagesState, StateGraph
from pydantic import BaseModel

from converge_ledger.langgraph import LedgerSaver
from saver.graphs import on
from support.found import conversations_of

USER = UUID("0b5e7c1a-3d42-4f68-9a10-5c7e2b8d4f01")
QUESTION = {"messages": [("user", "Is the fern dry?")]}


@dataclass
class Visit:
    user_id: Any
    password: str = "sesame"


class VisitModel(BaseModel):
    user_id: UUID


class Guest:
    user = "postgres"

    @property
    def user_id(self):
        raise PermissionError


class State(MessagesState):
    user_id: Any


class Pickling:
    def dumps_typed(self, value):
        return "pickle", pickle.dumps(value)

    def loads_typed(self, data):
        return pickle.loads(data[1])


def graph_of(saver):
    inner = StateGraph(State).add_node("answer", lambda _: {"messages": [("ai", "No")]}).add_edge(START, "answer")
    return StateGraph(State).add_node("inner", inner.compile()).add_edge(START, "inner").compile(checkpointer=saver)


@pytest.mark.parametrize("serde", [None, Pickling()])
async def test_a_thread_is_listed_and_erased_wherever_its_user_is_named(server, ledger, prefix, serde):
    saver = LedgerSaver(ledger, prefix=prefix, serde=serde)
    graph = graph_of(saver)
    graph.invoke(QUESTION, on("a"), context=Visit(USER))
    await graph.ainvoke(QUESTION, on("b"), context=VisitModel(user_id=USER))
    graph.invoke(QUESTION, on("c"), context={"userId": str(USER)}, durability="exit")
    graph.invoke(QUESTION, on("d"), context={"user": SimpleNamespace(id=USER)})
    graph.invoke(QUESTION, {"configurable": {"thread_id": "e", "user_id": USER}})
    graph.invoke(QUESTION, {**on("f"), "metadata": {"user_id": USER}})
    graph.invoke({**QUESTION, "user_id": USER}, on("g"))
    graph.invoke(QUESTION, {"configurable": {"thread_id": "h", "langgraph_auth_user": {"identity": str(USER)}}})
    entrypoint(checkpointer=saver)(lambda question: "No").invoke("Dry?", on("i"), context=Visit(USER))
    graph.invoke(QUESTION, on("other"), context=Visit(0))

    assert conversations_of(ledger, prefix, USER) == list("abcdefghi")
    assert "user_id" not in graph.get_state(on("a")).metadata
    assert "sesame" not in repr([(entry.payload, entry.metadata) for entry in ledger.get(saver.context_of("a"))])
    server.run("erase", "--user", str(USER), "--prefix", prefix)
    assert {each.config["configurable"]["thread_id"] for each in saver.list(None)} == {"other"}
    assert conversations_of(ledger, prefix, 0) == ["other"]


def test_all_users_survive_a_prune_and_a_copy(ledger, prefix):
    saver = LedgerSaver(ledger, prefix=prefix)
    graph = StateGraph(State).add_node("wait", lambda _: {}).add_edge(START, "wait").compile(checkpointer=saver)
    for user in 1, 2, None:
        graph.invoke(QUESTION, on("t"), context=Visit(user))
    saver.prune(["t"])
    saver.copy_thread("t", "copy")
    assert conversations_of(ledger, prefix, 1) == conversations_of(ledger, prefix, 2) == ["copy", "t"]
    assert len(list(saver.list(on("copy")))) == 1


def test_an_unusable_id_is_ignored(ledger, prefix):
    saver = LedgerSaver(ledger, prefix=prefix)
    for context in [Guest(), *map(Visit, ["", "x" * 20_000, "\ud800", True, 10**5000, object()])]:
        graph_of(saver).invoke(QUESTION, on("t"), context=context)
    assert not any("user" in entry.metadata for entry in ledger.get(saver.context_of("t")))


def test_the_option_comes_first(ledger, prefix):
    customer = ContextVar("customer")
    customer.set(7)
    saver = LedgerSaver(ledger, prefix=prefix, user_id=lambda _: customer.get())
    graph_of(saver).invoke(QUESTION, on("t"), context=Visit(8))
    assert [conversations_of(ledger, prefix, user) for user in (7, 8)] == [["t"], []]
    with pytest.raises(TypeError, match="user_id is an unusable float"):
        LedgerSaver(ledger, user_id=0.5)


@pytest.mark.parametrize("serde", [None, JsonPlusSerializer()])
@pytest.mark.parametrize("user", [USER, 7, 2**60 + 1])
def test_the_state_names_a_user_who_was_not_recorded(ledger, prefix, monkeypatch, serde, user):
    monkeypatch.setattr("converge_ledger.langgraph.saver.user_of_checkpoint", lambda *_: None)
    graph_of(LedgerSaver(ledger, prefix=prefix, serde=serde)).invoke({**QUESTION, "user_id": user}, on("t"))
    assert conversations_of(ledger, prefix, user) == ["t"]
