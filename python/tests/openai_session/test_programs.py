"""Whole programs: the example, the manual's block, and the JavaScript adapter on the same session."""

import asyncio
import json
import os
import runpy
import shutil
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from unittest.mock import patch

import pytest

from converge_ledger.openai_agents import LedgerSession
from openai_session.items import messages
from support.manual import python_blocks
from support.programs import PYTHONPATH
from support.server import REPOSITORY


class EchoingApi(BaseHTTPRequestHandler):
    """Stands in for the Responses API. Answers with the conversation that it got, and never answers "hang"."""

    asked_to_hang = threading.Event()

    def do_POST(self):
        items = json.loads(self.rfile.read(int(self.headers["content-length"])))["input"]
        if items[-1]["content"] == "hang":
            self.asked_to_hang.set()
            self.rfile.read()
            return
        text = " ".join(item["content"] if item["role"] == "user" else "answer" for item in items)
        content = [{"type": "output_text", "text": text, "annotations": []}]
        message = {"id": f"msg_{len(items)}", "type": "message", "role": "assistant", "content": content}
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({"id": "resp", "output": [message]}).encode())


@pytest.fixture
def api_url():
    with ThreadingHTTPServer(("127.0.0.1", 0), EchoingApi) as api:
        threading.Thread(target=api.serve_forever).start()
        yield f"http://127.0.0.1:{api.server_port}"
        api.shutdown()


def stand_in_environment(api_url):
    return {
        "PYTHONPATH": PYTHONPATH,
        "OPENAI_BASE_URL": api_url,
        "OPENAI_API_KEY": "stand-in",
        "OPENAI_AGENTS_DISABLE_TRACING": "1",
    }


def test_the_example_continues_after_a_kill_of_itself_and_the_server(start_server, api_url, monkeypatch, capsys):
    server = start_server()
    asyncio.run(LedgerSession("garden", server.url).add_items(messages("fern")))
    example = str(REPOSITORY / "examples/python/openai_agent.py")
    env = {**stand_in_environment(api_url), "LEDGER_URL": server.url}
    with subprocess.Popen([sys.executable, example, "hang"], env=env) as killed:
        was_asked = EchoingApi.asked_to_hang.wait(120)
        killed.kill()
    assert was_asked
    server.kill()
    server.start()

    # Importing the SDK in a second process takes seconds. The example's event loop gets a thread of its own.
    monkeypatch.setattr(sys, "argv", [example, "moss"])
    with patch.dict(os.environ, env, clear=True), ThreadPoolExecutor() as pool:
        pool.submit(runpy.run_path, example).result()
    assert capsys.readouterr().out == "fern hang moss\n"
    history = asyncio.run(LedgerSession("garden", server.url).get_items())
    assert [item["role"] for item in history] == ["user", "user", "user", "assistant"]


def test_the_block_of_the_manual(url, api_url):
    [block] = python_blocks("docs/guide/openai-agents.md")
    command = [sys.executable, "-c", block.replace("http://localhost:8080", url)]
    assert subprocess.check_output(command, env=stand_in_environment(api_url), text=True) == "My tree is a quince.\n"
    session = LedgerSession("orchard", url)
    question, answer = asyncio.run(session.get_items())
    assert ([question], answer["role"]) == (messages("My tree is a quince."), "assistant")
    assert session.context == "openai/orchard"


JAVASCRIPT = """
import { LedgerSession } from "./lib/adapters/openai-agents/index.js";
const session = new LedgerSession({ url: process.env.URL, prefix: process.env.PREFIX, sessionId: "garden" });
await session.getItems().catch((error) => console.log(error.message));
await session.clearSession();
await session.addItems([{ role: "user", content: "from JavaScript" }]);
"""


@pytest.mark.skipif(shutil.which("node") is None, reason="needs node")
def test_each_language_refuses_the_items_of_the_other_and_follows_its_markers(url, prefix):
    session = LedgerSession("garden", url, prefix=prefix)
    asyncio.run(session.add_items(messages("a", "b")))
    asyncio.run(session.pop_item())
    env = {"PATH": os.environ["PATH"], "URL": url, "PREFIX": prefix}
    printed = subprocess.check_output(
        ["node", "--input-type=module", "-e", JAVASCRIPT], cwd=REPOSITORY, env=env, text=True
    )
    assert f"entry 1 of {session.context} is an item of the python SDK" in printed
    for call in (session.get_items, session.pop_item):
        with pytest.raises(ValueError, match=r"entry 5 .* of the javascript SDK"):
            asyncio.run(call())
    asyncio.run(session.clear_session())
    assert asyncio.run(session.get_items()) == []
