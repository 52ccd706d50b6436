"""The examples of the client's pages."""

import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from support.manual import python_blocks
from support.server import EXECUTABLE, Server


@pytest.mark.parametrize(
    ("page", "printed"),
    [
        ("python/README.md", ["1 {'city': 'Oslo'}", "found: city: Oslo", "proven: demo 1"]),
        (
            "docs/guide/python.md",
            [
                "{'city': 'Oslo'}",
                "demo 1 city: Oslo",
                "users/9 profile {'plan': 'pro'}",
                " 100 4950",
                "chats/7 Where is my parcel? 1 0",
                "user ['Where is my parcel?']",
                "5000000",
                "Tuesdays",
                "KEY_MISSING",
            ],
        ),
    ],
)
def test_the_examples_run(page: str, printed: list[str], start_server: Callable[..., Server], tmp_path: Path) -> None:
    output = run_page(page, start_server().url, tmp_path)
    assert [text for text in printed if text not in output] == []


def test_the_examples_run_one_page_after_the_other(start_server: Callable[..., Server], tmp_path: Path) -> None:
    url = start_server().url
    for page in ("python/README.md", "docs/guide/python.md"):
        output = run_page(page, url, tmp_path)
    assert "KEY_MISSING" in output


def run_page(page: str, url: str, home: Path) -> str:
    program = "\n".join(python_blocks(page)).replace("http://localhost:8080", url)
    path = f"{EXECUTABLE.parent}{os.pathsep}{os.environ['PATH']}"
    environment = {"HOME": str(home), "PATH": path, "PYTHONPATH": os.pathsep.join(sys.path)}
    return subprocess.check_output([sys.executable, "-W", "error", "-c", program], env=environment, text=True)
