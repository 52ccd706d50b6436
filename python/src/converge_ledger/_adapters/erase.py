"""Erasure, as adapters need it."""

from __future__ import annotations

from collections.abc import Iterable

from .. import AsyncLedger, Entry, LedgerError
from .._errors import client_error

ERASURE_KEY = "converge-ledger/erasure"


def is_erasure_record(entry: Entry) -> bool:
    """Any client can use the key, but none can append this metadata."""
    return entry.key == ERASURE_KEY and "converge-ledger/erases" in entry.metadata


def erased_range_of(record: Entry) -> range:
    """Returns the sequences that an erasure record names."""
    bounds = record.json()
    return range(bounds["from"], bounds["to"] + 1)


async def erase_contexts(ledger: AsyncLedger, contexts: Iterable[str], reason: str) -> None:
    """Erases whole contexts in order; one that does not exist is fine.

    If a node has not confirmed an erasure, raises after all are recorded. A second call asks the nodes again.
    """
    unconfirmed: list[str] = []
    for context in contexts:
        try:
            erasure = await ledger.erase(context, "all", reason=reason)
        except LedgerError as error:
            if error.reason != "CONTEXT_NOT_FOUND":
                raise
        else:
            unconfirmed += [f"{context!r} on {node or 'the server'} ({why})" for node, why in erasure.pending]
    if unconfirmed:
        cause = f"the erasure is recorded, but not confirmed for {', '.join(unconfirmed)}"
        remedy = "it continues by itself: delete again to see whether it has finished"
        raise client_error("UNAVAILABLE", cause, remedy, reason="ERASURE_PENDING", transient=True)
