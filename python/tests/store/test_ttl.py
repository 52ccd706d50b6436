"""What the comparison with PostgresStore does not show about expiry."""

import asyncio
import subprocess
import sys
from collections.abc import Callable
from typing import Any

import pytest
from langgraph.store.base import PutOp

from converge_ledger import AsyncLedger, Ledger
from converge_ledger.langgraph.store import LedgerStore
from support.server import Server
from support.waiting import PATIENCE, eventually, until

Advance = Callable[[float], None]
A = ("a",)


def stored_keys(ledger: Ledger, store: LedgerStore) -> list[str]:
    return [entry.key for entry in ledger.get(store.context_of(A)) if "kind" in entry.metadata]


@pytest.mark.parametrize("refreshes", [True, False])
async def test_the_defaults_apply_and_expiry_needs_no_sweep(
    ledger: Ledger, prefix: str, advance: Advance, refreshes: bool
) -> None:
    store = LedgerStore(ledger, prefix=prefix, ttl={"default_ttl": 0.5, "refresh_on_read": refreshes})
    await store.aput(A, "default", {"text": "bell"})
    store.put(A, "forever", {"text": "bell"}, ttl=None)
    advance(0.4)
    assert len(store.search(A, query="bell")) == 2
    assert [item.score for item in store.search(A, query="30000")] == [None, None]
    advance(0.4)
    assert (store.get(A, "default", refresh_ttl=False) is not None) == refreshes
    advance(0.2)
    assert [item.key for item in LedgerStore(ledger, prefix=prefix).search(A, query="bell")] == ["forever"]


def test_frequent_reads_share_a_refresh_and_never_shorten_the_ttl(
    ledger: Ledger, prefix: str, advance: Advance
) -> None:
    store = LedgerStore(ledger, prefix=prefix)
    store.put(A, "k", {}, ttl=100)
    for _ in range(9):
        advance(0.1)
        store.get(A, "k")
    assert len(stored_keys(ledger, store)) == 2
    advance(99.99)
    assert store.get(A, "k", refresh_ttl=False) is not None


async def test_a_sweep_erases_all_versions_but_not_a_put_that_overtakes_it(
    ledger: Ledger, url: str, prefix: str
) -> None:
    store = LedgerStore(ledger, prefix=prefix)
    for key in ("gone", "back"):
        store.put(A, key, {"text": "old"})
        store.put(A, key, {"text": "new"}, ["text"], ttl=0)

    class Overtaken(AsyncLedger):
        async def erase(self, *arguments: Any, **options: Any) -> Any:
            assert store.get(A, "gone") is None
            if store.get(A, "back") is None:
                store.put(A, "back", {"text": "again"})
            return await super().erase(*arguments, **options)

    assert LedgerStore(ledger, prefix=prefix, erase=False).sweep_ttl() == 0
    assert await LedgerStore(Overtaken(url), prefix=prefix).asweep_ttl() == 2
    assert stored_keys(ledger, store) == ["back"]
    assert store.get(A, "back").value == {"text": "again"}


def test_the_sweeper_runs_until_it_is_stopped(ledger: Ledger, prefix: str) -> None:
    store = LedgerStore(ledger, prefix=prefix, ttl={"default_ttl": 0.001, "sweep_interval_minutes": 0.001})
    store.put(A, "k", {})
    future = store.start_ttl_sweeper()
    assert store.start_ttl_sweeper() is future
    until(lambda: stored_keys(ledger, store) == [], "the item is erased")
    assert store.stop_ttl_sweeper()
    assert future.result() is None
    assert store.start_ttl_sweeper().cancel()
    assert store.stop_ttl_sweeper()


FORKED_WORKER = """
import os, sys, threading
from converge_ledger.langgraph.store import LedgerStore
store = LedgerStore(sys.argv[1])
store.start_ttl_sweeper(60)
if os.fork() == 0:
    store.start_ttl_sweeper(60)
    print(sum(thread.name == "ttl-sweeper" for thread in threading.enumerate()))
else:
    os.wait()
"""


def test_a_forked_worker_starts_its_own_sweeper_and_can_exit(url: str) -> None:
    assert subprocess.check_output([sys.executable, "-c", FORKED_WORKER, url], timeout=PATIENCE) == b"1\n"


async def test_the_methods_can_be_awaited_as_in_async_postgres_store(ledger: Ledger, prefix: str) -> None:
    store: Any = LedgerStore(ledger, prefix=prefix, ttl={"default_ttl": 0})
    for key in ("k", "l"):
        await store.aput(A, key, {})
    assert await store.sweep_ttl() == 2
    assert store.sweep_ttl() == 0

    await store.aput(A, "k", {})
    task = await store.start_ttl_sweeper(0.001)
    await eventually(lambda: stored_keys(ledger, store) == [], "the item is erased")
    assert await store.stop_ttl_sweeper() is True
    assert await task is None

    future = store.start_ttl_sweeper()
    (await future).cancel()
    await eventually(future.cancelled, "the sweeper is cancelled")
    assert store.stop_ttl_sweeper()
    assert await asyncio.to_thread(store.stop_ttl_sweeper) is True


def test_a_refused_refresh_does_not_stop_those_of_other_namespaces(
    start_server: Callable[..., Server], advance: Advance, caplog: pytest.LogCaptureFixture
) -> None:
    server = start_server("--auth", "always")
    owner = LedgerStore(server.url, token=server.admin_token)
    # A search has the newest first, so these refusals come before the refresh of "own".
    owner.put(A, "own", {}, ttl=5)
    owner.batch(PutOp(("shared",), str(key), {}, ttl=5) for key in range(40))
    token = server.create_token("user", "read:*", f"append:{owner.context_of(A)}*")
    advance(4)
    assert len(LedgerStore(server.url, token=token).search((), limit=50)) == 41
    assert caplog.text.count("could not refresh a TTL") == 1
    advance(4)
    assert [item.key for item in owner.search(())] == ["own"]


def test_a_reader_that_may_not_append_gets_the_item_and_a_warning(
    start_server: Callable[..., Server], advance: Advance, caplog: pytest.LogCaptureFixture
) -> None:
    server = start_server("--auth", "always")
    LedgerStore(server.url, token=server.admin_token).put(A, "k", {}, ttl=5)
    advance(1)
    assert LedgerStore(server.url, token=server.create_token("reader", "read:*")).get(A, "k") is not None
    assert "could not refresh a TTL" in caplog.text


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"filter_rules": "sql"}, "give 'postgres' or 'in-memory'"),
        ({"ttl": 5}, "give a dict"),
        ({"ttl": {"default_ttl": float("inf")}}, "minutes up to 1,000,000,000"),
        ({"ttl": {"sweep_interval_minutes": -1}}, "minutes above 0"),
        ({"ttl": {"omit_expired": False}, "erase": False}, "no item would expire"),
    ],
)
def test_a_bad_configuration_is_refused(url: str, options: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        LedgerStore(url, **options)
