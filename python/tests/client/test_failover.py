"""Nodes that are frozen, or only slow."""

import asyncio
import socket
import threading
from collections.abc import Callable, Iterator
from types import SimpleNamespace

import pytest

from converge_ledger import AsyncLedger, Ledger, LedgerError
from converge_ledger._adapters.connect import connect
from converge_ledger._runtime import run_blocking
from converge_ledger._wire.failover import Failover
from converge_ledger._wire.sockets import Socket
from support.fake_peer import Request, Response, fake_peer, forward, stream
from support.waiting import PATIENCE, until


@pytest.fixture
def frozen() -> Iterator[str]:
    """As for a stopped process, the system accepts connections and nothing answers."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"


@pytest.fixture
def quick_probes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("converge_ledger._wire.failover._LONGEST_SILENCE", 0.05)


def current_url(ledger: AsyncLedger) -> str:
    return asyncio.run(ledger._transport.settings.servers.current(None))[0].url


async def append_three(ledger: AsyncLedger, context: str) -> object:
    return await asyncio.gather(*(ledger.append(context, "k", number) for number in range(3)))


CALLS: dict[str, Callable[[Ledger, str], object]] = {
    "read": lambda ledger, context: ledger.last(context),
    "async read": lambda ledger, context: asyncio.run(ledger.aio.last(context)),
    "large append": lambda ledger, context: ledger.append(context, "k", bytes(4_000_000)),
    "shared appends": lambda ledger, context: asyncio.run(append_three(ledger.aio, context)),
    "watch": lambda ledger, context: next(ledger.watch(context)),
    "scan": lambda ledger, context: list(ledger.scan(context=context)),
}


@pytest.mark.usefixtures("quick_probes")
@pytest.mark.parametrize("call", CALLS)
def test_a_call_tries_the_next_node_before_it_fails(call: str, frozen: str, url: str, prefix: str) -> None:
    Ledger(url).append(prefix, "k", 1)
    ledger = Ledger([frozen, url], retry_for=0)
    assert CALLS[call](ledger, prefix)
    assert current_url(ledger.aio) == url


@pytest.mark.usefixtures("quick_probes")
def test_a_frozen_tls_handshake_is_left(frozen: str, url: str) -> None:
    assert Ledger([frozen.replace("http", "https"), url], retry_for=0).last("none") == []


@pytest.mark.parametrize(("nodes", "timeout", "seconds"), [(1, 3, None), (2, None, 5), (3, 3, 0.5), (2, 0.1, 0.25)])
def test_each_node_gets_a_share_of_the_timeout(nodes: int, timeout: float | None, seconds: float | None) -> None:
    assert Failover(nodes, timeout).probe_after == seconds


@pytest.mark.parametrize("is_callers_own", [False, True])
@pytest.mark.parametrize("call", [AsyncLedger.last, append_three])
def test_a_timeout_under_asyncio_leaves_the_node(
    call: Callable[..., object], is_callers_own: bool, frozen: str, url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("converge_ledger._wire.transport.SHORTEST_SILENCE", 0)
    monkeypatch.setattr(Failover, "probe_after", None)
    ledger = AsyncLedger([frozen, url], timeout=None if is_callers_own else 0.1)

    def has_moved_on() -> bool:
        with pytest.raises(asyncio.TimeoutError if is_callers_own else LedgerError):
            asyncio.run(asyncio.wait_for(call(ledger, "c"), 0.1 if is_callers_own else PATIENCE))
        return current_url(ledger) == url

    # On a busy machine a call may time out before it is sent.
    until(has_moved_on, "the client has left the frozen node")


@pytest.mark.usefixtures("quick_probes")
def test_appends_that_a_frozen_node_has_stored_are_not_stored_again(url: str, ledger: Ledger, prefix: str) -> None:
    thaw = threading.Event()

    def store_and_freeze(request: Request) -> None:
        if request.method != "Check":
            forward(url, request)
        thaw.wait(PATIENCE)

    with fake_peer(store_and_freeze) as peer:
        try:
            Ledger([peer.url, url]).append(prefix, "k", 3)
            asyncio.run(append_three(AsyncLedger([peer.url, url]), prefix))
        finally:
            thaw.set()
    assert sorted(entry.json() for entry in ledger.get(prefix)) == [0, 1, 2, 3]


@pytest.mark.usefixtures("quick_probes")
@pytest.mark.parametrize("call", ["read", "async read"])
def test_a_slow_call_stays_with_a_node_that_is_alive(
    call: str, url: str, frozen: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("converge_ledger._wire.transport.probe_patience", lambda seconds, patience: patience)
    monkeypatch.setattr("converge_ledger._wire.connection.Patience.connect_seconds", lambda patience: PATIENCE)
    checks = threading.Semaphore(0)

    def answer_after_two_checks(request: Request) -> Response:
        if request.method == "Check":
            checks.release()
            return Response(status=401)
        assert all(checks.acquire(timeout=PATIENCE) for _ in range(2))
        return forward(url, request)

    with fake_peer(answer_after_two_checks) as peer:
        assert CALLS[call](Ledger([peer.url, frozen], token="secret"), "none") == []
    assert [request.method for request in peer.requests if "authorization" in request.headers] == ["Get"]


@pytest.mark.usefixtures("quick_probes")
def test_a_new_adapter_does_not_go_back_to_a_node_that_was_left(frozen: str, url: str) -> None:
    asyncio.run(connect([frozen, url]).last("none"))
    assert current_url(connect([frozen, url], token="another")) == url


def test_a_blocking_upload_that_makes_progress_still_ends_at_its_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = SimpleNamespace(now=0)

    class SlowLine(socket.socket):
        def send(self, data: bytes) -> int:
            clock.now += 1
            return 1

    monkeypatch.setattr("converge_ledger._wire.sockets.time", SimpleNamespace(monotonic=lambda: clock.now))
    with SlowLine() as line, pytest.raises(TimeoutError):
        run_blocking(Socket(line).send(bytes(100), 10))
    assert clock.now == 10


def test_a_watch_that_its_node_ends_as_unavailable_continues_at_the_next(url: str, prefix: str) -> None:
    with fake_peer(lambda _: stream(end={"error": {"code": "unavailable", "message": "cut off"}})) as peer:
        Ledger(url).append(prefix, "k", "x")
        with Ledger([peer.url, url]) as ledger:
            assert next(ledger.watch_all(prefix)).text() == "x"
