"""Runs the same coroutines under asyncio and without an event loop.

Under `run_blocking` every wait of this package blocks the thread, so a coroutine ends without being suspended.
"""

import asyncio
import inspect
import queue
import sys
import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Generator
from contextvars import ContextVar
from typing import Any

# The task that called run_blocking, or None outside a loop. A callback may start other tasks, which must not block.
_blocked_task: ContextVar[object] = ContextVar("converge_ledger_blocked_task", default=False)


def is_blocking() -> bool:
    task = _blocked_task.get()
    return task is not False and task is _current_task()


def run_blocking[T](coroutine: Coroutine[Any, Any, T]) -> T:
    """Returns the result of a coroutine that awaits only this package. An event loop may be running."""
    token = _blocked_task.set(_current_task())
    # Through these a running loop would adopt our generators, and end them silently when it closes.
    hooks = sys.get_asyncgen_hooks()
    sys.set_asyncgen_hooks(None, None)
    try:
        coroutine.send(None)
    except StopIteration as end:
        result: T = end.value
        return result
    finally:
        sys.set_asyncgen_hooks(*hooks)
        _blocked_task.reset(token)
    coroutine.close()
    raise RuntimeError("a blocking call has awaited an event loop: use AsyncLedger, or the async method")


def iterate_blocking[T](items: AsyncGenerator[T]) -> Generator[T]:
    """Yields the items of an async generator that awaits only this package, and closes it at the end."""
    try:
        while True:
            try:
                item = run_blocking(_awaited(items.__anext__))
            except StopAsyncIteration:
                return
            yield item
    finally:
        run_blocking(_awaited(items.aclose))


async def sleep(seconds: float) -> None:
    if is_blocking():
        time.sleep(seconds)  # noqa: ASYNC251
    else:
        await asyncio.sleep(seconds)


async def gather[T](*coroutines: Coroutine[Any, Any, T]) -> list[T]:
    """Runs the coroutines at once under asyncio, and in order when blocking. The first failure ends the others."""
    if is_blocking() or len(coroutines) < 2:
        try:
            return [await coroutine for coroutine in coroutines]
        finally:
            for coroutine in coroutines:
                coroutine.close()
    tasks = [asyncio.ensure_future(coroutine) for coroutine in coroutines]
    try:
        return await asyncio.gather(*tasks)
    finally:
        for task in tasks:
            task.cancel()


def current_driver() -> asyncio.AbstractEventLoop | None:
    """Returns the running loop, or None when blocking. A blocking call must never wait for a task of a loop."""
    return None if is_blocking() else asyncio.get_running_loop()


class Event:
    """Is awaited once. The code that makes, sets and awaits an event must have the same `current_driver`."""

    def __init__(self) -> None:
        loop = current_driver()
        self._future: asyncio.Future[None] | None = None if loop is None else loop.create_future()
        self._signals: queue.SimpleQueue[None] = queue.SimpleQueue()

    def set(self) -> None:
        if self._future is None:
            self._signals.put(None)
        elif not self._future.done():
            self._future.set_result(None)

    async def wait(self) -> None:
        if self._future is None:
            self._signals.get()
        else:
            await self._future


async def resolved[T](result: T | Awaitable[T]) -> T:
    """Returns the result of a callback that may be async."""
    if not inspect.isawaitable(result):
        return result
    if is_blocking():
        if inspect.iscoroutine(result):
            result.close()
        raise TypeError("a blocking call got an async function: give a plain function, or use AsyncLedger")
    awaited: T = await result
    return awaited


async def _awaited[T](step: Callable[[], Awaitable[T]]) -> T:
    """A generator meets the loop's hooks as soon as its method is called, so that must happen in `run_blocking`."""
    return await step()


def _current_task() -> object:
    loop = asyncio._get_running_loop()
    return None if loop is None else asyncio.current_task(loop)
