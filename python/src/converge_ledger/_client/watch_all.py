"""Follows all contexts below a prefix, across broken connections."""

from collections.abc import AsyncGenerator
from contextlib import aclosing

from .._errors import LedgerError
from .._wire.failures import status_error
from .._wire.protobuf import Message
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Lifetime, Transport
from .arguments import optional_text
from .entry import FollowedEntry, read_entry
from .notice import CAUGHT_UP, Notice, OnNotice, deliver, reset_notice
from .reconnecting import HEARTBEAT_SECONDS, reconnecting


class PrefixPosition:
    def __init__(self, prefix: str, key: str | None, after: str | None, share: tuple[int, int] | None = None) -> None:
        self._fixed: Message = {"prefix": prefix, "key": optional_text("key", key)}
        if share is not None:
            self._fixed["share"] = {"index": int(share[0]), "count": int(share[1])}
        self.cursor = optional_text("after", after)

    def request(self) -> Message:
        return {**self._fixed, **({"onlyNew": True} if self.cursor == "now" else {"after": self.cursor})}

    def recovery(self, error: LedgerError, was_connected: bool) -> Message | None:
        return None

    def may_pass(self, error: LedgerError) -> bool:
        return False


async def follow(
    transport: Transport, lifetime: Lifetime, position: PrefixPosition, heartbeat: float
) -> AsyncGenerator[FollowedEntry | Notice | None]:
    """Yields None for an event that only moves the position."""
    was_caught_up = False
    async with aclosing(
        reconnecting(transport, lifetime, LEDGER_SERVICE + "FollowContexts", position, heartbeat)
    ) as messages:
        async for message in messages:
            for event in message.get("events", ()):
                if lifetime.is_over:
                    return
                position.cursor = event.get("cursor", position.cursor)
                is_repeated = was_caught_up and "caughtUp" in event
                was_caught_up = was_caught_up or "caughtUp" in event
                yield None if is_repeated else _read(event, position.cursor)


async def watch_all(
    transport: Transport,
    lifetime: Lifetime,
    position: PrefixPosition,
    on_notice: OnNotice | None,
    on_erased: OnNotice,
) -> AsyncGenerator[FollowedEntry]:
    async with aclosing(follow(transport, lifetime, position, HEARTBEAT_SECONDS)) as items:
        async for item in items:
            if isinstance(item, Notice):
                await deliver(item, on_erased if item.kind == "erased" else on_notice)
            elif item is not None:
                yield item


def _read(event: Message, cursor: str) -> FollowedEntry | Notice | None:
    if "entry" in event:
        entry = read_entry(event["entry"]["contextId"], event["entry"]["entry"], FollowedEntry)
        entry.cursor = cursor
        return entry
    if "reset" in event:
        return reset_notice(event["reset"]["contextId"], int(event["reset"].get("sequence", 0)), cursor)
    if "failure" in event:
        failure = event["failure"]
        context, error = failure["contextId"], status_error(failure.get("error", {}))
        skipped = range(int(failure.get("afterSequence", 0)) + 1, int(failure.get("throughSequence", 0)) + 1)
        entries = f"entries {skipped.start} to {skipped.stop - 1}" if skipped else "entries"
        message = f"{entries} of {context!r} cannot be read: {error}"
        return Notice("failure", message, context, skipped=skipped, error=error, cursor=cursor)
    if "erased" in event:
        told = event["erased"]
        context = told["contextId"]
        erased = range(int(told.get("afterSequence", 0)) + 1, int(told["throughSequence"]) + 1)
        entries, were = (
            (f"entries {erased[0]} to {erased[-1]}", "were") if erased[1:] else (f"entry {erased[0]}", "was")
        )
        message = f"{entries} of {context!r} may have had the key, and {were} erased before being read"
        return Notice("erased", message, context, cursor=cursor, erased=erased)
    if "replay" in event:
        return Notice("replay", event["replay"].get("message", "entries may come again"), cursor=cursor)
    return Notice("caught-up", CAUGHT_UP, cursor=cursor) if "caughtUp" in event else None
