"""Sends the appends of one turn of the event loop as one AppendMany. Each keeps its own answer and retries."""

from __future__ import annotations

import asyncio
import contextlib
import threading
import time
from typing import NamedTuple

from .._errors import LedgerError
from .._runtime import is_blocking
from .connection import Patience
from .failures import deadline_error, status_error
from .transport import CONTEXT_SERVICE, LEDGER_SERVICE, SILENCE_SECONDS, Message, Transport, encode_message

_REQUEST_BYTES_MAX = 64 * 1024 - 32
_APPENDS_MAX = 1024
# After a server or a proxy has refused AppendMany, appends go one by one for this long.
_SINGLY_SECONDS = 60.0


class _Waiting(NamedTuple):
    body: bytes
    deadline: float | None
    answer: asyncio.Future[Message | LedgerError | None]
    """None tells the caller to send the append by itself."""


class _Batch:
    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self.appends: list[_Waiting] = []
        self.size = 0
        self.is_open = True


class AppendQueue:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._thread = threading.local()
        self._singly_until = 0.0
        # The loop holds tasks only weakly.
        self._tasks: set[asyncio.Task[None]] = set()

    def __reduce__(self) -> tuple[type[AppendQueue], tuple[Transport]]:
        return AppendQueue, (self._transport,)

    async def append(self, request: Message) -> Message:
        """The request must have an idempotency key."""
        body = encode_message(request)
        return await self._transport.policy.run(lambda deadline: self._attempt(body, deadline))

    async def _attempt(self, body: bytes, deadline: float | None) -> Message:
        if not is_blocking() and len(body) < _REQUEST_BYTES_MAX and time.monotonic() >= self._singly_until:
            answer = await self._enqueue(body, deadline)
            if isinstance(answer, LedgerError):
                raise answer
            if answer is not None:
                return answer
        return await self._transport.attempt(CONTEXT_SERVICE + "Append", body, deadline)

    def _enqueue(self, body: bytes, deadline: float | None) -> asyncio.Future[Message | LedgerError | None]:
        loop = asyncio.get_running_loop()
        batch: _Batch | None = getattr(self._thread, "batch", None)
        if (
            batch is None
            or not batch.is_open
            or batch.loop is not loop
            or len(batch.appends) == _APPENDS_MAX
            or batch.size + len(body) >= _REQUEST_BYTES_MAX
        ):
            batch = self._thread.batch = _Batch(loop)
            loop.call_soon(self._flush, batch)
        waiting = _Waiting(body, deadline, loop.create_future())
        batch.appends.append(waiting)
        batch.size += len(body) + 1
        if deadline is not None:
            late = deadline_error(self._transport.policy.timeout)
            timer = loop.call_later(deadline - time.monotonic(), _settle, waiting, late)
            waiting.answer.add_done_callback(lambda _: timer.cancel())
        return waiting.answer

    def _flush(self, batch: _Batch) -> None:
        appends, batch.appends, batch.is_open = batch.appends, [], False
        if len(appends) == 1:
            _settle(appends[0], None)
            return
        task = batch.loop.create_task(self._send(appends))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _send(self, appends: list[_Waiting]) -> None:
        try:
            async with self._transport.loop_state().turns:
                await self._exchange([waiting for waiting in appends if not waiting.answer.done()])
        except LedgerError as error:
            if error.reason == "UNREACHABLE" and error.transient:
                for waiting in appends:
                    _settle(waiting, error)
            else:
                self._singly_until = time.monotonic() + _SINGLY_SECONDS
        except (ValueError, LookupError):
            pass  # Sent by itself, each append raises this to its caller.
        finally:
            for waiting in appends:
                _settle(waiting, None)

    async def _exchange(self, appends: list[_Waiting]) -> None:
        if not appends:
            return
        body = b'{"appends":[%s]}' % b",".join(waiting.body for waiting in appends)
        deadlines = [waiting.deadline for waiting in appends if waiting.deadline is not None]
        patience = Patience(SILENCE_SECONDS, max(deadlines, default=None))
        async with contextlib.aclosing(self._transport.stream(LEDGER_SERVICE + "AppendMany", body, patience)) as stream:
            async for message in stream:
                for result in message.get("results", ()):
                    answer = status_error(result["error"]) if "error" in result else result["appended"]
                    _settle(appends[result.get("index", 0)], answer)


def _settle(waiting: _Waiting, answer: Message | LedgerError | None) -> None:
    if not waiting.answer.done():
        waiting.answer.set_result(answer)
