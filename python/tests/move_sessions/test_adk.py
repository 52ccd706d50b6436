"""ADK sessions move between its own services and the ledger."""

import random
import sqlite3
from contextlib import closing

import pytest
from google.adk.agents import LlmAgent
from google.adk.apps import App
from google.adk.apps.app import EventsCompactionConfig
from google.adk.runners import Runner
from google.adk.sessions import DatabaseSessionService
from google.adk.sessions.sqlite_session_service import SqliteSessionService
from google.adk.tools import FunctionTool
from google.genai import types

from adk_services.agent import IDS, USER, StandInModel, event, load, note, noting_agent, say, texts
from converge_ledger.adk import LedgerSessionService
from converge_ledger.move._sessions.adk_log import OVERWRITTEN
from converge_ledger.move._sessions.adk_state import AdkState
from move_sessions.moving import SCHEMES, Killed, killed_at, move, path_of
from support.samples import seeds


@pytest.fixture
async def own():
    """Opens ADK's own service, as `adk web` chooses it."""
    services = []

    def open_service(address):
        services.append((SqliteSessionService if address.startswith("sqlite:") else DatabaseSessionService)(address))
        return services[-1]

    yield open_service
    for service in services:
        await service.close()


@pytest.fixture
def logged(async_ledger, prefix):
    return LedgerSessionService(async_ledger, prefix=prefix)


@pytest.fixture
def move_in(url, prefix):
    return lambda address, **options: move("adk", address, url, prefix, **options)


@pytest.fixture
def move_back(url, prefix):
    return lambda address, **options: move("adk", url, address, prefix, **options)


@pytest.fixture(params=["in", "back"])
def sides(request, file, own, logged, move_in, move_back):
    """The source, the target, and the copy between them."""
    if request.param == "in":
        return own(file), logged, lambda **options: move_in(file, **options)
    return logged, own(file), lambda **options: move_back(file, **options)


def runner_of(service, agent, **options):
    return Runner(app=App(name="app", root_agent=agent, **options), session_service=service, auto_create_session=True)


class Seconds(float):
    """A time that a database may have rounded to microseconds."""

    __hash__ = None

    def __eq__(self, other):
        return abs(self - other) < 2e-6


async def view(service, **ids):
    session = await load(service, **ids)
    return session.state, [each.model_dump() for each in session.events], Seconds(session.last_update_time)


async def add(service, session_id="session", text="hello", **state):
    session = await service.get_session(**USER, session_id=session_id)
    session = session or await service.create_session(**USER, session_id=session_id)
    await service.append_event(session, event(text, {name.replace("_", ":"): value for name, value in state.items()}))


@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize("database", SCHEMES, indirect=True)
@pytest.mark.every_run
async def test_a_confirmation_is_answered_after_each_move(database, own, logged, move_in, move_back):
    agent = LlmAgent(name="noter", model=StandInModel(), tools=[FunctionTool(note, require_confirmation=True)])

    async def confirm(service, waiting):
        [call] = [c for e in waiting for c in e.get_function_calls() if c.name == "adk_request_confirmation"]
        answer = types.FunctionResponse(id=call.id, name=call.name, response={"confirmed": True})
        message = types.UserContent(types.Part(function_response=answer))
        async for _ in runner_of(service, agent).run_async(user_id="user", session_id="session", new_message=message):
            pass
        return (await load(service)).state

    waiting = await say(runner_of(own(database), agent), "first")
    await move_in(database)
    assert await confirm(logged, waiting) == {"last": "first", "user:last": "first", "app:notes": 1}
    waiting = await say(runner_of(logged, agent), "second")
    assert await move_back(database) == {"copied": 3, "same": 3}
    assert await confirm(own(database), waiting) == {"last": "second", "user:last": "second", "app:notes": 2}


@pytest.mark.filterwarnings("ignore::UserWarning")
async def test_initial_state_rewinds_and_compactions(database, new_database, own, logged, move_in, move_back):
    source, agent = own(database), noting_agent()
    await source.create_session(**IDS, state={"plan": "gold", "last": "none", "user:name": "n"})
    compaction = EventsCompactionConfig(compaction_interval=2, overlap_size=0)
    runner = runner_of(source, agent, events_compaction_config=compaction)
    for text in "earliest", "second":
        await say(runner, text)
    [mistake, *_] = await say(runner, "mistake")
    await runner.rewind_async(user_id="user", session_id="session", rewind_before_invocation_id=mistake.invocation_id)
    await move_in(database)
    await move_back(fresh := new_database(database.partition(":")[0]))
    assert await view(source) == await view(logged) == await view(own(fresh))
    for service in logged, own(fresh):
        await say(runner_of(service, agent), "next")
        prompt = agent.model.requests[-1].model_dump_json(include={"contents"})
        assert ("earliest" in prompt, "mistake" in prompt) == (False, False)


@pytest.mark.parametrize("seed", seeds(1, release=5, long=50))
async def test_random_operations_on_alternating_sides(seed, database, own, logged, move_in, move_back):
    chance, services, side = random.Random(seed), [own(database), logged], 0
    everyone = [
        {"user_id": user, "session_id": name} for user in ("u/1", "長" * 40) for name in ("a", "b" * 3 + "ü" * 50)
    ]
    created = []

    def state():
        names = chance.sample(["a", "b", "user:a", "user:b", "app:a", "temp:a"], chance.randint(0, 3))
        return {name: chance.choice([None, 1, True, 0.1 + 0.2, "ü", {"b": [], "a": None}]) for name in names}

    for _ in range(6):
        service = services[side]
        for ids in chance.choices(everyone, k=4):
            if ids not in created:
                created.append(ids)
                await service.create_session(app_name="app", **ids, state=state())
            events = [event(state=state()) for _ in range(chance.randint(0, 3))]
            await service.append_events(await load(service, **ids), events)
        expected = [await view(service, **ids) for ids in created]
        assert (await (move_back if side else move_in)(database)).keys() <= {"copied", "same"}
        for each in services:
            assert [await view(each, **ids) for ids in created] == expected
        side = chance.randrange(2)


async def test_old_events_and_old_values_roll_nothing_back(sides):
    source, target, copy = sides
    await add(source, "z", user_plan="free", app_count=1, user_name="n")
    await add(source, "a", user_plan="gold", app_count=2)
    await copy()
    assert (await load(target, session_id="z")).state == {"user:plan": "gold", "app:count": 2, "user:name": "n"}
    await add(target, "own", user_plan="platinum", app_count=3)
    assert (await copy())["ahead"] == 2
    await add(source, "z", user_plan="trial", user_name="m")
    for _ in range(2):
        assert (await copy())["different"] == 1
        assert (await load(target, session_id="z")).state == {"user:plan": "platinum", "app:count": 3, "user:name": "m"}
    await copy(overwrite=True)
    assert (await load(target, session_id="z")).state == {"user:plan": "trial", "app:count": 3, "user:name": "m"}


async def test_a_conflict_stays_in_the_other_direction(file, own, logged, move_in, move_back):
    await add(own(file), user_plan="free", user_name="n")
    await move_in(file)
    await add(own(file), "a", user_plan="database")
    await add(logged, "b", user_plan="ledger", user_name="m")
    assert [(await move_back(file))["different"], (await move_in(file))["different"]] == [1, 1]
    assert await logged.get_user_state(**USER) == {"plan": "ledger", "name": "m"}
    assert await own(file).get_user_state(**USER) == {"plan": "database", "name": "m"}


async def test_no_point_of_a_killed_copy_has_old_values(file, own, logged, move_in, monkeypatch):
    source = own(file)
    session = await source.create_session(**IDS, state={"initial": 1})
    events = [event("x" * size, {"user:plan": "old", "n": size}) for size in (1_500_000, 1_500_001, 5_000_000, 1)]
    await source.append_events(session, events)
    await source.create_session(**USER, session_id="later", state={"user:plan": "new"})
    while True:
        try:
            with killed_at(monkeypatch, 2):
                await move_in(file)
            break
        except Killed:
            await logged.get_session(**IDS)
            assert await logged.get_user_state(**USER) in ({}, {"plan": "new"})
    assert await view(logged) == await view(source)


async def test_erasing_the_last_copied_entry_rolls_nothing_back(file, own, logged, move_in, async_ledger):
    await add(own(file), user_plan="old")
    await add(own(file), "later", user_plan="new")
    await move_in(file)
    await async_ledger.erase(logged.context_of(**IDS), 3)
    assert (await load(logged)).state == {"user:plan": "new"}


async def test_a_changed_target_is_overwritten_only_if_asked(sides):
    source, target, copy = sides
    await add(source, text="one")
    await copy()
    await add(target, text="own")
    assert (await copy())["ahead"] == 1
    await add(source, text="two")
    assert (await copy())["different"] == 1
    assert texts(await load(target)) == ["one", "own"]
    await copy(overwrite=True)
    assert texts(await load(target)) == ["one", "two"]
    await target.delete_session(**IDS)
    assert (await copy())["deleted"] == 1
    assert await target.get_session(**IDS) is None
    await target.create_session(**IDS)
    assert (await copy())["deleted"] == 1
    assert await copy(restore=True) == {"copied": 1, "same": 1}
    await add(target, text="three")
    assert texts(await load(target)) == ["one", "two", "three"]


async def test_a_deletion_in_the_source_is_followed_only_if_asked(sides):
    source, target, copy = sides
    for name in "session", "gone on":
        await add(source, name)
    await copy()
    await add(target, "gone on")
    for name in "session", "gone on":
        await source.delete_session(**USER, session_id=name)
    assert [await copy(), await copy(delete=True)] == [{"different": 1}, {"removed": 1}]
    assert [session.id for session in (await target.list_sessions(**USER)).sessions] == ["gone on"]


async def test_an_overwrite_that_is_killed_after_its_erasure_goes_on(file, own, logged, move_in, async_ledger):
    await add(own(file))
    await add(logged)
    await async_ledger.erase(logged.context_of(**IDS), "all", reason=OVERWRITTEN)
    assert await move_in(file) == {"copied": 1, "same": 1}


async def test_a_value_that_is_set_during_the_copy_stays(file, own, logged, move_in, monkeypatch):
    async def racing_set(*arguments):
        await add(logged, "other", user_plan="new")
        await set_values(*arguments)

    await add(own(file), user_plan="old", user_name="n")
    set_values = AdkState.set
    monkeypatch.setattr(AdkState, "set", racing_set)
    await move_in(file)
    assert await logged.get_user_state(**USER) == {"plan": "new", "name": "n"}


@pytest.mark.every_run
async def test_a_forgotten_user_does_not_come_back(file, own, logged, move_in, async_ledger, prefix):
    await add(own(file), user_name="n")
    await move_in(file)
    for context in logged.context_of(**IDS), f"{prefix}app/users/user/state":
        await async_ledger.erase(context, "all")
    assert (await move_in(file))["deleted"] == 2
    assert (await logged.get_user_state(**USER), await logged.get_session(**IDS)) == ({}, None)


@pytest.mark.parametrize("begins_in_ledger", [False, True])
@pytest.mark.every_run
async def test_a_forgotten_users_state_is_named_and_deleted_only_if_asked(
    begins_in_ledger, database, own, logged, move_in, move_back, async_ledger, prefix
):
    stored = own(database)
    await add(logged if begins_in_ledger else stored, user_name="n", app_plan="p")
    await (move_back if begins_in_ledger else move_in)(database)
    await async_ledger.erase(f"{prefix}app/users/user/state", "all")
    assert await move_back(database) == {"same": 2, "different": 1}
    assert await stored.get_user_state(**USER) == {"name": "n"}
    assert await move_back(database, delete=True) == {"same": 2, "removed": 1}
    assert await move_back(database) == {"same": 2}
    await add(stored, user_town="t")
    assert (await load(stored)).state == {"app:plan": "p", "user:town": "t"}


@pytest.mark.every_run
async def test_a_state_that_is_newer_than_its_erasure_stays(file, own, move_in, move_back, async_ledger, prefix):
    await add(own(file), user_name="n")
    await move_in(file)
    await async_ledger.erase(f"{prefix}app/users/user/state", "all")
    await add(own(file), user_name="new")
    assert await move_back(file, delete=True) == {"ahead": 1}
    assert await own(file).get_user_state(**USER) == {"name": "new"}


async def test_a_state_that_the_events_do_not_give_is_kept(file, own, logged, move_in):
    session = await (source := own(file)).create_session(**IDS)
    await source.append_events(session, [event("b", {"n": 1}, timestamp=20), event("a", {"n": 2}, timestamp=10)])
    await move_in(file)
    assert await view(logged) == await view(source)


async def test_an_unreadable_session_does_not_stop_the_others(file, own, logged, move_in):
    for name in "abc":
        await add(own(file), name)
    with closing(sqlite3.connect(path_of(file))) as connection, connection:
        connection.execute("""UPDATE events SET event_data = '{"author": []}' WHERE session_id = 'b'""")
    outcomes = await move_in(file)
    assert (outcomes["copied"], outcomes["failed"]) == (2, 1)
    assert await logged.get_session(**USER, session_id="b") is None
