"""Every kind of channel has the history that it has with LangGraph's in-memory checkpointer."""

import operator
from collections.abc import Callable
from typing import Any

import pytest
from langgraph import channels
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.pregel import NodeBuilder, Pregel

from converge_ledger import Ledger
from converge_ledger.langgraph import LedgerSaver
from saver.graphs import deferring, on

KINDS: dict[str, Callable[[set[str]], Any]] = {
    "AnyValue": lambda _: channels.AnyValue(str),
    "BinaryOperatorAggregate": lambda _: channels.BinaryOperatorAggregate(str, operator.add),
    "DeltaChannel": lambda _: channels.DeltaChannel(operator.add, list, snapshot_frequency=3),
    "EphemeralValue": lambda _: channels.EphemeralValue(str),
    "LastValue": lambda _: channels.LastValue(str),
    "LastValueAfterFinish": lambda _: channels.LastValueAfterFinish(str),
    "NamedBarrierValue": lambda names: channels.NamedBarrierValue(str, names),
    "NamedBarrierValueAfterFinish": lambda names: channels.NamedBarrierValueAfterFinish(str, names),
    "Topic": lambda _: channels.Topic(str),
    "Topic that accumulates": lambda _: channels.Topic(str, accumulate=True),
    "UntrackedValue": lambda _: channels.UntrackedValue(str),
}


def test_no_kind_is_left_out() -> None:
    assert set(channels.__all__) - set(KINDS) <= {"BaseChannel", "TranscriptChannel"}


@pytest.mark.parametrize("padding", ["", "." * 300], ids=["small", "large"])
@pytest.mark.parametrize("kind", KINDS)
def test_a_channel_is_read_back_at_every_step(url: str, prefix: str, kind: str, padding: str) -> None:
    first, second = f"first{padding}", f"second{padding}"
    name = "join:first+second:last" if "Barrier" in kind else "tested"

    def graph_with(saver: Any) -> Any:
        nodes = {
            "first": NodeBuilder().subscribe_only("input").write_to(**{name: first, "next": True}),
            "second": NodeBuilder().subscribe_only("next").write_to(**{name: second}),
            "last": NodeBuilder().subscribe_to(name).do(lambda seen: [repr(seen)]).write_to("log"),
        }
        others = {"input": channels.EphemeralValue(int), "next": channels.EphemeralValue(bool)}
        log = channels.BinaryOperatorAggregate(list, operator.add)
        return Pregel(
            nodes=nodes,
            channels={name: KINDS[kind]({first, second}), "log": log, **others},
            input_channels="input",
            output_channels=["log"],
            stream_channels=[name, "log"],
            checkpointer=saver,
        )

    def history_with(new_saver: Callable[[], Any]) -> list[Any]:
        for each in (1, None, None, 2, None, None, None):
            graph_with(new_saver()).invoke(each, on("t"), interrupt_before="*")
        return [(each.values, each.next) for each in graph_with(new_saver()).get_state_history(on("t"))]

    memory = InMemorySaver()
    assert history_with(lambda: LedgerSaver(url, prefix=prefix)) == history_with(lambda: memory)


@pytest.mark.parametrize("serde", [None, JsonPlusSerializer()], ids=["own", "LangGraph's"])
def test_a_deferred_node_behind_a_join_runs_in_every_turn(url: str, prefix: str, serde: Any) -> None:
    for each in ({"log": []}, None) * 2:
        state = deferring(LedgerSaver(url, prefix=prefix, serde=serde), "me").invoke(each, on("t"))
    assert state["log"] == ["flights by me", "hotels by me", "offer by me"] * 2


@pytest.mark.parametrize("seen", [["a"], {"lc": 2, "type": "constructor", "id": ["Set"], "args": [["a"]]}])
def test_both_stored_forms_of_a_deferred_join_are_read(ledger: Ledger, prefix: str, seen: Any) -> None:
    checkpoint = {"id": "1", "channel_values": {"join:a+b:c": [seen, False]}, "channel_versions": {}}
    stored = {"thread_id": "t", "checkpoint_ns": "", "checkpoint": checkpoint, "metadata": {}, "values": {}}
    ledger.append(prefix + "t", "checkpoint:", stored, metadata={"id": "1"})
    found = LedgerSaver(ledger, prefix=prefix).get(on("t"))
    assert found is not None
    assert found["channel_values"] == {"join:a+b:c": ({"a"}, False)}
