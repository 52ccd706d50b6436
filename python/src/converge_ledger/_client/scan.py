"""Reads all entries of a selection, across broken connections."""

import time
from collections.abc import AsyncGenerator, Callable
from contextlib import aclosing

from .._errors import LedgerError
from .._runtime import resolved
from .._wire.connection import Patience
from .._wire.failover import Failover
from .._wire.protobuf import Message
from .._wire.retry import delay_after
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Transport, encode_request
from .entry import Entry, read_entry

_SCAN = LEDGER_SERVICE + "ScanEntries"
# The server sends a message every second, unless it waits for its storage or another node.
_SILENCE_SECONDS = 60.0


class GapTeller:
    """Passes each gap on once, although later answers name it again."""

    def __init__(self, on_gap: Callable[[str], object] | None) -> None:
        self._on_gap = on_gap
        self._told: set[str] = set()
        self.allows_gaps = on_gap is not None

    async def tell(self, answer: Message) -> None:
        for gap in answer.get("gaps", ()):
            if self._on_gap is not None and gap not in self._told:
                self._told.add(gap)
                await resolved(self._on_gap(gap))


async def scan(transport: Transport, selection: Message, keep_parts: bool, gaps: GapTeller) -> AsyncGenerator[Entry]:
    request = {"selection": selection, "keepParts": bool(keep_parts), "allowGaps": gaps.allows_gaps}
    async with aclosing(_answers(transport, request)) as answers:
        async for answer in answers:
            await gaps.tell(answer)
            for each in answer.get("entries", ()):
                yield read_entry(each["contextId"], each["entry"], Entry)


async def _answers(transport: Transport, request: Message) -> AsyncGenerator[Message]:
    """Gives up by the time since the scan last got further."""
    token = ""
    failures, failing_since = 0, time.monotonic()
    nodes = len(transport.settings.servers)
    failover = Failover(nodes)
    while True:
        begun_at = token
        body = encode_request(_SCAN, {**request, "resumeToken": token})
        patience = Patience(_SILENCE_SECONDS, probe_after=failover.probe_after)
        try:
            async with aclosing(transport.stream(_SCAN, body, patience)) as stream:
                async for answer in stream:
                    yield answer
                    token = answer.get("resumeToken", token)
            return
        except LedgerError as error:
            if got_further := token != begun_at:
                failures, failing_since, failover = 0, time.monotonic(), Failover(nodes)
            failures += 1
            if failover.moves_on(error):
                await transport.policy.wait(error, 0)
                continue
            may_renew = got_further and callable(transport.settings.token) and error.code == "UNAUTHENTICATED"
            if not (error.transient or may_renew) or transport.policy.is_enough(error, failing_since):
                raise
            await transport.policy.wait(error, delay_after(error, failures))
