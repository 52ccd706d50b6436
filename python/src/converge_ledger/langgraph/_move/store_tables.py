"""The tables of PostgresStore and SqliteStore.

Their own methods cannot list all items in stable pages, refresh TTLs when they read, and set all times when they write.
"""

import json
import sqlite3
from array import array
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing
from datetime import UTC, datetime, timedelta

from converge_ledger.move._address import Address
from converge_ledger.move._job import MoveError
from converge_ledger.move._sessions.database import Database, Transaction
from converge_ledger.move._sessions.marks import Marks

from .databases import open_database
from .store_item import Item, ItemKey, Mark, whole_minutes
from .store_keys import Change
from .store_vectors import Vectors, indexed_texts, vectors_by_field

_PAGE_ROWS = 1000
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_OF_ITEM = "prefix = :prefix AND key = :key"
_UPSERT = """INSERT INTO store (prefix, key, value, created_at, updated_at, expires_at, ttl_minutes)
VALUES (:prefix, :key, :value, :created, :updated, :expires, :ttl) ON CONFLICT (prefix, key) DO UPDATE
SET value = excluded.value, created_at = excluded.created_at, updated_at = excluded.updated_at,
expires_at = excluded.expires_at, ttl_minutes = excluded.ttl_minutes"""
_INSERT_VECTOR = """INSERT INTO store_vectors (prefix, key, field_name, embedding, created_at, updated_at)
VALUES (:prefix, :key, :field, :embedding, :updated, :updated)"""
# Both stores leave the vectors of an earlier version if the new one lacks their field.
_CURRENT_VECTORS = f"""SELECT field_name, CAST(embedding AS {{}}) FROM store_vectors WHERE {_OF_ITEM}
AND embedding IS NOT NULL AND updated_at >= (SELECT updated_at FROM store WHERE {_OF_ITEM})"""


class StoreTables:
    def __init__(self, address: Address, database: Database) -> None:
        self._address = address
        self._database = database
        self._marks = Marks(database)
        self._columns: list[str] = []
        self.has_vectors = False

    @property
    def origin(self) -> str:
        """A name of this database."""
        return self._marks.origin

    @property
    def exists(self) -> bool:
        return {"prefix", "key", "value", "created_at", "updated_at"} <= set(self._columns)

    @property
    def is_foreign(self) -> bool:
        """True if another program, such as the PostgresStore for JavaScript, has a table of the same name."""
        return bool(self._columns) and not self.exists

    @property
    def rounds_ttls(self) -> bool:
        return self._database.is_postgres

    async def open(self, *, is_written: bool) -> None:
        self._columns = await self._database.columns("store")
        if self.is_foreign:
            return
        await self._marks.open("store", is_written=is_written)
        if is_written:
            self._set_up()
            self._columns = await self._database.columns("store")
        self.has_vectors = bool(await self._database.columns("store_vectors"))

    async def changes(self) -> AsyncIterator[Change]:
        after: dict[str, object] = {}
        while self.exists:
            where = "WHERE (prefix, key) > (:prefix, :key)" if after else ""
            statement = f"SELECT prefix, key, updated_at FROM store {where} ORDER BY prefix, key LIMIT {_PAGE_ROWS}"
            async with self._database.reading() as transaction:
                page = await transaction.rows(statement, **after)
            for prefix, key, updated in page:
                yield ItemKey(tuple(prefix.split(".")), key), _nanoseconds_of(updated)
            if len(page) < _PAGE_ROWS:
                return
            after = {"prefix": page[-1][0], "key": page[-1][1]}

    async def read(self, key: ItemKey) -> Item | None:
        if not self.exists:
            return None
        expiry = "expires_at, ttl_minutes" if "ttl_minutes" in self._columns else "NULL, NULL"
        statement = f"SELECT CAST(value AS TEXT), created_at, updated_at, {expiry} FROM store WHERE {_OF_ITEM}"
        async with self._database.reading() as transaction:
            rows = await transaction.rows(statement, **_row_key_of(key))
            vectors = await self._vectors(transaction, key) if rows and self.has_vectors else {}
        if not rows:
            return None
        [[text, created, updated, expires, ttl]] = rows
        value = json.loads(text)
        if not isinstance(value, dict):
            raise MoveError("its value is no JSON object: put or delete it")
        vectors = vectors_by_field(value, *indexed_texts(value, vectors))
        expires_ms = None if expires is None else _nanoseconds_of(expires) // 1_000_000
        return Item(value, _nanoseconds_of(created), _nanoseconds_of(updated), ttl, expires_ms, vectors)

    async def write(self, key: ItemKey, item: Item, mark: Mark) -> None:
        is_postgres = self._database.is_postgres
        text = json.dumps(item.value, ensure_ascii=False, allow_nan=False, separators=(",", ":"))
        row = {
            **_row_key_of(key),
            "value": text if is_postgres else text.encode(),
            "created": self._time_of(item.created_ns),
            "updated": self._time_of(item.updated_ns),
            "expires": self._deadline_of(item),
            "ttl": whole_minutes(item.ttl_minutes) if is_postgres and item.ttl_minutes else item.ttl_minutes,
        }
        async with self._marking(key, mark) as transaction:
            await transaction.write(_UPSERT, row)
            await self._delete_vectors(transaction, key)
            for field, vector in item.vectors.items() if self.has_vectors else ():
                embedding = json.dumps(vector) if is_postgres else array("f", vector).tobytes()
                await transaction.write(_INSERT_VECTOR, {**row, "field": field, "embedding": embedding})

    async def extend(self, key: ItemKey, item: Item, mark: Mark) -> None:
        """Changes only the deadline, so that exact vectors stay."""
        async with self._marking(key, mark) as transaction:
            row = {**_row_key_of(key), "expires": self._deadline_of(item)}
            await transaction.write(f"UPDATE store SET expires_at = :expires WHERE {_OF_ITEM}", row)

    async def delete(self, key: ItemKey, mark: Mark) -> None:
        async with self._marking(key, mark) as transaction:
            await self._delete_vectors(transaction, key)
            await transaction.write(f"DELETE FROM store WHERE {_OF_ITEM}", _row_key_of(key))

    async def mark(self, key: ItemKey) -> Mark | None:
        noted = await self._marks.noted(json.dumps(key))
        return Mark(*json.loads(noted)) if noted else None

    async def note(self, key: ItemKey, mark: Mark) -> None:
        async with self._marking(key, mark):
            pass

    @asynccontextmanager
    async def _marking(self, key: ItemKey, mark: Mark) -> AsyncIterator[Transaction]:
        async with self._database.writing() as transaction:
            yield transaction
            await self._marks.note(transaction, json.dumps(key), json.dumps(mark))

    async def _vectors(self, transaction: Transaction, key: ItemKey) -> Vectors:
        is_postgres = self._database.is_postgres
        rows = await transaction.rows(_CURRENT_VECTORS.format("TEXT" if is_postgres else "BLOB"), **_row_key_of(key))
        vectors = {field: json.loads(stored) if is_postgres else array("f", stored) for field, stored in rows}
        # A vector of zeros is similar to nothing, and the ledger refuses it.
        return {field: vector for field, vector in vectors.items() if any(vector)}

    async def _delete_vectors(self, transaction: Transaction, key: ItemKey) -> None:
        if self.has_vectors:
            await transaction.write(f"DELETE FROM store_vectors WHERE {_OF_ITEM}", _row_key_of(key))

    def _set_up(self) -> None:
        if self._database.is_postgres:
            from langgraph.store.postgres import PostgresStore

            with PostgresStore.from_conn_string(self._address.location) as store:
                store.setup()
        else:
            from langgraph.store.sqlite import SqliteStore

            with closing(sqlite3.connect(self._database.location, isolation_level=None)) as connection:
                SqliteStore(connection).setup()

    def _deadline_of(self, item: Item) -> datetime | str | None:
        return None if item.expires_ms is None else self._time_of(item.expires_ms * 1_000_000)

    def _time_of(self, nanoseconds: int) -> datetime | str:
        time = _EPOCH + timedelta(microseconds=nanoseconds // 1000)
        return time if self._database.is_postgres else time.replace(tzinfo=None).isoformat(" ")


@asynccontextmanager
async def open_tables(address: Address, *, is_written: bool) -> AsyncIterator[StoreTables]:
    """Creates the store's tables if they are to be written."""
    database = open_database(address, is_written=is_written)
    try:
        if database.is_postgres:
            [[schema]] = await database.rows("SELECT current_schema()")
            database.location += f"/{schema}"
        tables = StoreTables(address, database)
        await tables.open(is_written=is_written)
        yield tables
    finally:
        await database.close()


def _row_key_of(key: ItemKey) -> dict[str, object]:
    if any("." in label for label in key.namespace):
        raise MoveError("a label has a period, which the database takes for the end of a label: rename the namespace")
    return {"prefix": ".".join(key.namespace), "key": key.key}


def _nanoseconds_of(stored: datetime | str | None) -> int:
    """SQLite's own times are in UTC, and name no zone."""
    time = datetime.fromisoformat(stored) if isinstance(stored, str) else stored or _EPOCH
    return (time.replace(tzinfo=time.tzinfo or UTC) - _EPOCH) // timedelta(microseconds=1) * 1000
