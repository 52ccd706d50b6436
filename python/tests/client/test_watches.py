"""Watches and consumers."""

import asyncio
import itertools
import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from converge_ledger import AsyncLedger, FollowedEntry, Ledger, LedgerError, NewEntry, Notice
from converge_ledger._wire.schemas import GET
from support.fake_peer import binary, fake_peer, stream
from support.server import Server
from support.waiting import eventually, until


def test_a_watch_begins_where_it_is_told(ledger: Ledger, prefix: str) -> None:
    receipts = ledger.append_batch(prefix, [NewEntry(key, 0) for key in "abab"])
    assert [each.sequence for each in itertools.islice(ledger.watch(prefix, key="b"), 2)] == [2, 4]
    assert next(ledger.watch(prefix, after=2)).sequence == next(ledger.watch(prefix, after=receipts[1])).sequence == 3
    assert next(ledger.watch(prefix, after="now", on_notice=lambda _: ledger.append(prefix, "k", 0))).sequence == 5
    with pytest.raises(LedgerError) as caught:
        next(ledger.watch(prefix, after=99))
    assert caught.value.reason == "SEQUENCE_ABOVE_HEAD"


async def test_watch_all_continues_at_a_cursor(async_ledger: AsyncLedger, prefix: str) -> None:
    for name in "ab":
        await async_ledger.append(prefix + name, "k", 0)
    first = await anext(async_ledger.watch_all(prefix))
    second = await anext(async_ledger.watch_all(prefix, after=first.cursor))
    later = async_ledger.watch_all(prefix, after="now", on_notice=lambda _: async_ledger.append(prefix + "c", "k", 0))
    assert [each.context[-1] for each in (first, second, await anext(later))] == list("abc")


def test_a_restore_is_a_reset_and_the_new_history_follows(start_server: Callable[..., Server], tmp_path: Path) -> None:
    server = start_server()
    ledger = Ledger(server.url)
    ledger.append("c", "k", "kept")
    server.stop()
    shutil.copytree(server.directory, tmp_path / "copy")
    server.start()
    ledger.append("c", "k", "lost")
    notices: list[Notice] = []
    watch = ledger.watch("c", on_notice=notices.append)
    assert [next(watch).text() for _ in range(2)] == ["kept", "lost"]
    server.kill()
    shutil.rmtree(server.directory)
    shutil.copytree(tmp_path / "copy", server.directory)
    server.start()
    ledger.append("c", "k", "new")
    again = list(itertools.takewhile(lambda entry: entry.text() != "new", watch))
    [reset] = [notice for notice in notices if notice.kind == "reset"]
    assert [entry.sequence for entry in again] == list(range(reset.sequence + 1, 2))


def test_close_ends_watches_that_have_not_begun(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix, "k", 0)
    watches = [ledger.watch(prefix), ledger.watch_all(prefix)]
    ledger.close()
    assert [next(watch, None) for watch in watches] == [None, None]
    assert next(ledger.watch(prefix)).sequence == 1


def test_now_is_not_taken_again_after_a_broken_connection() -> None:
    token = binary(GET, {"entries": [{"sequence": 4}], "resumeToken": b"token"})
    answers = iter([stream({"caughtUp": {"latestSequence": "4"}}), token, stream({"entry": {"sequence": "5"}})])
    with fake_peer(lambda request: next(answers)) as peer:
        assert next(Ledger(peer.url).watch("c", after="now")).sequence == 5
    assert peer.requests[2].json()["resumeToken"] == "dG9rZW4="


def test_an_entry_that_is_left_out_on_the_way_is_noticed() -> None:
    events = stream({"entry": {"sequence": "1"}}, {"entry": {"sequence": "3"}})
    with fake_peer(lambda request: events) as peer, pytest.raises(LedgerError, match="expected entry 2, but 3"):
        list(itertools.islice(Ledger(peer.url).watch("c"), 2))


def test_unreadable_entries_end_a_watch_unless_it_takes_notices() -> None:
    failure = {"contextId": "c", "error": {"code": 15, "message": "damaged"}, "throughSequence": "2"}
    entry = {"contextId": "c", "entry": {"sequence": "3"}}
    events = stream({"events": [{"failure": failure, "cursor": "a"}, {"entry": entry, "cursor": "b"}]})
    notices: list[Notice] = []
    with fake_peer(lambda request: events) as peer:
        with pytest.raises(LedgerError, match="entries 1 to 2 of 'c' cannot be read: damaged"):
            next(Ledger(peer.url).watch_all())
        assert next(Ledger(peer.url).watch_all(on_notice=notices.append)).cursor == "b"
    assert [(notice.kind, notice.skipped, notice.cursor) for notice in notices] == [("failure", range(1, 3), "a")]


def test_a_worker_continues_with_the_entry_that_failed(ledger: Ledger, prefix: str) -> None:
    ledger.append_batch(prefix, [NewEntry("k", number) for number in range(5)])
    seen: list[int] = []

    def fail_once(entry: FollowedEntry) -> None:
        seen.append(entry.json())
        if seen == [0, 1, 2]:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        ledger.consume(prefix, fail_once, prefix=prefix, save_after=3600)
    assert ledger.get_consumer(prefix).lag.entries == 3
    for _ in range(2):
        ledger.consume(prefix, fail_once, prefix=prefix, until_caught_up=True)
    assert seen == [0, 1, 2, 2, 3, 4]
    with pytest.raises(LedgerError, match="prefix"):
        ledger.consume(prefix, fail_once, prefix="other/")
    assert prefix in [consumer.name for consumer in ledger.list_consumers()]
    assert [ledger.delete_consumer(prefix) for _ in range(2)] == [True, False]


def test_a_worker_with_a_key_is_told_of_erased_entries(
    ledger: Ledger, prefix: str, caplog: pytest.LogCaptureFixture
) -> None:
    ledger.append_batch(prefix, [NewEntry("k", number) for number in range(4)])
    ledger.erase(prefix, range(1, 3))
    ledger.erase(prefix, range(4, 5))
    seen: list[FollowedEntry] = []
    notices: list[Notice] = []
    ledger.consume(prefix, seen.append, prefix=prefix, key="k", until_caught_up=True, on_erased=notices.append)
    assert [each.erased for each in notices] == [range(1, 3), range(4, 5)]
    notices.clear()
    ledger.consume(prefix + "2", seen.append, prefix=prefix, key="k", until_caught_up=True, on_notice=notices.append)
    assert [each.kind for each in notices] == ["caught-up"]
    assert [entry.sequence for entry in seen] == [3, 3]
    assert "entries 1 to 2" in caplog.text
    assert caplog.text.count("may have had the key") == 1


def test_a_worker_saves_after_so_many_entries(ledger: Ledger, prefix: str) -> None:
    ledger.append_batch(prefix, [NewEntry("k", 0)] * 5)
    lags: list[int] = []
    options = {"prefix": prefix, "until_caught_up": True, "save_after": 3600, "save_after_entries": 2}
    ledger.consume(prefix, lambda entry: lags.append(ledger.get_consumer(prefix).lag.entries), **options)
    assert lags[0] == 5
    assert all(lag <= 5 - handled + 1 for handled, lag in enumerate(lags))


def test_a_quiet_worker_saves_and_close_ends_it(ledger: Ledger, prefix: str) -> None:
    ledger.save_consumer(prefix, "now", prefix=prefix)
    seen: list[FollowedEntry] = []
    with ThreadPoolExecutor(1) as threads:
        worker = threads.submit(ledger.consume, prefix, seen.append, prefix=prefix, save_after=0.2)
        try:
            ledger.append(prefix, "k", 0)
            until(lambda: seen and ledger.get_consumer(prefix).lag.entries == 0, "the position is saved")
        finally:
            ledger.close()
        assert worker.result() is None


async def test_a_cancelled_worker_saves_the_entries_that_were_finished(async_ledger: AsyncLedger, prefix: str) -> None:
    await async_ledger.append_batch(prefix, [NewEntry("k", number) for number in range(3)])
    begun: list[int] = []

    async def handle(entry: FollowedEntry) -> None:
        begun.append(entry.json())
        if entry.json() == 2:
            await asyncio.Event().wait()

    worker = asyncio.create_task(async_ledger.consume(prefix, handle, prefix=prefix, save_after=3600))
    await eventually(lambda: len(begun) == 3, "the last handler runs")
    worker.cancel()
    with pytest.raises(asyncio.CancelledError):
        await worker
    assert (await async_ledger.get_consumer(prefix)).lag.entries == 1


def test_the_blocking_client_refuses_an_async_handler(ledger: Ledger, prefix: str) -> None:
    async def handle(entry: FollowedEntry) -> None:
        pass

    ledger.append(prefix, "k", 0)
    with pytest.raises(TypeError, match="use AsyncLedger"):
        ledger.consume(prefix, handle, prefix=prefix)
    assert ledger.get_consumer(prefix).lag.entries == 1
