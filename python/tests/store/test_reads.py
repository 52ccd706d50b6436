"""How much a search fetches, and that it has the same answers from a server without `latest`."""

from collections.abc import Callable
from typing import Any

import pytest
from langgraph.store.base import PutOp

from converge_ledger import AsyncLedger, Ledger, NewEntry
from converge_ledger.langgraph.store import LedgerStore


class Counting(AsyncLedger):
    fetched = 0

    async def latest(self, **options: Any) -> Any:
        page = await super().latest(**options)
        self.fetched += len(page.entries)
        return page

    async def search(self, *arguments: Any, **options: Any) -> Any:
        result = await super().search(*arguments, **options)
        self.fetched += len(result.hits)
        return result

    def scan(self, **options: Any) -> Any:
        raise AssertionError("all versions are read")


def keys_of(store: LedgerStore, **options: Any) -> list[str]:
    return [item.key for item in store.search(("a",), **options)]


def test_pages_fetch_each_item_once_until_one_expires(url: str, prefix: str, advance: Callable[[float], None]) -> None:
    store = LedgerStore(ledger := Counting(url), prefix=prefix)
    store.batch(PutOp(("a",), str(n), {"n": n}, ttl=5 if n == 27 else None) for n in range(30))

    def paged() -> list[int]:
        return [int(key) for at in range(0, 30, 10) for key in keys_of(store, offset=at, refresh_ttl=False)]

    assert (paged(), ledger.fetched) == ([*range(29, -1, -1)], 30)
    assert (keys_of(store, filter={"n": {"$gt": 3, "$lte": 5}}), ledger.fetched) == (["5", "4"], 32)
    advance(6)
    assert paged() == [29, 28, *range(26, -1, -1)]


@pytest.mark.parametrize("options", [{}, {"query": "tea"}, {"filter": {"text": "tea"}}])
def test_old_versions_are_not_fetched(ledger: Ledger, url: str, prefix: str, options: Any) -> None:
    store = LedgerStore(counting := Counting(url), prefix=prefix)
    store.batch(PutOp(("a",), key, {"text": "tea"}) for key in ("drink", "profile"))
    [last] = ledger.last(context := store.context_of(("a",)), limit=1)
    copies = [NewEntry(last.key, last.payload, {**last.metadata, "version": f"v{at}"}) for at in range(200)]
    ledger.put_batch(context, copies)
    assert sorted(keys_of(store, **options)) == ["drink", "profile"]
    assert counting.fetched < 20


def test_a_query_fetches_its_page_and_its_matches_however_many_items_there_are(
    ledger: Ledger, url: str, prefix: str
) -> None:
    store = LedgerStore(counting := Counting(url), prefix=prefix)
    store.batch(PutOp(("a",), key, {"text": text}) for key, text in (("old", "green tea"), ("other", "x")))
    [last] = ledger.last(context := store.context_of(("a",)), limit=1)
    ledger.put_batch(
        context, [NewEntry(str(n), last.payload, {**last.metadata, "version": f"v{n}"}) for n in range(3000)]
    )
    for _ in range(2):
        store.put(("a",), "new", {"text": "tea"})
    assert keys_of(store, query="tea", limit=3) == ["new", "old", "2999"]
    assert keys_of(store, query="tea", offset=2000, limit=2) == ["1001", "1000"]
    assert keys_of(store, query="tea", offset=3001) == ["0", "other"]
    assert counting.fetched < 30


async def test_items_of_one_millisecond_have_one_order_on_every_path(ledger: Ledger, prefix: str) -> None:
    store = LedgerStore(ledger, prefix=prefix)
    await store.abatch(PutOp(("a", str(n)), str(n), {"text": "tea"}) for n in range(59, 19, -1))
    expected = keys_of(store, limit=40)
    assert len(expected) == 40
    for size in (3, 40):
        pages = [keys_of(store, filter={"text": "tea"}, offset=at, limit=size) for at in range(0, 40, size)]
        assert [key for page in pages for key in page] == expected


def test_the_server_rules_out_no_item_that_a_filter_matches(ledger: Ledger, url: str, prefix: str) -> None:
    class Unfiltered(AsyncLedger):
        async def latest(self, **options: Any) -> Any:
            return await super().latest(**{**options, "where": None})

    values = [0, 1, 2.5, 10, "3", "007", " 4", "x", True, False, None, [1], [0, 9], {"n": 1}, '["a", 0]', 2**60]
    LedgerStore(ledger, prefix=prefix).batch(PutOp(("a",), str(at), {"n": n, "n.n": 1}) for at, n in enumerate(values))
    conditions = [1, *({name: 1} for name in ("$ne", "$gt", "$gte", "$lt", "$lte")), {"$gt": 0.5, "$lt": 8}]
    for rules in ("postgres", "in-memory"):
        some, every = (LedgerStore(each, prefix=prefix, filter_rules=rules) for each in (ledger, Unfiltered(url)))
        for wanted in [*({"n": each} for each in conditions), {"n.n": 1}]:
            assert keys_of(some, filter=wanted, limit=20) == keys_of(every, filter=wanted, limit=20) != []


def test_an_item_that_is_updated_between_two_pages_of_the_server_is_found(url: str, prefix: str) -> None:
    class Overtaken(AsyncLedger):
        async def latest(self, **options: Any) -> Any:
            if "since" in options:
                return await super().latest(**options)
            page = await super().latest(**options)
            await store.aput(("a",), page.entries.pop().key, {"n": 1})
            return page

    store = LedgerStore(Overtaken(url), prefix=prefix)
    store.batch(PutOp(("a",), str(n), {}, index=False) for n in range(4))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("converge_ledger.langgraph.store._scan._PAGE_ENTRIES_MAX", 2)
        assert keys_of(store) == ["0", "3", "2", "1"]
