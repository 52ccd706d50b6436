"""One HTTP/1.1 connection."""

import ssl
import time
from typing import NamedTuple

from .addresses import Address
from .credentials import user_agent
from .inflater import ENCODINGS, Inflater
from .proxies import Proxy, proxy_for
from .response_parser import Head, NotHttpError, ResponseParser
from .sockets import Socket, TlsStream

_CONNECT_SECONDS = 10.0


class Patience(NamedTuple):
    """The time limits of one request."""

    silence: float
    """The seconds that one read or write may take."""
    deadline: float | None = None
    """A time of `time.monotonic`."""
    probe_after: float | None = None
    """The seconds of silence after which the node gets a health check. None if the call will not move on."""

    def connect_seconds(self) -> float:
        """Connecting is a health check by itself, so it gets the time of the silence and of the check."""
        return min(_CONNECT_SECONDS if self.probe_after is None else 2 * self.probe_after, self.seconds())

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


class ProxyUnreachableError(OSError):
    """A proxy has not taken the connection, or has not answered CONNECT in HTTP."""

    def __init__(self, proxy: Proxy, cause: OSError) -> None:
        super().__init__(str(cause))
        self.proxy = proxy


class Connection:
    """Methods raise OSError. After any exception the connection must be closed."""

    def __init__(self, address: Address, tls: ssl.SSLContext | None, socket: Socket, proxy: Proxy | None) -> None:
        self.address = address
        self.tls = tls
        self.proxy = proxy
        self.socket = socket
        self._stream: Socket | TlsStream = socket
        self._response = ResponseParser()
        self._inflater: Inflater | None = None
        self._is_sent = False
        forwarder = None if address.is_tls else proxy
        self._base = address.path if forwarder is None else address.url
        self._headers = [("host", address.host_header), *(forwarder.headers if forwarder else [])]

    @classmethod
    async def open(cls, address: Address, tls: ssl.SSLContext | None, patience: Patience) -> Connection:
        """`tls` is None for an address without TLS."""
        proxy = proxy_for(address)
        peer = proxy or address
        try:
            socket = await Socket.connect(peer.host, peer.port, patience.connect_seconds())
        except OSError as error:
            if proxy is None:
                raise
            raise ProxyUnreachableError(proxy, error) from None
        connection = cls(address, tls, socket, proxy)
        try:
            if tls is not None:
                if proxy is not None:
                    await connection._tunnel(proxy, patience)
                connection._stream = TlsStream(socket, tls, address.host)
                await connection._stream.handshake(patience.connect_seconds())
        except BaseException:
            socket.close()
            raise
        return connection

    async def post(self, path: str, headers: list[tuple[str, str]], body: bytes, patience: Patience) -> Head:
        all_headers = [*self._headers, *headers, ("content-length", str(len(body)))]
        self._response.expect_response()
        self._is_sent = False
        try:
            await self._stream.send(_request_head(f"POST {self._base}{path}", all_headers) + body, patience.seconds())
            self._is_sent = True
        except ConnectionError:
            # A server may refuse a request, and close, before it has read all of it.
            pass
        head = await self._read_head(patience)
        self._inflater = Inflater() if head.header("content-encoding").strip().lower() in ENCODINGS else None
        return head

    async def read(self, patience: Patience) -> bytes | None:
        """Returns the next piece of the response's decoded body, or None at its end."""
        inflater = self._inflater
        if inflater is None:
            return await self._read_encoded(patience)
        while not (piece := inflater.take()):
            if (data := await self._read_encoded(patience)) is None:
                inflater.end()
                return None
            inflater.feed(data)
        return piece

    def arrived_body(self) -> bytes | None:
        """Returns the body if all of it has come with the head, and needs no decoding."""
        response = self._response
        if not response.is_complete or self._inflater is not None:
            return None
        pieces, response.pieces = response.pieces, []
        return b"".join(pieces)

    async def _read_encoded(self, patience: Patience) -> bytes | None:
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
        request = _request_head(f"CONNECT {target}", [("host", target), ("user-agent", user_agent()), *proxy.headers])
        if patience.probe_after is not None:
            patience = patience._replace(silence=patience.connect_seconds())
        try:
            await self._stream.send(request, patience.seconds())
            head = await self._read_head(patience)
        except (ConnectionError, NotHttpError) as error:
            raise ProxyUnreachableError(proxy, error) from None
        if head.status != 200:
            raise TunnelRefusedError(head)
        self._response = ResponseParser()

    async def _read_head(self, patience: Patience) -> Head:
        while self._response.head is None:
            self._response.feed(await self._stream.receive(patience.seconds()))
        return self._response.head


def _request_head(line: str, headers: list[tuple[str, str]]) -> bytes:
    """Addresses, tokens and the caller's headers were checked when the client got them."""
    return "\r\n".join([f"{line} HTTP/1.1", *map(": ".join, headers), "\r\n"]).encode("ascii")
