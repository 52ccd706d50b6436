"""Erases expired items, once or at intervals."""

import asyncio
import logging
import threading
from collections.abc import Callable, Generator
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from typing import Any, cast

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.erase import Confirmations

from ._deletion import erase_expired
from ._expiry import is_expired, past_deadline
from ._scan import ItemSelection

_logger = logging.getLogger("converge_ledger.langgraph")


async def sweep(ledger: AsyncLedger, prefix: str) -> int:
    """Returns the number of erased items."""
    confirmations = Confirmations()

    async def erase(item: Entry) -> bool:
        # A read may have refreshed the item since the scan.
        if not await is_expired(ledger, item):
            return False
        confirmations.add(item.context, *await erase_expired(ledger, item))
        return True

    expired = await ItemSelection(ledger, prefix, prefix, past_deadline(), lambda item: is_expired(ledger, item)).read()
    count = sum(await concurrently(expired, erase))
    confirmations.require_all("it continues by itself: sweep again later")
    return count


def awaitable_in_loop[Int: int](result: Int) -> Int:
    """Lets async code await a result, as it does with the methods of AsyncPostgresStore."""
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return result

    class AwaitableInt(int):
        def __await__(self) -> Generator[Any, None, Int]:
            return asyncio.sleep(0, result).__await__()

        def __repr__(self) -> str:
            return repr(result)

    return cast("Int", AwaitableInt(result))


class SweeperFuture(Future[None]):
    """Awaiting it gives an asyncio future at once, as `start_ttl_sweeper` of AsyncPostgresStore gives a task."""

    def __await__(self) -> Generator[Any, None, asyncio.Future[None]]:
        return asyncio.sleep(0, asyncio.wrap_future(self)).__await__()


class Sweeper:
    """A thread that sweeps until it is stopped, or `future` is cancelled."""

    def __init__(self, sweep_once: Callable[[], int], interval_minutes: float) -> None:
        self.future = SweeperFuture()
        self._stopped = threading.Event()
        self.future.add_done_callback(lambda _: self._stopped.set())
        seconds = min(interval_minutes * 60, threading.TIMEOUT_MAX)
        self._thread = threading.Thread(target=self._run, args=(sweep_once, seconds), name="ttl-sweeper", daemon=True)
        self._thread.start()

    @property
    def is_stopped(self) -> bool:
        # A forked process has none of its parent's threads.
        return self._stopped.is_set() or not self._thread.is_alive()

    def stop(self, timeout: float | None) -> bool:
        self._stopped.set()
        self._thread.join(timeout)
        return not self._thread.is_alive()

    def _run(self, sweep_once: Callable[[], int], seconds: float) -> None:
        while not self._stopped.wait(seconds):
            try:
                sweep_once()
            except Exception:
                _logger.exception("a sweep of expired items failed; the next one tries again")
        with suppress(InvalidStateError):
            self.future.set_result(None)
