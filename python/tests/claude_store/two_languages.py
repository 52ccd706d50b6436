"""Runs both examples and the guide's block on the same session, each time with an empty home, and prints their answers.

Start it in a network namespace, with a folder and the block as its arguments.
"""

import asyncio
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from claude_agent_sdk import list_sessions_from_store, project_key_for_directory

from claude_store.javascript import link_packages
from claude_store.messages_api import MessagesApi
from converge_ledger import Ledger
from converge_ledger.claude_agent import LedgerSessionStore
from support.programs import PYTHONPATH
from support.server import REPOSITORY, Server
from support.waiting import PATIENCE, until

assert [name for _, name in socket.if_nameindex()] == ["lo"], "this needs a network with only loopback"
folder, block = Path(sys.argv[1]), sys.argv[2]
link_packages(folder)
PYTHON = [sys.executable, REPOSITORY / "examples/python/claude_agent.py"]
JAVASCRIPT = ["node", shutil.copy(REPOSITORY / "examples/claude-agent.mjs", folder)]
api, server = MessagesApi(), Server()


def start(command, argument):
    home = tempfile.mkdtemp(dir=folder)
    environment = {
        "PATH": os.environ["PATH"],
        "PYTHONPATH": PYTHONPATH,
        "HOME": home,
        "TMPDIR": home,
        "LEDGER_URL": server.url,
        "CONVERGE_LEDGER_URL": server.url,
        "ANTHROPIC_BASE_URL": api.url,
        "ANTHROPIC_API_KEY": "dummy",
        "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1",
        "CLAUDE_AGENT_SDK_SKIP_VERSION_CHECK": "1",
    }
    return subprocess.Popen([*command, argument], cwd=folder, env=environment, start_new_session=True)


def stored_lines():
    prefix = f"claude/{project_key_for_directory(folder)}/"
    with Ledger(server.url) as ledger:
        return [entry.text() for each in ledger.list(prefix) for entry in ledger.get(each.context, key="line:user")]


try:
    api.answering.clear()
    killed = start(PYTHON, "plant-oak")
    try:
        until(lambda: any("plant-oak" in line for line in stored_lines()), "the prompt is stored")
    finally:
        os.killpg(killed.pid, signal.SIGKILL)
    server.kill()
    api.answering.set()
    server.start()
    start(JAVASCRIPT, "plant-moss").wait(PATIENCE)
    start(PYTHON, "plant-elm").wait(PATIENCE)
    program = block.replace("http://localhost:8080", server.url).replace("My plant is a fern.", "plant-ivy")
    start([sys.executable, "-c"], program).wait(PATIENCE)

    sessions = asyncio.run(list_sessions_from_store(LedgerSessionStore(server.url), str(folder)))
    print([session.first_prompt for session in sessions])
finally:
    server.remove()
