"""One transcript in one context: an entry for each line, with the keys of the JavaScript store."""

import json
import threading
import uuid
from collections.abc import Sequence
from typing import Any, cast

from claude_agent_sdk import SessionStoreEntry

from converge_ledger import AsyncLedger, Entry, LedgerError, NewEntry, Receipt
from converge_ledger._adapters.names import name_of

_LINE_KEY_PREFIX = "line:"
# Leaves room in an idempotency key for the generation and the number of a part.
_UUID_LENGTH_MAX = 96
_FAILED_APPENDS_MAX = 1024


def is_line(entry: Entry) -> bool:
    return entry.key.startswith(_LINE_KEY_PREFIX)


async def read_object(ledger: AsyncLedger, entry: Entry) -> dict[str, Any] | None:
    """Returns None if the value is not a JSON object, or if one of its parts is erased."""
    try:
        value = json.loads(await ledger.read(entry.context, entry))
    except ValueError, RecursionError:
        return None
    except LedgerError as error:
        if error.reason != "DATA_LOSS":
            raise
        return None
    return value if isinstance(value, dict) else None


async def read_line(ledger: AsyncLedger, entry: Entry) -> SessionStoreEntry | None:
    return cast("SessionStoreEntry | None", await read_object(ledger, entry))


class LineWriter:
    """Appends the lines whose uuid a transcript does not have yet, and those without a uuid."""

    def __init__(self, ledger: AsyncLedger) -> None:
        self._ledger = ledger
        # For each context, the id of its last failed append and the lines without a uuid in that append.
        self._failed: dict[str, tuple[str, list[SessionStoreEntry]]] = {}
        self._failed_lock = threading.Lock()

    async def append(
        self, context: str, lines: Sequence[SessionStoreEntry], metadata: dict[str, str], generation: int
    ) -> list[Receipt]:
        unnamed = [line for line in lines if uuid_of(line) is None]
        append_id = self._take_append_id(context, unnamed)
        entries: dict[str, NewEntry] = {}
        for position, line in enumerate(lines):
            line_uuid, kind = uuid_of(line), line.get("type")
            line_id = f"{append_id}:{position}" if line_uuid is None else name_of(line_uuid, _UUID_LENGTH_MAX)
            if line_id not in entries:
                key = _LINE_KEY_PREFIX + (name_of(kind) if isinstance(kind, str) else "")
                entries[line_id] = NewEntry(key, line, metadata=metadata, idempotency_key=f"{generation}:{line_id}")
        try:
            return await self._put_new(context, list(entries.values()))
        except BaseException:
            if unnamed:
                self._remember_failure(context, append_id, unnamed)
            raise

    def _take_append_id(self, context: str, unnamed: list[SessionStoreEntry]) -> str:
        """The SDK retries a failed append with the same objects, so those get the same id again."""
        with self._failed_lock:
            append_id, failed = self._failed.get(context, ("", []))
            if unnamed and list(map(id, failed)) == list(map(id, unnamed)):
                del self._failed[context]
                return append_id
        return str(uuid.uuid4())

    def _remember_failure(self, context: str, append_id: str, unnamed: list[SessionStoreEntry]) -> None:
        with self._failed_lock:
            self._failed.pop(context, None)
            self._failed[context] = (append_id, unnamed)
            if len(self._failed) > _FAILED_APPENDS_MAX:
                del self._failed[next(iter(self._failed))]

    async def _put_new(self, context: str, entries: list[NewEntry]) -> list[Receipt]:
        """The ledger refuses a whole batch if one uuid is stored with other contents. Halving finds that line."""
        try:
            return await self._ledger.put_batch(context, entries)
        except LedgerError as error:
            if error.reason != "IDEMPOTENCY_KEY_REUSED":
                raise
        if len(entries) == 1:
            return []
        half = len(entries) // 2
        return await self._put_new(context, entries[:half]) + await self._put_new(context, entries[half:])


def uuid_of(line: SessionStoreEntry) -> str | None:
    line_uuid = line.get("uuid")
    return line_uuid if isinstance(line_uuid, str) and line_uuid else None
