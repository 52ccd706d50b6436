"""The filters that the comparison with PostgresStore leaves out."""

from datetime import date, datetime
from enum import Enum
from typing import Any
from uuid import UUID

import pytest

from converge_ledger import Ledger
from converge_ledger.langgraph.store import LedgerStore

Colour = Enum("Colour", {"RED": "red"})
NOON = datetime.fromisoformat("2026-02-01T12:00Z")


@pytest.mark.parametrize(
    ("condition", "matching", "others"),
    [
        ({"$gt": 9}, [10, 9.5, "10"], [9, "x", None, [10]]),
        ({"$gt": "9"}, [10, "10", "x"], [9, "8", None]),
        ({"$gt": 2**60}, [2**60 + 1], [2**60]),
        ({"$lt": float("inf")}, [1], ["x"]),
        ({"id": {"$ne": 1}}, [{"id": 2, "name": "x"}], [{"id": 1}, {}, 2]),
        ([{"id": 1}], [[{"id": 1, "name": "x"}]], [[{"id": 2}], []]),
        ({"$eq": (1, 2)}, [[1, 2]], [[True, 2]]),
        (
            {"$gt": NOON},
            ["2026-02-01T12:00:00.000001Z", "2026-02-01 13:00:00", "2026-02-01T08:00:00-05:00", "2026-02-02"],
            ["2026-02-01T08:00:00+00:00", "2026-02-01T13:00:00+02:00", "2026-02-01T12:00Z", "2026-02-31", "x", 2e9],
        ),
        ({"$lte": NOON.replace(tzinfo=None)}, ["2026-02-01T08:00:00", "2026-02-01T12:00:00"], ["2026-02-01T12:01", ""]),
        (NOON, ["2026-02-01T12:00:00.000Z", "2026-02-01T13:00:00+01:00"], ["2026-02-01", None]),
        ({"$gte": date(2026, 2, 1)}, ["2026-02-01", "2026-02-01T08:00:00"], ["2026-01-31T23:00:00"]),
        (Colour.RED, ["red"], ["RED"]),
        (UUID(int=1), [str(UUID(int=1))], [1]),
    ],
)
def test_a_condition_finds_its_values(ledger: Ledger, prefix: str, condition: Any, matching: Any, others: Any) -> None:
    store = LedgerStore(ledger, prefix=prefix)
    for key, value in enumerate([{}, *({"f": each} for each in others + matching)]):
        store.put(("a",), str(key), value)
    assert [item.value["f"] for item in store.search((), filter={"f": condition})] == matching[::-1]
