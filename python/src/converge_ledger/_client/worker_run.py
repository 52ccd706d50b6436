"""One run of a worker from one position: reads entries as fast as handlers and saves make room."""

import contextlib
import functools
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

from .._concurrency import Background, Bell
from .._errors import LedgerError
from .._runtime import resolved
from .._wire.transport import Lifetime, Transport
from .consumer_position import ConsumerPosition, SaveRules
from .entry import FollowedEntry
from .handler_window import HandlerWindow, Slot
from .notice import Notice, OnNotice, deliver
from .watch_all import PrefixPosition, follow

_HELD_UP_SECONDS = 10.0


@dataclass(frozen=True, slots=True)
class Worker:
    saves: SaveRules
    handler: Callable[[FollowedEntry], object]
    concurrency: int
    share: tuple[int, int] | None
    until_caught_up: bool
    on_notice: OnNotice | None
    on_erased: OnNotice
    on_held_up: Callable[[str], None]
    """Takes the entry behind which the window has been full for a while."""


class WorkerRun:
    def __init__(self, transport: Transport, lifetime: Lifetime, worker: Worker, cursor: str) -> None:
        self._transport = transport
        self._lifetime = lifetime
        self._worker = worker
        self._window = HandlerWindow(worker.concurrency, cursor)
        self._lock = threading.Lock()
        """Guards the window against the threads of a blocking client."""
        self._changed = Bell()
        self._handlers = Background(worker.concurrency)
        self._position = ConsumerPosition(transport, lifetime, worker.saves, self._handled)
        self.has_begun = False
        """False if the ledger named another position before anything was read."""

    async def run(self) -> str | None:
        """Returns once the position is saved, or with the cursor at which the ledger wants the worker to continue."""
        position = self._position
        saver = Background(1)
        try:
            await position.begin()
            if position.continue_at is None:
                self.has_begun = True
                saver.start(functools.partial(position.keep_saving, self._changed.ring))
                await self._read()
            if self._window.failure is None:
                self._window.stop()
            while self._has_running_handlers:
                await self._changed.wait(_HELD_UP_SECONDS)
            for failure in self._window.failure, position.failure:
                if failure is not None:
                    raise failure
        except GeneratorExit:
            position.end()
            raise
        except BaseException:
            # The first failure matters more, and an older position only repeats entries.
            with contextlib.suppress(LedgerError):
                await self._end(saver)
            raise
        await self._end(saver)
        return position.continue_at

    async def _end(self, saver: Background) -> None:
        with self._lock:
            self._window.stop()
        self._position.end()
        for background in self._handlers, saver:
            background.cancel()
            await background.join()
        await self._position.finish()

    def _handled(self) -> tuple[str, int]:
        with self._lock:
            return self._window.cursor, self._window.passed

    @property
    def _has_running_handlers(self) -> bool:
        # Without the lock, none seems to run between the end of one handler and the start of the next.
        with self._lock:
            return self._window.running > 0

    @property
    def _is_ending(self) -> bool:
        position = self._position
        has_failed = self._window.failure is not None or position.failure is not None
        return has_failed or position.continue_at is not None or self._lifetime.is_over

    async def _read(self) -> None:
        worker, window = self._worker, self._window
        watched = PrefixPosition(worker.saves.prefix, worker.saves.key, window.cursor, worker.share)
        # A quiet worker learns of a failure or a reset when a heartbeat wakes it.
        heartbeat = min(max(worker.saves.save_after, 0.1), 1.0)
        async with contextlib.aclosing(follow(self._transport, self._lifetime, watched, heartbeat)) as items:
            async for item in items:
                if isinstance(item, Notice):
                    while self._has_running_handlers and not self._is_ending:
                        await self._changed.wait(_HELD_UP_SECONDS)
                if self._is_ending:
                    return
                if isinstance(item, FollowedEntry):
                    await self._add(item)
                else:
                    if item is not None:
                        await deliver(item, worker.on_erased if item.kind == "erased" else worker.on_notice)
                    with self._lock:
                        window.move(watched.cursor, 0 if item is None else 1)
                    if worker.until_caught_up and item is not None and item.kind == "caught-up":
                        return
                    self._position.hurry(window.passed)
                if self._is_full or not window.wants_entry:
                    await self._wait_for_room()
                if self._is_ending:
                    return

    @property
    def _is_full(self) -> bool:
        return self._window.added - self._position.saved_items >= self._worker.saves.save_after_entries

    async def _wait_for_room(self) -> None:
        window = self._window
        held_by, tell_at = None, 0.0
        while not self._is_ending and (self._is_full or not window.wants_entry):
            with self._lock:
                obstacle = window.obstacle
            now = time.monotonic()
            if obstacle is not held_by or now >= tell_at:
                if obstacle is held_by and obstacle is not None:
                    self._worker.on_held_up(f"{obstacle.context}@{obstacle.sequence}")
                held_by, tell_at = obstacle, now + _HELD_UP_SECONDS
            await self._changed.wait(tell_at - now)

    async def _add(self, entry: FollowedEntry) -> None:
        with self._lock:
            self._window.add(entry)
            started = self._window.start_next()
        if started is None:
            return
        if self._worker.concurrency == 1:
            # In the caller's own thread or task.
            await self._handle(*started)
            while self._position.is_late and not self._is_ending:
                await self._changed.wait(_HELD_UP_SECONDS)
        else:
            self._handlers.start(functools.partial(self._handle, *started))

    async def _handle(self, slot: Slot, entry: FollowedEntry) -> None:
        window = self._window
        failure = None
        try:
            await resolved(self._worker.handler(entry))
        except GeneratorExit:
            raise
        except BaseException as error:
            if isinstance(error, Exception):
                error.add_note(f"in the handler of entry {entry.context}@{entry.sequence}")
            failure = error
        with self._lock:
            if failure is None:
                window.finish(slot, entry)
            else:
                window.fail(slot, failure)
            if self._lifetime.is_over:
                window.stop()
            while (started := window.start_next()) is not None:
                self._handlers.start(functools.partial(self._handle, *started))
        self._position.hurry(window.passed)
        self._changed.ring()
