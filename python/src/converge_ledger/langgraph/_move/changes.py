"""Finds what each side of a thread has that the other lacks, and so which side has gone on."""

from collections import defaultdict
from dataclasses import dataclass, field

from langgraph.checkpoint.serde.types import RESUME

from .comparison import difference
from .history import History, Place, Slot
from .ledger_history import LedgerHistory

_NO_TASK = "00000000-0000-0000-0000-000000000000"


@dataclass
class Changes:
    """What one side has, and the other lacks."""

    checkpoints: set[Place] = field(default_factory=set)
    writes: defaultdict[Place, list[Slot]] = field(default_factory=lambda: defaultdict(list))
    """Of checkpoints that both sides have."""
    lost: set[Place] = field(default_factory=set)
    """The other side has deleted these checkpoints, or writes of them. They are not among the others."""

    def __bool__(self) -> bool:
        return bool(self.checkpoints or self.writes)


async def changes_of(source: History, target: History, in_ledger: LedgerHistory, restores: bool) -> list[Changes]:
    """Returns those of the source and those of the target."""
    newest = max(source.parents)
    found = [_only_in(source, target, restores, None), _only_in(target, source, False, newest)]
    replaced: list[tuple[Place, Slot]] = []
    for place in source.parents.keys() & target.parents.keys():
        # An interrupt, its answers and an error are stored again in the same slot.
        for slot in [each for each in source.slots(place) if each[1] < 0 and each in target.slots(place)]:
            one, other = await source.write(place, slot), await target.write(place, slot)
            if not difference(one.value, other.value, allows_plain=True):
                continue
            if one.channel != RESUME or one.task == _NO_TASK or not (type(one.value) is type(other.value) is list):
                replaced.append((place, slot))
                continue
            # A task's answers only grow.
            for changes, own, others in ((found[0], one.value, other.value), (found[1], other.value, one.value)):
                if difference(own, others[: len(own)], allows_plain=True):
                    changes.writes[place].append(slot)
    gone_on = [changes for changes in found if changes]
    for place, slot in replaced:
        is_from_ledger = not in_ledger.is_shared(place, slot)
        for changes in gone_on or [found[0] if is_from_ledger == (source is in_ledger) else found[1]]:
            changes.writes[place].append(slot)
    return found


def _only_in(side: History, other: History, restores: bool, newest_of_other: Place | None) -> Changes:
    changes = Changes()
    for place in side.parents.keys() - other.parents.keys():
        # No prune of a source removes what is newer than all that it keeps.
        is_lost = not restores and other.has_lost(place) and (newest_of_other is None or place < newest_of_other)
        (changes.lost if is_lost else changes.checkpoints).add(place)
    continued = {Place(side.parents[place], place.namespace) for place in changes.checkpoints}
    for place in side.parents.keys() & other.parents.keys():
        if slots := [slot for slot in side.slots(place) if slot not in other.slots(place)]:
            if not restores and place not in continued and other.has_lost_writes(place):
                changes.lost.add(place)
            else:
                changes.writes[place] = slots
    return changes
