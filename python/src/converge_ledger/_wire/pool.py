"""Idle connections."""

from __future__ import annotations

import contextlib
import time
from collections import deque

from .addresses import Address
from .connection import Connection

# Shorter than servers and proxies keep an idle connection.
_IDLE_SECONDS = 4.0
CONNECTIONS_MAX = 32


class Pool:
    """Safe in threads without a lock, which a fork could leave held: each step is one operation on a deque."""

    def __init__(self) -> None:
        self._idle: deque[tuple[float, Connection]] = deque()

    def take(self, address: Address) -> Connection | None:
        """Returns the connection that was used last, and closes those that are too old or lead elsewhere."""
        with contextlib.suppress(IndexError):
            while True:
                since, connection = self._idle.pop()
                if connection.address == address and time.monotonic() - since < _IDLE_SECONDS:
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
