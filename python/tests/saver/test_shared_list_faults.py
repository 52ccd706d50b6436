"""Shared lists after restores, failures and erasures, and the limits of a read."""

import asyncio
from collections.abc import Callable
from typing import Any

import pytest

from converge_ledger import AsyncLedger, Ledger
from converge_ledger._adapters.erase import ERASURE_KEY
from converge_ledger.langgraph import LedgerSaver, UnreadableThreadError, _shared_budget
from converge_ledger.langgraph._shared_values import SHARED_TYPE
from saver.graphs import on
from saver.pruning import NewSaver, live_entries, put
from saver.test_shared_lists import OLD, copies, put_in, values_of, writes_of


class Faulty(AsyncLedger):
    suffix = ""
    """Of all contexts. Another one stands for a server that has lost its data."""
    before_check: Callable[[], Any] | None = None
    before_erasure: Callable[[], Any] | None = None

    def get(self, context: str, **options: Any) -> Any:
        if options.get("key") == ERASURE_KEY and (action := self.before_check):
            self.before_check = None
            action()
        return super().get(context + self.suffix, **options)

    async def put_batch(self, context: str, *given: Any, **options: Any) -> Any:
        return await super().put_batch(context + self.suffix, *given, **options)

    async def read(self, context: str, *given: Any, **options: Any) -> Any:
        return await super().read(context + self.suffix, *given, **options)

    async def erase(self, *given: Any, **options: Any) -> Any:
        if self.before_erasure:
            self.before_erasure()
        return await super().erase(*given, **options)


@pytest.fixture
def client(url: str) -> Faulty:
    return Faulty(url)


@pytest.fixture
def new(client: Faulty, prefix: str) -> NewSaver:
    return lambda: LedgerSaver(client, prefix=prefix)


@pytest.mark.parametrize("found_id", [None, "1", "3"])
def test_no_lost_piece_is_named_after_a_restore(new: NewSaver, client: Faulty, found_id: str | None) -> None:
    saver = new()
    put(saver, "2", log=OLD)
    client.suffix = "-restored"
    if found_id:
        new().put_writes(put(new(), found_id), [("count", 1)] * 5, "task")
        saver.get(on("t"))
    put(saver, "4", log=OLD)
    assert values_of(new()) == {"log": OLD}


@pytest.mark.parametrize("failure", [OSError, asyncio.CancelledError])
def test_no_erased_piece_is_named_after_a_failed_check(new: NewSaver, client: Faulty, failure: Any) -> None:
    def fail() -> None:
        raise failure

    saver = new()
    put(saver, "1", log=OLD)
    new().delete_thread("t")
    client.before_check = fail
    with pytest.raises(failure):
        put(saver, "2", "1", log=OLD)
    with pytest.raises(UnreadableThreadError, match="erased"):
        values_of(saver)
    put(saver, "3", "2", log=OLD)
    assert values_of(new()) == {"log": OLD}


@pytest.mark.parametrize("is_write", [True, False])
def test_a_deleted_call_is_not_repeated(new: NewSaver, client: Faulty, ledger: Ledger, is_write: bool) -> None:
    saver = new()
    config = put(saver, "1", log=OLD)
    put_in(new(), "other")
    client.before_check = lambda: new().delete_thread("t")
    if is_write:
        saver.put_writes(config, [("log", OLD)], "task")
    else:
        put(saver, "2", "1", log=OLD)
    assert live_entries(ledger, saver) == []


@pytest.mark.parametrize("strategy", ["keep_latest", "delete"])
def test_erased_pieces_leave_the_memory(new: NewSaver, client: Faulty, ledger: Ledger, strategy: str) -> None:
    saver = new()
    config = put(saver, "1", log=OLD)
    put(saver, "2", "1")
    (piece,) = copies(ledger, saver)
    client.before_erasure = lambda: saver.get(config)
    saver.prune(["t"], strategy=strategy)
    assert saver._values.pieces.get(saver.context_of("t"), piece.key) is None


def test_writers_stay_within_the_limit_of_a_read(new: NewSaver, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_shared_budget, "SHARED_BYTES_MAX", 5000)
    monkeypatch.setattr(_shared_budget, "READ_BYTES_MAX", 5000)
    items = ["a" * 2000]
    config = put(new(), "1", log=items)
    for task in "aaabcd":
        saver = new()
        saver.get(config)
        saver.put_writes(config, [("log", items)], task)
    assert writes_of(new()) == [items] * 4
    monkeypatch.setattr(_shared_budget, "READ_BYTES_MAX", 3000)
    with pytest.raises(UnreadableThreadError, match="more than 3000 bytes"):
        writes_of(new())


@pytest.mark.parametrize(("task", "call"), [("done", "a/1"), ("other", "a/2")])
def test_a_malformed_write_that_does_not_count_stops_nothing(
    new: NewSaver, ledger: Ledger, task: str, call: str
) -> None:
    new().put_writes(put(new(), "1"), [("log", 1)], "done")
    metadata = {"type": SHARED_TYPE, "task": task, "idx": "0", "channel": "log", "call": call}
    ledger.append(new().context_of("t"), "write::1", b"{}", metadata=metadata)
    new().prune(["t"])
    assert writes_of(new()) == [1]
