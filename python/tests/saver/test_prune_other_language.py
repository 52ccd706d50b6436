"""Threads that one language prunes and the other continues."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

from converge_ledger.langgraph import LedgerSaver
from saver import test_other_language
from saver.graphs import on, said
from saver.test_other_language import Run
from support.server import plain_environment

node, js, py = test_other_language.node, test_other_language.js, test_other_language.py

PRUNE = """
import { LedgerSaver } from "converge-ledger/langgraph";
const [url, prefix, ...threads] = process.argv.slice(1);
await new LedgerSaver({ url, prefix }).prune(threads);
"""
# By graph: the inputs before the prune, and the input after it.
TURNS: dict[str, tuple[list[Any], Any]] = {
    "chat": ([said("one " * 80), said("two")], said("three")),
    "delta": ([{"log": ["asked"]}] * 4, {"log": ["again"]}),
    "nested": ([{"log": []}], {"resume": "yes"}),
}


def test_a_thread_continues_in_the_language_that_did_not_prune_it(
    node: Any, js: Run, py: Run, url: str, prefix: str
) -> None:
    saver = LedgerSaver(url, prefix=prefix)

    def prune_in_javascript(threads: list[str]) -> None:
        command = ["node", "--input-type=module", "--eval", PRUNE, url, prefix, *threads]
        subprocess.run(command, cwd=Path(node.args[1]).parent, env=plain_environment(), check=True)

    for language, run, prune in (("js", js, saver.prune), ("py", py, prune_in_javascript)):
        threads = {f"{name}-{language}": name for name in TURNS}
        states = {thread: run(name, *TURNS[name][0], thread=thread) for thread, name in threads.items()}
        lengths = {thread: len(list(saver.list(on(thread)))) for thread in threads}
        prune(list(threads))
        for thread, name in threads.items():
            assert 0 < len(list(saver.list(on(thread)))) < lengths[thread]
            assert run(name, thread=thread) == states[thread]
            after = run(name, TURNS[name][1], thread=thread)
            assert after["next"] == []
            if name == "chat":
                assert after["messages"][:-2] == states[thread]["messages"]
            elif name == "delta":
                assert after["log"] == [*states[thread]["log"], "again", language]
            else:
                assert after["log"] == [f"first by {language}", "answer yes"]
