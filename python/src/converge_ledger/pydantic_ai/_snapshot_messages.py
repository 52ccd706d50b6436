"""The messages of snapshots, in a context that the runs of a conversation share.

The id of a message is a hash of the message and of the id before it, so it stands for the whole history up to there.
For each snapshot a `head` entry names the last message and the run.
"""

import hashlib
from collections.abc import Iterable, Mapping, Sequence

from pydantic_ai.messages import ModelMessage

from converge_ledger import AsyncLedger, Entry, NewEntry
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.erase import ERASURE_KEY
from converge_ledger._adapters.fence import Fence
from converge_ledger._client.json_values import json_bytes

from ._entries import newest, read_json
from ._histories import Link, dump_messages, history_of, message_id_of, message_key, read_links

HEAD_KEY = "head"


async def store_history(
    ledger: AsyncLedger, run_name: str, messages: Sequence[ModelMessage], fence: Fence
) -> int | None:
    """Appends the messages that the context lacks. Returns the sequence of the `head` entry, unless the fence ends."""
    context = fence.context
    links = _link(messages)
    metadata = {"run": run_name}
    head = NewEntry(HEAD_KEY, {"message": links[-1].id if links else None}, metadata=metadata)
    # A message from before an erasure may have lost an earlier message, so only later ones are shared.
    erasure = await _last_erasure(ledger, context)
    stored = await _count_stored(ledger, context, links, after=erasure)
    receipts = await ledger.put_batch(context, [*(link.as_entry(metadata) for link in links[stored:]), head])
    if not await fence.keeps(receipts):
        return None
    if stored > 0 and await _last_erasure(ledger, context) != erasure:
        receipts = await ledger.put_batch(context, [*(link.as_entry(metadata) for link in links), head])
        if not await fence.keeps(receipts):
            return None
    return receipts[-1].sequence


async def read_histories(ledger: AsyncLedger, context: str, sequences: Sequence[int]) -> dict[int, list[Link] | None]:
    """Returns the history of each `head` entry that is not erased, or None for one with an erased message."""

    async def read_head(sequence: int) -> list[Entry]:
        return await ledger.last(context, key=HEAD_KEY, after=sequence - 1, before=sequence + 1, limit=1)

    found = await concurrently(sequences, read_head)
    heads = {head.sequence: head.json()["message"] for entries in found for head in entries}
    links = await read_links(ledger, context, filter(None, heads.values()), before=max(sequences))
    return {sequence: history_of(links, head) for sequence, head in heads.items()}


async def entries_only_of(ledger: AsyncLedger, context: str, run_name: str) -> list[Entry]:
    """Returns, oldest first, a run's `head` entries and its messages that no snapshot of another run has."""
    entries = [entry async for entry in ledger.get(context)]
    parents: dict[str, str | None] = {}
    own: list[str | None] = []
    others: list[str | None] = []
    for entry in entries:
        is_own = entry.metadata.get("run") == run_name
        if (message_id := message_id_of(entry)) is not None:
            parents[message_id] = (await read_json(ledger, entry))["parent"]
            if is_own:
                own.append(message_id)
        elif entry.key == HEAD_KEY:
            (own if is_own else others).append(entry.json()["message"])
    unshared = _reachable(parents, own) - _reachable(parents, others)
    return [
        entry
        for entry in entries
        if message_id_of(entry) in unshared or (entry.key == HEAD_KEY and entry.metadata.get("run") == run_name)
    ]


def _link(messages: Sequence[ModelMessage]) -> list[Link]:
    links: list[Link] = []
    parent = None
    for message in dump_messages(messages):
        message_id = hashlib.sha256(json_bytes([parent, message])).hexdigest()
        links.append(Link(message_id, parent, message))
        parent = message_id
    return links


async def _last_erasure(ledger: AsyncLedger, context: str) -> int:
    record = await newest(ledger, context, ERASURE_KEY)
    return 0 if record is None else record.sequence


async def _count_stored(ledger: AsyncLedger, context: str, links: Sequence[Link], *, after: int) -> int:
    """Finds how many of the first messages are stored, in steps that double from the end and then halve."""
    stored, missing, step = 0, len(links) + 1, 2
    while missing - stored > 1:
        count = max(missing - step, (stored + missing) // 2)
        if await newest(ledger, context, message_key(links[count - 1].id), after=after):
            stored = count
        else:
            missing, step = count, step * 2
    return stored


def _reachable(parents: Mapping[str, str | None], heads: Iterable[str | None]) -> set[str]:
    reached: set[str] = set()
    for message_id in heads:
        while message_id is not None and message_id not in reached:
            reached.add(message_id)
            message_id = parents.get(message_id)
    return reached
