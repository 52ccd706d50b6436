from typing import Any

import pytest
from langgraph.graph import START, MessagesState, StateGraph

from converge_ledger.langgraph import LedgerSaver
from saver.graphs import on


@pytest.mark.parametrize("durability", ["sync", "exit"])
def test_a_second_erasure_finds_the_history_that_a_run_has_stored_again(ledger, prefix, durability):
    def answer(state: MessagesState) -> dict[str, Any]:
        if len(state["messages"]) > 1:
            assert ledger.erase_user("owner-5", prefix=prefix).complete
        return {"messages": [("assistant", "Noted.")]}

    def has_first_turn() -> bool:
        return any(b"ferret" in entry.payload for entry in ledger.get(f"{prefix}visit"))

    builder = StateGraph(MessagesState).add_node(answer).add_edge(START, "answer")
    graph = builder.compile(checkpointer=LedgerSaver(ledger, prefix=prefix))
    named = {"configurable": {"thread_id": "visit", "user_id": "owner-5"}}
    graph.invoke({"messages": [("user", "My ferret limps.")]}, named, durability=durability)
    graph.invoke({"messages": [("user", "Close my account.")]}, on("visit"), durability=durability)

    assert has_first_turn()
    assert ledger.erase_user("owner-5", prefix=prefix).complete
    assert not has_first_turn()
