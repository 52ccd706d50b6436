"""What the store does beyond InMemoryStore."""

import asyncio
import dataclasses
import json
from collections.abc import Callable, Iterable
from typing import Any

import pytest
from langgraph.store.base import Item, PutOp, SearchItem, SearchOp

from converge_ledger import AsyncLedger, Ledger, LedgerError, NewEntry, PendingNode
from converge_ledger.langgraph.store import LedgerStore
from store.letters import embed_letters
from support.server import REPOSITORY

LAYOUT = json.loads((REPOSITORY / "test/vectors/store-layout.json").read_text(encoding="utf-8"))


@pytest.fixture
def store(ledger: Ledger, prefix: str) -> LedgerStore:
    return LedgerStore(ledger, prefix=prefix)


def keys_of(items: Iterable[Item]) -> list[str]:
    return [item.key for item in items]


def matches_of(items: Iterable[SearchItem]) -> list[str]:
    return [item.key for item in items if item.score is not None]


def kept_keys(ledger: Ledger, context: str) -> list[str]:
    """Returns the keys of the entries that are neither erased nor records of an erasure."""
    return [entry.key for entry in ledger.get(context) if entry.key not in ("", "converge-ledger/erasure")]


def own_metadata(metadata: Any) -> dict[str, str]:
    return {name: text for name, text in metadata.items() if name != "version" and "/" not in name}


def store_with_search(url: str, prefix: str, change: Callable[[Any, dict[str, Any]], Any]) -> LedgerStore:
    """Returns a store whose search results pass through `change`."""

    class Changed(AsyncLedger):
        async def search(self, *arguments: Any, **options: Any) -> Any:
            return change(await super().search(*arguments, **options), options)

    return LedgerStore(Changed(url), prefix=prefix, index_wait=0)


@pytest.mark.parametrize("case", LAYOUT["items"], ids=lambda case: case["context"])
def test_entries_have_the_layout_of_the_javascript_store(ledger: Ledger, prefix: str, case: Any) -> None:
    store = LedgerStore(ledger, prefix=prefix, index={"embed": embed_letters} if case["embeds"] else None)
    namespace = tuple(case["namespace"])
    store.put(namespace, case["key"], case["value"], case["index"])
    assert case["entries"] == [
        {"key": entry.key, "payload": entry.json(), "metadata": own_metadata(entry.metadata)}
        for entry in ledger.get(prefix + case["context"])
    ]
    [item] = store.search(namespace)
    assert (item.namespace, item.key, item.value) == (namespace, case["key"], case["value"])


async def test_created_at_stays_over_updates_by_two_writers(
    store: LedgerStore, ledger: Ledger, url: str, prefix: str
) -> None:
    other = LedgerStore(url, prefix=prefix)
    store.put(("a",), "k", {"n": 0})
    first = store.get(("a",), "k")
    await asyncio.gather(
        *(other.aput(("a",), "k", {"n": n}) for n in (1, 2, 3)),
        *(asyncio.to_thread(store.put, ("a",), "k", {"n": n}) for n in (4, 5, 6)),
    )
    [newest] = ledger.last(store.context_of(("a",)), limit=1)
    [item] = await other.asearch(("a",))
    assert (item.value, item.created_at) == (newest.json(), first.updated_at)
    assert item.updated_at > item.created_at
    await other.adelete(("a",), "k")
    store.put(("a",), "k", {})
    assert store.get(("a",), "k").created_at > item.updated_at


def test_a_query_finds_the_words_of_current_versions(store: LedgerStore) -> None:
    user = ("u", "7")
    store.put(user, "all", {"text": "bought a red bicycle", "place": "Oslo"})
    store.put(user, "path", {"text": "a bicycle, or a bicycle bell", "place": "Oslo"}, ["text"])
    store.put(user, "hidden", {"text": "bicycle"}, False)
    store.put(("u", "77"), "neighbour", {"text": "bicycle"})
    assert keys_of(store.search(user, query="bicycles")) == ["path", "all", "hidden"]
    assert keys_of(store.search(user, query="bicycles", offset=1)) == ["all", "hidden"]
    assert keys_of(store.search((), query="bell", filter={"place": "Oslo"})) == ["path", "all"]
    for query, keys in {
        "oslo": ["all"],
        'What did I buy in "the old town"?': ["all"],
        "indexed item version json": [],
        " ": [],
        "bell \ud800 " + " ".join(f"w{at}" for at in range(300)): ["path"],
        " ".join(f"w{at}" for at in range(300)) + " bell": ["path"],
        ",".join(f"w{at}" for at in range(3000)) + ",bell": ["path"],
        "".join(map(chr, range(0x4E00, 0x6000))) + "bell": ["path"],
    }.items():
        assert matches_of(store.search((), query=query)) == keys
    store.put(user, "all", {"text": "sold the kayak"})
    store.put(user, "path", {"text": "bell"}, False)
    assert matches_of(store.search((), query="bicycle bell")) == ["neighbour"]


def test_an_update_leaves_no_old_vector_behind(ledger: Ledger, prefix: str) -> None:
    index: Any = {"embed": embed_letters, "fields": ["text", "copy"]}
    store = LedgerStore(ledger, prefix=prefix, index=index)
    for key, text in {"k": "aaa", "l": "abb", "zeros": "zz"}.items():
        store.put(("a",), key, {"text": text, "copy": text})
    store.put(("a",), "k", {"text": "aaa"}, False)
    scored = [(item.key, item.score is not None) for item in store.search(("a",), query="a")]
    assert scored == [("l", True), ("k", False), ("zeros", False)]
    assert keys_of(store.search(("a",), query="a", offset=2)) == ["zeros"]
    other = LedgerStore(ledger, prefix=prefix, index=index, vector_model="other")
    assert [item.score for item in other.search(("a",), query="a")] == [None] * 3


def test_many_superseded_versions_hide_no_other_item(store: LedgerStore, ledger: Ledger) -> None:
    context = store.context_of(("a",))
    store.put(("a",), "old", {"text": "a bicycle"})
    store.put(("a",), "busy", {"text": "bicycle bicycle"})
    [last] = ledger.last(context, limit=1)
    copies = [NewEntry("busy", last.payload, {**own_metadata(last.metadata), "version": f"v{at}"}) for at in range(420)]
    ledger.put_batch(context, copies)
    store.put(("a",), "busy", {"text": "a kayak"})
    assert keys_of(store.search(("a",), query="bicycle")) == ["old", "busy"]
    assert keys_of(store.search(("a",))) == ["busy", "old"]
    store.delete(("a",), "busy")
    assert kept_keys(ledger, context) == ["old"]


def test_an_incomplete_index_gives_the_same_answer_or_an_error(store: LedgerStore, url: str, prefix: str) -> None:
    store.batch(PutOp(("a", str(n % 3)), str(n), {"n": n, "text": "bell " * (1 + n % 7)}) for n in range(112))
    store.put(("a", "0"), "6", {"n": 6, "text": "kayak"})
    LedgerStore(url, prefix=prefix, erase=False).delete(("a", "1"), "109")

    def cut(result: Any, _options: Any) -> Any:
        return dataclasses.replace(result, hits=[], gaps=["the index lags"], next_page_token="")

    def answer(asked: LedgerStore, query: str | None) -> list[dict[str, Any]]:
        return [
            item.dict() for item in asked.search(("a",), query=query, filter={"n": {"$gte": 5}}, offset=3, limit=100)
        ]

    lagging = store_with_search(url, prefix, cut)
    newest = answer(store, None)
    assert len(newest) == 100
    assert answer(lagging, None) == newest
    limited = store_with_search(
        url, prefix, lambda result, options: result if "meta.version" in options["where"] else cut(result, options)
    )
    assert answer(limited, "bell") == answer(store, "bell")
    with pytest.raises(LedgerError, match=r"would miss items \(the index lags\)") as raised:
        answer(lagging, "bell")
    assert (raised.value.reason, raised.value.transient) == ("SEARCH_INCOMPLETE", True)


@pytest.mark.parametrize("options", [{"query": "bell"}, {"filter": {"text": "bell"}}])
async def test_an_item_that_is_updated_during_a_search_is_found(
    store: LedgerStore, url: str, prefix: str, options: Any
) -> None:
    store.put(("a",), "k", {"text": "bell", "n": 0})
    overtaken = store_with_search(
        url, prefix, lambda result, _: store.put(("a",), "k", {"text": "bell", "n": 1}) or result
    )
    assert [item.value["n"] for item in await overtaken.asearch(("a",), **options)] == [1]


def test_a_deletion_erases_all_and_an_emptied_namespace_is_not_listed(
    store: LedgerStore, ledger: Ledger, prefix: str
) -> None:
    for key in "klklklkl":
        store.put(("a", "b"), key, {"text": "t"}, ["text"])
    store.put(("c",), "k", {})
    store.delete(("a", "b"), "k")
    assert kept_keys(ledger, store.context_of(("a", "b"))) == ["l"] * 8
    assert store.list_namespaces() == [("a", "b"), ("c",)]
    store.delete(("a", "b"), "l")
    assert store.list_namespaces(max_depth=1, limit=1) == [("c",)]
    store.delete(("never",), "k")
    assert list(ledger.list(prefix=f"{prefix}never")) == []


def test_a_deletion_erases_the_texts_of_a_put_that_broke_off(store: LedgerStore, ledger: Ledger) -> None:
    context = store.context_of(("a",))
    store.put(("a",), "k", {"text": "secret"}, ["text"])
    ledger.erase(context, 2)
    store.delete(("a",), "k")
    assert kept_keys(ledger, context) == []


def test_an_unreadable_item_is_named_and_can_be_deleted(store: LedgerStore, ledger: Ledger) -> None:
    for payload in ("{", "[]", "[" * 100_000):
        ledger.append(store.context_of(("a",)), "k", payload, metadata={"kind": "plainitem"})
        with pytest.raises(TypeError, match=r"the item 'k' of .*a/' is no readable JSON object"):
            store.search(())
    store.delete(("a",), "k")
    assert store.search(()) == []


def test_many_namespaces_are_listed_only_as_far_as_needed(
    url: str, prefix: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("converge_ledger.langgraph.store._namespaces._PAGE_CONTEXTS", 3)
    listed: list[str] = []

    class Counting(AsyncLedger):
        async def list(self, *arguments: Any, **options: Any) -> Any:
            async for info in super().list(*arguments, **options):
                listed.append(info.context)
                yield info

    store = LedgerStore(Counting(url), prefix=prefix)
    namespaces = [("a",), *(("b", letter) for letter in "cdefghijkz"), ("b0",), ("c", "x")]
    store.batch(PutOp(namespace, "k", {}) for namespace in namespaces)
    assert (store.list_namespaces(limit=2), len(listed)) == (namespaces[:2], 3)
    assert (store.list_namespaces(max_depth=1), len(listed)) == ([("a",), ("b",), ("b0",), ("c",)], 3 + 5)
    assert store.list_namespaces(max_depth=0) == [()]
    assert store.list_namespaces(suffix=("x",)) == [("c", "x")]
    store.batch(PutOp(namespace, "k", None) for namespace in namespaces[1:4])
    assert store.list_namespaces(offset=1) == store.list_namespaces(offset=1, max_depth=2) == namespaces[4:]
    assert store.list_namespaces(max_depth=1, limit=2) == [("a",), ("b",)]


def test_foreign_entries_and_contexts_are_ignored_and_kept(store: LedgerStore, ledger: Ledger, prefix: str) -> None:
    store.put(("a",), "k", {"text": "bell"})
    for context in ("a/", "a/x", "b/"):
        ledger.append(prefix + context, "k", "bell")
    assert store.get(("a",), "k").value == {"text": "bell"}
    assert keys_of(store.search((), query="bell")) == keys_of(store.search(())) == ["k"]
    assert store.list_namespaces() == [("a",)]
    store.delete(("a",), "k")
    assert kept_keys(ledger, f"{prefix}a/") == ["k"]


def test_a_value_over_4_mib_is_found_by_its_last_word_and_erased(store: LedgerStore, ledger: Ledger) -> None:
    value = {"topic": "x", "text": "-" * 4_300_000 + " \ud800 zebra"}
    store.put(("a",), "big", value)
    assert [item.value == value for item in store.search(("a",), query="zebra", filter={"topic": "x"})] == [True]
    store.delete(("a",), "big")
    assert kept_keys(ledger, store.context_of(("a",))) == []


@pytest.mark.parametrize(
    ("bad", "message"),
    [
        (PutOp(("a",) * 600, "k", {}), "more than 1024: use fewer or shorter labels"),
        (PutOp(("a.b",), "k", {}), "without periods"),
        (PutOp((), "k", {}), "the namespace is empty"),
        (PutOp(("a",), "k" * 8193, {}), "more than 8192"),
        (PutOp(("a",), "k", {"n": [{1}]}), r"value\[.n.\]\[0\] is of type set"),
        (PutOp(("a",), "k", {"n": {1: "a", "1": "b"}}), "one key in JSON"),
        (PutOp(("a",), "k", {"n": float("nan")}), "JSON has no NaN"),
        (PutOp(("a",), "k", "text"), "give a dict"),
        (PutOp(("a",), "k", {}, "text"), "give a list of paths"),
        (PutOp(("a",), "k", {}, ttl="5"), "ttl is '5': give a number of minutes"),
        (PutOp(("a",), "k", {}, ttl=float("nan")), "ttl is nan"),
        (SearchOp("users"), "give a tuple"),
        (SearchOp((), {"n": {"m": {"$regex": "x"}}}), "the operator '.regex'"),
        (SearchOp((), {"n": {"$gt": None}}), "give a number, a text or a date"),
        (SearchOp((), limit=-1), "limit is -1"),
    ],
)
def test_a_mistake_is_refused_before_its_batch_changes_anything(store: LedgerStore, bad: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        store.batch([PutOp(("a",), "good", {}), bad])
    assert store.get(("a",), "good") is None


def test_items_that_do_not_match_follow_those_that_do(store: LedgerStore) -> None:
    store.put(("a",), "indexed", {"text": "bell"})
    store.put(("a",), "hidden", {"text": "bell"}, False)
    for query in ["*", ' "*" ** ', "?", "--", '""', "bel*", "What should I drink?"]:
        found = store.search((), query=query)
        assert [(item.key, item.score) for item in found] == [("hidden", None), ("indexed", None)]
    assert keys_of(store.search((), query="* bell")) == ["indexed", "hidden"]


def test_all_words_of_a_long_query_add_up_and_its_pages_agree(store: LedgerStore) -> None:
    texts = {"both": "first last", "none": "x x", **{str(n): f"{'first' if n % 2 else 'last'} x" for n in range(130)}}
    store.batch(PutOp(("a",), key, {"text": text}) for key, text in texts.items())
    query = " ".join(["first", *("z" * n for n in range(1, 70)), "last"])
    expected = keys_of(store.search(("a",), query=query, limit=200))
    assert (expected[-1], len(set(expected))) == ("none", 132)
    assert [
        key for at in range(0, 132, 33) for key in keys_of(store.search((), query=query, offset=at, limit=33))
    ] == expected
    store.put(("a",), "both", {"text": "first last"})
    store.put(("a",), "newer", {"text": "first x"})
    assert keys_of(store.search(("a",), query=query, limit=1)) == ["both"]


def test_a_copy_has_the_times_of_its_original(store: LedgerStore, ledger: Ledger) -> None:
    imported = {"kind": "plainitem", "time": "2021-01-02T03:04:05.678901234Z"}
    ledger.append(store.context_of(("a",)), "imported", {}, metadata=imported)
    ledger.append(store.context_of(("a",)), "moved", {}, metadata={**imported, "created": "0", "updated": "5000"})
    assert [(item.created_at.isoformat(), item.updated_at.isoformat()) for item in store.search(())] == [
        ("1970-01-01T00:00:00+00:00", "1970-01-01T00:00:00.000005+00:00"),
        ("2021-01-02T03:04:05.678901+00:00", "2021-01-02T03:04:05.678901+00:00"),
    ]
    store.put(("a",), "imported", {})
    item = store.get(("a",), "imported")
    assert (item.created_at.year, item.updated_at.year > 2021) == (2021, True)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"ttl": {"default_tll": 5}}, "did you mean default_ttl"),
        ({"index": {"feilds": ["text"]}}, "did you mean fields"),
        ({"index": {"text_fields": 5}}, "give a list of paths"),
        ({"index": {"distance_type": "l2"}}, "only 'cosine'"),
    ],
)
def test_a_setting_that_would_be_ignored_is_refused(url: str, options: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        LedgerStore(url, **options)


@pytest.mark.parametrize("bad", ["shop1", ""])
def test_a_prefix_without_a_final_slash_is_refused(url: str, bad: str) -> None:
    with pytest.raises(ValueError, match=f"prefix is '{bad}': end it with a slash"):
        LedgerStore(url, prefix=bad)


def test_a_pending_erasure_is_raised_after_all_versions_are_erased(
    store: LedgerStore, ledger: Ledger, url: str, prefix: str
) -> None:
    class Unconfirmed(AsyncLedger):
        async def erase(self, *arguments: Any, **options: Any) -> Any:
            erasure = await super().erase(*arguments, **options)
            return dataclasses.replace(erasure, pending=[PendingNode("n-1", "no answer")])

    for key in "klklkl":
        store.put(("a",), key, {"text": "secret"})
    store.put(("b",), "k", {})
    with pytest.raises(LedgerError, match=r"not confirmed for .* on n-1") as raised:
        LedgerStore(Unconfirmed(url), prefix=prefix).batch(
            PutOp((label,), key, None) for label, key in ("ak", "al", "bk")
        )
    assert (raised.value.reason, raised.value.transient) == ("ERASURE_PENDING", True)
    assert [entry.metadata["kind"] for entry in ledger.scan(prefix=prefix) if entry.key in ("k", "l")] == [
        "deleteditem"
    ] * 2
    store.delete(("a",), "k")
    assert kept_keys(ledger, store.context_of(("a",))) == ["l"]
