"""Marks of earlier copies, by which a copy tells which side has changed since.

A copy into the ledger marks its entries with the origin, a name of the database. A copy into a database notes the hash
of the newest copied entry in a table of its own. Each mark is written together with the data, and never in the source.
"""

import hashlib
import json
import time
import uuid
from typing import Any

from ... import Entry
from ..._adapters.moved import MOVED
from .database import Database, Transaction

_TABLE = "converge_ledger_moves"
_COLUMNS = "kind TEXT, key TEXT, mark TEXT, time BIGINT, PRIMARY KEY (kind, key)"


class Marks:
    def __init__(self, database: Database) -> None:
        self._database = database
        self._has_table = False
        self.origin = ""

    async def open(self, sessions_table: str, *, is_written: bool) -> None:
        """Must be called before the framework's tables are created."""
        if is_written:
            is_new = not await self._database.columns(sessions_table)
            async with self._database.writing() as transaction:
                await transaction.write(f"CREATE TABLE IF NOT EXISTS {_TABLE} ({_COLUMNS})", {})
                # New tables at an old location are another origin: no session was deleted from them.
                if is_new:
                    await self.note(transaction, sessions_table, uuid.uuid4().hex)
        self._has_table = bool(await self._database.columns(_TABLE))
        self.origin = _digest(json.dumps([self._database.location, sessions_table, await self.noted(sessions_table)]))

    async def noted(self, name: str) -> str:
        """Returns the mark of a context, or an empty text."""
        return str(await self._read("mark", name) or "")

    async def time(self, name: str) -> float:
        """Returns the time of a context's mark in seconds, or 0."""
        return int(await self._read("time", name) or 0) / 1000

    async def note(self, transaction: Transaction, name: str, mark: str) -> None:
        await transaction.write(
            f"INSERT INTO {_TABLE} (kind, key, mark, time) VALUES ('session', :key, :mark, :time) "
            "ON CONFLICT (kind, key) DO UPDATE SET mark = excluded.mark, time = excluded.time",
            {"key": self._key(name), "mark": mark, "time": time.time_ns() // 1_000_000 + 1},
        )

    def is_shared(self, entry: Entry, noted: str) -> bool:
        """Returns whether a copy has left both sides as the ledger was after this entry."""
        return entry.metadata.get(MOVED) == self.origin or (bool(noted) and mark_of(entry) == noted)

    async def _read(self, column: str, name: str) -> Any:
        if not self._has_table:
            return None
        statement = f"SELECT {column} FROM {_TABLE} WHERE kind = 'session' AND key = :key"
        async with self._database.reading() as transaction:
            rows = await transaction.rows(statement, key=self._key(name))
        return rows[0][0] if rows else None

    def _key(self, name: str) -> str:
        # A digest, so that the id of a deleted session does not stay in the database.
        return _digest(f"{self.origin}:{name}")


def mark_of(entry: Entry) -> str:
    return entry.content_hash[:16].hex()


def canonical(value: object) -> str:
    """Returns equal texts for equal JSON. Python's own comparison takes `true` for 1."""
    return json.dumps(value, sort_keys=True)


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:24]
