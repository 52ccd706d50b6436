"""Lists that name the pieces of other lists in their thread."""

import asyncio
import json
from contextlib import suppress
from dataclasses import dataclass
from typing import Any
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st
from langchain_core.messages import AIMessage
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.graph import START, StateGraph
from langgraph.types import Send
from pydantic import BaseModel

from converge_ledger import AsyncLedger, Entry, Ledger
from converge_ledger._runtime import run_blocking
from converge_ledger.langgraph import LedgerSaver, LedgerSerializer, UnreadableThreadError
from converge_ledger.langgraph._layout import Thread
from converge_ledger.langgraph._piece_cache import Piece, PieceCache
from converge_ledger.langgraph._shared_values import SHARED_TYPE, load_shared
from saver import teams
from saver.graphs import DeltaLog, Log, checkpoint_with, on
from saver.pruning import NewSaver, live_entries, put

OLD = teams.history(4)


@pytest.fixture
def new(url: str, prefix: str) -> NewSaver:
    return lambda: LedgerSaver(url, prefix=prefix)


def put_in(saver: LedgerSaver, namespace: str, **values: Any) -> None:
    saver.put(on("t", checkpoint_ns=namespace), checkpoint_with(**values), {}, {})


def values_of(saver: LedgerSaver, namespace: str = "", thread: str = "t") -> Any:
    return (saver.get(on(thread, checkpoint_ns=namespace)) or {})["channel_values"]


def writes_of(saver: LedgerSaver, thread: str = "t") -> list[Any]:
    found = saver.get_tuple(on(thread))
    assert found is not None
    return [value for _, _, value in found.pending_writes or ()]


def copies(ledger: Ledger, saver: LedgerSaver) -> list[Entry]:
    """Returns the entries that have the first message."""
    return [entry for entry in live_entries(ledger, saver) if b"old 0 " in ledger.read(saver.context_of("t"), entry)]


@pytest.mark.parametrize("build", [teams.nested, teams.parallel, teams.plain])
def test_the_bytes_of_a_turn_do_not_depend_on_the_history(new: NewSaver, ledger: Ledger, build: Any) -> None:
    context, reference = new().context_of("t"), build(InMemorySaver())
    for graph in (build(new()), reference):
        graph.invoke({"messages": teams.history(10, 10_000)}, on("t"), durability="exit")
    for durability in ("sync", "async", "exit"):
        start = ledger.last(context, limit=1)[0].sequence
        question = {"messages": [{"role": "user", "content": "and now?", "id": durability}]}
        if durability == "async":
            asyncio.run(build(new()).ainvoke(question, on("t"), durability=durability))
        else:
            build(new()).invoke(question, on("t"), durability=durability)
        reference.invoke(question, on("t"), durability=durability)
        assert sum(len(ledger.read(context, entry)) for entry in ledger.get(context, after=start)) < 20_000
    found, expected = (
        [each.values for each in graph.get_state_history(on("t"))] for graph in (build(new()), reference)
    )
    assert found == expected


def test_runs_of_a_subgraph_do_not_join_the_pieces_that_they_borrow(new: NewSaver, ledger: Ledger) -> None:
    saver = new()
    put(saver, "1", log=OLD)
    for run in "abcdef":
        put_in(saver, run, other=[*OLD, run * 1500])
    assert len(copies(ledger, saver)) == 1
    assert values_of(new(), "f") == {"other": [*OLD, "f" * 1500]}


def test_the_root_keeps_the_pieces_that_it_has_joined(new: NewSaver, ledger: Ledger) -> None:
    saver, longer = new(), [*OLD, "a" * 1000]
    put(saver, "1", log=OLD)
    put_in(saver, "sub", log=[*longer, "b"])
    put(saver, "2", "1", log=longer)
    put(saver, "3", "2", log=[*longer, "b"])
    put(saver, "4", "3", log=[*longer, "b", "c"])
    assert len(copies(ledger, saver)) == 2


def test_a_checkpoint_keeps_the_limits_on_its_keys(new: NewSaver) -> None:
    saver, lists = new(), {name: [name * 1500] for name in "abcdefghij"}
    put(saver, "1", **lists)
    values = {"__start__": lists, "__pregel_tasks": [Send("n", lists)], "one": lists["a"], "two": lists["a"]}
    put_in(saver, "sub", **values)
    assert values_of(new(), "sub") == values


class ModelState(BaseModel):
    log: list[Any]
    owner: UUID | None = None


@dataclass
class DataState:
    log: list[Any]

    def __post_init__(self) -> None:
        assert self.log


@pytest.mark.parametrize("types", [[], [ModelState, DataState]])
@pytest.mark.parametrize(
    "state",
    [
        {"log": [*OLD, AIMessage("new")], "owner": UUID(int=1), "pair": (1, 2), "answer": ModelState(log=[])},
        {"log": OLD, "content": "draft", "parts": []},
        ModelState(log=OLD, owner=UUID(int=1)),
        DataState(OLD),
    ],
)
def test_any_kind_of_state_is_shared(ledger: Ledger, prefix: str, state: Any, types: list[type]) -> None:
    saver, reader = (LedgerSaver(ledger, prefix=prefix, types=types) for _ in range(2))
    saver.put_writes(put(saver, "1", log=OLD), [("__pregel_tasks", Send("node", state))], "task")
    values = {"__start__": state, "__pregel_tasks": [Send("node", state)]}
    put_in(saver, "sub", **values)
    assert len(copies(ledger, saver)) == 1
    assert (values_of(reader, "sub"), writes_of(reader)) == (values, [Send("node", state)])


def test_a_subgraph_with_a_pydantic_state_is_resumed(new: NewSaver, ledger: Ledger) -> None:
    def graph() -> Any:
        inner = StateGraph(ModelState).add_node("note", lambda state: {"log": [*state.log, "noted"]})
        outer = StateGraph(ModelState).add_node(
            "inner", inner.add_edge(START, "note").compile(interrupt_before=["note"])
        )
        return outer.add_edge(START, "inner").compile(new())

    graph().update_state(on("t"), {"log": OLD, "owner": UUID(int=1)}, as_node="inner")
    before = len(copies(ledger, new()))
    graph().invoke({}, on("t"), durability="sync")
    assert graph().invoke(None, on("t"), durability="sync") == {"log": [*OLD, "noted"], "owner": UUID(int=1)}
    assert len(copies(ledger, new())) == before


def test_listing_old_checkpoints_does_not_stop_the_sharing(new: NewSaver, ledger: Ledger) -> None:
    saver = new()
    for name in "12":
        put(saver, name, log=[name * 2000])
    config = put(saver, "3", log=OLD)
    list(saver.list(on("t")))
    saver.put_writes(config, [("log", OLD)], "task")
    assert len(copies(ledger, saver)) == 1


def test_lists_beyond_the_limit_stay_whole(new: NewSaver) -> None:
    saver, items = new(), ["a" * 1200]
    saver.put_writes(put(saver, "1", log=items), [("many", [items] * 1001)], "task")
    assert writes_of(new()) == [[items] * 1001]


def test_changes_in_place_are_stored_and_readers_get_copies(new: NewSaver) -> None:
    saver, messages, numbers = new(), [AIMessage("a" * 2000, id="1")], [1] * 1000
    config = put(saver, "1", messages=messages, numbers=numbers)
    saver.put_writes(config, [("same", messages)], "a")
    writes_of(saver)[0][0].additional_kwargs["seen"] = True
    messages[0].additional_kwargs["changed"] = numbers[500] = True
    saver.put_writes(config, [("messages", messages), ("numbers", numbers)], "b")
    same, changed, changed_numbers = writes_of(saver)
    assert (same[0].additional_kwargs, changed) == ({}, messages)
    assert changed_numbers[500] is True


@pytest.mark.parametrize(
    ("channel", "value"),
    [("__resume__", OLD), ("log", [*OLD, b"bytes"]), ("log", {1: OLD}), ("log", {"role": "user", "content": OLD})],
)
def test_some_writes_stay_whole(new: NewSaver, ledger: Ledger, channel: str, value: Any) -> None:
    saver = new()
    saver.put_writes(put(saver, "1", log=OLD), [(channel, value)], "task")
    assert len(copies(ledger, saver)) == 2
    assert writes_of(new()) == [value]


@pytest.mark.parametrize(
    ("options", "count"), [({}, 1), ({"share_lists": False}, 4), ({"serde": JsonPlusSerializer()}, 4)]
)
def test_the_switch(ledger: Ledger, prefix: str, options: Any, count: int) -> None:
    saver = LedgerSaver(ledger, prefix=prefix, **options)
    saver.put_writes(put(saver, "1", log=OLD), [("log", OLD)], "task")
    put_in(saver, "sub", log=OLD, __start__={"log": OLD})
    assert len(copies(ledger, saver)) == count


@pytest.mark.parametrize("durability", ["async", "exit"])
def test_a_graph_with_a_delta_channel_has_no_shared_values(new: NewSaver, ledger: Ledger, durability: Any) -> None:
    inner = StateGraph(Log).add_node("note", lambda _: {"log": ["b"]}).add_edge(START, "note").compile(True)
    builder = StateGraph(DeltaLog).add_node("inner", inner).add_edge(START, "inner")
    for _ in range(2):
        builder.compile(new()).invoke({"log": ["a" * 2000]}, on("t"), durability=durability)
    assert not [entry.key for entry in live_entries(ledger, new()) if "::" in entry.key and "type" in entry.metadata]


def test_a_wrong_switch_is_refused(ledger: Ledger) -> None:
    with pytest.raises(TypeError, match="share_lists is of type str"):
        LedgerSaver(ledger, share_lists="off")


@pytest.mark.parametrize("moment", ["before", "fence", "after the fence", "after"])
@pytest.mark.parametrize("is_write", [True, False])
def test_a_prune_and_a_copy_keep_what_names_an_old_piece(
    new: NewSaver, url: str, prefix: str, moment: str, is_write: bool
) -> None:
    def store_at(now: str) -> None:
        if now == moment and is_write:
            saver.put_writes(config, [("log", OLD), ("done", 1)], "task")
        elif now == moment:
            put_in(saver, "sub", __start__={"log": OLD})

    class Interrupted(AsyncLedger):
        async def erase(self, *arguments: Any, **options: Any) -> Any:
            store_at(next(erasures, ""))
            return await super().erase(*arguments, **options)

    saver, erasures = LedgerSaver(Interrupted(url), prefix=prefix), iter(["fence", "after the fence"])
    put(saver, "1", log=OLD)
    config = put(saver, "2", "1", log=[])
    store_at("before")
    saver.prune(["t"])
    store_at("after")
    new().prune(["t"])
    new().copy_thread("t", "copy")
    for thread in ("t", "copy"):
        if is_write:
            assert writes_of(new(), thread) == [OLD, 1]
        else:
            assert values_of(new(), "sub", thread) == {"__start__": {"log": OLD}}


def test_a_list_is_stored_whole_after_another_saver_has_deleted_the_thread(new: NewSaver) -> None:
    saver = new()
    put(saver, "1", log=OLD)
    new().delete_thread("t")
    put_in(saver, "sub", log=OLD)
    assert values_of(new(), "sub") == {"log": OLD}


def test_a_call_with_an_erased_piece_does_not_count(new: NewSaver, ledger: Ledger) -> None:
    saver = new()
    put(saver, "1", old=OLD)
    config = put(saver, "2", "1", log=[], done=0)
    saver.put_writes(config, [("done", 1), ("log", OLD)], "a")
    saver.put_writes(config, [("done", 2)], "b")
    (piece,) = copies(ledger, saver)
    ledger.erase(saver.context_of("t"), range(piece.sequence, piece.sequence + 1), reason="asked")
    assert writes_of(saver) == writes_of(new()) == [2]
    child = put(saver, "3", "2")
    for channel in ("log", "done"):
        with pytest.raises(UnreadableThreadError, match="erased"):
            new().get_delta_channel_history(config=child, channels=[channel])


def test_only_two_channels_of_a_checkpoint_can_have_a_shared_value(new: NewSaver, ledger: Ledger) -> None:
    put(new(), "1", log=OLD)
    (piece,) = copies(ledger, new())
    ledger.append(new().context_of("t"), piece.key, b'{"lists":[],"value":1}', metadata={"type": SHARED_TYPE})
    with pytest.raises(UnreadableThreadError, match=SHARED_TYPE):
        values_of(new())


PIECES = {"value:list": b"[1]", "value:object": b"{}", "value:cut": b"[1", "value:long": b'["%b"]' % (b"a" * 2**20)}


def load(ledger: Ledger, form: Any) -> Any:
    cache = PieceCache()
    for key, text in PIECES.items():
        cache.add("forms", key, Piece(text))
    payload = form if isinstance(form, bytes) else json.dumps(form).encode()
    return run_blocking(load_shared(Thread(ledger.aio, LedgerSerializer(), "forms"), cache, "write", payload))


def form_of(value: Any, *paths: Any, keys: Any = ("value:list",)) -> dict[str, Any]:
    return {"lists": [{"path": path, "keys": keys} for path in paths], "value": value}


def test_malformed_forms_are_refused(ledger: Ledger) -> None:
    assert load(ledger, form_of({"a": [[2]]}, ["a", 0])) == {"a": [[1, 2]]}
    for form, message in [
        (b"[" * 100_000, "cannot be loaded"),
        ({"lists": []}, "needs a value"),
        (form_of([[]], [], [0]), "begins with another"),
        (form_of([], [], []), "begins with another"),
        *((form_of([[]], [step]), "no list at") for step in (-1, 1, False, "0", None, [])),
        (form_of([[[[[[[[]]]]]]]], [0] * 7), "at most 6 steps"),
        *((form_of([], [], keys=keys), "different keys") for keys in ([], ["value:list"] * 2, ["id:a"], [[]])),
        (form_of([], [], keys=["value:object"]), "not a JSON list"),
        (form_of([[]] * 1001, *([at] for at in range(1001))), "at most 1000 lists"),
        (form_of([[]] * 256, *([at] for at in range(256)), keys=["value:long"]), "more than 268435456 bytes"),
    ]:
        with pytest.raises(UnreadableThreadError, match=message):
            load(ledger, form)


_NAMES = st.sampled_from(["a", "lc", "__lc_escaped__"])
_STEPS = _NAMES | st.sampled_from([0, 1, -1, 0.5, True, None])
_TREES = st.recursive(_STEPS, lambda inner: st.lists(inner, max_size=2) | st.dictionaries(_NAMES, inner), max_leaves=4)
_KEYS = st.lists(st.sampled_from([*PIECES, "value:missing", "value:\0"]), min_size=1, max_size=2)


@given(value=st.lists(_TREES, max_size=2), paths=st.lists(st.lists(_STEPS, max_size=2), max_size=2), keys=_KEYS)
def test_any_form_is_loaded_or_refused_as_unreadable(ledger: Ledger, value: Any, paths: Any, keys: Any) -> None:
    with suppress(UnreadableThreadError):
        assert load(ledger, form_of(value, *paths, keys=keys))[:1] in ([1], ["a" * 2**20]) or [] not in paths
