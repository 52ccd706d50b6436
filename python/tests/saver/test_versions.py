"""Threads move between the ledger and LangGraph's PostgreSQL checkpointer."""

import json
import operator
import uuid
from collections.abc import Iterator
from typing import Annotated, Any, TypedDict

import pytest
from hypothesis import given
from hypothesis import strategies as st
from langgraph.channels import DeltaChannel
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.graph import START, StateGraph
from langgraph.types import Command

from converge_ledger import Ledger
from converge_ledger.langgraph import LedgerSaver
from converge_ledger.langgraph._versions import next_version
from saver.graphs import chat, copy_history, nested, on, said
from support.postgres import find_programs, running_postgres


class CountingSaver(LedgerSaver):
    """Begins threads with integers, as the JavaScript saver does."""

    def get_next_version(self, current: Any, channel: None = None) -> Any:
        return (current or 0) + 1


@pytest.fixture(scope="module")
def postgres() -> Iterator[PostgresSaver]:
    programs = find_programs()
    if programs is None:
        pytest.skip("needs postgres")
    with running_postgres(programs) as address, PostgresSaver.from_conn_string(address) as saver:
        saver.setup()
        yield saver


@pytest.fixture
def saver(url: str, prefix: str) -> LedgerSaver:
    return LedgerSaver(url, prefix=prefix)


@pytest.fixture
def thread() -> str:
    return uuid.uuid4().hex


def kinds_of(saver: Any, thread: str) -> set[type]:
    return {type(each) for old in saver.list(on(thread)) for each in old.checkpoint["channel_versions"].values()}


def history_of(saver: Any, thread: str) -> list[list[str]]:
    return [[each.content for each in old.values["messages"]] for old in chat(saver).get_state_history(on(thread))]


def talk_in_two_branches(saver: Any, thread: str) -> None:
    graph = chat(saver)
    graph.invoke(said("one"), on(thread))
    fork = graph.get_state(on(thread)).config
    for text in ("left", "right"):
        graph.invoke(said(text), fork)


def test_a_thread_comes_from_postgres_and_goes_back(postgres: PostgresSaver, saver: LedgerSaver, thread: str) -> None:
    chat(postgres).invoke(said("zero"), on(thread))
    copy_history(postgres, saver, thread)
    talk_in_two_branches(saver, thread)
    assert kinds_of(saver, thread) == {str}
    copy_history(saver, postgres, thread)
    assert history_of(postgres, thread) == history_of(saver, thread)
    messages = chat(postgres).invoke(said("back"), on(thread))["messages"]
    assert [each.content for each in messages[1::2]] == ["about zero", "about one", "about right", "about back"]


def test_an_interrupted_subgraph_moves_both_ways(postgres: PostgresSaver, saver: LedgerSaver, thread: str) -> None:
    nested(postgres, "postgres").invoke({"log": []}, on(thread))
    copy_history(postgres, saver, thread)
    assert nested(saver, "ledger").invoke(Command(resume=1), on(thread))["log"] == ["first by postgres", "answer 1"]
    nested(saver, "ledger").invoke({"log": []}, on(thread))
    copy_history(saver, postgres, thread)
    log = nested(postgres, "postgres").invoke(Command(resume=2), on(thread))["log"]
    assert log[-2:] == ["first by ledger", "answer 2"]


@pytest.mark.parametrize(("first", "kind"), [(LedgerSaver, str), (CountingSaver, int)])
def test_a_thread_that_began_in_the_ledger_keeps_its_kind_and_goes_to_postgres(
    postgres: PostgresSaver, saver: LedgerSaver, url: str, prefix: str, thread: str, first: Any, kind: type
) -> None:
    chat(first(url, prefix=prefix)).invoke(said("zero"), on(thread))
    talk_in_two_branches(saver, thread)
    assert kinds_of(saver, thread) == {kind}
    copy_history(saver, postgres, thread)
    assert history_of(postgres, thread) == history_of(saver, thread)
    assert chat(postgres).invoke(said("back"), on(thread))["messages"][-1].content == "about back"


def test_a_new_thread_is_stored_with_numbers(saver: LedgerSaver, ledger: Ledger) -> None:
    chat(saver).invoke(said("one"), on("t"))
    for entry in ledger.get(saver.context_of("t"), key="checkpoint:"):
        checkpoint = json.loads(entry.payload)["checkpoint"]
        for versions in (checkpoint["channel_versions"], *checkpoint["versions_seen"].values()):
            assert all(type(each) is float for each in versions.values())


class Unwritten(TypedDict):
    log: Annotated[list[str], operator.add]
    never: Annotated[list[str], DeltaChannel(operator.add)]


@pytest.mark.parametrize(("first", "kind"), [(LedgerSaver, str), (CountingSaver, int)])
def test_a_first_version_in_the_middle_of_a_thread_has_its_kind(
    saver: LedgerSaver, url: str, prefix: str, first: Any, kind: type
) -> None:
    builder = StateGraph(Unwritten).add_node("note", lambda _: {"log": ["noted"]}).add_edge(START, "note")
    builder.compile(checkpointer=first(url, prefix=prefix)).invoke({"log": []}, on("t"))
    graph = builder.compile(checkpointer=saver)
    fork = graph.get_state(on("t")).config
    saver.put_writes(fork, [("never", ["of another branch"])], "task")
    assert graph.invoke({"log": []}, fork) == {"log": ["noted"] * 2, "never": []}
    assert "never" in next(saver.list(on("t"))).checkpoint["channel_versions"]
    assert graph.invoke({"log": []}, on("t"))["log"] == ["noted"] * 3
    assert kinds_of(saver, "t") == {kind}


counts, fractions = st.integers(0, 10**9), st.floats(0, 1, exclude_max=True)


@given(counts | st.floats(0, 1e9) | st.builds("{:032}.{:016}".format, counts, fractions) | counts.map("{:012}".format))
def test_the_next_version_is_greater_and_of_the_same_kind(current: Any) -> None:
    following = next_version(current)
    assert type(following) is type(current)
    assert following > current


@pytest.mark.parametrize("current", ["", "v1", "9"])
def test_text_without_a_successor_is_refused(current: str) -> None:
    with pytest.raises(ValueError, match=f"version {current!r} has no successor"):
        next_version(current)
