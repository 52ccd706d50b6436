"""Runs in the step store of Pydantic AI."""

import dataclasses
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any

from pydantic_ai.messages import ModelMessage, ModelRequest, UserPromptPart
from pydantic_ai_harness.step_persistence import ContinuableSnapshot, RunRecord, StepEvent, ToolEffectRecord

from converge_ledger.pydantic_ai import LedgerStepStore
from pydantic_steps.agents import gardener
from released.scenario import AWKWARD_NAME, LONG_NAME, Scenario

_NOON = datetime(2026, 1, 2, 12, tzinfo=UTC)
_DELEGATE = RunRecord(run_id=LONG_NAME, parent_run_id="first", started_at=_NOON)
_EVENT = StepEvent(run_id=LONG_NAME, kind="run_started", step_index=0, timestamp=_NOON, idempotency_key=LONG_NAME)


def summary_of(messages: Sequence[ModelMessage]) -> list[Any]:
    return [[part.part_kind, getattr(part, "content", None)] for message in messages for part in message.parts]


class _OvertakenStore(LedgerStepStore):
    """Looks for a run just before another process registers it."""

    async def get_run(self, *, run_id: str) -> RunRecord | None:
        return None


class PydanticSteps(Scenario):
    async def _run(self, run_id: str, after: str | None = None) -> None:
        store = LedgerStepStore(self.ledger)
        history = after and (await store.latest_snapshot(run_id=after)).messages
        agent = gardener(store, run_id=run_id)
        await agent.run(f"Prompt of {run_id}", message_history=history, conversation_id=AWKWARD_NAME)

    async def write(self) -> None:
        store = LedgerStepStore(self.ledger)
        await self._run("first")
        await self.retry()
        await store.record_tool_effect(
            ToolEffectRecord(tool_call_id=AWKWARD_NAME, tool_name="water", run_id=LONG_NAME, status="started")
        )
        # The messages of a run without a conversation are in its own context.
        messages = [ModelRequest([UserPromptPart("Water the fern")])]
        await store.save_snapshot(ContinuableSnapshot(run_id=LONG_NAME, step_index=1, messages=messages))
        await store.register_run(dataclasses.replace(_DELEGATE, run_id="erased"))
        await store.erase_run("erased")

    async def read(self) -> object:
        store = LedgerStepStore(self.ledger)
        runs = {}
        for run in await store.list_runs():
            snapshot = await store.latest_snapshot(run_id=run.run_id)
            effects = await store.list_unresolved_tool_effects(run_id=run.run_id)
            runs[run.run_id] = {
                "started": run.started_at.isoformat(),
                "events": [each.kind for each in await store.list_events(run_id=run.run_id)],
                "messages": snapshot and summary_of(snapshot.messages),
                "unresolved": [each.tool_call_id for each in effects],
                "has effect": await store.get_tool_effect(run_id=run.run_id, tool_call_id=AWKWARD_NAME) is not None,
            }
        return {
            "runs": runs,
            "of conversation": [run.run_id for run in await store.list_runs(conversation_id=AWKWARD_NAME)],
            "of parent": [run.run_id for run in await store.list_runs(parent_run_id="first")],
            # A run that continues a history finds its messages by their hashes, and stores only the new ones.
            "stored messages": len(
                [
                    entry
                    async for info in self.ledger.list("pydantic/histories/")
                    async for entry in self.ledger.get(info.context)
                    if entry.key.startswith("message:")
                ]
            ),
        }

    async def retry(self) -> None:
        store = LedgerStepStore(self.ledger)
        await store.register_run(_DELEGATE)
        await store.append_event(_EVENT)

    async def resume(self) -> None:
        await self._run("second", after="first")
        record = dataclasses.replace(_DELEGATE, run_id="erased")
        await LedgerStepStore(self.ledger).register_run(record)
        # The loser withdraws its entry from the parent's index.
        with suppress(ValueError):
            await _OvertakenStore(self.ledger).register_run(dataclasses.replace(record, agent_name="late"))
