"""Keeps a run from storing anything once the history that it builds on is deleted.

The outcome is the same as if the run had ended just before the deletion. The ledger has no conditional write. So a run
that has waited looks for a deletion before it writes. A gap in the sequences shows one that came just before the
write, and the run then erases its own entries.
"""

from collections.abc import Iterable, Sequence
from time import monotonic

from .. import AsyncLedger, Entry, Receipt
from .erase import ERASURE_KEY, Confirmations, erase_values, erased_range_of, is_erasure_record

PRUNE_REASON = "thread pruned"
"""The reason in the erasure records of `prune` in LangGraph's saver."""
RUN_ERASED_REASON = "run erased"
"""The reason in those of `erase_run` in Pydantic AI's step store."""
LATE_WRITE_REASON = "written after its history was erased"
"""The reason with which a run erases its own entries."""

_PAUSE_SECONDS_MIN = 0.05
"""After this pause, one more read costs a run next to nothing."""


class Fence:
    def __init__(self, ledger: AsyncLedger, context: str, base: int) -> None:
        """`base` is the entry that the run builds on. With 0, the run's first own entry takes its place."""
        self.context = context
        self._ledger = ledger
        self._written: list[int] = []
        self._base = base
        # No record up to this sequence deletes the base.
        self._through = base
        self._checked_at = monotonic()
        # Once the base is deleted, the run's entries after this sequence are late.
        self._late_after: int | None = None

    def __deepcopy__(self, memo: object) -> Fence:
        """A copy of a run's config belongs to the same run."""
        return self

    @property
    def is_closed(self) -> bool:
        """Does not ask the ledger."""
        return self._late_after is not None

    async def allows_write(self) -> bool:
        """Call it before a write to the context."""
        has_paused = monotonic() - self._checked_at >= _PAUSE_SECONDS_MIN
        return await self.is_open() if has_paused else not self.is_closed

    async def is_open(self) -> bool:
        """Asks the ledger. Erases the entries of the run that came after a deletion."""
        if not self.is_closed and self._base:
            async for record in self._ledger.get(self.context, key=ERASURE_KEY, after=self._through):
                self._late_after = self._late_after or _end_of_deletion(record, self._base)
                self._through = max(self._through, record.sequence)
            self._checked_at = monotonic()
        if self._late_after is None:
            return True
        written, self._written = self._written, []
        await erase_late_writes(self._ledger, self.context, (each for each in written if each > self._late_after))
        return False

    async def keeps(self, receipts: Sequence[Receipt], clear_from: int | None = None) -> bool:
        """Call it after a write to the context. Returns False if the entries are erased.

        The caller may know that there is no erasure record from `clear_from` up to them.
        """
        sequences = [receipt.sequence for receipt in receipts if not receipt.duplicate]
        if not sequences:
            return not self.is_closed
        first, last = sequences[0], sequences[-1]
        self._written.extend(sequences)
        if not self._base:
            self._base = self._through = first
        start = clear_from or (first if last - first < len(sequences) else last)
        if (self.is_closed or start > self._through + 1) and not await self.is_open():
            return False
        self._through = max(self._through, last)
        self._checked_at = monotonic()
        return True


async def erase_late_writes(ledger: AsyncLedger, context: str, sequences: Iterable[int]) -> None:
    """Erases the values at these sequences. Raises if a node has not confirmed that."""
    confirmations = Confirmations()
    confirmations.add(context, *await erase_values(ledger, context, sequences, LATE_WRITE_REASON))
    confirmations.require_all()


def is_late_write_record(entry: Entry) -> bool:
    return is_erasure_record(entry) and entry.json().get("reason") == LATE_WRITE_REASON


def is_requested(record: Entry) -> bool:
    """Tells an erasure that somebody has asked for from one by age."""
    return is_erasure_record(record) and record.json().get("by") != "retention"


def _end_of_deletion(record: Entry, base: int) -> int | None:
    """Returns where the deletion of `base` ends, if this record is one.

    A run outlasts an erasure that leaves entries, retention and the clean-ups of adapters. It ends if it has read what
    another run wrote too late.
    """
    if not is_requested(record) or base not in (erased := erased_range_of(record)):
        return None
    facts = record.json()
    if facts["whole"]:
        # A write can come between the range of a whole erasure and its record.
        return erased[-1]
    leaves_nothing = erased == range(1, record.sequence) and facts["reason"] not in (PRUNE_REASON, RUN_ERASED_REASON)
    return record.sequence if leaves_nothing or is_late_write_record(record) else None
