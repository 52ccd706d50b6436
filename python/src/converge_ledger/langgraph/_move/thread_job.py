"""The move of threads. The copy and the comparison make the same decision from both sides."""

from collections.abc import AsyncGenerator, AsyncIterator, Iterator, Sequence
from contextlib import aclosing, contextmanager
from dataclasses import dataclass
from typing import NamedTuple

from langgraph.checkpoint.serde.base import SerializerProtocol

from converge_ledger import AsyncLedger, ContextInfo
from converge_ledger._adapters.erase import erase_contexts
from converge_ledger._adapters.names import id_of, name_of, required_name_of
from converge_ledger.move._job import DifferenceError, Job, MoveError, Outcome, refuse_unanswered

from .._channel_values import ChannelValues
from .._copy import check_histories
from .._layout import CHECKPOINT_KEY_PREFIX, Thread, UnreadableThreadError, count_steps, read_stored
from .changes import Changes, changes_of
from .comparison import checkpoint_difference, difference
from .history import History, Place
from .ledger_history import LedgerHistory
from .serializers import with_remedy
from .table_history import TableHistory
from .tables import Tables

_TAKE_SOURCE = "to take the source's, delete the thread in the target, and give --restore and --thread with its id"


class LongId(NamedTuple):
    """A thread whose context has only a digest of its id."""

    context: str


Key = str | LongId


class _Pair(NamedTuple):
    source: History
    target: History
    new: Changes
    ahead: Changes


@dataclass
class ThreadJob(Job[Key]):
    ledger: AsyncLedger
    ledger_serde: SerializerProtocol
    prefix: str
    tables: Tables
    is_back: bool
    """True if the ledger is the source."""
    restores: bool
    allows_plain: bool
    only: Sequence[str]
    """The ids of the threads to move, or none for all."""

    noun = "threads"
    concurrency = 8

    async def keys(self) -> AsyncGenerator[Key]:
        if self.only:
            for thread_id in dict.fromkeys(self.only):
                yield thread_id
        elif self.is_back:
            async for _, key in self._contexts(with_erased=False):
                yield key
        else:
            async for thread_id in self.tables.thread_ids():
                yield thread_id

    async def copy(self, key: Key) -> bool:
        with _remedies():
            pair = await self._read(key)
            if pair is None or not pair.new:
                return False
            source, target, new, _ = pair
            if isinstance(source, LedgerHistory) and source.erasures:
                await check_histories(source.thread, ChannelValues())
            for place in sorted(new.checkpoints | new.writes.keys()):
                saved = await source.saved(place) if place in new.checkpoints else None
                slots = source.slots(place) if saved else new.writes[place]
                await target.add(place, saved, [await source.write(place, slot) for slot in slots])
            record = await source.step_record()
            if count_steps(record) > count_steps(await target.step_record()):
                target.add_step_record(record)
            await target.finish()
            return True

    async def compare(self, key: Key) -> Outcome | None:
        with _remedies():
            if (pair := await self._read(key)) is None:
                return None
            source, target, new, ahead = pair
            for place in sorted(source.parents.keys() & target.parents.keys()):
                if found := await self._difference(pair, place):
                    raise DifferenceError(f"in checkpoint {place.checkpoint_id}, {found}")
            if new:
                # A class that is not imported is the likelier cause, and has another remedy.
                await source.saved(max(source.parents))
                raise DifferenceError("the target lacks checkpoints or writes of the source: run the move again")
            return "ahead" if ahead else "deleted" if new.lost else "same"

    async def leftovers(self) -> AsyncGenerator[Key]:
        if self.only:
            return
        if self.is_back:
            async for erased in self._erased_in_ledger():
                yield erased
            return
        async for info, key in self._contexts(with_erased=False):
            thread_id = await self._readable_id(key)
            if thread_id is not None and not await self.tables.outline(thread_id):
                noted = await self.tables.marks.noted(info.context)
                if any(
                    self.tables.marks.is_shared(last, noted) for last in await self.ledger.last(info.context, limit=1)
                ):
                    yield thread_id

    async def delete(self, key: Key) -> None:
        assert isinstance(key, str)
        if self.is_back:
            await self.tables.delete(key)
        else:
            await erase_contexts(self.ledger, [self._context_of(key)], "thread deleted")

    async def _read(self, key: Key) -> _Pair | None:
        """Raises DifferenceError if the target cannot take what is new."""
        if (thread_id := await self._id_of(key)) is None:
            return None
        in_ledger = LedgerHistory(self._thread(self._context_of(thread_id)), thread_id, self.tables.marks)
        in_tables = TableHistory(self.tables, thread_id, in_ledger)
        await in_ledger.read()
        await in_tables.read()
        source, target = (in_ledger, in_tables) if self.is_back else (in_tables, in_ledger)
        if not source.parents:
            if self.only:
                raise MoveError("the source has no such thread: check --thread and --prefix")
            return None
        new, ahead = await changes_of(source, target, in_ledger, self.restores)
        if new and ahead:
            if self.restores and not (await changes_of(source, target, in_ledger, False))[0]:
                raise DifferenceError("it has gone on in the target, so what was deleted there is not restored")
            raise DifferenceError(f"it has gone on in both the source and the target: {_TAKE_SOURCE}")
        is_unrelated = new and target.parents and source.parents.keys().isdisjoint(target.parents)
        # A source that was pruned has no beginning.
        if is_unrelated and (await source.saved(min(source.parents))).metadata.get("step") == -1:
            raise DifferenceError(f"the target has an earlier thread with this id: {_TAKE_SOURCE}")
        parents = {Place(source.parents[place], place.namespace) for place in new.checkpoints}
        if not parents.isdisjoint(new.lost):
            raise DifferenceError(
                "it was deleted in the target and has gone on in the source: "
                "delete it there too, or give --restore and --thread with its id"
            )
        return _Pair(source, target, new, ahead)

    async def _difference(self, pair: _Pair, place: Place) -> str | None:
        source, target, new, ahead = pair
        replaced = {*new.writes.get(place, ()), *ahead.writes.get(place, ())}
        if found := checkpoint_difference(await source.saved(place), await target.saved(place), self.allows_plain):
            return found
        for slot in source.slots(place):
            if slot in target.slots(place) and slot not in replaced:
                one, other = await source.write(place, slot), await target.write(place, slot)
                if found := difference(one._asdict(), other._asdict(), self.allows_plain, "write"):
                    return found
        return None

    async def _erased_in_ledger(self) -> AsyncIterator[str]:
        """Yields the threads of the database that have not gone on since their erasure."""
        async for info, key in self._contexts(with_erased=True):
            if isinstance(key, str) and await self._is_erased(key, info):
                yield key
        async for thread_id in self.tables.thread_ids():
            if id_of(name_of(thread_id)) is None:
                async for info in self.ledger.list(f"{self._context_of(thread_id)}*", limit=1, with_erased=True):
                    if await self._is_erased(thread_id, info):
                        yield thread_id

    async def _is_erased(self, thread_id: str, info: ContextInfo) -> bool:
        if info.whole_erasure_sequence != info.latest_sequence:
            return False
        places = [Place(checkpoint_id, "") for _, checkpoint_id, _ in await self.tables.outline(thread_id)]
        if not places:
            return False
        # The last entry before the erasure keeps its time. What the database has from later was never in the ledger.
        async for last in self.ledger.get(info.context, before=info.latest_sequence, limit=1, newest_first=True):
            return max(places).is_after(last.time.timestamp()) is False
        return False

    async def _contexts(self, *, with_erased: bool) -> AsyncIterator[tuple[ContextInfo, Key]]:
        async for info in self.ledger.list(self.prefix, with_erased=with_erased, on_unanswered=refuse_unanswered):
            name = info.context.removeprefix(self.prefix)
            if thread_id := id_of(name):
                yield info, thread_id
            elif "~" in name and "/" not in name:
                yield info, LongId(info.context)

    async def _id_of(self, key: Key) -> str | None:
        if isinstance(key, str):
            return key
        async with aclosing(self.ledger.get(key.context)) as entries:
            async for entry in entries:
                if entry.key.startswith(CHECKPOINT_KEY_PREFIX):
                    return (await read_stored(self._thread(key.context), entry))["thread_id"]
        return None

    async def _readable_id(self, key: Key) -> str | None:
        try:
            return await self._id_of(key)
        except UnreadableThreadError:
            return None

    def _context_of(self, thread_id: str) -> str:
        return self.prefix + required_name_of("thread_id", thread_id)

    def _thread(self, context: str) -> Thread:
        return Thread(self.ledger, self.ledger_serde, context)


@contextmanager
def _remedies() -> Iterator[None]:
    try:
        yield
    except (UnreadableThreadError, TypeError) as error:
        raise with_remedy(error) from None
