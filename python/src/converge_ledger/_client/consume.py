"""A worker that goes on after a crash: a watch of many contexts whose position the ledger keeps."""

import contextlib
import dataclasses
import time
from collections.abc import Callable
from dataclasses import dataclass

from .._errors import LedgerError
from .._runtime import resolved, sleep
from .._wire.transport import Lifetime, Transport
from .consumers import get_consumer, save_consumer
from .entry import FollowedEntry
from .notice import Notice, OnNotice, deliver
from .watch_all import PrefixPosition, follow

_LAST_SAVE_SECONDS = 5.0
_SAVE_AGAIN_SECONDS = 0.25


@dataclass(frozen=True, slots=True)
class Worker:
    name: str
    handler: Callable[[FollowedEntry], object]
    prefix: str
    key: str | None
    until_caught_up: bool
    save_after: float
    save_after_entries: int
    on_notice: OnNotice | None
    on_erased: OnNotice


class _Progress:
    """Decides when the position is saved: after a time, after a number of entries, and at the end."""

    def __init__(self, transport: Transport, lifetime: Lifetime, worker: Worker, cursor: str) -> None:
        self._transport = transport
        self._lifetime = lifetime
        self._worker = worker
        self._cursor = self._saved = cursor
        self._unsaved = 0
        self._saved_at = time.monotonic()

    async def advance(self, cursor: str, items: int) -> None:
        self._cursor = cursor
        self._unsaved += items
        is_late = time.monotonic() - self._saved_at >= self._worker.save_after
        if not is_late and self._unsaved < self._worker.save_after_entries:
            return
        # Like the watch, a save outlasts a server that is away.
        while not self._lifetime.is_over:
            try:
                await self._save(self._transport)
                return
            except LedgerError as error:
                if not error.transient and error.code != "DEADLINE_EXCEEDED":
                    raise
                await sleep(max(_SAVE_AGAIN_SECONDS, error.retry_after))

    async def finish(self) -> None:
        """Raises if the ledger does not take the last position within a few seconds."""
        settings = self._transport.settings
        policy = dataclasses.replace(settings.policy, timeout=_LAST_SAVE_SECONDS, wait_for_rate_limits=False)
        try:
            await self._save(Transport(dataclasses.replace(settings, policy=policy)))
        finally:
            # The save may have started the local memory of a client that was closed.
            if self._lifetime.is_over:
                settings.servers.close()

    async def _save(self, transport: Transport) -> None:
        if self._cursor != self._saved:
            await save_consumer(transport, self._worker.name, self._worker.prefix, self._worker.key, self._cursor)
            self._saved, self._unsaved, self._saved_at = self._cursor, 0, time.monotonic()


async def consume(transport: Transport, worker: Worker) -> None:
    if not callable(worker.handler):
        raise TypeError("the handler is no function: call consume(name, handler, prefix=...)")
    lifetime = transport.lifetime
    cursor = await _saved_cursor(transport, worker)
    position = PrefixPosition(worker.prefix, worker.key, cursor)
    progress = _Progress(transport, lifetime, worker, cursor)
    # A quiet worker saves when a heartbeat wakes it.
    heartbeat = min(max(worker.save_after, 0.1), 5.0)
    try:
        async with contextlib.aclosing(follow(transport, lifetime, position, heartbeat)) as items:
            async for item in items:
                if isinstance(item, Notice):
                    await deliver(item, worker.on_erased if item.kind == "erased" else worker.on_notice)
                elif item is not None:
                    await resolved(worker.handler(item))
                await progress.advance(position.cursor, 0 if item is None else 1)
                if worker.until_caught_up and isinstance(item, Notice) and item.kind == "caught-up":
                    break
    except GeneratorExit:
        raise
    except BaseException:
        # The first failure matters more, and an older position only repeats entries.
        with contextlib.suppress(LedgerError):
            await progress.finish()
        raise
    await progress.finish()


async def _saved_cursor(transport: Transport, worker: Worker) -> str:
    """Creates a consumer that does not exist. Raises before any entry is handled if no position can be saved."""
    cursor = ""
    try:
        saved = await get_consumer(transport, worker.name)
        # The save of another prefix or key is refused, and says why.
        if (saved.prefix, saved.key) == (worker.prefix, worker.key or ""):
            cursor = saved.cursor
    except LedgerError as error:
        if error.reason != "CONSUMER_NOT_FOUND":
            raise
    await save_consumer(transport, worker.name, worker.prefix, worker.key, cursor)
    return cursor
