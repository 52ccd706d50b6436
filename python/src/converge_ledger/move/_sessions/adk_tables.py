"""The tables of ADK's DatabaseSessionService and SqliteSessionService, which differ in their times and event order."""

import json
import time
from collections.abc import AsyncGenerator, Sequence
from datetime import UTC, datetime
from typing import Any

from google.adk.sessions import State
from google.adk.sessions.sqlite_session_service import SqliteSessionService

from .._job import MoveError
from .adk_session import SessionCopy
from .database import Database, Postgres, Transaction
from .session_job import Ids

_METADATA = "adk_internal_metadata"
_KEY_COLUMNS = ("app_name", "user_id", "id")
_TABLES = ("app_states", "user_states", "sessions")
"""A row of the first has one id, a row of the second two, and a row of the third three."""


class AdkTables:
    def __init__(self, database: Database) -> None:
        self._database = database
        self._is_database_service = database.is_postgres

    async def check(self, *, is_written: bool, has_driver: bool) -> None:
        """Finds the service whose tables these are. For a new SQLite file, `has_driver` decides."""
        events = await self._database.columns("events")
        if "actions" in events and "event_data" not in events:
            raise MoveError("the database has ADK's old schema with pickled events: run `adk migrate session` first")
        if (events or not is_written) and not {"event_data", "app_name"} <= set(events):
            raise MoveError("the database has no table events of ADK: give the database of the session service")
        has_metadata = bool(await self._database.columns(_METADATA))
        is_new = not await self._database.columns("app_states")
        self._is_database_service |= has_metadata or (is_new and has_driver)
        if has_metadata:
            await self._check_version(is_written)

    def keys(self, table: str) -> AsyncGenerator[Ids]:
        return self._database.keys(table, *_KEY_COLUMNS[: _TABLES.index(table) + 1])

    async def summary(self, transaction: Transaction, ids: Ids) -> tuple[float, int] | None:
        """Returns the update time and the number of events, if the session exists."""
        count = "(SELECT count(*) FROM events WHERE app_name = :app_name AND user_id = :user_id AND session_id = :id)"
        rows = await self._select(transaction, f"update_time, {count}", ids, False)
        return (_seconds(rows[0][0]), rows[0][1]) if rows else None

    async def state(self, transaction: Transaction, ids: Ids, *, lock: bool = False) -> dict[str, Any]:
        """Returns the state of an app or a user."""
        rows = await self._select(transaction, "CAST(state AS TEXT)", ids, lock)
        return _object_in(rows[0][0], "the state") if rows else {}

    async def state_time(self, transaction: Transaction, ids: Ids) -> float:
        """Returns the update time of a state that exists."""
        [[update_time]] = await self._select(transaction, "update_time", ids, False)
        return _seconds(update_time)

    async def add_state_rows(self, transaction: Transaction, ids: Ids) -> None:
        """DatabaseSessionService refuses the events of a session whose app or user has no row."""
        for count in range(1, min(len(ids), 2) + 1):
            columns = _KEY_COLUMNS[:count]
            await transaction.write(
                f"INSERT INTO {_TABLES[count - 1]} ({', '.join(columns)}, state, update_time) "
                f"VALUES ({', '.join(':' + column for column in columns)}, '{{}}', :now) ON CONFLICT DO NOTHING",
                {**_key(ids[:count]), "now": self._time(time.time())},
            )

    async def set_state(self, transaction: Transaction, ids: Ids, state: dict[str, Any], update_time: float) -> None:
        await transaction.write(
            f"UPDATE {_TABLES[len(ids) - 1]} SET state = :state, update_time = :time WHERE {_condition(ids)}",
            {**_key(ids), "state": json.dumps(state), "time": self._time(update_time)},
        )

    async def session(self, transaction: Transaction, ids: Ids, *, lock: bool = False) -> SessionCopy | None:
        found = await self._select(transaction, "CAST(state AS TEXT), create_time, update_time", ids, lock)
        if not found:
            return None
        [(state, create_time, update_time)] = found
        rows = await transaction.rows(
            "SELECT id, invocation_id, timestamp, CAST(event_data AS TEXT) FROM events "
            "WHERE app_name = :app_name AND user_id = :user_id AND session_id = :id "
            f"ORDER BY timestamp, {'id' if self._is_database_service else 'rowid'}",
            **_key(ids),
        )
        events = [_event_in(*row) for row in rows]
        return SessionCopy(_object_in(state, "the state"), events, _seconds(create_time), _seconds(update_time))

    async def extend(
        self, transaction: Transaction, ids: Ids, source: SessionCopy, events: list[dict[str, Any]], *, is_new: bool
    ) -> None:
        """Adds events, and gives the session the state of the source. App and user state stay as they are."""
        if is_new:
            await self.add_state_rows(transaction, ids)
            await transaction.write(
                "INSERT INTO sessions (app_name, user_id, id, state, create_time, update_time) "
                "VALUES (:app_name, :user_id, :id, '{}', :time, :time)",
                {**_key(ids), "time": self._time(source.create_time)},
            )
        await self.set_state(transaction, ids, source.state, source.update_time)
        rows = [
            {
                **_key(ids),
                "event": event["id"],
                "invocation": event.get("invocation_id", ""),
                "time": self._time(event["timestamp"]),
                "data": json.dumps(event),
            }
            for event in events
        ]
        await transaction.write(
            "INSERT INTO events (id, app_name, user_id, session_id, invocation_id, timestamp, event_data) "
            "VALUES (:event, :app_name, :user_id, :id, :invocation, :time, :data)",
            *rows,
        )

    async def delete(self, transaction: Transaction, ids: Ids) -> None:
        events = "DELETE FROM events WHERE app_name = :app_name AND user_id = :user_id AND session_id = :id"
        await transaction.write(events, _key(ids))
        await transaction.write(f"DELETE FROM sessions WHERE {_condition(ids)}", _key(ids))

    async def _select(self, transaction: Transaction, columns: str, ids: Ids, lock: bool) -> Sequence[Sequence[Any]]:
        statement = f"SELECT {columns} FROM {_TABLES[len(ids) - 1]} WHERE {_condition(ids)}"
        return await transaction.rows(statement + (self._database.row_lock if lock else ""), **_key(ids))

    async def _check_version(self, is_written: bool) -> None:
        async with self._database.reading() as transaction:
            rows = await transaction.rows(f"SELECT value FROM {_METADATA} WHERE key = 'schema_version'")
        if rows and rows[0][0] != "1":
            raise MoveError(f"the database has version {rows[0][0]} of ADK's schema, not 1: upgrade converge-ledger")
        if is_written and not rows:
            # ADK was killed while it created its tables, and would refuse them.
            async with self._database.writing() as transaction:
                await transaction.write(f"INSERT INTO {_METADATA} (key, value) VALUES ('schema_version', '1')", {})

    async def create(self) -> None:
        """Lets ADK create the tables that are missing."""
        if not self._is_database_service:
            await SqliteSessionService(self._database.location).get_user_state(app_name="", user_id="")
            return
        from google.adk.sessions.database_session_service import DatabaseSessionService

        if isinstance(self._database, Postgres):
            url = self._database.engine.url.render_as_string(hide_password=False)
        else:
            url = f"sqlite+aiosqlite:///{self._database.location}"
        async with DatabaseSessionService(url) as service:
            await service.get_user_state(app_name="", user_id="")

    def _time(self, seconds: float) -> object:
        if not self._is_database_service:
            return seconds
        utc = datetime.fromtimestamp(seconds, UTC).replace(tzinfo=None)
        return utc if self._database.is_postgres else utc.isoformat(" ", "microseconds")


def _key(ids: Ids) -> dict[str, str]:
    return dict(zip(_KEY_COLUMNS, ids, strict=False))


def _condition(ids: Ids) -> str:
    return " AND ".join(f"{column} = :{column}" for column in _key(ids))


def _seconds(value: float | str | datetime) -> float:
    if isinstance(value, (int, float)):
        return value
    moment = datetime.fromisoformat(value) if isinstance(value, str) else value
    return moment.replace(tzinfo=moment.tzinfo or UTC).timestamp()


def _object_in(text: str | None, name: str) -> dict[str, Any]:
    """NaN and infinity become None, as in LedgerSessionService."""
    try:
        value = json.loads(text or "", parse_constant=lambda _: None)
    except ValueError, RecursionError:
        value = None
    if not isinstance(value, dict):
        raise MoveError(f"{name} is not a JSON object: mend or delete its row")
    return value


def _event_in(event_id: str, invocation_id: str, timestamp: float | str | datetime, text: str) -> dict[str, Any]:
    """Keeps the stored JSON, so that fields which the installed ADK does not know are copied too."""
    event = _object_in(text, f"the event {event_id!r}")
    event.update(id=event_id, invocation_id=invocation_id)
    if event.get("timestamp") is None:
        event["timestamp"] = _seconds(timestamp)
    actions = event.setdefault("actions", {})
    delta = actions.get("state_delta") or {}
    actions["state_delta"] = {name: value for name, value in delta.items() if not name.startswith(State.TEMP_PREFIX)}
    return event
