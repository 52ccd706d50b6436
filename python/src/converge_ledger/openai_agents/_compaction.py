"""Puts a summary in the place of the items that it covers. What other writers have added follows it."""

import inspect
from collections.abc import Sequence
from typing import Literal

from converge_ledger.openai_agents._history import Head, History, Tail
from converge_ledger.openai_agents._layout import EncodedItem
from converge_ledger.openai_agents._writer import Change, Plan

type SdkStep = Literal["summarise", "replace", "restore"]

_STEPS: dict[str, SdkStep] = {
    "_ensure_compaction_candidates": "summarise",
    "_read_compaction_items": "summarise",
    "_replace_underlying_session_items": "replace",
    "_restore_underlying_session_items": "restore",
}


def calling_step() -> SdkStep | None:
    """Tells if the SDK reads the history to summarise it, replaces it by a clear and an add, or undoes that.

    It makes the same calls as an application, and replaces that way for a session around this one, such as
    EncryptedSession. A clear must be stored when it returns, so only the stack can tell that items will follow.
    """
    frame = inspect.currentframe()
    while frame is not None and frame.f_code.co_name not in _STEPS:
        frame = frame.f_back
    return None if frame is None else _STEPS[frame.f_code.co_name]


class Coverage:
    """The items that the next summary covers: those that the SDK has last read to summarise them."""

    def __init__(self) -> None:
        self._ids: frozenset[str] | None = None

    def note_read(self, tail: Tail) -> None:
        self._ids = _ids_in(tail)

    def note_clear(self) -> None:
        """The SDK does not read a history that it has emptied."""
        self._ids = frozenset()

    def plan_compaction(self, history: History, summary: Sequence[EncodedItem]) -> Plan:
        """The plan has no change if another writer has removed a covered item, which the summary would bring back."""
        covered, self._ids = self._ids, None

        async def plan(head: Head) -> Change | None:
            nonlocal covered
            tail = await history.tail(head, None)
            if covered is None:
                covered = _ids_in(tail)
            places = [at for at, entry in enumerate(tail.entries) if entry.id in covered]
            if len(places) < len(covered):
                return None
            # With a limit, the summary also replaces the items before those that were read.
            count = places[-1] + 1 if places else 0
            through = max([head.sequence, *(entry.sequence for entry in tail.entries[:count])])
            # A marker cannot put items before an earlier marker.
            copies = [await history.copy_of(entry) for entry in tail.entries[count:] if entry.sequence <= through]
            return Change("replace", through, tail.newest, "all", [*summary, *copies])

        return plan


def _ids_in(tail: Tail) -> frozenset[str]:
    """Unlike sequences, ids outlast a failover."""
    return frozenset(entry.id for entry in tail.entries)
