"""Tasks, event loops, threads, forks, cancellation and notebooks."""

import asyncio
import contextlib
import multiprocessing
import os
import pickle
import socket
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from converge_ledger import AsyncLedger, Ledger, LedgerError
from support.fake_peer import Request, Response, fake_peer, forward
from support.waiting import PATIENCE, eventually


async def test_appends_of_one_turn_share_requests_but_not_answers(url: str, prefix: str) -> None:
    with fake_peer(lambda request: forward(url, request)) as peer:
        ledger = AsyncLedger(peer.url)
        calls = [ledger.append(f"{prefix}{at}", "" if at == 7 else "k", "x" * 1000) for at in range(200)]
        answers = await asyncio.gather(*calls, return_exceptions=True)
    refused = answers.pop(7)
    assert (type(refused), refused.reason) == (LedgerError, "KEY_MISSING")
    assert [(each.context, each.sequence) for each in answers] == [(f"{prefix}{at}", 1) for at in range(200) if at != 7]
    assert peer.methods == ["AppendMany"] * 4


async def test_appends_go_singly_if_a_proxy_refuses_append_many(url: str, prefix: str) -> None:
    def proxy(request: Request) -> Response:
        return Response(status=404) if request.method == "AppendMany" else forward(url, request)

    with fake_peer(proxy) as peer:
        ledger = AsyncLedger(peer.url)
        for _ in range(2):
            await asyncio.gather(*(ledger.append(prefix, "k", at) for at in range(3)))
    assert peer.methods == ["AppendMany", *["Append"] * 6]


@pytest.mark.skipif(not os.path.isdir("/proc/self/fd"), reason="needs /proc")
async def test_many_tasks_need_few_connections(async_ledger: AsyncLedger, prefix: str) -> None:
    def descriptors() -> int:
        return len(os.listdir("/proc/self/fd"))

    async def read() -> int:
        await async_ledger.last(prefix)
        return descriptors()

    before = descriptors()
    assert max(await asyncio.gather(*(read() for _ in range(200)))) <= before + 32
    async_ledger.close()
    assert descriptors() <= before


async def test_a_cancelled_call_leaves_no_answer_for_the_next(url: str, prefix: str) -> None:
    release = threading.Event()

    def hold(request: Request) -> Response:
        if b"held" in request.body:
            release.wait(PATIENCE)
        return forward(url, request)

    with fake_peer(hold) as peer:
        ledger = AsyncLedger(peer.url)
        await ledger.append(prefix, "k", "answer")
        read = asyncio.create_task(ledger.last(prefix + "held"))
        appends = [asyncio.create_task(ledger.append(f"{prefix}held{at}", "k", at)) for at in range(3)]
        await eventually(lambda: len(peer.requests) == 3, "the requests have arrived")
        for task in (read, appends[0]):
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task
        release.set()
        assert [entry.text() for entry in await ledger.last(prefix)] == ["answer"]
        assert [(await task).context[-1] for task in appends[1:]] == ["1", "2"]


async def test_a_shared_request_ends_when_all_its_callers_have_left() -> None:
    loop = asyncio.get_running_loop()
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.setblocking(False)
        ledger = AsyncLedger(f"127.0.0.1:{silent.getsockname()[1]}")
        appends = asyncio.gather(ledger.append("c", "k", 1), ledger.append("c", "k", 2), return_exceptions=True)
        with (await loop.sock_accept(silent))[0] as connection:
            assert b"AppendMany" in await loop.sock_recv(connection, 65536)
            appends.cancel()
            await asyncio.wait([appends])
            assert await asyncio.wait_for(loop.sock_recv(connection, 65536), PATIENCE) == b""


def test_a_blocking_iterator_outlasts_the_loop_in_which_it_began(ledger: Ledger, prefix: str) -> None:
    for number in range(3):
        ledger.append(prefix, "k", number)
    entries = ledger.get(prefix)

    async def begin() -> None:
        next(entries)

    asyncio.run(begin())
    assert [entry.json() for entry in entries] == [1, 2]


async def test_cancellation_at_any_step_ends_the_call(url: str, prefix: str) -> None:
    ledger = AsyncLedger(url)
    await ledger.append(prefix, "k", "only")
    for steps in range(40):
        if steps % 2:
            ledger.close()
        task = asyncio.create_task(anext(ledger.watch(prefix, after="now")))
        for _ in range(steps):
            await asyncio.sleep(0)
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task
        assert [entry.text() for entry in await ledger.last(prefix)] == ["only"]


def test_one_client_serves_threads_and_their_event_loops(ledger: Ledger, prefix: str) -> None:
    def work(name: int) -> list[int]:
        context = f"{prefix}{name}"

        async def append_two(first: int) -> None:
            await asyncio.gather(*(ledger.aio.append(context, "k", first + each) for each in (0, 1)))

        for first in range(0, 15, 3):
            ledger.append(context, "k", first)
            asyncio.run(append_two(first + 1))
        return [entry.json() for entry in ledger.get(context)]

    with ThreadPoolExecutor(8) as threads:
        assert list(threads.map(work, range(8))) == [list(range(15))] * 8


async def test_the_blocking_client_works_in_a_running_loop_as_in_a_notebook(ledger: Ledger, prefix: str) -> None:
    waiting = asyncio.create_task(anext(ledger.aio.watch(prefix)))
    await asyncio.sleep(0)
    ledger.append(prefix, "k", "hello")
    assert next(ledger.watch(prefix)).text() == (await waiting).text() == "hello"


def test_a_blocking_handler_may_run_an_event_loop(ledger: Ledger, prefix: str) -> None:
    async def echo() -> None:
        waiting = asyncio.create_task(anext(ledger.aio.watch(prefix + "out")))
        await asyncio.sleep(0)
        await ledger.aio.append(prefix + "out", "k", "echo")
        await waiting

    ledger.append(prefix + "in", "k", 1)
    ledger.consume(prefix, lambda entry: asyncio.run(echo()), prefix=prefix + "in", until_caught_up=True)
    assert len(ledger.last(prefix + "out")) == 1


@pytest.mark.skipif(not hasattr(os, "fork"), reason="needs fork")
@pytest.mark.filterwarnings("ignore:.*fork")
def test_forked_children_share_neither_connections_nor_keys(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix, "k", "first")
    with contextlib.closing(ledger.watch(prefix)) as watch:
        next(watch)

        def work() -> None:
            for _ in range(20):
                ledger.append(prefix, "k", "same")
            assert [next(watch).sequence for _ in range(60)] == list(range(2, 62))
            ledger.close()

        children = [multiprocessing.get_context("fork").Process(target=work) for _ in range(2)]
        for child in children:
            child.start()
        for _ in range(20):
            ledger.append(prefix, "k", "same")
        for child in children:
            child.join()
        assert [child.exitcode for child in children] == [0, 0]
        assert [next(watch).sequence for _ in range(60)] == list(range(2, 62))


def test_a_client_can_be_sent_to_another_process(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix, "k", 1)
    assert pickle.loads(pickle.dumps(ledger)).append(prefix, "k", 2).sequence == 2
