"""Gets the files of a person's copy."""

import base64
import re
from collections.abc import Callable
from contextlib import aclosing
from dataclasses import dataclass

from .._errors import LedgerError, client_error
from .._runtime import resolved
from .._wire.connection import Patience
from .._wire.protobuf import Message
from .._wire.transport import Transport, encode_request
from .erasure_report import StayingContext

_EXPORT = "/converge.ledger.v1.ErasureService/ExportUser"
_SAFE_PATH = re.compile(r"([a-z\d][a-z\d-]{0,99}/)?[a-z\d][a-z\d-]{0,99}\.[a-z\d]{1,8}", re.ASCII | re.IGNORECASE)
_WINDOWS_DEVICE = re.compile(r"(^|/)(con|prn|aux|nul|com\d|lpt\d)[./]", re.IGNORECASE)

WriteFile = Callable[[str, bytes], object]


@dataclass(frozen=True, slots=True)
class ExportReport:
    """For the operator. Unlike the files, it may name other people's contexts."""

    complete: bool
    """True if there are no gaps. See also `doubtful`."""
    conversations: int
    group_chats: list[str]
    """The conversations that also have other people's messages."""
    items: int
    """Items in stores, memories, and values of state."""
    records: int
    """Log records and spans beside the conversations."""
    gaps: list[str]
    """Why data of the user may be missing."""
    doubtful: list[StayingContext]
    """Contexts that are left out, although they may be about the person."""
    applications: list[str]
    notices: list[str]


class IncompleteExportError(LedgerError):
    """All files were written, but the copy has gaps."""

    report: ExportReport


async def export_user(transport: Transport, request: Message, write: WriteFile) -> ExportReport:
    if not callable(write):
        raise TypeError(f"write is of type {type(write).__name__}: give a function, such as ZipFile.writestr")
    call = _Call(transport, request, write)
    result = await transport.policy.run(call.attempt, len(transport.settings.servers))
    if isinstance(result, LedgerError):
        raise result
    if not result.complete:
        raise _incomplete_error(result)
    return result


class _Call:
    def __init__(self, transport: Transport, request: Message, write: WriteFile) -> None:
        self._transport = transport
        self._body = encode_request(_EXPORT, request)
        self._write = write
        self._written: set[str] = set()

    async def attempt(self, patience: Patience) -> ExportReport | LedgerError:
        """Returns a failure after the first file, because a repetition would write that again."""
        try:
            return await self._read(patience)
        except LedgerError as error:
            if not self._written:
                raise
            return error

    async def _read(self, patience: Patience) -> ExportReport:
        outcome = None
        pieces: list[bytes] = []
        async with aclosing(self._transport.stream(_EXPORT, self._body, patience)) as events:
            async for event in events:
                outcome = event.get("outcome", outcome)
                if piece := event.get("piece"):
                    pieces.append(base64.b64decode(piece.get("data", "")))
                    if piece.get("last"):
                        await resolved(self._write(self._checked_path(piece.get("path", "")), b"".join(pieces)))
                        pieces.clear()
        if outcome is None or pieces:
            raise client_error("UNAVAILABLE", "the answer ended before the export", "repeat it", transient=True)
        return _read_report(outcome)

    def _checked_path(self, path: str) -> str:
        if not _SAFE_PATH.fullmatch(path) or _WINDOWS_DEVICE.search(path) or path.lower() in self._written:
            cause = f"the server has sent the file name {path[:200]!r}, which is unsafe or repeated"
            raise client_error("INTERNAL", cause, "check the address")
        self._written.add(path.lower())
        return path


def _read_report(outcome: Message) -> ExportReport:
    return ExportReport(
        complete=outcome.get("complete", False),
        conversations=outcome.get("conversations", 0),
        group_chats=outcome.get("groupChats", []),
        items=outcome.get("items", 0),
        records=outcome.get("records", 0),
        gaps=outcome.get("gaps", []),
        doubtful=[StayingContext(each["contextId"], each["why"]) for each in outcome.get("doubtful", ())],
        applications=outcome.get("applications", []),
        notices=outcome.get("notices", []),
    )


def _incomplete_error(report: ExportReport) -> IncompleteExportError:
    first, *others = report.gaps or ["the server names no cause"]
    more = f" (and {len(others)} more)" if others else ""
    remedy = "see the gaps in the report"
    message = f"the copy is incomplete: {first}{more}; {remedy}"
    error = IncompleteExportError(message, code="UNAVAILABLE", reason="EXPORT_INCOMPLETE", remedy=remedy)
    error.report = report
    return error
