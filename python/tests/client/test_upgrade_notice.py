"""While a server replaces the rows of an earlier version, lists and counts say so, and do not fail."""

import asyncio
from unittest.mock import AsyncMock

import pytest

from converge_ledger._client.conversation_counts import count_conversations
from converge_ledger._client.conversations import list_conversations

_BEHIND = {"outdated": 2, "notice": "2 conversations are outdated"}


def test_a_list_logs_the_notice_once_and_has_no_gap(caplog: pytest.LogCaptureFixture) -> None:
    transport = AsyncMock()
    page = {"behind": _BEHIND, "conversations": [{"id": "a"}]}
    transport.call.side_effect = [{**page, "nextPageToken": "next"}, page]

    async def listed() -> int:
        return len([each async for each in list_conversations(transport, {}, None, pytest.fail)])

    assert asyncio.run(listed()) == 2
    assert caplog.messages == [_BEHIND["notice"]]


@pytest.mark.parametrize(("answer", "notice"), [({"behind": _BEHIND}, _BEHIND["notice"]), ({}, None)])
def test_a_count_has_the_notice(answer: dict[str, object], notice: str | None) -> None:
    transport = AsyncMock()
    transport.call.return_value = answer
    behind = asyncio.run(count_conversations(transport, {})).behind
    assert (behind and behind.notice) == notice
