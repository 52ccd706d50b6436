"""Moves the items of a store. The copy and the comparison make the same decision, and only the copy acts on it."""

import argparse
import asyncio
import sys
from collections import Counter
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, closing
from dataclasses import dataclass
from typing import Literal

from converge_ledger import Entry, Receipt
from converge_ledger._adapters.moved import MOVED
from converge_ledger.move._address import Address
from converge_ledger.move._job import DifferenceError, Job, MoveError, Outcome
from converge_ledger.move._run import Options

from ..store._expiry import now_ms
from .store_item import Item, ItemKey, Mark
from .store_keys import KeyLists
from .store_log import Stored, StoreLog, hash_of
from .store_tables import StoreTables, open_tables

_FOREIGN = "the table `store` is not that of a PostgresStore or SqliteStore for Python"
_HIDDEN = "expired, so stored in the ledger but omitted from reads"
_EXPIRED = "expired, and left out"
_ROUNDED_TTL = "PostgreSQL rounds the TTL up to whole minutes; the deadline is exact"
_ROUNDED_VECTORS = "the ledger has rounded the vectors to one byte for each dimension"
_UNINDEXED = "no vector in the database, so no query matches it in the ledger either"
_NO_TABLE = "the vectors are missing: call setup() of the store with its `index`, and run the move again"
_NO_FIELD = "vectors of another model or of a nested field are missing: give --vector-model or --index-fields"

_Step = Literal["write", "extend"]


def add_store_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--store-prefix", default="langgraph-store/", help="LedgerStore's prefix; default %(default)s")
    add("--index-fields", action="append", metavar="PATH", help="one of the store's index['fields']; can be repeated")
    add("--vector-model", default="langgraph", help="LedgerStore's vector_model; default %(default)s")
    add(
        "--overwrite", action="store_true", help="where both sides have changed an item of the store, take the source's"
    )


@asynccontextmanager
async def open_store_job(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[Job[ItemKey] | None]:
    """Yields None if the source has no store. At its end, says what the target does not have exactly."""
    if not arguments.store_prefix.endswith("/"):
        raise MoveError(f"--store-prefix is {arguments.store_prefix!r}: end it with a slash")
    if not arguments.vector_model:
        raise MoveError("--vector-model is empty: give the vector_model of your LedgerStore")
    is_back = source.kind == "ledger"
    async with (source if is_back else target).ledger() as ledger:
        log = StoreLog(ledger, arguments.store_prefix, arguments.index_fields or ["$"], arguments.vector_model)
        if is_back and not await log.exists():
            yield None
            return
        async with open_tables(
            target if is_back else source, is_written=is_back and not options.compare_only
        ) as tables:
            if tables.is_foreign:
                if is_back:
                    raise MoveError(f"{_FOREIGN}: give another database")
                print(f"note: {_FOREIGN}, and is left out", file=sys.stderr)
            if not is_back and not tables.exists:
                yield None
                return
            with closing(KeyLists()) as keys:
                job = _StoreJob(log, tables, keys, options, is_back=is_back, overwrite=arguments.overwrite)
                yield job
            for note, count in job.notes.items():
                print(f"note on {count:,} item{'' if count == 1 else 's'}: {note}", file=sys.stderr)


@dataclass(frozen=True)
class _Sides:
    stored: Stored
    source: Item | None
    target: Item | None


class _StoreJob(Job[ItemKey]):
    noun = "items"
    concurrency = 16

    def __init__(
        self, log: StoreLog, tables: StoreTables, keys: KeyLists, options: Options, *, is_back: bool, overwrite: bool
    ) -> None:
        self._log, self._tables, self._keys = log, tables, keys
        self._is_back, self._overwrite, self._restore = is_back, overwrite, options.restore
        self._newest_turns: dict[tuple[str, ...], asyncio.Event] = {}
        self.notes: Counter[str] = Counter()

    def name(self, key: ItemKey) -> str:
        return f"item {key.key[:200]!r} of {key.namespace!r}"

    async def keys(self) -> AsyncGenerator[ItemKey]:
        await self._keys.load("source", (self._log if self._is_back else self._tables).changes())
        for key in self._keys.oldest_first():
            yield key

    async def copy(self, key: ItemKey) -> bool:
        async with self._turn(key.namespace) as wait_for_turn:
            sides = await self._read(key)
            source, entry = sides.source, sides.stored.entry
            if source is None:
                return False
            base = await self._base(key, sides)
            step = self._decide(source, sides, base)
            if step == "write" and not self._is_back:
                await wait_for_turn()
                tables = self._tables
                written = await self._log.write(key, source, tables.origin, has_index=tables.has_vectors)
                mark = self._mark_of(written, source)
            elif entry is not None and step in ("write", "extend", "same"):
                mark = self._mark_of(entry, source)
            else:
                return False
        if self._is_back and step != "same":
            await (self._tables.write if step == "write" else self._tables.extend)(key, source, mark)
            return True
        if step == "extend" and entry is not None and source.expires_ms is not None:
            await self._log.extend(entry, source.expires_ms)
        # Equal sides lack their mark if a run was killed just before it, or if they became equal without a copy.
        if step != "same" or mark != base:
            await self._note(key, mark)
        return step != "same"

    async def compare(self, key: ItemKey) -> Outcome | None:
        sides = await self._read(key)
        source, target = sides.source, sides.target
        if source is None:
            return None
        is_equal = target and (source.digest, source.vectors_digest) == (target.digest, target.vectors_digest)
        step = self._decide(source, sides, None if is_equal else await self._base(key, sides))
        if step == "write" or step == "extend":
            lacking = "it" if target is None else "its newest version" if step == "write" else "its later deadline"
            raise DifferenceError(f"the target lacks {lacking}: run the move again")
        if step is None:
            self.notes[_EXPIRED] += 1
        elif step == "same":
            self.notes.update(self._notes_on(source, sides.stored))
        return step

    async def leftovers(self) -> AsyncGenerator[ItemKey]:
        await self._keys.load("target", (self._tables if self._is_back else self._log).changes())
        for key in self._keys.only_in_target():
            # An item without a mark was never copied, and the source may not even take its key.
            marks = await self._log.marks(key)
            if (self._tables.origin in marks or await self._tables.mark(key)) and await self._leftover_mark(key):
                yield key

    async def delete(self, key: ItemKey) -> None:
        if mark := await self._leftover_mark(key):
            if self._is_back:
                await self._tables.delete(key, mark._replace(digest=""))
            else:
                await self._log.delete(key)
                await self._note(key, mark._replace(digest=""))

    def _decide(self, source: Item, sides: _Sides, base: Mark | None) -> Outcome | _Step | None:
        target = sides.target
        if target is None:
            return self._decide_missing(source, sides, base)
        if source.digest != target.digest:
            if base and base.digest == source.digest:
                return "ahead"
            if self._overwrite or (base and base.digest == target.digest):
                return "write"
            raise DifferenceError("both sides have changed it: to take the source's, give --overwrite")
        if self._tables.has_vectors and source.vectors_digest not in ("", target.vectors_digest):
            is_unchanged = not target.vectors or (base and base.vectors_digest == target.vectors_digest)
            return "write" if is_unchanged else "ahead"
        if source.repeats(target):
            return "write"
        return "same" if source.expires_ms is None or source.ends_by(target.expires_ms) else "extend"

    def _decide_missing(self, source: Item, sides: _Sides, base: Mark | None) -> Outcome | _Step | None:
        now = now_ms()
        # A database's store would return it until the next sweep.
        if self._is_back and source.ends_by(now):
            return None
        has_marker = not self._is_back and sides.stored.entry is not None
        if self._restore or not (has_marker or (base and base.digest)):
            return "write"
        if base is None or base.digest != source.digest:
            raise DifferenceError("it was deleted in the target, and changed in the source: to copy it, give --restore")
        if base.expires_ms is not None and base.expires_ms <= now and not source.ends_by(now):
            raise DifferenceError(
                "it is gone in the target, and was refreshed in the source: to copy it, give --restore"
            )
        return "deleted"

    async def _read(self, key: ItemKey) -> _Sides:
        stored, row = await self._log.read(key), await self._tables.read(key)
        return _Sides(stored, stored.item, row) if self._is_back else _Sides(stored, row, stored.item)

    async def _base(self, key: ItemKey, sides: _Sides) -> Mark | None:
        """Returns the mark of the last copy in either direction."""
        origin, entry, item = self._tables.origin, sides.stored.entry, sides.stored.item
        noted = await self._log.marks(key)
        marks = [noted[origin]] if origin in noted else []
        if (mark := await self._tables.mark(key)) and (
            (entry and hash_of(entry) == mark.entry_hash) or await self._log.has_entry_of(key, mark)
        ):
            marks.append(mark)
        if entry and item and entry.metadata.get(MOVED) == origin and all(m.sequence < entry.sequence for m in marks):
            # The run ended before it could note this copy. Without the hash, the next one does.
            marks.append(self._mark_of(entry, item)._replace(entry_hash=""))
        if not marks and not self._is_back and item is None:
            # What was erased stays erased, also if the database has another address now.
            marks = [each for each in noted.values() if each.digest][-1:]
        return max(marks, key=lambda each: (each.sequence, not each.digest, each.expires_ms or 0), default=None)

    async def _leftover_mark(self, key: ItemKey) -> Mark | None:
        """An item that has expired in the target is left to its sweep, and one that was refreshed there is in use."""
        sides = await self._read(key)
        base, target = await self._base(key, sides), sides.target
        if sides.source or not base or not target or target.digest != base.digest:
            return None
        return base if target.ends_by(base.expires_ms) and not target.ends_by(now_ms()) else None

    async def _note(self, key: ItemKey, mark: Mark) -> None:
        await (self._tables.note(key, mark) if self._is_back else self._log.note(key, mark, self._tables.origin))

    def _mark_of(self, entry: Entry | Receipt, item: Item) -> Mark:
        return Mark(entry.sequence, hash_of(entry), item.digest, item.vectors_digest, item.expires_ms)

    def _notes_on(self, source: Item, stored: Stored) -> list[str]:
        is_moved_in = stored.entry is not None and stored.entry.metadata.get(MOVED) == self._tables.origin
        if self._is_back:
            applies = {
                _ROUNDED_TTL: self._tables.rounds_ttls and (source.ttl_minutes or 0) % 1,
                _ROUNDED_VECTORS: source.vectors and self._tables.has_vectors and not is_moved_in,
                _NO_TABLE: source.vectors and not self._tables.has_vectors,
                _NO_FIELD: stored.lost_vectors,
            }
        else:
            applies = {
                _HIDDEN: source.ends_by(now_ms()),
                _ROUNDED_VECTORS: source.vectors,
                _UNINDEXED: self._tables.has_vectors and is_moved_in and not source.vectors,
            }
        return [note for note, is_so in applies.items() if is_so]

    @asynccontextmanager
    async def _turn(self, namespace: tuple[str, ...]) -> AsyncIterator[Callable[[], Awaitable[None]]]:
        """The ledger orders items by their append, so the items of a namespace are written in the order of `keys`."""
        earlier, own = self._newest_turns.get(namespace), asyncio.Event()
        self._newest_turns[namespace] = own

        async def wait() -> None:
            if earlier:
                await earlier.wait()

        try:
            yield wait
        finally:
            await wait()
            own.set()
            if self._newest_turns[namespace] is own:
                del self._newest_turns[namespace]
