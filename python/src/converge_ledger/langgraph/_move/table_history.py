"""A thread in the tables of one of LangGraph's own checkpointers."""

from collections import defaultdict
from collections.abc import Collection, Sequence

from langgraph.checkpoint.serde.types import TASKS

from converge_ledger._adapters.names import name_of
from converge_ledger.move._sessions.database import Row

from .._channel_forms import live_form
from .._layout import STEP_RECORD_KEY
from .._versions import with_text_versions
from .._writes import Write
from .history import BATCH_BYTES, History, Place, Saved, Slot, with_pending_sends
from .ledger_history import LedgerHistory
from .tables import Rows, Tables

_RECORD_PLACE = Place(STEP_RECORD_KEY, "converge_ledger")
"""The record of a prune is a write that belongs to no checkpoint. LangGraph deletes it with its thread."""
_RECORD_SLOT = (STEP_RECORD_KEY, -1)


class TableHistory(History):
    def __init__(self, tables: Tables, thread_id: str, in_ledger: LedgerHistory) -> None:
        self.parents = {}
        self._tables, self._thread_id, self._in_ledger = tables, thread_id, in_ledger
        self._namespaces: dict[str, str] = {}
        self._writes: defaultdict[Place, dict[Slot, Row]] = defaultdict(dict)
        self._stored_versions: set[tuple[str, ...]] = set()
        self._batch: Rows = []
        self._batch_bytes = 0

    async def read(self) -> None:
        for checkpoint_ns, checkpoint_id, parent_id in await self._tables.outline(self._thread_id):
            place = Place(checkpoint_id, name_of(checkpoint_ns))
            self._namespaces[place.namespace] = checkpoint_ns
            self.parents[place] = parent_id or ""
        if self.parents:
            for checkpoint_ns, checkpoint_id, task, idx, *row in await self._tables.writes(self._thread_id):
                self._writes[Place(checkpoint_id, name_of(checkpoint_ns))][task, idx] = row

    async def saved(self, place: Place) -> Saved:
        checkpoint_ns, parent_id = self._namespaces[place.namespace], self.parents[place]
        checkpoint, metadata = await self._tables.checkpoint(self._thread_id, checkpoint_ns, place.checkpoint_id)
        values = checkpoint["channel_values"]
        checkpoint["channel_values"] = {channel: live_form(channel, value) for channel, value in values.items()}
        sends = []
        if checkpoint["v"] < 4 and (self._tables.database.is_postgres or "pending_sends" not in checkpoint):
            parent = Place(parent_id, place.namespace)
            packets = sorted((row[0], slot) for slot, row in self._writes[parent].items() if row[1] == TASKS)
            sends = [(await self.write(parent, slot)).value for _, slot in packets]
        return Saved(checkpoint_ns, parent_id, with_pending_sends(checkpoint, sends), metadata)

    def slots(self, place: Place) -> Collection[Slot]:
        return self._writes[place].keys()

    async def write(self, place: Place, slot: Slot) -> Write:
        path, channel, kind, payload = self._writes[place][slot]
        return Write(*slot, path, channel, live_form(channel, self._tables.serde.loads_typed((kind, payload))))

    def has_lost(self, place: Place) -> bool:
        return self._in_ledger.is_shared(place)

    def has_lost_writes(self, place: Place) -> bool:
        return False

    async def add(self, place: Place, saved: Saved | None, writes: Sequence[Write]) -> None:
        if self._batch_bytes >= BATCH_BYTES:
            async with self._tables.database.writing() as transaction:
                await self._tables.insert(transaction, self._batch)
            self._batch, self._batch_bytes = [], 0
        checkpoint_ns = saved.checkpoint_ns if saved else self._namespaces[place.namespace]
        key = {"thread_id": self._thread_id, "checkpoint_ns": checkpoint_ns, "checkpoint_id": place.checkpoint_id}
        rows = [self._tables.write_row(key, write) for write in writes]
        if saved is not None:
            saved = saved._replace(checkpoint=with_text_versions(saved.checkpoint))
            rows += self._tables.checkpoint_rows(key, saved, self._stored_versions)
        self._batch += rows
        self._batch_bytes += sum(
            len(each) for _, row in rows for each in row.values() if isinstance(each, (str, bytes))
        )

    async def step_record(self) -> bytes:
        if _RECORD_SLOT not in self.slots(_RECORD_PLACE):
            return b""
        return bytes((await self.write(_RECORD_PLACE, _RECORD_SLOT)).value)

    def add_step_record(self, record: bytes) -> None:
        checkpoint_id, checkpoint_ns = _RECORD_PLACE
        key = {"thread_id": self._thread_id, "checkpoint_ns": checkpoint_ns, "checkpoint_id": checkpoint_id}
        self._batch.append(self._tables.write_row(key, Write(*_RECORD_SLOT, "", STEP_RECORD_KEY, record)))

    async def finish(self) -> None:
        async with self._tables.database.writing() as transaction:
            await self._tables.insert(transaction, self._batch)
            await self._tables.marks.note(transaction, self._in_ledger.thread.context, self._in_ledger.mark)
