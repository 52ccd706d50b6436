"""Random operations get the same answers from the ledger as from ADK's own services."""

import itertools
import random
from collections import Counter

import pytest
from google.adk.agents.run_config import RunConfig, StreamingMode
from google.adk.errors import StaleSessionError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.platform import time as platform_time
from google.adk.runners import Runner
from google.adk.sessions import DatabaseSessionService, InMemorySessionService
from google.adk.sessions.base_session_service import GetSessionConfig
from google.adk.sessions.sqlite_session_service import SqliteSessionService
from pydantic import BaseModel

from adk_services.agent import event, noting_agent, say
from converge_ledger.adk import LedgerSessionService
from support.samples import IS_LONG, with_repeats

SEEDS, STEPS = (range(10), 300) if IS_LONG else (range(1), 110)
NAMES = ["a", "b", "app:a", "app:", "user:a", "user:b/ü", "temp:a"]
VALUES = [None, 0, -1.5, True, "", "ünï", [], [1, None], {"a": None}, {"b": {"c": 2**53 + 1}}]


@pytest.fixture
def clock():
    """Every service gets the same time, which advances with each operation."""
    now = [1_800_000_000.0]
    platform_time.set_time_provider(lambda: now[0])
    yield now
    platform_time.reset_time_provider()


@pytest.fixture
async def recorded():
    """The events of a streamed turn with a tool call."""
    runner = Runner(
        app_name="app", agent=noting_agent(), session_service=InMemorySessionService(), auto_create_session=True
    )
    return await say(runner, "hello", run_config=RunConfig(streaming_mode=StreamingMode.SSE))


@pytest.fixture(params=with_repeats(["sqlite"], ["memory", "database"]))
async def reference(request, tmp_path):
    if request.param == "memory":
        yield InMemorySessionService()
    elif request.param == "sqlite":
        yield SqliteSessionService(str(tmp_path / "sessions.db"))
    else:
        async with DatabaseSessionService("sqlite+aiosqlite:///:memory:") as service:
            yield service


async def outcome(call):
    try:
        result = await call
    except Exception as error:
        return type(error).__name__
    return result.model_dump() if isinstance(result, BaseModel) else result


class Client:
    """Makes random calls of one service. Clients with the same seed make the same calls."""

    def __init__(self, service, seed, recorded, clock):
        self.service, self.recorded, self.clock = service, recorded, clock
        self.random = random.Random(seed)
        self.numbers = itertools.count()
        self.held = {}
        # The in-memory service accepts stale sessions.
        self.appends_to_stale = True

    def state(self):
        return {name: self.random.choice(VALUES) for name in self.random.sample(NAMES, self.random.randrange(3))}

    def event(self):
        template = self.random.choice(self.recorded)
        made = template.model_copy(deep=True, update={"id": f"e{next(self.numbers):06}", "timestamp": self.clock[0]})
        made.actions.state_delta.update(self.state())
        return made

    async def step(self):
        pick = self.random.choice
        key = ("app", "u", "s")
        if self.random.random() < 0.3:
            key = (pick(["app", "app2"]), pick(["u", "u/sessions"]), pick(["s", "s2"]))
        ids = dict(zip(("app_name", "user_id", "session_id"), key, strict=True))
        [kind] = self.random.choices(["create", "get", "list", "user", "delete", "append"], [4, 15, 4, 3, 2, 72])
        if kind == "append" and self.held.get(key) is None:
            kind = "create"
        if kind == "create":
            self.held[key] = await self.service.create_session(**ids, state=self.state())
            return self.held[key]
        if kind == "get":
            since = pick([None, None, self.clock[0] - self.random.randrange(120)])
            config = GetSessionConfig(num_recent_events=pick([None, 0, 1, 3, 35, 1000]), after_timestamp=since)
            self.held[key] = await self.service.get_session(**ids, config=pick([None, config, config]))
            return self.held[key]
        if kind == "list":
            return await self.service.list_sessions(app_name=key[0], user_id=pick([None, key[1]]))
        if kind == "user":
            return await self.service.get_user_state(app_name=key[0], user_id=key[1])
        if kind == "delete":
            return await self.service.delete_session(**ids)
        session = self.held[key]
        state, last_events = dict(session.state), session.events[-1:]
        try:
            return await self.append(session)
        except SessionNotFoundError, StaleSessionError:
            if isinstance(self.service, DatabaseSessionService) and session.events[-1:] == last_events:
                # This service leaves the temporary values of a refused event in the caller's object.
                session.state = state
            raise

    async def append(self, session):
        earlier = session.model_copy(update={"events": [], "state": {}})
        events = [self.event() for _ in range(self.random.choice([1, 1, 1, 2]))]
        if len(events) > 1:
            await self.service.append_events(session, events)
        else:
            await self.service.append_event(session, events[0])
        if self.appends_to_stale and self.random.random() < 0.1 and not events[0].partial:
            await self.service.append_event(earlier, event(invocation_id="late"))
        return session.model_copy(update={"events": session.events[-2:]})


@pytest.mark.parametrize("seed", SEEDS)
async def test_sessions(server, prefix, sessions, reference, recorded, clock, seed):
    seed = f"{seed} {type(reference).__name__}"
    ours, theirs = (Client(service, seed, recorded, clock) for service in (sessions, reference))
    ours.appends_to_stale = theirs.appends_to_stale = not isinstance(reference, InMemorySessionService)
    errors = Counter()
    for step in range(STEPS):
        if step == STEPS * 2 // 3:
            ours.service = LedgerSessionService(server.url, prefix=server.copy_by_dump(prefix))
            for client in ours, theirs:
                client.held = {
                    key: await client.service.get_session(app_name=key[0], user_id=key[1], session_id=key[2])
                    for key in client.held
                }
        clock[0] += 1
        expected = await outcome(theirs.step())
        assert await outcome(ours.step()) == expected, f"step {step}"
        errors[expected if isinstance(expected, str) else None] += 1
    assert set(errors) <= {None, "AlreadyExistsError", "SessionNotFoundError", "StaleSessionError"}
    assert errors[None] > STEPS / 2
