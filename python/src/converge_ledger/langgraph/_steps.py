"""The checkpoints and writes of a namespace, as far as a history has needed them. What is lacking is fetched."""

from collections import defaultdict
from collections.abc import AsyncGenerator, Sequence
from contextlib import aclosing
from dataclasses import dataclass, field
from typing import Literal

from converge_ledger import Entry
from converge_ledger._adapters.erase import ERASURE_KEY

from ._checkpoints import find_checkpoint, id_of_entry, newest_checkpoint
from ._layout import Namespace, checkpoint_key, key_of

_ENTRIES_PER_READ = 25
"""Reading this many more entries of a page takes about as long as one more read."""
_PAGE_ENTRIES_MAX = 1024
_ENTRY_OVERHEAD_BYTES = 1000
_RACING_STEPS = 8
"""LangGraph stores writes in the background, so those of a step can overtake those of a few steps before it."""


@dataclass(eq=False, slots=True)
class Step:
    """A checkpoint, and what tasks have written since it."""

    checkpoint: Entry
    writes_key: str
    has_all_writes: bool = False
    is_in_range: bool = False
    """Its writes are in the range that was read whole, and so are those of children that are appended later."""
    channels_with_value: frozenset[str] | None = None
    """None until the checkpoint is parsed, unless this saver has stored it."""
    is_read_by_key: bool = False
    origin: int | Literal["new run"] | None = None
    """How many nodes were triggered since its parent, if one run has made both. None until that is needed."""


@dataclass(slots=True)
class Writes:
    by_sequence: dict[int, Entry] = field(default_factory=dict)
    channels: set[str] = field(default_factory=set)


class Steps:
    """Has all checkpoints and writes from the sequence `_start` to `end`, and some earlier ones. Not thread-safe."""

    def __init__(self, namespace: Namespace, last: Entry) -> None:
        """`last` is the last entry of the thread."""
        self._namespace = namespace
        self._checkpoint_key = checkpoint_key(namespace)
        self._writes_prefix = f"write:{namespace.name}:"
        self._steps: dict[str, Step] = {}
        self._missing_ids: set[str] = set()
        self._writes: defaultdict[str, Writes] = defaultdict(Writes)
        self._erasures: list[Entry] = []
        self._has_all_erasures = False
        self._start = last.sequence
        self.size = _ENTRY_OVERHEAD_BYTES
        self.replacements = 0
        """How often a checkpoint has given way to a later entry with its id."""
        self.append(last)

    def append(self, entry: Entry, channels_with_value: frozenset[str] | None = None) -> None:
        """Takes the entry that follows `end`, of any namespace."""
        self.end = entry.sequence
        self._end_hash = entry.content_hash
        self._add(entry)
        if entry.key == self._checkpoint_key:
            step, parent = self._steps.get(id_of_entry(entry)), self._steps.get(entry.metadata.get("parent", ""))
            if step and step.checkpoint is entry:
                step.channels_with_value = channels_with_value
            if step and parent and parent.is_in_range:
                step.has_all_writes = step.is_in_range = True

    async def catch_up(self) -> bool:
        """Reads the entries after `end`. Returns False if the steps are of no more use, as after an erasure."""
        end, end_hash = self.end, self._end_hash
        found = self._namespace.ledger.get(self._namespace.context, after=end - 1, limit=_PAGE_ENTRIES_MAX)
        async with aclosing(found) as entries:
            # A restore from a backup can put other entries at the same sequences.
            known = await anext(entries, None)
            if known is None or known.content_hash != end_hash:
                return False
            async for entry in entries:
                if entry.key == ERASURE_KEY or entry.erased:
                    return False
                self.append(entry)
        return self.end - end + 1 < _PAGE_ENTRIES_MAX

    async def find(self, checkpoint_id: str) -> Step | None:
        """An empty id means the newest checkpoint."""
        step = self._steps.get(checkpoint_id)
        # A checkpoint from before `_start` may have been stored again.
        if step and step.checkpoint.sequence >= self._start:
            return step
        namespace = self._namespace
        entry = await (find_checkpoint(namespace, checkpoint_id) if checkpoint_id else newest_checkpoint(namespace))
        self._expire_erasures()
        if entry is None:
            return None
        self._add(entry)
        return self._steps.get(id_of_entry(entry))

    async def parents_of(self, step: Step) -> AsyncGenerator[Step]:
        """Ends at a parent that is missing. Most parents are shortly before their child, so they are read in pages."""
        seen = {id_of_entry(step.checkpoint)}
        while (parent_id := step.checkpoint.metadata.get("parent")) and parent_id not in seen:
            seen.add(parent_id)
            if parent_id not in self._steps:
                if parent_id in self._missing_ids:
                    return
                limit = min(32 + 2 * len(seen), _PAGE_ENTRIES_MAX)
                await self._fetch(self._checkpoint_key, before=step.checkpoint.sequence, last=limit)
            parent = self._steps.get(parent_id) or await self.find(parent_id)
            if parent is None:
                self._missing_ids.add(parent_id)
                return
            step = parent
            yield step

    def writes_of(self, step: Step) -> Writes:
        return self._writes[step.writes_key]

    def may_lack_writes(self, step: Step) -> bool:
        """Tells if a write from before the range would have been missed."""
        return self._start > 1 and not step.is_read_by_key

    async def fetch_by_key(self, step: Step) -> None:
        await self._fetch(step.writes_key)
        step.has_all_writes = step.is_read_by_key = True

    async def fetch_writes(self, line: Sequence[Step]) -> None:
        """Reads the writes of steps, each of which descends from the next one. See also `complete_writes`."""
        lacking = [step for step in line if not step.has_all_writes]
        if not lacking:
            return
        start = 1
        if self._start > 1:
            bound, ended_by = await self.start_of_writes(lacking[-1], _RACING_STEPS)
            if ended_by == "writes":
                start = min(bound, *(step.checkpoint.sequence for step in lacking))
        if self._start - start > (len(lacking) + _RACING_STEPS) * _ENTRIES_PER_READ:
            for step in lacking:
                await self.fetch_by_key(step)
        elif start < self._start:
            await self._fetch(None, after=start - 1, before=self._start)
            self._start = start
        for step in lacking:
            step.has_all_writes = True
            step.is_in_range = start >= self._start

    async def start_of_writes(self, step: Step, skipped: int = 0) -> tuple[int, Literal["writes", "root", "gap"]]:
        """
        Writes can be stored long before their checkpoint, but not before the writes of an ancestor. Returns that
        sequence, and what has ended the search for it. The nearest `skipped` ancestors do not end it.
        """
        start = step.checkpoint.sequence
        async with aclosing(self.parents_of(step)) as parents:
            async for step in parents:
                skipped -= 1
                if skipped < 0 and not step.has_all_writes and self._start > 1:
                    await self.fetch_by_key(step)
                start = min(start, self.first_sequence_of(step))
                if skipped < 0 and self.writes_of(step).by_sequence:
                    return start, "writes"
        return start, "gap" if "parent" in step.checkpoint.metadata else "root"

    def first_sequence_of(self, step: Step) -> int:
        return min([step.checkpoint.sequence, *self.writes_of(step).by_sequence])

    async def has_erasures(self) -> bool:
        async with aclosing(self.erasures()) as records:
            return await anext(records, None) is not None

    async def erasures(self) -> AsyncGenerator[Entry]:
        """Yields the entries under the key of erasure records, the newest first."""
        ledger, context = self._namespace.ledger, self._namespace.context
        for record in self._erasures:
            yield record
        while not self._has_all_erasures:
            before = self._erasures[-1].sequence if self._erasures else None
            limit = min(1 + 16 * len(self._erasures), _PAGE_ENTRIES_MAX)
            page = await ledger.last(context, key=ERASURE_KEY, before=before, limit=limit)
            self._erasures += reversed(page)
            self._has_all_erasures = len(page) < limit
            self.size += sum(map(_size_of, page))
            for record in reversed(page):
                yield record

    def trim(self, oldest: Step) -> None:
        """Drops what lies well before the oldest step of a history."""
        for _ in range(4 * _RACING_STEPS):
            parent = self._steps.get(oldest.checkpoint.metadata.get("parent", ""))
            if parent is None:
                return
            oldest = parent
        start = oldest.checkpoint.sequence
        if start <= self._start:
            return
        self._start = start
        for checkpoint_id, step in list(self._steps.items()):
            if step.checkpoint.sequence < start:
                del self._steps[checkpoint_id]
                self.size -= _size_of(step.checkpoint)
        for key in self._writes.keys() - {step.writes_key for step in self._steps.values()}:
            if max(self._writes[key].by_sequence, default=0) < start:
                self.size -= sum(map(_size_of, self._writes.pop(key).by_sequence.values()))

    async def _fetch(self, key: str | None, after: int = 0, before: int | None = None, last: int | None = None) -> None:
        ledger, context = self._namespace.ledger, self._namespace.context
        async for entry in ledger.get(
            context, key=key, after=after, before=before, limit=last, newest_first=bool(last)
        ):
            self._add(entry)
        self._expire_erasures()

    def _expire_erasures(self) -> None:
        """An erasure is recorded before it is carried out, so records that are read after the entries miss none."""
        self.size -= sum(map(_size_of, self._erasures))
        self._erasures = []
        self._has_all_erasures = False

    def _add(self, entry: Entry) -> None:
        if entry.key == self._checkpoint_key:
            checkpoint_id = id_of_entry(entry)
            known = self._steps.get(checkpoint_id)
            if not checkpoint_id or (known and known.checkpoint.sequence >= entry.sequence):
                return
            self._steps[checkpoint_id] = Step(entry, key_of("write", self._namespace, checkpoint_id))
            self._missing_ids.discard(checkpoint_id)
            self.size += _size_of(entry)
            if known:
                self.size -= _size_of(known.checkpoint)
                self.replacements += 1
        elif entry.key.startswith(self._writes_prefix):
            writes = self._writes[entry.key]
            if entry.sequence not in writes.by_sequence:
                writes.by_sequence[entry.sequence] = entry
                writes.channels.add(entry.metadata.get("channel", ""))
                self.size += _size_of(entry)


def _size_of(entry: Entry) -> int:
    return len(entry.payload) + _ENTRY_OVERHEAD_BYTES
