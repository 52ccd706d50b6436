"""The databases of LangGraph. PostgreSQL is reached through psycopg alone, which every user of `PostgresSaver` has."""

import re
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from functools import cache
from importlib import import_module
from pathlib import Path

from converge_ledger.move._address import Address
from converge_ledger.move._job import MoveError
from converge_ledger.move._sessions.database import Database, Row, SqliteFile, Transaction


class PsycopgDatabase(Database):
    """Its calls block, so no other task runs inside a transaction that awaits nothing else."""

    is_postgres = True

    def __init__(self, address: str) -> None:
        import psycopg

        self.address = address
        self._connection = psycopg.connect(address, autocommit=True)
        info = self._connection.info
        self.location = f"{info.host}:{info.port}/{info.dbname}"

    def reading(self) -> AbstractAsyncContextManager[Transaction]:
        return self._transaction("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")

    def writing(self) -> AbstractAsyncContextManager[Transaction]:
        return self._transaction("BEGIN")

    async def columns(self, table: str) -> list[str]:
        statement = "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(:name) AND attnum > 0"
        return [name for [name] in await self.rows(statement, name=table)]

    async def close(self) -> None:
        self._connection.close()

    async def rows(self, statement: str, /, **parameters: object) -> Sequence[Row]:
        rows: Sequence[Row] = self._connection.execute(_for_psycopg(statement), parameters, binary=True).fetchall()
        return rows

    async def write(self, statement: str, *parameters: Mapping[str, object]) -> None:
        if parameters:
            with self._connection.cursor() as cursor:
                cursor.executemany(_for_psycopg(statement), parameters)

    @asynccontextmanager
    async def _transaction(self, begin: str) -> AsyncIterator[Transaction]:
        self._connection.execute(begin)
        try:
            yield self
        except BaseException:
            self._connection.rollback()
            raise
        self._connection.commit()


def open_database(address: Address, *, is_written: bool) -> PsycopgDatabase | SqliteFile:
    if address.kind == "postgres":
        _require("postgres", 'langgraph-checkpoint-postgres and "psycopg[binary]"')
        return PsycopgDatabase(address.location)
    if address.kind != "sqlite":
        raise MoveError(f"the database is of the kind {address.text.partition(':')[0]}: give SQLite or PostgreSQL")
    if is_written:
        _require("sqlite", "langgraph-checkpoint-sqlite")
    elif not Path(address.location).expanduser().is_file():
        raise MoveError(f"the SQLite file {address.location!r} is not found: give the file that LangGraph uses")
    return SqliteFile(address.location, is_written)


def _require(kind: str, packages: str) -> None:
    try:
        import_module(f"langgraph.checkpoint.{kind}")
    except ImportError:
        raise MoveError(f"the database needs more packages: install {packages}") from None


@cache
def _for_psycopg(statement: str) -> str:
    return re.sub(r":(\w+)", r"%(\1)s", statement)
