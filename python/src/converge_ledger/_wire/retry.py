"""Repeats calls while the server is away."""

import asyncio
import logging
import math
import random
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from .._errors import LedgerError
from .._runtime import is_blocking, resolved, sleep
from .connection import Patience
from .failover import Failover
from .failures import deadline_error

logger = logging.getLogger("converge_ledger")

# Longer than the server lets any call wait. After it the connection counts as dead.
SILENCE_SECONDS = 120.0
_FIRST_WAIT, _LONGEST_WAIT = 0.1, 1.0
# Most restarts are shorter than this, and need no warning.
_QUIET_SECONDS = 2.0
# Failures further apart than this belong to different absences.
_APART_SECONDS = 15.0
# The global generator is the user's, who may have seeded it.
_jitter = random.SystemRandom()


@dataclass(frozen=True)
class RetryPolicy:
    retry_for: float
    timeout: float | None
    wait_for_rate_limits: bool
    on_retry: Callable[[LedgerError, float], object]

    async def run[T](self, attempt: Callable[[Patience], Awaitable[T]], nodes: int) -> T:
        """Repeats `attempt`, which is given its time limits, until it succeeds or is to be given up."""
        first = time.monotonic()
        failures = 0
        failover = Failover(nodes, self.timeout)
        while True:
            began = time.monotonic()
            deadline = None if self.timeout is None else first + self.timeout
            patience = Patience(SILENCE_SECONDS, deadline, failover.probe_after)
            try:
                if deadline is None or is_blocking():
                    return await attempt(patience)
                return await self._before(deadline, attempt(patience))
            except LedgerError as error:
                failures += 1
                now = time.monotonic()
                if failover.moves_on(error) and now < (deadline or math.inf):
                    await self.wait(error, 0)
                    continue
                delay = delay_after(error, failures)
                is_patient = error.reason == "RATE_LIMITED" and self.wait_for_rate_limits
                # An attempt that the deadline cuts off would hide the cause.
                is_last = self.is_enough(error, first) or now + delay + (now - began) >= (deadline or math.inf)
                if not error.transient or (is_last and not is_patient):
                    raise
                await self.wait(error, delay)
                if is_patient:
                    first = time.monotonic()

    def is_enough(self, error: LedgerError, since: float) -> bool:
        """Tells if `retry_for` has passed, or is shorter than the wait that a rate limit or a proxy asks for."""
        is_too_long = error.reason in ("RATE_LIMITED", "UNREACHABLE") and error.retry_after > self.retry_for
        return is_too_long or time.monotonic() - since >= self.retry_for

    async def _before[T](self, deadline: float, attempt: Awaitable[T]) -> T:
        """Under asyncio the deadline also ends the waits for a token, an address, a turn and a shared request."""
        try:
            async with asyncio.timeout(deadline - time.monotonic()) as limit:
                return await attempt
        except TimeoutError:
            if limit.expired():
                raise deadline_error(self.timeout) from None
            raise

    async def wait(self, error: LedgerError, delay: float) -> None:
        await resolved(self.on_retry(error, delay))
        await sleep(delay)


def delay_after(error: LedgerError, failures: int) -> float:
    """Returns the seconds to wait: never fewer than the server has asked for, and not the same for all clients."""
    bound = min(_LONGEST_WAIT, _FIRST_WAIT * 2.0 ** min(failures - 1, 30))
    return max(error.retry_after, bound * _jitter.uniform(0.5, 1))


class AbsenceWarning:
    """The default of `on_retry`: one warning for each absence of the server, since a silent program looks stuck."""

    def __init__(self) -> None:
        self._began = self._last = -math.inf
        self._is_told = False

    def __call__(self, error: LedgerError, delay: float) -> None:
        if error.reason != "UNREACHABLE":
            return
        now = time.monotonic()
        if now - self._last > _APART_SECONDS:
            self._began, self._is_told = now, False
        self._last = now
        if not self._is_told and now - self._began >= _QUIET_SECONDS:
            self._is_told = True
            logger.warning("converge-ledger waits: %s", error)
