"""The steps that the jobs of both frameworks have in common."""

import argparse
from abc import abstractmethod
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Literal

from ... import AsyncLedger, ContextInfo
from ..._adapters.erase import is_erasure_record
from ..._adapters.names import id_of, name_of
from .._address import Address
from .._job import DifferenceError, Job, MoveError, Outcome, refuse_unanswered
from .._run import Options
from .database import Database, open_database
from .marks import Marks

Ids = tuple[str, ...]
Key = Ids | str
"""The ids of a unit. Or its context, if that has only a digest of a long id and the id is stored nowhere."""
Result = Outcome | Literal["copied"] | None


@dataclass(frozen=True)
class Sides:
    ledger: AsyncLedger
    prefix: str
    database: Database
    marks: Marks
    is_back: bool
    """True if the ledger is the source."""
    options: Options
    overwrite: bool

    @property
    def writes_database(self) -> bool:
        return self.is_back and not self.options.compare_only


def add_shared_arguments(parser: argparse.ArgumentParser, prefix: str) -> None:
    parser.add_argument("--prefix", default=prefix, help=f"the prefix of the context ids; default {prefix}")
    parser.add_argument("--overwrite", action="store_true", help="where both sides have changed, take the source's")


@asynccontextmanager
async def open_sides(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[Sides]:
    is_back = source.kind == "ledger"
    async with (source if is_back else target).ledger() as ledger:
        # No database is created for a ledger that is away or refuses the token.
        async for _ in ledger.list(arguments.prefix, limit=1):
            pass
        database = open_database(target if is_back else source, is_written=is_back and not options.compare_only)
        try:
            yield Sides(ledger, arguments.prefix, database, Marks(database), is_back, options, arguments.overwrite)
        finally:
            await database.close()


class SessionJob(Job[Key]):
    """The copy and the comparison make the same decision from both sides, and only the copy acts on it."""

    concurrency = 16

    def __init__(self, sides: Sides) -> None:
        self._sides = sides
        self._ledger, self._database, self._marks = sides.ledger, sides.database, sides.marks

    def keys(self) -> AsyncGenerator[Key]:
        return self._keys_in_ledger() if self._sides.is_back else self._keys_in_database()

    async def copy(self, key: Key) -> bool:
        return await self._settle(key, True) == "copied"

    async def compare(self, key: Key) -> Outcome | None:
        result = await self._settle(key, False)
        assert result != "copied"
        return result

    async def leftovers(self) -> AsyncGenerator[Key]:
        async for key in self._maybe_erased() if self._sides.is_back else self._keys_in_ledger():
            if not isinstance(key, str) and await self._is_leftover(key):
                yield key

    async def delete(self, key: Key) -> None:
        assert not isinstance(key, str)
        await self._delete(key)

    def name(self, key: Key) -> str:
        return repr(key[0] if isinstance(key, tuple) and len(key) == 1 else key)

    @abstractmethod
    def _keys_in_database(self) -> AsyncGenerator[Ids]: ...

    @abstractmethod
    def _names_in(self, context: str) -> list[str] | None:
        """Returns the encoded ids, or None if the context is not of this job."""

    @abstractmethod
    async def _long_ids(self, context: str, names: list[str]) -> Ids | None:
        """Looks for ids of which a context id has only a digest."""

    @abstractmethod
    async def _settle_in(self, ids: Ids, writes: bool) -> Result:
        """Raises DifferenceError for a difference that remains."""

    @abstractmethod
    async def _settle_back(self, ids: Ids, writes: bool) -> Result: ...

    @abstractmethod
    async def _is_leftover(self, ids: Ids) -> bool: ...

    @abstractmethod
    async def _delete(self, ids: Ids) -> None: ...

    async def _settle(self, key: Key, writes: bool) -> Result:
        if isinstance(key, str):
            raise MoveError("the ledger has only a digest of this long id: copy it with a program that knows the id")
        return await (self._settle_back if self._sides.is_back else self._settle_in)(key, writes)

    async def _keys_in_ledger(self) -> AsyncGenerator[Key]:
        async for info, names in self._contexts(with_erased=False):
            if ids := _ids_of(names):
                yield ids
            elif any("~" in name for name in names):
                yield await self._long_ids(info.context, names) or info.context

    async def _maybe_erased(self) -> AsyncGenerator[Key]:
        async for info, names in self._contexts(with_erased=True):
            if info.whole_erasure_sequence == info.latest_sequence and (ids := _ids_of(names)):
                yield ids
        async for ids in self._keys_in_database():
            if not _ids_of([name_of(each) for each in ids]):
                yield ids

    async def _contexts(self, *, with_erased: bool) -> AsyncIterator[tuple[ContextInfo, list[str]]]:
        prefix = self._sides.prefix
        async for info in self._ledger.list(prefix, with_erased=with_erased, on_unanswered=refuse_unanswered):
            if names := self._names_in(info.context.removeprefix(prefix)):
                yield info, names

    async def _is_erased_after(self, context: str, update_time: float, count: int) -> bool:
        """Returns whether the context is erased, and the database's session is no newer and no longer than it was."""
        newest = await self._ledger.last(context, limit=1)
        if not newest or not is_erasure_record(newest[0]):
            return False
        info = await self._ledger.describe(context)
        if info.whole_erasure_sequence != info.latest_sequence:
            return False
        [last] = await self._ledger.last(context, before=info.latest_sequence, limit=1)
        return count <= last.sequence and update_time <= max(last.time.timestamp(), await self._marks.time(context))


def diverged(detail: object) -> DifferenceError:
    return DifferenceError(f"both sides have changed ({detail}): to take the source's, give --overwrite")


def behind(detail: object) -> DifferenceError:
    return DifferenceError(f"the target lacks changes of the source ({detail}): run the move again")


def _ids_of(names: list[str]) -> Ids | None:
    ids = tuple(each for each in map(id_of, names) if each is not None)
    return ids if len(ids) == len(names) else None
