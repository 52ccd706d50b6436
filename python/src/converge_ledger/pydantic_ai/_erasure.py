"""Erasure of parts of a context."""

from collections.abc import Iterable

from converge_ledger import AsyncLedger, Entry, Erasure, part_list_of


async def erase_entries(ledger: AsyncLedger, context: str, entries: Iterable[Entry], reason: str) -> list[Erasure]:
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
    return [await ledger.erase(context, each, reason=reason) for each in ranges]
