"""The example, and the statements of docs/adk.md about code, scopes and retention."""

import asyncio
import os
import subprocess
import sys

import pytest
from google.adk.cli.service_registry import get_service_registry

from adk_services.agent import IDS, USER, event, load, noting_agent, say, texts
from converge_ledger import Ledger, LedgerError
from converge_ledger.adk import LedgerMemoryService, LedgerSessionService
from support.manual import python_blocks
from support.server import REPOSITORY, plain_environment
from support.waiting import eventually

PAGE = "docs/adk.md"


def test_the_example_continues_after_kills(start_server):
    server = start_server()
    items = ["apples", *(f"thing{n}" for n in range(11))]
    environment = {**plain_environment(), "CONVERGE_LEDGER_URL": server.url}
    environment["PYTHONPATH"] = os.pathsep.join(sys.path)

    def start_agent(lines):
        command = [sys.executable, REPOSITORY / "examples/python/adk_agent.py"]
        agent = subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        agent.stdin.write("".join(f"{line}\n" for line in lines))
        agent.stdin.flush()
        return agent

    context = "adk/shopping/users/user-1/sessions/list-1"
    with start_agent(items[:6]) as first, Ledger(server.url) as ledger:
        try:
            assert first.stdout.readline() == "apples is item 1\n"
            next(entry for entry in ledger.watch(context) if b'"user:total":2' in entry.payload)
        finally:
            first.kill()
    with start_agent(items) as second:
        try:
            assert second.stdout.readline()
            server.kill()
            server.start()
            output, _ = second.communicate()
        finally:
            second.kill()
    assert second.returncode == 0
    assert output.endswith("thing10 is item 12\nremembered: ['apples', 'apples is item 1']\n")

    ids = {"app_name": "shopping", "user_id": "user-1", "session_id": "list-1"}
    session = asyncio.run(load(LedgerSessionService(server.url), **ids))
    assert session.state == {"items": items, "user:total": 12}
    said = [part.text for e in session.events if e.content for part in e.content.parts if part.text]
    assert said == [text for n, item in enumerate(items, 1) for text in (item, f"{item} is item {n}")]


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
    server.flags += ("--retain-idle", "adk/*/users/*/sessions/*/**=1s")
    server.start()
    with Ledger(server.url, token=token) as ledger:
        context = sessions.context_of(**IDS)
        await eventually(lambda: ledger.describe(context).whole_erasure_sequence, "the session is erased")
    assert await sessions.get_session(**IDS) is None
    assert (await sessions.create_session(**IDS)).state == {"app:a": 1, "user:a": 2}
