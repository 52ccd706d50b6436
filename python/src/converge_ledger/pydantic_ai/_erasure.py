"""Erasure of parts of a context."""

from __future__ import annotations

from collections.abc import Iterable

from converge_ledger import AsyncLedger, Entry, part_list_of
from converge_ledger._adapters.erase import Confirmations


async def erase_entries(ledger: AsyncLedger, context: str, entries: Iterable[Entry], reason: str) -> None:
    """Erases entries and the parts of their values, oldest first, with one erasure for adjacent ones."""
    sequences = set()
    for entry in entries:
        sequences.add(entry.sequence)
        if (parts := part_list_of(entry)) is not None:
            sequences.update([part.sequence async for part in ledger.get(context, key=parts.parts_key)])
    ranges: list[range] = []
    for sequence in sorted(sequences):
        start = ranges.pop().start if ranges and ranges[-1].stop == sequence else sequence
        ranges.append(range(start, sequence + 1))
    await erase_ranges(ledger, context, ranges, reason)


async def erase_ranges(ledger: AsyncLedger, context: str, ranges: Iterable[range], reason: str) -> None:
    """If a node has not confirmed an erasure, raises after all are recorded."""
    confirmations = Confirmations()
    for each in ranges:
        confirmations.add(context, await ledger.erase(context, each, reason=reason))
    confirmations.require_all("it continues by itself: call again to erase the rest")
