"""Runs coroutines side by side: as tasks under asyncio, and in threads when blocking."""

import asyncio
import contextlib
import contextvars
import functools
import queue
import threading
from collections.abc import Callable, Coroutine
from typing import Any

from ._runtime import is_blocking, run_blocking


class Bell:
    """Wakes one waiter. A ring before the wait is not lost."""

    def __init__(self) -> None:
        self._event = threading.Event() if is_blocking() else asyncio.Event()

    def ring(self) -> None:
        if not self._event.is_set():
            self._event.set()

    async def wait(self, seconds: float) -> None:
        event = self._event
        if isinstance(event, threading.Event):
            event.wait(min(seconds, threading.TIMEOUT_MAX))
        else:
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(seconds):
                    await event.wait()
        if event.is_set():
            event.clear()


class _Threads:
    """Unlike `ThreadPoolExecutor`, it serves a thread that outlives the main one, and ends with a daemon thread."""

    def __init__(self, width: int) -> None:
        self._width = width
        self._jobs: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._threads: list[threading.Thread] = []
        self._unfinished = 0
        self._lock = threading.Lock()

    def submit(self, job: Callable[[], None]) -> None:
        with self._lock:
            self._unfinished += 1
            if len(self._threads) < min(self._unfinished, self._width):
                # Whoever has started jobs waits for them, so a daemon never ends early.
                thread = threading.Thread(target=self._serve, name="converge-ledger", daemon=True)
                thread.start()
                self._threads.append(thread)
        self._jobs.put(job)

    def shutdown(self) -> None:
        self._jobs.put(None)
        for thread in self._threads:
            thread.join()

    def _serve(self) -> None:
        while (job := self._jobs.get()) is not None:
            job()
            with self._lock:
                self._unfinished -= 1
        self._jobs.put(None)


class Background:
    """Runs at most `width` coroutines at once. They must handle their own errors."""

    def __init__(self, width: int) -> None:
        self._threads = _Threads(width) if is_blocking() else None
        self._tasks: set[asyncio.Task[None]] = set()

    def start(self, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        if self._threads is not None:
            self._threads.submit(functools.partial(contextvars.copy_context().run, lambda: run_blocking(work())))
        else:
            task = asyncio.create_task(work())
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)

    def cancel(self) -> None:
        """Threads run to their ends."""
        for task in self._tasks:
            task.cancel()

    async def join(self) -> None:
        """Waits for all that was started. Nothing can be started afterwards."""
        if self._threads is not None:
            self._threads.shutdown()
        elif self._tasks:
            await asyncio.wait(self._tasks)
