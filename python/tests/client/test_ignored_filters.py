"""A list is refused if its server is too old for one of its filters."""

import asyncio
from unittest.mock import AsyncMock

import pytest

from converge_ledger import LedgerError, RowsBehind
from converge_ledger._client.conversation_counts import count_conversations
from converge_ledger._client.conversations import _refuse_ignored, list_conversations


@pytest.mark.parametrize(
    ("filters", "revision"),
    [
        ({"user": "u", "sinceNs": "0", "joinTwins": True, "tool": "", "changedFiles": [], "sort": "changed"}, 0),
        ({"tool": "search", "changedFiles": ["a.py"], "sort": "cost", "minTurns": 0}, 1),
        ({"minTurns": 3}, 2),
    ],
)
def test_a_known_or_unused_filter_passes(filters: dict[str, object], revision: int) -> None:
    _refuse_ignored(filters, revision)


@pytest.mark.parametrize(
    ("filters", "revision", "text"),
    [
        ({"tool": "search"}, 0, "tool needs a server newer than 0.4.0"),
        ({"sort": "cost"}, 0, "sort needs a server newer than 0.4.0"),
        ({"changedFiles": ["a.py"]}, 0, "changed_file needs a server newer than 0.4.0"),
        ({"labels": ["release=1.5"]}, 1, "label needs a server newer than 0.5.0"),
        ({"minTurns": 3}, 1, "min_turns needs a server newer than 0.5.0"),
    ],
)
def test_a_later_filter_is_refused(filters: dict[str, object], revision: int, text: str) -> None:
    with pytest.raises(LedgerError, match=text):
        _refuse_ignored(filters, revision)


def test_a_count_asks_for_the_revision_only_with_a_later_filter() -> None:
    transport = AsyncMock()
    transport.call.return_value = {"revision": 1}
    asyncio.run(count_conversations(transport, {"tool": "search"}))
    assert transport.call.await_count == 1
    with pytest.raises(LedgerError, match="min_turns needs a server newer than"):
        asyncio.run(count_conversations(transport, {"minTurns": 3}))


def test_a_poll_works_with_any_server_and_tells_what_is_behind() -> None:
    transport = AsyncMock()
    transport.call.return_value = {"behind": {"changed": 3}}
    gaps: list[str] = []

    async def poll() -> None:
        assert [each async for each in list_conversations(transport, {"allowStale": True}, 20, gaps.append)] == []
        assert (await count_conversations(transport, {"allowStale": True})).behind == RowsBehind(3, 0, "")

    asyncio.run(poll())
    assert gaps == ["the latest entries of 3 of the contexts are not read yet"]
