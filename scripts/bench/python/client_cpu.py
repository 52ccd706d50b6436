"""Appends with the client and with bare `http.client`, in alternation, and prints the microseconds of processor time
for one append in each round.

Arguments: the ledger's address, the rounds, their seconds.
"""

import json
import sys
import threading
import time
import uuid
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from functools import partial
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import urlsplit

from converge_ledger import Ledger, LedgerError

CONTEXT = "threads/1"
MESSAGE = {
    "role": "assistant",
    "content": "word " * 400,
    "tool_calls": [
        {"id": f"call_{number}", "name": "search", "arguments": {"query": "word " * 20, "limit": 10}}
        for number in range(6)
    ],
    "usage": {"input_tokens": 1200, "output_tokens": 400},
}
PLACEHOLDER = uuid.uuid4().hex


@dataclass(frozen=True)
class Request:
    path: str
    headers: dict[str, str]
    body: bytes


def record_request() -> Request:
    """Returns the request that the client makes for an append with the idempotency key PLACEHOLDER."""
    requests = []

    class Recorder(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            headers = {name: value for name, value in self.headers.items() if name.lower() != "host"}
            requests.append(Request(self.path, headers, self.rfile.read(int(self.headers["content-length"]))))
            self.send_error(400)

    with HTTPServer(("127.0.0.1", 0), Recorder) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        with Ledger(f"http://127.0.0.1:{server.server_port}") as ledger, suppress(LedgerError):
            ledger.append(CONTEXT, "message", MESSAGE, idempotency_key=PLACEHOLDER)
    return requests[0]


def bare_append(connection: HTTPConnection, request: Request) -> None:
    body = request.body.replace(PLACEHOLDER.encode(), uuid.uuid4().hex.encode())
    connection.request("POST", request.path, body, request.headers)
    response = connection.getresponse()
    answer = response.read()
    if response.status != 200:
        sys.exit(f"the ledger answered {response.status}: {answer!r}")


def measure(append: Callable[[], object], seconds: float) -> tuple[float, int]:
    """Returns the microseconds of processor time for one append, and the number of appends."""
    count, end, began = 0, time.monotonic() + seconds, time.process_time()
    while count == 0 or time.monotonic() < end:
        append()
        count += 1
    return (time.process_time() - began) * 1e6 / count, count


def main(url: str, rounds: int, seconds: float) -> None:
    request = record_request()
    pairs, acknowledged = [], 0
    with Ledger(url) as ledger:
        for _ in range(1 + rounds):
            ours, our_count = measure(lambda: ledger.append(CONTEXT, "message", MESSAGE), seconds)
            # A new connection, because the server may have closed one that was idle for a round.
            with closing(HTTPConnection(urlsplit(url).netloc)) as connection:
                bare, bare_count = measure(partial(bare_append, connection, request), seconds)
            pairs.append((ours, bare))
            acknowledged += our_count + bare_count
        stored = ledger.describe(CONTEXT).latest_sequence
    if stored != acknowledged:
        sys.exit(f"{acknowledged} entries were acknowledged, {stored} are stored")
    print(json.dumps(pairs[1:]))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), float(sys.argv[3]))
