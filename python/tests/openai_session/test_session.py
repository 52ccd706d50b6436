import asyncio
import json
import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

import pytest
from agents import SQLiteSession

from converge_ledger import AsyncLedger, LedgerError, NewEntry
from converge_ledger.openai_agents import LedgerSession, _writer
from openai_session.items import SUMMARY, compacting, entries_of, messages, numbered
from support.samples import seeds
from support.server import REPOSITORY

VECTORS = json.loads(Path(REPOSITORY, "test/vectors/openai-session.json").read_text().replace("OWN", "python"))
SEEDS = seeds(1, release=3, long=100)


@pytest.mark.parametrize("seed", SEEDS)
async def test_random_calls_have_the_answers_of_sqlite_session(server, async_ledger, prefix, seed, tmp_path):
    draw = random.Random(seed)
    settings = [None, {"limit": 3}, {"limit": 0}][seed % 3]

    def open_writers():
        return [LedgerSession("s", async_ledger, prefix=prefix, session_settings=settings) for _ in range(2)]

    calls = ["add"] * 8 + ["pop", "get", "snapshot", "replace"] * 3 + ["compact"] * 4 + ["clear", "erase", "copy"]
    writers, snapshots = open_writers(), None
    with closing(SQLiteSession("s", tmp_path / "own.db", session_settings=settings)) as theirs:
        for step in range(80):
            items = messages(*(f"é😀\ud800 {step} {at}" for at in range(draw.randrange(5))))
            ours, other = draw.sample(writers, 2)
            match draw.choice(calls):
                case "compact":
                    during = partial(other.add_items, items)
                    await compacting(ours, during_request=during).run_compaction({"force": True})
                    during = partial(theirs.add_items, items)
                    await compacting(theirs, during_request=during).run_compaction({"force": True})
                    # If the SDK has read no items, it misses the other writer, and its own session loses the new ones.
                    if await theirs.get_items(2**31) == [SUMMARY]:
                        await theirs.add_items(items)
                case "erase":
                    await ours.erase()
                    await theirs.clear_session()
                    writers, snapshots = open_writers(), None
                case "copy":
                    server.run("dump", ours.context, "-o", str(tmp_path / f"{step}.jsonl"))
                    server.run("import", str(tmp_path / f"{step}.jsonl"), "--prefix", "c")
                    prefix = "c" + prefix
                    writers, snapshots = open_writers(), None
                case "add":
                    await ours.add_items(items)
                    await theirs.add_items(items)
                case "pop":
                    assert await ours.pop_item() == await theirs.pop_item()
                case "get":
                    limit = draw.choice([None, 0, 1, 2, 5])
                    assert await ours.get_items(limit) == await theirs.get_items(limit)
                case "clear":
                    await ours.clear_session()
                    await theirs.clear_session()
                case "snapshot":
                    limit = draw.randrange(1, 8)
                    snapshots = [await each._get_compaction_snapshot(limit) for each in (ours, theirs)]
                    assert (snapshots[0].items, snapshots[0].complete) == (snapshots[1].items, snapshots[1].complete)
                case "replace" if snapshots:
                    start = draw.randrange(3)
                    replaced = [await snapshot.replace_suffix(start, items) for snapshot in snapshots]
                    assert replaced[0] == replaced[1]
            assert await writers[0].get_items(2**31) == await theirs.get_items(2**31)


@pytest.mark.parametrize("case", VECTORS["read"], ids=lambda case: case["name"])
async def test_reads_the_layout(session, async_ledger, case):
    entries = [NewEntry(each["key"], json.dumps(each["json"]), metadata=each["metadata"]) for each in case["entries"]]
    await async_ledger.append_batch(session.context, entries)
    history = messages(*case["history"])
    for limit in range(1, len(history) + 2):
        assert await session.get_items(limit) == history[-limit:]
    assert [await session.pop_item() for _ in history] == history[::-1]
    assert await session.get_items() == []


@pytest.mark.parametrize("case", VECTORS["reAppended"], ids=lambda case: case["name"])
async def test_reads_the_layout_after_a_fork(session, server, case, tmp_path):
    stamp = {"contextId": session.context, "time": "2026-12-24T18:30:00.000Z", "hash": "0" * 64}
    lines = [json.dumps({**entry, **stamp, "sequence": at}) for at, entry in enumerate(case["entries"], 1)]
    (tmp_path / "dump.jsonl").write_text("\n".join(lines))
    server.run("import", str(tmp_path / "dump.jsonl"))
    history = messages(*case["history"])
    assert await session.get_items() == history
    assert [await session.pop_item() for _ in history] == history[::-1]
    assert await session.get_items() == []


async def test_a_pop_names_no_entry_that_has_taken_the_place_of_a_lost_one(async_ledger, start_server, prefix):
    class Failing:
        """Changes to the promoted ledger with its first marker."""

        current = async_ledger

        def __getattr__(self, name):
            if name == "append":
                self.current = promoted
            return getattr(self.current, name)

    async with AsyncLedger(start_server().url) as promoted:
        survivor = LedgerSession("s", promoted, prefix=prefix)
        await survivor.add_items(messages("a", "new", "newer"))
        session = LedgerSession("s", async_ledger, prefix=prefix)
        await session.add_items(messages("a", "lost"))
        session._history._ledger = session._writer._ledger = Failing()
        assert [await session.pop_item()] == messages("newer")
        assert await survivor.get_items() == messages("a", "new")


async def test_writes_the_layout(session, async_ledger):
    calls = {
        "add": session.add_items,
        "replace": session._atomic_replace_items,
        "pop": lambda _: session.pop_item(),
        "clear": lambda _: session.clear_session(),
    }
    for name, *texts in VECTORS["written"]["calls"]:
        await calls[name](messages(*texts))
    for entry, expected in zip(await entries_of(async_ledger, session), VECTORS["written"]["entries"], strict=True):
        assert entry.key == expected["key"]
        assert {name: value for name, value in entry.json().items() if name != "id"} == expected["json"]
        assert expected["metadata"].items() <= entry.metadata.items()


def test_threads_that_pop_at_once_get_different_items(url, prefix):
    session, items = LedgerSession("s", url, prefix=prefix), numbered(12)
    asyncio.run(session.add_items(items))

    async def drain():
        popped = []
        while (item := await session.pop_item()) is not None:
            popped.append(item["content"])
        return popped

    with ThreadPoolExecutor() as pool:
        popped = [text for texts in pool.map(lambda _: asyncio.run(drain()), range(3)) for text in texts]
    assert sorted(popped) == sorted(item["content"] for item in items)


async def test_a_pop_that_loses_its_item_takes_the_next(session, other, observed):
    await session.add_items(messages("a", "b"))
    observed.before_marker = other.pop_item
    assert [await session.pop_item()] == messages("a")


@pytest.mark.parametrize("items", [numbered(1001), messages("first", "x" * (4 << 20), "last")], ids=["many", "large"])
async def test_a_large_add_is_whole_or_absent(session, observed, items):
    async def fail():
        raise ConnectionError

    observed.before_marker = fail
    with pytest.raises(ConnectionError):
        await session.add_items(items)
    assert await session.get_items() == []
    await session.add_items(items)
    assert await session.get_items() == items


async def test_a_cancelled_call_finishes_first(session, observed):
    await session.add_items(messages("a"))

    async def cancel():
        clearing.cancel()

    observed.before_marker = cancel
    clearing = asyncio.create_task(session.clear_session())
    with pytest.raises(asyncio.CancelledError):
        await clearing
    assert await session.get_items() == []


async def test_a_limit_reads_only_the_end(session, observed):
    await session.add_items(numbered(100))
    await session.pop_item()
    assert await session.get_items(5) == numbered(99)[-5:]
    assert len(observed.sequences_read) < 25
    assert await session.get_items(-1) == []


async def test_erase_destroys_cleared_items_and_the_session_can_be_used_again(session, async_ledger):
    await session.erase()
    await session.add_items(messages("a", "b"))
    await session.pop_item()
    await session.clear_session()
    assert [bool(entry.erased) for entry in await entries_of(async_ledger, session)] == [False] * 4
    await session.erase()
    assert [bool(entry.erased) for entry in await entries_of(async_ledger, session)] == [True] * 4 + [False]
    await session.add_items(messages("c", "d", "e"))
    assert [await session.pop_item()] == messages("e")
    await async_ledger.erase(session.context, 6)
    assert await session.get_items() == messages("d")


async def test_a_foreign_entry_with_the_key_of_the_next_marker_is_reported(session, async_ledger, monkeypatch):
    monkeypatch.setattr(_writer, "_WAIT_SECONDS_MAX", 0.002)
    await session.add_items(messages("a"))
    await async_ledger.append(session.context, "note", "x", idempotency_key="marker-after:0")
    with pytest.raises(RuntimeError, match="erase that entry"):
        await session.pop_item()
    await async_ledger.erase(session.context, 2)
    assert [await session.pop_item()] == messages("a")


async def test_odd_ids_have_sessions_of_their_own(async_ledger, prefix):
    ids = ["a/b", "a%2Fb", "..", "😀\n", "x" * 3000 + "1", "x" * 3000 + "2"]
    sessions = [LedgerSession(each, async_ledger, prefix=prefix) for each in ids]
    for session in sessions:
        await session.add_items(messages(session.session_id))
    assert [await session.get_items() for session in sessions] == [messages(each) for each in ids]


async def test_bad_input_is_refused_before_anything_is_stored(session, async_ledger):
    with pytest.raises((TypeError, ValueError), match="session_id is empty"):
        LedgerSession("", async_ledger)
    with pytest.raises(TypeError, match=r"limit is 1\.5"):
        await session.get_items(1.5)
    for item in ["text", {"data": b"bytes"}, {"score": float("nan")}]:
        with pytest.raises(TypeError, match=r"items\[1\]"):
            await session.add_items([*messages("a"), item])
    assert await entries_of(async_ledger, session) == []


async def test_the_scopes_of_the_manual_are_enough(start_server):
    server = start_server()
    writer = server.create_token("writer", "read:openai/*", "append:openai/*")
    session = LedgerSession("s", server.url, token=writer)
    await session.add_items(messages("a", "b"))
    assert [await session.pop_item()] == messages("b")
    await session.clear_session()
    with pytest.raises(LedgerError, match="erase"):
        await session.erase()
    await LedgerSession("s", server.url, token=server.create_token("eraser", "erase:openai/*")).erase()
