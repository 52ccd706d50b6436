"""Moves the `app:` and `user:` state of ADK by its current values, name by name."""

import json
import time
from collections.abc import AsyncGenerator
from typing import Any

from ...adk._layout import Layout
from .adk_log import AdkLog, ids_in
from .adk_session import differing_names, listed
from .adk_state import AdkState
from .adk_tables import AdkTables
from .session_job import Ids, Result, SessionJob, Sides, behind, diverged


class AdkStateJob(SessionJob):
    noun = "app and user states"

    def __init__(self, sides: Sides, tables: AdkTables) -> None:
        super().__init__(sides)
        self._tables = tables

    async def _keys_in_database(self) -> AsyncGenerator[Ids]:
        for table in "app_states", "user_states":
            async for ids in self._tables.keys(table):
                yield ids

    def _names_in(self, context: str) -> list[str] | None:
        match context.split("/"):
            case [app, "state"]:
                return [app]
            case [app, "users", user, "state"]:
                return [app, user]
        return None

    async def _long_ids(self, context: str, names: list[str]) -> Ids | None:
        """Each session of the app or the user has them."""
        async for info in self._ledger.list(self._sides.prefix + "/".join([names[0], "sessions", *names[1:], ""])):
            if ids := await ids_in(AdkLog(self._ledger, info.context)):
                return ids[: len(names)]
        return None

    async def _settle_in(self, ids: Ids, writes: bool) -> Result:
        async with self._database.reading() as transaction:
            source = await self._tables.state(transaction, ids)
        if not source:
            return None
        state = self._state(ids)
        stored = await state.load(self._marks.origin, await self._noted(state))
        names = differing_names(source, stored.values) & source.keys()
        if names and stored.has_erasure and not self._sides.options.restore:
            return "deleted"
        newer = (names & stored.values.keys()) - stored.unchanged
        conflicts = newer & differing_names(source, stored.shared)
        taken = (names - newer) | (conflicts if self._sides.overwrite else set())
        if writes and taken:
            await state.set(stored, _only(source, taken), self._marks.origin)
            return "copied"
        return _outcome(conflicts, taken, is_ahead=bool(newer or stored.values.keys() - source.keys()))

    async def _settle_back(self, ids: Ids, writes: bool) -> Result:
        state = self._state(ids)
        noted = await self._noted(state)
        logged = await state.load(self._marks.origin, noted)
        source = logged.values
        if not source:
            return None
        async with self._database.transaction(writes) as transaction:
            if writes:
                await self._tables.add_state_rows(transaction, ids)
            stored = await self._tables.state(transaction, ids, lock=writes)
            names = differing_names(source, stored) & source.keys()
            deleted = set() if self._sides.options.restore else (names & logged.shared.keys()) - stored.keys()
            # The database that a value came from may be at another address now.
            base = logged.moved | logged.shared
            newer = names & stored.keys() & differing_names(stored, base)
            conflicts = newer & differing_names(source, base)
            taken = (names - newer - deleted) | (conflicts if self._sides.overwrite else set())
            # The row must not be newer than its mark, or it would count as changed since this copy.
            now = time.time()
            if writes:
                equal = (source.keys() - names) | taken
                if (marks := noted | _only(logged.marks, equal - (logged.unchanged - taken))) != noted:
                    await self._marks.note(transaction, state.context, json.dumps(marks))
            if writes and taken:
                await self._tables.set_state(transaction, ids, stored | _only(source, taken), now)
                return "copied"
        outcome = _outcome(conflicts, taken, is_ahead=bool(newer or stored.keys() - source.keys()))
        return "deleted" if deleted else outcome

    async def _is_leftover(self, ids: Ids) -> bool:
        """ADK cannot delete a state, so only the ledger's erasure leaves one over."""
        if not self._sides.is_back:
            return False
        async with self._database.reading() as transaction:
            if not await self._tables.state(transaction, ids):
                return False
            update_time = await self._tables.state_time(transaction, ids)
        return await self._is_erased_after(self._state(ids).context, update_time, 0)

    async def _delete(self, ids: Ids) -> None:
        """The row stays, because DatabaseSessionService needs it for the remaining sessions."""
        async with self._database.writing() as transaction:
            await self._tables.set_state(transaction, ids, {}, time.time())
            await self._marks.note(transaction, self._state(ids).context, "{}")

    async def _noted(self, state: AdkState) -> dict[str, str]:
        marks: dict[str, str] = json.loads(await self._marks.noted(state.context) or "{}")
        return marks

    def _state(self, ids: Ids) -> AdkState:
        layout = Layout(self._sides.prefix)
        return AdkState(self._ledger, layout.app_state(*ids) if len(ids) == 1 else layout.user_state(*ids))


def _outcome(conflicts: set[str], missing: set[str], *, is_ahead: bool) -> Result:
    if conflicts:
        raise diverged(f"the target keeps its values of {listed(conflicts)}")
    if missing:
        raise behind(f"the values of {listed(missing)}")
    return "ahead" if is_ahead else "same"


def _only(values: dict[str, Any], names: set[str]) -> dict[str, Any]:
    return {name: value for name, value in values.items() if name in names}
