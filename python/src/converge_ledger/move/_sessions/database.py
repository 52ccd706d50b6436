"""A SQLite file or a PostgreSQL database, behind the few calls that a copy needs."""

import asyncio
import sqlite3
from abc import ABC, abstractmethod
from collections.abc import AsyncGenerator, AsyncIterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from importlib.util import find_spec
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import urlencode

from .._address import Address
from .._job import MoveError

_PAGE_ROWS = 1000
_BUSY_SECONDS = 30.0
_CONNECTIONS = 8

Row = Sequence[Any]


class Transaction(Protocol):
    """Statements name their parameters as `:name`."""

    async def rows(self, statement: str, /, **parameters: object) -> Sequence[Row]: ...

    async def write(self, statement: str, *parameters: Mapping[str, object]) -> None:
        """Runs the statement once for each set of parameters."""


class Database(ABC):
    is_postgres: bool
    location: str
    """Is the same for every address of the database that differs only in driver, user or password."""
    row_lock = ""
    """Ends a SELECT whose rows must not change before the transaction has ended."""

    @abstractmethod
    def reading(self) -> AbstractAsyncContextManager[Transaction]:
        """All reads see one state of the database."""

    @abstractmethod
    def writing(self) -> AbstractAsyncContextManager[Transaction]: ...

    @abstractmethod
    async def columns(self, table: str) -> list[str]:
        """Returns nothing if the table does not exist."""

    @abstractmethod
    async def close(self) -> None: ...

    def transaction(self, writes: bool) -> AbstractAsyncContextManager[Transaction]:
        return self.writing() if writes else self.reading()

    async def keys(self, table: str, *columns: str) -> AsyncGenerator[tuple[str, ...]]:
        """Yields the primary keys of a table, read in pages."""
        names = ", ".join(columns)
        after_last = f"WHERE ({names}) > ({', '.join(':' + column for column in columns)})"
        last: dict[str, object] = {}
        while True:
            async with self.reading() as transaction:
                page = await transaction.rows(
                    f"SELECT {names} FROM {table} {after_last if last else ''} ORDER BY {names} LIMIT {_PAGE_ROWS}",
                    **last,
                )
            for row in page:
                yield tuple(row)
            if len(page) < _PAGE_ROWS:
                return
            last = dict(zip(columns, page[-1], strict=True))


def open_database(address: Address, *, is_written: bool) -> Database:
    if address.kind == "sqlite":
        return SqliteFile(address.location.partition("?")[0], is_written)
    if address.kind == "postgres":
        return Postgres(address.text)
    raise MoveError(f"the database is of the kind {address.text.partition(':')[0]}: give SQLite or PostgreSQL")


class SqliteFile(Database):
    is_postgres = False

    def __init__(self, path: str, is_written: bool) -> None:
        file = Path(path).expanduser().resolve()
        if path in ("", ":memory:") or not (file.parent.is_dir() if is_written else file.is_file()):
            remedy = "give a file in a folder that exists" if is_written else "give the file that has the sessions"
            raise MoveError(f"the SQLite file {path!r} is not found: {remedy}")
        self.location = str(file)
        self._turn = asyncio.Lock()
        uri = f"{file.as_uri()}?mode={'rwc' if is_written else 'ro'}"
        try:
            self._connection = sqlite3.connect(uri, uri=True, isolation_level=None, timeout=_BUSY_SECONDS)
            self._connection.execute("SELECT 1 FROM sqlite_master")
        except sqlite3.DatabaseError as error:
            raise MoveError(f"{path!r} cannot be opened ({error}): give a SQLite file") from None

    def reading(self) -> AbstractAsyncContextManager[Transaction]:
        return self._transaction("BEGIN")

    def writing(self) -> AbstractAsyncContextManager[Transaction]:
        return self._transaction("BEGIN IMMEDIATE")

    async def columns(self, table: str) -> list[str]:
        async with self.reading():
            return [name for [name] in await self.rows("SELECT name FROM pragma_table_info(:name)", name=table)]

    async def close(self) -> None:
        self._connection.close()

    async def rows(self, statement: str, /, **parameters: object) -> Sequence[Row]:
        return self._connection.execute(statement, parameters).fetchall()

    async def write(self, statement: str, *parameters: Mapping[str, object]) -> None:
        for each in parameters:
            self._connection.execute(statement, each)

    @asynccontextmanager
    async def _transaction(self, begin: str) -> AsyncIterator[Transaction]:
        async with self._turn:
            self._connection.execute(begin)
            with self._connection:
                yield self


class Postgres(Database):
    is_postgres = True
    row_lock = " FOR UPDATE"

    def __init__(self, address: str) -> None:
        scheme, separator, rest = address.partition("://")
        named = scheme.partition("+")[2] if separator else "psycopg"
        drivers = [named] if named in ("asyncpg", "psycopg") else ["psycopg", "asyncpg"]
        installed = [name for name in drivers if find_spec(name)]
        if not installed or not find_spec("sqlalchemy") or not find_spec("greenlet"):
            raise MoveError(f'PostgreSQL needs more packages: install "sqlalchemy[asyncio]" and {drivers[0]}')
        from sqlalchemy.ext.asyncio import create_async_engine

        if not separator:
            from psycopg.conninfo import conninfo_to_dict

            rest = f"/?{urlencode(conninfo_to_dict(address))}"
        self.engine = create_async_engine(
            f"postgresql+{installed[0]}://{rest}", pool_size=_CONNECTIONS, max_overflow=0, pool_timeout=None
        )
        self._reader = self.engine.execution_options(isolation_level="REPEATABLE READ", postgresql_readonly=True)
        url = self.engine.url
        host, port = url.host or url.query.get("host"), url.port or url.query.get("port", 5432)
        self.location = f"{host}:{port}/{url.database or url.query.get('dbname')}"

    @asynccontextmanager
    async def reading(self) -> AsyncIterator[Transaction]:
        async with self._reader.begin() as connection:
            yield _PostgresTransaction(connection)

    @asynccontextmanager
    async def writing(self) -> AsyncIterator[Transaction]:
        async with self.engine.begin() as connection:
            yield _PostgresTransaction(connection)

    async def columns(self, table: str) -> list[str]:
        statement = "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(:name) AND attnum > 0"
        async with self.reading() as transaction:
            return [name for [name] in await transaction.rows(statement, name=f'"{table}"')]

    async def close(self) -> None:
        await self.engine.dispose()


class _PostgresTransaction:
    def __init__(self, connection: Any) -> None:
        from sqlalchemy import text

        self._connection = connection
        self._text = text

    async def rows(self, statement: str, /, **parameters: object) -> Sequence[Row]:
        rows: Sequence[Row] = (await self._connection.execute(self._text(statement), parameters)).all()
        return rows

    async def write(self, statement: str, *parameters: Mapping[str, object]) -> None:
        if parameters:
            await self._connection.execute(self._text(statement), list(parameters))
