"""
What tasks have written since a checkpoint: one entry for each write. LangGraph takes a task with any write for done,
and a crash can come between the batches of a large call. So the metadata `call` names the call and its size.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from langgraph.checkpoint.base import WRITES_IDX_MAP, PendingWrite

from converge_ledger import Entry, NewEntry

from ._chains import Chain
from ._channel_forms import live_form, stored_form
from ._layout import Namespace, Thread, deserialize, entry_of, key_of, random_name, read_serialized, serialize
from ._piece_cache import ErasedPieceError, PieceCache
from ._shared_budget import ReadBudget
from ._shared_values import SHARED_TYPE, Resolved, expand_shared, load_shared, resolve_shared
from ._sharing import share


class Write(NamedTuple):
    task: str
    idx: int
    path: str
    channel: str
    value: Any


class CallPlan(NamedTuple):
    entries: list[NewEntry]
    sequences: list[int]
    """Of the checkpoints whose pieces they name."""


def indexed_writes(task: str, path: str, writes: Sequence[tuple[str, Any]]) -> list[Write]:
    return [
        Write(task, WRITES_IDX_MAP.get(channel, at), path, channel, value) for at, (channel, value) in enumerate(writes)
    ]


def plan_call(
    namespace: Namespace, checkpoint_id: str, writes: Sequence[Write], pieces: PieceCache, chains: Sequence[Chain]
) -> CallPlan:
    """The writes count only if all of them are stored."""
    key = key_of("write", namespace, checkpoint_id)
    call = f"{random_name()}/{len(writes)}"
    plan = CallPlan([], [])
    for task, idx, path, channel, value in writes:
        stored = stored_form(channel, value)
        shared = None if channel in WRITES_IDX_MAP else share(namespace, pieces, chains, channel, stored)
        if shared and pieces.write_budgets.spend(namespace.context, key, shared.size):
            serialized = shared.serialized
            plan.sequences.extend(shared.sequences)
        else:
            serialized = serialize(namespace.serde, f"the value of channel {channel!r}", stored)
        metadata = {"task": task, "idx": str(idx), "channel": channel, "path": path, "call": call}
        plan.entries.append(entry_of(key, serialized, metadata))
    return plan


async def read_writes(namespace: Namespace, pieces: PieceCache, checkpoint_id: str) -> list[PendingWrite]:
    """Leaves out the calls that need an erased piece, so that their tasks run again."""
    key, budget = key_of("write", namespace, checkpoint_id), ReadBudget()
    entries = [entry async for entry in namespace.ledger.get(namespace.context, key=key)]
    writes, _ = await _load_writes(namespace, pieces, entries, None, budget)
    if budget.spent:
        pieces.write_budgets.note_stored(namespace.context, key, budget.spent)
    return list(writes.values())


async def writes_in(
    namespace: Namespace, pieces: PieceCache, entries: Sequence[Entry], channels: Collection[str], budget: ReadBudget
) -> list[PendingWrite]:
    """For a history. Raises if a call with a write to these channels needs an erased piece, and was not repeated."""
    writes, erased = await _load_writes(namespace, pieces, entries, channels, budget)
    if erased is not None:
        for place, entry in counted_writes(entries).items():
            if place not in writes and entry.metadata.get("channel", "") in channels:
                raise erased
    return list(writes.values())


async def _load_writes(
    namespace: Namespace,
    pieces: PieceCache,
    entries: Sequence[Entry],
    channels: Collection[str] | None,
    budget: ReadBudget,
) -> tuple[dict[tuple[str, int], PendingWrite], ErasedPieceError | None]:
    """Returns the writes that count, and the error of a call that was left out."""

    def is_wanted(entry: Entry) -> bool:
        return channels is None or entry.metadata.get("channel", "") in channels

    if any(map(is_shared_value, entries)):
        await pieces.forget_erased(namespace)
    counted: dict[tuple[str, int], Entry] = {}
    resolved: dict[int, Resolved] = {}
    erased = None
    for call in _whole_calls(entries):
        added = _added_by(call, counted)
        wanted = {entry.sequence for entry in added.values() if is_wanted(entry)}
        try:
            if wanted:
                resolved |= await _resolve_call(namespace, pieces, call, wanted, budget)
        except ErasedPieceError as error:
            erased = error
        else:
            counted |= added
    writes: dict[tuple[str, int], PendingWrite] = {}
    for place, entry in _in_order(counted).items():
        channel = entry.metadata.get("channel", "")
        if shared := resolved.get(entry.sequence):
            writes[place] = place[0], channel, live_form(channel, expand_shared(namespace, entry.key, shared))
        elif is_wanted(entry):
            writes[place] = place[0], channel, await load_write(namespace, pieces, entry)
    return writes, erased


async def _resolve_call(
    thread: Thread, pieces: PieceCache, call: Sequence[Entry], wanted: Collection[int], budget: ReadBudget
) -> dict[int, Resolved]:
    """Returns the wanted shared values by sequence. Raises ErasedPieceError if any write of the call lacks a piece."""
    found = {}
    for entry in filter(is_shared_value, call):
        _, payload = await read_serialized(thread, entry)
        resolved = await resolve_shared(thread, pieces, entry.key, payload)
        if entry.sequence in wanted:
            budget.spend(thread, entry.key, resolved.size)
            found[entry.sequence] = resolved
    return found


def is_shared_value(entry: Entry) -> bool:
    return entry.metadata.get("type") == SHARED_TYPE


async def load_write(thread: Thread, pieces: PieceCache, entry: Entry) -> Any:
    kind, payload = await read_serialized(thread, entry)
    if kind == SHARED_TYPE:
        value = await load_shared(thread, pieces, entry.key, payload)
    else:
        value = deserialize(thread, entry.key, (kind, payload))
    return live_form(entry.metadata.get("channel", ""), value)


def counted_writes(entries: Sequence[Entry]) -> dict[tuple[str, int], Entry]:
    """
    Returns the writes in order, by task and index. Of writes with one task and index the first counts; of errors and
    the like, with a negative index, the last.
    """
    counted: dict[tuple[str, int], Entry] = {}
    for call in _whole_calls(entries):
        counted |= _added_by(call, counted)
    return _in_order(counted)


def _added_by(call: Sequence[Entry], counted: Collection[tuple[str, int]]) -> dict[tuple[str, int], Entry]:
    added: dict[tuple[str, int], Entry] = {}
    for entry in call:
        place = entry.metadata.get("task", ""), int(entry.metadata.get("idx", "0"))
        if place[1] < 0 or not (place in counted or place in added):
            added[place] = entry
    return added


def _in_order(counted: dict[tuple[str, int], Entry]) -> dict[tuple[str, int], Entry]:
    return dict(sorted(counted.items(), key=lambda item: (item[1].metadata.get("path", ""), item[0])))


def _whole_calls(entries: Sequence[Entry]) -> Iterator[list[Entry]]:
    calls: dict[str, list[Entry]] = {}
    for entry in entries:
        call = entry.metadata.get("call", "")
        found = calls.setdefault(call, [])
        found.append(entry)
        if call.endswith(f"/{len(found)}"):
            yield found
