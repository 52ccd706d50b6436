"""Appends, reads, lists and erasure."""

import inspect
import json
import math
import pickle
from datetime import UTC, datetime, timedelta

import pytest

from converge_ledger import AsyncLedger, Ledger, LedgerError, NewEntry
from support.server import Server


def test_both_clients_have_the_same_calls() -> None:
    def signatures(kind: type) -> dict[str, object]:
        names = [name for name in vars(kind) if name == "__init__" or not name.startswith("_")]
        return {name: inspect.signature(getattr(kind, name)) for name in names}

    assert signatures(Ledger) == signatures(AsyncLedger)


@pytest.mark.parametrize("value", [{"city": "Tromsø 🌍"}, [1, None], 2**70, 1.5, True, None, {"half": "\ud83d"}])
def test_json_comes_back_equal(ledger: Ledger, prefix: str, value: object) -> None:
    ledger.append(prefix, "facts", value)
    assert [entry.json() for entry in ledger.get(prefix)] == [value]


def test_the_command_line_reads_what_was_appended(ledger: Ledger, server: Server, prefix: str) -> None:
    receipt = ledger.append(prefix, "ключ", {"city": "Tromsø"}, metadata={"run": "7"}, received_lamport=40)
    [entry] = ledger.last(prefix)
    assert (entry.key, entry.payload, entry.metadata) == ("ключ", '{"city":"Tromsø"}'.encode(), {"run": "7"})
    assert (entry.id, entry.content_hash, entry.time) == (receipt.id, receipt.content_hash, receipt.time)
    assert (entry.lamport, receipt.copies) == (41, 1)
    assert abs(entry.time - datetime.now(UTC)) < timedelta(minutes=5)
    assert "Tromsø" in server.run("get", prefix)


def test_text_and_bytes_are_stored_as_they_are(ledger: Ledger, prefix: str) -> None:
    ledger.append_batch(prefix, [NewEntry("k", "plain"), NewEntry("k", b"\xff\x00"), NewEntry("k", "")])
    text, binary, empty = ledger.get(prefix)
    assert (text.text(), binary.payload, empty.payload) == ("plain", b"\xff\x00", b"")
    with pytest.raises(ValueError, match="entry 1 is not JSON"):
        text.json()
    with pytest.raises(ValueError, match="entry 2 is not text"):
        binary.text()


def test_an_idempotency_key_adds_one_entry(ledger: Ledger, prefix: str) -> None:
    receipts = [ledger.append(prefix, "orders", {"paid": True}, idempotency_key="order-17") for _ in range(2)]
    assert [(each.sequence, each.duplicate) for each in receipts] == [(1, False), (1, True)]
    with pytest.raises(LedgerError) as caught:
        ledger.append(prefix, "orders", {"paid": False}, idempotency_key="order-17")
    assert (caught.value.code, caught.value.reason) == ("ALREADY_EXISTS", "IDEMPOTENCY_KEY_REUSED")


def test_a_batch_is_all_or_none(ledger: Ledger, prefix: str) -> None:
    with pytest.raises(LedgerError, match="key is missing"):
        ledger.append_batch(prefix, [NewEntry("k", 1), NewEntry("", 2)])
    assert ledger.append_batch(prefix, []) == ledger.last(prefix) == []


def test_ranges(ledger: Ledger, prefix: str) -> None:
    ledger.append_batch(prefix, [NewEntry("odd" if number % 2 else "even", number) for number in range(1, 21)])

    def read(**options: object) -> list[int]:
        return [entry.sequence for entry in ledger.get(prefix, **options)]

    assert read(after=3, before=7) == [4, 5, 6]
    assert read(key="even", limit=2, any_replica=True) == [2, 4]
    assert read(key="odd", newest_first=True, after=14) == [19, 17, 15]
    assert read(limit=0) == read(before=0) == read(before=1) == []
    assert [entry.json() for entry in ledger.last(prefix, limit=3)] == [18, 19, 20]


def test_reads_cross_pages_in_both_directions(ledger: Ledger, prefix: str) -> None:
    ledger.put_batch(prefix, [NewEntry("k", bytes([number]) * 1_500_000) for number in range(5)])
    assert [entry.payload[0] for entry in ledger.get(prefix)] == [0, 1, 2, 3, 4]
    assert [entry.payload[0] for entry in ledger.get(prefix, newest_first=True, limit=4)] == [4, 3, 2, 1]


def test_lists(ledger: Ledger, prefix: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("converge_ledger._client.contexts._PAGE_MAX", 2)
    for name in "cadeb":
        ledger.append(prefix + name, "k", "x")
    ledger.erase(prefix + "e", "all")
    assert [info.context[-1] for info in ledger.list(prefix)] == list("abcd")
    assert [info.context[-1] for info in ledger.list(prefix, start_after=prefix + "b", with_erased=True)] == list("cde")
    assert [info.context[-1] for info in ledger.list_recent(prefix, limit=3)] == list("bda")
    assert (ledger.describe(prefix + "a").bytes, ledger.describe(prefix + "e").whole_erasure_sequence) == (2, 2)


def test_erase(ledger: Ledger, prefix: str) -> None:
    ledger.append_batch(prefix, [NewEntry("k", number) for number in range(5)])
    assert ledger.erase(prefix, 1, reason="request 7").record_sequence == 6
    assert ledger.erase(prefix, range(3, 5)).sequences == range(3, 5)
    entries = list(ledger.get(prefix, limit=5))
    assert [entry.sequence for entry in entries if entry.erased is None] == [2, 5]
    assert (entries[0].erased.reason, entries[0].erased.record_sequence) == ("request 7", 6)
    with pytest.raises(ValueError, match="was erased"):
        entries[0].json()


@pytest.mark.parametrize("entries", [None, 0, True, "", "1", range(0), range(3), range(1, 9, 2), [1]])
def test_a_slip_erases_nothing(ledger: Ledger, prefix: str, entries: object) -> None:
    ledger.append(prefix, "k", "stays")
    with pytest.raises(ValueError, match="to erase"):
        ledger.erase(prefix, entries)
    assert [entry.text() for entry in ledger.get(prefix)] == ["stays"]


@pytest.mark.parametrize(
    ("arguments", "error", "text"),
    [
        ({"value": {1, 2}}, TypeError, "value is of type set.*give a list"),
        ({"value": math.nan}, ValueError, "no NaN"),
        ({"value": "a\ud800"}, ValueError, "lone surrogate at index 1"),
        ({"context": 7}, TypeError, "context is of type int"),
        ({"key": None}, TypeError, "key is of type NoneType"),
        ({"metadata": {"run": 7}}, TypeError, "metadata 'run' is of type int"),
        ({"min_copies": -1}, ValueError, "min_copies is -1"),
        (
            {"value": bytes(2**22 + 1)},
            LedgerError,
            "4194305 bytes, the limit is 4194304; store a larger value with put",
        ),
    ],
)
def test_bad_arguments_are_named(ledger: Ledger, prefix: str, arguments: dict, error: type, text: str) -> None:
    with pytest.raises(error, match=text):
        ledger.append(**{"context": prefix, "key": "k", "value": "v", **arguments})


def test_an_error_has_the_servers_facts_and_crosses_processes(ledger: Ledger, prefix: str) -> None:
    with pytest.raises(LedgerError) as caught:
        ledger.append(prefix, "k" * 1025, "v")
    error = pickle.loads(pickle.dumps(caught.value))
    facts = (error.code, error.reason, error.field, error.value, error.limit, error.transient)
    assert facts == ("INVALID_ARGUMENT", "KEY_TOO_LONG", "key", "1025", "1024", False)
    assert str(error).endswith(error.remedy)


def test_a_large_batch_is_refused_before_it_is_sent(prefix: str, ledger: Ledger) -> None:
    with pytest.raises(LedgerError, match="put_batch") as caught:
        ledger.append_batch(prefix, [NewEntry("k", json.dumps("x" * 3_000_000))] * 3)
    assert (caught.value.code, caught.value.reason) == ("RESOURCE_EXHAUSTED", "BATCH_TOO_LARGE")
