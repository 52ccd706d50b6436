"""A thread in the ledger, for a move. It is read in one pass and appended in few batches."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import cast

from converge_ledger import Entry, NewEntry
from converge_ledger._adapters.erase import is_erasure_record
from converge_ledger._adapters.moved import MOVED
from converge_ledger.move._job import MoveError
from converge_ledger.move._sessions.marks import Marks, mark_of

from .._channel_forms import live_form
from .._channel_values import ChannelValues
from .._checkpoint_plan import Parent, checkpoint_entry, plan_checkpoint
from .._checkpoints import id_entry, id_of_entry
from .._layout import (
    CHECKPOINT_KEY_PREFIX,
    STEP_RECORD_KEY,
    Namespace,
    Serialized,
    Stored,
    Thread,
    count_steps,
    deserialize,
    key_of,
    read_serialized,
    read_stored,
    step_record_entry,
)
from .._pieces import join_pieces
from .._shared_values import SHARED_TYPE, shared_keys
from .._stranded import is_prune
from .._user import user_of_checkpoint
from .._versions import live_checkpoint, with_stored_versions
from .._writes import Write, counted_writes, is_shared_value, load_write, plan_call
from .history import BATCH_BYTES, History, Place, Saved, Slot, with_pending_sends


class LedgerHistory(History):
    def __init__(self, thread: Thread, thread_id: str, marks: Marks) -> None:
        self.thread = thread
        self.parents = {}
        self.erasures: list[Entry] = []
        self.mark = ""
        """The mark of the last entry."""
        self._thread_id, self._marks = thread_id, marks
        self._checkpoints: dict[Place, Entry] = {}
        self._value_entries: dict[str, Entry] = {}
        self._writes: dict[str, dict[Slot, Entry]] = {}
        self._newest_ids: defaultdict[str, str] = defaultdict(str)
        self._step_records: list[Entry] = []
        self._shared_sequence = 0
        self._pruned_before = ""
        self._deleted_at: float | None = None
        self._values = ChannelValues(shares_lists=True)
        self._added: dict[Place, Parent] = {}
        self._batch: list[NewEntry] = []
        self._batch_bytes = 0

    async def read(self) -> None:
        noted = await self._marks.noted(self.thread.context)
        writes: defaultdict[str, list[Entry]] = defaultdict(list)
        async for entry in self.thread.ledger.get(self.thread.context):
            self.mark = mark_of(entry)
            if self._marks.is_shared(entry, noted):
                self._shared_sequence = entry.sequence
            if is_erasure_record(entry):
                self.erasures.append(entry)
                if is_prune(entry):
                    self._pruned_before = max(self._newest_ids.values(), default="")
                else:
                    self._deleted_at = entry.time.timestamp()
            elif entry.key == STEP_RECORD_KEY:
                self._step_records.append(entry)
            elif entry.key.startswith("value:"):
                self._value_entries[entry.key] = entry
            elif entry.key.startswith("write:"):
                writes[entry.key].append(entry)
            elif entry.key.startswith(CHECKPOINT_KEY_PREFIX) and id_of_entry(entry):
                place = Place(id_of_entry(entry), entry.key.removeprefix(CHECKPOINT_KEY_PREFIX))
                self._checkpoints[place] = entry
                self.parents[place] = entry.metadata.get("parent", "")
                self._newest_ids[place.namespace] = max(self._newest_ids[place.namespace], place.checkpoint_id)
        self._writes = {key: counted_writes(await self._with_pieces(entries)) for key, entries in writes.items()}

    async def saved(self, place: Place) -> Saved:
        stored = await read_stored(self.thread, self._checkpoints[place])
        checkpoint = live_checkpoint(stored)
        values = checkpoint["channel_values"]
        for channel, keys in stored["values"].items():
            pieces = [await self._piece(key) for key in keys]
            if pieces[-1][0] == SHARED_TYPE:
                values[channel] = await self._values.read(self.thread, keys)
                continue
            whole = pieces[0][0], join_pieces([payload for _, payload in pieces])
            values[channel] = deserialize(self.thread, keys[-1], whole)
        checkpoint["channel_values"] = {channel: live_form(channel, value) for channel, value in values.items()}
        return Saved(stored["checkpoint_ns"], self.parents[place], with_pending_sends(checkpoint), stored["metadata"])

    def slots(self, place: Place) -> Collection[Slot]:
        return self._writes_of(place).keys()

    async def write(self, place: Place, slot: Slot) -> Write:
        entry = self._writes_of(place)[slot]
        value = await load_write(self.thread, self._values.pieces, entry)
        return Write(*slot, entry.metadata.get("path", ""), entry.metadata.get("channel", ""), value)

    def is_shared(self, place: Place, slot: Slot | None = None) -> bool:
        """Tells if an earlier move has left this checkpoint, or this write, in the database too."""
        entry = self._checkpoints[place] if slot is None else self._writes_of(place)[slot]
        return entry.sequence <= self._shared_sequence

    def has_lost(self, place: Place) -> bool:
        # An erased entry has no key any more. A prune keeps the newest checkpoint; of other erasures, the time tells.
        is_deleted = self._deleted_at is not None and not place.is_after(self._deleted_at)
        return is_deleted or place.checkpoint_id < self._pruned_before

    def has_lost_writes(self, place: Place) -> bool:
        is_newest = place.checkpoint_id == self._newest_ids[place.namespace]
        return any(
            record.sequence > self._checkpoints[place].sequence and not (is_newest and is_prune(record))
            for record in self.erasures
        )

    async def add(self, place: Place, saved: Saved | None, writes: Sequence[Write]) -> None:
        namespace = self._namespace(place)
        if saved is not None:
            self._values.chains.note_channels(namespace, saved.checkpoint, saved.metadata)
        chains = self._values.chains.for_writes(namespace)
        # The writes go first, so that a copy that breaks off leaves no checkpoint without them.
        entries = plan_call(namespace, place.checkpoint_id, writes, self._values.pieces, chains).entries
        if saved is not None:
            entries += self._checkpoint_entries(namespace, place, saved)
        for entry in entries:
            if not entry.key.startswith(("id:", "value:")):
                entry.metadata = {**(entry.metadata or {}), MOVED: self._marks.origin}
            self._batch_bytes += len(cast(bytes, entry.value))
        self._batch += entries
        if self._batch_bytes >= BATCH_BYTES:
            await self.finish()

    async def step_record(self) -> bytes:
        records = [await self.thread.ledger.read(self.thread.context, entry) for entry in self._step_records]
        return max(records, key=count_steps, default=b"")

    def add_step_record(self, record: bytes) -> None:
        self._batch.append(step_record_entry(record, {MOVED: self._marks.origin}))

    async def finish(self) -> None:
        if self._batch:
            await self.thread.ledger.put_batch(self.thread.context, self._batch)
        self._batch, self._batch_bytes = [], 0

    def _checkpoint_entries(self, namespace: Namespace, place: Place, saved: Saved) -> list[NewEntry]:
        whole = Stored(
            thread_id=self._thread_id,
            checkpoint_ns=saved.checkpoint_ns,
            checkpoint=saved.checkpoint,
            metadata=saved.metadata,
            values={},
        )
        parent = self._added.get(Place(saved.parent_id, place.namespace))
        chains = self._values.chains.of(namespace.context)
        stored, entries, _ = plan_checkpoint(self._values, namespace, with_stored_versions(whole), {}, parent, chains)
        # Entries are stored in order, so later ones can name these pieces at once.
        self._values.chains.add(namespace, self._values.chains_in(namespace, stored["values"], None))
        self._added[place] = Parent(0, stored["checkpoint"]["channel_versions"], stored["values"])
        entry = checkpoint_entry(namespace, stored, saved.parent_id)
        if (newest_id := self._newest_ids[place.namespace]) > place.checkpoint_id:
            entry.metadata = {**(entry.metadata or {}), "newest": newest_id}
        user = user_of_checkpoint({}, saved.checkpoint, saved.metadata)
        return [*entries, id_entry(namespace, place.checkpoint_id, user), entry]

    async def _with_pieces(self, writes: Sequence[Entry]) -> list[Entry]:
        """Leaves out the calls that need an erased piece."""
        erased_calls = set()
        for entry in filter(is_shared_value, writes):
            _, payload = await read_serialized(self.thread, entry)
            if not shared_keys(self.thread, entry.key, payload) <= self._value_entries.keys():
                erased_calls.add(entry.metadata.get("call"))
        return [entry for entry in writes if entry.metadata.get("call") not in erased_calls]

    async def _piece(self, key: str) -> Serialized:
        if key not in self._value_entries:
            raise MoveError(f"its entry {key} is erased: prune the thread in the ledger, or delete it there")
        return await read_serialized(self.thread, self._value_entries[key])

    def _writes_of(self, place: Place) -> dict[Slot, Entry]:
        return self._writes.get(key_of("write", self._namespace(place), place.checkpoint_id), {})

    def _namespace(self, place: Place) -> Namespace:
        return Namespace(self.thread.ledger, self.thread.serde, self.thread.context, place.namespace)
