"""Search, scan and count."""

from datetime import date, datetime, timedelta, timezone
from decimal import Decimal

import pytest

from converge_ledger import Ledger, NewEntry, vector_metadata
from support.fake_peer import fake_peer, message, stream


@pytest.fixture
def filled(ledger: Ledger, prefix: str) -> Ledger:
    first = [NewEntry("note", {"text": "the invoice is late", "cost": 0.1, "paid": False}), NewEntry("tool", "a call")]
    ledger.append_batch(prefix + "a", first)
    metadata = {"run": "7", **vector_metadata([0.0, 1.0], "model")}
    ledger.append(prefix + "b", "note", {"text": "invoices were sent", "cost": 0.2, "size": 2.0}, metadata=metadata)
    return ledger


def test_search(filled: Ledger, prefix: str) -> None:
    def found(*text: str, **options: object) -> list[str]:
        return [hit.context[-1] for hit in filled.search(*text, prefix=prefix, near=False, **options)]

    assert sorted(found("invoice")) == ["a", "b"]
    assert found("invoice", where={"meta.run": "7"}) == found(where={"json.size": 2.0}) == ["b"]
    assert found(where={"json.paid": False}) == found(key=["tool", "other"]) == ["a"]
    assert found(where={"json.cost": {">": 0.1, "<=": 0.2}}) == found(where={"json.cost": {"!<": 0.2, ">": 0}}) == ["b"]
    assert found(vector=[0.1, 0.9], vector_model="model") == ["b"]
    assert found(until=timedelta(hours=1)) == found(until="1h") == []
    assert found(since=filled.last(prefix + "b")[0].time) == ["b"]
    [hit] = filled.search("late", context=prefix + "a", around=1, limit=1)
    assert ("late" in hit.excerpt, hit.entry.json()["cost"], hit.after[0].entry.text()) == (True, 0.1, "a call")


def test_bounds_of_comparisons(filled: Ledger, prefix: str) -> None:
    filled.append(prefix + "c", "task", {"due": "2026-12-24T18:30:00.000Z"})
    moment = datetime(2026, 12, 24, 19, 30, tzinfo=timezone(timedelta(hours=1)))
    assert len(filled.search(prefix=prefix, where={"json.due": {"<": date(2027, 1, 1), "<=": moment}})) == 1
    assert len(filled.search(prefix=prefix, where={"json.due": {"<": moment}})) == 0


def test_search_for_current_versions(filled: Ledger, prefix: str) -> None:
    filled.append(prefix + "a", "note", "paid", causes=[f"{prefix}a@1"], metadata={"correction": "retires"})
    hits = filled.search("late", prefix=prefix, current=True)
    assert [(hit.replaced_by, hit.retired) for hit in hits] == [(None, False), (f"{prefix}a@3", True)]


def test_search_by_conversation(ledger: Ledger, prefix: str) -> None:
    for chat in ("1", "2"):
        for text in ("Where is my kettle?", "The kettle, please."):
            ledger.append(prefix + chat, "message", {"role": "user", "content": text, "user_id": f"customer-{chat}"})
    assert [hit.conversation for hit in ledger.search("kettle", conversation=prefix + "1")] == [prefix + "1"] * 2
    [hit] = ledger.search("kettle", prefix=prefix, user="customer-2", group_by="conversation")
    assert (hit.conversation, hit.title, hit.user) == (prefix + "2", "Where is my kettle?", "customer-2")
    with pytest.raises(ValueError, match="user is empty"):
        ledger.search("kettle", user="")


def test_search_in_pages(filled: Ledger, prefix: str) -> None:
    first = filled.search(prefix=prefix, limit=2)
    second = filled.search(prefix=prefix, limit=2, page_token=first.next_page_token)
    assert (len(first), len(second), first.complete) == (2, 1, True)


def test_latest(filled: Ledger, prefix: str) -> None:
    filled.append(prefix + "a", "note", {"cost": 0.3})
    first = filled.latest(prefix=prefix, newest_first=True, limit=1, offset=1, payloads=False)
    rest = filled.latest(prefix=prefix, newest_first=True, page_token=first.next_page_token)
    assert [(entry.key, entry.payload) for entry in first.entries + rest.entries] == [
        ("note", b""),
        ("tool", b"a call"),
    ]
    assert filled.latest(prefix=prefix, where={"json.cost": 0.1}).entries == []
    assert [entry.sequence for entry in filled.latest(prefix=prefix, among={"json.cost": 0.1}).entries] == [1]


def test_scan_and_count(filled: Ledger, prefix: str) -> None:
    assert [(entry.context[-1], entry.key) for entry in filled.scan(prefix=prefix, key="note")] == [
        ("a", "note"),
        ("b", "note"),
    ]
    counts = filled.count(prefix=prefix, group_by="meta.run", sum="json.cost")
    assert (counts.count, counts.sums) == (3, {"json.cost": Decimal("0.3")})
    assert [(each.group, each.count) for each in counts.groups] == [({"meta.run": "7"}, 1), ({"meta.run": None}, 2)]


def test_percentiles_and_top_groups(filled: Ledger, prefix: str) -> None:
    counts = filled.count(prefix=prefix, group_by="meta.run", median="json.cost", p95=["json.cost", "json.no"], top=2)
    assert (counts.median, counts.p95) == ({"json.cost": 0.15}, {"json.cost": 0.195, "json.no": None})
    assert [each.count for each in counts.groups] == [2, 1]


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({"since": datetime(2026, 1, 1)}, "without a zone"),
        ({"since": "lately"}, "write 30m"),
        ({"prefx": "a"}, "unexpected keyword argument 'prefx'"),
        ({"limit": 0}, "from 1 to 100"),
        ({"vector": [[1.0]], "vector_model": "m"}, "no list of finite numbers"),
        ({"vector": [1.0]}, "no model"),
        ({"where": {"json.a": {"b": 1}}}, "of type dict"),
        ({"where": {"json.a": {"<": float("inf")}}}, "no finite bound"),
        ({"where": {"json.a": {"<": datetime(2026, 1, 1)}}}, "without a zone"),
        ({"where": "json.a>5"}, "give a dict"),
    ],
)
def test_bad_selections_are_named(ledger: Ledger, options: dict, text: str) -> None:
    with pytest.raises((ValueError, TypeError), match=text):
        ledger.search("word", **options)


def test_the_parts_of_a_count_are_added_exactly() -> None:
    def part(total: str, *names: str) -> dict:
        totals = {"count": "1", "sums": [{"sum": total, "values": "1"}]}
        groups = [{"values": [{"text": name}], "totals": totals} for name in names]
        return {"totals": totals, "groups": groups, "gaps": ["node 2"]}

    pages = iter([{**part("1" + "0" * 40, "b"), "nextPageToken": "more"}, part("0.5", "a", "b")])
    gaps: list[str] = []
    with fake_peer(lambda request: message(next(pages))) as peer:
        counts = Ledger(peer.url).count(group_by="key", sum="json.n", on_gap=gaps.append)
    assert (str(counts.sums["json.n"]), gaps) == ("1" + "0" * 40 + ".5", ["node 2"])
    assert [(each.group["key"], each.count) for each in counts.groups] == [("a", 1), ("b", 2)]
    assert peer.requests[1].json()["pageToken"] == "more"


def test_a_scan_that_breaks_off_continues_at_its_token() -> None:
    def answer(sequence: int) -> dict:
        return {"entries": [{"contextId": "c", "entry": {"sequence": str(sequence)}}], "resumeToken": f"t{sequence}"}

    streams = iter([stream(answer(1), answer(2)), stream(answer(3), end={})])
    with fake_peer(lambda request: next(streams)) as peer:
        assert [entry.sequence for entry in Ledger(peer.url).scan()] == [1, 2, 3]
    assert [request.json()["resumeToken"] for request in peer.requests] == ["", "t2"]
