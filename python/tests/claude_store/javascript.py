"""Programs that use the JavaScript store and SDK."""

import shutil
from pathlib import Path

import pytest

from support.server import REPOSITORY

_SDK = REPOSITORY / "test/adapters/node_modules/@anthropic-ai/claude-agent-sdk"

needs_javascript = pytest.mark.skipif(not _SDK.exists() or not shutil.which("node"), reason="needs node and the SDK")


def link_packages(folder: Path) -> None:
    """Makes a folder the project of a user who has installed the ledger and the SDK."""
    (folder / "node_modules/@anthropic-ai").mkdir(parents=True)
    (folder / "node_modules/converge-ledger").symlink_to(REPOSITORY)
    (folder / "node_modules/@anthropic-ai/claude-agent-sdk").symlink_to(_SDK)
