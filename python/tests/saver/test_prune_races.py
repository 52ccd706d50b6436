"""A prune that breaks off, or meets other calls on its thread."""

import dataclasses
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from typing import Any

import pytest

from converge_ledger import AsyncLedger, Erasure, Ledger, LedgerError, PendingNode
from converge_ledger.langgraph import LedgerSaver
from saver.graphs import on
from saver.pruning import NewSaver, chat, live_entries, long, put, texts_of

Prune = Callable[[Callable[[int], object]], None]
"""Prunes the thread, and calls a function before each erasure with the number of that erasure from 0."""


class KilledError(Exception):
    pass


@pytest.fixture
def new(url: str, prefix: str) -> NewSaver:
    return lambda: LedgerSaver(url, prefix=prefix)


@pytest.fixture
def prune(url: str, prefix: str) -> Prune:
    def run(before: Callable[[int], object]) -> None:
        numbers = count()

        class Interrupted(AsyncLedger):
            async def erase(self, *given: Any, **options: Any) -> Erasure:
                before(next(numbers))
                return await super().erase(*given, **options)

        LedgerSaver(Interrupted(url), prefix=prefix).prune(["t"])

    return run


def is_finished_in_two_erasures(prune: Prune) -> bool:
    def kill(number: int) -> None:
        if number == 2:
            raise KilledError

    try:
        prune(kill)
    except KilledError:
        return False
    return True


def test_a_killed_prune_leaves_whole_checkpoints_and_the_next_finishes(
    new: NewSaver, prune: Prune, ledger: Ledger
) -> None:
    texts = chat(new(), 5)
    whole = [each.checkpoint for each in new().list(on("t"))]
    kills = 0
    while not is_finished_in_two_erasures(prune):
        kills += 1
        assert texts_of(new()) == texts
        assert all(each.checkpoint in whole for each in new().list(on("t")))
    assert kills > 0
    assert len([entry for entry in live_entries(ledger, new()) if not entry.key.startswith("value:")]) == 3


def test_a_killed_prune_does_not_make_an_overtaken_checkpoint_the_newest(
    new: NewSaver, prune: Prune, ledger: Ledger
) -> None:
    slow = new()
    put(slow, "1")
    put(new(), "9")
    ledger.append(slow.context_of("t"), "note", "splits the range")
    for checkpoint_id in range(21, 29):
        put(slow, str(checkpoint_id))
    assert not is_finished_in_two_erasures(prune)
    assert (new().get(on("t")) or {})["id"] == "28"


def test_a_turn_before_each_erasure_is_kept(new: NewSaver, prune: Prune) -> None:
    warm = new()
    texts = chat(warm, 5)
    prune(lambda number: texts.extend(chat(new() if number % 2 else warm, 1)))
    assert len(texts) > 14
    assert texts_of(new()) == texts


@pytest.mark.parametrize("moment", [0, 1, None])
def test_a_branch_from_an_old_checkpoint_is_whole(new: NewSaver, prune: Prune, moment: int | None) -> None:
    saver = new()
    for checkpoint_id in "123":
        put(saver, checkpoint_id, said=long(checkpoint_id))
    prune(lambda number: number == moment and put(saver, "4", "2", said=long("2")))
    if moment is None:
        put(saver, "4", "2", said=long("2"))
    assert (new().get(on("t")) or {})["channel_values"] == {"said": long("2")}


def test_a_thread_that_is_deleted_meanwhile_stays_deleted(
    new: NewSaver, prune: Prune, ledger: Ledger, prefix: str
) -> None:
    chat(new(), 2)
    prune(lambda number: number == 0 and new().prune(["t"], strategy="delete"))
    assert list(ledger.list(prefix=prefix)) == []


def test_other_prunes_may_erase_the_checkpoint_to_keep_any_number_of_times(
    new: NewSaver, url: str, prefix: str
) -> None:
    class Overtaken(AsyncLedger):
        async def last(self, *given: Any, **options: Any) -> Any:
            if len(ids) < 9:
                ids.append(str(len(ids) + 1))
                put(other, ids[-1], ids[-2], said=long(ids[-1]))
                other.prune(["t"])
            return await super().last(*given, **options)

    other, ids = new(), ["1"]
    put(other, "1")
    LedgerSaver(Overtaken(url), prefix=prefix).prune(["t"])
    assert (new().get(on("t")) or {})["channel_values"] == {"said": long("9")}


def test_two_prunes_and_a_running_graph_lose_nothing(new: NewSaver) -> None:
    def prune_while_running() -> None:
        while not running.done():
            new().prune(["t"])

    with ThreadPoolExecutor() as pool:
        running = pool.submit(chat, new(), 4)
        other = pool.submit(prune_while_running)
        prune_while_running()
        other.result()
    assert texts_of(new()) == running.result()


def test_an_erasure_that_a_node_has_not_confirmed_is_reported_at_the_end(new: NewSaver, url: str, prefix: str) -> None:
    class Unconfirmed(AsyncLedger):
        async def erase(self, *given: Any, **options: Any) -> Erasure:
            erasure = await super().erase(*given, **options)
            return dataclasses.replace(erasure, pending=[PendingNode("n-1", "no answer")])

    chat(new(), 1)
    with pytest.raises(LedgerError, match=r"not confirmed for .* on n-1 \(no answer\)"):
        LedgerSaver(Unconfirmed(url), prefix=prefix).prune(["t"])
    assert len(list(new().list(on("t")))) == 1
