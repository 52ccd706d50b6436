"""LangGraph changes the set of a join while earlier checkpoints wait to be stored."""

from threading import Event
from typing import Any

import pytest
from langgraph.graph import START, MessagesState, StateGraph

from converge_ledger.langgraph import LedgerSaver
from saver.graphs import on


@pytest.mark.parametrize("defer", [False, True])
def test_a_late_checkpoint_has_the_join_of_its_own_step(url: str, prefix: str, defer: bool) -> None:
    joined = Event()

    class LateSaver(LedgerSaver):
        def put(self, *given: Any) -> Any:
            assert joined.wait(30)
            return super().put(*given)

    builder = StateGraph(MessagesState).add_node("c", lambda _: joined.set(), defer=defer)
    for name in "ab":
        builder.add_node(name, lambda _: {}).add_edge(START, name)
    saver = LateSaver(url, prefix=prefix)
    graph = builder.add_edge(["a", "b"], "c").compile(saver)
    for _ in range(2):
        joined.clear()
        graph.invoke({"messages": []}, on("t"))
    joins = [each.checkpoint["channel_values"]["join:a+b:c"] for each in saver.list(on("t"), limit=4)]
    assert [join[0] if defer else join for join in joins] == [set(), {"a", "b"}, set(), set()]
