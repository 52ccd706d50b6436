"""Calls and streams of the Connect protocol."""

import asyncio
import contextlib
import functools
import json
import math
import ssl
import time
from base64 import b64encode
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterator
from dataclasses import dataclass, replace

from .._errors import LedgerError
from .._runtime import is_blocking
from .addresses import Address, Rotation, Servers
from .connection import Connection, Patience
from .credentials import Token, current_token, user_agent
from .envelopes import END_OF_STREAM, MESSAGE_BYTES_MAX, EnvelopeReader, envelope
from .failover import AWAY_STATUSES, SHORTEST_SILENCE
from .failures import connection_error, deadline_error, response_error, status_error, tls_port_error, too_long_error
from .pool import Pool, Pools
from .probes import is_alive, probe_patience, speaks_tls
from .protobuf import Message
from .proxies import proxy_environment
from .response_parser import Head, NotHttpError
from .retry import RetryPolicy
from .schemas import BINARY_METHODS
from .sockets import Watchdog
from .tls import environment_tls

_UNARY, _STREAM = "application/", "application/connect+"
_TLS_PROBE_SECONDS = 2.0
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
        has_agent = any(name.lower() == "user-agent" for name, _ in settings.headers)
        self._headers = settings.headers if has_agent else [("user-agent", user_agent()), *settings.headers]
        self.pools = Pools()
        self._watches: set[Connection] = set()
        self._answered: set[Address] = set()

    def __reduce__(self) -> tuple[type[Transport], tuple[Settings]]:
        return Transport, (self.settings,)

    def share(self) -> None:
        """Uses the same connections and the same node as other shared transports. Tokens go with each request."""
        if isinstance(servers := self.settings.servers, Rotation):
            rotation, self.pools = _shared(servers.addresses, proxy_environment())
            self.settings = replace(self.settings, servers=rotation)

    async def call(self, method: str, request: Message) -> Message:
        """Makes a call with a single answer, and repeats it as the policy says."""
        body = encode_request(method, request)
        return await self.retried(lambda patience: self.attempt(method, body, patience))

    def retried[T](self, attempt: Callable[[Patience], Awaitable[T]]) -> Awaitable[T]:
        return self.policy.run(attempt, len(self.settings.servers))

    async def attempt(self, method: str, body: bytes, patience: Patience, token: str | None = None) -> Message:
        if is_blocking():
            return await self._exchange(method, body, patience, token)
        # A slow token function must not hold a turn that other adapters wait for.
        token = await current_token(self.settings.token) if token is None else token
        async with self.turns():
            return await self._exchange(method, body, patience, token)

    def turns(self) -> asyncio.Semaphore:
        return self.pools.loop_state().turns(self.settings.token)

    async def stream(
        self, method: str, body: bytes, patience: Patience, *, is_watch: bool = False, token: str | None = None
    ) -> AsyncGenerator[Message]:
        """Yields the messages of one connection."""
        pool, connection, head = await self._request(method, _STREAM, envelope(body), patience, token)
        envelopes = EnvelopeReader()
        try:
            if is_watch:
                # Its heartbeats show that the node is alive.
                connection.socket.watchdog = None
                self._watches.add(connection)
            with self._explained(connection.address, patience, is_watch=is_watch):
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

    def close(self) -> None:
        """Closes idle connections and ends watches. Later calls connect again."""
        self.lifetime.is_over, self.lifetime = True, Lifetime()
        self.pools.close()
        for connection in self._watches.copy():
            connection.socket.interrupt()
        self.settings.servers.close()

    async def _exchange(self, method: str, body: bytes, patience: Patience, token: str | None) -> Message:
        pool, connection, head = await self._request(method, _UNARY, body, patience, token)
        try:
            if (data := connection.arrived_body()) is None:
                with self._explained(connection.address, patience):
                    data = await _read_body(connection, MESSAGE_BYTES_MAX, patience)
            if len(data) > MESSAGE_BYTES_MAX:
                raise too_long_error(connection.address, MESSAGE_BYTES_MAX)
            return _decode(head, data, method)
        finally:
            pool.release(connection)

    async def _request(
        self, method: str, type_prefix: str, body: bytes, patience: Patience, token: str | None
    ) -> tuple[Pool, Connection, Head]:
        """Sends a request. Returns once a response of the right type has begun. `token` was asked for already."""
        content_type = type_prefix + ("proto" if method in BINARY_METHODS else "json")
        address, server_token = await self.settings.servers.current(patience.deadline)
        headers = [("content-type", content_type), ("connect-protocol-version", "1"), *self._headers]
        # A proxy that compresses a stream holds its messages back.
        headers.append(("accept-encoding", "gzip" if type_prefix == _UNARY else "identity"))
        if token := (await current_token(self.settings.token) if token is None else token) or server_token:
            headers.append(("authorization", f"Bearer {token}"))
        if patience.deadline is not None:
            left_ms = math.ceil(min(patience.deadline - time.monotonic(), 2**20) * 1000)
            headers.append(("connect-timeout-ms", str(max(1, left_ms))))
        tls = await self._tls_context() if address.is_tls else None
        pool = self.pools.current()
        idle = pool.take(address, tls)
        with self._explained(address, patience):
            while True:
                connection = idle or await Connection.open(address, tls, patience)
                connection.socket.watchdog = self._watchdog(address, tls, patience)
                try:
                    head = await connection.post(method, headers, body, patience)
                    self._answered.add(address)
                    if head.status == 200 and head.header("content-type").startswith(content_type):
                        return pool, connection, head
                    if head.status in AWAY_STATUSES:
                        self.settings.servers.leave(address)
                    raise response_error(head, await _read_body(connection, _ERROR_BYTES_MAX, patience))
                except BaseException as error:
                    pool.release(connection)
                    if idle is None and isinstance(error, (ConnectionError, NotHttpError)):
                        await self._check_scheme(connection, patience)
                    # The server may have closed an idle connection; that says nothing about a new one.
                    if idle is None or not isinstance(error, (ConnectionError, ssl.SSLEOFError)):
                        raise
                    idle = None

    def _watchdog(self, address: Address, tls: ssl.SSLContext | None, patience: Patience) -> Watchdog | None:
        if (seconds := patience.probe_after) is None:
            return None
        headers = self._headers
        return Watchdog(seconds, lambda: is_alive(address, tls, headers, probe_patience(seconds, patience)))

    async def _check_scheme(self, connection: Connection, patience: Patience) -> None:
        """Raises if a request without TLS went to a port with TLS. Such a port just closes the connection."""
        address = connection.address
        if address.is_tls or connection.proxy is not None or address in self._answered:
            return
        if await speaks_tls(address, probe_patience(_TLS_PROBE_SECONDS, patience)):
            self.settings.servers.leave(address)
            raise tls_port_error(address, transient=len(self.settings.servers) > 1) from None

    @contextlib.contextmanager
    def _explained(self, address: Address, patience: Patience, *, is_watch: bool = False) -> Iterator[None]:
        """Turns OSError into LedgerError, and moves on from a server that is away, silent or lacks the call."""
        began = time.monotonic()
        try:
            yield
        except OSError as error:
            self.settings.servers.leave(address)
            if not isinstance(error, TimeoutError):
                raise connection_error(address, error) from None
            if time.monotonic() + 0.02 >= (patience.deadline or math.inf):
                raise deadline_error(self.policy.timeout) from None
            raise connection_error(address, error) from error
        except asyncio.CancelledError:
            # Under asyncio a timeout arrives as a cancellation, be it the client's or the caller's own.
            long_enough = min(SHORTEST_SILENCE, (self.policy.timeout or math.inf) / 2)
            if not is_watch and time.monotonic() - began >= long_enough:
                self.settings.servers.leave(address)
            raise
        except LedgerError as error:
            # A stream has the status 200, whatever ends it.
            if error.code == "UNIMPLEMENTED" or (is_watch and error.code == "UNAVAILABLE"):
                self.settings.servers.leave(address)
            raise

    async def _tls_context(self) -> ssl.SSLContext:
        self._tls = self._tls or await environment_tls()
        return self._tls


@functools.lru_cache(maxsize=32)
def _shared(addresses: tuple[Address, ...], proxies: object) -> tuple[Rotation, Pools]:
    """`proxies` is only a part of the cache's key."""
    return Rotation([address.url for address in addresses]), Pools()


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
    except ValueError, RecursionError:
        message = None
    if not isinstance(message, dict):
        raise response_error(head, b"")
    return message
