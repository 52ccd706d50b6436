"""The store answers random operations as the framework's own stores do, through two writers and after dumps."""

import random
from datetime import UTC, datetime, timedelta

import pytest
from pydantic_ai_harness.step_persistence import (
    ContinuableSnapshot,
    InMemoryStepStore,
    RunRecord,
    SqliteStepStore,
    StepEvent,
    ToolEffectRecord,
)

from converge_ledger.pydantic_ai import LedgerStepStore
from pydantic_steps.random_operations import IDS, SEEDS, real_messages


def step_operation(choose, number, messages, registered):
    run_id, conversation_id, parent = choose(IDS), choose([None, *IDS[:3]]), choose([None, *IDS[5:]])
    time = datetime(2026, 1, 1, tzinfo=UTC) + timedelta(seconds=choose(range(1000)), microseconds=number)
    lineage = {"run_id": run_id, "conversation_id": conversation_id, "parent_run_id": parent}
    step = {**lineage, "step_index": number, "timestamp": time, "idempotency_key": choose([None, None, *IDS])}
    call = {"run_id": run_id, "tool_call_id": choose(IDS[1:4])}
    interrupted = {"run_id": run_id, "include_interrupted": choose([False, True])}
    if run_id not in registered and choose([False, True]):
        registered.add(run_id)
        return "register_run", {"record": RunRecord(**lineage, started_at=time, metadata={"n": str(number)})}
    history = messages[choose([0, 0, 4]) : choose(range(13))] + choose([[], messages[:2]])
    snapshot = ContinuableSnapshot(**step, messages=history, state=choose(["complete", "interrupted"]))
    effect = ToolEffectRecord(**call, tool_name="t", status=choose(["started", "completed", "failed"]), started_at=time)
    return choose(
        [
            ("get_run", {"run_id": run_id}),
            ("list_runs", {"conversation_id": conversation_id, "parent_run_id": choose([None, parent])}),
            ("append_event", {"event": StepEvent(**step, kind="run_failed", error="é")}),
            ("list_events", {"run_id": run_id}),
            ("save_snapshot", {"snapshot": snapshot}),
            ("save_snapshot", {"snapshot": snapshot}),
            ("latest_snapshot", interrupted),
            ("list_snapshots", interrupted),
            ("record_tool_effect", {"record": effect}),
            ("get_tool_effect", call),
            ("list_unresolved_tool_effects", {"run_id": run_id}),
        ]
    )


@pytest.mark.parametrize("seed", SEEDS)
async def test_the_step_store(server, prefix, tmp_path, seed):
    reference = SqliteStepStore(database=tmp_path / "steps.db") if seed % 2 else InMemoryStepStore()
    choose, messages, registered = random.Random(seed).choice, await real_messages(), set()
    for number in range(140):
        if number % 50 == 0:
            prefix = server.copy_by_dump(prefix) if number > 0 else prefix
            writers = [LedgerStepStore(server.url, prefix=prefix) for _ in range(2)]
        store = choose(writers)
        name, arguments = step_operation(choose, number, messages, registered)
        actual, expected = await getattr(store, name)(**arguments), await getattr(reference, name)(**arguments)
        if name == "list_unresolved_tool_effects":
            actual, expected = sorted(actual, key=repr), sorted(expected, key=repr)
        assert actual == expected, (number, name)
