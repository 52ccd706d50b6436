"""Moves OpenAI Agents sessions. A history can shrink, so each side is compared with the history of the last copy."""

import argparse
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import asynccontextmanager
from typing import Any, Literal

from ..._adapters.names import id_of, name_of, required_name_of
from ...openai_agents._layout import encode_items
from .._address import Address
from .._job import DifferenceError, Outcome
from .._run import Options
from .marks import canonical
from .openai_log import SESSION_ID, OpenAiLog, seconds_of
from .openai_tables import OpenAiTables
from .session_job import Ids, Result, SessionJob, Sides, add_shared_arguments, behind, diverged, open_sides


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add_shared_arguments(parser, "openai/")
    parser.add_argument("--sessions-table", default="agent_sessions", help="default agent_sessions")
    parser.add_argument("--messages-table", default="agent_messages", help="default agent_messages")


@asynccontextmanager
async def open_jobs(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[list[SessionJob]]:
    async with open_sides(source, target, options, arguments) as sides:
        tables = OpenAiTables(sides.database, arguments.sessions_table, arguments.messages_table)
        await sides.marks.open(arguments.sessions_table, is_written=sides.writes_database)
        if sides.writes_database:
            await tables.create()
        await tables.require()
        yield [OpenAiJob(sides, tables)]


class OpenAiJob(SessionJob):
    noun = "sessions"

    def __init__(self, sides: Sides, tables: OpenAiTables) -> None:
        super().__init__(sides)
        self._tables = tables

    async def _delete(self, ids: Ids) -> None:
        if not self._sides.is_back:
            log = self._log(ids[0])
            await log.replace_end(await log.read(), 0, [], [], {})
            return
        async with self._database.writing() as transaction:
            await self._tables.replace_end(transaction, ids[0], await self._tables.read(transaction, ids[0]), 0, [])

    def _keys_in_database(self) -> AsyncGenerator[Ids]:
        return self._database.keys(self._tables.sessions, "session_id")

    def _names_in(self, context: str) -> list[str] | None:
        return None if "/" in context or not context else [context]

    async def _long_ids(self, context: str, names: list[str]) -> Ids | None:
        async for entry in self._ledger.get(context):
            if SESSION_ID in entry.metadata:
                return (entry.metadata[SESSION_ID],)
        return None

    async def _settle_in(self, ids: Ids, writes: bool) -> Result:
        [session_id] = ids
        log = self._log(session_id)
        async with self._database.reading() as transaction:
            rows = await self._tables.read(transaction, session_id)
        source = rows.items
        stored = await log.read(await self._marks.noted(log.context))
        kept = _common_length(source, stored.items)
        if kept == len(source) == len(stored.items):
            return "same"
        if stored.erasure > stored.shared and kept < len(source) and not self._sides.options.restore:
            return "deleted"
        base = await log.items_through(stored, stored.shared) if stored.shared else None
        # Without a mark, a shorter history is an earlier one only if nothing was removed from it.
        outcome = self._outcome(source, stored.items, base, writes, has_shrunk=stored.marker > stored.shared)
        if outcome is None:
            is_long = id_of(name_of(session_id)) is None
            await log.replace_end(
                stored,
                kept,
                encode_items(source[kept:]),
                rows.times[kept:],
                {SESSION_ID: session_id} if is_long else {},
            )
        return outcome or "copied"

    async def _settle_back(self, ids: Ids, writes: bool) -> Result:
        [session_id] = ids
        log = self._log(session_id)
        source = await log.read(await self._marks.noted(log.context))
        base = await log.items_through(source, source.shared) if source.shared else None
        moved = await log.items_through(source, source.moved) if source.moved > source.shared else None
        async with self._database.transaction(writes) as transaction:
            stored = await self._tables.read(transaction, session_id, lock=writes)
            kept = _common_length(source.items, stored.items)
            if kept == len(source.items) == len(stored.items):
                if writes and source.shared < source.latest:
                    await self._marks.note(transaction, log.context, source.mark)
                return "same"
            # The database that the session came from may be at another address now.
            if moved and _are_equal(moved, stored.items):
                base = moved
            outcome = self._outcome(source.items, stored.items, base, writes, has_shrunk=False)
            if outcome is None:
                added = list(zip(source.items[kept:], map(seconds_of, source.entries[kept:]), strict=True))
                await self._tables.replace_end(transaction, session_id, stored, kept, added)
                await self._marks.note(transaction, log.context, source.mark)
        return outcome or "copied"

    def _outcome(
        self, source: list[Any], target: list[Any], base: list[Any] | None, writes: bool, *, has_shrunk: bool
    ) -> Outcome | None:
        """Takes two histories that differ, and that of the last copy. Returns None if the target is to be written."""
        kept = _common_length(source, target)
        detail = f"items in the source: {len(source)}, in the target: {len(target)}, equal from the start: {kept}"
        change = _change_of_target(source, target, base, has_shrunk)
        if change == "ahead" or (change == "deleted" and not self._sides.options.restore):
            return change
        if change == "diverged" and not (writes and self._sides.overwrite):
            raise diverged(detail)
        if not source and not (writes and self._sides.options.delete):
            raise DifferenceError(
                "it was emptied in the source, and not in the target: clear it there, or give --delete"
            )
        if not writes:
            raise behind(detail)
        return None

    async def _is_leftover(self, ids: Ids) -> bool:
        log = self._log(ids[0])
        async with self._database.reading() as transaction:
            summary = await self._tables.summary(transaction, ids[0])
        if self._sides.is_back:
            return summary is not None and await self._is_erased_after(log.context, *summary)
        if summary is not None:
            return False
        stored = await log.read(await self._marks.noted(log.context), with_items=False)
        return bool(stored.entries) and stored.shared == stored.latest

    def _log(self, session_id: str) -> OpenAiLog:
        return OpenAiLog(self._ledger, self._sides.prefix + required_name_of("session_id", session_id), self._marks)


def _change_of_target(
    source: list[Any], target: list[Any], base: list[Any] | None, has_shrunk: bool
) -> Literal["ahead", "deleted", "diverged"] | None:
    """Returns None if the target has no change of its own that a copy would undo."""
    if base is not None and _are_equal(base, target):
        return None
    if not has_shrunk and _starts_with(source, target) and _starts_with(target, base or []):
        return None
    if not target:
        return "deleted"
    if _are_equal(base or [], source) or (_starts_with(target, source) and _starts_with(source, base or [])):
        return "ahead"
    return "diverged"


def _common_length(one: list[Any], other: list[Any]) -> int:
    for at, (left, right) in enumerate(zip(one, other, strict=False)):
        if canonical(left) != canonical(right):
            return at
    return min(len(one), len(other))


def _starts_with(items: list[Any], start: list[Any]) -> bool:
    return len(start) <= len(items) and _common_length(items, start) == len(start)


def _are_equal(one: list[Any], other: list[Any]) -> bool:
    return len(one) == len(other) and _starts_with(one, other)
