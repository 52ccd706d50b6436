"""Keeps a watch open across broken connections."""

import time
from collections.abc import AsyncGenerator
from contextlib import aclosing
from typing import Protocol

from .._errors import LedgerError, client_error
from .._wire.connection import Patience
from .._wire.failover import Failover
from .._wire.protobuf import Message
from .._wire.retry import delay_after
from .._wire.transport import Lifetime, Transport, encode_request

HEARTBEAT_SECONDS = 15.0


class Position(Protocol):
    """Knows where the next connection continues."""

    def request(self) -> Message: ...

    def recovery(self, error: LedgerError, was_connected: bool) -> Message | None:
        """Returns a message that stands for an error which the next connection puts right."""

    def may_pass(self, error: LedgerError) -> bool:
        """Tells if an error that is not transient may still pass by itself."""


async def reconnecting(
    transport: Transport, lifetime: Lifetime, method: str, position: Position, heartbeat: float
) -> AsyncGenerator[Message]:
    """Yields messages until the server refuses or the client is closed. Once connected, it never gives up."""
    began = time.monotonic()
    nodes = len(transport.settings.servers)
    failover = Failover(nodes)
    was_connected, failures = False, 0
    while not lifetime.is_over:
        body = encode_request(method, {**position.request(), "heartbeatMs": round(heartbeat * 1000)})
        patience = Patience(max(3 * heartbeat, HEARTBEAT_SECONDS), probe_after=failover.probe_after)
        try:
            async with aclosing(transport.stream(method, body, patience, is_watch=True)) as stream:
                async for message in stream:
                    if lifetime.is_over:
                        return
                    was_connected, failures, failover = True, 0, Failover(nodes)
                    yield message
            raise client_error("UNAVAILABLE", "the server ended the watch", "connect again", transient=True)
        except LedgerError as error:
            if lifetime.is_over:
                return
            failures += 1
            if failover.moves_on(error):
                await transport.policy.wait(error, 0)
                continue
            # The token has ended while the connection was open: the next one gets one attempt.
            may_renew = callable(transport.settings.token) and error.code == "UNAUTHENTICATED" and failures == 1
            may_go_on = error.transient or (may_renew and was_connected) or position.may_pass(error)
            if (recovery := position.recovery(error, was_connected)) is not None:
                yield recovery
            elif not may_go_on or (not was_connected and transport.policy.is_enough(error, began)):
                raise
            await transport.policy.wait(error, delay_after(error, failures))
