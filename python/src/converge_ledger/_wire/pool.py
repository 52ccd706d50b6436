"""Idle connections."""

import asyncio
import contextlib
import os
import ssl
import threading
import time
import weakref
from collections import deque

from .._runtime import is_blocking
from .addresses import Address
from .connection import Connection
from .credentials import Token

# Shorter than servers and proxies keep an idle connection.
_IDLE_SECONDS = 4.0
CONNECTIONS_MAX = 32


class Pool:
    """Safe in threads without a lock, which a fork could leave held: each step is one operation on a deque."""

    def __init__(self) -> None:
        self._idle: deque[tuple[float, Connection]] = deque()

    def take(self, address: Address, tls: ssl.SSLContext | None) -> Connection | None:
        """Returns the connection that was used last, and closes those that are too old or lead elsewhere."""
        while self._idle:
            try:
                since, connection = self._idle.pop()
            except IndexError:
                break
            if connection.address == address and connection.tls is tls and time.monotonic() - since < _IDLE_SECONDS:
                return connection
            connection.socket.close()
        return None

    def release(self, connection: Connection) -> None:
        """Keeps the connection if its response was read to the end, and closes it otherwise."""
        if len(self._idle) < CONNECTIONS_MAX and connection.is_reusable:
            self._idle.append((time.monotonic(), connection))
        else:
            connection.socket.close()

    def close(self) -> None:
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop()[1].socket.close()


class LoopState:
    """The connections of one event loop."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self.pool = Pool()
        self._turns: weakref.WeakValueDictionary[str | None, asyncio.Semaphore] = weakref.WeakValueDictionary()

    def turns(self, token: Token) -> asyncio.Semaphore:
        """Bounds the calls with one token, or with any token function, lest they use up the process's descriptors."""
        key = token if isinstance(token, str) else None
        if (turns := self._turns.get(key)) is None:
            turns = self._turns[key] = asyncio.Semaphore(CONNECTIONS_MAX)
        return turns


class Pools:
    """A pool for blocking calls, and one for each event loop. A forked process begins with none."""

    def __init__(self) -> None:
        self._forget()

    def current(self) -> Pool:
        if not is_blocking():
            return self.loop_state().pool
        self._notice_fork()
        return self._blocking

    def loop_state(self) -> LoopState:
        self._notice_fork()
        loop = asyncio.get_running_loop()
        state: LoopState | None = getattr(self._thread, "state", None)
        if state is None or state.loop is not loop:
            state = self._thread.state = LoopState(loop)
            self._all.add(weakref.ref(state.pool, self._all.discard))
        return state

    def close(self) -> None:
        for reference in self._all.copy():
            if (pool := reference()) is not None:
                pool.close()

    def _notice_fork(self) -> None:
        if self._pid != os.getpid():
            self._forget()

    def _forget(self) -> None:
        self._thread = threading.local()
        self._blocking = Pool()
        self._all = {weakref.ref(self._blocking)}
        self._pid = os.getpid()
