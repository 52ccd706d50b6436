import pytest
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.graph import START, MessagesState, StateGraph

from converge_ledger.langgraph import LedgerSaver
from saver.graphs import on

QUESTION = {"messages": [("user", "Is the fern dry?")]}


def graph_of(saver):
    inner = StateGraph(MessagesState).add_node("answer", lambda _: {"messages": [("ai", "No")]})
    outer = StateGraph(MessagesState).add_node("inner", inner.add_edge(START, "answer").compile())
    return outer.add_edge(START, "inner").compile(checkpointer=saver)


@pytest.mark.parametrize("durability", ["async", "exit"])
def test_each_run_labels_its_turn_also_in_a_copy(ledger, prefix, durability):
    saver = LedgerSaver(ledger, prefix=prefix)
    runs = [
        {"metadata": {"release": "1.4", "user_id": "7", "api_key": "sesame"}, "tags": ["beta", "x" * 129]},
        {},
        {"metadata": {"release": "1.5", "plan": "pro"}},
    ]
    for config in runs:
        graph_of(saver).invoke(QUESTION, {**on("a"), **config}, durability=durability)
    saver.copy_thread("a", "b")

    turns = [["left-out=tag", "release=1.4", "tag=beta"], [], ["plan=pro", "release=1.5"]]
    for thread in "ab":
        messages = ledger.conversation(saver.context_of(thread)).messages
        assert [message.labels for message in messages] == [labels for labels in turns for _ in range(2)]


def test_no_tag_is_recorded_beside_another_serializer(ledger, prefix):
    saver = LedgerSaver(ledger, prefix=prefix, serde=JsonPlusSerializer())
    graph_of(saver).invoke(QUESTION, {**on("a"), "tags": ["platinum"]})
    assert "platinum" not in repr([entry.metadata for entry in ledger.get(saver.context_of("a"))])
