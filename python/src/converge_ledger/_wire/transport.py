"""Calls and streams of the Connect protocol."""

from __future__ import annotations

import asyncio
import contextlib
import json
import math
import os
import ssl
import threading
import time
import weakref
from collections.abc import AsyncGenerator, Iterator
from dataclasses import dataclass
from typing import Any, TypeAlias

from .._errors import LedgerError
from .._runtime import is_blocking
from .addresses import Address, Servers
from .connection import Connection, Head, Patience
from .credentials import Token, current_token, environment_tls
from .envelopes import END_OF_STREAM, MESSAGE_BYTES_MAX, EnvelopeReader, envelope
from .failures import connection_error, deadline_error, response_error, status_error
from .pool import CONNECTIONS_MAX, Pool
from .retry import RetryPolicy

Message: TypeAlias = dict[str, Any]
"""A message in the JSON form of protobuf: defaults are left out, 64-bit numbers are strings, bytes are base64."""

CONTEXT_SERVICE = "/converge.context.v1.ContextService/"
LEDGER_SERVICE = "/converge.ledger.v1.LedgerService/"

# Longer than the server lets any call wait. After it the connection counts as dead.
SILENCE_SECONDS = 120.0
_UNARY_TYPE, _STREAM_TYPE = "application/json", "application/connect+json"
_ERROR_BYTES_MAX = 2**20

_encoder = json.JSONEncoder(separators=(",", ":"), allow_nan=False)


def encode_message(message: Message) -> bytes:
    return _encoder.encode(message).encode()


@dataclass(frozen=True, repr=False)
class Settings:
    servers: Servers
    token: Token
    headers: list[tuple[str, str]]
    ssl_context: ssl.SSLContext | None
    policy: RetryPolicy


class LoopState:
    """The connections of one event loop."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self.pool = Pool()
        # Without a bound, a thousand tasks would use up the descriptors of the process.
        self.turns = asyncio.Semaphore(CONNECTIONS_MAX)


class Transport:
    """Every method raises LedgerError. All calls of the client may be repeated without harm."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.policy = settings.policy
        self.closings = 0
        """Watches end when this changes."""
        self._tls = settings.ssl_context
        self._forget_connections()

    def __reduce__(self) -> tuple[type[Transport], tuple[Settings]]:
        return Transport, (self.settings,)

    async def call(self, method: str, request: Message) -> Message:
        """Makes a call with a single answer, and repeats it as the policy says."""
        body = encode_message(request)
        return await self.policy.run(lambda deadline: self.attempt(method, body, deadline))

    async def attempt(self, method: str, body: bytes, deadline: float | None) -> Message:
        if is_blocking():
            return await self._exchange(method, body, deadline)
        async with self.loop_state().turns:
            return await self._exchange(method, body, deadline)

    async def stream(
        self, method: str, body: bytes, patience: Patience, *, is_watch: bool = False
    ) -> AsyncGenerator[Message, None]:
        """Yields the messages of one connection."""
        pool, connection, head = await self._request(method, _STREAM_TYPE, envelope(body), patience)
        envelopes = EnvelopeReader()
        try:
            if is_watch:
                self._watches.add(connection)
            with self._explained(connection.address, patience):
                end = None
                while (data := await connection.read(patience)) is not None:
                    try:
                        messages = envelopes.feed(data)
                    except ValueError:
                        raise response_error(head, b"") from None
                    for flags, message in messages:
                        if flags == END_OF_STREAM:
                            end = _decode(head, message)
                        else:
                            yield _decode(head, message)
                if end is None:
                    raise ConnectionResetError("the answer broke off")
                if "error" in end:
                    raise status_error(end["error"])
        finally:
            self._watches.discard(connection)
            pool.release(connection)

    def loop_state(self) -> LoopState:
        self._notice_fork()
        loop = asyncio.get_running_loop()
        state: LoopState | None = getattr(self._thread, "state", None)
        if state is None or state.loop is not loop:
            state = self._thread.state = LoopState(loop)
            self._pools.add(weakref.ref(state.pool, self._pools.discard))
        return state

    def close(self) -> None:
        """Closes idle connections and ends watches. Later calls connect again."""
        self.closings += 1
        for reference in self._pools.copy():
            if (pool := reference()) is not None:
                pool.close()
        for connection in self._watches.copy():
            connection.socket.interrupt()
        self.settings.servers.close()

    async def _exchange(self, method: str, body: bytes, deadline: float | None) -> Message:
        patience = Patience(SILENCE_SECONDS, deadline)
        pool, connection, head = await self._request(method, _UNARY_TYPE, body, patience)
        try:
            with self._explained(connection.address, patience):
                return _decode(head, await _read_body(connection, MESSAGE_BYTES_MAX, patience))
        finally:
            pool.release(connection)

    async def _request(
        self, method: str, content_type: str, body: bytes, patience: Patience
    ) -> tuple[Pool, Connection, Head]:
        """Sends a request. Returns once a response of the right type has begun."""
        address, server_token = await self.settings.servers.current()
        headers = [("content-type", content_type), ("connect-protocol-version", "1"), *self.settings.headers]
        if token := await current_token(self.settings.token) or server_token:
            headers.append(("authorization", f"Bearer {token}"))
        if patience.deadline is not None:
            left_ms = math.ceil(min(patience.deadline - time.monotonic(), 2**20) * 1000)
            headers.append(("connect-timeout-ms", str(max(1, left_ms))))
        self._notice_fork()
        pool = self._blocking_pool if is_blocking() else self.loop_state().pool
        idle = pool.take(address)
        with self._explained(address, patience):
            while True:
                connection = idle or await Connection.open(address, self._tls_context, patience)
                try:
                    head = await connection.post(method, headers, body, patience)
                    if head.status == 200 and head.header("content-type").startswith(content_type):
                        return pool, connection, head
                    raise response_error(head, await _read_body(connection, _ERROR_BYTES_MAX, patience))
                except BaseException as error:
                    pool.release(connection)
                    # The server may have closed an idle connection; that says nothing about a new one.
                    if idle is None or not isinstance(error, (ConnectionError, ssl.SSLEOFError)):
                        raise
                    idle = None

    @contextlib.contextmanager
    def _explained(self, address: Address, patience: Patience) -> Iterator[None]:
        """Turns OSError into LedgerError, and moves on from a server that is away or lacks the call."""
        try:
            yield
        except OSError as error:
            self.settings.servers.leave(address)
            if isinstance(error, TimeoutError) and time.monotonic() + 0.02 >= (patience.deadline or math.inf):
                raise deadline_error(self.policy.timeout) from None
            raise connection_error(address, error) from None
        except LedgerError as error:
            if error.http_status in (502, 503, 504) or error.code == "UNIMPLEMENTED":
                self.settings.servers.leave(address)
            raise

    def _tls_context(self) -> ssl.SSLContext:
        self._tls = self._tls or environment_tls()
        return self._tls

    def _notice_fork(self) -> None:
        if self._pid != os.getpid():
            self._forget_connections()

    def _forget_connections(self) -> None:
        self._thread = threading.local()
        self._blocking_pool = Pool()
        self._pools = {weakref.ref(self._blocking_pool)}
        self._watches: set[Connection] = set()
        self._pid = os.getpid()


async def _read_body(connection: Connection, bytes_max: int, patience: Patience) -> bytes:
    """Stops after `bytes_max`; the rest is then no JSON."""
    pieces = []
    size = 0
    while size <= bytes_max and (piece := await connection.read(patience)) is not None:
        pieces.append(piece)
        size += len(piece)
    return b"".join(pieces)


def _decode(head: Head, data: bytes) -> Message:
    try:
        message = json.loads(data)
    except (ValueError, RecursionError):
        message = None
    if not isinstance(message, dict):
        raise response_error(head, b"")
    return message
