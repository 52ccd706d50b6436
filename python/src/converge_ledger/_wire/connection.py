"""One HTTP/1.1 connection."""

from __future__ import annotations

import ssl
import time
from collections.abc import Callable
from typing import NamedTuple

import h11

from .addresses import Address, Proxy, proxy_for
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


class Head(NamedTuple):
    status: int
    headers: dict[bytes, bytes]

    def header(self, name: str) -> str:
        return self.headers.get(name.encode(), b"").decode("latin-1")


class NotHttpError(OSError):
    """The peer has answered in another protocol."""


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
        self._http = h11.Connection(h11.CLIENT)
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
        request = h11.Request(method="POST", target=self._base + path, headers=all_headers)
        data = self._http.send(request) + self._http.send(h11.Data(data=body)) + self._http.send(h11.EndOfMessage())
        try:
            await self._stream.send(data, patience.seconds())
        except ConnectionError:
            # A server may refuse a request, and close, before it has read all of it.
            self._http.send_failed()
        return await self._read_head(patience)

    async def read(self, patience: Patience) -> bytes | None:
        """Returns the next piece of the response's body, or None at its end."""
        try:
            event = await self._next_event(patience)
        except h11.RemoteProtocolError as error:
            raise ConnectionResetError("the answer broke off") from error
        return event.data if isinstance(event, h11.Data) else None

    def recycle(self) -> bool:
        """Prepares the next request. Returns False if the connection cannot take one."""
        if self._http.our_state is not h11.DONE or self._http.their_state is not h11.DONE:
            return False
        self._http.start_next_cycle()
        return not any(self._http.trailing_data)

    async def _tunnel(self, proxy: Proxy, patience: Patience) -> None:
        target = self.address.authority
        request = h11.Request(method="CONNECT", target=target, headers=[("host", target), *proxy.headers])
        await self._stream.send(self._http.send(request) + self._http.send(h11.EndOfMessage()), patience.seconds())
        head = await self._read_head(patience)
        if head.status != 200:
            raise TunnelRefusedError(head)
        self._http = h11.Connection(h11.CLIENT)

    async def _read_head(self, patience: Patience) -> Head:
        try:
            while isinstance(event := await self._next_event(patience), h11.InformationalResponse):
                pass
        except h11.RemoteProtocolError as error:
            rest, is_closed = self._http.trailing_data
            if not is_closed or not b"HTTP/".startswith(rest[:5]):
                raise NotHttpError(str(error)[:100]) from error
        else:
            if isinstance(event, h11.Response):
                return Head(event.status_code, dict(event.headers))
        raise ConnectionResetError("the connection closed without an answer")

    async def _next_event(self, patience: Patience) -> object:
        while (event := self._http.next_event()) is h11.NEED_DATA:
            self._http.receive_data(await self._stream.receive(patience.seconds()))
        return event
