"""Appends that name their causes, and `why`."""

import asyncio
import dataclasses
import io
from collections.abc import Callable
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from converge_ledger import AsyncLedger, Cause, CauseGraph, Ledger, LedgerError, LinkedEntry, NewEntry
from converge_ledger._client.cause import parse_causes, stored_size
from converge_ledger._wire.schemas import CAUSES_NAME
from support.fake_peer import Response, fake_peer, forward
from support.server import Server

# More than one batch holds, so parts would be stored before the entry with the causes is sent.
LARGE = bytes(9 * 2**20)


def test_every_object_that_stands_for_an_entry_is_a_cause(ledger: Ledger, prefix: str) -> None:
    facts, acts = prefix + "facts@eu", prefix + "acts"
    receipt, _ = ledger.append_batch(facts, [NewEntry("k", "quince"), NewEntry("k", "other")])
    expected = Cause(facts, 1, receipt.content_hash)
    first = ledger.append(acts, "k", 0, causes=[receipt])
    found = ledger.search("quince", context=facts)
    hashed: list[Any] = [
        receipt,
        ledger.last(facts)[0],
        found.hits[0],
        ledger.search("other", context=facts, around=1).hits[0].before[0],
        next(ledger.watch(facts)),
        next(ledger.watch_all(facts)),
        next(ledger.scan(context=facts)),
        ledger.last(acts)[0].causes[0],
        ledger.why(first).entries[1],
    ]
    for cause in [*hashed, f"{facts}@1"]:
        for causes in (cause, [cause], (cause, f"{facts}@1", cause)):
            ledger.append(acts, "k", 0, causes=causes)
            assert ledger.last(acts, limit=1)[0].causes == [expected]
    assert ledger.append(acts, "k", 0, causes=found).lamport > receipt.lamport
    assert len(list(ledger.scan(prefix=prefix, where={"cause": receipt}))) == 32


def test_the_hash_of_a_cause_is_checked(ledger: Ledger, prefix: str) -> None:
    replaced = dataclasses.replace(ledger.append(prefix, "k", 1), content_hash=bytes(32))
    for call in (
        lambda: ledger.append(prefix, "k", 2, causes=[f"{prefix}@1", replaced]),
        lambda: ledger.append_batch(prefix, [NewEntry("k", 2, causes=replaced)]),
        lambda: ledger.put(prefix, "k", LARGE, causes=replaced),
        lambda: ledger.why(replaced),
    ):
        with pytest.raises(LedgerError) as caught:
            call()
        assert caught.value.reason == "CAUSE_DIFFERS"
    assert len(ledger.last(prefix)) == 1


@pytest.mark.parametrize(
    ("causes", "error", "text"),
    [
        (5, TypeError, "causes is of type int: give an entry"),
        (["a@1", None], TypeError, r"causes\[1\] is of type NoneType"),
        ([["a@1"]], TypeError, "of type list"),
        ({"context": "a", "sequence": 1}, TypeError, "of type dict"),
        (b"a@1", TypeError, "of type bytes"),
        (iter(["a@1"]), TypeError, "only once: give a list"),
        *((text, ValueError, "not CONTEXT@SEQUENCE") for text in ("", "a", "@1", "a@0", "a@1\n", f"a@{2**53}")),
        (Cause("a", 0), ValueError, "the sequence of causes is 0"),
        (Cause("a", 1, b"short"), ValueError, "not 32 bytes"),
        ([f"a@{n}" for n in range(1, 66)], LedgerError, "65 causes, more than 64"),
        ([f"{'a' * 500}@{n}" for n in range(1, 65)], LedgerError, "bytes, more than 32768"),
    ],
)
def test_wrong_causes_are_refused_before_any_request(causes: Any, error: type[Exception], text: str) -> None:
    with fake_peer(lambda request: Response(status=400)) as peer, pytest.raises(error, match=text):
        Ledger(peer.url).put("c", "k", io.BytesIO(LARGE), causes=causes)
    assert peer.requests == []


def test_a_retry_is_a_duplicate_and_passed_on_metadata_names_no_cause(ledger: Ledger, prefix: str) -> None:
    ledger.append_batch(prefix, [NewEntry("k", n) for n in range(9)])
    names = [f"{prefix}@{n}" for n in range(1, 10)]
    ledger.append(prefix, "k", 0, causes=set(names), idempotency_key="once")
    assert ledger.append(prefix, "k", 0, causes=names, idempotency_key="once").duplicate
    ledger.put(prefix, "k", LARGE, metadata=ledger.last(prefix)[-1].metadata)
    assert ledger.last(prefix, key="k")[-1].causes == []


async def test_appends_in_one_request_keep_their_own_causes_and_answers(url: str, prefix: str) -> None:
    with fake_peer(lambda request: forward(url, request)) as peer:
        ledger = AsyncLedger(peer.url)
        one, two = await ledger.append_batch(prefix, [NewEntry("k", 1), NewEntry("k", 2)])
        named: dict[str, Any] = {"a": one, "b": [two, one], "none": [], "unknown": f"{prefix}@99"}
        appends = (ledger.append(prefix, key, 0, causes=causes) for key, causes in named.items())
        *_, refused = await asyncio.gather(*appends, return_exceptions=True)
        assert peer.methods == ["AppendBatch", "AppendMany"]
        assert peer.requests[1].json()["appends"][2].get("metadata") == {"content-type": "application/json"}
        stored = {entry.key: [each.sequence for each in entry.causes] async for entry in ledger.get(prefix, after=2)}
    assert stored == {"a": [1], "b": [2, 1], "none": []}
    assert isinstance(refused, LedgerError)
    assert refused.reason == "CAUSE_UNKNOWN"


def test_put_batch_splits_by_the_number_of_causes(url: str, ledger: Ledger, prefix: str) -> None:
    sources = ledger.append_batch(prefix, [NewEntry("k", n) for n in range(64)])
    with fake_peer(lambda request: forward(url, request)) as peer:
        Ledger(peer.url).put_batch(prefix, [NewEntry("k", n, causes=sources) for n in range(66)])
    assert [len(request.json()["entries"]) for request in peer.requests] == [64, 2]


def test_causes_count_towards_the_bytes_of_a_batch_but_not_of_metadata(ledger: Ledger, prefix: str) -> None:
    sources = ledger.append_batch(prefix + "s" * 200, [NewEntry("k", n) for n in range(64)])
    ledger.put_batch(prefix, [NewEntry("k", bytes(4 * 2**20 - 1), causes=sources)] * 2)
    ledger.put(prefix, "k", LARGE, causes=sources)
    *parts, listing = ledger.get(prefix, after=2)
    assert [len(part.causes) for part in parts] == [0] * 9
    size = len(CAUSES_NAME + listing.metadata[CAUSES_NAME])
    assert (len(listing.causes), stored_size(tuple(listing.causes))) == (64, size)
    assert size > 16 * 1024


def test_a_consumer_names_its_source(ledger: Ledger, prefix: str) -> None:
    source = ledger.append(prefix + "in", "k", 1)
    ledger.consume(
        prefix.strip("/"),
        lambda entry: ledger.append(prefix + "out", "k", 2, causes=entry),
        prefix=prefix + "in",
        until_caught_up=True,
    )
    assert [str(entry) for entry in ledger.why(source, effects=True)] == [f"{prefix}in@1", f"{prefix}out@1"]


def test_why_with_rights_erasure_and_bounds(start_server: Callable[..., Server]) -> None:
    server = start_server("--auth", "always")
    admin = Ledger(server.url, token=server.admin_token)
    clerk = Ledger(server.url, token=server.create_token("clerk", "read:open*", "append:open*"))
    secret, fact = admin.append("secret", "k", 1), admin.append("open", "fact", "wrong")
    for cause in (secret, "open@9"):
        with pytest.raises(LedgerError, match="does not exist, or the caller may not read it") as caught:
            clerk.put("open", "k", LARGE, causes=cause)
        assert (caught.value.reason, caught.value.field) == ("CAUSE_UNKNOWN", "causes")
    plan = admin.append("open", "plan", "a\x1b[2J\nb\u202e", causes=[fact, secret])
    act = clerk.append("open", "act", "pay", causes=[plan, fact])
    admin.erase("open", 1)

    graph = clerk.why(act)
    assert (graph.complete, graph.depth, graph.limit, len(graph)) == (True, 100, 200, 4)
    assert [(entry.state, entry.depth, entry.links) for entry in graph] == [
        ("stored", 0, (1, 2)),
        ("stored", 1, (2, 3)),
        ("erased", 1, ()),
        ("forbidden", 2, ()),
    ]
    assert (graph.entries[0].time, graph.entries[0].lamport) == (act.time, act.lamport)
    assert graph.entries[0].by.startswith("clerk")
    assert graph.entries[2].erased is not None
    lines = str(graph).split("\n")
    assert lines[0] == f"open@3  act  by {graph.entries[0].by}  {act.time:%Y-%m-%dT%H:%M:%SZ}  'pay'"
    assert lines[2:4] == ["    <- open@1  [see below]", "    <- secret@1  [forbidden: the token may not read it]"]
    assert (len(lines), lines[4].endswith("[erased]"), all(map(str.isprintable, lines))) == (5, True, True)

    for bounded in (clerk.why(act, depth=1), clerk.why(act, limit=3)):
        assert (bounded.complete, [entry.more for entry in bounded]) == (False, [False, True, False])
        assert "[more]" in str(bounded)
        assert "\nincomplete: the walk ended" in str(bounded)
    assert "\n  -> open@3" in str(clerk.why("open@2", effects=True))
    with pytest.raises(ValueError, match="limit is 0: give a whole number from 1 to 10000"):
        clerk.why(act, limit=0)
    clerk.put("open", "k", LARGE, causes=[clerk.last("open")[0], graph.entries[2]])


contexts = st.text("a1@ /é🌍\u2028", min_size=1)
links = st.builds(Cause, contexts, st.integers(1, 2**53 - 1), st.binary(min_size=32, max_size=32))
other_lines = st.text("0a@ 1\r").map(lambda text: "0" * 63 + text + "x") | st.text("0a@ 1", max_size=60)


@given(st.lists(links | other_lines, max_size=4))
def test_stored_causes_are_read_and_other_lines_skipped(lines: list[Cause | str]) -> None:
    text = "\n".join(line if isinstance(line, str) else f"{line.content_hash.hex()} {line}" for line in lines)
    assert parse_causes(text) == [line for line in lines if isinstance(line, Cause)]


def test_a_hash_in_capitals_is_no_link() -> None:
    assert parse_causes(f"{'A' * 64} facts@1\n{'a' * 64} facts@2") == [Cause("facts", 2, b"\xaa" * 32)]


def chain(length: int, text: str) -> CauseGraph:
    texts: dict[str, Any] = {"key": text, "by": text, "excerpt": text, "time": None, "erased": None, "lamport": 0}
    entries = [
        LinkedEntry(text, at + 1, state="stored", depth=at, links=(at + 1,) * (at + 1 < length), more=False, **texts)
        for at in range(length)
    ]
    return CauseGraph(entries, [text], False, 10_000, 10_000)


@given(st.text("a \\'é\n\r\x00\x1b\x7f\x9b\u2028\u202e\U000e0041"))
def test_no_text_of_an_entry_controls_the_terminal_or_adds_a_line(text: str) -> None:
    assert [line.isprintable() for line in str(chain(2, text)).split("\n")] == [True] * 3


def test_the_longest_chain_is_printed_in_short_lines() -> None:
    lines = str(chain(10_000, "c")).split("\n")
    assert lines[-2] == " " * 32 + "(depth 9999) <- c@10000  c  by c  'c'"
