"""Moves ADK's sessions. Their events are copied without effect on app and user state, which has a job of its own."""

import argparse
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import asynccontextmanager

from ..._adapters.erase import erase_contexts
from ...adk._layout import Layout
from .._address import Address
from .._job import MoveError, Outcome
from .._run import Options
from .adk_log import OVERWRITTEN, AdkLog, ids_in
from .adk_session import Difference, change_by
from .adk_state_job import AdkStateJob
from .adk_tables import AdkTables
from .session_job import Ids, Result, SessionJob, Sides, add_shared_arguments, behind, diverged, open_sides


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add_shared_arguments(parser, "adk/")


@asynccontextmanager
async def open_jobs(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[list[SessionJob]]:
    async with open_sides(source, target, options, arguments) as sides:
        tables = AdkTables(sides.database)
        # As in `adk web`, only an address with a driver means DatabaseSessionService on SQLite.
        await tables.check(is_written=sides.writes_database, has_driver=target.text.startswith("sqlite+"))
        await sides.marks.open("sessions", is_written=sides.writes_database)
        if sides.writes_database:
            await tables.create()
        # The state comes first, so that a session that has arrived can go on.
        yield [AdkStateJob(sides, tables), AdkSessionJob(sides, tables)]


class AdkSessionJob(SessionJob):
    noun = "sessions"

    def __init__(self, sides: Sides, tables: AdkTables) -> None:
        super().__init__(sides)
        self._tables = tables

    async def _delete(self, ids: Ids) -> None:
        if not self._sides.is_back:
            await erase_contexts(self._ledger, [self._log(ids).context], "deleted in the source of a move")
            return
        async with self._database.writing() as transaction:
            await self._tables.delete(transaction, ids)

    def _keys_in_database(self) -> AsyncGenerator[Ids]:
        return self._tables.keys("sessions")

    def _names_in(self, context: str) -> list[str] | None:
        match context.split("/"):
            case [app, "sessions", user, session]:
                return [app, user, session]
        return None

    async def _long_ids(self, context: str, names: list[str]) -> Ids | None:
        return await ids_in(AdkLog(self._ledger, context))

    async def _settle_in(self, ids: Ids, writes: bool) -> Result:
        if ids[2] != ids[2].strip():
            raise MoveError("the session id has white space at an end, which the ledger ignores: rename the session")
        async with self._database.reading() as transaction:
            source = await self._tables.session(transaction, ids)
        if source is None:
            return None
        log = self._log(ids)
        stored = await log.load(self._marks, await self._marks.noted(log.context))
        difference = Difference.between(source, stored.copy) if stored.copy else None
        events = source.events if difference is None else difference.missing
        is_deleted = stored.erasure > stored.shared and (difference is None or bool(events))
        if outcome := self._outcome(difference, is_deleted, stored.is_as_copied, writes):
            return outcome
        if (is_deleted and stored.floor < stored.latest) or (
            difference and _conflicts(difference, stored.is_as_copied)
        ):
            await erase_contexts(self._ledger, [log.context], OVERWRITTEN)
            stored, events = await log.load(self._marks), source.events
        await log.extend(stored, ids, source, events, self._marks.origin)
        return "copied"

    async def _settle_back(self, ids: Ids, writes: bool) -> Result:
        log = self._log(ids)
        logged = await log.load(self._marks, await self._marks.noted(log.context))
        source = logged.copy
        if source is None:
            return None
        async with self._database.transaction(writes) as transaction:
            stored = await self._tables.session(transaction, ids, lock=writes)
            difference = Difference.between(source, stored) if stored else None
            is_deleted = bool(logged.shared) and (stored is None or len(stored.events) < logged.shared_events)
            if outcome := self._outcome(difference, is_deleted, False, writes):
                if outcome == "same" and writes and not logged.is_as_copied:
                    await self._marks.note(transaction, log.context, logged.mark)
                return outcome
            if difference and _conflicts(difference, False):
                await self._tables.delete(transaction, ids)
                difference = None
            events = source.events if difference is None else difference.missing
            await self._tables.extend(transaction, ids, source, events, is_new=difference is None)
            await self._marks.note(transaction, log.context, logged.mark)
        return "copied"

    def _outcome(
        self, difference: Difference | None, is_deleted: bool, is_as_copied: bool, writes: bool
    ) -> Outcome | None:
        """Returns None if the target is to be written. Without a `difference`, the target has no such session."""
        if difference is not None and not difference:
            return "same"
        if is_deleted and not self._sides.options.restore:
            return "deleted"
        if difference and difference.extra and not (difference.missing or difference.changed or is_as_copied):
            return "ahead"
        if difference and _conflicts(difference, is_as_copied) and not (writes and self._sides.overwrite):
            raise diverged(difference)
        if not writes:
            raise behind(difference or "the whole session")
        return None

    async def _is_leftover(self, ids: Ids) -> bool:
        log = self._log(ids)
        async with self._database.reading() as transaction:
            summary = await self._tables.summary(transaction, ids)
        if self._sides.is_back:
            return summary is not None and await self._is_erased_after(log.context, *summary)
        return summary is None and (await log.load(self._marks, await self._marks.noted(log.context))).is_as_copied

    def _log(self, ids: Ids) -> AdkLog:
        return AdkLog(self._ledger, Layout(self._sides.prefix).session(*ids))


def _conflicts(difference: Difference, is_as_copied: bool) -> bool:
    """Returns whether adding the missing events would not give the source's session, or undo a value of the target."""
    if difference.changed or difference.extra:
        return True
    return not is_as_copied and bool(difference.names - change_by(difference.missing).session.keys())
