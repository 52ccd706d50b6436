"""The `SessionStore` of the Claude Agent SDK."""

import asyncio
import logging
from collections.abc import Callable
from contextlib import aclosing
from weakref import WeakValueDictionary

from claude_agent_sdk import (
    SessionKey,
    SessionListSubkeysKey,
    SessionStore,
    SessionStoreEntry,
    SessionStoreListEntry,
    SessionSummaryEntry,
)

from converge_ledger import Token
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._adapters.erase import erase_contexts, erased_range_of, erasure_pending, is_erasure_record
from converge_ledger._adapters.fence import LATE_WRITE_REASON, Fence
from converge_ledger._adapters.generation import generation_of
from converge_ledger._adapters.labels import Labels, given_labels
from converge_ledger._adapters.names import encode_name, id_of, name_of, required_name_of
from converge_ledger._adapters.user import UserId, UserOption, user_metadata
from converge_ledger._client.options import checked_call, likely_option

from ._chain import with_stand_ins
from ._late_lines import continues_conversation, is_deleted
from ._summaries import STALE_SUMMARY_REASON, read_summary, update_summary
from ._transcript import LineWriter, is_line, read_line, uuid_of

_GAP_REASON = "missing in the imported dump"
_logger = logging.getLogger("converge_ledger.claude_agent")


class IncompleteTranscriptError(Exception):
    """A part of a transcript is erased or unreadable."""


class LedgerSessionStore(SessionStore):
    """Keeps each transcript in a context, in the layout of the JavaScript store.

    `on_erased` is called when a transcript is loaded of which a part is erased. By default a warning is logged.
    If `on_erased` raises, the load fails.

    `user_id` is the user of all sessions, or a function that returns the user of one.

    `labels` are those of the turns that this object stores, such as `{"environment": "staging", "release": "1.5"}`.
    """

    @checked_call
    def __init__(
        self,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "claude/",
        on_erased: Callable[[IncompleteTranscriptError], object] = _logger.warning,
        user_id: UserId | Callable[[SessionKey], UserId] = None,
        labels: Labels | None = None,
    ) -> None:
        self._ledger = connect(url, token=token)
        self._prefix = prefix
        self._user = UserOption(user_id)
        self._labels = given_labels(labels)
        self._on_erased = on_erased
        self._lines = LineWriter(self._ledger)
        self._write_locks: WeakValueDictionary[tuple[object, str], asyncio.Lock] = WeakValueDictionary()

    def context_of(self, key: SessionKey) -> str:
        """Returns the id of the context of a transcript, to watch or prove it."""
        # A misspelt `subpath` would mean the whole session.
        for name in key.keys() - {"project_key", "session_id", "subpath"}:
            if likely_option(name, ["subpath"]):
                raise TypeError(f"the key has no field {name!r}; did you mean subpath?")
        session, subpath = self._session_of(key), key.get("subpath")
        return session if subpath is None else f"{session}/{required_name_of('subpath', subpath)}"

    async def append(self, key: SessionKey, entries: list[SessionStoreEntry]) -> None:
        lines = list(entries)
        if not lines:
            return
        context, subpath = self.context_of(key), key.get("subpath")
        own_id = subpath or key["session_id"]
        name = encode_name(own_id)
        metadata = user_metadata(self._user.of(key)) | self._labels
        if name != name_of(own_id):
            metadata["name"] = name
        async with self._write_lock(key):
            generation = await generation_of(self._ledger, context)
            if continues_conversation(lines) and await is_deleted(self._ledger, context, generation):
                return
            if subpath is not None and await self._is_session_deleted(key):
                return
            receipts = await self._lines.append(context, lines, metadata, generation.number)
            if not await Fence(self._ledger, context, generation.latest).keeps(receipts) or subpath is not None:
                return
            try:
                await update_summary(self._ledger, context, key, receipts)
            except Exception as error:
                # The lines are stored, and the SDK must not send them again. A list only reads more of them.
                _logger.warning("the summary of %s was not updated: %s", context, error)

    async def load(self, key: SessionKey) -> list[SessionStoreEntry] | None:
        context = self.context_of(key)
        lines: list[SessionStoreEntry] = []
        uuids: set[str] = set()
        lost: list[int] = []
        gaps: list[int] = []
        deleted_through = 0
        async for entry in self._ledger.get(context):
            if is_line(entry):
                if (line := await read_line(self._ledger, entry)) is None:
                    lost.append(entry.sequence)
                elif (own := uuid_of(line)) is None:
                    lines.append(line)
                # A copy from a dump has lost the idempotency keys that keep a line from being stored again.
                elif own not in uuids:
                    uuids.add(own)
                    lines.append(line)
            elif entry.erased is not None and entry.erased.reason == _GAP_REASON:
                gaps.append(entry.sequence)
            elif is_erasure_record(entry) and entry.json()["whole"]:
                deleted_through = erased_range_of(entry)[-1]
            elif entry.erased is not None and entry.erased.reason not in (STALE_SUMMARY_REASON, LATE_WRITE_REASON):
                lost.append(entry.sequence)
        if not lines:
            return None
        first = next((sequence for sequence in lost if sequence > deleted_through), None)
        chained = lines if first is None and not gaps else with_stand_ins(lines)
        # A gap in a copy may be that of a deletion or of a summary, which leave the chain whole.
        if first is None and len(chained) > len(lines):
            first = gaps[0]
        if first is not None:
            self._on_erased(
                IncompleteTranscriptError(
                    f"the transcript {context} is incomplete, because entry {first} is erased or unreadable: "
                    "delete the session, or set on_erased to accept this"
                )
            )
        return chained

    async def list_sessions(self, project_key: str) -> list[SessionStoreListEntry]:
        sessions = await self._below(self._project_of(project_key))
        return [{"session_id": session_id, "mtime": mtime} for session_id, mtime in sessions]

    async def list_session_summaries(self, project_key: str) -> list[SessionSummaryEntry]:
        async def summary_of(session: SessionStoreListEntry) -> SessionSummaryEntry | None:
            key: SessionKey = {"project_key": project_key, "session_id": session["session_id"]}
            data = (await read_summary(self._ledger, self.context_of(key), key)).data
            return None if data is None else {"session_id": key["session_id"], "mtime": session["mtime"], "data": data}

        summaries = await concurrently(await self.list_sessions(project_key), summary_of)
        return [summary for summary in summaries if summary is not None]

    async def list_subkeys(self, key: SessionListSubkeysKey) -> list[str]:
        return [subpath for subpath, _ in await self._below(self._session_of(key))]

    async def delete(self, key: SessionKey) -> None:
        """Erases a transcript; without `subpath`, those of the session's subagents too."""
        own = self.context_of(key)
        subagents: list[str] = []
        unanswered: list[str] = []
        async with self._write_lock(key):
            if key.get("subpath") is None:
                # With the erased ones, because an earlier erasure may not be confirmed yet.
                below = self._ledger.list(prefix=f"{own}/", with_erased=True, on_unanswered=unanswered.extend)
                subagents = [listed.context async for listed in below]
            await erase_contexts(self._ledger, [*subagents, own], "session deleted")
        if unanswered:
            cause = f"{', '.join(unanswered)} did not answer, and may have transcripts of subagents"
            raise erasure_pending(cause, "delete the session again later")

    async def _is_session_deleted(self, key: SessionKey) -> bool:
        context = self._session_of(key)
        return await is_deleted(self._ledger, context, await generation_of(self._ledger, context))

    def _project_of(self, project_key: str) -> str:
        return self._prefix + required_name_of("project_key", project_key)

    def _session_of(self, key: SessionListSubkeysKey) -> str:
        return f"{self._project_of(key['project_key'])}/{required_name_of('session_id', key['session_id'])}"

    def _write_lock(self, key: SessionKey) -> asyncio.Lock:
        """Keeps the writes to a session in the order of their calls. Only calls in one event loop have an order."""
        return self._write_locks.setdefault((asyncio.get_running_loop(), self._session_of(key)), asyncio.Lock())

    async def _below(self, parent: str) -> list[tuple[str, int]]:
        """Lists the sessions of a project or the subpaths of a session, each with its last change in milliseconds."""
        found = []
        async for listed in self._ledger.list(prefix=f"{parent}/"):
            name = listed.context[len(parent) + 1 :]
            if "/" not in name and (own_id := id_of(name) or await self._long_id_in(listed.context, name)):
                found.append((own_id, int(listed.last_appended_at.timestamp() * 1000)))
        return found

    async def _long_id_in(self, context: str, name: str) -> str | None:
        """A name that was cut is whole in the metadata of each line."""
        if "~" not in name:
            return None
        async with aclosing(read_backwards(self._ledger, context, expected=2)) as entries:
            async for entry in entries:
                if (own_id := id_of(entry.metadata.get("name", ""))) and name_of(own_id) == name:
                    return own_id
        return None
