"""Changes the history of a session, whole or not at all.

The idempotency key of a marker names the marker before it. So the ledger accepts only one of the markers that follow
from the same state, and the other writers read again. A writer erases its marker if a failover has given the sequences
in it to other entries.
"""

import uuid
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import asdict, dataclass
from typing import Literal

from converge_ledger import AsyncLedger, Entry, LedgerError, NewEntry, Receipt
from converge_ledger._adapters.fence import Fence
from converge_ledger._adapters.user import user_metadata
from converge_ledger._runtime import sleep
from converge_ledger.openai_agents._history import Head, History
from converge_ledger.openai_agents._layout import MARKER_KEY, OWN_SDK, EncodedItem, Kind, Marker

# Within these limits no item is split, and all fit in one batch.
_PLAIN_ITEMS_MAX = 1000
_PLAIN_BYTES_MAX = 4 * 1024 * 1024
_WAIT_SECONDS_MAX = 17.0
"""The waits for another writer's marker double up to this limit: about 30 s in all."""


@dataclass(frozen=True)
class Change:
    kind: Kind
    through: int
    """As in `Marker`."""
    newest: Entry | None
    """The newest entry that the plan has read."""
    removes: Sequence[Entry] | Literal["all"]
    adds: Sequence[EncodedItem] = ()


type Plan = Callable[[Head], Awaitable[Change | None]]


class Writer:
    def __init__(
        self,
        ledger: AsyncLedger,
        context: str,
        history: History,
        marker_metadata: dict[str, str] | None = None,
        *,
        item_metadata: dict[str, str] | None = None,
    ) -> None:
        self._ledger = ledger
        self._context = context
        self._history = history
        self._marker_metadata = marker_metadata
        self._item_metadata = item_metadata or {}

    async def add(self, items: Sequence[EncodedItem], user: str | None, fence: Fence | None = None) -> None:
        async def plan(head: Head) -> Change:
            tail = await self._history.tail(head, 0)
            return Change("add", tail.through, tail.newest, (), items)

        if len(items) <= _PLAIN_ITEMS_MAX and sum(len(item.payload) for item in items) <= _PLAIN_BYTES_MAX:
            await self._put(items, user, {}, fence)
        else:
            await self.change(plan, user, fence)

    async def change(self, plan: Plan, user: str | None = None, fence: Fence | None = None) -> bool:
        """Makes the change that `plan` returns, or returns False if that is None.

        Calls `plan` again whenever the history may have changed.
        """
        staged: list[EncodedItem] = []
        added: list[Receipt] = []
        while True:
            head = await self._history.head()
            change = await plan(head)
            if change is None:
                return False
            if list(change.adds) != staged:
                stored = await self._put(change.adds, user, {"staged": "true"}, fence)
                if stored is None:
                    return False
                staged, added = list(change.adds), stored
                continue
            if change.removes == "all":
                marker = Marker(change.through, change.through, [], _runs_of(added))
            else:
                removes = [entry.sequence for entry in change.removes]
                marker = Marker(head.start, change.through, removes, _runs_of(added))
            sequence = await self._append_marker(change.kind, marker, head)
            if sequence is None:
                continue
            named = {place.id: place for place in (change.newest, *added[-1:]) if place}
            are_there = [place.sequence < sequence and await self._history.has(place) for place in named.values()]
            if all(are_there):
                return True
            await self._ledger.erase(self._context, sequence, reason="named entries that a failover lost")
            staged, added = [], []

    async def _put(
        self, items: Sequence[EncodedItem], user: str | None, marks: dict[str, str], fence: Fence | None
    ) -> list[Receipt] | None:
        """Returns None if the history that the items belong to is deleted."""
        if fence and not await fence.allows_write():
            return None
        own = {"sdk": OWN_SDK, **user_metadata(user), **self._item_metadata}
        entries = [NewEntry(item.key, item.payload, metadata={**(item.metadata or own), **marks}) for item in items]
        receipts = await self._ledger.put_batch(self._context, entries)
        return None if fence and not await fence.keeps(receipts) else receipts

    async def _append_marker(self, kind: Kind, marker: Marker, head: Head) -> int | None:
        """Returns its sequence, or None if another writer's marker follows the head already."""
        # Without the id, the ledger would take the equal marker of another writer for a retry.
        payload = {"kind": kind, **asdict(marker), "id": str(uuid.uuid4())}
        previous, wait = head.sequence, 0.001
        while wait <= _WAIT_SECONDS_MAX:
            try:
                receipt = await self._ledger.append(
                    self._context,
                    MARKER_KEY,
                    payload,
                    metadata=self._marker_metadata,
                    idempotency_key=f"marker-after:{previous}",
                )
            except LedgerError as error:
                if error.reason != "IDEMPOTENCY_KEY_REUSED":
                    raise
                # The other marker cannot be read before it is committed.
                await sleep(wait)
                if (await self._history.head()).sequence != head.sequence:
                    return None
                wait *= 2
                continue
            # An erased marker keeps its idempotency key, and answers any payload as a duplicate.
            if not receipt.duplicate or not await self._is_erased(receipt.sequence):
                return receipt.sequence
            previous = receipt.sequence
        raise RuntimeError(
            f"an entry of {self._context} has the idempotency key marker-after:{previous}, but is not committed or "
            "not a marker: try again, or erase that entry"
        )

    async def _is_erased(self, sequence: int) -> bool:
        entries = [entry async for entry in self._ledger.get(self._context, after=sequence - 1, limit=1)]
        return any(entry.erased for entry in entries)


def _runs_of(receipts: Sequence[Receipt]) -> list[list[int]]:
    runs: list[list[int]] = []
    for receipt in receipts:
        if runs and runs[-1][1] == receipt.sequence - 1:
            runs[-1][1] = receipt.sequence
        else:
            runs.append([receipt.sequence, receipt.sequence])
    return runs
