"""A summary near the end of each transcript, so that a list of sessions reads only the lines after it."""

from collections.abc import Sequence
from contextlib import aclosing
from typing import Any, NamedTuple

from claude_agent_sdk import SessionKey, SessionSummaryEntry, fold_session_summary

from converge_ledger import AsyncLedger, Receipt
from converge_ledger._adapters.erase import ERASURE_KEY, is_erasure_record

from ._transcript import is_line, read_line, read_object

# The two SDKs spell the fields of a summary differently. The JavaScript store has the key `summary`.
_SUMMARY_KEY = "summary:python"
_ENTRIES_PER_SUMMARY = 16
STALE_SUMMARY_REASON = "summary of erased lines"


class Folded(NamedTuple):
    """The summary of all lines up to a sequence. It is true whichever writer stores it, so writers need no lock."""

    through: int = 0
    data: dict[str, Any] | None = None


async def read_summary(ledger: AsyncLedger, context: str, key: SessionKey) -> Folded:
    known = Folded()
    for entry in await ledger.last(context, key=_SUMMARY_KEY, limit=1):
        stored = await read_object(ledger, entry) or {}
        through, data = stored.get("through"), stored.get("data")
        if type(through) is int and 0 < through < entry.sequence and isinstance(data, dict):
            known = Folded(through, data)
    return await _fold_after(ledger, context, key, known)


async def update_summary(ledger: AsyncLedger, context: str, key: SessionKey, appended: Sequence[Receipt]) -> None:
    """Stores a summary if one is due after these lines."""
    if not any(not receipt.duplicate and receipt.sequence % _ENTRIES_PER_SUMMARY == 0 for receipt in appended):
        return
    folded = await read_summary(ledger, context, key)
    sequence = (await ledger.put(context, _SUMMARY_KEY, folded._asdict())).sequence
    if sequence == folded.through + 1:
        return
    # Another process may have erased lines that the summary quotes, after they were read.
    between = ledger.get(context, key=ERASURE_KEY, after=folded.through, before=sequence)
    if any([is_erasure_record(entry) async for entry in between]):
        await ledger.erase_value(context, sequence, reason=STALE_SUMMARY_REASON)


async def _fold_after(ledger: AsyncLedger, context: str, key: SessionKey, known: Folded) -> Folded:
    through, data = known
    async with aclosing(ledger.get(context, after=through)) as entries:
        async for entry in entries:
            # The known summary may quote an erased line.
            if known.through > 0 and is_erasure_record(entry):
                return await _fold_after(ledger, context, key, Folded())
            through = entry.sequence
            if is_line(entry) and (line := await read_line(ledger, entry)) is not None:
                previous: SessionSummaryEntry = {"session_id": key["session_id"], "mtime": 0, "data": data or {}}
                data = fold_session_summary(previous, key, [line])["data"]
    return Folded(through, data)
