"""The tables of SQLiteSession and SQLAlchemySession, which have the same columns."""

import json
import re
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from agents import SQLiteSession

from .._job import MoveError
from .database import Database, Postgres, Transaction


@dataclass(frozen=True)
class StoredItems:
    ids: list[int]
    items: list[Any]
    times: list[Any]
    """In seconds since 1970, or None."""


class OpenAiTables:
    def __init__(self, database: Database, sessions_table: str, messages_table: str) -> None:
        for name in sessions_table, messages_table:
            if not re.fullmatch(r"[A-Za-z_]\w*", name, re.ASCII):
                raise MoveError(f"the table's name is {name!r}: give letters, digits and underscores")
        self._database = database
        self._names = {"sessions_table": sessions_table, "messages_table": messages_table}
        self.sessions, self._messages = f'"{sessions_table}"', f'"{messages_table}"'

    async def require(self) -> None:
        for option, name in self._names.items():
            if "session_id" not in await self._database.columns(name):
                raise MoveError(
                    f"the database has no table {name} of the OpenAI Agents SDK: "
                    f"give another database, or the table's name with --{option.replace('_', '-')}"
                )

    async def create(self) -> None:
        """Lets the SDK create the tables that are missing."""
        names: dict[str, Any] = self._names
        if isinstance(self._database, Postgres):
            from agents.extensions.memory.sqlalchemy_session import SQLAlchemySession

            await SQLAlchemySession("", engine=self._database.engine, create_tables=True, **names).get_items(1)
        else:
            SQLiteSession("", self._database.location, **names).close()

    async def read(self, transaction: Transaction, session_id: str, *, lock: bool = False) -> StoredItems:
        if lock and self._database.row_lock:
            parent = f"SELECT 1 FROM {self.sessions} WHERE session_id = :session{self._database.row_lock}"
            await transaction.rows(parent, session=session_id)
        columns = f"id, message_data, {self._seconds_of('created_at')}"
        statement = f"SELECT {columns} FROM {self._messages} WHERE session_id = :session ORDER BY id"
        rows = await transaction.rows(statement, session=session_id)
        items = [self._item_in(row[0], row[1]) for row in rows]
        return StoredItems([row[0] for row in rows], items, [row[2] for row in rows])

    async def summary(self, transaction: Transaction, session_id: str) -> tuple[float, int] | None:
        """Returns the time of the last added item and the number of items, if the session exists."""
        seconds = self._seconds_of("updated_at")
        rows = await transaction.rows(
            f"SELECT {seconds}, (SELECT count(*) FROM {self._messages} WHERE session_id = :session) "
            f"FROM {self.sessions} WHERE session_id = :session",
            session=session_id,
        )
        return (float(rows[0][0] or 0), rows[0][1]) if rows else None

    async def replace_end(
        self, transaction: Transaction, session_id: str, stored: StoredItems, kept: int, added: list[tuple[Any, float]]
    ) -> None:
        """`added` has each item with its time, in seconds since 1970."""
        session = {"session": session_id}
        if kept < len(stored.ids):
            statement = f"DELETE FROM {self._messages} WHERE session_id = :session AND id >= :first"
            await transaction.write(statement, {**session, "first": stored.ids[kept]})
        if not kept and not added:
            await transaction.write(f"DELETE FROM {self.sessions} WHERE session_id = :session", session)
            return
        first, last, time = map(self._time_from, (":first", ":last", ":time"))
        times = [seconds for _, seconds in added] or [datetime.now(UTC).timestamp()]
        await transaction.write(
            f"INSERT INTO {self.sessions} (session_id, created_at, updated_at) VALUES (:session, {first}, {last}) "
            "ON CONFLICT (session_id) DO UPDATE SET updated_at = excluded.updated_at",
            {**session, "first": min(times), "last": max(times)},
        )
        await transaction.write(
            f"INSERT INTO {self._messages} (session_id, message_data, created_at) VALUES (:session, :item, {time})",
            *({**session, "item": json.dumps(item), "time": seconds} for item, seconds in added),
        )

    def _time_from(self, seconds: str) -> str:
        """As CURRENT_TIMESTAMP, the columns' default, would be stored."""
        if self._database.is_postgres:
            return f"to_timestamp(CAST({seconds} AS DOUBLE PRECISION))"
        return f"datetime(CAST({seconds} AS INTEGER), 'unixepoch')"

    def _seconds_of(self, column: str) -> str:
        if self._database.is_postgres:
            return f"EXTRACT(EPOCH FROM CAST({column} AS TIMESTAMPTZ))"
        return f"strftime('%s', {column})"

    def _item_in(self, row_id: int, text: str) -> Any:
        try:
            item = json.loads(text)
        except ValueError, TypeError, RecursionError:
            item = None
        if not isinstance(item, dict):
            raise MoveError(f"the row with id {row_id} of {self._messages} is not a JSON object: mend or delete it")
        return item
