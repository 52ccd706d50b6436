"""A call does all that its arguments say, or raises."""

import inspect
import re
from collections.abc import Callable
from typing import Any

import pytest

from converge_ledger import AsyncLedger, Ledger, LedgerError
from converge_ledger._wire.transport import Transport


@pytest.fixture
def answers(monkeypatch: pytest.MonkeyPatch) -> list[dict[str, Any]]:
    """What the server answers to the next calls. Any further call fails."""
    pages: list[dict[str, Any]] = []

    async def call(*_: object, **__: object) -> dict[str, Any]:
        assert pages, "a call was sent"
        return pages.pop(0)

    monkeypatch.setattr(Transport, "call", call)
    return pages


@pytest.mark.usefixtures("answers")
@pytest.mark.parametrize(
    ("told", "call"),
    [
        ("'user_id'; did you mean user?", lambda ledger: ledger.conversations(user_id="u")),
        ("'userId'; did you mean user?", lambda ledger: ledger.usage(userId="u")),
        ("did you mean idempotency_key?", lambda ledger: ledger.append("c", "k", 1, idempotencyKey="a")),
        ("did you mean prefix?", lambda ledger: ledger.scan(prefx="a")),
        ("did you mean time_zone?", lambda ledger: ledger.count(tz="UTC")),
        ("'colour'; it takes context", lambda ledger: ledger.describe("c", colour=1)),
        ("did you mean url?", lambda _: Ledger(base_url="a")),
        ("user is None", lambda ledger: ledger.conversations(user=None)),
        ("user is None", lambda ledger: ledger.erase_conversation("c", user=None)),
        ("user is of type int", lambda ledger: ledger.count_conversations(user=0)),
        ("agent is empty", lambda ledger: ledger.conversations(agent="")),
        ("source is empty", lambda ledger: ledger.count_conversations(source="")),
        ("changed_file is empty", lambda ledger: ledger.conversations(changed_file="")),
        ("context is empty", lambda ledger: ledger.search(context="")),
        ("key is empty", lambda ledger: ledger.count(key=[])),
        ("where is of type str", lambda ledger: ledger.search(where="")),
        ("failed is of type str", lambda ledger: ledger.conversations(failed="false")),
        ("near is of type NoneType", lambda ledger: ledger.search(near=None)),
        ("on_gap is of type list", lambda ledger: ledger.scan(on_gap=[])),
    ],
)
def test_a_call_is_refused_before_it_is_sent(ledger: Ledger, told: str, call: Callable[[Ledger], object]) -> None:
    with pytest.raises((TypeError, ValueError), match=re.escape(told)):
        call(ledger)


def test_a_checked_method_is_still_a_coroutine_function() -> None:
    assert inspect.iscoroutinefunction(AsyncLedger.append)
    assert not inspect.iscoroutinefunction(Ledger.append)


def test_iterators_run_to_the_end(ledger: Ledger, prefix: str) -> None:
    for number in range(101):
        ledger.append(f"{prefix}{number}", "message", {"role": "user", "content": "Hello"})
    assert len(list(ledger.list_recent(prefix))) == 101
    assert len(list(ledger.conversations(prefix))) == 101
    assert len(list(ledger.conversations(prefix, limit=3))) == 3


@pytest.mark.parametrize(
    ("method", "answer", "option"),
    [
        ("list", {"unanswered": ["n-1"]}, "on_unanswered"),
        ("list_recent", {"unanswered": ["n-1"]}, "on_unanswered"),
        ("conversations", {"gaps": ["node n-1 did not answer"]}, "on_gap"),
    ],
)
def test_a_list_that_lacks_a_nodes_part_raises_unless_the_caller_accepts_that(
    ledger: Ledger, answers: list[dict[str, Any]], method: str, answer: dict[str, Any], option: str
) -> None:
    answers += [answer, answer]
    with pytest.raises(LedgerError, match=f"n-1 did not answer.*{option}") as caught:
        list(getattr(ledger, method)())
    assert caught.value.reason == "SCAN_INCOMPLETE"
    told: list[object] = []
    assert list(getattr(ledger, method)(**{option: told.append})) == []
    assert len(told) == 1
