"""Follows one context: every entry once and in order, across broken connections."""

import contextlib
from collections.abc import AsyncGenerator
from typing import Literal

from .._errors import LedgerError, client_error
from .._wire.connection import Patience
from .._wire.protobuf import Message
from .._wire.retry import SILENCE_SECONDS
from .._wire.schemas import CONTEXT_SERVICE, GET
from .._wire.transport import Lifetime, Transport, encode_request
from .acknowledged import AcknowledgedSequences
from .arguments import checked_number, checked_text, optional_text
from .entry import Entry, Receipt, read_entry
from .notice import CAUGHT_UP, Notice, OnNotice, deliver, reset_notice
from .reads import is_behind, resume_token
from .reconnecting import HEARTBEAT_SECONDS, reconnecting

_ONLY_NEW = 2**64 - 1


class ContextPosition:
    """The next connection continues after the entry of `token` if there is one, and else after `sequence`."""

    def __init__(self, context: str, key: str | None, after: int | Entry | Receipt | Literal["now"]) -> None:
        self.context = checked_text("context", context)
        self.key = optional_text("key", key)
        self.token = b""
        if isinstance(after, (Entry, Receipt)):
            if after.context != context:
                raise ValueError(f"after is an entry of {after.context!r}: give one of {context!r}")
            self._move_behind(after)
        else:
            self.sequence = _ONLY_NEW if after == "now" else checked_number("after", after)

    def request(self) -> Message:
        cursor = {"resumeToken": self.token} if self.token else {"fromSequence": str(self.sequence)}
        return {"contextId": self.context, "key": self.key, "controlEvents": True, **cursor}

    def recovery(self, error: LedgerError, was_connected: bool) -> Message | None:
        # A bare number that the caller gave may be a slip.
        if not was_connected and not self.token:
            return None
        if error.reason == "HISTORY_REPLACED":
            return {"reset": {"sequence": error.sequence or 0}}
        return {"reset": {}} if error.reason == "SEQUENCE_ABOVE_HEAD" and error.sequence is not None else None

    def may_pass(self, error: LedgerError) -> bool:
        return is_behind(error)

    def read(self, event: Message) -> Entry | Notice | None:
        if "entry" in event:
            entry = read_entry(self.context, event["entry"], Entry)
            self._check_order(entry)
            self._move_behind(entry)
            return entry
        if "caughtUp" in event:
            # Before the first entry, this is the meaning of "now": the next connection must not begin later.
            if not self.token:
                self.sequence = int(event["caughtUp"].get("latestSequence", 0))
            return Notice("caught-up", CAUGHT_UP, self.context)
        if "gap" in event:
            skipped = range(self.sequence + 1, int(event["gap"]["nextSequence"]))
            self.sequence, self.token = skipped.stop - 1, b""
            message = f"the entries of {self.context!r} before {skipped.stop} are not available"
            return Notice("gap", message, self.context, skipped=skipped)
        if "reset" in event:
            self.sequence, self.token = int(event["reset"].get("sequence", 0)), b""
            return reset_notice(self.context, self.sequence)
        return None

    def _move_behind(self, entry: Entry | Receipt) -> None:
        self.sequence = entry.sequence
        self.token = resume_token(entry.sequence, entry.content_hash)

    def _check_order(self, entry: Entry) -> None:
        expected = self.sequence + 1
        if self.sequence != _ONLY_NEW and entry.sequence != expected and not (self.key and entry.sequence > expected):
            cause = f"expected entry {expected}, but {entry.sequence} arrived"
            raise client_error("OUT_OF_RANGE", cause, "check the proxies between client and ledger")


async def watch(
    transport: Transport,
    lifetime: Lifetime,
    acknowledged: AcknowledgedSequences,
    position: ContextPosition,
    on_notice: OnNotice | None,
) -> AsyncGenerator[Entry]:
    was_caught_up = False
    events = reconnecting(transport, lifetime, CONTEXT_SERVICE + "Watch", position, HEARTBEAT_SECONDS)
    async with contextlib.aclosing(events):
        async for event in events:
            item = position.read(event)
            if isinstance(item, Entry):
                yield item
            elif item is not None:
                if item.kind == "reset":
                    acknowledged.lost(position.context, position.sequence)
                if item.kind == "caught-up":
                    await _learn_token(transport, position)
                    if was_caught_up:
                        continue
                    was_caught_up = True
                await deliver(item, on_notice)


async def _learn_token(transport: Transport, position: ContextPosition) -> None:
    """A sequence alone does not show that another history has taken its place. After a failure it must do."""
    if position.token or position.sequence == 0:
        return
    request = {"contextId": position.context, "afterSequence": position.sequence - 1, "limit": 1, "maxBytes": 1}
    with contextlib.suppress(LedgerError):
        page = await transport.attempt(GET, encode_request(GET, request), Patience(SILENCE_SECONDS))
        if [entry["sequence"] for entry in page.get("entries", ())] == [position.sequence]:
            position.token = page["resumeToken"]
