"""The keys of both sides of a store, in a temporary file, so that they are sorted and compared in bounded memory."""

import json
import sqlite3
from collections.abc import AsyncIterable, Iterator
from typing import Literal

from .store_item import ItemKey

Side = Literal["source", "target"]
Change = tuple[ItemKey, int | None]
"""A key with the time of a put, or with None for a deletion."""


class KeyLists:
    def __init__(self) -> None:
        # SQLite unlinks a database without a name as soon as it has opened its file.
        self._file = sqlite3.connect("")
        for side in "source", "target":
            self._file.execute(f"CREATE TABLE {side} (key TEXT PRIMARY KEY, time INTEGER) WITHOUT ROWID")

    async def load(self, side: Side, changes: AsyncIterable[Change]) -> None:
        self._file.execute(f"DELETE FROM {side}")
        async for key, time in changes:
            self._file.execute(f"REPLACE INTO {side} VALUES (?, ?)", (json.dumps(key), time))
        self._file.execute(f"DELETE FROM {side} WHERE time IS NULL")

    def oldest_first(self) -> Iterator[ItemKey]:
        return self._keys("SELECT key FROM source ORDER BY time, key")

    def only_in_target(self) -> Iterator[ItemKey]:
        return self._keys("SELECT key FROM target WHERE key NOT IN (SELECT key FROM source)")

    def close(self) -> None:
        self._file.close()

    def _keys(self, statement: str) -> Iterator[ItemKey]:
        for [text] in self._file.execute(statement):
            namespace, key = json.loads(text)
            yield ItemKey(tuple(namespace), key)
