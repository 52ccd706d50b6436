"""The example, and the statements of docs/guide/adk.md about code, scopes and retention."""

import asyncio
import importlib.util
import itertools
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest
from google.adk.cli.service_registry import get_service_registry

from adk_services.agent import IDS, USER, event, load, noting_agent, say, texts
from converge_ledger import AsyncLedger, Ledger, LedgerError
from converge_ledger.adk import LedgerMemoryService, LedgerSessionService
from support.manual import python_blocks
from support.server import REPOSITORY, plain_environment
from support.waiting import eventually, until

PAGE = "docs/guide/adk.md"
EXAMPLE = REPOSITORY / "examples/python/adk_agent.py"


@pytest.fixture
def example():
    spec = importlib.util.spec_from_file_location("adk_agent", EXAMPLE)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def assert_each_item_once(example, url, items):
    ids = {"app_name": example.APP, "user_id": example.USER, "session_id": example.SESSION}
    session = asyncio.run(load(LedgerSessionService(url), **ids))
    assert session.state == {"items": items, "user:total": len(items)}
    said = [part.text for e in session.events if e.content for part in e.content.parts if part.text]
    assert said == [text for n, item in enumerate(items, 1) for text in (item, f"{item} is item {n}")]


def test_the_example_continues_after_kills(example, start_server, monkeypatch, capsys):
    server = start_server()
    items = ["apples", "pears", "rice", "salt", "tea"]
    environment = {**plain_environment(), "CONVERGE_LEDGER_URL": server.url, "PYTHONPATH": os.pathsep.join(sys.path)}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([sys.executable, EXAMPLE], env=environment, **pipes) as agent, Ledger(server.url) as ledger:
        try:
            print(*items[:3], sep="\n", file=agent.stdin, flush=True)
            assert agent.stdout.readline() == "apples is item 1\n"
            context = "adk/shopping/sessions/user-1/list-1"
            until(lambda: any(b"pears" in entry.payload for entry in ledger.get(context)), "the next turn has begun")
        finally:
            agent.kill()
    # Otherwise the agent's last append could be stored after the next run has loaded the session.
    server.kill()
    server.start()

    with ThreadPoolExecutor() as restarts:

        def lines():
            yield from items[:4]
            server.kill()
            restarts.submit(server.start)
            yield from items[4:]

        monkeypatch.setenv("CONVERGE_LEDGER_URL", server.url)
        monkeypatch.setattr(sys, "stdin", lines())
        asyncio.run(example.main())
    assert capsys.readouterr().out.endswith("tea is item 5\nremembered: ['apples', 'apples is item 1']\n")
    assert_each_item_once(example, server.url, items)


@pytest.mark.parametrize("appends", range(1, 7))
def test_the_example_continues_after_any_append_of_a_turn(example, url, monkeypatch, appends):
    example.APP = f"shopping{appends}"
    monkeypatch.setenv("CONVERGE_LEDGER_URL", url)
    monkeypatch.setattr(sys, "stdin", ["apples", "pears"])
    append, calls = AsyncLedger.append, itertools.count()

    async def append_until_killed(*arguments, **options):
        if next(calls) >= appends:
            raise ConnectionAbortedError
        return await append(*arguments, **options)

    with monkeypatch.context() as patch:
        patch.setattr(AsyncLedger, "append", append_until_killed)
        with pytest.raises(ConnectionAbortedError):
            asyncio.run(example.main())
    asyncio.run(example.main())
    assert_each_item_once(example, url, ["apples", "pears"])


async def test_the_code_of_the_page(url):
    runner_block, services_block = python_blocks(PAGE)
    names = {"agent": noting_agent()}
    exec(runner_block.replace("http://localhost:8080", url), names)
    await say(names["runner"], "hello")
    exec(services_block, {})
    sessions = get_service_registry().create_session_service(f"ledger+{url}", agents_dir=".")
    memory = get_service_registry().create_memory_service(f"ledger+{url}", agents_dir=".")
    await memory.add_session_to_memory(await load(sessions, app_name="shop"))
    assert len((await memory.search_memory(app_name="shop", user_id="user", query="hello")).memories) == 1


async def test_scopes_and_retention(start_server):
    server = start_server("--auth", "always")
    token = server.create_token("agent", "read:adk/*", "append:adk/*")
    sessions, memory = LedgerSessionService(server.url, token=token), LedgerMemoryService(server.url, token=token)
    assert not (await memory.search_memory(**USER, query="hello")).memories
    session = await sessions.create_session(**IDS)
    await sessions.append_event(session, event("hello", {"app:a": 1, "user:a": 2}))
    await memory.add_session_to_memory(session)
    assert len((await memory.search_memory(**USER, query="hello")).memories) == 1
    assert len((await sessions.list_sessions(app_name="app")).sessions) == 1
    with pytest.raises(LedgerError, match="erase"):
        await sessions.delete_session(**IDS)
    assert texts(await load(sessions)) == ["hello"]

    server.kill()
    server.flags += ("--retain-idle", "adk/app/sessions/*=1s")
    server.start()
    with Ledger(server.url, token=token) as ledger:
        context = sessions.context_of(**IDS)
        await eventually(lambda: ledger.describe(context).whole_erasure_sequence, "the session is erased")
    assert await sessions.get_session(**IDS) is None
    assert (await sessions.create_session(**IDS)).state == {"app:a": 1, "user:a": 2}
