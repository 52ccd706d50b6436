"""Values of any size."""

import io
import json
from collections.abc import AsyncIterator

import pytest

from converge_ledger import AsyncLedger, Ledger, LedgerError, NewEntry, part_list_of

LARGE = "é€" * 900_000


def test_a_large_value_comes_back_whole_and_is_erased_with_its_parts(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix, "other", "stays")
    receipt = ledger.put(prefix, "report", {"text": LARGE}, metadata={"content-type": "application/x-report"})
    assert json.loads(ledger.read(prefix, receipt)) == {"text": LARGE}
    _, *parts, listing = ledger.get(prefix)
    assert "".join(part.text() for part in parts).count("€") == 900_000
    assert (part_list_of(listing).parts, part_list_of(listing).type) == (5, "application/x-report")
    ledger.erase_value(prefix, receipt.sequence)
    assert [entry.key for entry in ledger.get(prefix) if not entry.erased] == ["other", "converge-ledger/erasure"]
    with pytest.raises(LedgerError, match="was erased"):
        ledger.read(prefix, receipt)


def test_erase_takes_the_parts_of_a_sequence_and_not_of_a_range(ledger: Ledger, prefix: str) -> None:
    first, second = (ledger.put(prefix, key, LARGE).sequence for key in "ab")
    assert ledger.erase(prefix, first).sequences == range(1, 7)
    ledger.erase(prefix, range(second, second + 1))
    assert [entry.sequence for entry in ledger.get(prefix) if entry.erased] == [*range(1, 7), second]


async def test_every_source_is_cut_at_the_same_places(async_ledger: AsyncLedger, prefix: str) -> None:
    async def chunks() -> AsyncIterator[str]:
        for start in range(0, len(LARGE), 700_001):
            yield LARGE[start : start + 700_001]

    sources = [LARGE, io.BytesIO(LARGE.encode()), iter([LARGE[:5], LARGE[5:].encode()]), chunks()]
    receipts = [await async_ledger.put(prefix, "k", source, idempotency_key="a b/c") for source in sources]
    assert [(each.sequence, each.duplicate) for each in receipts] == [(6, False), (6, True), (6, True), (6, True)]
    await async_ledger.erase(prefix, 2)
    with pytest.raises(LedgerError, match=r"part 2 of entry 6 .* is erased or missing"):
        await async_ledger.read(prefix, 6)


def test_a_small_stream_is_an_ordinary_entry(ledger: Ledger, prefix: str) -> None:
    ledger.put(prefix, "k", io.StringIO("small"))
    assert [(entry.key, entry.text(), part_list_of(entry)) for entry in ledger.get(prefix)] == [("k", "small", None)]


def test_put_batch_has_a_receipt_for_each_value(ledger: Ledger, prefix: str) -> None:
    values = [*(NewEntry("k", number) for number in range(998)), NewEntry("k", LARGE), NewEntry("k", "last")]
    assert [each.sequence for each in ledger.put_batch(prefix, iter(values))] == [*range(1, 999), 1004, 1005]


@pytest.mark.parametrize(
    "wrong",
    [{"key": ""}, {"key": "k" * 1025}, {"metadata": {"converge-ledger/by": "x"}}, {"idempotency_key": "i" * 121}],
)
def test_a_value_that_would_be_refused_leaves_no_parts(ledger: Ledger, prefix: str, wrong: dict) -> None:
    with pytest.raises((ValueError, LedgerError)):
        ledger.put(**{"context": prefix, "key": "k", "value": bytes(10_000_000), **wrong})
    assert ledger.last(prefix) == []


def test_a_forged_list_cannot_erase_other_entries(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix, "facts", "stays")
    kind = {"content-type": "application/vnd.converge-ledger.parts+json"}
    ledger.append(prefix, "k", {"bytes": 5, "parts": 1, "partsKey": "facts"}, metadata=kind)
    with pytest.raises(ValueError, match="names no parts"):
        ledger.erase_value(prefix, 2)
    assert ledger.read(prefix, 1) == b"stays"
    with pytest.raises(LedgerError, match="has no entry 3"):
        ledger.read(prefix, 3)
    assert ledger.erase(prefix, 2).sequences == range(2, 3)
