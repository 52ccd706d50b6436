"""PostgreSQL through psycopg alone, which every user of `PostgresSaver` has."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from functools import cache

from converge_ledger.move._job import MoveError
from converge_ledger.move._sessions.database import Database, Row, Transaction


class PsycopgDatabase(Database):
    """Its calls block, so no other task runs inside a transaction that awaits nothing else."""

    is_postgres = True

    def __init__(self, address: str, *, is_written: bool) -> None:
        try:
            import psycopg
            from langgraph.checkpoint.postgres import PostgresSaver
        except ImportError:
            raise MoveError(
                'PostgreSQL needs more packages: install langgraph-checkpoint-postgres and "psycopg[binary]"'
            ) from None
        if is_written:
            with PostgresSaver.from_conn_string(address) as saver:
                saver.setup()
        self._connection = psycopg.connect(address, autocommit=True)
        # Another schema, or new tables at an old address, are another origin: no thread was deleted from them.
        [[table]] = self._connection.execute("SELECT to_regclass('checkpoints')::oid").fetchall()
        info = self._connection.info
        self.location = f"{info.host}:{info.port}/{info.dbname}/{table}"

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


@cache
def _for_psycopg(statement: str) -> str:
    return re.sub(r":(\w+)", r"%(\1)s", statement)
