"""Erasure, as adapters need it."""

from collections.abc import Iterable

from .. import AsyncLedger, Entry, Erasure, LedgerError
from .._errors import client_error

ERASURE_KEY = "converge-ledger/erasure"


def is_erasure_record(entry: Entry) -> bool:
    """Any client can use the key, but none can append this metadata."""
    return entry.key == ERASURE_KEY and "converge-ledger/erases" in entry.metadata


def erased_range_of(record: Entry) -> range:
    """Returns the sequences that an erasure record names."""
    bounds = record.json()
    return range(bounds["from"], bounds["to"] + 1)


def erasure_pending(cause: str, remedy: str) -> LedgerError:
    return client_error("UNAVAILABLE", cause, remedy, reason="ERASURE_PENDING", transient=True)


class Confirmations:
    """Collects the nodes that have not confirmed erasures, so that a call can record all erasures before it fails."""

    def __init__(self) -> None:
        self._missing: dict[str, None] = {}

    def add(self, context: str, *erasures: Erasure) -> None:
        for erasure in erasures:
            for node, why in erasure.pending:
                self._missing[f"{context!r} on {node or 'the server'} ({why})"] = None

    async def erase_context(self, ledger: AsyncLedger, context: str, reason: str) -> None:
        """Erases a whole context; one that does not exist is fine."""
        try:
            self.add(context, await ledger.erase(context, "all", reason=reason))
        except LedgerError as error:
            if error.reason != "CONTEXT_NOT_FOUND":
                raise

    def require_all(self, remedy: str = "it continues by itself") -> None:
        if self._missing:
            raise erasure_pending(f"the erasure is recorded, but not confirmed for {', '.join(self._missing)}", remedy)


async def erase_values(ledger: AsyncLedger, context: str, sequences: Iterable[int], reason: str) -> list[Erasure]:
    """Erases the values at these sequences, with few calls for adjacent ones."""
    ranges: list[range] = []
    for sequence in sorted(sequences):
        start = ranges.pop().start if ranges and ranges[-1].stop == sequence else sequence
        ranges.append(range(start, sequence + 1))
    erasures: list[Erasure] = []
    for each in ranges:
        # The parts of a large value come before it, so only the first of a range can have any.
        erasures += await ledger.erase_value(context, each.start, reason=reason)
        if rest := each[1:]:
            erasures.append(await ledger.erase(context, rest, reason=reason))
    return erasures


async def erase_contexts(ledger: AsyncLedger, contexts: Iterable[str], reason: str) -> None:
    """Erases whole contexts in order; one that does not exist is fine.

    If a node has not confirmed an erasure, raises after all are recorded. A second call asks the nodes again.
    """
    confirmations = Confirmations()
    for context in contexts:
        await confirmations.erase_context(ledger, context, reason)
    confirmations.require_all("it continues by itself: delete again to see whether it has finished")
