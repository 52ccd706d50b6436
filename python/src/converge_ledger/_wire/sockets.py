"""Byte streams with time limits. They belong to no event loop, so they can be closed after the loop has ended."""

import asyncio
import contextlib
import functools
import os
import select
import socket
import ssl
import time
from collections.abc import Awaitable, Callable
from typing import NamedTuple

from .._runtime import is_blocking

_READ_BYTES = 64 * 1024


class Watchdog(NamedTuple):
    """Tells a frozen peer from a slow call: after each `interval` of waiting, the peer must prove to be alive."""

    interval: float
    is_alive: Callable[[], Awaitable[bool]]


class Socket:
    """A TCP connection. Every method raises OSError, and TimeoutError after `timeout` seconds."""

    def __init__(self, raw: socket.socket) -> None:
        self._raw = raw
        self._pid = os.getpid()
        self._is_late = False
        self.watchdog: Watchdog | None = None
        raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # A socket with a timeout makes further system calls, and each lets another thread take the interpreter's lock.
        raw.setblocking(False)

    @classmethod
    async def connect(cls, host: str, port: int, timeout: float) -> Socket:
        if is_blocking():
            return cls(socket.create_connection((host, port), timeout))
        loop = asyncio.get_running_loop()
        failure = OSError(f"{host} has no address")
        for family, kind, protocol, _, address in await loop.getaddrinfo(host, port, type=socket.SOCK_STREAM):
            try:
                return cls(await _connected(socket.socket(family, kind, protocol), address, timeout))
            except OSError as error:
                failure = error
        raise failure

    async def send(self, data: bytes, timeout: float) -> None:
        if self._prepare():
            rest, end = memoryview(data), time.monotonic() + timeout
            while rest:
                with contextlib.suppress(BlockingIOError):
                    rest = rest[self._raw.send(rest) :]
                if rest:
                    await self._block(end, writes=True)
        else:
            await self._within(asyncio.get_running_loop().sock_sendall(self._raw, data), timeout)

    async def receive(self, timeout: float) -> bytes:
        """Returns no bytes at the end of the stream."""
        if self._prepare():
            end = time.monotonic() + timeout
            while True:
                await self._block(end, writes=False)
                try:
                    return self._raw.recv(_READ_BYTES)
                except BlockingIOError:
                    continue
        return await self._within(asyncio.get_running_loop().sock_recv(self._raw, _READ_BYTES), timeout)

    def interrupt(self) -> None:
        """Ends a wait, also that of another thread."""
        if self._pid == os.getpid():
            with contextlib.suppress(OSError):
                self._raw.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self._raw.close()

    __del__ = close

    def _prepare(self) -> bool:
        """Returns True if the call blocks."""
        if self._pid != os.getpid():
            raise ConnectionAbortedError("the connection belongs to the parent process")
        return is_blocking()

    async def _block(self, end: float, *, writes: bool) -> None:
        """Waits until the socket is ready. `end` is a time of `time.monotonic`."""
        watchdog = self.watchdog
        while (left := end - time.monotonic()) > 0:
            if _is_ready(self._raw, left if watchdog is None else min(left, watchdog.interval), writes=writes):
                return
            if watchdog is None or left <= watchdog.interval or not await watchdog.is_alive():
                break
        raise TimeoutError("timed out")

    async def _within[T](self, operation: Awaitable[T], timeout: float) -> T:
        loop = asyncio.get_running_loop()
        timers: list[asyncio.TimerHandle | asyncio.Task[None]] = [loop.call_later(timeout, self._expire)]
        if (watchdog := self.watchdog) is not None:
            watch = functools.partial(self._watch, watchdog)
            timers.append(loop.call_later(watchdog.interval, lambda: timers.append(loop.create_task(watch()))))
        try:
            result = await operation
        except OSError:
            if not self._is_late:
                raise
        finally:
            for timer in timers:
                timer.cancel()
        if self._is_late:
            raise TimeoutError("timed out")
        return result

    async def _watch(self, watchdog: Watchdog) -> None:
        while await watchdog.is_alive():  # noqa: ASYNC110
            await asyncio.sleep(watchdog.interval)
        self._expire()

    def _expire(self) -> None:
        self._is_late = True
        self.interrupt()


class TlsStream:
    """TLS on a `Socket`, with the same `send` and `receive`."""

    def __init__(self, plain: Socket, context: ssl.SSLContext, host: str) -> None:
        self._plain = plain
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=host)

    async def handshake(self, timeout: float) -> None:
        await self._pump(self._tls.do_handshake, timeout)

    async def send(self, data: bytes, timeout: float) -> None:
        rest = memoryview(data)
        while rest:
            rest = rest[await self._pump(lambda: self._tls.write(rest[: 16 * _READ_BYTES]), timeout) :]  # noqa: B023

    async def receive(self, timeout: float) -> bytes:
        try:
            return await self._pump(lambda: self._tls.read(_READ_BYTES), timeout)
        except ssl.SSLEOFError, ssl.SSLZeroReturnError:
            return b""

    async def _pump[T](self, step: Callable[[], T], timeout: float) -> T:
        while True:
            try:
                result = step()
            except ssl.SSLWantReadError:
                await self._flush(timeout)
                if data := await self._plain.receive(timeout):
                    self._incoming.write(data)
                else:
                    self._incoming.write_eof()
            else:
                await self._flush(timeout)
                return result

    async def _flush(self, timeout: float) -> None:
        if self._outgoing.pending:
            await self._plain.send(self._outgoing.read(), timeout)


def _is_ready(raw: socket.socket, timeout: float, *, writes: bool) -> bool:
    # Windows has no poll. Elsewhere select fails for descriptors from 1024 on.
    if not hasattr(select, "poll"):
        return any(select.select([] if writes else [raw], [raw] if writes else [], [raw], timeout))
    poll = select.poll()
    poll.register(raw, select.POLLOUT if writes else select.POLLIN)
    return bool(poll.poll(min(timeout * 1000, 2**31 - 1)))


async def _connected(raw: socket.socket, address: tuple[object, ...], timeout: float) -> socket.socket:
    raw.setblocking(False)
    connecting = asyncio.ensure_future(asyncio.get_running_loop().sock_connect(raw, address))

    def abandon(ended: asyncio.Future[None]) -> None:
        if not ended.cancelled():
            ended.exception()
        raw.close()

    try:
        done, _ = await asyncio.wait([connecting], timeout=timeout)
        if not done:
            raise TimeoutError("timed out")
        connecting.result()
    except BaseException:
        # The loop must forget the descriptor before another socket gets its number.
        connecting.add_done_callback(abandon)
        connecting.cancel()
        raise
    return raw
