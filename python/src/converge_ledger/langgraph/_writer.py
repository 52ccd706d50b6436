"""Stores checkpoints, each as what differs from its parent."""

from collections.abc import Awaitable, Sequence
from typing import Any, Literal

from langgraph.checkpoint.base import ChannelVersions

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.erase import ERASURE_KEY, erased_range_of, is_erasure_record
from converge_ledger._adapters.fence import Fence

from ._chains import Chain
from ._channel_values import ChannelValues
from ._checkpoint_plan import CheckpointPlan, Parent, checkpoint_entry, plan_checkpoint
from ._checkpoints import id_entry, id_of_entry, is_detached, last_checkpoints, newest_among
from ._delta_history import channels_with_value
from ._histories import Histories
from ._joins import joins_of, with_unchanged_joins
from ._layout import Namespace, Stored, checkpoint_key
from ._lost_history import MissingCheckpoints
from ._outbox import Outbox
from ._own_entries import OwnEntries, OwnRange, Subject
from ._recent import Recent
from ._stranded import is_prune, needs_parent, newest_unstranded
from ._writes import Write, plan_call

_Outcome = Literal["stored", "lacks pieces", "deleted"]


class Writer:
    def __init__(self, ledger: AsyncLedger, values: ChannelValues) -> None:
        self._values = values
        self._own = OwnEntries()
        self.missing = MissingCheckpoints()
        self.histories = Histories(values)
        self._outbox = Outbox(ledger, self._own, self.histories)
        # Checkpoints that were read or stored lately. A child of any other stores all its values again.
        self._parents = Recent[Parent](10_000)

    async def put(
        self,
        namespace: Namespace,
        whole: Stored,
        parent_id: str,
        new_versions: ChannelVersions,
        user: str | None,
        labels: dict[str, str],
        fence: Fence | None = None,
    ) -> None:
        """`whole` has all values in its checkpoint. `labels` is metadata for its entry."""
        if fence and not await fence.allows_write():
            self.forget(namespace.context)
            return
        self.missing.check_parent(namespace, parent_id, whole)
        parent = self._parents.get((namespace.context, namespace.name, parent_id))
        if parent and parent.joins:
            whole = with_unchanged_joins(whole, parent.joins, parent.versions)
        joins = joins_of(whole["checkpoint"])
        chains = self._values.chains.of(namespace.context)
        plan = plan_checkpoint(self._values, namespace, whole, new_versions, parent, chains)
        sources: list[Chain | Parent] = [*chains, parent] if parent else [*chains]
        call = self._append(namespace, plan, parent_id, user, labels)
        own, outcome = await self._checked(namespace, call, plan.sequences, sources, fence)
        while outcome == "lacks pieces":
            plan = plan_checkpoint(self._values, namespace, whole, new_versions, None, ())
            call = self._append(namespace, plan, parent_id, user, labels)
            own, outcome = await self._checked(namespace, call, (), (), fence)
        if outcome == "deleted":
            return
        after, sequence = parent.sequence if parent else 0, own.receipts[-1].sequence
        if own.first > after + 1 and parent_id and needs_parent(plan.stored):
            await self.missing.check_ancestors(namespace, parent_id, plan.stored, after, sequence)
        self.remember(namespace, own.last, plan.stored, joins)

    async def put_writes(
        self, namespace: Namespace, checkpoint_id: str, writes: Sequence[Write], fence: Fence | None = None
    ) -> None:
        if fence and not await fence.allows_write():
            return
        context, pieces = namespace.context, self._values.pieces
        chains = self._values.chains.for_writes(namespace)
        plan = plan_call(namespace, checkpoint_id, writes, pieces, chains)
        call = self._outbox.send(context, plan.entries, Subject(checkpoint_id))
        _, outcome = await self._checked(namespace, call, plan.sequences, chains, fence)
        if outcome == "lacks pieces":
            plan = plan_call(namespace, checkpoint_id, writes, pieces, ())
            own = await self._outbox.send(context, plan.entries, Subject(checkpoint_id))
            if fence:
                await fence.keeps(own.receipts, own.first)

    def remember(
        self, namespace: Namespace, sequence: int, stored: Stored, joins: dict[str, Any], offers_lists: bool = True
    ) -> None:
        """Notes a checkpoint that children may be built on, and whose lists other values may share."""
        if offers_lists:
            self._values.chains.add(namespace, self._values.chains_in(namespace, stored["values"], sequence))
        checkpoint = stored["checkpoint"]
        parent = Parent(sequence, dict(checkpoint["channel_versions"]), stored["values"], joins)
        self._parents.set((namespace.context, namespace.name, checkpoint["id"]), parent)
        self.missing.note_found(namespace, checkpoint["id"])

    def forget(self, context: str) -> None:
        self._values.forget(context)
        self._parents.delete_context(context)
        self._outbox.newest_ids.delete_context(context)
        self.histories.forget(context)

    def newest_id(self, namespace: Namespace) -> str | None:
        """The greatest id when the namespace was last read or written; empty if it had none."""
        return self._outbox.newest_ids.get((namespace.context, checkpoint_key(namespace)))

    async def read_newest(self, namespace: Namespace) -> Entry | None:
        known = self.newest_id(namespace)
        last = await last_checkpoints(namespace)
        entry = await newest_among(namespace, last)
        if entry and is_detached(entry, last):
            entry = await newest_unstranded(namespace) or entry
        found = id_of_entry(entry) if entry else ""
        if known and found < known:
            # The thread was erased, or restored from a backup.
            self.forget(namespace.context)
        elif not namespace.name and (not found or known not in (None, found)):
            # Another writer may have continued it after a restore.
            self._values.chains.forget(namespace.context)
        if (current := self.newest_id(namespace)) != known:
            # This saver has stored a checkpoint meanwhile.
            found = max(found, current or "")
        self._outbox.newest_ids.set((namespace.context, checkpoint_key(namespace)), found)
        return entry

    async def read_own_newest(self, namespace: Namespace) -> Entry | None:
        """Returns the newest checkpoint, which has no writes, if this saver has stored the thread up to it."""
        own = self._own.ending_with_newest(namespace.context, checkpoint_key(namespace))
        if own is None:
            return None
        for last in await namespace.ledger.last(namespace.context, limit=1):
            if last.sequence == own.last and id_of_entry(last) == own.greatest_id:
                return last
        self._own.forget(namespace.context)
        return None

    async def _append(
        self, namespace: Namespace, plan: CheckpointPlan, parent_id: str, user: str | None, labels: dict[str, str]
    ) -> OwnRange:
        checkpoint_id = plan.stored["checkpoint"]["id"]
        entry = checkpoint_entry(namespace, plan.stored, parent_id, labels)
        if self.newest_id(namespace) is None:
            await self.read_newest(namespace)
        entries = [*plan.entries, id_entry(namespace, checkpoint_id, user), entry]
        subject = Subject(checkpoint_id, entry.key, channels_with_value(plan.stored))
        return await self._outbox.send(namespace.context, entries, subject)

    async def _checked(
        self,
        namespace: Namespace,
        call: Awaitable[OwnRange],
        named: Sequence[int],
        sources: Sequence[Chain | Parent],
        fence: Fence | None,
    ) -> tuple[OwnRange, _Outcome]:
        """
        Awaits a call, and forgets the thread unless its pieces are known to exist. `sources` are what the call was
        planned with, and `named` the sequences of those that it uses.
        """
        is_intact = False
        try:
            own = await call
            if fence and not await fence.keeps(own.receipts, own.first):
                return own, "deleted"
            for source in sources:
                # A sequence is given twice only after a restore, or the loss of the server's data.
                if own.call_first <= (source.sequence or 0):
                    return own, "lacks pieces" if named else "stored"
            # Between the batches of a large call, a prune may take the first values for those of a call that broke off.
            own_values = [own.call_first] if own.first > own.call_first else []
            outcome = await _outcome_of_erasures(namespace, named or own_values, own)
            is_intact = outcome == "stored"
            return own, outcome
        finally:
            if not is_intact:
                self.forget(namespace.context)


async def _outcome_of_erasures(namespace: Namespace, named: Sequence[int], own: OwnRange) -> _Outcome:
    """Looks for an erasure since the checkpoints whose pieces a call has named."""
    # The record of an erasure is never in the range, even if this saver has asked for it.
    if not named or own.first <= min(named) + 1:
        return "stored"
    ledger, context = namespace.ledger, namespace.context
    if not await ledger.last(context, key=ERASURE_KEY, after=min(named), limit=1):
        return "stored"
    later = [record async for record in ledger.get(context, key=ERASURE_KEY, after=own.last)]
    return "deleted" if any(_deletes_call(record, own) for record in later) else "lacks pieces"


def _deletes_call(record: Entry, own: OwnRange) -> bool:
    """A prune does not count: it can erase the checkpoint of a branch that is still running."""
    if not is_erasure_record(record) or is_prune(record):
        return False
    erased = erased_range_of(record)
    return own.call_first in erased and own.last in erased
