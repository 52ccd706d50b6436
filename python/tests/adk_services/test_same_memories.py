"""Random operations leave the same memories as in InMemoryMemoryService, and queries find at least as many.

Changed events go only to `add_session_to_memory`: for those of `add_events_to_memory`, ADK's own services disagree.
"""

import random

import pytest
from google.adk.memory import InMemoryMemoryService
from google.adk.sessions import Session
from google.genai import types

from adk_services.agent import event
from converge_ledger.adk import LedgerMemoryService
from support.samples import seeds

STEPS = 60
WORDS = ["kayak", "Tea", "the", "I", "don't", "it's", "C++", "café", "Cafés", "котик", "東京に住む", "iPhoneを", "हिंदी"]
QUERY_WORDS = [*WORDS, "don", "c", "кот", "東京", "iphone", "dessert", '"', "?"]


@pytest.fixture(autouse=True)
def all_results(monkeypatch):
    monkeypatch.setattr("google.adk.memory.in_memory_memory_service._MAX_SEARCH_RESULTS", 100)


def random_content(draw):
    text = types.UserContent(" ".join(["note", *draw.sample(WORDS, 2)]))
    thought = types.ModelContent([types.Part(text="note", thought=True)])
    return draw.choice([text, text, text, text, thought, None])


def change(draw, session, step):
    """Returns the new events, or None after a change that only the whole session tells."""
    events = session.events
    [kind] = draw.choices(["turn", "rewind", "edit", "remove", "move"], [9, 4, 2, 2, 1]) if events else ["turn"]
    if kind in ("turn", "rewind"):
        invocation = events[-1].invocation_id if events and draw.random() < 0.1 else f"i{step}"
        turn = [event(id=f"e{step}.{n}", invocation_id=invocation, content=random_content(draw)) for n in range(2)]
        if kind == "rewind":
            turn = [event(id=f"e{step}", invocation_id=f"i{step}", content=None)]
            turn[0].actions.rewind_before_invocation_id = draw.choice(events[-5:]).invocation_id
        events += turn
        return turn
    at = draw.randrange(len(events))
    if kind == "edit":
        events[at].content = random_content(draw)
    else:
        removed = events.pop(at)
        if kind == "move":
            events.insert(draw.randint(0, len(events)), removed)
    return None


async def found(service, user, query):
    memories = (await service.search_memory(**user, query=query)).memories
    return sorted(memory.model_dump_json() for memory in memories)


@pytest.mark.parametrize("seed", seeds(2, release=4, long=40))
async def test_memory(server, async_ledger, prefix, seed):
    draw, reference = random.Random(seed), InMemoryMemoryService()
    writers = [LedgerMemoryService(async_ledger, prefix=prefix, limit=100) for _ in range(2)]
    sessions = [Session(app_name="app", user_id=user, id=name) for user, name in ("ua", "ub", "va")]
    compared = 0
    for step in range(STEPS):
        if step == STEPS // 2:
            prefix = server.copy_by_dump(prefix)
            writers = [LedgerMemoryService(async_ledger, prefix=prefix, limit=100) for _ in range(2)]
        session, ours = draw.choice([sessions[0], *sessions]), draw.choice(writers)
        user = {"app_name": "app", "user_id": session.user_id}
        turn, is_whole = change(draw, session, step), draw.random() < 0.3
        deleted = draw.choice(session.events).id if session.events and draw.random() < 0.15 else None
        # ADK notes the deletion of an event without text too, though no search has given its id.
        if not any(f'"id":"{deleted}"' in each for each in await found(reference, user, "note")):
            deleted = None
        for service in ours, reference:
            if turn is None or is_whole:
                await service.add_session_to_memory(session)
            else:
                await service.add_events_to_memory(**user, events=turn, session_id=session.id)
            await service.delete_memory(**user, memory_id=deleted)
        expected = await found(reference, user, "note")
        assert await found(ours, user, "note") == expected, f"step {step}"
        query = " ".join(draw.sample(QUERY_WORDS, draw.randint(0, 3)))
        assert set(await found(reference, user, query)) <= set(await found(ours, user, query)), (step, query)
        compared += len(expected)
    assert compared > STEPS
