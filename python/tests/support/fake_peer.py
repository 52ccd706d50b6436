"""A program on loopback that answers as a test tells it to, or passes requests on to a ledger."""

import contextlib
import http.client
import json
import struct
import threading
from base64 import b64encode
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import urlsplit

from converge_ledger._wire.schemas import BINARY_METHODS, ERROR_DETAILS


@dataclass
class Request:
    path: str
    headers: dict[str, str]
    body: bytes

    @property
    def method(self) -> str:
        return self.path.rpartition("/")[2]

    def json(self) -> Any:
        """Returns the message, also one in binary."""
        body = self.body[5:] if "connect+" in self.headers["content-type"] else self.body
        return BINARY_METHODS[self.path][0].decode(body) if self.path in BINARY_METHODS else json.loads(body)


@dataclass
class Response:
    body: bytes = b""
    status: int = 200
    headers: dict[str, str] = field(default_factory=lambda: {"content-type": "application/json"})


@dataclass
class FakePeer:
    url: str
    requests: list[Request]

    @property
    def methods(self) -> list[str]:
        return [request.method for request in self.requests]


@contextlib.contextmanager
def fake_peer(answer: Callable[[Request], Response | None]) -> Iterator[FakePeer]:
    """None closes the connection without an answer."""
    requests: list[Request] = []

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_POST(self) -> None:
            headers = {name.lower(): text for name, text in self.headers.items()}
            request = Request(self.path, headers, self.rfile.read(int(headers["content-length"])))
            requests.append(request)
            response = answer(request)
            if response is None:
                self.close_connection = True
                return
            with contextlib.suppress(OSError):
                self.send_response(response.status)
                for name, text in {"content-length": str(len(response.body)), **response.headers}.items():
                    self.send_header(name, text)
                self.end_headers()
                self.wfile.write(response.body)

        def log_message(self, *arguments: object) -> None:
            pass

    class Server(ThreadingHTTPServer):
        request_queue_size = 128

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield FakePeer(f"http://127.0.0.1:{server.server_port}", requests)
        finally:
            server.shutdown()


def forward(url: str, request: Request) -> Response:
    """Passes on a request whose answer has an end."""
    with contextlib.closing(http.client.HTTPConnection(urlsplit(url).netloc)) as connection:
        headers = {name: text for name, text in request.headers.items() if name != "host"}
        connection.request("POST", request.path[request.path.index("/converge.") :], request.body, headers)
        response = connection.getresponse()
        return Response(response.read(), response.status, {"content-type": response.headers["content-type"]})


def message(value: object) -> Response:
    return Response(json.dumps(value).encode())


def binary(method: str, value: dict[str, Any]) -> Response:
    return Response(BINARY_METHODS[method][1].encode(value), headers={"content-type": "application/proto"})


def stream(*messages: object, end: object = None) -> Response:
    """Without `end` the stream breaks off."""
    parts = [(0, each) for each in messages] + ([] if end is None else [(2, end)])
    encoded = [(flags, json.dumps(each).encode()) for flags, each in parts]
    body = b"".join(struct.pack(">BI", flags, len(data)) + data for flags, data in encoded)
    return Response(body, headers={"content-type": "application/connect+json"})


def refusal(status: int, code: str, reason: str, **facts: str) -> Response:
    info = ERROR_DETAILS["google.rpc.ErrorInfo"].encode(
        {"domain": "converge-ledger", "reason": reason, "metadata": facts}
    )
    detail = {"type": "google.rpc.ErrorInfo", "value": b64encode(info).decode().rstrip("=")}
    return Response(json.dumps({"code": code, "message": reason, "details": [detail]}).encode(), status)
