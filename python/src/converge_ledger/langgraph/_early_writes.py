"""
Finds writes that were stored before the range that a history has read. A run reads a checkpoint before it writes, so
only the oldest run of a history can have any. Its checkpoints tell how many tasks each of its steps had.
"""

from collections.abc import Sequence
from itertools import pairwise
from typing import Literal

from langgraph.checkpoint.serde.types import INTERRUPT, TASKS

from ._layout import Namespace, Stored, read_stored
from ._steps import Step, Steps

_NULL_TASK = "00000000-0000-0000-0000-000000000000"


async def complete_writes(namespace: Namespace, steps: Steps, line: Sequence[Step]) -> None:
    """`line` is a checkpoint and the ancestors whose writes it needs, the parent first."""
    unread = {step for step in line if not step.has_all_writes}
    await steps.fetch_writes(line)
    if not any(map(steps.may_lack_writes, line[1:])):
        return
    sends = 0
    for step, child in pairwise(reversed(line)):
        if child.origin is None:
            before = await read_stored(namespace, step.checkpoint)
            child.origin = _origin_of(before, await read_stored(namespace, child.checkpoint))
        # Nothing tells the number of tasks at the two ends of the run.
        is_unknown = step in unread and (step is line[-1] or child.origin == "new run")
        lacks_tasks = child.origin != "new run" and _task_count(steps, step) < max(1, child.origin + sends)
        if (is_unknown or lacks_tasks) and steps.may_lack_writes(step):
            await steps.fetch_by_key(step)
        if child.origin == "new run":
            return
        sends = sum(entry.metadata.get("channel") == TASKS for entry in steps.writes_of(step).by_sequence.values())


def _origin_of(parent: Stored, child: Stored) -> int | Literal["new run"]:
    first, last = parent["metadata"].get("step"), child["metadata"].get("step")
    # With `durability="exit"`, a run stores only its last checkpoint.
    skips_steps = type(first) is int and type(last) is int and last > first + 1
    source = child["metadata"].get("source")
    if skips_steps or (type(source) is str and source in ("input", "update", "fork")):
        return "new run"
    before, after = (each["checkpoint"].get("versions_seen", {}) for each in (parent, child))
    return sum(node != INTERRUPT and seen != before.get(node, {}) for node, seen in after.items())


def _task_count(steps: Steps, step: Step) -> int:
    """Counts the nodes whose first write is known. Their other writes follow that one."""
    writes = (entry.metadata for entry in steps.writes_of(step).by_sequence.values())
    tasks = {each.get("task") for each in writes if each.get("idx") == "0" and each.get("channel") != "__return__"}
    return len(tasks - {_NULL_TASK})
