"""Sessions of the OpenAI Agents SDK move between its own stores and the ledger."""

import random
import sqlite3
import time
from contextlib import closing

import pytest
from agents import Agent, Runner, RunState, SQLiteSession, function_tool
from agents.extensions.memory import SQLAlchemySession
from agents.testing import ScriptedModel, assistant_message, function_call
from sqlalchemy.ext.asyncio import create_async_engine

from converge_ledger.openai_agents import LedgerSession
from move_sessions.moving import SCHEMES, Killed, killed_at, move, path_of
from openai_session.items import compacting
from support.samples import seeds


def items(*texts):
    return [{"role": "user", "content": text} for text in texts]


@pytest.fixture
async def own():
    """Opens a session of the SDK's own store."""
    engines, files = {}, []

    def open_session(address, name="garden"):
        if address.startswith("sqlite:"):
            files.append(SQLiteSession(name, path_of(address)))
            return files[-1]
        if address not in engines:
            engines[address] = create_async_engine(address)
        return SQLAlchemySession(name, engine=engines[address], create_tables=True)

    yield open_session
    for session in files:
        session.close()
    for engine in engines.values():
        await engine.dispose()


@pytest.fixture
def logged(async_ledger, prefix):
    return lambda name="garden": LedgerSession(name, async_ledger, prefix=prefix)


@pytest.fixture
def move_in(url, prefix):
    return lambda address, **options: move("openai-agents", address, url, prefix, **options)


@pytest.fixture
def move_back(url, prefix):
    return lambda address, **options: move("openai-agents", url, address, prefix, **options)


@pytest.mark.parametrize("database", SCHEMES, indirect=True)
@pytest.mark.every_run
async def test_an_item_keeps_the_time_of_its_row(database, own, logged, move_in, async_ledger):
    start = int(time.time())
    await own(database).add_items(items("Hello"))
    end = time.time()
    await move_in(database)
    [entry] = [entry async for entry in async_ledger.get(logged().context)]
    assert start <= float(entry.metadata["time"]) <= end


@pytest.mark.parametrize("database", SCHEMES, indirect=True)
@pytest.mark.every_run
async def test_a_move_back_keeps_the_times_of_the_items(database, logged, move_back, url, prefix, async_ledger):
    for text, seconds in ("old", "1600000000"), ("newer", "1700000000"):
        metadata = {"sdk": "python", "time": seconds}
        await async_ledger.append(logged().context, "item:message", *items(text), metadata=metadata)
    await logged().add_items(items("today"))
    [today] = await async_ledger.last(logged().context, limit=1)
    await move_back(database)
    await move("openai-agents", database, url, prefix + "again/")
    times = [float(entry.metadata["time"]) async for entry in async_ledger.get(prefix + "again/garden")]
    assert [int(seconds) for seconds in times] == [1600000000, 1700000000, int(today.time.timestamp())]


@function_tool(needs_approval=True)
def cut() -> str:
    return "cut"


@pytest.mark.parametrize("database", SCHEMES, indirect=True)
@pytest.mark.every_run
async def test_an_approval_is_answered_after_each_move(database, own, logged, move_in, move_back):
    turns = [[[function_call("cut", {}, call_id=n)], [assistant_message("Done", item_id=n)]] for n in "12"]
    agent = Agent(name="gardener", model=(model := ScriptedModel([*turns[0], *turns[1]])), tools=[cut])

    async def ask(session):
        return (await Runner.run(agent, "Cut it", session=session)).to_state().to_string()

    async def approve(waiting, session):
        state = await RunState.from_string(agent, waiting)
        state.approve(*state.get_interruptions())
        assert (await Runner.run(agent, state, session=session)).final_output == "Done"

    waiting = await ask(own(database))
    assert await move_in(database) == {"copied": 1, "same": 1}
    await approve(waiting, logged())
    waiting = await ask(logged())
    assert await move_back(database) == {"copied": 1, "same": 1}
    await approve(waiting, own(database))
    history = await own(database).get_items()
    assert [item.get("type") for item in history] == [None, "function_call", "function_call_output", "message"] * 2
    assert model.calls[-1].input == history[:-1]


@pytest.mark.parametrize("seed", seeds(1, release=5, long=50))
async def test_random_operations_on_alternating_sides(seed, database, new_database, own, logged, move_in, move_back):
    chance, names = random.Random(seed), ["a", "ü/%", "長" * 40]
    expected = {name: own("sqlite:///:memory:", name) for name in names}
    sides = {name: [own(database, name), logged(name)] for name in names}
    for name in names:
        for session in expected[name], sides[name][0]:
            await session.add_items(items("first"))
    side = 0
    for _ in range(8):
        for name in chance.choices(names, k=6):
            added = items(*chance.choices(["same", "same", "\0\ud83d"], k=chance.randint(1, 3)))
            step = chance.choice(["add", "add", "pop", "replace", "compact"])
            for session in expected[name], sides[name][side]:
                if step == "replace":
                    await session.clear_session()
                if step == "compact":
                    await compacting(session).run_compaction({"force": True})
                await (session.pop_item() if step == "pop" else session.add_items(added))
        outcomes = await (move_back if side else move_in)(database, delete=True)
        assert outcomes.keys() <= {"copied", "removed", "same"}
        for name in names:
            assert await sides[name][1 - side].get_items() == await expected[name].get_items()
        side = chance.randrange(2)
    fresh = new_database(database.partition(":")[0])
    await move_back(fresh)
    for name in names:
        assert await own(fresh, name).get_items() == await expected[name].get_items()


@pytest.mark.parametrize("is_back", [False, True])
@pytest.mark.parametrize(
    ("change", "outcome"), [("add_items", "ahead"), ("pop_item", "ahead"), ("clear_session", "deleted")]
)
async def test_a_changed_target_is_overwritten_only_if_asked(
    is_back, change, outcome, file, own, logged, move_in, move_back
):
    source, target, copy = (logged(), own(file), move_back) if is_back else (own(file), logged(), move_in)
    await source.add_items(items("same", "same"))
    await copy(file)
    await (target.add_items(items("own")) if change == "add_items" else getattr(target, change)())
    changed = await target.get_items()
    assert outcome in await copy(file)
    await source.add_items(items("same"))
    assert ("deleted" if outcome == "deleted" else "different") in await copy(file)
    assert await target.get_items() == changed
    await copy(file, **{"restore" if outcome == "deleted" else "overwrite": True})
    assert await target.get_items() == items("same") * 3


@pytest.mark.every_run
async def test_deleted_sessions_do_not_come_back(file, own, logged, move_in, move_back, async_ledger):
    for name in "cleared", "erased", "partly":
        await own(file, name).add_items(items("one", "secret"))
    await move_in(file)
    await own(file, "cleared").clear_session()
    await logged("erased").erase()
    await async_ledger.erase(logged("partly").context, 2)
    assert (await move_in(file))["deleted"] == 2
    assert (await move_back(file))["deleted"] == 1
    assert await own(file, "cleared").get_items() == await logged("erased").get_items() == []
    assert await logged("partly").get_items() == items("one")
    await move_in(file, restore=True)
    assert await logged("erased").get_items() == await logged("partly").get_items() == items("one", "secret")


@pytest.mark.parametrize("is_back", [False, True])
async def test_a_deletion_in_the_source_is_followed_only_if_asked(is_back, database, own, logged, move_in, move_back):
    names = ["deleted", "長" * 40, "gone on"]
    for name in names:
        await own(database, name).add_items(items("one"))
    await move_in(database)
    targets = [own(database, name) if is_back else logged(name) for name in names]
    await targets[2].add_items(items("two"))
    for name in names:
        await (logged(name).erase() if is_back else own(database, name).clear_session())
    copy = move_back if is_back else move_in
    assert [await copy(database), await copy(database, delete=True)] == [{"different": 2}, {"removed": 2}]
    assert [await target.get_items() for target in targets] == [[], [], items("one", "two")]


async def test_a_new_database_at_the_old_place_gets_all_sessions(file, own, logged, move_in, move_back):
    await (session := own(file)).add_items(items("one"))
    await move_in(file)
    session.close()
    for each in path_of(file).parent.iterdir():
        each.unlink()
    assert await move_back(file) == {"copied": 1, "same": 1}


async def test_a_copy_goes_on_after_each_write(file, own, logged, move_in, async_ledger, monkeypatch):
    await own(file).add_items(items("old"))
    await move_in(file)
    await own(file).pop_item()
    await own(file).add_items(history := items("same") * 1100 + items("x" * 5_000_000))
    for _ in range(3):
        with killed_at(monkeypatch, 1), pytest.raises(Killed):
            await move_in(file)
    assert await move_in(file) == {"same": 1}
    assert await logged().get_items() == history


async def test_a_second_run_copies_what_is_new_and_leaves_the_source(file, own, logged, move_in, async_ledger):
    await (session := own(file)).add_items(items("same", "same"))
    await move_in(file)
    await session.add_items(items("same"))
    session.close()
    before = path_of(file).read_bytes()
    assert [await move_in(file), await move_in(file)] == [{"copied": 1, "same": 1}, {"same": 1}]
    assert (await async_ledger.describe(logged().context)).latest_sequence == 3
    assert path_of(file).read_bytes() == before


async def test_an_unreadable_session_does_not_stop_the_others(file, own, logged, move_in):
    for name in "abc":
        await own(file, name).add_items(items(name))
    with closing(sqlite3.connect(path_of(file))) as connection, connection:
        connection.execute("UPDATE agent_messages SET message_data = '{' WHERE session_id = 'b'")
    outcomes = await move_in(file)
    assert (outcomes["copied"], outcomes["failed"]) == (2, 1)
    assert await logged("c").get_items() == items("c")
