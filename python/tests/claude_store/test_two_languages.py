import asyncio
import json
import os
import shutil
import subprocess
import sys

import pytest

from claude_store.javascript import link_packages, needs_javascript
from converge_ledger.claude_agent import LedgerSessionStore
from support.manual import python_blocks
from support.server import plain_environment

pytestmark = needs_javascript

ISOLATED = ["unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]

APPEND_AND_LIST = """
import { text } from "node:stream/consumers";
import { foldSessionSummary } from "@anthropic-ai/claude-agent-sdk";
import { LedgerSessionStore } from "converge-ledger/claude-agent";

const { url, prefix, key, lines } = JSON.parse(await text(process.stdin));
const store = new LedgerSessionStore({ url, prefix, foldSessionSummary });
await store.append(key, lines);
console.log(JSON.stringify([await store.load(key), await store.listSessionSummaries(key.projectKey)]));
"""


def test_both_stores_skip_the_same_lines_and_keep_their_own_summaries(url, prefix, ledger, tmp_path):
    link_packages(tmp_path)
    store, key = LedgerSessionStore(url, prefix=prefix), {"project_key": "/a b~", "session_id": "蕨" * 100}
    # The two languages write 1e-7 differently, so these lines come again with other bytes.
    lines = [{"type": "user", "uuid": "é/" * n, "message": {"content": f"line {n}"}, "x": 1e-7} for n in range(1, 61)]
    lines[30] = {"type": "custom-title", "uuid": "title", "customTitle": "Ferns \ud83d"}
    asyncio.run(store.append(key, lines[:20]))
    request = {"url": url, "prefix": prefix, "key": {"projectKey": "/a b~", "sessionId": "蕨" * 100}}
    output = subprocess.check_output(
        ["node", "--input-type=module", "--eval", APPEND_AND_LIST],
        input=json.dumps({**request, "lines": lines[:40]}).encode(),
        cwd=tmp_path,
        env=plain_environment(),
    )
    loaded, [summary] = json.loads(output)
    assert loaded == lines[:40]
    assert (summary["data"]["firstPrompt"], summary["data"]["customTitle"]) == ("line 1", "Ferns \ud83d")

    [own] = asyncio.run(store.list_session_summaries("/a b~"))
    assert (own["session_id"], own["mtime"]) == (summary["sessionId"], summary["mtime"])
    assert (own["data"]["first_prompt"], own["data"]["custom_title"]) == ("line 1", "Ferns \ud83d")
    asyncio.run(store.append(key, lines))
    assert asyncio.run(store.load(key)) == lines
    assert {"summary", "summary:python"} <= {entry.key for entry in ledger.get(store.context_of(key))}


def test_the_examples_continue_each_others_session_through_kills(tmp_path):
    if not shutil.which("unshare") or subprocess.run([*ISOLATED, "true"], capture_output=True).returncode != 0:
        pytest.skip("needs unshare -n and ip")
    [block] = python_blocks("docs/guide/claude-agent.md")
    done = subprocess.run(
        [*ISOLATED, sys.executable, "-m", "claude_store.two_languages", tmp_path, block],
        env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
        capture_output=True,
        text=True,
    )
    answers = ["oak and moss", "oak and moss and elm", "oak and moss and elm and ivy"]
    assert done.stdout.splitlines() == [*answers, "['plant-oak']"], done.stderr
