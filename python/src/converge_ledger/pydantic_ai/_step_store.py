"""The `StepStore` of pydantic-ai-harness."""

import dataclasses
import logging
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from pydantic import TypeAdapter
from pydantic_ai_harness.step_persistence import ContinuableSnapshot, RunRecord, StepEvent, ToolEffectRecord

from converge_ledger import Entry, LedgerError, Token
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._adapters.erase import Confirmations
from converge_ledger._adapters.fence import RUN_ERASED_REASON, Fence
from converge_ledger._adapters.generation import Generation, deletion_of, generation_of
from converge_ledger._adapters.names import name_of
from converge_ledger._adapters.surrogates import json_value
from converge_ledger._adapters.user import UserId, UserOption, user_metadata
from converge_ledger._client.options import checked_call

from ._entries import newest, read_json
from ._erasure import erase_entries
from ._histories import ErasedHistoryError, Link, load_messages
from ._run_index import RUN_KEY, dump_run, entries_listing, list_run, listed_runs, read_run, withdraw_run
from ._snapshot_messages import HEAD_KEY, entries_only_of, read_histories, store_history
from ._user import user_of_current_run

_EVENT_KEY = "event"
_SNAPSHOT_KEY = "snapshot"
_EFFECT_KEY_PREFIX = "effect:"
# Leaves room in an idempotency key for the generation, the key of the entry and the number of a part.
_IDEMPOTENCY_NAME_LENGTH_MAX = 88

_EVENT = TypeAdapter(StepEvent)
_SNAPSHOT = TypeAdapter(ContinuableSnapshot)
_EFFECT = TypeAdapter(ToolEffectRecord)
_logger = logging.getLogger("converge_ledger.pydantic_ai")


class LedgerStepStore:
    """Keeps each run in a context, and the messages of its snapshots in a context of its conversation."""

    @checked_call
    def __init__(
        self,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "pydantic/",
        user_id: UserId | Callable[[RunRecord], UserId] = None,
    ) -> None:
        """`user_id` is that of the run's `deps` unless given."""
        self._ledger = connect(url, token=token)
        self._prefix = prefix
        self._user = UserOption(user_id)

    def context_of(self, run_id: str) -> str:
        """Returns the id of the context of a run, to watch or prove it."""
        return self._run_context(name_of(run_id))

    async def register_run(self, record: RunRecord) -> None:
        """Raises ValueError if the store has another run with this id."""
        existing = await self.get_run(run_id=record.run_id)
        if existing == record:
            return
        if existing is None:
            user = self._user.of(record) or user_of_current_run(record.conversation_id)
            # The indexes come first, because a caller that finds the record does not register the run again.
            listed = {index: await list_run(self._ledger, index, record, user) for index in self._indexes_of(record)}
            if await self._put_once(record.run_id, RUN_KEY, dump_run(record), "", user):
                return
            for index, sequence in listed.items():
                await withdraw_run(self._ledger, index, sequence)
        raise ValueError(f"run_id {record.run_id!r} is already in the store: give each run an id of its own")

    async def get_run(self, *, run_id: str) -> RunRecord | None:
        return await self._run_in(self.context_of(run_id))

    async def list_runs(
        self, *, parent_run_id: str | None = None, conversation_id: str | None = None
    ) -> list[RunRecord]:
        """Returns the runs by `started_at`. Without a filter it reads every run."""
        if parent_run_id is not None:
            children = await listed_runs(self._ledger, self._parent_context(parent_run_id))
            runs = [run for run in children if conversation_id in (None, run.conversation_id)]
        elif conversation_id is not None:
            runs = await listed_runs(self._ledger, self._history_context(conversation_id))
        else:
            contexts = [listed.context async for listed in self._ledger.list(prefix=self._run_context(""))]
            runs = [run for run in await concurrently(contexts, self._run_in) if run is not None]
        return sorted(runs, key=lambda run: run.started_at)

    async def append_event(self, event: StepEvent) -> None:
        payload = json_value(_EVENT, event)
        await self._put_once(event.run_id, _EVENT_KEY, payload, event.idempotency_key)

    async def list_events(self, *, run_id: str) -> list[StepEvent]:
        return [_EVENT.validate_python(event) for event in await self._stored(self.context_of(run_id), _EVENT_KEY)]

    async def save_snapshot(self, snapshot: ContinuableSnapshot) -> None:
        stored = json_value(_SNAPSHOT, snapshot, exclude={"messages"})
        context = self._messages_context(snapshot.run_id, snapshot.conversation_id)
        name = name_of(snapshot.run_id)
        own, shared = await concurrently([self._run_context(name), context], partial(generation_of, self._ledger))
        if await self._is_run_erased(snapshot.run_id, own) or await self._is_unlisted(snapshot.run_id, context, shared):
            return
        stored["head"] = await store_history(
            self._ledger, name, snapshot.messages, Fence(self._ledger, context, shared.latest)
        )
        if stored["head"] is not None:
            await self._put_once(snapshot.run_id, _SNAPSHOT_KEY, stored, snapshot.idempotency_key)

    async def latest_snapshot(self, *, run_id: str, include_interrupted: bool = False) -> ContinuableSnapshot | None:
        """Raises ErasedHistoryError if some messages of the snapshot are erased."""
        for stored in reversed(await self._stored(self.context_of(run_id), _SNAPSHOT_KEY)):
            if not include_interrupted and stored["state"] != "complete":
                continue
            context = self._messages_context(run_id, stored["conversation_id"])
            for history in (await read_histories(self._ledger, context, [stored["head"]])).values():
                if history is None:
                    raise ErasedHistoryError(context)
                return _snapshot_of(stored, history)
        return None

    async def list_snapshots(self, *, run_id: str, include_interrupted: bool = False) -> list[ContinuableSnapshot]:
        """Returns the snapshots of a run, oldest first. One with erased messages is logged and left out."""
        wanted = [
            (self._messages_context(run_id, stored["conversation_id"]), stored)
            for stored in await self._stored(self.context_of(run_id), _SNAPSHOT_KEY)
            if include_interrupted or stored["state"] == "complete"
        ]
        heads: dict[str, list[int]] = {}
        for context, stored in wanted:
            heads.setdefault(context, []).append(stored["head"])
        histories = {context: await read_histories(self._ledger, context, heads[context]) for context in heads}
        snapshots = []
        for context, stored in wanted:
            if (history := histories[context].get(stored["head"])) is not None:
                snapshots.append(_snapshot_of(stored, history))
            elif stored["head"] in histories[context]:
                _logger.warning(ErasedHistoryError(context))
        return snapshots

    async def record_tool_effect(self, record: ToolEffectRecord) -> None:
        payload = json_value(_EFFECT, record)
        await self._put_once(record.run_id, _effect_key(record.tool_call_id), payload, None)

    async def get_tool_effect(self, *, run_id: str, tool_call_id: str) -> ToolEffectRecord | None:
        entry = await newest(self._ledger, self.context_of(run_id), _effect_key(tool_call_id))
        return None if entry is None else await self._read_effect(entry)

    async def list_unresolved_tool_effects(self, *, run_id: str) -> list[ToolEffectRecord]:
        entries = self._ledger.get(self.context_of(run_id))
        latest = {entry.key: entry async for entry in entries if entry.key.startswith(_EFFECT_KEY_PREFIX)}
        effects = [await self._read_effect(entry) for entry in latest.values()]
        return [effect for effect in effects if effect.status == "started"]

    async def erase_run(self, run_id: str) -> None:
        """Erases a run that has ended. Messages that snapshots of other runs have too stay for those runs."""
        confirmations = Confirmations()
        await self._erase_run(name_of(run_id), await self.get_run(run_id=run_id), RUN_ERASED_REASON, confirmations)
        confirmations.require_all()

    async def erase_conversation(self, conversation_id: str) -> None:
        """Erases the runs and messages of a conversation. Delegates with another conversation id stay."""
        history, reason = self._history_context(conversation_id), "conversation erased"
        names = {
            entry.metadata["run"]
            for key in (RUN_KEY, HEAD_KEY)
            async for entry in self._ledger.get(history, key=key)
            if "run" in entry.metadata
        }
        copies = {name_of(run.run_id): run for run in await listed_runs(self._ledger, history)}
        confirmations = Confirmations()
        for name in sorted(names):
            # After retention or an interrupted registration, only the copy names the run's parent.
            record = await self._run_in(self._run_context(name)) or copies.get(name)
            # A registration that lost its run id names the run of another conversation.
            if record is None or record.conversation_id == conversation_id:
                await self._erase_run(name, record, reason, confirmations, except_in=history)
        await confirmations.erase_context(self._ledger, history, reason)
        confirmations.require_all()

    async def _erase_run(
        self,
        name: str,
        record: RunRecord | None,
        reason: str,
        confirmations: Confirmations,
        except_in: str | None = None,
    ) -> None:
        """Erases the run's own context last, so that a second call after a failure finds the other contexts."""
        own = self._run_context(name)
        contexts = set() if record is None else set(self._indexes_of(record))
        async for entry in self._ledger.get(own, key=_SNAPSHOT_KEY):
            stored = await read_json(self._ledger, entry)
            if stored["conversation_id"] is not None:
                contexts.add(self._history_context(stored["conversation_id"]))
        for context in sorted(contexts - {except_in}):
            entries = await entries_listing(self._ledger, context, name)
            entries += await entries_only_of(self._ledger, context, name)
            confirmations.add(context, *await erase_entries(self._ledger, context, entries, reason))
        await confirmations.erase_context(self._ledger, own, reason)

    async def _put_once(
        self, run_id: str, key: str, payload: object, idempotency_key: str | None, user: str | None = None
    ) -> bool:
        """Returns False if the run has another entry with this key and idempotency key. An erased run takes nothing."""
        context = self.context_of(run_id)
        generation = await generation_of(self._ledger, context)
        if key != RUN_KEY and await self._is_run_erased(run_id, generation):
            return True
        if idempotency_key is not None:
            idempotency_key = f"{generation.number}:{key}:{name_of(idempotency_key, _IDEMPOTENCY_NAME_LENGTH_MAX)}"
        try:
            receipt = await self._ledger.put(
                context, key, payload, metadata=user_metadata(user), idempotency_key=idempotency_key
            )
        except LedgerError as error:
            if error.reason != "IDEMPOTENCY_KEY_REUSED":
                raise
            return False
        await Fence(self._ledger, context, generation.latest).keeps([receipt])
        return True

    async def _is_run_erased(self, run_id: str, generation: Generation) -> bool:
        """Tells if the run was erased on request, and has not been registered again."""
        context = self.context_of(run_id)
        is_deleted = await deletion_of(self._ledger, context, generation) is not None
        return is_deleted and await newest(self._ledger, context, RUN_KEY) is None

    async def _is_unlisted(self, run_id: str, history: str, generation: Generation) -> bool:
        """Tells if the erasure of a history has taken its copy of the run's record. It may not have reached the run."""
        if history == self.context_of(run_id) or await deletion_of(self._ledger, history, generation) is None:
            return False
        if await entries_listing(self._ledger, history, name_of(run_id)):
            return False
        record = await self.get_run(run_id=run_id)
        return record is not None and history in self._indexes_of(record)

    async def _run_in(self, context: str) -> RunRecord | None:
        entry = await newest(self._ledger, context, RUN_KEY)
        return None if entry is None else await read_run(self._ledger, entry)

    async def _stored(self, context: str, key: str) -> list[Any]:
        """Returns the first value of each idempotency key, because a copy from a dump stores a retry again."""
        values: dict[str | int, Any] = {}
        async for entry in self._ledger.get(context, key=key):
            value = await read_json(self._ledger, entry)
            name = value.get("idempotency_key")
            values.setdefault(entry.sequence if name is None else name, value)
        return list(values.values())

    async def _read_effect(self, entry: Entry) -> ToolEffectRecord:
        return _EFFECT.validate_python(await read_json(self._ledger, entry))

    def _run_context(self, name: str) -> str:
        return f"{self._prefix}runs/{name}"

    def _history_context(self, conversation_id: str) -> str:
        return f"{self._prefix}histories/{name_of(conversation_id)}"

    def _parent_context(self, parent_run_id: str) -> str:
        return f"{self._prefix}parents/{name_of(parent_run_id)}"

    def _messages_context(self, run_id: str, conversation_id: str | None) -> str:
        return self.context_of(run_id) if conversation_id is None else self._history_context(conversation_id)

    def _indexes_of(self, record: RunRecord) -> list[str]:
        indexes = [] if record.conversation_id is None else [self._history_context(record.conversation_id)]
        return indexes if record.parent_run_id is None else [*indexes, self._parent_context(record.parent_run_id)]


def _effect_key(tool_call_id: str) -> str:
    return _EFFECT_KEY_PREFIX + name_of(tool_call_id)


def _snapshot_of(stored: dict[str, Any], history: Sequence[Link]) -> ContinuableSnapshot:
    return dataclasses.replace(_SNAPSHOT.validate_python({**stored, "messages": []}), messages=load_messages(history))
