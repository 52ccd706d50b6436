"""The responses of one HTTP/1.1 connection, parsed by llhttp."""

from typing import NamedTuple

import httptools

_HEAD_BYTES_MAX = 256 * 1024


class Head(NamedTuple):
    status: int
    headers: dict[bytes, bytes]

    def header(self, name: str) -> str:
        return self.headers.get(name.encode(), b"").decode("latin-1")


class NotHttpError(OSError):
    """The peer has answered in another protocol."""


class ResponseParser:
    """The methods that begin with `on_` are the callbacks of httptools."""

    def __init__(self) -> None:
        self._parser = httptools.HttpResponseParser(self)
        self.expect_response()

    def expect_response(self) -> None:
        self.head: Head | None = None
        self.pieces: list[bytes] = []
        self.is_complete = False
        self.keeps_alive = False
        self._headers: dict[bytes, bytes] = {}
        self._head_bytes = 0

    def feed(self, data: bytes) -> None:
        """No bytes mean that the connection has closed. Raises OSError."""
        if not data:
            return self._end()
        try:
            self._parser.feed_data(data)
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            self.keeps_alive = False
            if self.head is None:
                raise NotHttpError(str(error)[:100]) from None
            if not self.is_complete:
                raise ConnectionResetError("the answer broke off") from None
        self._head_bytes += len(data)
        if self.head is None and self._head_bytes > _HEAD_BYTES_MAX:
            raise NotHttpError(f"the headers have over {_HEAD_BYTES_MAX} bytes")
        return None

    def on_message_begin(self) -> None:
        # After a complete response, this is one that no request has asked for.
        self.keeps_alive = False
        self._headers = {}

    def on_header(self, name: bytes, value: bytes) -> None:
        if self.head is None:
            self._headers[name.lower()] = value

    def on_headers_complete(self) -> None:
        if self.head is None and (status := self._parser.get_status_code()) >= 200:
            self.head = Head(status, self._headers)

    def on_body(self, body: bytes) -> None:
        if not self.is_complete:
            self.pieces.append(body)

    def on_message_complete(self) -> None:
        if self.head is not None and not self.is_complete:
            self.is_complete = True
            self.keeps_alive = self._parser.should_keep_alive()

    def _end(self) -> None:
        if self.head is None:
            raise ConnectionResetError("the connection closed without an answer")
        if self.head.header("content-length") or self.head.header("transfer-encoding"):
            raise ConnectionResetError("the answer broke off")
        self.is_complete = True
