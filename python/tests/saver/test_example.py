import subprocess
import sys
from collections.abc import Callable

import pytest

from converge_ledger.langgraph import LedgerSaver
from saver.graphs import chat, on
from support.manual import python_blocks
from support.programs import PYTHONPATH
from support.server import REPOSITORY, Server, plain_environment


def test_the_example_continues_after_kill_9_of_itself_and_the_server(start_server: Callable[..., Server]) -> None:
    server = start_server()
    command = [sys.executable, str(REPOSITORY / "examples/python/langgraph_agent.py")]
    environment = {
        **plain_environment(),
        **dict.fromkeys(["PICK_SECONDS", "PACK_SECONDS", "SHIP_SECONDS"], "0"),
        "CONVERGE_LEDGER_URL": server.url,
        "PYTHONPATH": PYTHONPATH,
    }
    with subprocess.Popen(command, env={**environment, "PACK_SECONDS": "600"}, stdout=subprocess.PIPE) as killed:
        assert killed.stdout is not None
        printed = [killed.stdout.readline(), killed.stdout.readline()]
        killed.kill()
    assert printed == [b"pick...\n", b"pack...\n"]
    server.kill()
    server.start()
    assert subprocess.check_output(command, env=environment) == b"pack...\nship...\ndone: pick, pack, ship\n"
    messages = chat(LedgerSaver(server.url)).get_state(on("order-1")).values["messages"]
    assert [each.type for each in messages] == ["human", *["ai", "tool"] * 3, "ai"]


def test_the_examples_of_the_page_run(url: str, capsys: pytest.CaptureFixture[str]) -> None:
    for block in python_blocks("docs/guide/langgraph.md") + python_blocks("docs/reference/langgraph.md"):
        exec(
            compile(block.replace("http://localhost:8080", url), "page", "exec", dont_inherit=True),
            {"__name__": "page"},
        )
    assert capsys.readouterr().out == "1 so far\nI bought a red bicycle\nitem='tea'\n"
