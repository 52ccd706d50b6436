"""
The tables of `PostgresSaver` and `SqliteSaver`. The savers' own methods would not do: `list` loads a whole thread, and
leaves out the task path and the index by which writes are ordered.
"""

import json
import math
from abc import ABC, abstractmethod
from collections.abc import AsyncGenerator, Sequence
from typing import Any

from langgraph.checkpoint.base import Checkpoint
from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.checkpoint.serde.types import _DeltaSnapshot

from converge_ledger.move._job import MoveError
from converge_ledger.move._sessions.database import Row, SqliteFile, Transaction
from converge_ledger.move._sessions.marks import Marks

from .._writes import Write
from .databases import PsycopgDatabase
from .history import Saved

Values = dict[str, Any]
"""A row to insert, by column."""
Rows = list[tuple[str, Values]]
"""Each with its table."""
_PAGE_THREADS = 1000
_FOREIGN = "the table checkpoints has another layout: give a database of PostgresSaver or SqliteSaver"
_CHECKPOINT = "c.thread_id = :thread AND c.checkpoint_ns = :ns AND c.checkpoint_id = :id"


class Tables(ABC):
    _names: tuple[str, ...]
    _writes_table: str
    _value_column: str

    def __init__(self, database: PsycopgDatabase | SqliteFile, serde: SerializerProtocol) -> None:
        self.database = database
        self.serde = serde
        self.marks = Marks(database)
        self.exists = False
        self._path_column = "task_path"

    async def open(self, *, is_written: bool) -> None:
        """Creates the checkpointer's tables if they are to be written, unless another program has their name."""
        if (columns := await self.database.columns("checkpoints")) and "checkpoint_id" not in columns:
            raise MoveError(_FOREIGN)
        await self._set_up(is_written)
        self.exists = is_written or bool(columns)
        written = await self.database.columns(self._writes_table)
        if self.exists and not written:
            raise MoveError(_FOREIGN)
        if "task_path" not in written:
            # As in tables of older versions, and of LangGraph for JavaScript.
            self._path_column = "''"

    async def thread_ids(self) -> AsyncGenerator[str]:
        last: Values = {}
        while self.exists:
            after = "WHERE thread_id > :thread" if last else ""
            statement = f"SELECT DISTINCT thread_id FROM checkpoints {after} ORDER BY thread_id LIMIT {_PAGE_THREADS}"
            page = await self.database.rows(statement, **last)
            for [thread_id] in page:
                yield thread_id
            if len(page) < _PAGE_THREADS:
                return
            last = {"thread": page[-1][0]}

    async def outline(self, thread_id: str) -> Sequence[Row]:
        """Returns the namespace, the id and the parent's id of each checkpoint."""
        if not self.exists or (self.database.is_postgres and not _is_storable(thread_id)):
            return []
        statement = "SELECT checkpoint_ns, checkpoint_id, parent_checkpoint_id FROM checkpoints WHERE thread_id = :id"
        return await self.database.rows(statement, id=thread_id)

    async def writes(self, thread_id: str) -> Sequence[Row]:
        columns = (
            f"checkpoint_ns, checkpoint_id, task_id, idx, {self._path_column}, channel, type, {self._value_column}"
        )
        return await self.database.rows(
            f"SELECT {columns} FROM {self._writes_table} WHERE thread_id = :id", id=thread_id
        )

    def write_row(self, key: Values, write: Write) -> tuple[str, Values]:
        kind, payload = self.serde.dumps_typed(write.value)
        row = {"task_id": write.task, "idx": write.idx, "task_path": write.path, "channel": write.channel}
        return self._writes_table, {**key, **row, "type": kind, self._value_column: payload}

    async def insert(self, transaction: Transaction, rows: Rows) -> None:
        for table in self._names:
            if not (values := [each for name, each in rows if name == table]):
                continue
            conflict = "DO NOTHING"
            if table == self._writes_table:
                changes = ", ".join(f"{each} = excluded.{each}" for each in ("channel", "type", self._value_column))
                conflict = f"(thread_id, checkpoint_ns, checkpoint_id, task_id, idx) DO UPDATE SET {changes}"
            columns, parameters = ", ".join(values[0]), ", ".join(f":{column}" for column in values[0])
            statement = f"INSERT INTO {table} ({columns}) VALUES ({parameters}) ON CONFLICT {conflict}"
            await transaction.write(statement, *values)

    async def delete(self, thread_id: str) -> None:
        async with self.database.writing() as transaction:
            for table in self._names:
                await transaction.write(f"DELETE FROM {table} WHERE thread_id = :id", {"id": thread_id})

    @abstractmethod
    async def checkpoint(self, thread_id: str, checkpoint_ns: str, checkpoint_id: str) -> tuple[Checkpoint, Any]:
        """Returns it with its values, and its metadata."""

    @abstractmethod
    def checkpoint_rows(self, key: Values, saved: Saved, stored_versions: set[tuple[str, ...]]) -> Rows:
        """`stored_versions` notes the values of the thread that earlier calls have returned."""

    @abstractmethod
    async def _set_up(self, is_written: bool) -> None:
        """Also opens the marks. New tables at an old address are another origin: no thread was deleted from them."""

    async def _checkpoint_rows(self, statement: str, **parameters: str) -> Sequence[Row]:
        if rows := await self.database.rows(statement, **parameters):
            return rows
        raise MoveError("it was deleted or pruned during the move: run the move again")


class SqliteTables(Tables):
    _names = ("writes", "checkpoints")
    _writes_table, _value_column = "writes", "value"

    async def checkpoint(self, thread_id: str, checkpoint_ns: str, checkpoint_id: str) -> tuple[Checkpoint, Any]:
        statement = f"SELECT type, checkpoint, metadata FROM checkpoints c WHERE {_CHECKPOINT}"
        [row] = await self._checkpoint_rows(statement, thread=thread_id, ns=checkpoint_ns, id=checkpoint_id)
        return self.serde.loads_typed((row[0], row[1])), json.loads(row[2] or "{}")

    def checkpoint_rows(self, key: Values, saved: Saved, stored_versions: set[tuple[str, ...]]) -> Rows:
        kind, payload = self.serde.dumps_typed(saved.checkpoint)
        metadata = json.dumps(saved.metadata, ensure_ascii=False).encode(errors="backslashreplace")
        row = {"parent_checkpoint_id": saved.parent_id or None, "type": kind, "checkpoint": payload}
        return [("checkpoints", {**key, **row, "metadata": metadata})]

    async def _set_up(self, is_written: bool) -> None:
        await self.marks.open("checkpoints", is_written=is_written)
        if is_written:
            from langgraph.checkpoint.sqlite import SqliteSaver

            with SqliteSaver.from_conn_string(self.database.location) as saver:
                saver.setup()


class PostgresTables(Tables):
    _names = ("checkpoint_blobs", "checkpoint_writes", "checkpoints")
    _writes_table, _value_column = "checkpoint_writes", "blob"

    async def checkpoint(self, thread_id: str, checkpoint_ns: str, checkpoint_id: str) -> tuple[Checkpoint, Any]:
        # The subquery has a limit so that each value is looked up by its whole key, whatever the planner estimates.
        statement = f"""
            SELECT c.checkpoint, c.metadata, (
                SELECT array_agg(ARRAY[convert_to(v.key, 'UTF8'), convert_to(b.type, 'UTF8'), b.blob])
                FROM jsonb_each_text(c.checkpoint -> 'channel_versions') v, LATERAL (
                    SELECT type, blob FROM checkpoint_blobs
                    WHERE thread_id = c.thread_id AND checkpoint_ns = c.checkpoint_ns
                    AND channel = v.key AND version = v.value AND type <> 'empty' LIMIT 1
                ) b
            ) FROM checkpoints c WHERE {_CHECKPOINT}"""
        [row] = await self._checkpoint_rows(statement, thread=thread_id, ns=checkpoint_ns, id=checkpoint_id)
        checkpoint, metadata, blobs = row
        values = {name.decode(): self.serde.loads_typed((kind.decode(), blob)) for name, kind, blob in blobs or ()}
        checkpoint["channel_values"] = {**(checkpoint.get("channel_values") or {}), **values}
        return checkpoint, metadata

    def checkpoint_rows(self, key: Values, saved: Saved, stored_versions: set[tuple[str, ...]]) -> Rows:
        rows: Rows = []
        inline = {}
        for channel, value in saved.checkpoint["channel_values"].items():
            version = saved.checkpoint["channel_versions"].get(channel)
            if version is None or _fits_jsonb(value):
                inline[channel] = value
                continue
            if isinstance(value, _DeltaSnapshot):
                inline[channel] = True
            if (saved.checkpoint_ns, channel, str(version)) not in stored_versions:
                stored_versions.add((saved.checkpoint_ns, channel, str(version)))
                kind, payload = self.serde.dumps_typed(value)
                blob = {"thread_id": key["thread_id"], "checkpoint_ns": saved.checkpoint_ns, "channel": channel}
                rows.append(("checkpoint_blobs", {**blob, "version": version, "type": kind, "blob": payload}))
        row = {
            "parent_checkpoint_id": saved.parent_id or None,
            "checkpoint": json.dumps({**saved.checkpoint, "channel_values": inline}),
            "metadata": json.dumps(saved.metadata),
        }
        return [*rows, ("checkpoints", {**key, **row})]

    async def _set_up(self, is_written: bool) -> None:
        assert isinstance(self.database, PsycopgDatabase)
        if is_written:
            from langgraph.checkpoint.postgres import PostgresSaver

            with PostgresSaver.from_conn_string(self.database.address) as saver:
                saver.setup()
        [[table]] = await self.database.rows("SELECT CAST(to_regclass('checkpoints') AS oid)")
        self.database.location += f"/{table}"
        await self.marks.open("checkpoints", is_written=is_written)


def _is_storable(text: str) -> bool:
    """PostgreSQL's text has no NUL and no lone surrogate."""
    return "\0" not in text and (text.isascii() or text.encode(errors="replace").decode() == text)


def _fits_jsonb(value: Any) -> bool:
    if type(value) is float:
        # A float with an exponent would be read as an integer.
        return math.isfinite(value) and abs(value) < 1e16
    return _is_storable(value) if type(value) is str else value is None or type(value) in (int, bool)
