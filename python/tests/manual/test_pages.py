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
        ("README.md", ["Tuesdays"]),
        ("docs/start.md", ["proven: orders/7 1"]),
        ("python/README.md", ["1 {'city': 'Oslo'}", "found: city: Oslo", "proven: demo 1"]),
        (
            "docs/python.md",
            ["{'city': 'Oslo'}", "demo 1 city: Oslo", " 100 4950", "5000000", "Tuesdays", "KEY_MISSING"],
        ),
    ],
)
def test_the_examples_run(page: str, printed: list[str], start_server: Callable[..., Server], tmp_path: Path) -> None:
    program = "\n".join(python_blocks(page)).replace("http://localhost:8080", start_server().url)
    path = f"{EXECUTABLE.parent}{os.pathsep}{os.environ['PATH']}"
    environment = {"HOME": str(tmp_path), "PATH": path, "PYTHONPATH": os.pathsep.join(sys.path)}
    output = subprocess.check_output([sys.executable, "-W", "error", "-c", program], env=environment, text=True)
    assert [text for text in printed if text not in output] == []
