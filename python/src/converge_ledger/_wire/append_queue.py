"""Sends the appends of one turn of the event loop as one AppendMany. Each keeps its own answer and retries."""

import asyncio
import contextlib
import time
from typing import NamedTuple

from .._errors import LedgerError
from .._runtime import is_blocking
from .connection import Patience
from .credentials import current_token
from .failures import status_error
from .protobuf import Message, repeated_field
from .retry import SILENCE_SECONDS
from .schemas import APPEND, APPEND_MANY
from .transport import Transport, encode_request

_REQUEST_BYTES_MAX = 64 * 1024 - 16
_APPENDS_MAX = 1024
# After a server or a proxy has refused AppendMany, appends go one by one for this long.
_SINGLY_SECONDS = 60.0
# The tag and the length of an append in its request.
_FIELD_BYTES = 4


class _Waiting(NamedTuple):
    body: bytes
    answer: asyncio.Future[Message | LedgerError | None]
    """None tells the caller to send the append by itself."""


class _Batch:
    """Appends with the same token and the same `probe_after` that fit in one request."""

    def __init__(self, token: str, probe_after: float | None) -> None:
        self.token = token
        self.probe_after = probe_after
        self.appends: list[_Waiting] = []
        self.size = 0
        self.task: asyncio.Task[None] | None = None

    def has_room(self, body: bytes) -> bool:
        return len(self.appends) < _APPENDS_MAX and self.size + len(body) < _REQUEST_BYTES_MAX

    def end_if_abandoned(self) -> None:
        if self.task is not None and all(waiting.answer.done() for waiting in self.appends):
            self.task.cancel()
            self.task = None


class AppendQueue:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._open: dict[tuple[asyncio.AbstractEventLoop, str, float | None], _Batch] = {}
        self._singly_until = 0.0
        # The loop holds tasks only weakly.
        self._tasks: set[asyncio.Task[None]] = set()

    def __reduce__(self) -> tuple[type[AppendQueue], tuple[Transport]]:
        return AppendQueue, (self._transport,)

    async def append(self, request: Message) -> Message:
        """The request must have an idempotency key."""
        body = encode_request(APPEND, request)
        return await self._transport.retried(lambda patience: self._attempt(body, patience))

    async def _attempt(self, body: bytes, patience: Patience) -> Message:
        # A token function may give each task another token.
        token = await current_token(self._transport.settings.token)
        if not is_blocking() and len(body) < _REQUEST_BYTES_MAX and time.monotonic() >= self._singly_until:
            answer = await self._send_together(body, token, patience.probe_after)
            if isinstance(answer, LedgerError):
                raise answer
            if answer is not None:
                return answer
        return await self._transport.attempt(APPEND, body, patience, token)

    async def _send_together(self, body: bytes, token: str, probe_after: float | None) -> Message | LedgerError | None:
        loop = asyncio.get_running_loop()
        batch = self._open.get((loop, token, probe_after))
        if batch is None or not batch.has_room(body):
            batch = self._open[loop, token, probe_after] = _Batch(token, probe_after)
            loop.call_soon(self._flush, loop, batch)
        waiting = _Waiting(body, loop.create_future())
        batch.appends.append(waiting)
        batch.size += len(body) + _FIELD_BYTES
        try:
            return await waiting.answer
        except asyncio.CancelledError:
            batch.end_if_abandoned()
            raise

    def _flush(self, loop: asyncio.AbstractEventLoop, batch: _Batch) -> None:
        key = loop, batch.token, batch.probe_after
        if self._open.get(key) is batch:
            del self._open[key]
        if len(batch.appends) == 1:
            _settle(batch.appends[0], None)
            return
        batch.task = loop.create_task(self._send(batch))
        self._tasks.add(batch.task)
        batch.task.add_done_callback(self._tasks.discard)

    async def _send(self, batch: _Batch) -> None:
        appends = batch.appends
        try:
            async with self._transport.turns():
                await self._exchange([waiting for waiting in appends if not waiting.answer.done()], batch)
        except LedgerError as error:
            if error.reason == "UNREACHABLE" and error.transient:
                for waiting in appends:
                    _settle(waiting, error)
            elif not error.transient and error.code != "UNAUTHENTICATED":
                self._singly_until = time.monotonic() + _SINGLY_SECONDS
        except ValueError, LookupError:
            pass  # Sent by itself, each append raises this to its caller.
        finally:
            for waiting in appends:
                _settle(waiting, None)

    async def _exchange(self, appends: list[_Waiting], batch: _Batch) -> None:
        if not appends:
            return
        body = repeated_field(1, [waiting.body for waiting in appends])
        patience = Patience(SILENCE_SECONDS, probe_after=batch.probe_after)
        answers = self._transport.stream(APPEND_MANY, body, patience, token=batch.token)
        async with contextlib.aclosing(answers):
            async for message in answers:
                for result in message.get("results", ()):
                    answer = status_error(result["error"]) if "error" in result else result["appended"]
                    _settle(appends[result.get("index", 0)], answer)


def _settle(waiting: _Waiting, answer: Message | LedgerError | None) -> None:
    if not waiting.answer.done():
        waiting.answer.set_result(answer)
