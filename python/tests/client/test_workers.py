"""Workers with several handlers, shares and resets."""

import asyncio
import subprocess
import sys
import threading
import time
import zlib

import pytest

from converge_ledger import AsyncLedger, FollowedEntry, Ledger, LedgerError, Notice
from converge_ledger._client import consumer_position, worker_run
from converge_ledger._client.handler_window import HandlerWindow, Slot
from support.waiting import PATIENCE, eventually, until


def add(ledger: Ledger, prefix: str, payloads: str) -> None:
    """Appends each payload to the context that its first letter names."""
    for payload in payloads.split():
        ledger.append(prefix + payload[0], "k", payload)


def add_with_a_cause(ledger: Ledger, prefix: str) -> None:
    add(ledger, prefix, "a1 b1 b2")
    ledger.append(f"{prefix}c", "k", "c1", causes=[f"{prefix}b@1"])
    add(ledger, prefix, "d1 a2")


def first_waiting(ledger: Ledger, name: str) -> str:
    lag = ledger.get_consumer(name).lag
    assert lag is not None
    return lag.first


def test_a_slow_thread_holds_up_its_context_its_effects_and_the_position(ledger: Ledger, prefix: str) -> None:
    add_with_a_cause(ledger, prefix)
    done: list[str] = []

    def handle(entry: FollowedEntry) -> None:
        if entry.text() == "b1":
            until(lambda: len(done) == 3 and first_waiting(ledger, prefix) == f"{prefix}b@1", "the others are handled")
        done.append(entry.text())

    ledger.consume(prefix, handle, prefix=f"{prefix}*", concurrency=2, save_after=0.01, until_caught_up=True)
    assert (done[:4], sorted(done[4:]), first_waiting(ledger, prefix)) == (["a1", "d1", "a2", "b1"], ["b2", "c1"], "")


async def test_a_slow_task_holds_up_no_more(ledger: Ledger, async_ledger: AsyncLedger, prefix: str) -> None:
    add_with_a_cause(ledger, prefix)
    done: list[str] = []

    async def handle(entry: FollowedEntry) -> None:
        if entry.text() == "b1":
            await eventually(lambda: len(done) == 3, "the others are handled")
        done.append(entry.text())

    await async_ledger.consume(prefix, handle, prefix=prefix, concurrency=2, until_caught_up=True)
    assert done == ["a1", "d1", "a2", "b1", "b2", "c1"]


def test_a_thread_that_pauses_between_two_handlers_does_not_end_the_worker_early(
    ledger: Ledger, prefix: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    finish = HandlerWindow.finish

    def finish_slowly(window: HandlerWindow, slot: Slot, entry: FollowedEntry) -> None:
        finish(window, slot, entry)
        time.sleep(0.1)

    monkeypatch.setattr(HandlerWindow, "finish", finish_slowly)
    # The reader then looks often whether handlers run.
    monkeypatch.setattr(worker_run, "_HELD_UP_SECONDS", 0.01)
    add(ledger, prefix, "a1 a2 a3 a4")
    done: list[str] = []

    def handle(entry: FollowedEntry) -> None:
        time.sleep(0.1)
        done.append(entry.text())

    ledger.consume(prefix, handle, prefix=prefix, concurrency=2, save_after=0.01, until_caught_up=True)
    assert done == ["a1", "a2", "a3", "a4"]


async def test_a_cancellation_ends_all_handlers(ledger: Ledger, async_ledger: AsyncLedger, prefix: str) -> None:
    add(ledger, prefix, "a1 b1 c1")
    running: set[str] = set()

    async def handle(entry: FollowedEntry) -> None:
        running.add(entry.text())
        try:
            await asyncio.sleep(0 if entry.text() == "a1" else 3600)
        finally:
            running.remove(entry.text())

    worker = asyncio.create_task(async_ledger.consume(prefix, handle, prefix=prefix, concurrency=4))
    await eventually(lambda: running == {"b1", "c1"}, "the slow handlers run")
    worker.cancel()
    with pytest.raises(asyncio.CancelledError):
        await worker
    assert (running, first_waiting(ledger, prefix)) == (set(), f"{prefix}b@1")


def test_one_handler_runs_in_the_callers_thread_while_a_timer_saves(ledger: Ledger, prefix: str) -> None:
    add(ledger, prefix, "a1 a2")
    threads: list[threading.Thread] = []

    def handle(entry: FollowedEntry) -> None:
        threads.append(threading.current_thread())
        until(lambda: first_waiting(ledger, prefix) == f"{prefix}a@{entry.sequence}", "the entry before is saved")

    ledger.consume(prefix, handle, prefix=prefix, save_after=0.01, until_caught_up=True)
    assert threads == [threading.current_thread()] * 2


@pytest.mark.parametrize("concurrency", [1, 4])
def test_a_failing_entry_is_named_and_can_be_passed(ledger: Ledger, prefix: str, concurrency: int) -> None:
    add(ledger, prefix, "a1 a2 b1 b2")
    done: list[str] = []

    def handle(entry: FollowedEntry) -> None:
        if entry.text() == "b1":
            raise ValueError("no stock")
        done.append(entry.text())

    with pytest.raises(ValueError, match=f"no stock\nin the handler of entry {prefix}b@1"):
        ledger.consume(prefix, handle, prefix=prefix, concurrency=concurrency)
    ledger.save_consumer(prefix, first_waiting(ledger, prefix), prefix=prefix)
    ledger.consume(prefix, handle, prefix=prefix, concurrency=concurrency, until_caught_up=True)
    assert done == ["a1", "a2", "b2"]


def test_a_running_worker_follows_a_reset(ledger: Ledger, prefix: str) -> None:
    add(ledger, prefix, "a1 a2")
    seen: list[str] = []

    def handle(entry: FollowedEntry) -> None:
        seen.append(entry.text())
        if len(seen) == 2:
            ledger.save_consumer(prefix, "", prefix=prefix)

    def note(notice: Notice) -> None:
        if notice.kind == "replay":
            seen.append(notice.kind)

    ledger.consume(prefix, handle, prefix=prefix, on_notice=note, until_caught_up=True)
    assert seen == ["a1", "a2", "replay", "a1", "a2"]


def test_a_deleted_consumer_ends_its_worker(ledger: Ledger, prefix: str) -> None:
    ledger.save_consumer(prefix, "now", prefix=prefix)
    add(ledger, prefix, "a1")
    with pytest.raises(LedgerError, match="was deleted"):
        ledger.consume(prefix, lambda _: ledger.delete_consumer(prefix), prefix=prefix, save_after=0.01)


def test_shares_divide_the_contexts_and_their_number_can_change(ledger: Ledger, prefix: str) -> None:
    for count in 2, 3:
        payloads = [f"{letter}{count}" for letter in "abcdefgh"]
        add(ledger, prefix, " ".join(payloads))
        for index in range(count):
            seen: list[FollowedEntry] = []
            ledger.consume(prefix, seen.append, prefix=prefix, share=(index, count), until_caught_up=True)
            expected = [each for each in payloads if zlib.crc32(f"{prefix}{each[0]}".encode()) % count == index]
            assert [entry.text() for entry in seen] == expected
    with pytest.raises(ValueError, match="the index of share is 3"):
        ledger.consume(prefix, print, share=(3, 3))


@pytest.mark.parametrize("concurrency", [1, 4])
@pytest.mark.parametrize("is_daemon", [True, False])
def test_a_worker_thread_ends_with_the_program_or_outlives_it_as_it_was_told(
    ledger: Ledger, url: str, prefix: str, concurrency: int, is_daemon: bool
) -> None:
    add(ledger, prefix, "a1 b1")
    program = f"""
import threading
from converge_ledger import Ledger

def work():
    if not {is_daemon}:
        threading.main_thread().join()
    options = dict(prefix={prefix!r}, concurrency={concurrency}, until_caught_up=not {is_daemon})
    Ledger({url!r}).consume({prefix!r}, lambda _: handled.set(), **options)
    print("caught up")

handled = threading.Event()
threading.Thread(target=work, daemon={is_daemon}).start()
if {is_daemon}:
    handled.wait()
"""
    command = [sys.executable, "-c", program]
    ended = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=True)
    assert (ended.stdout, ended.stderr) == ("" if is_daemon else "caught up\n", "")


def test_an_error_that_is_false_ends_the_worker_too(ledger: Ledger, prefix: str) -> None:
    class NoFindingsError(Exception):
        def __len__(self) -> int:
            return 0

    def handle(_: FollowedEntry) -> None:
        raise NoFindingsError

    add(ledger, prefix, "a1")
    with pytest.raises(NoFindingsError):
        ledger.consume(prefix, handle, prefix=prefix, until_caught_up=True)


def test_a_warning_names_the_entry_behind_which_the_window_is_full(
    ledger: Ledger, prefix: str, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(worker_run, "_HELD_UP_SECONDS", 0.5)
    monkeypatch.setattr(consumer_position, "_POLL_SECONDS", 0.02)
    add(ledger, prefix, "a1 a2 a3")

    def handle(_: FollowedEntry) -> None:
        until(lambda: f"until entry {prefix}a@1 is handled" in caplog.text, "the warning is logged")

    ledger.consume(prefix, handle, prefix=prefix, concurrency=2, save_after_entries=2, until_caught_up=True)


async def test_a_handler_that_blocks_the_event_loop_does_not_keep_the_position_from_being_saved(
    ledger: Ledger, async_ledger: AsyncLedger, prefix: str
) -> None:
    add(ledger, prefix, "a1 a2 a3")
    firsts: list[str] = []

    def handle(_: FollowedEntry) -> None:
        firsts.append(first_waiting(ledger, prefix))
        time.sleep(0.3)

    await async_ledger.consume(prefix, handle, prefix=prefix, save_after=0.01, until_caught_up=True)
    # A save that was under way may leave the position one entry behind.
    assert firsts[2] in (f"{prefix}a@2", f"{prefix}a@3")
