"""The store answers random operations as the SDK's own does, through two writers and after dumps with import.

It differs on purpose in two ways that the SDK's contract or an erasure asks for: a known uuid is not added again, and a
deleted session takes no late lines.
"""

import asyncio
import random
import uuid

import pytest
from claude_agent_sdk import InMemorySessionStore, get_session_messages_from_store, project_key_for_directory

from converge_ledger.claude_agent import LedgerSessionStore
from support.samples import seeds

DIRECTORY = "/garden"
PROJECT = project_key_for_directory(DIRECTORY)
SESSIONS = [str(uuid.UUID(int=number, version=4)) for number in (1, 2)]
SUBPATHS = [None, "subagents/agent-a1", "subagents/agent-ü 2"]
DATA = [None, 2**70, 19.9, "\ud83d", {"": [True, 1, 1.0]}]
KINDS = ["talk", "talk", "talk", "edit", "race", "resend", "rename", "delete", "dump"]


def key_of(session, subpath=None):
    return {"project_key": PROJECT, "session_id": session} | ({} if subpath is None else {"subpath": subpath})


def turns(parent, count, data):
    lines = []
    for at in range(count):
        role, own = ["user", "assistant"][at % 2], str(uuid.uuid4())
        message = {"role": role, "content": f"message {own}"}
        lines.append({"type": role, "uuid": own, "parentUuid": parent, "message": message, "data": data})
        parent = own
    return lines


async def answers_of(store):
    return {
        "sessions": sorted(each["session_id"] for each in await store.list_sessions(PROJECT)),
        "summaries": {each["session_id"]: each["data"] for each in await store.list_session_summaries(PROJECT)},
        "subkeys": [sorted(await store.list_subkeys(key_of(session))) for session in SESSIONS],
        "lines": [repr(await store.load(key_of(session, subpath))) for session in SESSIONS for subpath in SUBPATHS],
        "messages": [await get_session_messages_from_store(store, session, DIRECTORY) for session in SESSIONS],
    }


def fail(error):
    raise error


@pytest.mark.parametrize("seed", seeds(2, release=4, long=40))
async def test_the_session_store(server, prefix, seed):
    choose, reference = random.Random(seed).choice, InMemorySessionStore()
    for _ in range(40):
        kind, session, count = choose(KINDS), choose(SESSIONS), choose(range(1, 13))
        if kind == "dump" and await reference.list_sessions(PROJECT):
            prefix = server.copy_by_dump(prefix)
        store, other = (LedgerSessionStore(server.url, prefix=prefix, on_erased=fail) for _ in range(2))
        exists = await reference.load(key_of(session)) is not None
        key = key_of(session, choose([None, *SUBPATHS]) if exists else None)
        stored = [line for line in await reference.load(key) or [] if "uuid" in line]
        parent = stored[-min(count, len(stored)) if kind == "edit" else -1]["uuid"] if stored else None
        added = turns(parent, count, choose(DATA))
        if kind == "rename" and exists:
            key, added = key_of(session), [{"type": "custom-title", "customTitle": f"Title {count}"}]
        if kind == "delete":
            await asyncio.gather(store.delete(key), reference.delete(key))
        elif kind == "resend":
            await store.append(key, stored[-count:])
        else:
            writers = [store, other] if kind == "race" else [store]
            await asyncio.gather(*(each.append(key, added) for each in [*writers, reference]))
        assert await answers_of(other) == await answers_of(reference), kind
