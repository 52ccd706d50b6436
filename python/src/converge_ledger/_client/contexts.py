"""Lists and describes contexts."""

from collections.abc import AsyncGenerator, Callable
from dataclasses import dataclass
from datetime import datetime

from .._errors import incomplete_list
from .._runtime import resolved
from .._wire.protobuf import Message
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Transport
from .arguments import checked_number, checked_prefix, checked_text
from .decode import decode

_PAGE_MAX = 1000

type OnUnanswered = Callable[[list[str]], object]
"""Takes the names of nodes that did not answer. Contexts stored only there are not listed."""


@dataclass(frozen=True, slots=True)
class ContextInfo:
    context: str
    latest_sequence: int
    entry_count: int
    bytes: int
    """Payloads, keys and metadata of all entries."""
    created_at: datetime
    last_appended_at: datetime
    lamport: int
    whole_erasure_sequence: int | None
    """The last record that erased the context as a whole."""


async def describe(transport: Transport, context: str) -> ContextInfo:
    answer = await transport.call(LEDGER_SERVICE + "GetContext", {"contextId": checked_text("context", context)})
    return decode(ContextInfo, answer["context"])


async def list_contexts(
    transport: Transport,
    prefix: str,
    start_after: str,
    limit: int | None,
    with_erased: bool,
    on_unanswered: OnUnanswered | None,
) -> AsyncGenerator[ContextInfo]:
    request = {"startAfter": checked_text("start_after", start_after), "withErased": bool(with_erased)}
    left = _checked_limit(limit)
    while left > 0:
        page = await _page(transport, "ListContexts", request, prefix, left, on_unanswered)
        contexts = [decode(ContextInfo, each) for each in page.get("contexts", ())]
        for info in contexts:
            yield info
        if not contexts or not page.get("more"):
            return
        left -= len(contexts)
        request["startAfter"] = contexts[-1].context


async def list_recent(
    transport: Transport, prefix: str, limit: int | None, on_unanswered: OnUnanswered | None
) -> AsyncGenerator[ContextInfo]:
    request = {"pageToken": ""}
    left = _checked_limit(limit)
    while left > 0:
        page = await _page(transport, "ListRecentContexts", request, prefix, left, on_unanswered)
        for each in page.get("contexts", ()):
            left -= 1
            yield decode(ContextInfo, each)
        if not page.get("nextPageToken"):
            return
        request["pageToken"] = page["nextPageToken"]


def _checked_limit(limit: int | None) -> int:
    return 2**63 if limit is None else checked_number("limit", limit)


async def _page(
    transport: Transport, method: str, request: Message, prefix: str, left: int, on_unanswered: OnUnanswered | None
) -> Message:
    bounds = {"prefix": checked_prefix(prefix), "limit": min(left, _PAGE_MAX)}
    page = await transport.call(LEDGER_SERVICE + method, {**request, **bounds})
    nodes = page.get("unanswered")
    if nodes and on_unanswered is not None:
        await resolved(on_unanswered(nodes))
    elif nodes:
        raise incomplete_list(f"node {', '.join(nodes)} did not answer, so contexts may be missing", "on_unanswered")
    return page
