"""A run on a history that is gone is refused, and the thread stays whole."""

import operator
from collections.abc import Callable
from contextlib import suppress
from typing import Annotated, Any, TypedDict

import pytest
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt

from converge_ledger import AsyncLedger, Erasure, Ledger, Receipt
from converge_ledger.langgraph import LedgerSaver, UnreadableThreadError
from saver import graphs
from saver.graphs import on, said
from saver.pruning import NewSaver, chat, long, put, texts_of

Overtaken = Callable[[Callable[[], object], bool], LedgerSaver]
"""Returns a saver that calls a function before its first append. With True, it writes nothing after one checkpoint."""


class KilledError(Exception):
    pass


@pytest.fixture
def new(url: str, prefix: str) -> NewSaver:
    return lambda: LedgerSaver(url, prefix=prefix)


@pytest.fixture
def overtaken(url: str, prefix: str) -> Overtaken:
    def create(before: Callable[[], object], dies: bool) -> LedgerSaver:
        waiting, keys = [before], set[str]()

        class Overtaken(AsyncLedger):
            async def put_batch(self, context: str, entries: Any, **options: Any) -> list[Receipt]:
                if dies and "checkpoint:" in keys:
                    raise KilledError
                keys.update(entry.key for entry in entries)
                while waiting:
                    waiting.pop()()
                return await super().put_batch(context, entries, **options)

            async def erase_value(self, *given: Any, **options: Any) -> Any:
                if dies:
                    raise KilledError
                return await super().erase_value(*given, **options)

        return LedgerSaver(Overtaken(url), prefix=prefix)

    return create


def test_a_run_a_resumption_and_an_update_from_a_pruned_checkpoint_are_refused(new: NewSaver) -> None:
    texts = chat(new(), 3)
    config = list(new().list(on("t")))[3].config
    new().prune(["t"])
    graph = graphs.chat(new())
    refusal = f"has no checkpoint {config['configurable']['checkpoint_id']}; it may be pruned"
    for given in said("In June."), Command(resume="yes"):
        with pytest.raises(UnreadableThreadError, match=refusal):
            graph.invoke(given, config)
    with pytest.raises(UnreadableThreadError, match=refusal):
        graph.update_state(config, said("In June."), "answer")
    assert graph.get_state(config).values == graph.with_config(recursion_limit=9).get_state(config).values == {}
    assert texts_of(new()) == texts


class Said(TypedDict):
    said: str


class Heard(Said):
    heard: Annotated[list[str], operator.add]


def with_kept_subgraph(saver: Any) -> Any:
    def hear(state: Heard) -> dict[str, Any]:
        return {"heard": [state["said"]]}

    def reply(state: Heard) -> dict[str, Any]:
        return {"said": interrupt("?") if state["said"] == "wait" else ",".join(state["heard"])}

    inner = StateGraph(Heard).add_sequence([hear, reply]).add_edge(START, "hear").compile(checkpointer=True)
    return StateGraph(Said).add_node("inner", inner).add_edge(START, "inner").compile(checkpointer=saver)


def pause(saver: Any, turns: str) -> Any:
    for text in [*turns, "wait"]:
        with_kept_subgraph(saver).invoke({"said": text}, on("t"))
    return with_kept_subgraph(saver).get_state(on("t")).config


@pytest.mark.parametrize("turns", ["ab", ""])
def test_a_subgraph_has_its_turns_in_a_run_from_the_kept_checkpoint(new: NewSaver, turns: str) -> None:
    def replay(saver: Any, config: Any) -> Any:
        with_kept_subgraph(saver).invoke(None, config)
        return with_kept_subgraph(saver).invoke({"said": "c"}, on("t"))

    reference = InMemorySaver()
    expected = replay(reference, pause(reference, turns))
    kept = pause(new(), turns)
    for _ in range(2):
        new().prune(["t"])
    assert replay(new(), kept) == expected == {"said": ",".join([*turns, "wait", "c"])}


def test_a_subgraph_of_which_only_the_newest_checkpoint_is_left_is_refused(new: NewSaver, ledger: Ledger) -> None:
    kept, context = pause(new(), "a"), new().context_of("t")
    for entry in list(ledger.get(context, key="checkpoint:inner"))[:-1]:
        ledger.erase(context, entry.sequence, reason="thread pruned")
    with pytest.raises(UnreadableThreadError, match="which a subgraph needs"):
        with_kept_subgraph(new()).invoke(None, kept)


@pytest.mark.parametrize(("erasures", "dies"), [(99, False), (1, False), (99, True)])
def test_a_branch_is_refused_if_its_delta_channel_needs_what_is_pruned(
    new: NewSaver, overtaken: Overtaken, url: str, prefix: str, erasures: int, dies: bool
) -> None:
    left = iter(range(erasures))

    class Stopped(AsyncLedger):
        async def erase(self, *given: Any, **options: Any) -> Erasure:
            if next(left, None) is None:
                raise KilledError
            return await super().erase(*given, **options)

    def prune() -> None:
        with suppress(KilledError):
            LedgerSaver(Stopped(url), prefix=prefix).prune(["t"])

    graph = graphs.delta(new(), "noted")
    for _ in range(6):
        graph.invoke({"log": ["asked"]}, on("t"))
    state = graph.get_state(on("t")).values
    saver = overtaken(prune, dies)
    parent = next(each for each in reversed(list(saver.list(on("t")))) if each.metadata["step"] == 1)
    with pytest.raises(KilledError if dies else UnreadableThreadError):
        saver.put(parent.config, {**parent.checkpoint, "id": "f"}, parent.metadata, {})
    for _ in range(2):
        assert graphs.delta(new(), "").get_state(on("t")).values == state
        new().prune(["t"])


def test_a_branch_counts_as_absent_if_its_process_dies_before_it_has_stored_its_values_again(
    new: NewSaver, overtaken: Overtaken
) -> None:
    saver = overtaken(lambda: new().prune(["t"]), True)
    put(new(), "1", said=long("1"))
    put(new(), "2", "1", said=long("2"))
    saver.get_tuple(on("t", checkpoint_id="1"))
    with pytest.raises(KilledError):
        put(saver, "3", "1", said=long("1"))
    for _ in range(2):
        assert (new().get(on("t")) or {})["channel_values"] == {"said": long("2")}
        assert len(list(new().list(on("t")))) == 1
        new().prune(["t"])


def test_a_copy_and_its_pruned_source_have_the_same_times_and_count_once(
    new: NewSaver, ledger: Ledger, prefix: str
) -> None:
    def steps(thread: str) -> list[object]:
        messages = ledger.conversation(new().context_of(thread)).messages
        return [(each.role, each.time, each.input_tokens) for each in messages if each.role != "system"]

    for city in "Oslo", "Rome":
        graphs.agent(new()).invoke(said(city), on("t"))
    expected = steps("t")
    new().copy_thread("t", "before")
    new().prune(["t"])
    new().copy_thread("t", "after")
    assert [steps(thread) for thread in ("t", "before", "after")] == [expected] * 3
    assert ledger.count(prefix=prefix, sum="step.total_tokens").sums["step.total_tokens"] == 14
    assert ledger.count(prefix=prefix, where={"step.kind": "user"}).count == 2
