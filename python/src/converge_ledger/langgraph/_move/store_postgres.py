"""A PostgreSQL database through psycopg alone, which PostgresStore brings along."""

import asyncio
import re
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from typing import Any

from psycopg import AsyncConnection

from converge_ledger.move._sessions.database import Database, Row, Transaction

_CONNECTIONS = 4


class PostgresDatabase(Database):
    is_postgres = True

    def __init__(self) -> None:
        self._idle: asyncio.Queue[AsyncConnection[Any]] = asyncio.Queue()

    async def connect(self, address: str) -> None:
        for _ in range(_CONNECTIONS):
            connection = await AsyncConnection.connect(address, autocommit=True, prepare_threshold=None)
            self._idle.put_nowait(connection)
        # The search path may lead to one of several stores.
        [[schema]] = await _Transaction(connection).rows("SELECT current_schema()")
        self.location = f"{connection.info.host}:{connection.info.port}/{connection.info.dbname}/{schema}"

    def reading(self) -> AbstractAsyncContextManager[Transaction]:
        return self._transaction("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")

    def writing(self) -> AbstractAsyncContextManager[Transaction]:
        return self._transaction("BEGIN")

    async def columns(self, table: str) -> list[str]:
        statement = "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(:name) AND attnum > 0"
        async with self.reading() as transaction:
            return [name for [name] in await transaction.rows(statement, name=table)]

    async def close(self) -> None:
        while not self._idle.empty():
            await self._idle.get_nowait().close()

    @asynccontextmanager
    async def _transaction(self, begin: str) -> AsyncIterator[Transaction]:
        connection = await self._idle.get()
        try:
            await connection.execute(begin)
            yield _Transaction(connection)
            await connection.commit()
        except Exception:
            if not connection.closed:
                await connection.rollback()
            raise
        finally:
            self._idle.put_nowait(connection)


class _Transaction:
    def __init__(self, connection: AsyncConnection[Any]) -> None:
        self._connection = connection

    async def rows(self, statement: str, /, **parameters: object) -> Sequence[Row]:
        return await (await self._connection.execute(_for_psycopg(statement), parameters)).fetchall()

    async def write(self, statement: str, *parameters: Mapping[str, object]) -> None:
        for each in parameters:
            await self._connection.execute(_for_psycopg(statement), each)


def _for_psycopg(statement: str) -> str:
    return re.sub(r":(\w+)", r"%(\1)s", statement)
