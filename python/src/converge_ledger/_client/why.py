"""Walks along the causes or the effects of an entry."""

from binascii import a2b_base64
from collections.abc import Sequence

from .._errors import LedgerError, client_error
from .._wire.protobuf import Message
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Transport
from .arguments import checked_number
from .cause import Cause
from .cause_graph import STATE_NOTES, CauseGraph, LinkedEntry
from .entry import read_erased, time_of

_BOUND_MAX = 10_000
_STATES = {f"LINK_STATE_{state.upper()}": state for state in STATE_NOTES}


async def why(
    transport: Transport, start: Cause, effects: bool, depth: int | None, limit: int | None, *, inferred: bool = False
) -> CauseGraph:
    request = {
        "contextId": start.context,
        "sequence": str(start.sequence),
        "effects": effects,
        "inferred": inferred,
        "depth": 0 if depth is None else checked_number("depth", depth, least=1, most=_BOUND_MAX),
        "limit": 0 if limit is None else checked_number("limit", limit, least=1, most=_BOUND_MAX),
    }
    answer = await transport.call(LEDGER_SERVICE + "WalkCauses", request)
    entries = [_read_linked(each) for each in answer["entries"]]
    if start.content_hash and entries[0].content_hash != start.content_hash:
        fact = f"{str(start)!r} has another hash now, as after a restore"
        raise client_error("FAILED_PRECONDITION", fact, "read the entry again", reason="CAUSE_DIFFERS")
    return CauseGraph(entries, answer.get("gaps", []), effects, answer["depth"], answer["limit"])


async def confirm_causes(transport: Transport, causes: Sequence[Cause]) -> None:
    """Raises if an append with these causes would be refused because of one of them."""
    for cause in causes:
        try:
            await why(transport, cause, effects=False, depth=1, limit=1)
        except LedgerError as error:
            if error.code not in ("NOT_FOUND", "PERMISSION_DENIED") or error.http_status is not None:
                raise
            fact = f"the cause {str(cause)!r} does not exist, or the caller may not read it"
            remedy = "name an entry that was acknowledged, with a token that may read its context"
            refusal = client_error("INVALID_ARGUMENT", fact, remedy, reason="CAUSE_UNKNOWN")
            refusal.field, refusal.value = "causes", str(cause)
            raise refusal from error


def _read_linked(message: Message) -> LinkedEntry:
    return LinkedEntry(
        message["contextId"],
        int(message["sequence"]),
        a2b_base64(message.get("contentHash", "")),
        state=_STATES.get(message.get("state", ""), "unavailable"),
        depth=message.get("depth", 0),
        links=tuple(message.get("links", ())),
        more=message.get("more", False),
        key=message.get("key", ""),
        time=time_of(message.get("messageTimeNs") or message["appendedAtNs"]) if "appendedAtNs" in message else None,
        lamport=int(message.get("lamport", 0)),
        by=message.get("by", ""),
        excerpt=message.get("excerpt", ""),
        erased=read_erased(message["erased"]) if "erased" in message else None,
        inferred=tuple(message.get("inferred", ())),
        role=message.get("role", ""),
        text=message.get("text", ""),
    )
