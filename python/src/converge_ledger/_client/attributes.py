"""Lists, sets and removes the operator's own names for the attributes of spans."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .decode import decode

_SERVICE = "/converge.ledger.v1.AttributeService/"


@dataclass(frozen=True, slots=True)
class AttributeName:
    fact: str
    """Such as `user`, `conversation` or `input_tokens`."""
    attribute: str


@dataclass(frozen=True, slots=True)
class ServiceAttributes:
    service: str
    prefix: str
    """Empty if the names apply under any prefix."""
    names: list[AttributeName]
    needs_regrouping: bool
    """True if stored traces may be in other conversations than the names give."""


@dataclass(frozen=True, slots=True)
class AttributeProposal:
    """Names that would supply what a sender lacks. They are guessed, and apply only once they are set."""

    service: str
    prefix: str
    names: list[AttributeName]
    command: str


@dataclass(frozen=True, slots=True)
class RegroupedTraces:
    traces: int
    unnamed: int
    """Those that name no conversation. Each is listed alone."""
    pointers: int
    gaps: list[str]


async def list_attributes(transport: Transport) -> list[ServiceAttributes]:
    answer = await transport.call(_SERVICE + "ListAttributes", {})
    return [decode(ServiceAttributes, each) for each in answer.get("services", ())]


async def set_attributes(
    transport: Transport, service: str, prefix: str | None, names: Mapping[str, str]
) -> ServiceAttributes:
    given = [{"fact": fact, "attribute": checked_text(fact, name)} for fact, name in names.items()]
    answer = await transport.call(_SERVICE + "SetAttributes", {**_target_of(service, prefix), "names": given})
    return decode(ServiceAttributes, answer["service"])


async def remove_attributes(
    transport: Transport, service: str, prefix: str | None, facts: Sequence[str]
) -> list[AttributeName]:
    request = {**_target_of(service, prefix), "facts": [checked_text("facts", fact) for fact in facts]}
    answer = await transport.call(_SERVICE + "RemoveAttributes", request)
    return [decode(AttributeName, each) for each in answer.get("removed", ())]


async def regroup_traces(transport: Transport, service: str, prefix: str | None) -> RegroupedTraces:
    pages: list[RegroupedTraces] = []
    page_token = ""
    while page_token or not pages:
        request = {**_target_of(service, prefix), "pageToken": page_token}
        answer = await transport.call(_SERVICE + "RegroupTraces", request)
        pages.append(decode(RegroupedTraces, answer))
        page_token = answer.get("nextPageToken", "")
    return RegroupedTraces(
        traces=sum(page.traces for page in pages),
        unnamed=sum(page.unnamed for page in pages),
        pointers=sum(page.pointers for page in pages),
        gaps=[gap for page in pages for gap in page.gaps],
    )


def _target_of(service: str, prefix: str | None) -> Message:
    return {"service": checked_text("service", service), "prefix": optional_text("prefix", prefix)}
