"""Gives each run of a graph its fence.

LangGraph begins a run by reading a checkpoint with the run's config, and copies that config for every later call, task
and subgraph. So the fence travels in it.

A background task that a node starts has the node's config for good, and LangGraph tells a saver of no run's end. But
the saver sees each step end, so the fence lets such a task go once its step is over, unless the run itself has met a
deletion.
"""

from collections.abc import Sequence
from weakref import WeakValueDictionary

from langchain_core.runnables import RunnableConfig
from langchain_core.runnables.config import var_child_runnable_config
from langgraph.checkpoint.serde.types import ERROR, INTERRUPT

from converge_ledger._adapters.fence import Fence

from ._layout import Namespace


class RunFence(Fence):
    def __init__(self, namespace: Namespace, base: int) -> None:
        super().__init__(namespace.ledger, namespace.context, base)
        self._namespace = namespace.name
        # The steps that began at an earlier checkpoint are over.
        self._newest_checkpoint_id = ""
        # No checkpoint follows an interrupt or an error.
        self._stopped_tasks: set[str] = set()

    def note_checkpoint(self, namespace: Namespace, checkpoint_id: str) -> None:
        if namespace.name == self._namespace:
            self._newest_checkpoint_id = checkpoint_id

    def note_writes(self, task_id: str, writes: Sequence[tuple[str, object]]) -> None:
        if any(channel in (INTERRUPT, ERROR) for channel, _ in writes):
            self._stopped_tasks.add(task_id)

    def binds(self, config: RunnableConfig) -> bool:
        """Tells whether the code with this config counts as part of the run."""
        settings = config.get("configurable", {})
        began_at = (settings.get("checkpoint_map") or {}).get(self._namespace)
        is_step_over = began_at is not None and began_at < self._newest_checkpoint_id
        return self.is_closed or not (is_step_over or settings.get("__pregel_task_id") in self._stopped_tasks)


# LangGraph keeps names with this prefix out of its streams and metadata.
_FENCE_KEY = "__pregel_converge_ledger_fence"

# If a thread id is no text, the saver gets a copy of the config, and the tasks lack the fence.
_latest_by_context: WeakValueDictionary[str, RunFence] = WeakValueDictionary()


def begin_run(config: RunnableConfig, namespace: Namespace, base: int) -> None:
    """`base` is the sequence of the checkpoint that was read, or 0. A subgraph keeps the fence of its parent."""
    # Only LangGraph sets this. A program that calls the saver itself may store what it has read before a deletion.
    if "recursion_limit" not in config:
        return
    settings = config["configurable"]
    fence = fence_of(config, namespace.context) if namespace.name else None
    if fence is None or not fence.binds(config):
        fence = RunFence(namespace, base)
    settings[_FENCE_KEY] = fence
    if not namespace.name and begins_run(config):
        _latest_by_context[namespace.context] = fence


def begins_run(config: RunnableConfig) -> bool:
    """Tells if LangGraph reads with this config for a run, and not for `get_state` or `update_state`."""
    return "__pregel_runtime" in config["configurable"]


def fence_of(config: RunnableConfig, context: str) -> RunFence | None:
    fence = _fence_in(config)
    return fence if fence is not None and fence.context == context else None


def current_fence() -> Fence | None:
    """Returns the fence of the run that the caller is part of."""
    config = var_child_runnable_config.get() or {}
    fence = _fence_in(config)
    return fence if fence is not None and fence.binds(config) else None


def _fence_in(config: RunnableConfig) -> RunFence | None:
    settings = config.get("configurable", {})
    fence: RunFence | None = settings.get(_FENCE_KEY)
    context_of = getattr(settings.get("__pregel_checkpointer"), "context_of", None)
    if fence is None and context_of and "thread_id" in settings:
        return _latest_by_context.get(context_of(settings["thread_id"]))
    return fence
