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
from base64 import b64encode
from collections.abc import AsyncGenerator, Iterator
from dataclasses import dataclass

from .._errors import LedgerError
from .._runtime import is_blocking
from .addresses import Address, Servers
from .connection import Connection, Patience
from .credentials import Token, current_token, environment_tls
from .envelopes import END_OF_STREAM, MESSAGE_BYTES_MAX, EnvelopeReader, envelope
from .failures import connection_error, deadline_error, response_error, status_error
from .pool import CONNECTIONS_MAX, Pool
from .protobuf import Message
from .response_parser import Head
from .retry import RetryPolicy
from .schemas import BINARY_METHODS

# Longer than the server lets any call wait. After it the connection counts as dead.
SILENCE_SECONDS = 120.0
_ERROR_BYTES_MAX = 2**20

_encoder = json.JSONEncoder(separators=(",", ":"), allow_nan=False, default=lambda data: b64encode(data).decode())


def encode_request(method: str, request: Message) -> bytes:
    schemas = BINARY_METHODS.get(method)
    return _encoder.encode(request).encode() if schemas is None else schemas[0].encode(request)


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


@dataclass
class Lifetime:
    """The time until the next `close`. It ends the watches and workers that were made in it."""

    is_over: bool = False


class Transport:
    """Every method raises LedgerError. All calls of the client may be repeated without harm."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.policy = settings.policy
        self.lifetime = Lifetime()
        self._tls = settings.ssl_context
        self._forget_connections()

    def __reduce__(self) -> tuple[type[Transport], tuple[Settings]]:
        return Transport, (self.settings,)

    async def call(self, method: str, request: Message) -> Message:
        """Makes a call with a single answer, and repeats it as the policy says."""
        body = encode_request(method, request)
        return await self.policy.run(lambda deadline: self.attempt(method, body, deadline))

    async def attempt(self, method: str, body: bytes, deadline: float | None, token: str | None = None) -> Message:
        if is_blocking():
            return await self._exchange(method, body, deadline, token)
        async with self.loop_state().turns:
            return await self._exchange(method, body, deadline, token)

    async def stream(
        self, method: str, body: bytes, patience: Patience, *, is_watch: bool = False, token: str | None = None
    ) -> AsyncGenerator[Message, None]:
        """Yields the messages of one connection."""
        pool, connection, head = await self._request(method, "application/connect+", envelope(body), patience, token)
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
                            yield _decode(head, message, method)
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
        self.lifetime.is_over, self.lifetime = True, Lifetime()
        for reference in self._pools.copy():
            if (pool := reference()) is not None:
                pool.close()
        for connection in self._watches.copy():
            connection.socket.interrupt()
        self.settings.servers.close()

    async def _exchange(self, method: str, body: bytes, deadline: float | None, token: str | None) -> Message:
        patience = Patience(SILENCE_SECONDS, deadline)
        pool, connection, head = await self._request(method, "application/", body, patience, token)
        try:
            with self._explained(connection.address, patience):
                return _decode(head, await _read_body(connection, MESSAGE_BYTES_MAX, patience), method)
        finally:
            pool.release(connection)

    async def _request(
        self, method: str, type_prefix: str, body: bytes, patience: Patience, token: str | None
    ) -> tuple[Pool, Connection, Head]:
        """Sends a request. Returns once a response of the right type has begun. `token` was asked for already."""
        content_type = type_prefix + ("proto" if method in BINARY_METHODS else "json")
        address, server_token = await self.settings.servers.current(patience.deadline)
        headers = [("content-type", content_type), ("connect-protocol-version", "1"), *self.settings.headers]
        if token := (await current_token(self.settings.token) if token is None else token) or server_token:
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
                    if head.status in (502, 503, 504):
                        self.settings.servers.leave(address)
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
            if error.code == "UNIMPLEMENTED":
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
    """Stops after `bytes_max`; the rest is then no message."""
    pieces = []
    size = 0
    while size <= bytes_max and (piece := await connection.read(patience)) is not None:
        pieces.append(piece)
        size += len(piece)
    return b"".join(pieces)


def _decode(head: Head, data: bytes, method: str = "") -> Message:
    schemas = BINARY_METHODS.get(method)
    try:
        message = json.loads(data) if schemas is None else schemas[1].decode(data)
    except (ValueError, RecursionError):
        message = None
    if not isinstance(message, dict):
        raise response_error(head, b"")
    return message
