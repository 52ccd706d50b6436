import asyncio
import os
import subprocess
import sys

from pydantic_ai import ToolReturnPart

from converge_ledger.pydantic_ai import LedgerStepStore
from support.server import REPOSITORY, plain_environment


def test_the_example_continues_after_kills_of_the_agent_and_the_server(start_server):
    server = start_server()

    def start():
        return subprocess.Popen(
            [sys.executable, REPOSITORY / "examples/python/pydantic_agent.py", "fern", "moss", "ivy"],
            env={**plain_environment(), "CONVERGE_LEDGER_URL": server.url, "PYTHONPATH": os.pathsep.join(sys.path)},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            bufsize=1,
        )

    with start() as agent:
        assert "fern" in agent.stdout.readline()
        agent.stdin.write("\n")
        assert "moss" in agent.stdout.readline()
        agent.kill()
    server.kill()
    server.start()
    with start() as agent:
        assert "a call of water was interrupted" in agent.stdout.readline()
        assert "moss" in agent.stdout.readline()
        server.kill()
        agent.stdin.write("\n\n")
        server.start()
        assert agent.stdout.read().splitlines() == ["Water the ivy, then press Enter.", "done: fern, moss, ivy"]

    store = LedgerStepStore(server.url)
    _, run = asyncio.run(store.list_runs(conversation_id="garden"))
    messages = asyncio.run(store.latest_snapshot(run_id=run.run_id)).messages
    results = [part.content for message in messages for part in message.parts if isinstance(part, ToolReturnPart)]
    assert results == ["fern", "moss", "ivy"]
    kinds = [event.kind for event in asyncio.run(store.list_events(run_id=run.run_id))]
    assert (kinds.count("tool_call_started"), kinds.count("tool_call_completed")) == (2, 2)
