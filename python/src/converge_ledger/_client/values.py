"""Values of any size: stores them in parts, joins the parts, and erases them together."""

from collections.abc import AsyncGenerator, Iterable
from contextlib import aclosing, suppress

from .._errors import LedgerError, client_error
from .appends import BATCH_BYTES_MAX, BATCH_CAUSES_MAX, BATCH_ENTRIES_MAX, Appender
from .arguments import checked_number
from .entry import Entry, Receipt
from .new_entry import EncodedEntry, NewEntry
from .reads import Range, Reader
from .split_value import PartList, entries_of_value, part_list_of


async def put_batch(appender: Appender, context: str, values: Iterable[NewEntry], min_copies: int) -> list[Receipt]:
    receipts: list[Receipt] = []
    batch: list[EncodedEntry] = []
    ends: list[int] = []  # The position of each value's last entry in the batch.
    size = causes = 0

    async def send() -> None:
        nonlocal size, causes
        answer = await appender.append_batch(context, batch, min_copies)
        receipts.extend([answer[end] for end in ends])
        batch.clear()
        ends.clear()
        size = causes = 0

    async def add(entry: EncodedEntry) -> None:
        nonlocal size, causes
        added = entry.size()
        is_full = len(batch) == BATCH_ENTRIES_MAX or size + added > BATCH_BYTES_MAX
        if is_full or causes + len(entry.causes) > BATCH_CAUSES_MAX:
            await send()
        batch.append(entry)
        size += added
        causes += len(entry.causes)

    for value in values:
        entries = entries_of_value(value, appender.confirm_causes)
        if isinstance(entries, EncodedEntry):
            await add(entries)
        else:
            async with aclosing(entries):
                async for entry in entries:
                    await add(entry)
        ends.append(len(batch) - 1)
    await send()
    return receipts


async def read_pieces(reader: Reader, context: str, given: Entry | Receipt | int) -> AsyncGenerator[bytes]:
    entry = await entry_of(reader, context, given)
    name = f"entry {entry.sequence} of {context!r}"
    if entry.erased is not None:
        raise client_error("FAILED_PRECONDITION", f"{name} was erased", "skip erased entries", reason="ENTRY_ERASED")
    listed = part_list_of(entry)
    if listed is None:
        yield entry.payload
        return
    parts = size = 0
    async with aclosing(reader.entries(_parts_of(entry, listed))) as stored:
        async for part in stored:
            if part.metadata.get("part") != str(parts + 1) or parts == listed.parts:
                break
            parts += 1
            size += len(part.payload)
            yield part.payload
    if parts < listed.parts:
        raise client_error("DATA_LOSS", f"part {parts + 1} of {name} is erased or missing", "store the value again")
    if size != listed.bytes:
        cause = f"the parts of {name} have {size} bytes, not {listed.bytes}"
        raise client_error("DATA_LOSS", cause, "store the value again")


async def ranges_of_value(reader: Reader, entry: Entry) -> list[range]:
    """Returns the sequences of an entry's parts, and then its own."""
    listed = part_list_of(entry)
    sequences = [] if listed is None else [part.sequence async for part in reader.entries(_parts_of(entry, listed))]
    ranges: list[range] = []
    for sequence in (*sequences, entry.sequence):
        start = ranges.pop().start if ranges and ranges[-1].stop == sequence else sequence
        ranges.append(range(start, sequence + 1))
    return ranges


async def ranges_of_sequence(reader: Reader, context: str, sequence: int) -> list[range]:
    """Like `ranges_of_value`. An entry that cannot be read, or only poses as a split value, goes alone."""
    try:
        entry = await entry_of(reader, context, sequence)
        with suppress(ValueError):
            return await ranges_of_value(reader, entry)
    except LedgerError as error:
        # Who may erase need not be allowed to read, and what is damaged can be erased.
        if error.code not in ("NOT_FOUND", "PERMISSION_DENIED", "DATA_LOSS"):
            raise
    return [range(sequence, sequence + 1)]


async def entry_of(reader: Reader, context: str, given: Entry | Receipt | int) -> Entry:
    if isinstance(given, (Entry, Receipt)) and given.context != context:
        raise ValueError(f"the entry is of context {given.context!r}, not {context!r}: give its own context")
    if isinstance(given, Entry):
        return given
    sequence = given.sequence if isinstance(given, Receipt) else checked_number("the sequence", given, least=1)
    for entry in [each async for each in reader.entries(Range(context, after=sequence - 1, limit=1))]:
        if entry.sequence == sequence:
            return entry
    cause = f"{context!r} has no entry {sequence}"
    raise client_error("NOT_FOUND", cause, "give the sequence of a receipt", reason="ENTRY_UNKNOWN")


def _parts_of(entry: Entry, listed: PartList) -> Range:
    return Range(entry.context, key=listed.parts_key, before=entry.sequence)
