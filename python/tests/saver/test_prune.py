from datetime import timedelta
from typing import Any

import pytest
from langgraph.checkpoint.serde.types import TASKS
from langgraph.types import Command

from converge_ledger import AsyncLedger, Ledger
from converge_ledger._adapters.erase import ERASURE_KEY
from converge_ledger.langgraph import LedgerSaver, UnreadableThreadError
from saver import graphs
from saver.graphs import checkpoint_with, on
from saver.pruning import NewSaver, chat, live_entries, long, put, texts_of


@pytest.fixture
def new(url: str, prefix: str) -> NewSaver:
    return lambda: LedgerSaver(url, prefix=prefix)


def test_an_idle_thread_keeps_its_state_and_a_second_prune_adds_nothing(
    new: NewSaver, ledger: Ledger, prefix: str
) -> None:
    warm = new()
    texts = chat(warm, 5)
    newest = new().get_tuple(on("t"))
    new().prune(["t", "unknown"])
    assert list(new().list(on("t"))) == [newest]
    kept = live_entries(ledger, warm)
    kinds = [entry.key.split(":")[0] for entry in kept if not entry.key.startswith("value:")]
    assert kinds == ["id", "checkpoint", "pruned-steps"]
    assert sum(len(entry.json()) for entry in kept if entry.key.startswith("value:")) == len(texts)

    last = ledger.last(warm.context_of("t"), limit=1)
    new().prune(["t"])
    assert ledger.last(warm.context_of("t"), limit=1) == last
    assert [each.context for each in ledger.list(prefix=prefix)] == [warm.context_of("t")]

    for saver in (warm, new()):
        texts += chat(saver, 1)
        saver.prune(["t"])
        assert texts_of(new()) == texts


async def test_erased_words_leave_search(new: NewSaver, ledger: Ledger, prefix: str) -> None:
    put(new(), "1", said=long("walrus"))
    put(new(), "2", said=long("heron"))
    assert ledger.search("walrus", prefix=prefix).hits
    await new().aprune(["t"])
    assert not ledger.search("walrus", prefix=prefix).hits
    assert ledger.search("heron", prefix=prefix).hits


def test_parts_are_freed_unless_they_are_needed_or_foreign(new: NewSaver, ledger: Ledger) -> None:
    old, kept, foreign = (bytes([at]) * 4_300_000 for at in (0xFD, 0xFE, 0xFF))
    saver = new()
    context = saver.context_of("t")
    put(saver, "1", file=old)
    attachment = ledger.put(context, "attachment", foreign)
    put(saver, "2", file=kept)
    saver.prune(["t"])
    assert sum(len(entry.payload) for entry in live_entries(ledger, saver)) < 8_610_000
    assert (new().get(on("t")) or {})["channel_values"] == {"file": kept}
    assert ledger.read(context, attachment.sequence) == foreign


def test_entries_whose_checkpoint_may_still_come_stay_for_a_time(
    new: NewSaver, ledger: Ledger, monkeypatch: pytest.MonkeyPatch
) -> None:
    saver = new()
    put(saver, "1")
    saver.put_writes(on("t", checkpoint_id="2"), [("said", "early")], "task")
    ledger.append(saver.context_of("t"), "value::said:0", [])
    ledger.append(saver.context_of("t"), "parts:0", "part", metadata={"part": "1"})
    saver.prune(["t"])
    assert [entry.key for entry in live_entries(ledger, saver)[2:]] == ["write::2", "value::said:0", "parts:0"]
    monkeypatch.setattr("converge_ledger.langgraph._prune.ABANDONED_AFTER", timedelta(hours=-1))
    saver.prune(["t"])
    assert [entry.key for entry in live_entries(ledger, saver)[2:]] == ["write::2", "pruned-steps"]


def test_a_checkpoint_of_format_3_keeps_what_was_sent_to_nodes(new: NewSaver, ledger: Ledger) -> None:
    saver = new()
    first = put(saver, "1")
    saver.put_writes(first, [(TASKS, "sent")], "task")
    saver.put(first, {**checkpoint_with(), "id": "2", "v": 3}, {}, {})
    saver.prune(["t"])
    assert [entry.key for entry in live_entries(ledger, saver)] == ["write::1", "id::2", "checkpoint:"]


@pytest.mark.parametrize(
    ("name", "namespaces", "log"),
    [("nested", 2, ["first by before", "answer yes"]), ("parallel", 1, ["answer yes", "beside by before"])],
)
def test_a_thread_at_an_interrupt_resumes(new: NewSaver, name: str, namespaces: int, log: list[str]) -> None:
    graph = getattr(graphs, name)
    graph(new(), "before").invoke({"log": []}, on("t"))
    state = graph(new(), "").get_state(on("t"), subgraphs=True)
    new().prune(["t"])
    assert len(list(new().list(on("t")))) == namespaces
    assert graph(new(), "").get_state(on("t"), subgraphs=True) == state
    assert graph(new(), "after").invoke(Command(resume="yes"), on("t")) == {"log": log}


@pytest.mark.parametrize("durability", ["async", "exit"])
def test_a_delta_channel_keeps_its_values(new: NewSaver, durability: str) -> None:
    # An earlier use of the id leaves a record that is not of a prune.
    chat(new(), 1)
    new().delete_thread("t")
    log: list[str] = []
    counts = []
    for turn in range(6):
        log += [f"asked {turn}", f"noted {turn}"]
        graphs.delta(new(), log[-1]).invoke({"log": [log[-2]]}, on("t"), durability=durability)
        new().prune(["t"])
        assert graphs.delta(new(), "").get_state(on("t")).values == {"log": log}
        counts.append(len(list(new().list(on("t")))))
    assert counts[2] < counts[1]


@pytest.mark.parametrize(("node", "values"), [("note", {"log": ["edit"]}), ("__copy__", None), ("__end__", None)])
def test_a_delta_channel_keeps_its_values_after_an_update(new: NewSaver, node: str, values: Any) -> None:
    graph = graphs.delta(new(), "noted")
    for _ in range(3):
        graph.invoke({"log": ["asked"]}, on("t"))
    graph.update_state(on("t"), values, node)
    new().prune(["t"])
    log = ["asked", "noted"] * 3 + (values["log"] if values else [])
    assert graphs.delta(new(), "").get_state(on("t")).values == {"log": log}


def test_a_delta_channel_does_not_read_the_records_of_earlier_prunes(new: NewSaver, url: str, prefix: str) -> None:
    records = []

    class Counting(AsyncLedger):
        async def get(self, *given: Any, **options: Any) -> Any:
            async for entry in super().get(*given, **options):
                if options.get("key") == ERASURE_KEY:
                    records.append(entry)
                yield entry

    saver = new()
    for checkpoint_id in "1234":
        put(saver, checkpoint_id)
        saver.prune(["t"])
    put(saver, "5", log=["a"])
    config = put(saver, "6", "5")
    history = LedgerSaver(Counting(url), prefix=prefix).get_delta_channel_history(config=config, channels=["log"])
    assert history == {"log": {"seed": ["a"], "writes": []}}
    assert len(records) <= 3


def test_a_thread_whose_newest_checkpoint_has_an_erased_value_is_left_alone(new: NewSaver, ledger: Ledger) -> None:
    saver = new()
    chat(saver, 2)
    value = [entry for entry in live_entries(ledger, saver) if entry.key.startswith("value:")][-1]
    ledger.erase(saver.context_of("t"), value.sequence)
    before = live_entries(ledger, saver)
    with pytest.raises(UnreadableThreadError, match=f"needs the entry {value.key}"):
        saver.prune(["t"])
    assert live_entries(ledger, saver) == before


def test_bad_input_erases_nothing(new: NewSaver) -> None:
    saver = new()
    chat(saver, 1)
    with pytest.raises(TypeError, match="thread_ids is of type str: give a list"):
        saver.prune("t")
    with pytest.raises(ValueError, match="strategy is 'all': give"):
        saver.prune(["t"], strategy="all")
    with pytest.raises((TypeError, ValueError), match="thread_id is empty"):
        saver.prune(["t", ""], strategy="delete")
    assert len(list(saver.list(on("t")))) == 3
