from converge_ledger import Ledger
from converge_ledger.langgraph.store import LedgerStore
from support.found import excerpts


def test_search_shows_an_item_once_and_a_query_finds_all_its_words(ledger: Ledger, prefix: str) -> None:
    store = LedgerStore(ledger, prefix=prefix)
    for key in ("first", "second"):
        store.put(("notes",), key, {"text": "a red bicycle"}, index=["text"])
    store.put(("notes",), "my job", {"role": "captain", "content": "at sea"})
    store.put(("notes",), "gone", {"text": "a kayak"})
    store.delete(("notes",), "gone")

    assert excerpts(ledger, prefix, "bicycle") == ["a red bicycle"] * 2
    assert excerpts(ledger, prefix, "indexeditem indexedtext plainitem deleteditem") == []
    assert {item.key for item in store.search(("notes",), query="bicycle") if item.score} == {"first", "second"}
    for query in ("captain", "job"):
        assert [item.key for item in store.search(("notes",), query=query) if item.score] == ["my job"]
