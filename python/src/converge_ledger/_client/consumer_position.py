"""Saves a worker's position after a time, after a number of entries, and at the end. A save also tells of a reset."""

import dataclasses
import time
from collections.abc import Callable
from dataclasses import dataclass

from .._concurrency import Bell
from .._errors import LedgerError
from .._wire.transport import Lifetime, Transport
from .consumers import save_progress

_SAVE_SECONDS = 5.0
_SAVE_AGAIN_SECONDS = 0.25
# A worker whose position stands still asks for a reset at this interval.
_POLL_SECONDS = 5.0
_LATE_SECONDS = 0.25


@dataclass(frozen=True, slots=True)
class SaveRules:
    name: str
    prefix: str
    key: str | None
    save_after: float
    save_after_entries: int
    on_other_worker: Callable[[], None]


class ConsumerPosition:
    def __init__(
        self, transport: Transport, lifetime: Lifetime, rules: SaveRules, handled: Callable[[], tuple[str, int]]
    ) -> None:
        """`handled` returns the cursor to save, and the number of items up to it."""
        policy = dataclasses.replace(transport.policy, timeout=_SAVE_SECONDS, wait_for_rate_limits=False)
        self._transport = Transport(dataclasses.replace(transport.settings, policy=policy))
        self._lifetime = lifetime
        self._rules = rules
        self._handled = handled
        self._saved_cursor, self.saved_items = handled()
        self._sent_items = self.saved_items
        self._due = Bell()
        self._interval = min(max(rules.save_after, 0.01), _POLL_SECONDS)
        self._looked_at = time.monotonic()
        self._is_ending = False
        self._was_overwritten = False
        self.continue_at: str | None = None
        """Set once the ledger has named another position. Nothing is saved after that."""
        self.failure: Exception | None = None

    @property
    def is_late(self) -> bool:
        """True while a save is overdue, as when handlers block the event loop."""
        return time.monotonic() - self._looked_at > self._interval + _LATE_SECONDS

    async def begin(self) -> None:
        """Creates the consumer if necessary. Raises if the ledger refuses the position."""
        await self._save_patiently()

    def hurry(self, passed: int) -> None:
        """A save begins when half of the allowed items are unsaved, so that the worker need not wait for it."""
        if 2 * (passed - self._sent_items) >= self._rules.save_after_entries:
            self._due.ring()

    async def keep_saving(self, on_saved: Callable[[], None]) -> None:
        """Runs until `end`, a reset or a refusal."""
        saved_at = time.monotonic()
        try:
            while not self._is_ending and self.continue_at is None:
                await self._due.wait(self._interval)
                cursor, items = self._handled()
                has_moved = cursor != self._saved_cursor or items != self.saved_items
                if has_moved or time.monotonic() - saved_at >= _POLL_SECONDS:
                    await self._save_patiently()
                    saved_at = time.monotonic()
                self._looked_at = time.monotonic()
                on_saved()
        except Exception as error:
            self.failure = error
            on_saved()

    def end(self) -> None:
        self._is_ending = True
        self._due.ring()

    async def finish(self) -> None:
        """Raises if the ledger does not take the last position within a few seconds."""
        try:
            if self.continue_at is None and self._handled()[0] != self._saved_cursor:
                await self._save()
        finally:
            self._transport.pools.close()
            # The save may have started the local memory of a client that was closed.
            if self._lifetime.is_over:
                self._transport.settings.servers.close()

    async def _save_patiently(self) -> None:
        """Like the watch, a save outlasts a server that is away."""
        while not self._is_ending and not self._lifetime.is_over:
            try:
                await self._save()
                return
            except LedgerError as error:
                if not error.transient and error.code != "DEADLINE_EXCEEDED":
                    raise
                await self._due.wait(max(_SAVE_AGAIN_SECONDS, error.retry_after))

    async def _save(self) -> None:
        rules = self._rules
        cursor, self._sent_items = self._handled()
        answer = await save_progress(self._transport, rules.name, rules.prefix, rules.key, cursor, self._saved_cursor)
        self._saved_cursor, self.saved_items = cursor, self._sent_items
        self.continue_at = answer.get("continueAt")
        # One such save may be that of an earlier run, one that was cut off, or the cluster's own.
        is_overwritten = bool(answer.get("hasOtherWorker"))
        if is_overwritten and self._was_overwritten:
            rules.on_other_worker()
        self._was_overwritten = is_overwritten
