"""Reads the current state of items."""

import json
from collections.abc import AsyncGenerator, Sequence
from contextlib import aclosing
from typing import Any

from langgraph.store.base import Item

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._client.entry import time_of

from ._expiry import is_expired
from ._layout import ITEM_KINDS, STATE_KINDS, has_kind, item_key_of
from ._times import created_ns_of, updated_ns_of


async def newest_of(ledger: AsyncLedger, context: str, key: str, kinds: Sequence[str]) -> Entry | None:
    async with aclosing(_newest_first(ledger, context, key, kinds)) as entries:
        return await anext(entries, None)


async def current_item(ledger: AsyncLedger, context: str, key: str) -> Entry | None:
    """Returns None if the key has no item, or the item is deleted."""
    state = await newest_of(ledger, context, key, STATE_KINDS)
    return state if state is not None and has_kind(state, ITEM_KINDS) else None


async def has_items(ledger: AsyncLedger, context: str, *, omit_expired: bool) -> bool:
    gone: set[str] = set()
    async with aclosing(_newest_first(ledger, context, None, STATE_KINDS)) as states:
        async for entry in states:
            if entry.key in gone:
                continue
            if has_kind(entry, ITEM_KINDS) and not (omit_expired and await is_expired(ledger, entry)):
                return True
            gone.add(entry.key)
    return False


async def value_of(ledger: AsyncLedger, entry: Entry) -> dict[str, Any]:
    payload = await ledger.read(entry.context, entry)
    try:
        value = json.loads(payload)
    except ValueError, RecursionError:
        value = None
    if not isinstance(value, dict):
        raise TypeError(
            f"the item {item_key_of(entry)!r} of {entry.context!r} is no readable JSON object: put or delete it"
        )
    return value


async def item_of(ledger: AsyncLedger, namespace: tuple[str, ...], entry: Entry) -> Item:
    return Item(
        value=await value_of(ledger, entry),
        key=item_key_of(entry),
        namespace=namespace,
        created_at=time_of(created_ns_of(entry)),
        updated_at=time_of(updated_ns_of(entry)),
    )


async def _newest_first(
    ledger: AsyncLedger, context: str, key: str | None, kinds: Sequence[str]
) -> AsyncGenerator[Entry]:
    """The first entry mostly is enough, so pages begin small."""
    async with aclosing(read_backwards(ledger, context, key=key, expected=1)) as entries:
        async for entry in entries:
            if has_kind(entry, kinds):
                yield entry
