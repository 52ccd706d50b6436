"""Refuses runs on a history that is gone. LangGraph would begin them on an empty state, and make that the newest."""

from contextlib import aclosing, suppress
from typing import Literal, NoReturn

from langchain_core.runnables import RunnableConfig

from converge_ledger import LedgerError
from converge_ledger._adapters.fence import erase_late_writes

from ._checkpoints import find_checkpoint, greatest_id, last_checkpoints
from ._layout import Namespace, Stored, Thread, UnreadableThreadError, keeps_state
from ._needed import NeededEntries
from ._outline import Outline
from ._recent import Recent
from ._stranded import erasures_of, is_prune


def missing_checkpoint(thread: Thread, checkpoint_id: str) -> UnreadableThreadError:
    return UnreadableThreadError(
        f"{thread.context} has no checkpoint {checkpoint_id}; it may be pruned: "
        "leave out checkpoint_id to continue the thread, or take one from get_state_history"
    )


class MissingCheckpoints:
    """LangGraph reads the checkpoint for `update_state` just as for `get_state`, so only the write can be refused."""

    def __init__(self) -> None:
        self._known = Recent[Literal["not found", "refused"]](10_000)

    def note_not_found(self, namespace: Namespace, checkpoint_id: str) -> None:
        self._known.update((namespace.context, namespace.name, checkpoint_id), lambda known: known or "not found")

    def note_found(self, namespace: Namespace, checkpoint_id: str) -> None:
        self._known.delete((namespace.context, namespace.name, checkpoint_id))

    def check_parent(self, namespace: Namespace, parent_id: str, whole: Stored) -> None:
        """Raises for a checkpoint that begins again at a missing one. A copy may store a child before its parent."""
        known = self._known.get((namespace.context, namespace.name, parent_id))
        if known is None:
            return
        metadata = whole["metadata"]
        if known == "refused" or (metadata.get("source") != "loop" and metadata.get("step", 1) <= 0):
            self._refuse(namespace, parent_id, whole)

    async def check_ancestors(
        self, namespace: Namespace, parent_id: str, stored: Stored, after: int, sequence: int
    ) -> None:
        """
        Takes a checkpoint that was just appended, and whose `DeltaChannel`s need its parent. Erases it and raises if a
        prune that has not seen it takes their history. `after` is the parent's sequence, or 0.
        """
        async with aclosing(erasures_of(namespace, after)) as records:
            async for record in records:
                if record.sequence > sequence or not is_prune(record):
                    continue
                if await _outlasts_prune(namespace, parent_id, record.sequence):
                    return
                # Without the right to erase, it stays stranded.
                with suppress(LedgerError):
                    await erase_late_writes(namespace.ledger, namespace.context, [sequence])
                self._refuse(namespace, parent_id, stored)

    def _refuse(self, namespace: Namespace, parent_id: str, stored: Stored) -> NoReturn:
        """A run goes on after a failed write, so the checkpoints that follow are refused too."""
        self._known.set((namespace.context, namespace.name, stored["checkpoint"]["id"]), "refused")
        raise missing_checkpoint(namespace, parent_id)


async def _outlasts_prune(namespace: Namespace, checkpoint_id: str, record: int) -> bool:
    """Tells if a checkpoint and its history are spared by the prune with this record, which may still be erasing."""
    if greatest_id(await last_checkpoints(namespace, record)) == checkpoint_id:
        return True
    entry = await find_checkpoint(namespace, checkpoint_id)
    if entry is None or entry.sequence > record:
        return entry is not None
    outline = Outline(namespace)
    await outline.read_on(record)
    needed = NeededEntries(outline)
    for each in outline.namespaces.values():
        if each.checkpoints:
            await needed.add_if_complete(each.checkpoints[each.newest_id])
    await needed.add_subgraph_states()
    size = needed.size
    checkpoint = outline.namespaces[namespace.name].checkpoints.get(checkpoint_id)
    return checkpoint is not None and await needed.add_if_complete(checkpoint) and needed.size == size


async def check_subgraph_checkpoints(thread: Thread, config: RunnableConfig) -> None:
    """Raises if a run names a missing checkpoint of a subgraph, before its root graph stores anything."""
    for checkpoint_ns, checkpoint_id in (config["configurable"].get("checkpoint_map") or {}).items():
        if (
            checkpoint_ns
            and checkpoint_id
            and not await find_checkpoint(thread.namespace(checkpoint_ns), checkpoint_id)
        ):
            raise missing_checkpoint(thread, checkpoint_id)


def is_subgraph_replay(config: RunnableConfig | None) -> bool:
    """Tells if a list is LangGraph's search for the state that a subgraph had before the checkpoint of a run."""
    settings = (config or {}).get("configurable", {})
    return settings.get("__pregel_replay_state") is not None and keeps_state(settings.get("checkpoint_ns") or "")


def check_subgraph_state(thread: Thread, later_parent_id: str, found_id: str) -> None:
    """Takes the parent of the subgraph's first checkpoint after that of the run, and the id of the state found."""
    if later_parent_id > found_id:
        raise UnreadableThreadError(
            f"{thread.context} has no checkpoint {later_parent_id}, which a subgraph needs; it may be pruned: "
            "leave out checkpoint_id to continue the thread"
        )
