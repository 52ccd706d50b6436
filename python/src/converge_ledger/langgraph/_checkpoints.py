"""
Finds the entries of checkpoints. LangGraph orders them by id, which is nearly the order in which they arrive: writers
race, and a copied history may come in any order. So one that arrives after a greater id names that id as `newest`.
"""

from collections.abc import AsyncGenerator, Sequence
from contextlib import aclosing

from converge_ledger import Entry, NewEntry
from converge_ledger._adapters.user import user_metadata

from ._layout import CHECKPOINT_KEY_PREFIX, Namespace, Thread, checkpoint_key, key_of

WINDOW = 8
"""How many checkpoints may overtake one whose writer has not seen them."""
_PAGE_ENTRIES_MAX = 1024


def id_of_entry(entry: Entry) -> str:
    return entry.metadata.get("id", "")


def id_entry(namespace: Namespace, checkpoint_id: str, user: str | None) -> NewEntry:
    """The entry by which a checkpoint is found from its id. It goes before the checkpoint, and names its user."""
    return NewEntry(key_of("id", namespace, checkpoint_id), b"{}", metadata=user_metadata(user))


async def find_checkpoint(namespace: Namespace, checkpoint_id: str) -> Entry | None:
    ledger, context, key = namespace.ledger, namespace.context, checkpoint_key(namespace)
    async with aclosing(ledger.get(context, key=key_of("id", namespace, checkpoint_id), newest_first=True)) as marks:
        async for mark in marks:
            # It is the next one, unless it was too large for one batch and another writer came in between.
            for limit in (1, _PAGE_ENTRIES_MAX):
                for entry in [each async for each in ledger.get(context, key=key, after=mark.sequence, limit=limit)]:
                    if id_of_entry(entry) == checkpoint_id:
                        return entry
    return None


async def newest_checkpoint(namespace: Namespace) -> Entry | None:
    return await newest_among(namespace, await last_checkpoints(namespace))


async def last_checkpoints(namespace: Namespace, before: int | None = None) -> list[Entry]:
    """One of these is the newest before a sequence, or names it."""
    return await namespace.ledger.last(namespace.context, key=checkpoint_key(namespace), before=before, limit=WINDOW)


def is_detached(entry: Entry, last: Sequence[Entry]) -> bool:
    """Tells if a checkpoint continues none of the other last ones."""
    return len(last) > 1 and "parent" in entry.metadata and entry.metadata["parent"] not in map(id_of_entry, last)


async def newest_among(namespace: Namespace, last: Sequence[Entry]) -> Entry | None:
    newest_id = greatest_id(last)
    if not newest_id:
        return None
    greatest = sorted(last, key=id_of_entry)[-1]
    if id_of_entry(greatest) == newest_id:
        return greatest
    # The checkpoint that they name may be erased.
    return await find_checkpoint(namespace, newest_id) or greatest


async def checkpoints_of(namespace: Namespace) -> AsyncGenerator[Entry]:
    """Yields the checkpoints of a namespace, the greatest id first, and reads little more than it has yielded."""
    seen = {""}
    waiting: list[Entry] = []
    before, limit = None, 2 * WINDOW
    while True:
        page = await namespace.ledger.last(namespace.context, key=checkpoint_key(namespace), before=before, limit=limit)
        for entry in reversed(page):
            if id_of_entry(entry) not in seen:
                seen.add(id_of_entry(entry))
                waiting.append(entry)
        waiting.sort(key=id_of_entry)
        is_last = len(page) < limit
        unread_max = "" if is_last else greatest_id(page[:WINDOW])
        while waiting and id_of_entry(waiting[-1]) >= unread_max:
            yield waiting.pop()
        if is_last:
            return
        before, limit = page[0].sequence, min(4 * limit, _PAGE_ENTRIES_MAX)


async def all_checkpoints_of(thread: Thread) -> list[Entry]:
    """Returns the checkpoints of all namespaces, the greatest id first. Reads the whole thread."""
    found = {
        (entry.key, id_of_entry(entry)): entry
        async for entry in thread.ledger.get(thread.context)
        if entry.key.startswith(CHECKPOINT_KEY_PREFIX) and id_of_entry(entry)
    }
    return sorted(found.values(), key=id_of_entry, reverse=True)


def greatest_id(entries: Sequence[Entry]) -> str:
    return max((entry.metadata.get("newest", id_of_entry(entry)) for entry in entries), default="")


async def is_erased(thread: Thread, entry: Entry) -> bool:
    """Tells if an entry that was read earlier is erased by now."""
    return not await thread.ledger.last(
        thread.context, key=entry.key, after=entry.sequence - 1, before=entry.sequence + 1, limit=1
    )
