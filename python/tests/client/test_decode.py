"""Makes dataclasses of messages."""

import re
from dataclasses import fields, is_dataclass
from datetime import UTC, datetime
from typing import Any, get_args, get_type_hints

import pytest

from converge_ledger._client.consumers import Consumer
from converge_ledger._client.contexts import ContextInfo
from converge_ledger._client.conversation_counts import ConversationCounts
from converge_ledger._client.conversations import Transcript, TranscriptMessage
from converge_ledger._client.decode import _source_of, decode
from converge_ledger._client.prices import PriceList
from converge_ledger._client.senders import SenderList
from converge_ledger._client.usage import CallUsage, UsageReport
from support.server import REPOSITORY

PROTO = "".join(path.read_text("utf-8") for path in (REPOSITORY / "proto/converge/ledger/v1").glob("*.proto"))


def types_in(message: str) -> dict[str, str]:
    """Returns the types of a message's fields by their names in JSON."""
    (body,) = re.findall(rf"^message {message} {{\n(.*?)^}}", PROTO, re.MULTILINE | re.DOTALL)
    return {
        re.sub("_(.)", lambda match: match[1].upper(), name): kind
        for kind, name in re.findall(r"(\w+) (\w+) = \d+[; ]", body)
    }


def check_fields(kind: Any, types: dict[str, str]) -> None:
    hints = get_type_hints(kind)
    for field in fields(kind):
        key, *_ = _source_of(field.name, hints[field.name])
        assert key in types, f"{kind.__name__}.{field.name}"
        for inner in filter(is_dataclass, [hints[field.name], *get_args(hints[field.name])]):
            check_fields(inner, types_in(types[key]))


@pytest.mark.parametrize(
    ("kind", "messages"),
    [
        (Consumer, "Consumer"),
        (ContextInfo, "ContextInfo"),
        (ConversationCounts, "CountConversationsResponse"),
        (PriceList, "ListPricesResponse"),
        (SenderList, "ListSendersResponse"),
        (Transcript, "ConversationSummary ReadConversationResponse"),
        (UsageReport, "UsageReport"),
    ],
)
def test_every_field_is_in_the_proto(kind: type, messages: str) -> None:
    """A field with any other name would always be empty."""
    check_fields(kind, {key: each for message in messages.split() for key, each in types_in(message).items()})


def test_missing_fields_are_none_or_empty_and_unknown_ones_are_ignored() -> None:
    assert repr(decode(CallUsage, {"ofLaterVersion": 1})) == (
        "CallUsage(name='', calls=0, failures=0, durations=None, spend=Spend(total=None, estimated=0.0, calls=0, "
        "estimated_calls=0, unpriced_calls=0, list_date=''), tokens=None)"
    )
    assert decode(TranscriptMessage, {}).parts is not decode(TranscriptMessage, {}).parts


def test_values_get_the_types_of_their_fields() -> None:
    message = decode(TranscriptMessage, {"sequence": str(2**60), "timeNs": "1000000000", "durationMs": 0})
    assert (message.sequence, repr(message.duration_ms)) == (2**60, "0.0")
    assert message.time == datetime(1970, 1, 1, 0, 0, 1, tzinfo=UTC)
