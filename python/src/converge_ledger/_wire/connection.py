"""One HTTP/1.1 connection."""

from __future__ import annotations

import contextlib
import ssl
import time
from collections.abc import Callable
from typing import NamedTuple

from .addresses import Address, Proxy, proxy_for
from .response_parser import Head, ResponseParser
from .sockets import Socket, TlsStream

_CONNECT_SECONDS = 10.0


class Patience(NamedTuple):
    """The time limits of one request."""

    silence: float
    """The seconds that one read or write may take."""
    deadline: float | None = None
    """A time of `time.monotonic`."""

    def seconds(self) -> float:
        if self.deadline is None:
            return self.silence
        left = self.deadline - time.monotonic()
        if left <= 0:
            raise TimeoutError("timed out")
        return min(self.silence, left)


class TunnelRefusedError(OSError):
    """A proxy has refused CONNECT."""

    def __init__(self, head: Head) -> None:
        super().__init__(f"the proxy answered {head.status}")
        self.head = head


class Connection:
    """Methods raise OSError. After any exception the connection must be closed."""

    def __init__(self, address: Address, socket: Socket, proxy: Proxy | None) -> None:
        self.address = address
        self.socket = socket
        self._stream: Socket | TlsStream = socket
        self._response = ResponseParser()
        self._is_sent = False
        forwarder = None if address.is_tls else proxy
        self._base = address.path if forwarder is None else address.url
        self._headers = [("host", address.host_header), *(forwarder.headers if forwarder else [])]

    @classmethod
    async def open(cls, address: Address, tls: Callable[[], ssl.SSLContext], patience: Patience) -> Connection:
        proxy = proxy_for(address)
        peer = proxy or address
        socket = await Socket.connect(peer.host, peer.port, min(_CONNECT_SECONDS, patience.seconds()))
        connection = cls(address, socket, proxy)
        try:
            if address.is_tls:
                if proxy is not None:
                    await connection._tunnel(proxy, patience)
                connection._stream = TlsStream(socket, tls(), address.host)
                await connection._stream.handshake(min(_CONNECT_SECONDS, patience.seconds()))
        except BaseException:
            socket.close()
            raise
        return connection

    async def post(self, path: str, headers: list[tuple[str, str]], body: bytes, patience: Patience) -> Head:
        all_headers = [*self._headers, *headers, ("content-length", str(len(body)))]
        self._response.expect_response()
        self._is_sent = False
        # A server may refuse a request, and close, before it has read all of it.
        with contextlib.suppress(ConnectionError):
            await self._stream.send(_request_head(f"POST {self._base}{path}", all_headers) + body, patience.seconds())
            self._is_sent = True
        return await self._read_head(patience)

    async def read(self, patience: Patience) -> bytes | None:
        """Returns the next piece of the response's body, or None at its end."""
        response = self._response
        while not response.pieces:
            if response.is_complete:
                return None
            response.feed(await self._stream.receive(patience.seconds()))
        pieces, response.pieces = response.pieces, []
        return b"".join(pieces)

    @property
    def is_reusable(self) -> bool:
        return self._is_sent and self._response.keeps_alive

    async def _tunnel(self, proxy: Proxy, patience: Patience) -> None:
        target = self.address.authority
        request = _request_head(f"CONNECT {target}", [("host", target), *proxy.headers])
        await self._stream.send(request, patience.seconds())
        head = await self._read_head(patience)
        if head.status != 200:
            raise TunnelRefusedError(head)
        self._response = ResponseParser()

    async def _read_head(self, patience: Patience) -> Head:
        while self._response.head is None:
            self._response.feed(await self._stream.receive(patience.seconds()))
        return self._response.head


def _request_head(line: str, headers: list[tuple[str, str]]) -> bytes:
    """Addresses, tokens and the caller's headers were checked when the client got them."""
    return "".join([line, " HTTP/1.1\r\n", *[f"{name}: {value}\r\n" for name, value in headers], "\r\n"]).encode(
        "ascii"
    )
